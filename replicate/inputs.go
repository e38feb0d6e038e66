package replicate

import (
	"sort"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// withInputs returns a setup whose programs also get the inputs that participants had sent when
// the checkpoint was taken, for its time or a later one. What they sent afterwards is no part of
// that present, and reaches a fork only through a table.
func (s *Snapshot) withInputs(setup Setup) Setup {
	ahead := s.sent[sort.Search(len(s.sent), func(i int) bool { return s.sent[i].Time >= s.At }):]
	return func(seed uint64, antithetic bool) (*sim.Program, error) {
		p, err := setup(seed, antithetic)
		if err != nil || len(ahead) == 0 {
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
		p.Journal = p.Journal.With(ahead)
		return p, nil
	}
}
