package server

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// charted is a model that counts, and has an input file.
func charted() sim.Model {
	type params struct {
		Chart sim.File
	}
	return sim.Define(sim.Model{Name: "charted"}, func(b *sim.Builder, _ *params) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		ships := sim.DefineKind[int64](b, "ship", "")
		sail := sim.DefineEvent[sim.None](b, "sail", sim.Planned)
		sim.Handle(ships, sail, func(c *sim.Context, miles *int64, _ sim.None) {
			*miles++
			c.Again(sim.Second)
		})
		sail.Init(b, sim.Add(ships, sim.Vec{}, 0), 0, sim.None{})
		return nil
	})
}

func withCharted(c *Config) { c.Models = append(c.Models, charted()) }

// chartedJob returns a submission with an input file of so many bytes, which cannot be compressed.
func chartedJob(t *testing.T, size int) api.Submission {
	path := file(t, "model: charted\nend: 10 s\nparams: {chart: sea.map}\n")
	chart := make([]byte, size)
	_, err := rand.NewChaCha8([32]byte{}).Read(chart)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(filepath.Dir(path), "sea.map"), chart, 0o600))
	bundle, err := scenario.Pack(path, scenario.Options{Models: []sim.Model{charted()}})
	must(t, err)
	return api.Submission{Name: "s.yaml", Bundle: bundle.Data, Spec: control.Spec{Checkpoints: hourly()}}
}

// runToDisk runs a job until it is done and the state of n has no bundle. It returns the job.
func runToDisk(t *testing.T, n *Node, s api.Submission) *control.Job {
	t.Helper()
	user := client(t, n)
	id, err := user.Submit(t.Context(), s)
	must(t, err)
	inState(t, user, id, "done")
	eventually(t, "the bundle to leave the state", func() bool { return len(n.machine.state.Load().Bundles) == 0 })
	return n.machine.state.Load().Job(id)
}

// extend resumes a job with a later end.
func extend(t *testing.T, n *Node, job, end string) error {
	_, err := client(t, n).Resume(t.Context(), job, api.Resumption{End: end})
	return err
}

func joining(t *testing.T, name string, role control.Role, to *Node) *Node {
	n := testNode(t, name, func(c *Config) {
		withCharted(c)
		c.Role = role
		c.Join = []string{to.Address()}
	})
	eventually(t, "node "+name+" to join", func() bool { return backend{n}.checkJoined() == nil && n.catchUp(t.Context()) == nil })
	return n
}

func TestInputFilesOfAnEndedJobAreOnDiskUntilItIsDeleted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	inDir := func(c *Config) {
		withCharted(c)
		c.Dir = dir
	}
	n := testNode(t, "a", inDir)
	const size = 300 << 10
	submission := chartedJob(t, size)
	twin := runToDisk(t, n, submission)
	submission.Key = "key"
	job := runToDisk(t, n, submission)
	if snapshot, err := n.machine.Snapshot(); err != nil || len(snapshot) > size/4 {
		t.Errorf("a snapshot has %d bytes: %v", len(snapshot), err)
	}
	must(t, n.Close())

	n = testNode(t, "a", inDir)
	user := client(t, n)
	eventually(t, "the node to read its log", func() bool { return n.catchUp(t.Context()) == nil })
	if again := runToDisk(t, n, submission); again.ID != job.ID {
		t.Errorf("the key of %s has made %s", job.ID, again.ID)
	}
	must(t, user.Delete(t.Context(), twin.ID))
	must(t, n.pruneBundles())
	must(t, extend(t, n, job.ID, "20 s"))
	if p := waitForEnd(t, user, job.ID); p.Now != sim.Time(20*sim.Second) {
		t.Errorf("the job has ended with %+v", p)
	}
	must(t, user.Delete(t.Context(), job.ID))
	awaitRemoved(t, n, bundlesDir, job.Bundle)
}

//simnode:race
func TestInputFilesOfAnEndedJobReachNodesThatJoinLater(t *testing.T) {
	t.Parallel()
	a := testNode(t, "a", withCharted)
	job := runToDisk(t, a, chartedJob(t, pieceBytes+1))
	b := joining(t, "b", control.Both, a)
	// A node that joins from a snapshot never sees the bundle in its state.
	must(t, b.bundleFiles.remove(job.Bundle))
	worker := joining(t, "c", control.Works, b)
	drainNode(t, client(t, b), a)
	eventually(t, "a new leader", func() bool {
		leader, _ := worker.cluster.Leader()
		return leader == b.Name()
	})
	must(t, extend(t, worker, job.ID, "20 s"))
	if p := waitForEnd(t, client(t, worker), job.ID); p.Now != sim.Time(20*sim.Second) {
		t.Errorf("the job has ended with %+v", p)
	}
	if names := worker.bundleFiles.names(); len(names) > 0 {
		t.Errorf("a worker keeps %v", names)
	}
}

