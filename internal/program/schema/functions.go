package schema

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/internal/base/declared"
)

// conversion converts the whole value of a declaration.
type conversion struct {
	from, to typeID
	convert  converter
	// sources holds the stored path of each number or string that carries over, by its present
	// path. It lacks those that a function reads, since the function may change them.
	sources map[string]string
	// open lists the parts of a state that setup may have values for.
	open []openPart
	// isComputed is set if a function of the author takes part.
	isComputed bool
	// inPlace lists those functions that could be applied to the present values too.
	inPlace []*inPlace
}

// conversionOf leads from a stored type through the functions of sim.Convert to a present one.
func (m *Mapping) conversionOf(at place, from, to typeID) conversion {
	c := conversion{from: from, to: to}
	earlierReasons := len(m.reasons)
	var chain []converter
	input := m.towards(m.now.Types)
	for _, f := range m.edits.Conversions {
		if f.Owner != at.owner {
			continue
		}
		m.change("%s applies to %s", f.Mark, at.owner)
		types := newTypeLister()
		old, now := types.add(f.Old), types.add(f.New)

		reader := input.towards(types.table)
		reader.function = f.Mark
		reader.isReading = true
		read := reader.converterOf(place{owner: at.owner, whole: at.whole, goType: f.Old}, from, old)
		m.reasons = append(m.reasons, reader.reasons...)

		carrier := input.towards(types.table)
		carrier.function = f.Mark
		carrier.unread = reader.unread
		carry := carrier.converterOf(place{owner: at.owner, whole: at.whole, goType: f.New}, from, now)
		maps.DeleteFunc(carrier.sources, func(_, stored string) bool {
			return carrier.isRead(place{stored: stored})
		})
		m.adopt(carrier, &c)

		if reads, ok := m.now.Types.hasLeavesOf(to, types.table, old); ok {
			doubt := &inPlace{function: f, at: at, reads: reads, keepsType: carry == nil}
			c.inPlace = append(c.inPlace, doubt)
			m.inPlace = append(m.inPlace, doubt)
		}
		chain = append(chain, calling(f, read, carry))
		// The numbers of declarations and entities are the present ones from here on.
		input = &Mapping{stored: carrier.now, now: m.now, edits: m.edits}
		from = now
		c.isComputed = true
	}
	last := input.towards(m.now.Types)
	c.convert = last.converterOf(at, from, to)
	m.adopt(last, &c)
	if c.isComputed {
		c.convert = inTurn(chain, c.convert)
	}
	if c.isComputed && at.swarm != "" && len(m.reasons) > earlierReasons {
		// Those reasons would advise dropping the fields that hold all agents.
		m.reasons = m.reasons[:earlierReasons]
		m.refuse("sim.Convert cannot convert the agents of swarm %s: remove that call, and use the tags "+
			"was and default, or b.Dropped", at.swarm)
	}
	return c
}

// towards returns a mapping like m that converts to other types, and has not yet noted anything.
func (m *Mapping) towards(types typeTable) *Mapping {
	now := *m.now
	now.Types = types
	return &Mapping{
		stored: m.stored, now: &now, edits: m.edits, sources: map[string]string{},
		kinds: m.kinds, events: m.events, series: m.series,
		lastKept: m.lastKept, storedFirstTile: m.storedFirstTile,
	}
}

// adopt takes over what a mapping from towards has noted.
func (m *Mapping) adopt(other *Mapping, c *conversion) {
	m.changes = append(m.changes, other.changes...)
	m.reasons = append(m.reasons, other.reasons...)
	m.reordered = append(m.reordered, other.reordered...)
	m.differsUndigested = m.differsUndigested || other.differsUndigested
	c.open = append(c.open, other.open...)
	if c.sources != nil {
		for path, between := range other.sources {
			if stored, ok := c.sources[between]; ok {
				other.sources[path] = stored
			} else {
				delete(other.sources, path)
			}
		}
	}
	c.sources = other.sources
}

// isRead reports whether the function that follows reads all that is stored at a place, so that
// nothing is lost if that does not carry over.
func (m *Mapping) isRead(at place) bool {
	here := declared.Steps(at.stored)
	return m.function != "" && !m.isReading && !slices.ContainsFunc(m.unread, func(path string) bool {
		unread := declared.Steps(path)
		n := min(len(here), len(unread))
		return slices.Equal(here[:n], unread[:n])
	})
}

func calling(f declared.Conversion, read, carry converter) converter {
	return func(dst, value []byte) (_ []byte, err error) {
		defer func() {
			if v := recover(); v != nil {
				err = newRefusal(fmt.Sprintf("%s of %s panics at %s (%s): correct its function",
					f.Mark, f.Owner, callsite.Find(), strings.TrimSpace(fmt.Sprint(v))))
			}
		}()
		old, err := read.apply(nil, value)
		if err != nil {
			return nil, err
		}
		now, err := carry.apply(nil, value)
		if err == nil {
			now, err = f.Run(old, now)
		}
		return append(dst, now...), err
	}
}

func inTurn(first []converter, last converter) converter {
	return func(dst, value []byte) (_ []byte, err error) {
		for _, convert := range first {
			if value, err = convert(nil, value); err != nil {
				return nil, err
			}
		}
		return last.apply(dst, value)
	}
}
