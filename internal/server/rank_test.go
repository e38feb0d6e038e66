package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/rank"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// ranked is a test run on ranks. A slow pace holds it back until release.
type ranked struct {
	*testing.T
	options session.Options
	archive string
	ranks   map[string]*testRank
	// change changes the configuration of each rank that is started.
	change func(*Config)
}

type testRank struct {
	probes  Probes
	term    context.CancelFunc
	done    chan struct{}
	summary *summary.Summary
	err     error
	// said is the last reason in the rank's progress.
	said atomic.Pointer[string]
}

func newRanked(t *testing.T) *ranked {
	t.Parallel()
	path := file(t, "model: phold\nseed: 3\nend: "+tier.Size("25 s", "60 s")+"\nrecord: {level: raw, report: false}\nparams: {entities: 100}\n")
	return &ranked{t, session.Options{Models: models.All(), File: path, Pace: "0.1", Checkpoints: saved.Policy{Every: 200 * time.Millisecond}}, t.TempDir(), map[string]*testRank{}, func(*Config) {}}
}

// rankJob returns the last job of a cluster of ranks, or nil.
func rankJob(s *control.State) *control.Job {
	if len(s.Jobs) == 0 {
		return nil
	}
	return s.Jobs[len(s.Jobs)-1]
}

func (r *ranked) nodes() (list []*Node) {
	for _, k := range r.ranks {
		if n := k.probes.node.Load(); n != nil {
			list = append(list, n)
		}
	}
	return list
}

// start starts one rank for each letter of names. of is the number of ranks in the cluster.
func (r *ranked) start(names string, of int) {
	r.Helper()
	for name := range strings.SplitSeq(names, "") {
		k := &testRank{done: make(chan struct{})}
		c := Config{
			Name: name, Cluster: clusterName(r), Bind: "127.0.0.1:0", API: "127.0.0.1:0", Dir: r.TempDir(), Role: control.Both, Workers: 1,
			Timing:   patientTiming(),
			Expected: of, JobNodes: of, Models: r.options.Models, Archive: r.archive, Grace: patience, Probes: &k.probes,
		}
		if testing.Verbose() {
			c.Log = slog.NewTextHandler(logWriter{r, r.Name() + " " + name}, nil)
		}
		for _, n := range r.nodes() {
			c.Join = append(c.Join, n.Address())
		}
		r.change(&c)
		ctx, term := context.WithCancel(r.Context())
		r.ranks[name], k.term = k, term
		options := r.options
		go func() {
			defer close(k.done)
			k.summary, k.err = RunRank(ctx, c, options, func(_ string, p api.Progress) { k.said.Store(&p.Reason) })
		}()
		r.Cleanup(func() { <-k.done })
		eventually(r, "rank "+name, func() bool { return k.probes.node.Load() != nil || k.ended() })
	}
}

func (k *testRank) ended() bool {
	select {
	case <-k.done:
		return true
	default:
		return false
	}
}

// running waits until the job has these members, and a checkpoint of theirs is archived.
func (r *ranked) running(members string) (job *control.Job) {
	r.Helper()
	eventually(r, "a checkpoint of "+members, func() bool {
		nodes := r.nodes()
		return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n *Node) bool {
			job = rankJob(n.machine.state.Load())
			return job == nil || strings.Join(slices.Sorted(slices.Values(job.Members)), "") != members ||
				!slices.ContainsFunc(job.Checkpoints, func(c control.Checkpoint) bool {
					return c.Epoch == job.Epoch && c.At > 0 && c.Number == archivedUpTo(job)
				})
		})
	})
	return job
}

// evict shuts ranks down gracefully, whereas kill makes them fail without a handover.
func (r *ranked) evict(names string) {
	r.Helper()
	for name := range strings.SplitSeq(names, "") {
		r.ranks[name].term()
	}
	for name := range strings.SplitSeq(names, "") {
		if _, err := r.wait(name); !errors.As(err, new(*session.StoppedError)) || !strings.Contains(err.Error(), "is archived") {
			r.Fatalf("rank %s ended with %v", name, err)
		}
	}
}

