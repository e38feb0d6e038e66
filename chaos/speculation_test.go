package chaos

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
)

func speculative(_ *stream, s *settings) { s.synchronization, s.areLarge = lbts.Speculative, false }

func slowRounds(r *stream, s *settings) {
	speculative(r, s)
	s.sliceEvents, s.timeSlice = 8, 100*time.Millisecond
}

func sparse(_ *stream, s *settings) {
	s.synchronization, s.areLarge = lbts.Auto, false
	s.config.Stint, s.config.GatherFor = 100*time.Millisecond, 50*time.Millisecond
	s.timeSlice, s.sliceEvents = 100*time.Microsecond, 1
}

// endedOn returns a function that counts the jobs which have ended on so many nodes.
func endedOn(nodes int) func(*world) uint64 {
	return func(w *world) uint64 {
		isOther := func(j *control.Job) bool { return len(j.Members) != nodes }
		return uint64(len(slices.DeleteFunc(slices.Clone(w.log.last().Jobs), isOther)))
	}
}

func TestSpeculationOutlastsItsCoordinators(t *testing.T) {
	t.Parallel()
	list := scene{settings: slowRounds, plan: func(r *stream, p *plan) { p.again(r, 20, 3*time.Second, fault{kind: elect}) }}.run(t)
	some(t, list, "takeovers", (*world).takeovers)
	none(t, list, "jobs on all nodes", endedOn(sceneWorkers))
}

func TestAJobThatSpeculatesSurvivesItsOnlyNode(t *testing.T) {
	t.Parallel()
	both := func(r *stream, s *settings) {
		slowRounds(r, s)
		frequentCheckpoints(r, s)
	}
	list := scene{settings: both, plan: shots(recorderNode, inRunning)}.run(t)
	some(t, list, "recoveries", func(w *world) uint64 { return w.recoveries })
	none(t, list, "jobs on two nodes", endedOn(2))
	none(t, list, "jobs on all nodes", endedOn(sceneWorkers))
}

func TestASparseJobMovesToOneNodeUnlessItIsLarge(t *testing.T) {
	t.Parallel()
	some(t, scene{settings: sparse, rare: true}.run(t), "jobs on one node", endedOn(1))
	for _, sync := range []func(*stream, *settings){sparse, speculative} {
		large := func(r *stream, s *settings) {
			sync(r, s)
			s.areLarge = true
		}
		none(t, scene{settings: large}.run(t), "large jobs on one node", endedOn(1))
	}
}
