package node_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Random models that are resumed from one image after another, with their original random streams,
// end like an uninterrupted run.
func TestImagesHoldTheWholeRun(t *testing.T) {
	for seed := range tier.Size[uint64](4, 12) {
		whole, got := &tape{}, &tape{}
		want := mustRun(t, tameProgram(t, seed), node.Options{Sink: whole})
		u := node.Until{Sink: got, Every: 1700 * sim.Millisecond, Reached: func() bool { return true }}
		for {
			tail := &tape{lines: slices.Clone(got.lines)}
			_, image, err := node.RunUntil(t.Context(), tameProgram(t, seed), u)
			if err != nil {
				t.Fatal(err)
			}
			if image != nil {
				u.Restore = &node.Restore{At: image.At, Regions: image.Fork().Regions}
				continue
			}
			out := mustRun(t, tameProgram(t, seed), node.Options{Regions: 3, Restore: u.Restore, Sink: tail})
			if u.Restore == nil || out.Digest != want.Digest || !slices.Equal(got.lines, whole.lines) || !slices.Equal(tail.lines, whole.lines) {
				t.Errorf("seed %d: digest %x and %d observations, want %x and %d", seed, out.Digest, len(got.lines), want.Digest, len(whole.lines))
			}
			break
		}
	}
}

// The outcomes of RunUntil and of a Stepper are that of Run, also after a restore that follows the
// removal of entities.
func TestEveryWayToRunHasTheSameOutcome(t *testing.T) {
	summary := func(o *node.Outcome) string {
		return fmt.Sprintf("digest %x, end %v, stopped %t, interrupted %t, %d dropped, %d entities, warnings %q",
			o.Digest, o.End, o.Stopped, o.Interrupted, o.Dropped, o.Entities, o.Warnings)
	}
	withRemovals := 0
	for seed := range uint64(12) {
		want := mustRun(t, tameProgram(t, seed), node.Options{})
		_, image, err := node.RunUntil(t.Context(), tameProgram(t, seed), node.Until{Every: sim.Duration(want.End/2 + 1), Reached: func() bool { return true }})
		if err != nil {
			t.Fatal(err)
		}
		if image == nil {
			continue
		}
		got, _, err := node.RunUntil(t.Context(), tameProgram(t, seed), node.Until{Restore: image.Restore(), Every: sim.Second, Reached: func() bool { return false }})
		if err != nil {
			t.Fatal(err)
		}
		if summary(got) != summary(want) {
			t.Errorf("seed %d: RunUntil gives\n%s, and Run\n%s", seed, summary(got), summary(want))
		}
		if got.DigestSinceRestore != got.Digest {
			withRemovals++
		}
		s, err := node.NewStepper(t.Context(), tameProgram(t, seed), image.Restore(), nil)
		if err == nil {
			err = s.Advance(sim.Never)
		}
		if err != nil {
			t.Fatal(err)
		}
		got = s.Outcome()
		if got.Digest, err = s.Digest(); err != nil || summary(got) != summary(want) || got.Events != want.Events {
			t.Errorf("seed %d: a Stepper gives\n%s after %d events (%v), and Run\n%s after %d", seed, summary(got), got.Events, err, summary(want), want.Events)
		}
	}
	if withRemovals == 0 {
		t.Error("no model has removed an entity before its image")
	}
}
