package chaos

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// oneRelay makes the last working node of a scene the relay of the others.
func oneRelay(_ *stream, s *settings) {
	s.relays = nodeloop.Relays{Group: sceneWorkers, Hold: 10 * time.Millisecond}
}

func (w *world) sharedEnvelopes() uint64 { return w.truth.sharedEnvelopes }

func TestTakeoversThroughARelayLoseNothing(t *testing.T) {
	t.Parallel()
	list := scene{settings: oneRelay, plan: func(r *stream, p *plan) {
		p.again(r, 10, 3*time.Second, fault{kind: elect})
		p.again(r, 1, time.Second, fault{kind: ambush, lasts: 3 * time.Second})
	}}.run(t)
	noneLost(t, list)
	some(t, list, "takeovers", (*world).takeovers)
	some(t, list, "envelopes with several letters", (*world).sharedEnvelopes)
}

// The relay stays away for longer than a member may be silent, and checkNote fails the run if its
// group is taken for lost with it.
func TestAJobRecoversFromTheLossOfARelay(t *testing.T) {
	t.Parallel()
	list := scene{settings: oneRelay, plan: func(r *stream, p *plan) {
		p.again(r, 1, time.Second, fault{kind: crash, a: sceneLeaders + sceneWorkers - 1, lasts: 20 * time.Second})
	}}.run(t)
	some(t, list, "recoveries", func(w *world) uint64 { return uint64(w.recoveries) })
	some(t, list, "envelopes with several letters", (*world).sharedEnvelopes)
}
