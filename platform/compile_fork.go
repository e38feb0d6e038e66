package platform

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// forkPlanner returns what a fork needs to know of the compiled scenario.
func (c *compiler) forkPlanner() *forkPlanner {
	return &forkPlanner{source: c.source, templates: c.world.templates, services: c.services}
}

// newWait declares a wait with a name that is unique in the template.
func (t *template) newWait(name string) *wait {
	w := &wait{template: t, id: sim.DigestBytes(1, []byte(t.name+"."+name))}
	for slices.ContainsFunc(t.waits, func(o *wait) bool { return o.id == w.id }) {
		w.id++
	}
	t.waits = append(t.waits, w)
	return w
}

// recording adds a place that gives the length of the wait, and returns the length with the code
// that records its draws.
func (w *wait) recording(length *script.Expr, law *script.Law) *script.Expr {
	index := len(w.laws)
	if law == nil || !length.OK() || length.Const || !law.MayBeRandom() {
		w.laws = append(w.laws, nil)
		return length
	}
	w.laws = append(w.laws, law)
	if !w.isPoint { // A point in time is read only at the start.
		law.Decides()
	}
	recording, compute := *length, length.Number
	recording.Number = func(f *script.Frame) float64 {
		seconds := compute(f)
		if w.isRecorded() {
			w.note(platformOf(f), index, sim.FromSeconds(seconds))
		}
		return seconds
	}
	return &recording
}

// setLength is recording for a wait whose length has one place.
func (w *wait) setLength(length *script.Expr, law *script.Law) *script.Expr {
	w.length = w.recording(length, law)
	return w.length
}

// movesBy sets the function that reschedules a wait in progress.
func (w *wait) movesBy(move func(*Platform, Retime)) *wait {
	w.move = move
	w.isRedrawn = true
	return w
}

// keeps notes a value that the part keeps, and that is not the length of a wait.
func (s *Slot) keeps(value *script.Expr) {
	if cell := script.KeptCell(value); cell != nil {
		s.keptTimes = append(s.keptTimes, cell)
	}
}

// recordedWaits returns the waits that need a record. All scripts must be compiled.
func (t *template) recordedWaits() []*wait {
	return slices.DeleteFunc(slices.Clone(t.waits), func(w *wait) bool {
		return !w.isRandom() || (w.isMany && w.isMemoryless())
	})
}

// recordFields returns the fields of the wait's record. Each word has a field of its own, so that a
// checkpoint fits a fork whose law has other inputs.
func (w *wait) recordFields() (fields []reflect.StructField) {
	add := func(name string, of reflect.Type, tag reflect.StructTag) {
		fields = append(fields, reflect.StructField{Name: fmt.Sprintf("%s_%x", name, w.id), Type: of, Tag: tag})
	}
	for f := range reflect.TypeFor[waitRecord]().Fields() {
		add(f.Name, f.Type, `default:""`)
	}
	fields[0].Tag = reflect.StructTag(fmt.Sprintf(`default:"%d"`, unknownLaw))
	inputs := 0
	for _, l := range w.laws {
		if l != nil && w.isRedrawn && !w.isMany {
			inputs = max(inputs, l.Inputs())
		}
	}
	for i := range inputs {
		add(fmt.Sprint("Input", i), reflect.TypeFor[uint64](), `default:""`)
	}
	return fields
}

// handleForks sets the fork handler of a template that needs one.
func (t *template) handleForks() {
	others := len(t.forked)
	t.refuseHeldDraws()
	if len(t.forked) > others || slices.ContainsFunc(t.waits, (*wait).isRandom) {
		t.compiler.builder.Uses(feature.RandomWait)
	}
	for _, w := range t.waits {
		switch {
		case !w.isRandom():
		case !w.isRedrawn:
			t.forked = append(t.forked, w.refuseIfPending)
		case w.move != nil:
			t.forked = append(t.forked, w.redraw)
		}
	}
	if t.conditions != nil {
		// The end of any event tests the conditions, and draws the waits of rates.
		t.forked = append(t.forked, func(p *Platform) { t.world.wake.Schedule(p.context, 0, sim.None{}) })
	}
	if t.forked != nil {
		sim.OnFork(t.kind, func(c *sim.Context, state *core) { t.runAtFork(c, state, t.forked...) })
	}
}