func (r *ranked) kill(names string) {
	r.Helper()
	for name := range strings.SplitSeq(names, "") {
		r.ranks[name].probes.node.Load().config.Failed(errors.New("killed"))
	}
	for name := range strings.SplitSeq(names, "") {
		if _, err := r.wait(name); !errors.As(err, new(*rank.Error)) {
			r.Fatalf("rank %s ended with %v", name, err)
		}
	}
}

func (r *ranked) wait(name string) (*summary.Summary, error) {
	r.Helper()
	k := r.ranks[name]
	eventually(r, "the end of rank "+name, k.ended)
	delete(r.ranks, name)
	return k.summary, k.err
}

// release lets the run continue at full speed, in this cluster and in later ones.
func (r *ranked) release() {
	r.Helper()
	r.options.Pace = ""
	n := r.nodes()[0]
	if err := (backend{n}).SetPace(r.Context(), rankJob(n.machine.state.Load()).ID, 0); err != nil {
		r.Fatal(err)
	}
}

// finished waits for the ranks, and compares the results with those of one process.
func (r *ranked) finished(names string) {
	r.Helper()
	want, err := local(r, r.options.File, control.Spec{})
	if err != nil {
		r.Fatal(err)
	}
	for name := range strings.SplitSeq(names, "") {
		s, err := r.wait(name)
		if err != nil {
			r.Fatalf("rank %s: %v", name, err)
		}
		got := outcome{s, map[string][]byte{}}
		for _, path := range s.Outputs {
			if got.files[filepath.Base(path)], err = os.ReadFile(path); err != nil {
				r.Fatal(err)
			}
		}
		s.Outputs, s.Scenario = want.summary.Outputs, want.summary.Scenario
		same(r, got, want)
	}
}

func TestRanksEndWithTheirRun(t *testing.T) {
	variant(t)
	r := newRanked(t)
	r.options.Pace = ""
	r.start("abc", 3)
	r.finished("abc")

	r.start("b", 3) // a late rank, on its own
	r.finished("b")

	r.options.Seed = "4"
	r.start("a", 1)
	if _, err := r.wait("a"); !usage.Is(err) || !strings.Contains(err.Error(), "a different scenario") {
		t.Errorf("another seed: %v", err)
	}
}

