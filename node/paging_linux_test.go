package node_test

import (
	"errors"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// herdBytes is the size of the pageable states of a herd.
const herdBytes = 2000 * 1024

// herd sets up walkers that all start in the west and end in the east, and one entity with a slice.
func herd(t *testing.T, file *paging.File, end sim.Time, keep sim.Keep) *sim.Program {
	t.Helper()
	type walker struct{ Words [128]uint64 }
	model := sim.Define(sim.Model{Name: "herd"}, func(b *sim.Builder, _ *sim.None) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 1, Speed: 100, Hop: 50})
		walkers, step := sim.DefineKind[walker](b, "walker", ""), sim.DefineEvent[sim.None](b, "step", sim.Planned)
		sim.OnStart(walkers, func(c *sim.Context, _ *walker) {
			c.Publish(sim.At(c.Position()))
			step.Schedule(c, sim.Second, sim.None{})
		})
		sim.Handle(walkers, step, func(c *sim.Context, s *walker, _ sim.None) {
			s.Words[c.Rand().IntN(128)]++
			at := c.Position()
			at.X = min(at.X+50, 990)
			c.Publish(sim.At(at))
			c.Again(sim.Second)
		})
		for i := range herdBytes / 1024 {
			sim.Add(walkers, sim.Vec{X: float64(i) / 10, Y: 5}, walker{})
		}
		sim.Add(sim.DefineKind[[]int](b, "notes", ""), sim.Vec{}, []int{1})
		return nil
	})
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1000, Y: 10}}}
	p, err := sim.NewProgramWith(model, new(sim.None), space, 1, end, keep, declared.Setup{Paging: file})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func openPaging(t testing.TB, allocate func(int64) error) *paging.File {
	t.Helper()
	file, err := paging.OpenTrial(t.TempDir(), paging.Trial{All: true, Allocate: allocate})
	if err != nil {
		t.Fatal(err)
	}
	return file
}

//simnode:race
func TestStatesOutliveTheirProgramAndGoWithTheOutcome(t *testing.T) {
	const end = sim.Time(20 * sim.Second)
	sum := func(out *node.Outcome) (sum uint64) {
		out.States(func(_ sim.EntityID, kind uint16, state unsafe.Pointer) bool {
			for i := 0; kind == 0 && i < 128; i++ {
				sum += (*[128]uint64)(state)[i]
			}
			return true
		})
		return sum
	}
	want := mustRun(t, herd(t, nil, end, nil), node.Options{})
	file := openPaging(t, nil)
	for _, regions := range []int{1, 4} {
		p, err := herd(t, file, end, nil).Rebuild()
		if err != nil {
			t.Fatal(err)
		}
		out := mustRun(t, p, node.Options{Regions: regions})
		file.Collect()
		if got := file.Usage().Bytes; got < herdBytes || got > 3*herdBytes {
			t.Errorf("%d regions: the file holds %d bytes for states of %d", regions, got, herdBytes)
		}
		if out.Digest != want.Digest || sum(out) != sum(want) {
			t.Errorf("%d regions: digest %x and sum %d, want %x and %d", regions, out.Digest, sum(out), want.Digest, sum(want))
		}
		runtime.KeepAlive(out)
	}
	if file.Collect(); file.Usage().Bytes > 0 {
		t.Errorf("the file holds %d bytes after the runs", file.Usage().Bytes)
	}
}

func TestAFullDiskAtAMigrationEndsTheRun(t *testing.T) {
	var full atomic.Bool
	file := openPaging(t, func(int64) error {
		if full.Load() {
			return syscall.ENOSPC
		}
		return nil
	})
	p := herd(t, file, sim.Time(1000*sim.Hour), nil)
	full.Store(true)
	if _, err := node.Run(t.Context(), p, node.Options{Regions: 4}); !errors.As(err, new(*paging.Error)) {
		t.Errorf("got %v, want a full disk", err)
	}
}

func TestPagedStatesNeedNoRoomInMemory(t *testing.T) {
	keepNone := func(sim.EntityID, uintptr) bool { return false }
	plain, paged := herd(t, nil, 1, keepNone), herd(t, openPaging(t, nil), 1, keepNone)
	if got := footprint.PageableOf(plain); got.Bytes != herdBytes || len(got.Others) != 1 || got.Others[0] != "notes" {
		t.Errorf("got %+v, want %d bytes and the kind notes", got, herdBytes)
	}
	if got := footprint.Rest(plain) - footprint.Rest(paged); got != herdBytes {
		t.Errorf("paging saves %d bytes, want %d", got, herdBytes)
	}
}
