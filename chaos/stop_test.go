package chaos

import (
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// A stopped job does not wait for slow regions to catch up, and its recorded output is correct.
func TestStopLeavesSlowRegionsBehind(t *testing.T) {
	t.Parallel()
	list := scene{
		rare:     true,
		settings: func(_ *stream, s *settings) { s.config.Horizon = 5 * time.Millisecond },
		plan: func(r *stream, p *plan) {
			at := r.in(time.Second, 2*time.Second)
			p.faults = append(p.faults, fault{kind: stop, at: at},
				fault{kind: crash, a: leaderNode, at: at + r.in(0, 100*time.Millisecond), lasts: 300 * time.Millisecond})
		},
	}.run(t)
	some(t, list, "uneven ends", func(w *world) (n uint64) {
		for _, j := range w.truth.list {
			if j.finish != nil && j.finish.Reason == control.Uneven {
				n++
			}
		}
		return n
	})
}
