package api

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/participant"
)

const adminToken = "admin-0123456789abcdef"

const teamTokens = "operate " + aliceToken + " name=alice\noperate " + bobToken + " name=bob\n" +
	"operate " + operateToken + "\nadmin " + adminToken + " name=root\n"

// teamFake is a fake in which job-9, the answer to each submission, is a twin of alice.
type teamFake struct {
	*fake
	// ClusterBackend is nil, and stands for the methods that no test calls.
	ClusterBackend
	// own is the policy that the node knows, and leaders that of the leader, or nil without one.
	own, leaders *team.Policy
	exchanges    atomic.Int32
}

func newTeamFake(protected bool) *teamFake {
	policy := &team.Policy{OwnersOnly: protected}
	f := &teamFake{fake: newFake(), own: policy, leaders: policy}
	twin := &control.Job{ID: "job-9", User: "alice", Phase: control.Running, Epoch: 1}
	twin.Spec.Checkpoints.Every = 1000
	f.jobs = []*control.Job{{ID: "job-8", Phase: control.Running}, twin}
	return f
}

func (f *teamFake) Policy() team.Policy                          { return *f.own }
func (*teamFake) Owners() []*team.Owner                          { return nil }
func (*teamFake) ChangeTeam(context.Context, team.Command) error { return nil }

func (*teamFake) Steer(context.Context, string, control.Phase) bool  { return false }
func (*teamFake) Copies(*control.Job) *Copies                        { return nil }
func (*teamFake) Predict(string) (start, end time.Time, from string) { return start, end, "" }
func (*teamFake) WhyNoMoreNodes(string) string                       { return "" }

func (f *teamFake) FindJob(id string) *control.Job {
	for _, j := range f.jobs {
		if j.ID == id {
			return j
		}
	}
	return nil
}

func (*teamFake) ArchivedJob(context.Context, string) (*control.Job, Progress, error) {
	return nil, Progress{}, nil
}

func (f *teamFake) Resume(ctx context.Context, job string, _ Resumption, _ bool) (string, error) {
	return "", f.Move(ctx, job, control.Running)
}

func (f *teamFake) LeadersPolicy(context.Context) (team.Policy, error) {
	if f.leaders == nil {
		return team.Policy{}, errors.New("no leader")
	}
	return *f.leaders, nil
}

func (f *teamFake) Exchange(context.Context, string, participant.Request) (*participant.Reply, error) {
	f.exchanges.Add(1)
	return &participant.Reply{}, nil
}

