package api

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
)

const aliceToken, bobToken = "alice-0123456789abcdef", "bob-0123456789abcdef"

// sharedLog is a log that a test reads while a server writes it.
type sharedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *sharedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *sharedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// group is a server whose tokens come from a file.
type group struct {
	*testing.T
	file, address string
	log           sharedLog
}

func newGroup(t *testing.T, f *fake, tokens string) *group {
	g := &group{T: t, file: filepath.Join(t.TempDir(), "tokens")}
	g.write(tokens)
	loaded, err := LoadTokens(g.file)
	if err != nil {
		t.Fatal(err)
	}
	_, g.address = serve(t, Config{Backend: f, Access: Access{Tokens: loaded}, Log: slog.New(slog.NewTextHandler(&g.log, nil))})
	return g
}

func (g *group) write(tokens string) {
	if err := os.WriteFile(g.file, []byte(tokens), 0o600); err != nil {
		g.Fatal(err)
	}
}

func (g *group) as(token string) *Client {
	return newTestClient(g, ClientOptions{Address: g.address, Token: token})
}

func (g *group) admits(token string) bool {
	c := g.as(token)
	defer c.Close() // or polling would use up the server's connections
	_, err := c.Nodes(g.Context())
	return err == nil
}

//simnode:race
func TestTokensFollowTheirFile(t *testing.T) {
	t.Parallel()
	g := newGroup(t, newFake(), "operate "+aliceToken+" name=alice\n")
	if !g.admits(aliceToken) || g.admits(bobToken) {
		t.Fatal("the tokens are not those of the file")
	}
	g.write("operate " + bobToken + " bob\n")
	eventually(t, "a warning about the file", func() bool {
		return g.admits(aliceToken) && strings.Contains(g.log.String(), "name=alice")
	})
	g.write("operate " + bobToken + " name=bob # until June\n")
	eventually(t, "the new token", func() bool { return g.admits(bobToken) })
	if g.admits(aliceToken) {
		t.Error("a removed token is still valid")
	}
}

func TestNamesOfTokens(t *testing.T) {
	for line, want := range map[string]string{
		"operate name=a-name-as-long-as-a-token " + aliceToken:       "3 words",
		"operate name=a-name-as-long-as-a-token":                     "must come before the name",
		"operate " + aliceToken + " name=":                           "1 to 64 bytes",
		"operate " + aliceToken + " name=\x1b[2J":                    "printable",
		"operate " + aliceToken + " name=" + strings.Repeat("x", 65): "1 to 64 bytes",
	} {
		if _, err := ParseTokens([]byte(line)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), aliceToken) {
			t.Errorf("%q: %v", line, err)
		}
	}
}

func TestStatusSaysWhoseJobsAreTheCallers(t *testing.T) {
	t.Parallel()
	f := newFake()
	f.jobs = []*control.Job{
		{ID: "job-1", Phase: control.Initialising}, {ID: "job-2", Phase: control.Initialising, User: "alice", Spec: control.Spec{Priority: 1}},
	}
	g := newGroup(t, f, "read "+aliceToken+" name=alice\nread "+bobToken+" name=bob\nread "+readToken)
	for token, want := range map[string][2]bool{aliceToken: {true, false}, bobToken: {false, true}, readToken: {false, false}} {
		_, jobs, err := g.as(token).Status(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		if got := [2]bool{jobs[0].Foreign, jobs[1].Foreign}; got != want || jobs[1].Owner != "alice" || jobs[0].Place != 2 || jobs[1].Place != 1 || jobs[0].State != "queued" {
			t.Errorf("%s sees %+v", token, jobs)
		}
	}
}

func TestChangesAreLoggedWithTheirCaller(t *testing.T) {
	t.Parallel()
	f := newFake()
	f.jobs = []*control.Job{{ID: "job-1", Phase: control.Running, Epoch: 1}}
	g := newGroup(t, f, "# the group\noperate "+aliceToken+" name=alice\nread "+bobToken+" name=bob\n")
	alice, ctx := g.as(aliceToken), t.Context()
	job, _ := alice.Submit(ctx, Submission{Name: "day", Bundle: packed(t)})
	_ = alice.Move(ctx, "job-1", control.Paused)
	_ = alice.Move(ctx, "job-1", control.Stopping)
	_ = alice.Move(ctx, "job-7\nforged", control.Stopping)
	_, _ = alice.Control(ctx, "job-1", view.Command{Action: "pause"})
	_, _, _ = alice.Status(ctx, "")
	_ = g.as(bobToken).Move(ctx, "job-1", control.Stopping)

	const by = ` caller=alice credentials="token on line 2" from=127.0.0.1:`
	want := []string{
		`accepted" call=Submit job=` + job + ` name=day priority=0` + by, `accepted" call=Pause job=job-1` + by, `accepted" call=Stop job=job-1` + by,
		`failed" call=Stop job="job-7\nforged"` + by, `call=View job=job-1 action=pause` + by, `refused" caller=bob`,
	}
	lines := strings.Split(strings.TrimSpace(g.log.String()), "\n")
	if len(lines) != len(want) || strings.Contains(g.log.String(), aliceToken) {
		t.Fatalf("the log:\n%s", &g.log)
	}
	for i := range want {
		if !strings.Contains(lines[i], want[i]) {
			t.Errorf("%s\nlacks %s", lines[i], want[i])
		}
	}
}
