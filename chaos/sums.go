package chaos

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	recording "github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file checks the counters and samples of jobs whose members sum them. The tape then receives
// partial sums in place of single values, so it compares the resulting statistics with the
// reference at each checkpoint and at the end.

// sumShare says that the members sum values in one of every sumShare seeds.
const sumShare = 3

// summedBins is the number of bins in the timelines that are compared.
const summedBins = 7

// newAdder returns node.PartOptions.Adder for a task.
func (w *world) newAdder(s *task) (node.Adder, error) {
	if !w.settings.sums {
		return nil, nil
	}
	a, err := recording.NewAdder(s.prog, recording.Options{Bins: summedBins}, len(s.job.Members))
	if a == nil {
		return nil, err
	}
	return a, nil
}

// shootSummingMember may kill the process of a task that holds values in its sums. Each waiting
// sniper does that at most once, in addition to its own shot.
func (w *world) shootSummingMember(s *task) {
	i := slices.IndexFunc(w.snipers, func(x *sniper) bool { return !x.shotSummingMember })
	if i < 0 || !w.shots.Bernoulli(0.3) {
		return
	}
	sniper, h := w.snipers[i], w.member(s.job, s.me)
	sniper.shotSummingMember = true
	w.after(0, func() {
		if !s.gone {
			w.note("SHOT: %s, which holds values", h.name)
			w.after(w.shots.in(10*time.Millisecond, time.Second), w.crash(h, sniper.fault))
		}
	})
}

// isSummed reports whether an observation belongs to a counter or sample.
func isSummed(p *sim.Program, o *sim.Observation) bool {
	if int(o.Series) >= len(p.Series) {
		return false
	}
	kind := p.Series[o.Series].Kind
	return kind == sim.CounterSeries || kind == sim.SampleSeries
}

// skipValues advances the tape over the reference's values of counters and samples before a time,
// and adds them to t.wanted. It stops at the first observation of another kind.
func (t *tape) skipValues(before sim.Time) {
	for ; t.n < len(t.ref.obs) && t.ref.obs[t.n].isSummed && t.ref.obs[t.n].at < before; t.n++ {
		t.wanted = append(t.wanted, *t.ref.values[t.n])
	}
}

// compareSums checks that the values and partial sums since its last call give the same statistics
// as the reference's values. The tape must have received exactly the observations before at.
func (t *tape) compareSums(at sim.Time) {
	if !t.w.settings.sums {
		return
	}
	t.skipValues(at)
	if got, want := statisticsOf(t.prog, t.summed), statisticsOf(t.prog, t.wanted); got != want {
		t.w.fail("the statistics up to %v are\n%s\nwhere the undisturbed run has\n%s", at, got, want)
	}
	t.summed, t.wanted = nil, nil
}

func statisticsOf(p *sim.Program, obs []sim.Observation) (text string) {
	r, err := recording.New(p, recording.Options{Bins: summedBins})
	if err != nil {
		return err.Error()
	}
	if err := cmp.Or(r.Observe(obs), r.Finish(p.End)); err != nil {
		return err.Error()
	}
	for i := range p.Series {
		text += fmt.Sprintln(r.Stats(i))
	}
	return text
}

func cloneObservation(o *sim.Observation) *sim.Observation {
	clone := *o
	clone.Row = slices.Clone(o.Row)
	return &clone
}