// postAs returns a function that posts JSON to a server of f, and returns the answer.
func postAs(t *testing.T, f *teamFake, tokens string) func(token, path, body string) (int, string) {
	parsed, err := ParseTokens([]byte(tokens))
	if err != nil {
		t.Fatal(err)
	}
	s := New(Config{Backend: f, Cluster: f, Access: Access{Tokens: parsed}})
	t.Cleanup(s.close)
	return func(token, path, body string) (int, string) {
		r, w := httptest.NewRequest("POST", path, strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", "Bearer "+token)
		s.Handler().ServeHTTP(w, r)
		return w.Code, w.Body.String()
	}
}

// change is a request that owners-only must refuse to others than alice and administrators.
type change struct{ path, body, refusal string }

const notBobs = "job-9 belongs to alice"

// changes returns a request for each RPC that needs role Operate, and each route that changes a
// job.
func changes(t *testing.T) []change {
	bundle := base64.StdEncoding.EncodeToString(packed(t))
	list := []change{
		{"/simnode.v1.Cluster/Submit", `{"key":"k","bundle":"` + bundle + `"}`, "choose another key"},
		{"/simnode.v1.Cluster/Submit", `{"key":"k","from":"run"}`, "choose another key"},
		{"/simnode.v1.Cluster/Drain", `{"node":"a"}`, "role admin"},
		{"/simnode.v1.Cluster/Drain", `{"node":"a","remove":true}`, "role admin"},
		{"/jobs/job-9/view/control", `{"action":"pause"}`, notBobs},
		{"/jobs/job-9/exchange", `{"participant":"p"}`, "credentials with the owner's name"},
	}
	// Any other RPC must name a job, so a new one that does not fails until it is listed above.
	for path, role := range rules() {
		if role == Operate && !slices.ContainsFunc(list, func(c change) bool { return c.path == path }) {
			list = append(list, change{path, `{"job":"job-9"}`, notBobs})
		}
	}
	return list
}

func TestOwnersOnlyCoversEveryChange(t *testing.T) {
	lagging := newTeamFake(true)
	lagging.own = &team.Policy{}
	lagging.fresh = func(context.Context) error { return errors.New("the disk is full") }
	list := changes(t)
	for name, f := range map[string]*teamFake{"off": newTeamFake(false), "on": newTeamFake(true), "lagging": lagging} {
		post := postAs(t, f, teamTokens)
		for _, c := range list {
			for _, token := range []string{bobToken, operateToken, aliceToken, adminToken} {
				allowed := token == adminToken || (token == aliceToken && path.Base(c.path) != "Drain")
				before := len(f.moves) + int(f.exchanges.Load())
				code, text := post(token, c.path, c.body)
				refused := code != http.StatusOK && strings.Contains(text, c.refusal)
				if refused != (name != "off" && !allowed) || (code == http.StatusForbidden && !refused) {
					t.Errorf("%s: %s with %s: %d %s", name, c.path, token, code, text)
				}
				if refused && len(f.moves)+int(f.exchanges.Load()) != before {
					t.Errorf("%s: %s has reached the backend", name, c.path)
				}
			}
		}
	}
}

// A new route fails this test until it is decided whether it can change a job. If it can, it must
// call checkMayChange, and be listed in changes.
func TestEveryRouteHasADecisionOnOwners(t *testing.T) {
	decided := map[string]string{
		`simnodev1connect.NewClusterHandler(calls{s}`:  "protectJobs",
		`simnodev1connect.NewTeamHandler(teamCalls{s}`: "reads, or needs role Admin",
		`viewPattern`:                           "the control call is in changes",
		`"POST "+pathJobs+"{job}"+exchangeCall`: "in changes",
		`"POST "+pathJobs+"{job}"+relayCall`:    "only the nodes of a local run serve it",
		`pathEdit+"{call}"`:                     "only the editor serves it",
		`"PUT "+pathTables+"{hash}"`:            "a table is named by its content",
	}
	files, _ := filepath.Glob("*.go")
	route := regexp.MustCompile(`mux\.Handle(?:Func)?\(([^,]+),`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range route.FindAllStringSubmatch(string(source), -1) {
			pattern := match[1]
			if !strings.HasPrefix(pattern, `"GET `) && decided[pattern] == "" && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s: no decision on the route %s", file, pattern)
			}
			delete(decided, pattern)
		}
	}
	if len(decided) > 0 {
		t.Errorf("no such routes: %v", slices.Collect(maps.Keys(decided)))
	}
}

func TestOwnersOnlyLeavesWhatChangesNoJob(t *testing.T) {
	f := newTeamFake(true)
	f.jobs = append(f.jobs, &control.Job{ID: "job-7", User: "alice", Phase: control.Done})
	post := postAs(t, f, teamTokens)
	for path, body := range map[string]string{
		"/simnode.v1.Cluster/Submit": `{"from":"a-run-of-alice"}`,
		"/simnode.v1.Cluster/Drain":  `{"node":"a","poll":true}`,
		"/jobs/job-7/view/control":   `{"action":"step"}`,
	} {
		if code, text := post(bobToken, path, body); code != http.StatusOK {
			t.Errorf("%s: %d %s", path, code, text)
		}
	}
	for token, want := range map[string]int{operateToken: http.StatusOK, bobToken: http.StatusForbidden} {
		if code, text := post(token, "/simnode.v1.Cluster/Stop", `{"job":"job-8"}`); code != want {
			t.Errorf("%s stops a job without a name: %d %s", token, code, text)
		}
	}
}

func TestANodeThatCannotAskLetsOnlyOwnersThrough(t *testing.T) {
	f := newTeamFake(false)
	f.leaders, f.fresh = nil, func(context.Context) error { return errors.New("cut off") }
	post := postAs(t, f, teamTokens)
	for token, want := range map[string]int{aliceToken: http.StatusOK, bobToken: http.StatusServiceUnavailable} {
		if code, text := post(token, "/simnode.v1.Cluster/Stop", `{"job":"job-9"}`); code != want {
			t.Errorf("%s: %d %s", token, code, text)
		}
	}
}

