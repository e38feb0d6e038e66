package schema

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// matchRenamed is matchNames after the author's renames. It notes those that apply.
func matchRenamed[T any](m *Mapping, was, now []T, name func(T) declared.Name) numbering {
	var stored, present []declared.Name
	for _, x := range was {
		stored = append(stored, m.edits.Renamed(name(x)))
	}
	for _, x := range now {
		present = append(present, name(x))
	}
	numbers := matchNames(stored, present, func(n declared.Name) string { return n.Name })
	for i, x := range was {
		if stored[i] == name(x) {
			continue
		}
		if numbers[i] != missing {
			m.change("%v is now named %s", name(x), stored[i].Name)
		}
		if slices.Contains(stored[:i], stored[i]) || slices.Contains(stored[i+1:], stored[i]) {
			m.refuse("b.Renamed turns %v into %v, which is stored too: choose another name, or first "+
				"rename the stored one", name(x), stored[i])
		}
	}
	return numbers
}

func (k kind) name() declared.Name   { return declared.Name{Sort: "kind", Name: k.Name} }
func (e event) name() declared.Name  { return declared.Name{Sort: "event", Name: e.Name} }
func (p public) name() declared.Name { return declared.Name{Sort: "publication", Name: p.Name} }

func (s series) name() declared.Name {
	if s.Columns != nil {
		return declared.Name{Sort: "table", Name: s.Name}
	}
	return declared.Name{Sort: "series", Name: s.Name}
}

func (m *Mapping) isDropped(stored declared.Name) bool {
	return m.edits.IsDropped(m.edits.Renamed(stored))
}

// mustBeDropped refuses the lack of a declaration unless the author has dropped it.
func (m *Mapping) mustBeDropped(stored declared.Name, loss string) bool {
	if !m.isDropped(stored) {
		m.refuse("%v is stored but is now missing: %s", stored, m.missingAdvice(stored))
		return false
	}
	m.change("%v is dropped%s", stored, loss)
	return true
}

func (m *Mapping) missingAdvice(stored declared.Name) string {
	name := m.edits.Renamed(stored).String()
	return fmt.Sprintf(`if it has a new name, call b.Renamed(%q, "NAME"), and otherwise b.Dropped(%q)`,
		name, name)
}

// refuseFixed refuses the lack of a declaration that the engine's own data depends on.
func (m *Mapping) refuseFixed(what string) {
	m.refuse("%s is stored but is now missing, and can be neither renamed nor dropped: "+
		"declare it as before", what)
}

// keptEntities returns the number of setup's entities whose kinds are still there.
func (m *Mapping) keptEntities() (count sim.EntityID) {
	for i, k := range m.stored.Kinds {
		if m.kinds[i] != missing {
			count += sim.EntityID(k.Entities.Count)
		}
	}
	return count
}

func (m *Mapping) dropKind(number int) {
	was := m.stored.Kinds[number]
	if !m.mustBeDropped(was.name(), ", with its entities") {
		return
	}
	if was.Entities.Count > 0 && sim.EntityID(was.Entities.First) <= m.lastKept {
		m.refuse("kind %s cannot be dropped, since the IDs of later entities depend on the %d that "+
			"setup added: declare it again, and add them as before", was.Name, was.Entities.Count)
	}
	for _, l := range m.stored.Layers {
		if l.Value != nil && len(l.Sets) > 0 && l.Sets[0].Kinds>>number&1 != 0 {
			m.refuse("kind %s cannot be dropped, since it is on %s: declare it as before", was.Name, l.Name)
		}
	}
}

// isGone reports whether a stored ID is that of an entity of setup whose kind is dropped.
func (m *Mapping) isGone(id sim.EntityID) bool { return id > m.lastKept && id < m.storedFirstTile }

func (m *Mapping) dropEvent(was event) {
	isNewInitial := func(i int) bool { return m.now.Events[i].Initial }
	switch {
	case was.Class == "phase", was.Class == "claim", was.Class == "answer":
		m.refuseFixed(was.Class + " " + was.Name)
	case m.isDropped(was.name()):
		m.change("event %s is dropped", was.Name)
	case was.Initial && slices.ContainsFunc(m.events.added(len(m.now.Events)), isNewInitial):
		// Under a new name, the event would come a second time.
		m.mustBeDropped(was.name(), "")
	default:
		m.change("event %s is no longer declared", was.Name)
	}
}

// DroppedKind returns the stored name of a kind that the program has dropped, and otherwise "". The
// entities of such a kind must be left out. The error is a *Refusal if they cannot be.
func (m *Mapping) DroppedKind(stored uint16) (name string, err error) {
	if m.kinds[stored] != missing {
		return "", nil
	}
	name = m.stored.Kinds[stored].Name
	for _, l := range m.stored.Layers {
		if l.Value == nil && len(l.Sets) > 0 {
			return name, newRefusal(fmt.Sprintf("kind %s cannot be dropped while it has entities, since "+
				"groups may list them: declare it as before", name))
		}
	}
	return name, nil
}

// DroppedEvent returns the stored name of an event that the program lacks, and otherwise "".
// Pending events of that type must be left out. The error is a *Refusal unless the author has said
// so.
func (m *Mapping) DroppedEvent(stored uint16) (name string, err error) {
	if int(stored) >= len(m.events) || m.events[stored] != missing {
		return "", nil
	}
	was := m.stored.Events[stored]
	if !m.isDropped(was.name()) {
		err = newRefusal(fmt.Sprintf("event %s is pending but is no longer declared: %s",
			was.Name, m.missingAdvice(was.name())))
	}
	return was.Name, err
}

// refConverter converts a sim.Ref, which is zero afterwards if its event is gone.
func (m *Mapping) refConverter(t *dataType) converter {
	if m.events.isIdentity() {
		return nil
	}
	const seqAt = 16
	return func(dst, value []byte) ([]byte, error) {
		seq := readUint(value[seqAt:])
		if event := int(seq & math.MaxUint16); event < len(m.events) && m.events[event] == missing {
			return append(dst, make([]byte, t.encoded)...), nil
		}
		if seq != 0 { // the zero Ref names no event
			seq = m.sequence(seq)
		}
		return appendUint(append(dst, value[:seqAt]...), seq, 8), nil
	}
}
