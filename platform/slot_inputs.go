package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
)

// settingInputs is what the compiler has learnt about a setting that is no constant.
type settingInputs struct {
	template *template
	list     []settingInput
	// reading is the setting's tag read.
	reading string
	draws   bool
	drifts  bool
	// hasRecord is set for a Formula.
	hasRecord bool
	// isFollowed is set by Slot.Follow.
	isFollowed bool
	// hasStandby is set by Slot.Standby.
	hasStandby bool
	// names holds the names that the setting has looked up.
	names []string
	// remember samples the setting. It is nil unless the setting is watched.
	remember func(*Platform)
	// decisions is nil unless the setting has the tag ahead.
	decisions *script.Decisions
}

// settingInput is something that a setting reads, and that may change during a run.
type settingInput struct {
	name string
	// value is nil for a function.
	value *script.Expr
	// variable is nil unless the input is one.
	variable *variable
	// slot is nil unless the input is a member of a part.
	slot *Slot
	// posted is nil unless the input is a posting.
	posted *postedRead
	// drifts is set if it changes between the events of the platform.
	drifts bool
	// isPosition is set for the platform's own position.
	isPosition bool
	// lasts is set for a field of a platform that never changes, such as its template.
	lasts bool
}

// noteInput notes an input of the setting that is being compiled, if there is one.
func (c *compiler) noteInput(input settingInput) {
	if c.settingInputs != nil {
		c.settingInputs.list = append(c.settingInputs.list, input)
	}
}

// noteAttribute is noteInput for an attribute of the platform. It returns the attribute.
func (c *compiler) noteAttribute(name string, e *script.Expr) *script.Expr {
	isLasting := slices.Contains([]string{"self", "parent", "name"}, name)
	if !isLasting && !c.ownPositions[e] {
		c.noteInput(settingInput{name: name, value: e, drifts: e.Drifts()})
	}
	return e
}

// lasting wraps the compilation of a field that never changes, which ends with a glance.
func (c *compiler) lasting(compile func() *script.Expr) func() *script.Expr {
	return func() *script.Expr {
		e := compile()
		if ins := c.settingInputs; ins != nil {
			ins.list[len(ins.list)-1] = settingInput{lasts: true}
		}
		return e
	}
}

// changesAtEvents reports whether an event of the platform may change the input, or its course.
func (in settingInput) changesAtEvents() bool {
	switch {
	case in.variable != nil:
		return in.variable.mayChange()
	case in.slot != nil:
		return !in.slot.part.service
	}
	return !in.drifts && !in.isPosition && !in.lasts
}

// changedByEvents names the first input that events may change, or returns "".
func (ins *settingInputs) changedByEvents() string {
	if i := slices.IndexFunc(ins.list, settingInput.changesAtEvents); i >= 0 {
		return ins.list[i].name
	}
	return ""
}

// drifting names the first input that changes between events, or returns "".
func (ins *settingInputs) drifting() string {
	for _, in := range ins.list {
		if in.drifts || (in.isPosition && ins.template.canMove()) {
			return in.name
		}
	}
	return ""
}

// standsStill reports whether the setting seems to drift only because it reads the position of a
// platform that cannot move, or a field that lasts.
func (ins *settingInputs) standsStill() bool {
	seemsToDrift := func(in settingInput) bool { return in.isPosition || in.lasts }
	return ins.drifting() == "" && slices.ContainsFunc(ins.list, seemsToDrift)
}

// followsMotion reports whether the setting changes with the position of its platform.
func (ins *settingInputs) followsMotion() bool {
	isPosition := func(in settingInput) bool { return in.isPosition }
	return ins.drifts && ins.template.canMove() && slices.ContainsFunc(ins.list, isPosition)
}

// isHashed reports whether the input is a single value that only events change.
func (in settingInput) isHashed() bool {
	kinds := []script.Kind{script.Number, script.Handle, script.Bool}
	return in.value != nil && !in.drifts && slices.Contains(kinds, in.value.Type.Kind)
}

// hash returns a hash of the inputs for which isHashed holds.
func (ins *settingInputs) hash(f *script.Frame) uint64 {
	var hash script.Trace
	for _, in := range ins.list {
		switch e := in.value; {
		case !in.isHashed():
		case e.Type.Kind == script.Number && !math.IsNaN(e.Number(f)):
			hash.Note(int64(math.Float64bits(e.Number(f))))
		case e.Type.Kind == script.Handle:
			hash.Note(int64(e.Handle(f)))
		case e.Type.Kind == script.Bool && e.Bool(f):
			hash.Note(1)
		default:
			hash.Note(0)
		}
	}
	return hash.Path
}

// orderStarts lets each part start after the parts that its settings read and their sources, and
// otherwise in the order of the template.
func (t *template) orderStarts() {
	var seen []*Slot
	var add func(s *Slot)
	add = func(s *Slot) {
		if s.template != t || slices.Contains(seen, s) {
			return
		}
		seen = append(seen, s)
		for _, other := range s.reads {
			for _, source := range other.sources {
				add(source)
			}
			add(other)
		}
		t.startOrder = append(t.startOrder, s)
	}
	for _, s := range t.slots {
		add(s)
	}
}
