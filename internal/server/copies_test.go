package server

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// headAndWorkers is a cluster whose only voter, the head, does not work.
type headAndWorkers struct {
	*testing.T
	head *Node
	c    *api.Client
	job  string
	want outcome
	// absence is how long a lost copy is awaited.
	absence time.Duration
}

func (x *headAndWorkers) configure(c *Config) {
	soonHandedOver(c)
	c.Control.LostAfter, c.Control.ArchiveAfter = 300*time.Millisecond, x.absence
}

// startOneRegion runs a job with one region on the worker a, until the head holds two checkpoints.
func startOneRegion(t *testing.T, absence time.Duration) (x *headAndWorkers, a *Node) {
	x = &headAndWorkers{T: t, absence: absence}
	x.head = testNode(t, "head", func(c *Config) {
		x.configure(c)
		c.Role = control.Coordinates
	})
	x.c, a = client(t, x.head), x.worker("a")
	var path string
	path, x.want = undisturbed(t)
	spec := slower(0)
	spec.Regions, spec.Checkpoints.EverySim = 1, sim.Second/5
	x.job = submit(t, x.c, path, spec)
	committed(t, x.head, x.job, 2)
	return x, a
}

func (x *headAndWorkers) worker(name string) *Node {
	n := testNode(x.T, name, func(c *Config) {
		x.configure(c)
		c.Role, c.Join = control.Works, []string{x.head.Address()}
	})
	eventually(x.T, "node "+name, func() bool { return x.head.nodes.isAlive(name) && n.nodes.isAlive("head") })
	return n
}

func (x *headAndWorkers) state() *control.Job { return x.head.machine.state.Load().Job(x.job) }

// heldBy waits until exactly these nodes hold the newest checkpoint.
func (x *headAndWorkers) heldBy(names ...string) {
	x.Helper()
	await(x.T, x.c, x.job, "copies on "+strings.Join(names, ", "), func(j *api.JobStatus) bool {
		return reflect.DeepEqual(j.Checkpoint.Copies, &api.Copies{Count: len(names), Holders: names})
	})
}

func (x *headAndWorkers) suspend() {
	moveJob(x.T, x.c, x.job, control.Suspending)
	eventually(x.T, "the suspension", func() bool { return x.state().Phase == control.Suspended })
}

func (x *headAndWorkers) lose(n *Node) {
	if err := n.Close(); err != nil {
		x.Fatal(err)
	}
}

func TestAJobWithOneRegionSurvivesItsNode(t *testing.T) {
	t.Parallel()
	x, a := startOneRegion(t, time.Hour)
	x.heldBy("a", "head")
	x.worker("b")
	x.lose(a)
	runsOn(t, x.head, x.job, "b")
	if j := x.state(); j.Restore == nil || j.Restore.Number < 2 || j.Restore.Sources[0].Node != "head" {
		t.Errorf("it resumes from %+v", j.Restore)
	}
	x.heldBy("b", "head")
	finishes(t, x.c, x.job, x.want)
}

func TestAJobWithOneRegionIsHandedOver(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x, a := startOneRegion(t, 100*time.Millisecond)
	x.worker("b")
	eventually(t, "a to know b", func() bool { return a.nodes.isAlive("b") })
	drainNode(t, x.c, a)
	if j := runsOn(t, x.head, x.job, "b"); j.Uses("a") {
		t.Errorf("the job still needs a: %+v", j.Newest())
	}
	x.heldBy("b", "head")
	finishesWithoutLoss(t, x.head, x.job, x.want)
}

// Its first copies are lost one by one, and the last is on a node that has never run it.
func TestASuspendedJobKeepsTwoCopies(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x, a := startOneRegion(t, 100*time.Millisecond)
	x.suspend()
	b := x.worker("b")
	x.lose(a)
	x.heldBy("b", "head")

	// The head loses its copy, and gets another.
	if err := os.RemoveAll(x.head.exec.checkpointsOf(x.job)); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a new copy", func() bool {
		return x.head.exec.copies.heldOf(x.job).has(partID{x.job, x.state().Newest().Number, 0})
	})
	x.heldBy("b", "head")
	moveJob(t, x.c, x.job, control.Running)
	if j := runsOn(t, x.head, x.job, "b"); j.Restore.Sources[0].Node != b.Name() {
		t.Errorf("it does not read locally: %+v", j.Restore)
	}
	finishesWithoutLoss(t, x.head, x.job, x.want)
}

