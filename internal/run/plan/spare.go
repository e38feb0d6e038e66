package plan

import (
	"bytes"
	"slices"
	"sync/atomic"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
)

// Spare holds the plan that a rank has packed, so that its node need not run the model's setup
// again. It is safe for concurrent use, and a nil *Spare holds nothing.
type Spare struct{ plan atomic.Pointer[Plan] }

// Put leaves a plan whose program has not run.
func (s *Spare) Put(p *Plan) { s.plan.Store(p) }

// Take empties the Spare. It returns the plan that unpacking the bundle would give, or nil if the
// Spare had no such plan.
func (s *Spare) Take(name string, bundle []byte, spec control.Spec) *Plan {
	if s == nil {
		return nil
	}
	p := s.plan.Swap(nil)
	if p == nil || !bytes.Equal(p.Bundle, bundle) || !setsUpAlike(p.Spec, spec) {
		return nil
	}
	return &Plan{Scenario: p.Scenario, Name: name, Spec: spec, Level: p.Level, Bundle: bundle, keep: p.keep, tables: p.tables}
}

// setsUpAlike compares all that overrides and newPlan read of a spec. A program that pages needs its
// task's file from the start.
func setsUpAlike(a, b control.Spec) bool {
	return slices.Equal(a.Set, b.Set) && a.Seed == b.Seed && a.End == b.End && a.Pace == b.Pace &&
		a.Rules.OrLatest() == b.Rules.OrLatest() && a.Record == b.Record &&
		!a.Values.IsOn(setting.Paging) && !b.Values.IsOn(setting.Paging)
}
