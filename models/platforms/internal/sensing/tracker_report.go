package sensing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// report reads the messages of one type as reports. All but position may be nil.
type report struct {
	target         func(*platform.Message) *sim.EntityID
	position       func(*platform.Message) *sim.Vec
	time, strength func(*platform.Message) *float64
	side           func(*platform.Message) *platform.Side
	template       func(*platform.Message) *platform.Template
}

func (t *tracker) listenToReports() {
	slot := t.slot
	if len(t.Reports) == 0 {
		if radios := slot.Setting("radios"); radios.Exists() {
			radios.Warn(warning.UnusedInput,
				"list messages under reports, or remove it", "it has no effect")
		}
		return
	}
	radios := platform.FindAll[platform.Radio](slot, platform.RadioRole, "radios")
	if len(radios) == 0 && len(t.Radios) == 0 {
		slot.Lacks(platform.RadioRole)
	}
	types := slot.World().Messages()
	names := make([]string, len(types))
	for i, m := range types {
		names[i] = m.Name
	}
	at := slot.Setting("reports")
	for i, name := range t.Reports {
		index := slices.Index(names, name)
		switch {
		case slices.Index(t.Reports, name) < i:
			at.Errorf("remove one", "%q is listed twice", name)
		case index < 0:
			at.Errorf("declare it under messages, which contains ["+strings.Join(names, ", ")+"]", "there is no message %q", name)
		default:
			r := reportOf(slot, types[index], at)
			t.timeout.outlastReports(types[index], r.time != nil)
			describe := r.describe
			for _, radio := range radios {
				radio.Inbox().Signal(types[index]).Listen(slot, func(p *platform.Platform, m *platform.Message) {
					if c := r.contact(p, m); c.ID != 0 && c.ID != p.ID() {
						t.hit(p, &c, 0, describe)
					}
				})
			}
		}
	}
}

func reportOf(slot *platform.Slot, m *platform.MessageType, at scenario.Node) *report {
	r := &report{}
	var targets, positions int
	r.target, targets = reportField[sim.EntityID](slot, m, "target", "id")
	r.position, positions = reportField[sim.Vec](slot, m, "position", "at")
	switch {
	case positions == 0:
		at.Errorf("add a field such as at: position", "the message %s has no position to report", m.Name)
	case r.position == nil:
		at.Errorf("name the reported field \"position\" or \"at\"", "the message %s has %d positions", m.Name, positions)
	case r.target == nil && targets > 0:
		at.Errorf("name the reported field \"target\" or \"id\"", "the message %s has %d platform fields", m.Name, targets)
	}
	r.time, _ = platform.MessageField[float64](slot, m, "time", "s")
	r.strength, _ = platform.MessageField[float64](slot, m, "strength", "")
	r.side, _ = platform.MessageField[platform.Side](slot, m, "side", "")
	r.template, _ = platform.MessageField[platform.Template](slot, m, "template", "")
	return r
}

// reportField returns the only field of a type or else the first with one of the names, and how
// many have the type.
func reportField[T any](slot *platform.Slot, m *platform.MessageType, names ...string) (field func(*platform.Message) *T, count int) {
	fields := platform.MessageFields[T](slot, m, "")
	count = len(fields)
	if count == 1 {
		return fields[0], count
	}
	for _, name := range names {
		if f, ok := platform.MessageField[T](slot, m, name, ""); ok {
			return f, count
		}
	}
	return nil, count
}

func (r *report) contact(p *platform.Platform, m *platform.Message) platform.Contact {
	c := platform.Contact{ID: fieldOr(r.target, m, m.Sender), Position: *r.position(m), Time: m.Sent,
		Strength: fieldOr(r.strength, m, 0), Side: fieldOr(r.side, m, 0), Template: fieldOr(r.template, m, 0)}
	if r.time != nil {
		c.Time = min(sim.Time(sim.FromSeconds(*r.time(m))), p.Now())
	}
	return c
}

func fieldOr[T any](field func(*platform.Message) *T, m *platform.Message, otherwise T) T {
	if field == nil {
		return otherwise
	}
	return *field(m)
}

// describe takes over what the report tells, and leaves what the track knows otherwise.
func (r *report) describe(k *track, c *platform.Contact) {
	if r.strength != nil {
		k.Strength = c.Strength
	}
	k.Side, k.Template = cmp.Or(c.Side, k.Side), cmp.Or(c.Template, k.Template)
}
