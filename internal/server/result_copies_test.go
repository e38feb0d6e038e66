package server

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

// withResults returns the nodes that have the results with which a job has ended.
func withResults(t *testing.T, nodes []*Node, asked *Node, job string) []*Node {
	logged, err := loggedResult(asked.machine.state.Load().Job(job))
	must(t, err)
	ref := resultRef{Job: job, Result: logged.id()}
	return slices.DeleteFunc(slices.Clone(nodes), func(n *Node) bool { return !n.store.has(ref) })
}

func submitSmallSweep(t *testing.T, n *Node) string {
	path := file(t, "model: turnstile\nparams: {tickets: none, mean: 1, rows: 3}\n"+
		"sweep: {replications: 4, on_error: skip, keep_tables: [draws]}\n")
	s, err := sweep.Load(t.Context(), sweep.Spec{Name: path}, n.config.Models)
	must(t, err)
	job, err := session.SubmitSweep(t.Context(), client(t, n), "", s, session.Options{})
	must(t, err)
	return job.ID
}

func wantSameFiles(t *testing.T, c *api.Client, job string, want map[string][]byte) {
	t.Helper()
	if got := filesOfJob(t, c, job); len(want) == 0 || !maps.EqualFunc(got, want, bytes.Equal) {
		t.Errorf("%s has the files %v, want %v unchanged", job, slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
	}
}

// filesOfJob is fetch for a run or a sweep.
func filesOfJob(t *testing.T, c *api.Client, job string) map[string][]byte {
	t.Helper()
	r, err := c.Results(t.Context(), job)
	must(t, err)
	files := map[string][]byte{}
	for _, f := range r.Files {
		var content bytes.Buffer
		must(t, c.File(t.Context(), job, f.Name, &content))
		files[f.Name] = content.Bytes()
	}
	return files
}

//simnode:race
func TestResultsOfEveryKindOfJobSurviveTheirNode(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 3, func(c *Config) {
		withTurnstile(c)
		c.Control.ArchiveAfter = time.Hour // only the end of a job makes copies
	})
	allVote(t, nodes...)
	c := client(t, nodes[0])
	stopped := submitGated(t, nodes[0])
	stopped.advance(nodes[0])
	must(t, stopped.job.Stop(t.Context()))
	finished := submitSmallSweep(t, nodes[0])
	want := map[string]map[string][]byte{}
	for _, job := range []string{
		stopped.job.ID, finished,
		submit(t, c, file(t, "model: probe\n"), control.Spec{}),
		submit(t, c, file(t, "model: probe\nparams: {mode: panic}\nrecord: {level: raw}\n"), control.Spec{}),
	} {
		waitForEnd(t, c, job)
		if have := withResults(t, nodes, nodes[0], job); len(have) < 2 {
			t.Errorf("%s has ended with its results on %d nodes", job, len(have))
		}
		want[job] = filesOfJob(t, c, job)
	}
	logged, err := loggedResult(nodes[0].machine.state.Load().Job(finished))
	must(t, err)
	lost := slices.IndexFunc(nodes, func(n *Node) bool { return n.Name() == logged.Recorder })
	must(t, nodes[lost].Close())
	nodes = slices.Delete(nodes, lost, lost+1)
	allVote(t, nodes...)
	for _, n := range nodes {
		c := client(t, n)
		for job, files := range want {
			waitForEnd(t, c, job)
			wantSameFiles(t, c, job, files)
		}
	}
}

func TestOnlyNodeArchivesResultsBeforeTheJobIsDone(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", func(c *Config) {
		withTurnstile(c)
		c.Archive = t.TempDir()
	})
	job := submitSmallSweep(t, n)
	n.machine.await(patient(t), func(s *control.State) bool { return s.Job(job).Phase.Ended() })
	if record, err := n.archivedRecord(t.Context(), job); record == nil {
		t.Fatalf("the job has ended without its results in the archive: %v", err)
	}
	c := client(t, n)
	want := filesOfJob(t, c, job)
	eventually(t, "the job's end in its record", func() bool {
		record, _ := n.archivedRecord(t.Context(), job)
		return record != nil && record.Job.EndOrder > 0
	})
	must(t, n.store.remove(job))
	wantSameFiles(t, c, job, want)
}

func TestResultsGoToTheNextNodeIfOneCannotStoreThem(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x := newKeepingCluster(t, 0)
	blocked := filepath.Join(x.nodes[1].config.Dir, "jobs")
	must(t, os.Remove(blocked))
	writeFile(t, blocked, "a file in place of the directory")
	x.finish(submitSmallSweep(t, x.head()))
}

func TestResultsWithOneCopyGetAnotherFromANewNode(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x := &keepingCluster{T: t, model: &orchard{t: t}}
	x.nodes = []*Node{testNode(t, "a", x.configure)}
	x.c = client(t, x.head())
	job := submitSmallSweep(t, x.head())
	waitForEnd(t, x.c, job)
	x.want = map[string]map[string][]byte{job: filesOfJob(t, x.c, job)}
	x.addWorker()
	x.check()
	must(t, os.Truncate(filepath.Join(x.head().config.Dir, "jobs", job, filesDir, "points.csv"), 1))
	wantSameFiles(t, x.c, job, x.want[job])
}