func TestAColleaguesParticipantDoesNotPayForABarrierAtEachCall(t *testing.T) {
	f, barriers := newTeamFake(false), 0
	f.fresh = func(context.Context) error { barriers++; return nil }
	post := postAs(t, f, teamTokens)
	const calls = 100
	for range calls {
		post(bobToken, "/jobs/job-9/exchange", "{}")
	}
	if barriers > calls/2 || f.exchanges.Load() != calls {
		t.Errorf("%d barriers, %d exchanges", barriers, f.exchanges.Load())
	}
	f.own.OwnersOnly = true
	if code, text := post(bobToken, "/jobs/job-9/exchange", "{}"); code != http.StatusForbidden {
		t.Errorf("after the switch: %d %s", code, text)
	}
}

func TestNoCommandGuessesAProtectedJobOfAnother(t *testing.T) {
	f := newTeamFake(true)
	for who, want := range map[caller]string{
		{role: Operate, name: "alice"}: "foreign locked, own",
		{role: Operate, name: "bob"}:   "foreign locked, foreign locked",
		{role: Operate}:                "own, foreign locked",
		{role: Admin, name: "root"}:    "foreign, foreign",
		{role: Read}:                   "own, own locked",
	} {
		var got []string
		for _, j := range f.jobs {
			out := toJob(j, nil)
			ownership{caller: who, protected: true, hasJobs: who.name == "alice"}.describe(j, out)
			text := map[bool]string{true: "foreign", false: "own"}[out.Foreign]
			if out.Locked != "" {
				text += " locked"
			}
			got = append(got, text)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%+v: %q, want %s", who, got, want)
		}
	}
}

func TestOnlyAdministratorsSetRules(t *testing.T) {
	const protect, limit = "/simnode.v1.Team/SetOwnersOnly", "/simnode.v1.Team/SetLimits"
	released, admin := "operate "+operateToken+"\n", "admin "+adminToken+"\n"
	for _, c := range []struct{ tokens, token, path, body, want string }{
		{teamTokens, aliceToken, limit, `{}`, "403 .*ask an administrator"},
		{teamTokens, aliceToken, protect, `{}`, "403 .*ask an administrator"},
		{released, operateToken, limit, `{}`, "403 .*add a line .*admin TOKEN"},
		{released + admin, adminToken, protect, `{"on":true}`, "400 .*would protect nothing.*name=alice"},
		{released + admin, adminToken, protect, `{"on":false}`, "200 "},
		{teamTokens, adminToken, protect, `{"on":true}`, "200 "},
		{teamTokens, adminToken, limit, `{"limits":{"priority":1001}}`, "400 .*from -1000 to 1000"},
		{teamTokens, adminToken, limit, `{"owner":"a\n"}`, "400 .*printable"},
	} {
		code, text := postAs(t, newTeamFake(false), c.tokens)(c.token, c.path, c.body)
		if got := fmt.Sprint(code, " ", text); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s %s with %s: %s, want %s", c.path, c.body, c.token, got, c.want)
		}
	}
	if err := (Access{UserToken: userToken}).checkTellsOwnersApart(); err == nil {
		t.Error("an open node can protect jobs")
	}
	if err := (Access{Certificates: true}).checkTellsOwnersApart(); err != nil {
		t.Errorf("certificates have names: %v", err)
	}
}

func TestOnlyItsOwnerContinuesAJobWithAnotherProgram(t *testing.T) {
	f := newTeamFake(false)
	f.jobs = append(f.jobs, &control.Job{ID: "job-7", User: "alice", Phase: control.Suspended, Cause: team.OtherProgram})
	post := postAs(t, f, teamTokens)
	for token, want := range map[string]int{bobToken: http.StatusForbidden, aliceToken: http.StatusOK, adminToken: http.StatusOK} {
		if code, text := post(token, "/simnode.v1.Cluster/Resume", `{"job":"job-7"}`); code != want {
			t.Errorf("%s: %d %s", token, code, text)
		}
	}
}
