package node_test

import (
	"fmt"
	"reflect"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// This file has the edits of random models whose meaning their author must declare.

// renamed returns this edition's name of a declaration, and declares all renames so far.
func (m *randomModel) renamed(b *sim.Builder, sort, first string) string {
	name := first
	for e := edition(2); e <= m.Edition; e++ {
		if (m.Seed>>e+uint64(len(first)))%3 > 0 {
			next := fmt.Sprint(first, "-", e)
			b.Renamed(sort+" "+name, next)
			name = next
		}
	}
	return name
}

// These are the editions of a state that counts its events.
type (
	counting1 struct {
		Core    core
		Handled int32
		Scrap   string
	}
	counting2 struct {
		Heart core `was:"Core"`
		Share int16
		Stats struct {
			Yield   float64 `default:"2.5"`
			Handled int64   `was:"Handled"`
		}
	}
	counting3 struct {
		Heart  core    `was:"Core"`
		Tenths int64   `default:""`
		Yield  float64 `was:"Stats.Yield" default:"2.5"`
		Share  int16
	}
)

// counts reports whether a plain kind has these states.
func (m *randomModel) counts(kind int) bool { return m.Edition > 0 && (m.Seed/5+uint64(kind))%3 > 0 }

func (m *randomModel) defineCountingKind(b *sim.Builder, name string) sim.Kind[core] {
	if m.Edition >= 2 {
		b.Dropped("field Scrap of kind " + name)
	}
	if m.Edition >= 3 {
		type old struct{ Stats struct{ Handled int64 } }
		sim.Convert(b, "kind "+name, "tenths of "+name, func(was old, s *counting3) {
			s.Tenths = 10 * was.Stats.Handled
		})
	}
	states := []any{counting1{}, counting2{}, counting3{}}
	fields := slices.Collect(reflect.TypeOf(states[m.Edition-1]).Fields())
	for i := range fields {
		if fields[i].Name == "Share" && !m.Shares {
			fields[i].Tag = `default:""`
		}
	}
	return sim.DefineKindOf[core](b, name, "", reflect.StructOf(fields))
}

func (m *randomModel) addPlain(k sim.Kind[core], kind int, at sim.Vec) sim.EntityID {
	if !m.counts(kind) || !m.Shares {
		return sim.Add(k, at, core{})
	}
	return sim.AddWith(k, at, func(s *core) {
		switch share := int16(m.adding % 4); m.Edition {
		case 2:
			(*counting2)(unsafe.Pointer(s)).Share = share
		case 3:
			(*counting3)(unsafe.Pointer(s)).Share = share
		}
	})
}

func (m *randomModel) countEvent(kind int, state *core) {
	if !m.counts(kind) {
		return
	}
	switch p := unsafe.Pointer(state); m.Edition {
	case 1:
		s := (*counting1)(p)
		s.Handled++
		s.Scrap = "scrap"
	case 2:
		s := (*counting2)(p)
		if s.Stats.Handled++; s.Stats.Handled == 1 {
			s.Stats.Yield = 2.5
		}
	case 3:
		s := (*counting3)(p)
		if s.Tenths += 10; s.Tenths == 10 {
			s.Yield = 2.5
		}
	}
}

// bystander is never spawned, so its new field needs no default.
type bystander struct {
	Core core
	Seat int
}

// addBystanders ends the setup with entities that nobody notices, and that a later edition drops.
// That changes the IDs of tiles, and is refused for a model with groups.
func (m *randomModel) addBystanders(b *sim.Builder) {
	switch {
	case m.Edition == 0, m.Reach != nil, m.Layers != nil && m.Layers.Radius >= 0:
	case uint64(m.Edition) > 1+m.Seed%2:
		b.Dropped("kind bystander")
	default:
		state := reflect.TypeFor[struct{ Core core }]()
		if m.Edition > 1 {
			state = reflect.TypeFor[bystander]()
		}
		k := sim.DefineKindOf[core](b, "bystander", "", state)
		yawn := sim.DefineEvent[sim.None](b, "yawn", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *core) { yawn.Schedule(c, 0, sim.None{}) })
		sim.Handle(k, yawn, func(c *sim.Context, _ *core, _ sim.None) { c.Again(sim.Second) })
		places := b.Stream("bystanders")
		for seat := range 3 {
			sim.AddWith(k, m.place(places), func(s *core) {
				if m.Edition > 1 {
					(*bystander)(unsafe.Pointer(s)).Seat = seat
				}
			})
		}
	}
}