// keepingCluster is a head with workers, and the files that its jobs must keep.
type keepingCluster struct {
	*testing.T
	random *rand.Rand
	model  *orchard
	// nodes starts with the head.
	nodes []*Node
	c     *api.Client
	// started counts the workers, to give each a new name.
	started int
	want    map[string]map[string][]byte
	// ends holds the end of each run, in seconds.
	ends map[string]int
}

func newKeepingCluster(t *testing.T, seed uint64) *keepingCluster {
	x := &keepingCluster{
		T: t, random: rand.New(rand.NewPCG(seed, 0)), model: &orchard{t: t},
		want: map[string]map[string][]byte{}, ends: map[string]int{},
	}
	x.nodes = []*Node{testNode(t, "head", func(c *Config) {
		x.configure(c)
		c.Role = control.Coordinates
	})}
	x.c = client(t, x.head())
	for range 3 {
		x.addWorker()
	}
	return x
}

func (x *keepingCluster) head() *Node { return x.nodes[0] }

func (x *keepingCluster) configure(c *Config) {
	withTurnstile(c)
	x.model.configure(c)
	c.Control.ArchiveAfter = 100 * time.Millisecond
}

func (x *keepingCluster) addWorker() {
	x.started++
	x.nodes = append(x.nodes, testNode(x.T, fmt.Sprint("w", x.started), func(c *Config) {
		x.configure(c)
		c.Role = control.Works
		c.Join = []string{x.head().Address()}
	}))
	eventually(x.T, "all nodes to know the others", func() bool {
		knowsAll := func(n *Node) bool { return len(n.exec.copies.resultTakers()) == len(x.nodes)-1 }
		return !slices.ContainsFunc(x.nodes, func(n *Node) bool { return !knowsAll(n) })
	})
}

// finish waits for the end of a job, which must then have two copies.
func (x *keepingCluster) finish(job string) {
	if p := waitForEnd(x.T, x.c, job); p.Phase != control.Done {
		x.Fatalf("%s is %s: %s", job, p.Phase, p.Reason)
	}
	x.wantCopies(job, 2)
	x.want[job] = filesOfJob(x.T, x.c, job)
}

func (x *keepingCluster) wantCopies(job string, least int) {
	x.Helper()
	if have := withResults(x.T, x.nodes, x.head(), job); len(have) < least {
		x.Fatalf("%d nodes have the results of %s, want %d", len(have), job, least)
	}
}

// replaceWorker replaces a worker that has the results of a job by a new node.
func (x *keepingCluster) replaceWorker(job string, isDrained bool) {
	holders := withResults(x.T, x.nodes[1:], x.head(), job)
	leaving := holders[x.random.IntN(len(holders))]
	least := 1
	if isDrained {
		drainNode(x.T, x.c, leaving)
		least = 2
	} else {
		must(x.T, leaving.Close())
	}
	x.nodes = slices.DeleteFunc(x.nodes, func(n *Node) bool { return n == leaving })
	for job := range x.want {
		x.wantCopies(job, least)
	}
	x.addWorker()
}

func (x *keepingCluster) step() {
	jobs := slices.Sorted(maps.Keys(x.want))
	if len(jobs) < 2 {
		x.finish(submitSmallSweep(x.T, x.head()))
		run := x.model.submit(x.c, control.Spec{})
		x.ends[run] = 30
		x.finish(run)
		return
	}
	job := jobs[x.random.IntN(len(jobs))]
	switch choice := x.random.IntN(5); {
	case choice == 0:
		must(x.T, x.c.Delete(x.Context(), job))
		delete(x.want, job)
		for _, n := range x.nodes {
			awaitRemoved(x.T, n, "jobs", job)
		}
	case choice <= 2 && x.ends[job] > 0:
		x.ends[job] += 10
		_, err := x.c.Resume(x.Context(), job, api.Resumption{End: fmt.Sprint(x.ends[job], " s")})
		must(x.T, err)
		x.finish(job)
	default:
		x.replaceWorker(job, choice == 4)
	}
}

// check waits until each job has two copies, and no node a copy of its earlier results.
func (x *keepingCluster) check() {
	for job, files := range x.want {
		eventually(x.T, "two copies of "+job, func() bool {
			holders := withResults(x.T, x.nodes, x.head(), job)
			hasOthers := func(n *Node) bool {
				ids, _ := n.store.copies(job)
				return len(ids) > 1 || (len(ids) == 1 && !slices.Contains(holders, n))
			}
			return len(holders) >= 2 && !slices.ContainsFunc(x.nodes, hasOthers)
		})
		wantSameFiles(x.T, x.c, job, files)
	}
}

func TestResultsKeepTwoCopiesThroughRandomLosses(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, seed := range cases[uint64](1, 2, 3, 4, 5, 6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			x := newKeepingCluster(t, seed)
			for range 8 {
				x.step()
				x.check()
			}
		})
	}
}

func TestThirdCopyGoesWhenALostHolderReturns(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x := newKeepingCluster(t, 0)
	job := submitSmallSweep(t, x.head())
	x.finish(job)
	away := withResults(t, x.nodes[1:], x.head(), job)[0]
	must(t, away.Close())
	x.nodes = slices.DeleteFunc(x.nodes, func(n *Node) bool { return n == away })
	x.check()
	x.nodes = append(x.nodes, testNode(t, away.Name(), func(c *Config) { *c = away.config }))
	eventually(t, "two copies", func() bool { return len(withResults(t, x.nodes, x.head(), job)) == 2 })
	x.check()
}
