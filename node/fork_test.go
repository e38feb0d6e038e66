package node_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Random models that are resumed from one image after another, with their original random streams,
// end like an uninterrupted run.
func TestImagesHoldTheWholeRun(t *testing.T) {
	for seed := range uint64(12) {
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
