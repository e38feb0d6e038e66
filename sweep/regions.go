package sweep

import (
	"fmt"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// completeOptions returns o with its defaults. If the runs cannot be divided into regions, each
// processor gets a run instead.
func (s *Sweep) completeOptions(o Options) Options {
	asked := o.Regions
	if asked <= 1 || !s.isSequential() {
		return o.withDefaults()
	}
	o.Regions = 1
	o = o.withDefaults()
	o.Notify(diagnosis.WarningMark + fmt.Sprintf("--regions %d is not used, because the scenario has lookahead 0, "+
		"or stops at any instant, and runs in one region: omit the flag, since each core gets a run of its own", asked))
	return o
}

// isSequential reports whether the first, middle and last point all run in one region only. The
// first point alone does not tell, since a sweep may vary the lookahead.
func (s *Sweep) isSequential() bool {
	if !s.Template.Sequential {
		return false
	}
	for _, point := range s.trialPoints()[1:] {
		variant, err := s.Template.At(point)
		if err != nil {
			continue // The runs of the point report the error.
		}
		if p, err := variant.Program(s.Template.Seed, false); err == nil && !p.IsSequential() {
			return false
		}
	}
	return true
}
