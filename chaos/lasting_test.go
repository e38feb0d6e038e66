package chaos

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
)

// lastingScene has a fault that never ends on the first worker, or on its link to the second.
func lastingScene(k kind, at time.Duration) scene {
	return scene{
		settings: func(r *stream, s *settings) {
			frequentCheckpoints(r, s)
			s.jobs[0].pace = 3
		},
		plan: func(_ *stream, p *plan) {
			p.fromJob = at > 0
			p.faults = append(p.faults, fault{kind: k, a: sceneLeaders, b: sceneLeaders + 1, at: at, lasting: true})
		},
	}
}

func TestHealthyNodesFinishBesideALastingFault(t *testing.T) {
	t.Parallel()
	begins := map[kind]time.Duration{full: 0, lag: 0, oneWay: 0, cramped: time.Second, apart: time.Second}
	for k, at := range begins {
		if !tier.IsFull() && k != full {
			continue
		}
		t.Run(string(k), func(t *testing.T) {
			list := lastingScene(k, at).run(t)
			none(t, list, "repairs", func(w *world) uint64 { return w.lastingCounts.Repaired })
			some(t, list, "nodes that were left out", func(w *world) uint64 {
				return uint64(sceneWorkers - len(w.log.last().Jobs[0].Members))
			})
		})
	}
}

func TestUnannouncedLastingFaultIsFound(t *testing.T) {
	t.Parallel()
	for _, k := range []kind{full, apart} {
		w := lastingScene(k, 0).world(0, newReferences())
		w.mutant = &Mutant{lie: "always healthy"}
		w.run()
		if !strings.Contains(w.wrong, "nothing has gone on") {
			t.Errorf("%s: got the finding %q, want a job that stands still", k, w.wrong)
		}
	}
}

func TestTimeLimitEndsAJobWhoseNodesAreGone(t *testing.T) {
	t.Parallel()
	list := scene{
		settings: func(r *stream, s *settings) {
			frequentCheckpoints(r, s)
			s.config.HolderWait = time.Hour
			s.jobs[0].pace = 0.1
			s.jobs[0].timeLimit = 3 * time.Second
		},
		plan: func(_ *stream, p *plan) {
			for i := range sceneWorkers {
				p.faults = append(p.faults, fault{kind: crash, a: sceneLeaders + i, at: time.Second, lasts: 40 * time.Second})
			}
		},
	}.run(t)
	for _, w := range list {
		job := w.log.last().Jobs[0]
		if job.Outcome() != control.OutcomeTimedOut || !strings.Contains(job.Reason, "without results") {
			t.Errorf("seed %d: the job is %s: %s", w.seed, job.Outcome(), job.Reason)
		}
	}
}
