package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file declares what machines.go measures.

// CountAsMachine adds the platforms of the slot's template to the result time_shares. It is for the
// built-in parts, which call it in Slot.Later, once for a template.
func (s *Slot) CountAsMachine(m *Machine) {
	c := s.compiler
	m.all = Shared[machines](s)
	m.all.templates = append(m.all.templates, s.template)
	s.template.machine = m
	s.template.isReadAtEnd = true
	if m.all.world == nil {
		m.all.world = c.world
		c.deferred.last = append(c.deferred.last, func() { m.all.define(c) })
	}
}

// CanMove reports whether the platforms of the slot's template can move. It is for Slot.Later.
func (s *Slot) CanMove() bool { return s.template.canMove() }

// Stays reports whether the platforms of the slot's template neither move, nor are spawned, nor
// remove themselves. It is for Slot.Later.
func (s *Slot) Stays() bool { return !s.template.moves && !s.template.spawned && !s.template.removes }

// DelaysRule reports whether a rule waits with after upon one of the part's signals, or a process
// waits for durations. It is for Slot.Later.
func (s *Slot) DelaysRule() bool {
	if slices.ContainsFunc(s.template.processes, (*process).hasDurations) {
		return true
	}
	isOwn := func(sig *signal) bool { return slices.Contains(s.signals, sig) }
	return slices.ContainsFunc(s.template.rules, func(r *rule) bool {
		return r.delays != nil && slices.ContainsFunc(r.triggers, isOwn)
	})
}

// define declares the gauges and the pictures, unless the scenario uses the result's name itself.
func (all *machines) define(c *compiler) {
	const name = timeshares.Result
	if c.outputs.isResult(name) || c.names.globals[name] != nil ||
		c.doc.Section("results").Get(name).Exists() {
		c.doc.Note("the machines' time is not measured, because the name %s is taken", name)
	} else {
		c.world.machines = all
		all.measured = true
	}
	labels := 0
	for _, t := range all.templates {
		labels += t.count
		if t.spawned {
			labels++
		}
		if !all.measured {
			t.machine = nil
		}
	}
	all.tooMany = labels > maxLabels
	if !all.measured {
		return
	}
	if all.tooMany {
		c.doc.Note("%s has one entry for each template, since there are over %d machines", name, maxLabels)
	} else {
		all.findUnnamed(c.roster.batches)
	}
	for a := range timeshares.Activities {
		all.gauges[a] = sim.DefineKeyedSeries(c.builder, sim.GaugeSeries, timeshares.SeriesPrefix+a.Key(), "",
			fmt.Sprintf("the number of machines whose time counts as %q", a), all.name)
	}
	c.builder.Pictures(func(f *sim.Final) ([]sim.Picture, error) {
		if line := all.line(f); len(line) > 0 {
			return line.Pictures(), nil
		}
		return nil, nil
	})
}

func (all *machines) findUnnamed(batches []*batch) {
	all.unnamed = map[sim.EntityID]*template{}
	for _, b := range batches {
		for i := 0; b.template.machine != nil && i < len(b.positions); i++ {
			if id := b.first + sim.EntityID(i); all.world.named[id] == nil {
				all.unnamed[id] = b.template
			}
		}
	}
}

// expr compiles the name time_shares in the section results.
func (all *machines) expr() *script.Expr {
	all.inResults = true
	ofOne := script.NewFunction(func(call *script.Call) *script.Expr {
		call.Takes("machine")
		switch one := call.Arg("machine", platformType()); {
		case !one.OK():
			return one
		case all.tooMany:
			return call.Report("use the shares of all, such as time_shares.working",
				"there are over %d machines, so none has shares of its own", maxLabels)
		case one.Const && one.Handle(nil) != 0:
			key := one.Handle(nil)
			return sharesOf(func(f *sim.Final) timeshares.Times { return all.times(f)[key] })
		}
		return call.Report("specify it by name", "the machine must be known before the run")
	})
	e := sharesOf(func(f *sim.Final) timeshares.Times { return all.line(f).Total() })
	e.Members = append(e.Members,
		script.Member{Name: resultpath.ByLabel, Get: func() *script.Expr { return ofOne }})
	return e
}

func sharesOf(times func(*sim.Final) timeshares.Times) *script.Expr {
	var members []script.Member
	for a := range timeshares.Activities {
		share := numericResult{timeshares.Result, plainType(), func(f *sim.Final) float64 { return times(f).Share(a) }}
		members = append(members, script.Member{Name: a.Key(), Get: share.expr})
	}
	return objectOf(members)
}
