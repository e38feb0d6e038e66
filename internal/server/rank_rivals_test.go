package server

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/session"
)

// The names under which ranks store their heartbeats, and mark a cluster as over.
const (
	clustersDir = "ranks/clusters"
	overSuffix  = ".over"
)

// newImpatient returns a run whose ranks hardly wait for each other.
func newImpatient(t *testing.T) *ranked {
	r := newRanked(t)
	r.change = func(c *Config) { c.RankWait, c.heartbeat = 200*time.Millisecond, 500*time.Millisecond }
	return r
}

// also adds to the changes of the configuration of later ranks, until undo is called.
func (r *ranked) also(change func(*Config)) (undo func()) {
	before := r.change
	r.change = func(c *Config) { before(c); change(c) }
	return func() { r.change = before }
}

func (r *ranked) says(name, text string) {
	r.Helper()
	eventually(r, fmt.Sprintf("rank %s to say %q", name, text), func() bool {
		said := r.ranks[name].said.Load()
		return said != nil && strings.Contains(*said, text)
	})
}

func (r *ranked) archivedRuns() []string {
	runs, _ := filepath.Glob(filepath.Join(r.archive, "*-job-*"))
	return runs
}

func TestRunStartsWithTheRanksThatCame(t *testing.T) {
	tier.Full(t)
	r := newImpatient(t)
	r.start("c", 4)
	first := r.running("c")
	// This rank knows of no other, and finds them through the archive.
	undo := r.also(func(c *Config) { c.Join = nil })
	r.start("a", 4)
	r.running("ac")
	undo()
	r.start("b", 4)
	if job := r.running("abc"); job.Submitted != first.Submitted || len(r.archivedRuns()) != 1 {
		t.Errorf("a late rank formed a cluster of its own: the archive holds %q", r.archivedRuns())
	}
	r.release()
	r.finished("abc")
	r.start("d", 4)
	r.finished("d")
}

func TestWaitingRanksSayHowLongTheyWait(t *testing.T) {
	for wait, want := range map[time.Duration]string{0: "no time limit", time.Hour: "after 1h0m0s the run starts without the others"} {
		t.Run(wait.String(), func(t *testing.T) {
			r := newRanked(t)
			r.change = func(c *Config) { c.RankWait = wait }
			r.start("a", 2)
			r.says("a", "waiting for 2 ranks, 1 present")
			r.says("a", want)
			r.ranks["a"].term()
			if _, err := r.wait("a"); !errors.As(err, new(*session.StoppedError)) || len(r.archivedRuns()) > 0 {
				t.Errorf("the rank ended with %v, and archived %q", err, r.archivedRuns())
			}
		})
	}
}

func TestLostClusterFormsAgainWithoutAllRanks(t *testing.T) {
	tier.Slow(t)
	r := newImpatient(t)
	r.start("a", 3)
	r.running("a")
	r.start("b", 3)
	r.running("ab")
	allVote(t, r.nodes()...)
	r.kill("a")
	r.start("a", 3)
	eventually(r, "a new cluster", func() bool {
		return slices.ContainsFunc(r.nodes(), func(n *Node) bool { job := rankJob(n.machine.state.Load()); return job != nil && job.From != nil })
	})
	r.running("ab")
	r.release()
	r.finished("ab")
}

// Another cluster name keeps a rank from the others as a broken network would.
func TestRankThatIsCutOffWaitsForTheRun(t *testing.T) {
	variant(t)
	r := newImpatient(t)
	r.start("a", 2)
	r.running("a")
	others := r.detach()
	r.also(func(c *Config) { c.Cluster = "apart" })
	r.start("b", 2)
	r.says("b", "waiting to join the ranks that own the run, led by "+others.nodes()[0].Address())
	others.release()
	others.finished("a")
	r.finished("b")
	if runs := r.archivedRuns(); len(runs) != 1 {
		t.Errorf("the archive holds %q", runs)
	}
}

// detach returns the ranks that have been started so far as a group of their own.
func (r *ranked) detach() *ranked {
	group := *r
	group.ranks = maps.Clone(r.ranks)
	clear(r.ranks)
	return &group
}

