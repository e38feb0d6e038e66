package node

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// The setup of an edited model may add entities of new kinds and tiles of new layers, and schedule
// other events. A restore takes these from a second setup, since the first has been released by
// then. What is new and would have started before the checkpoint starts at it.

// additions is what the setup of an edited model has added or changed. Its maps by ID are looked
// up, or iterated in the order of their keys.
type additions struct {
	// mapping is nil unless the declarations have changed.
	mapping  *schema.Mapping
	entities []saved
	// isOwn is set in the one member that adds the entities: the reader of the first region.
	isOwn bool
	// rescheduling is nil until a region has been begun.
	rescheduling *schema.Rescheduling
	// agendas is nil unless there has been a second setup.
	agendas map[sim.EntityID]*schema.Agenda
	// expected is nil unless the checkpoint has no schedule.
	expected    map[sim.EntityID][]sim.InitialEvent
	rescheduled map[sim.EntityID]*rescheduled
	// warnings and troubles name what does not take effect.
	warnings []string
	troubles map[trouble]bool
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

// edited implements regionVisitor.
func (x *restorer) edited(m *schema.Mapping, isFirst bool) error {
	x.added.mapping = m
	x.added.isOwn = x.added.isOwn || isFirst
	return nil
}

// scheduled implements regionVisitor. It changes no region, so it needs no lock.
func (x *restorer) scheduled(stored *schema.Schedule) error {
	a := &x.added
	if a.rescheduling == nil {
		x.compareSchedules(stored)
	}
	needed := a.rescheduling.IsNeeded() || (a.isOwn && a.mapping.HasNewEntities())
	if !needed || a.agendas != nil {
		return nil
	}
	return x.findAdditions()
}

func (x *restorer) compareSchedules(stored *schema.Schedule) {
	w, a := x.w, &x.added
	timetables := w.declared.Timetables
	if origin := w.declared.Origin; origin.SetUp != nil {
		timetables = origin.Timetables
	}
	m := cmp.Or(a.mapping, schema.Unchanged(w.description().Description))
	isCorrected := len(w.prog.Model.Corrections) > 0
	a.rescheduling = m.Reschedule(stored, schema.OutlineOf(timetables), x.at, isCorrected)
	a.warnings = a.rescheduling.Warnings
	if stored != nil || isCorrected {
		return
	}
	a.expected = map[sim.EntityID][]sim.InitialEvent{}
	for _, e := range a.rescheduling.Expected(schema.ScheduleOf(timetables)) {
		a.expected[e.Entity] = append(a.expected[e.Entity], e)
	}
}

// addNewEntities follows the reading of the regions, and also queues the events that have changed.
func (x *restorer) addNewEntities() error {
	d := newReader(nil)
	for i := 0; x.added.isOwn && i < len(x.added.entities); i++ {
		s := &x.added.entities[i]
		x.entity(d, s)
		if x.w.prog.Kinds[s.kind].Start != nil {
			start := startMessage(x.at, 0, s.id)
			start.Dst = uint64(s.id)
			x.event(d, start, nil, false)
		}
	}
	x.finishRescheduling(d)
	return d.done()
}

func (x *restorer) findAdditions() error {
	w, a := x.w, &x.added
	isNew := func(id sim.EntityID) bool { return a.mapping != nil && a.mapping.IsNewEntity(id) }
	// Setup keeps an entity's initial events only together with its state.
	p, err := w.setUpAgain(func(id sim.EntityID, _ uintptr) bool {
		return a.rescheduling.IsNeeded() || isNew(id)
	})
	if err != nil {
		return fmt.Errorf("setting model %s up again for what its edit has changed: %w", w.prog.Model.Name, err)
	}
	own := schema.OutlineOf(w.declared.Timetables)
	if !schema.OfEntities(p).Equal(w.description().Description) ||
		!schema.OutlineOf(p.Declared().Timetables).HasOutlineOf(own) {
		return fmt.Errorf("a second setup of model %s differs from the first: setup must depend only on "+
			"the parameters and the streams of its Builder; simnode check finds the difference", p.Model.Name)
	}
	for i, kind := range p.EntityKind {
		id := sim.EntityID(i + 1)
		if !isNew(id) {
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
		a.entities = append(a.entities, s)
	}
	initial, err := x.withoutForkedChanges(p.Initial, own)
	if err != nil {
		return err
	}
	a.rescheduling.Plan(initial, p.EntityKind)
	a.agendas, a.warnings = a.rescheduling.Entities, a.rescheduling.Warnings
	return nil
}

// withoutForkedChanges returns setup's events. In a fork, those that the checkpoint could hold get
// the parameters of its run, since the handlers of OnFork apply the fork's own.
func (x *restorer) withoutForkedChanges(initial []sim.InitialEvent, own *schema.Schedule) ([]sim.InitialEvent, error) {
	origin, m := x.w.declared.Origin, x.added.mapping
	if origin.SetUp == nil || schema.OutlineOf(origin.Timetables).HasOutlineOf(own) {
		return initial, nil
	}
	p, err := origin.SetUp()
	if err != nil {
		return nil, fmt.Errorf("setting up the run that the fork continues: %w", err)
	}
	isNew := func(e sim.InitialEvent) bool { return m != nil && m.IsNewInitial(e) }
	original := slices.DeleteFunc(p.(*sim.Program).Initial, isNew)
	return append(original, slices.DeleteFunc(initial, func(e sim.InitialEvent) bool { return !isNew(e) })...), nil
}