//simnode:race
func TestDrainAcceptsACopyThatWasMadeMeanwhile(t *testing.T) {
	t.Parallel()
	a := testNode(t, "a", withCharted)
	before := a.exec.job(runToDisk(t, a, chartedJob(t, 1)).ID)
	copies := a.exec.copies
	if copies.passOnJob(t.Context(), before) == nil {
		t.Error("the only node has passed its copy on")
	}
	joining(t, "b", control.Both, a)
	eventually(t, "a second copy", func() bool { return copies.passOn(t.Context()) == nil })
	if len(copies.lastCopies(before)) == 0 {
		t.Fatal("the earlier state lacks no copy")
	}
	must(t, copies.passOnJob(t.Context(), before))
}

func TestBundleStaysInTheStateWhileItCannotBeWritten(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withCharted)
	must(t, os.WriteFile(n.bundleFiles.dir, nil, 0o600))
	user := client(t, n)
	job, err := user.Submit(t.Context(), chartedJob(t, 1))
	must(t, err)
	inState(t, user, job, "done")
	if n.writeBundles() == nil {
		t.Fatal("the file was written")
	}
	n.dropBundles()
	must(t, extend(t, n, job, "20 s"))
}

func TestResumeSaysWhatToDoIfTheInputFilesAreLost(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", withCharted)
	submission := chartedJob(t, 1)
	job := runToDisk(t, n, submission)
	path := filepath.Join(n.bundleFiles.dir, job.Bundle)
	must(t, os.WriteFile(path, []byte("damaged"), 0o600))
	wantParts(t, fmt.Sprint(extend(t, n, job.ID, "20 s")), "input files of job-1", "bundles/"+job.Bundle, "as a new job")
	must(t, os.WriteFile(path, submission.Bundle, 0o600))
	must(t, extend(t, n, job.ID, "20 s"))
}

func TestCoordinatorWhoseDiskIsCrowdedWithInputFilesRefusesNewJobs(t *testing.T) {
	t.Parallel()
	var free atomic.Uint64
	free.Store(1 << 40)
	n := testNode(t, "a", func(c *Config) {
		withCharted(c)
		c.disk.Free = func(string) (uint64, uint64, error) { return free.Load(), math.MaxUint64, nil }
	})
	submission := chartedJob(t, 1)
	submission.Spec = control.Spec{}
	job := runToDisk(t, n, submission)
	free.Store(1 << 20)
	must(t, backend{n}.checkSpace(t.Context(), &control.Submit{}))
	must(t, os.Truncate(filepath.Join(n.bundleFiles.dir, job.Bundle), control.MaxBundle))
	_, err := client(t, n).Submit(t.Context(), submission)
	wantParts(t, fmt.Sprint(err), "coordinator a is nearly full", "being job-1 with 64.", "simnode delete")
}

func TestRestartWithALongerTimeKeepsTheJobsThatHaveEnded(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	start := func(keep time.Duration) *Node {
		return testNode(t, "a", func(c *Config) {
			withCharted(c)
			c.Dir = dir
			c.keepEnded = keep
		})
	}
	n := start(time.Hour)
	job, err := client(t, n).Submit(t.Context(), chartedJob(t, 1))
	must(t, err)
	want := inState(t, client(t, n), job, "done").KeptUntil.Add(2 * time.Hour)
	must(t, n.Close())
	user := client(t, start(3*time.Hour))
	eventually(t, "the later date", func() bool {
		s, err := session.Attach(user, job).Status(t.Context())
		return err == nil && s.KeptUntil.Equal(want)
	})
}

// The log of a release whose default was seven days holds that time, as if a user had set it.
func TestRestartWithoutALimitTakesAwayTheStoredDateOfDeletion(t *testing.T) {
	t.Parallel()
	defaults, err := configOf(t, map[string]string{"name": "a"}, environment(), "")
	must(t, err)
	dir := t.TempDir()
	start := func(keep time.Duration) *Node {
		return testNode(t, "a", func(c *Config) {
			withCharted(c)
			c.Dir = dir
			c.keepEnded = keep
		})
	}
	n := start(7 * 24 * time.Hour)
	job, err := client(t, n).Submit(t.Context(), chartedJob(t, 1))
	must(t, err)
	date := inState(t, client(t, n), job, "done").KeptUntil
	must(t, n.Close())

	n = start(defaults.keepEnded)
	user := client(t, n)
	eventually(t, "the date to go", func() bool {
		s, err := session.Attach(user, job).Status(t.Context())
		return err == nil && s.KeptUntil.IsZero()
	})
	kept := n.machine.state.Load().Job(job).Team
	if date.IsZero() || kept.KeptUntil < date.AddDate(99, 0, 0).UnixMilli() || !kept.IsResumable() {
		t.Errorf("the job had the date %v, and is now %+v", date, kept.Ended)
	}
}
