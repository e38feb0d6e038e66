package platform

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/sim"
)

// This file measures how the machines of production lines spend their time.

// Machine is a template whose platforms are machines of a production line. It is for the built-in
// parts.
type Machine struct {
	// Doing returns the activity of a platform at the end of an event.
	Doing func(p *Platform) timeshares.Activity
	// Suppliers returns, for each platform, those from which it has got items. All machines of a
	// scenario must have the same function.
	Suppliers func(f *sim.Final) map[sim.EntityID][]sim.EntityID

	all   *machines
	state State[machineState]
}

// machineState must not affect events, because the digest leaves it out. It has no padding.
type machineState struct {
	// Counted is one more than the activity whose gauge counts the platform, or 0.
	Counted timeshares.Activity
	Notes   uint32
}

// machines holds what the machines of a scenario share.
type machines struct {
	world     *World
	templates []*template
	// gauges count the machines in each activity. The key is the ID of a listed machine, or poolKey.
	gauges [timeshares.Activities]sim.KeyedSeries
	// unnamed holds the template of each machine that has a label, but no name.
	unnamed map[sim.EntityID]*template
	// measured is false if the scenario uses the name of the result itself.
	measured bool
	// inResults is set if the section results uses the shares, and skipped if nothing will.
	inResults, skipped bool
	// tooMany is set if the listed machines are pooled too.
	tooMany bool
}

// Notes returns bits in which parts keep what only Doing needs. It is nil if m is nil, or if the run
// does not measure the shares.
func (m *Machine) Notes(p *Platform) *uint32 {
	if m == nil || !m.all.measured {
		return nil
	}
	return &m.state.Of(p).Notes
}

// count moves a platform to the gauge of its activity, at the end of an event.
func (m *Machine) count(p *Platform) {
	if m.all.skipped {
		return
	}
	var now timeshares.Activity
	if !p.removed && p.core.Started {
		now = m.Doing(p) + 1
	}
	state := m.state.Of(p)
	if now == state.Counted {
		return
	}
	key := uint64(p.ID())
	if key >= firstSpawnedID || m.all.tooMany {
		key = poolKey(p.template)
	}
	if state.Counted != 0 {
		m.all.gauges[state.Counted-1].Add(p.context, key, -1)
	}
	if now != 0 {
		m.all.gauges[now-1].Add(p.context, key, 1)
	}
	state.Counted = now
}

// poolKey stands for all machines of a template that have no label of their own.
func poolKey(t *template) uint64 { return firstSpawnedID + uint64(t.number) }

func (all *machines) name(key uint64) string {
	switch w := all.world; {
	case all.unnamed[sim.EntityID(key)] != nil:
		return fmt.Sprint(all.unnamed[sim.EntityID(key)].name, " ", key)
	case key < firstSpawnedID:
		return w.PlatformName(sim.EntityID(key))
	case all.tooMany:
		return w.templates[key-firstSpawnedID].name + " (all)"
	default:
		return w.templates[key-firstSpawnedID].name + " (spawned)"
	}
}

// times returns the seconds that each label has spent on each activity since the warm-up.
func (all *machines) times(f *sim.Final) map[uint64]timeshares.Times {
	byKey := map[uint64]timeshares.Times{}
	if !all.measured {
		return byKey
	}
	for a, gauge := range all.gauges {
		for _, label := range gauge.Of(f).ByLabel {
			if label.Sum > 0 {
				times := byKey[label.Key]
				times[a] = label.Sum
				byKey[label.Key] = times
			}
		}
	}
	return byKey
}

// line returns the machines that have been observed.
func (all *machines) line(f *sim.Final) (line timeshares.Line) {
	times := all.times(f)
	if len(times) == 0 {
		return nil
	}
	for _, key := range inOrderOfFlow(slices.Sorted(maps.Keys(times)), all.suppliers(f)) {
		line = append(line, timeshares.Machine{Name: all.name(key), Times: times[key]})
	}
	return line
}

// suppliers is Machine.Suppliers for the keys of labels.
func (all *machines) suppliers(f *sim.Final) map[uint64][]uint64 {
	pools := map[sim.EntityID]uint64{}
	for _, t := range all.templates {
		t.each(f, func(p *Platform) {
			if p.ID() >= firstSpawnedID || all.tooMany {
				pools[p.ID()] = poolKey(t)
			}
		})
	}
	keyOf := func(id sim.EntityID) uint64 { return cmp.Or(pools[id], uint64(id)) }
	byKey := map[uint64][]uint64{}
	for consumer, list := range all.templates[0].machine.Suppliers(f) {
		for _, id := range list {
			byKey[keyOf(consumer)] = append(byKey[keyOf(consumer)], keyOf(id))
		}
	}
	return byKey
}

// inOrderOfFlow puts each key after its suppliers. Otherwise, and in a loop, it keeps their order.
func inOrderOfFlow(keys []uint64, suppliers map[uint64][]uint64) (ordered []uint64) {
	left := map[uint64]bool{}
	for _, key := range keys {
		left[key] = true
	}
	isReady := func(key uint64) bool {
		return !slices.ContainsFunc(suppliers[key], func(s uint64) bool { return s != key && left[s] })
	}
	for len(keys) > 0 {
		next := max(slices.IndexFunc(keys, isReady), 0)
		ordered = append(ordered, keys[next])
		delete(left, keys[next])
		keys = slices.Delete(keys, next, next+1)
	}
	return ordered
}

// paths returns those of the shares of all machines, and of any one. The first is that of the
// whole group, which sweep.outputs can name.
func (all *machines) paths() (total, ofOne []string) {
	if all == nil {
		return nil, nil
	}
	total = []string{timeshares.Result}
	one := timeshares.Result + "." + resultpath.ByLabel + "." + resultpath.AnyLabel
	for a := range timeshares.Activities {
		total = append(total, timeshares.Result+"."+a.Key())
		ofOne = append(ofOne, one+"."+a.Key())
	}
	return total, ofOne
}

// addResults leaves the shares out if they are unknown.
func (all *machines) addResults(f *sim.Final, results map[string]any) {
	if all == nil {
		return
	}
	if line := all.line(f); len(line) > 0 {
		results[timeshares.Result] = line.Results()
	}
}