//simnode:race
func TestNextNodeOfARankStartsAlthoughItsPortIsTaken(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	for _, r := range []*rankStarter{{lastBind: taken.Addr().String()}, {lastAPI: taken.Addr().String()}} {
		r.config = Config{Name: "a", Cluster: clusterName(t), Bind: "127.0.0.1:0", API: "127.0.0.1:0", Dir: t.TempDir(), Role: control.Both, Expected: 1}
		n, err := r.startNode(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if r.lastBind != n.Address() || r.lastAPI != n.API() {
			t.Errorf("the rank keeps %s and %s, and its node has %s and %s", r.lastBind, r.lastAPI, n.Address(), n.API())
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	}
}

//simnode:race
func TestRankComesBack(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.start("abc", 3)
	r.running("abc")
	r.evict("a")
	if job := r.running("bc"); len(job.Stops) != 1 || !strings.HasSuffix(job.Stops[0], "node a was asked to stop") {
		t.Errorf("stops: %q", job.Stops)
	}
	r.start("a", 3)
	r.running("abc")
	r.release()
	r.finished("abc")
}

func TestRanksOutliveTheirMajority(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.start("abc", 3)
	r.running("abc")
	r.kill("ab")
	r.start("ab", 3)
	eventually(r, "a new cluster", func() bool {
		return !slices.ContainsFunc(r.nodes(), func(n *Node) bool { job := rankJob(n.machine.state.Load()); return job == nil || job.From == nil })
	})
	if job := r.running("abc"); !strings.Contains(fmt.Sprint(job.Stops), "node c abandoned its cluster") {
		t.Errorf("stops: %q", job.Stops)
	}
	r.release()
	r.finished("abc")
}

func TestRunResumesOnDifferentNumberOfRanks(t *testing.T) {
	tier.Slow(t)
	r := newRanked(t)
	for i, names := range []string{"abc", "d", "ef"} {
		r.start(names, len(names))
		if job := r.running(names); (job.From != nil) != (i > 0) {
			t.Fatalf("ranks %s started from %v", names, job.From)
		}
		r.evict(names)
	}
	if runs, _ := filepath.Glob(filepath.Join(r.archive, "test-*")); len(runs) != 2 {
		t.Errorf("the archive holds %q: expected the last run and the one it started from", runs)
	}
	r.options.Pace = ""
	r.start("a", 1)
	r.finished("a")
}

func TestRanksSkipDamagedCheckpoints(t *testing.T) {
	variant(t)
	r := newRanked(t)
	r.options.Checkpoints.Keep = 1
	r.start("a", 1)
	r.running("a")
	r.evict("a")
	parts, _ := filepath.Glob(filepath.Join(r.archive, "test-*", "parts", "*"))
	for _, part := range parts {
		if err := os.Truncate(part, 10); err != nil {
			t.Fatal(err)
		}
	}
	r.options.Pace = ""
	r.start("a", 1)
	r.finished("a")
}

func TestRanksRepeatTheEndWhoseResultsAreLost(t *testing.T) {
	tier.Slow(t)
	r := newRanked(t)
	r.options.Out = t.TempDir()
	lock, err := saved.LockOutput(r.options.Out) // keeps the results on the recorder
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	r.options.Pace = ""
	r.start("abc", 3)
	var job *control.Job
	eventually(r, "the end", func() bool {
		job = rankJob(r.nodes()[0].machine.state.Load())
		return job != nil && job.Phase == control.Done
	})
	recorder := job.Members[job.Recorder]
	r.kill(recorder)
	lock.Close()
	r.start(recorder, 3)
	r.finished("abc")
}

func TestRanksFailTogetherAndMayTryAgain(t *testing.T) {
	variant(t)
	r := newRanked(t)
	r.start("ab", 2)
	job := r.running("ab")
	if err := (backend{r.nodes()[0]}).Move(t.Context(), job.ID, control.Stopping); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b"} {
		if s, err := r.wait(name); err != nil || !s.Interrupted {
			t.Fatalf("rank %s of a stopped job: %+v, %v", name, s, err)
		}
	}
	r.options.Pace = ""
	r.start("a", 1)
	r.finished("a")
}

func TestRankRefusesAnOutputThatCannotBeWritten(t *testing.T) {
	r := newRanked(t)
	r.options.Out = filepath.Join(r.options.File, "results")
	r.start("a", 1)
	if _, err := r.wait("a"); !errors.As(err, new(*rank.Error)) || !strings.Contains(err.Error(), r.options.File) {
		t.Error(err)
	}
}

func TestProbesAnswerWithAndWithoutANode(t *testing.T) {
	t.Parallel()
	p, err := ServeProbes("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	expect := func(path string, code int, text string) {
		t.Helper()
		a, err := client.Get("http://" + p.Addr() + path)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Body.Close()
		if body, _ := io.ReadAll(a.Body); a.StatusCode != code || !strings.Contains(string(body), text) {
			t.Errorf("%s: %d %s", path, a.StatusCode, body)
		}
	}
	expect("/healthz", 200, "ok")
	expect("/readyz", 503, "starting")
	n := testNode(t, "a", func(c *Config) { c.Probes, c.API = p, "0.0.0.0:0" })
	eventually(t, "a leader", func() bool { return p.ready() == nil })
	expect("/readyz", 200, "ready")
	expect("/metrics", 200, "simnode_")
	expect("/simnode.v1.Cluster/Status", 404, "")
	if told := n.cluster.Nodes()[0].API; !strings.HasPrefix(told, "127.0.0.1:") {
		t.Errorf("others are told that the API is at %s", told)
	}
}
