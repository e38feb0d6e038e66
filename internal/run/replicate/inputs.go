package replicate

import (
	"slices"
	"sort"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// withInputs returns a setup whose programs also get the inputs that participants had sent when
// the checkpoint was taken, for its time or a later one. What they sent afterwards is no part of
// that present, and reaches a fork only through a table. The stretch is an exception; see stretches.
func (s *Snapshot) withInputs(setup Setup) Setup {
	ahead := s.sent[sort.Search(len(s.sent), func(i int) bool { return s.sent[i].Time >= s.At }):]
	ahead = slices.DeleteFunc(slices.Clone(ahead), func(in sim.Input) bool { return journal.IsStretch(&in) })
	return func(seed uint64, antithetic bool) (*sim.Program, error) {
		p, err := setup(seed, antithetic)
		if err != nil || len(s.sent) == 0 {
			return p, err
		}
		for _, in := range ahead {
			info, err := p.Input(in.Name)
			if err == nil {
				err = info.Check(in.Values)
			}
			if err != nil {
				return nil, usage.Errorf("cannot continue from checkpoint %d at %v: it contains input %s of "+
					"participant %s for %v, which this scenario does not accept: %w; declare the input as "+
					"before, or choose a checkpoint after that time",
					s.Number, s.At, in.Name, in.Participant, in.Time, err)
			}
		}
		if sent := append(s.stretches(p), ahead...); len(sent) > 0 {
			p.Journal = p.Journal.With(sent)
		}
		return p, nil
	}
}

// stretches returns the changes of the stretch before the checkpoint. A fork has no pace, so a last
// change returns to the stretch that its own table gives, which is 1 without one.
func (s *Snapshot) stretches(p *sim.Program) (changes []sim.Input) {
	for _, in := range s.sent {
		if in.Time < s.At && journal.IsStretch(&in) {
			changes = append(changes, in)
		}
	}
	if len(changes) == 0 || p.Declared().Stretch.Most() == 1 {
		return nil
	}
	own := journal.Stretches(p.Journal).At(int64(s.At))
	if journal.Stretches(p.Journal.With(changes)).At(int64(s.At)) != own {
		changes = append(changes, journal.Stretch(s.At, own))
	}
	return changes
}
