package chaos

import (
	"testing"
	"time"
)

func handovers(w *world) uint64 { return w.moves.handovers }

// growing returns a scene whose job starts on one node, which two others then join simultaneously.
func growing(balance string, more ...fault) scene {
	return scene{
		settings: func(_ *stream, s *settings) {
			s.jobs[0].nodes, s.jobs[0].regions, s.jobs[0].balance, s.jobs[0].pace = 1, 0, balance, 3
			s.config.GatherFor = time.Second
		},
		plan: func(_ *stream, p *plan) {
			p.faults = append([]fault{{kind: join, a: sceneLeaders + 1}, {kind: join, a: sceneLeaders + 2}}, more...)
		},
	}
}

func TestNodesThatJoinTogetherCostOneEpoch(t *testing.T) {
	t.Parallel()
	list := growing("auto").run(t)
	some(t, list, "hand-overs", handovers)
	for _, w := range list {
		if m := w.moves; m.handovers > 1 || m.joined != 2*m.handovers || w.recoveries > 0 {
			t.Errorf("seed %d: %+v, %d recoveries", w.seed, m, w.recoveries)
		}
	}
}

func TestBalanceOffHandsOverOnlyForADrain(t *testing.T) {
	t.Parallel()
	none(t, growing("off").run(t), "hand-overs", handovers)
	list := growing("off", fault{kind: drain, a: sceneLeaders, lasts: 10 * time.Second}).run(t)
	some(t, list, "drained", func(w *world) uint64 { return w.moves.drained })
	none(t, list, "recoveries", func(w *world) uint64 { return w.recoveries })
}

// The only holder of the handover's checkpoint dies. The job asked for no checkpoints, so it starts
// again.
func TestJobSurvivesLossOfHandoverCheckpoint(t *testing.T) {
	t.Parallel()
	x := growing("auto", fault{kind: upset, a: sceneLeaders, by: 5 * time.Second})
	x.rare = true
	list := x.run(t)
	some(t, list, "upsets", func(w *world) uint64 { return w.moves.upsets })
	none(t, list, "jobs that failed", func(w *world) uint64 { return w.surrendered })
}
