package node

import (
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/recovery/schema"
	"github.com/simnode/simnode/sim"
)

// The setup of an edited model may add entities of new kinds, tiles of new layers and events of new
// types, which no checkpoint holds. A restore takes these additions from a second setup, since the
// first has been released by then. What would have started before the checkpoint starts at it.

// additions is what the setup of an edited model has added.
type additions struct {
	entities []saved
	// isOwn is set in the one member that adds the entities: the reader of the first region.
	isOwn bool
	// events holds the new initial events by receiver. It is looked up, never iterated.
	events map[sim.EntityID][]sim.InitialEvent
}

// wholeSetUp returns a function that repeats the setup of p. It must be called before p.Release.
func wholeSetUp(p *sim.Program) func(sim.Keep) (*sim.Program, error) {
	hooks := p.Fork
	return func(sim.Keep) (*sim.Program, error) {
		if hooks.SetUp == nil {
			return nil, errors.New("a partial program needs PartOptions.SetUpAgain")
		}
		return hooks.SetUp(hooks.Params)
	}
}

// edited implements regionVisitor. It changes no region, so it needs no lock.
func (x *restorer) edited(m *schema.Mapping, isFirst bool) error {
	x.added.isOwn = x.added.isOwn || isFirst
	needed := m.HasNewInitialTypes() || (isFirst && m.HasNewEntities())
	if !needed || x.added.events != nil {
		return nil
	}
	return x.findAdditions(m)
}

// addNewEntities follows the reading of the regions.
func (x *restorer) addNewEntities() error {
	if !x.added.isOwn {
		return nil
	}
	d := newReader(nil)
	for i := range x.added.entities {
		s := &x.added.entities[i]
		x.entity(d, s)
		if x.w.prog.Kinds[s.kind].Start != nil {
			start := startMessage(x.at, 0, s.id)
			start.Dst = uint64(s.id)
			x.event(d, start, nil, false)
		}
	}
	return d.done()
}

func (x *restorer) findAdditions(m *schema.Mapping) error {
	w := x.w
	// Setup keeps an entity's initial events only together with its state.
	p, err := w.setUpAgain(func(id sim.EntityID, _ uintptr) bool {
		return m.HasNewInitialTypes() || m.IsNewEntity(id)
	})
	if err != nil {
		return fmt.Errorf("setting model %s up again for what its edit has added: %w", w.prog.Model.Name, err)
	}
	if !schema.OfEntities(p).Equal(w.description().Description) {
		return fmt.Errorf("a second setup of model %s differs from the first: setup must depend only on "+
			"the parameters and the streams of its Builder; simnode check finds the difference", p.Model.Name)
	}
	for i, kind := range p.EntityKind {
		id := sim.EntityID(i + 1)
		if !m.IsNewEntity(id) {
			continue
		}
		s := saved{
			flags:  savedLive | savedStream,
			header: header{id: id, kind: kind, rng: w.prog.Stream(id)},
			state:  p.Kinds[kind].InitialStore().Append(nil, p.EntityState[i]),
		}
		if w.space != nil {
			s.pos = w.space.Wrap(p.EntityPos[i])
		}
		x.added.entities = append(x.added.entities, s)
	}
	x.added.events = map[sim.EntityID][]sim.InitialEvent{}
	for _, e := range p.Initial {
		if m.IsNewInitial(e) {
			x.added.events[e.Entity] = append(x.added.events[e.Entity], e)
		}
	}
	return nil
}

// newInitialEvents returns the added events of an entity, and advances its sequence number.
func (x *restorer) newInitialEvents(s *saved) (list []sim.Message) {
	for _, e := range x.added.events[s.id] {
		s.seq++
		if e.At == sim.Never {
			continue
		}
		list = append(list, sim.Message{
			Time: max(e.At, x.at),
			Key:  sim.MakeKey(x.w.prog.Events[e.Event].Priority, s.id),
			Seq:  s.seq<<16 | uint64(e.Event),
			Dst:  uint64(s.id),
			Body: e.Body,
		})
	}
	return list
}