func TestDamageIsBlamedOnTheHolder(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x, a := startOneRegion(t, 100*time.Millisecond)
	x.suspend()
	newest := x.state().Newest().Number
	flip(t, x.head.exec.copies.heldOf(x.job).increment(newest, 0))
	if err := os.RemoveAll(filepath.Join(a.config.Dir, "jobs", x.job)); err != nil {
		t.Fatal(err)
	}
	moveJob(t, x.c, x.job, control.Running)
	eventually(t, "an older checkpoint", func() bool {
		j := x.state()
		return j.Restore != nil && j.Restore.Number < newest && j.Restore.Sources[0].Node == "head"
	})
	if damaged := x.state().Damaged; !slices.Contains(damaged, control.Damage{Number: newest, Node: "head"}) {
		t.Errorf("damaged: %v", damaged)
	}
	finishes(t, x.c, x.job, x.want)
}

func TestADrainPassesTheLastCopyOn(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x, a := startOneRegion(t, 100*time.Millisecond)
	x.suspend()
	x.head.cluster.SetDraining(true)
	eventually(t, "the head to drain", func() bool { return len(a.exec.copies.lastCopies(x.state())) == 1 })
	drainRefused(t, x.c, "a", "it holds the only copy")
	x.worker("b")
	eventually(t, "a to know b", func() bool { return a.nodes.isAlive("b") })
	drainNode(t, x.c, a)
	if !x.state().Newest().Parts[0].HeldBy("b") {
		t.Errorf("%+v", x.state().Newest())
	}
	finishesWithoutLoss(t, x.head, x.job, x.want)
}

// A holder that cannot store costs no checkpoint, and its copies go once another has taken over.
func TestAnotherHolderTakesOver(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x, _ := startOneRegion(t, 100*time.Millisecond)
	x.heldBy("a", "head")
	b := x.worker("b")
	x.head.cluster.SetDraining(true)
	x.heldBy("a", "b")
	x.head.exec.copies.stopPull(x.job) // forget that it has copied lately
	eventually(t, "the old copies to go", func() bool {
		_, err := os.Stat(string(x.head.exec.copies.heldOf(x.job)))
		return os.IsNotExist(err)
	})
	x.head.cluster.SetDraining(false)

	dir := b.exec.checkpointsOf(x.job)
	eventually(t, "a file in place of the copies", func() bool {
		return os.RemoveAll(dir) == nil && os.WriteFile(dir, nil, 0o600) == nil
	})
	x.heldBy("a", "head")
	if abandoned := x.head.loop.published.Load().coordCounts.Abandoned; abandoned > 0 {
		t.Errorf("%d checkpoints were abandoned", abandoned)
	}
	finishesWithoutLoss(t, x.head, x.job, x.want)
}

func TestAHolderWithoutRoomStaysHealthy(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	x := &headAndWorkers{T: t}
	x.head = testNode(t, "head", func(c *Config) {
		c.Role = control.Coordinates
		c.disk.Free = func(string) (uint64, uint64, error) { return 1 << 20, 1 << 20, nil }
	})
	x.c = client(t, x.head)
	x.worker("a")
	spec := slower(0)
	spec.Regions, spec.Checkpoints.EverySim = 1, sim.Second/5
	x.job = submit(t, x.c, file(t, slowly), spec)
	committed(t, x.head, x.job, 2)
	x.heldBy("a")
	left, _ := filepath.Glob(filepath.Join(string(x.head.exec.copies.heldOf(x.job)), "*-*"))
	if faults := x.head.ownFaults(); faults != 0 || len(left) > 0 {
		t.Errorf("the head has the faults %b and the files %v", faults, left)
	}
}

func TestAStreamOfSeveralPieces(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	data := bytes.Repeat([]byte("0123456"), pieceBytes/3)
	dir := filepath.Join(n.exec.checkpointsOf("job-1"), mirrorDir)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	writeFile(t, filepath.Join(dir, "rows"), string(data))
	read := func(name string, length int) (got []byte, err error) {
		what := content{File: record.FileState{Name: name, Length: int64(length)}, Skip: 3}
		err = n.exec.copies.download(t.Context(), "a", partID{"job-1", 1, 0}, what, func(r io.Reader) (err error) {
			got, err = io.ReadAll(r)
			return err
		})
		return got, err
	}
	if got, err := read("rows", len(data)-1); err != nil || !bytes.Equal(got, data[3:len(data)-1]) {
		t.Errorf("%d of %d bytes: %v", len(got), len(data), err)
	}
	for name, length := range map[string]int{"rows": len(data) + 1, "../mirror/rows": 5} {
		if _, err := read(name, length); !errors.As(err, new(*unreadable)) {
			t.Errorf("%d bytes of %s: %v", length, name, err)
		}
	}

	// A response that came too late is repeated.
	q := pieceRequest{partID: partID{"job-1", 1, 0}, Stream: "x"}
	q.File = record.FileState{Name: "rows", Length: int64(len(data))}
	for range 2 {
		eventually(t, "the first piece", func() bool {
			a, err := n.exec.copies.nextPiece(t.Context(), q)
			return err == nil && bytes.Equal(a.Data, data[:pieceBytes])
		})
	}
}
