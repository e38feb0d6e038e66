package command

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestLiveDataInTheWrongPlaceGetsAHint(t *testing.T) {
	t.Parallel()
	lines := filepath.Join(tempDirWith(t, map[string]string{"a.jsonl": `{"time": 1, "right": true}` + "\n"}), "a.jsonl")
	for want, args := range map[string][]string{
		" feed; see": {"submit", "cartpole", "--cluster", "127.0.0.1:1", "--feed", lines},
		"run --feed": {"validate", "cartpole", "--inputs", lines},
	} {
		if r := simnode(t.Context(), args...); r.code != BadUsage || !strings.Contains(r.stderr+r.stdout, want) {
			t.Errorf("%q: exit code %d: %s", args, r.code, r.stderr)
		}
	}
}

func TestFeedOfOnlyBadLinesFails(t *testing.T) {
	t.Parallel()
	lines := filepath.Join(tempDirWith(t, map[string]string{"a.csv": "time,right\n1,maybe\n"}), "a.csv")
	v := startView(t, time.Hour, "run", "cartpole", "--view=0", "--participant", "a", "--out", t.TempDir())
	v.says(BadUsage, "every line was invalid", "feed", lines, "--participant", "a")
	v.end()
}

func TestStoppedRunIsForkedForAWhileAndFinishedWithoutItsFeed(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"a.csv": "time,right\n0.1,yes\n"})
	data := filepath.Join(dir, "d")
	v := startView(t, time.Hour, "run", "cartpole", "--view=0", "--paused", "--data", data, "--out", filepath.Join(dir, "out"),
		"--feed", filepath.Join(dir, "a.csv")+",follow=yes")
	v.says(Done, "100ms", "goto", "100ms")
	v.end()
	succeeds(t, "sweep", "cartpole", "--from", data, "--end", "from+50 ms", "--replications", "2", "--out", filepath.Join(dir, "forks"))
	if text := read(t, filepath.Join(dir, "forks", "as-run.yaml")); !strings.Contains(text, "150ms") {
		t.Errorf("the forks do not end at 150ms:\n%s", text)
	}
	succeeds(t, "resume", data, "--participant", "feed.1,silence=1ms,lost=release")
}

//simnode:norace the view serves nobody
func TestRunThatHasLostItsParticipantResumesWithAView(t *testing.T) {
	data := filepath.Join(t.TempDir(), "run")
	r := simnode(t.Context(), "run", "cartpole", "--data", data, "--out", t.TempDir(),
		"--participant", "pilot,silence=1ms", "--view=127.0.0.1:0")
	if !strings.Contains(r.stderr, "pilot was silent") || !strings.Contains(r.stderr, "resume "+data+" --view\n") {
		t.Errorf("%+v", r)
	}
}
