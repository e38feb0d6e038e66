package gatekeeper

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// fullDisk is a run whose checkpoints fail.
type fullDisk struct{ *fakeRun }

func (fullDisk) Kept() ([]sim.Time, bool) { return nil, true }

func (fullDisk) Save(context.Context) error { return errors.New("no space left on device") }

//simnode:race
func TestInputsThatWaitForARollOverLearnWhyItFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, run := newKeeper(t, pilot)
		k := New(run, fullDisk{run}, carts(t))
		first := inputs{push("cart", 0, 1)}
		exchange(t, k, request{Participant: "pilot", Sequence: 1, Inputs: first, Until: second})
		k.Limit = run.Gate().Size
		go k.Watch(t.Context(), func(string) {})

		q := request{Participant: "pilot", Sequence: 2, Inputs: inputs{push("cart", second, 2)}}
		for _, want := range []string{"waiting for a checkpoint", "no space left on device"} {
			_, err := k.Exchange(t.Context(), q)
			e, ok := errors.AsType[*participant.Error](err)
			if !ok || !e.Temporary || !strings.Contains(e.Text, want) {
				t.Fatalf("got %v, want a temporary error with %q", err, want)
			}
			pass(time.Second)
		}
	})
}