// A group that has all its ranks starts at once, as does each of two that start at the same time.
func TestYoungerOfTwoGroupsGivesWay(t *testing.T) {
	tier.Full(t)
	r := newImpatient(t)
	r.start("a", 1)
	r.running("a")
	evicted := r.nodes()[0].machine.state.Load().ID
	r.evict("a")
	r.start("a", 1)
	first := r.running("a")
	older := r.detach()
	r.also(func(c *Config) { c.RankWait, c.heartbeat = 0, 2*time.Second })
	r.start("bc", 2)
	maps.Copy(r.ranks, older.ranks)
	if job := r.running("abc"); job.Submitted != first.Submitted {
		t.Errorf("the older group gave way: %q", job.Stops)
	}
	over, _ := filepath.Glob(filepath.Join(r.archive, clustersDir, "*"+overSuffix))
	// On a busy disk, the evicted rank leaves its heartbeat behind, which is then marked too.
	over = slices.DeleteFunc(over, func(mark string) bool { return filepath.Base(mark) == evicted+overSuffix })
	if len(over) > 1 {
		t.Errorf("the younger group started again after giving way: %q", over)
	}
	r.evict("abc")
	// Had the younger group pruned the older one's run, that run's checkpoints would be unreadable.
	r.start("a", 1)
	if job := r.running("a"); job.ID != "job-1" || job.From == nil || job.From.Checkpoint.At < first.Newest().At {
		t.Errorf("%s resumed from %+v", job.ID, job.From)
	}
	r.release()
	r.finished("a")
}

func TestLateRankDoesNotRepeatAStoppedRunButARetryDoes(t *testing.T) {
	tier.Slow(t)
	r := newImpatient(t)
	r.start("a", 3)
	job := r.running("a")
	if err := (backend{r.nodes()[0]}).Move(t.Context(), job.ID, control.Stopping); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b"} {
		if name == "b" {
			r.start("b", 3)
		}
		if s, err := r.wait(name); err != nil || !s.Interrupted {
			t.Fatalf("rank %s of a stopped job: %+v, %v", name, s, err)
		}
	}
	r.start("a", 3)
	r.running("a")
	r.start("b", 3)
	r.running("ab")
	r.release()
	r.finished("ab")
}

func TestDamagedHeartbeatOnlyDelaysTheRun(t *testing.T) {
	tier.Full(t)
	r := newImpatient(t)
	r.also(func(c *Config) { c.heartbeat = 200 * time.Millisecond })
	dir := filepath.Join(r.archive, clustersDir)
	if err := errors.Join(os.MkdirAll(dir, 0o777), os.WriteFile(filepath.Join(dir, "abcdefgh"), []byte("{"), 0o666)); err != nil {
		t.Fatal(err)
	}
	r.options.Pace = ""
	r.start("a", 2)
	r.finished("a")
}

func TestRankWaitSetting(t *testing.T) {
	for text, want := range map[string]time.Duration{"": defaultRankWait, "all": 0, "90s": 90 * time.Second, "0": -1, "-1s": -1, "soon": -1} {
		s, _ := Gather(nil, func(name string) (string, bool) { return text, name == "SIMNODE_RANK_WAIT" }, "", nil)
		if c, _, err := s.Config(); (err != nil) != (want < 0) || err == nil && c.RankWait != want {
			t.Errorf("%q: got %v, %v", text, c.RankWait, err)
		}
	}
}

// Only one rank coordinates, so the cluster forms before the other rank is there.
func TestRunWaitsForARankThatOnlyWorks(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.change = func(c *Config) {
		if c.Expected, c.RankWait = 1, time.Hour; c.Name == "b" {
			c.Role = control.Works
		}
	}
	r.start("a", 2)
	state := &r.nodes()[0].machine.state
	eventually(r, "the cluster", func() bool { return state.Load().ID != "" })
	time.Sleep(500 * time.Millisecond) // time in which a leader that does not wait would submit
	if job := rankJob(state.Load()); job != nil {
		t.Errorf("%s was submitted without rank b", job.ID)
	}
	r.start("b", 2)
	r.running("ab")
	r.release()
	r.finished("ab")
}
