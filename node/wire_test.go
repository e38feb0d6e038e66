package node_test

import (
	"context"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// fuzzSeed selects the random model whose frames seed the fuzzers.
const fuzzSeed = 11

func fuzzPart(t testing.TB, me int) *node.Part {
	p, err := node.NewPart(context.Background(), tameProgram(t, fuzzSeed), node.PartOptions{Owner: []int{0, 0, 1, 1}, Me: me, Workers: 1, Observe: true, Trace: true, Bins: 3})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// recordFrames runs that model on two members, and calls keep with each frame for member 0.
func recordFrames(f *testing.F, keep func(sort string, data []byte)) {
	c := newTestCluster(f, fuzzSeed, 2, 2, func() *sim.Program { return tameProgram(f, fuzzSeed) }, &tape{})
	c.keep = keep
	c.run()
}

// FuzzEventFrame checks that a malformed event frame never causes a panic.
func FuzzEventFrame(f *testing.F) {
	seedFrames(f, "events")
	p := fuzzPart(f, 0)
	n := uint64(0)
	f.Fuzz(func(_ *testing.T, data []byte) {
		if p.Receive(1, n+1, data) == nil {
			n++
		}
	})
}

// FuzzContents checks that Contents accepts every frame that Receive accepts.
func FuzzContents(f *testing.F) {
	seedFrames(f, "events")
	prog := tameProgram(f, fuzzSeed)
	p := fuzzPart(f, 0)
	n := uint64(0)
	f.Fuzz(func(t *testing.T, data []byte) {
		parts := 0
		err := node.Contents(prog, data, func(node.Content) { parts++ })
		if p.Receive(1, n+1, data) == nil {
			n++
			if err != nil {
				t.Fatalf("taken in, but it cannot be looked at: %v", err)
			}
		}
		if parts > len(data) {
			t.Fatalf("%d parts in %d bytes", parts, len(data))
		}
	})
}

// FuzzParcel feeds malformed parcels to a cut.
func FuzzParcel(f *testing.F) {
	seedFrames(f, "parcel")
	f.Fuzz(func(t *testing.T, data []byte) {
		p := fuzzPart(t, 0)
		if _, err := p.Cut(0); err != nil {
			t.Fatal(err)
		}
		if p.TakeParcel(1, data) == nil {
			if _, err := p.EndCut(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// FuzzObservationFrame feeds malformed observation frames to a Merger.
func FuzzObservationFrame(f *testing.F) {
	seedFrames(f, "observations")
	p := tameProgram(f, fuzzSeed)
	f.Fuzz(func(_ *testing.T, data []byte) {
		if m := node.NewMerger(p, 1, &tape{}); m.Take(0, 1, data) == nil {
			_ = m.Floor(sim.Never, []uint64{1})
		}
	})
}

// FuzzResultPiece feeds malformed result pieces to an Assembly.
func FuzzResultPiece(f *testing.F) {
	seedFrames(f, "result")
	f.Fuzz(func(t *testing.T, data []byte) {
		a := node.NewAssembly(tameProgram(t, fuzzSeed), 1)
		if complete, err := a.Take(0, data, true); err == nil && !complete {
			t.Fatal("the last piece of the only member does not complete the result")
		}
		if out, err := a.Outcome(0, control.EndStopped); err == nil {
			finalStates(out)
		}
	})
}

// seedFrames adds some real frames to a fuzzer's seed corpus.
func seedFrames(f *testing.F, sort string) {
	left := 8
	recordFrames(f, func(s string, data []byte) {
		if s == sort && left > 0 && len(data) > 0 && len(data) < 1<<14 {
			left--
			f.Add(data)
		}
	})
	if left == 8 {
		f.Fatalf("the storm has no %s", sort)
	}
	f.Add([]byte{})
	f.Add([]byte{1, 0, 0, 0, 0, 255, 255, 255, 255})
}
