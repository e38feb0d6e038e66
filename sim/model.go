package sim

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/sim/internal/tagcheck"
)

// Model is a model that can be run: its description for people, its parameters and its setup.
type Model struct {
	// Name is how a scenario names it: lower case, digits and dashes.
	Name string
	// Summary says in one line what is simulated.
	Summary string
	// Doc explains purpose and behaviour in plain text.
	Doc string
	// Source names where the method and the data come from.
	Source string
	// Check says what the model has been checked against.
	Check string
	// Limits says in plain text which sizes of scenario the model refuses, beyond the ranges of its
	// parameters.
	Limits string
	// Version changes whenever the same scenario gives another result, except for a correction.
	Version int
	// Corrections names, oldest first, the wrong results that were corrected without a change to the
	// meaning of stored states. Runs and sweeps from before a correction go on, with a warning. They
	// store the length of the list, so only append to it. See also Builder.UnaffectedBy.
	Corrections []string
	// Titles says how the results are shown. A title of a result that a run lacks is ignored.
	Titles []ResultTitle

	params func() any
	setup  func(b *Builder, params any) error
	// defined is the setup function as Define was given it.
	defined any
}

// Define completes the description of a model with its parameters and setup.
//
// P is a struct whose exported fields are the parameters. The tags of a field are
//
//	param:"radars"     the name in the scenario; without it the field name in lower case
//	default:"80 ms"    the value when the scenario gives none, in scenario text; without it the
//	                   parameter must be given
//	unit:"m"           the dimension, as the SI unit that the field holds: m, m/s, s, deg, kg, W,
//	                   Hz, 1/s, or any; the scenario must then name a unit of that dimension
//	min:"0" max:"1"    the allowed range, both ends included, in scenario text
//	above:"0"          the value must be larger than this
//	enum:"a,b"         the allowed words
//	needs:"a,b>1"      conditions on other parameters that must all hold for this one to be used
//	unless:"a"         conditions under which, if all hold, this one is not used
//	time:"point"       the Duration is a point in time; "of-day" if it counts from midnight
//	step:"1 h"         the rows of the table are consecutive time steps of this length
//	geo:"yes"          the File is read by package geo, and comes with its side files, such as .prj
//	fork:"yes"         a fork may change it although it shapes initial states or events, since the
//	                   handlers apply it; with "no", a fork may never change it; see OnFork
//	doc:"..."          what it means
//
// Field types: bool, string, integers, float64, Duration (always with a unit), File, Table fields
// ([]T, where T is a struct whose fields carry col:"name" and the tags above, and key:"yes" on a
// column without duplicates) tagged table:"yes", Rows[T] for a table that is streamed, lists and
// matrices of booleans, strings, integers, floats and durations, and structs, which are groups of
// parameters such as params.contacts.home. The tags of a group apply to the members that lack them.
// A misspelt or malformed tag is refused. A [Presence] tells empty, unknown and zero apart.
//
// setup declares kinds, events, limits and entities. It must depend on its arguments alone.
func Define[P any](m Model, setup func(b *Builder, p *P) error) Model {
	m.defined = setup
	m.params = func() any { return new(P) }
	flaws := sync.OnceValue(func() []string { return tagcheck.Params(reflect.TypeFor[P]()) })
	m.setup = func(b *Builder, params any) error {
		p, ok := params.(*P)
		if !ok {
			return fmt.Errorf("model %s takes parameters of type %T, not %T", m.Name, new(P), params)
		}
		b.prog.Warnings = append(b.prog.Warnings, flaws()...)
		return setup(b, p)
	}
	return m
}

// DefineWith is Define for parameters that start as a copy of initial. Its unexported fields can
// hold what a program has configured the model with.
func DefineWith[P any](m Model, initial P, setup func(b *Builder, p *P) error) Model {
	m = Define(m, setup)
	m.params = func() any { return new(initial) }
	return m
}

// NewParams returns a pointer to a new parameter struct; package scenario fills it.
func (m Model) NewParams() any { return m.params() }

// SetupFunctions returns the function given to Define, and those that the parameters list in a
// method of the same name, such as the parts of platforms. They tell the engine whose code the
// model runs.
func (m Model) SetupFunctions() []any {
	if m.defined == nil {
		return nil
	}
	functions := []any{m.defined}
	if params, ok := m.params().(interface{ SetupFunctions() []any }); ok {
		functions = append(functions, params.SetupFunctions()...)
	}
	return functions
}

// File is a parameter that names a file relative to the scenario; the scenario package reads it.
type File struct {
	// Name is the path as the scenario wrote it.
	Name string
	// Data is the content.
	Data []byte
}

// Limits are what a model promises; the engine derives from them how far apart in time regions may
// run, which entities need ghosts where, and how often entities migrate.
type Limits struct {
	// Lookahead is the least delay of any effect of one entity on another: of a send, and of a
	// publication becoming visible. With 0 the model runs in one region only.
	Lookahead Duration
	// Range is how far an entity can look or act, in metres, unless Kind.SetRange says otherwise.
	Range float64
	// Speed bounds how fast a published position moves, in metres per second. 0 means that
	// positions may jump: every region then holds a ghost of every published entity.
	Speed float64
	// LocalSends says that sends go only to entities that are visible within Range or, without a
	// space, along an edge of a Network and no faster than its delay. Any other send is an error.
	// Far regions may then run farther apart in time.
	LocalSends bool
	// Hop is the longest jump in metres: the distance from where an entity is to the position that
	// it publishes, as when it steps from cell to cell of a grid. It needs a Speed, which bounds
	// the jumps too. Unlike the other limits it may be exceeded: the results are the same, but a
	// run in several regions has to roll back and repeat work, and the summary warns of it.
	Hop float64
	// SpawnRadius is how far from its parent an entity may be spawned, in metres. It needs a Speed;
	// without one, entities may be spawned anywhere.
	SpawnRadius float64
	// Distant, if not 0, exempts from LocalSends the sends whose delay is at least this.
	Distant Duration
	// Visibility, if not 0, is the delay after which a publication becomes visible, instead of
	// Lookahead. It must be at least that. A model with fast messages runs better in parallel if its
	// entities may see each other later.
	// It needs a space and no steps. Grids, fields, groups, totals and claims keep the Lookahead.
	Visibility Duration
}

// Builder is what setup declares a model with. Faults are collected and reported together.
type Builder struct {
	// observer is nil unless someone follows the growth of the states.
	observer paging.Observer
	prog     *Program
	errs     []error
	// streams counts the calls of Stream by name.
	streams map[string]int
	// given holds the streams that it has returned, and seedRead is set by Seed.
	given    []givenStream
	seedRead bool
	// redraws holds the arguments of SetRedraw.
	redraws map[*Rand]Redraw
	// streamRefused is set once a repeated call of Stream has been refused.
	streamRefused bool
	// latestEnd is the argument of SetLatestEnd, or 0.
	latestEnd Time
	// endSet and spaceSet are true once a call of SetEnd or SetSpace has taken effect.
	endSet, spaceSet bool
	// later holds what must wait until all kinds, phases and entities are declared.
	later []func()
	// done is set once setup has returned.
	done    bool
	hasGrid bool
	// totalsKind is the kind of the tiles of totals, if the model has any.
	totalsKind uint16
	// refill holds the kinds for which setup must run again, keeping all their states.
	refill KindSet
	slices sliceLog
	// reserved holds the rosters and row groups that have yet to be added, in order.
	reserved []reservation
	// adding has the table and the row for which an entity is being made.
	adding    ParamError
	periodics []*periodic
	// plane is the result of SharedPlane.
	plane *crs.Conversion
	omitter
}

// Seed returns the seed of the run. To draw initial conditions, use Stream.
func (b *Builder) Seed() uint64 {
	if !b.done {
		b.seedRead = true
	}
	b.prog.draws.Note()
	return b.prog.Seed
}

// Stream returns a random stream for initial conditions. Streams of different names are independent
// of one another and of all entities'. Every call starts the stream anew, so call it once for each
// name and keep the result; a second call is refused.
func (b *Builder) Stream(name string) *Rand {
	if b.done {
		b.prog.notes.refuse("the model calls Builder.Stream during the run, and each call with one " +
			"name returns the same numbers: in a handler, draw from Context.Rand")
		b.prog.draws.Note()
	} else {
		b.countStream(name)
	}
	r := b.prog.setupStream(name)
	if !b.done {
		b.given = append(b.given, givenStream{name: name, stream: &r, was: r})
	}
	return &r
}

func (b *Builder) countStream(name string) {
	if b.streams == nil {
		b.streams = map[string]int{}
	}
	if b.streams[name]++; b.streams[name] == 2 && !b.streamRefused {
		b.streamRefused = true
		b.refuse("setup calls Stream(%q) more than once, and each call returns the same numbers again: "+
			"call it once and keep the result, use different names, or copy the Rand to repeat its numbers", name)
	}
}

// End returns the end that the scenario gives, or Never if it gives none. A finished run whose
// setup has called End is computed again if it gets a later end; see [Builder.PeekEnd].
func (b *Builder) End() Time {
	if !b.done {
		b.prog.dependsOnEnd = true
	} else if notes := b.prog.notes; !b.prog.dependsOnEnd && !notes.readEnd.Load() {
		notes.refuse("the model calls Builder.End during the run but not in setup, so the run would be " +
			"wrong if it were continued to a later end: call End in setup, and keep the result")
		notes.readEnd.Store(true)
	}
	return b.prog.End
}

// PeekEnd is End for checks, warnings, plots and sample times. The model promises that no state,
// event or observation depends on the result, so a finished run can be continued to a later end.
func (b *Builder) PeekEnd() Time { return b.prog.End }

// SetEnd sets the end of a run whose scenario gives none. A second call with another time is
// refused.
func (b *Builder) SetEnd(t Time) {
	b.shouldBeInSetup("SetEnd")
	switch {
	case b.prog.End == Never:
		b.prog.End, b.endSet = t, true
	case b.endSet && t != b.prog.End:
		b.refuse("setup calls SetEnd(%v) after SetEnd(%v), but only the first call takes effect: call it once", t, b.prog.End)
	}
}

// SetStopEvery lets entities end the run: the run ends at the first multiple of d after an entity
// has called Context.Stop. Without SetStopEvery, Context.Stop is a breach.
func (b *Builder) SetStopEvery(d Duration) {
	// A second call loses nothing if it keeps all times of the first.
	b.refuseIfReplaced("SetStopEvery", d > 0 && b.prog.StopEvery%d != 0)
	if d <= 0 {
		b.errorf("stop every %v: the duration must be above 0", d)
		return
	}
	b.prog.StopEvery = d
}

// Space returns the space of the run; its Kind is NoSpace if neither scenario nor model has set
// one.
func (b *Builder) Space() Space { return b.prog.Space }

// SetSpace sets the space of a run whose scenario gives none. It must come before the first entity.
// A second call with another space is refused. On the earth, Dims and Bounds may be left out.
func (b *Builder) SetSpace(s Space) {
	b.shouldBeInSetup("SetSpace")
	if s = s.withDefaults(); s.Kind == NoSpace && s != (Space{}) {
		b.refuse("setup calls SetSpace with a sim.Space without a Kind, which sets no space: give it sim.Plane, sim.Torus or sim.Earth")
	}
	if b.prog.Space.Kind != NoSpace {
		if b.spaceSet && s != b.prog.Space {
			b.refuse("setup calls SetSpace twice with different spaces, but only the first call takes effect: call it once")
		}
		return
	}
	if len(b.prog.EntityKind) > 0 && s.Kind != NoSpace {
		b.faultf("the space is set after %d entities were added: set it before the first", len(b.prog.EntityKind))
		return
	}
	b.prog.Space, b.spaceSet = s, true
}

// SetLimits declares lookahead, range and speed. A model that does not call it has lookahead 0.
func (b *Builder) SetLimits(l Limits) {
	b.refuseIfReplaced("SetLimits", l.drops(b.prog.Limits))
	if l.Lookahead < 0 {
		b.errorf("lookahead %v is negative", l.Lookahead)
	}
	if !(l.Range >= 0 && l.Range <= math.MaxFloat64) {
		b.errorf("range %g m must be 0 or more, and finite", l.Range)
	}
	if !(l.Speed >= 0 && l.Speed <= math.MaxFloat64) {
		b.errorf("speed %g m/s must be 0 or more, and finite (0 if positions may jump)", l.Speed)
	}
	switch {
	case !(l.Hop >= 0 && l.Hop <= math.MaxFloat64):
		b.errorf("hop %g m must be 0 or more, and finite", l.Hop)
	case l.Hop > 0 && l.Speed == 0:
		b.errorf("hop %g m needs a speed: declare the length of a jump divided by the shortest time between jumps", l.Hop)
	}
	switch {
	case !(l.SpawnRadius >= 0 && l.SpawnRadius <= math.MaxFloat64):
		b.errorf("spawn radius %g m must be 0 or more, and finite", l.SpawnRadius)
	case l.SpawnRadius > 0 && l.Speed == 0:
		b.errorf("spawn radius %g m needs a speed: declare one, or omit the radius, since entities may then be spawned anywhere", l.SpawnRadius)
	}
	switch {
	case l.Distant != 0 && !l.LocalSends:
		b.errorf("the delay %v for distant sends needs LocalSends: without it, any send may go anywhere", l.Distant)
	case l.Distant != 0 && l.Distant < l.Lookahead:
		b.errorf("the delay %v for distant sends must be at least the lookahead of %v", l.Distant, l.Lookahead)
	}
	if l.Visibility != 0 && l.Visibility < max(l.Lookahead, 0) {
		b.errorf("the visibility delay %v must be at least the lookahead of %v, or 0 to use the lookahead: change Limits.Visibility",
			l.Visibility, l.Lookahead)
	}
	b.prog.Limits = l
}

// Results sets the function that makes the model's own results from the end of a run. The values
// must be what encoding/json can write.
func (b *Builder) Results(f func(f *Final) (map[string]any, error)) {
	b.refuseIfReplaced("Results", b.prog.results != nil)
	b.prog.results = f
}

// Pictures sets the function that draws the model's own pictures for the report.
func (b *Builder) Pictures(f func(f *Final) ([]Picture, error)) {
	b.refuseIfReplaced("Pictures", b.prog.pictures != nil)
	b.prog.pictures = f
}

// mustBeInSetup fails the run if a handler calls a function that is for setup.
func (b *Builder) mustBeInSetup(function string) {
	if b.done {
		panic(breach("%s may only be called in setup", function))
	}
}

// refuse records a call that does not do what setup expects. Unlike faultf, it spares stored runs.
func (b *Builder) refuse(format string, args ...any) {
	b.prog.Warnings = append(b.prog.Warnings, warning.Markf(warning.Refused, "", format, args...))
}

// errorf records an error that the parameters may have caused.
func (b *Builder) errorf(format string, args ...any) {
	b.errs = append(b.errs, fmt.Errorf(format, args...))
}

// faultf records an error that only the model's code can have caused.
func (b *Builder) faultf(format string, args ...any) {
	b.errs = append(b.errs, &Fault{fmt.Errorf(format, args...).Error()})
}

// NewProgram runs the setup of m and checks what it declared; all faults come back joined. params
// is what NewParams returned, filled. An end of Never means that the scenario gives none.
func NewProgram(m Model, params any, space Space, seed uint64, end Time) (*Program, error) {
	return NewProgramWith(m, params, space, seed, end, nil, declared.Setup{})
}

// NewProgramWith runs the setup of m with the engine's own options, and is no promise to users.
// Unless keep is nil, the program may be partial.
//
// It may leave out the states that keep refuses, and the initial events of their entities. It keeps
// states that their StateCodec cannot copy, all states of a kind that may hold a slice which setup
// fills in after Add, and small states of a model with a grid. It may run setup more than once.
func NewProgramWith(
	m Model, params any, space Space, seed uint64, end Time, keep Keep, o declared.Setup,
) (*Program, error) {
	p := &Program{Model: m, Seed: seed, End: end, Space: space, Antithetic: o.Antithetic, paging: o.Paging,
		ExactSums: true}
	return build(p, params, omitter{keep: keep, expected: o.Entities}, o.Observer)
}

func build(p *Program, params any, o omitter, observer paging.Observer) (*Program, error) {
	b := &Builder{prog: p, omitter: o, observer: observer}
	if p.Model.setup == nil {
		return b.prog, fmt.Errorf("model %q has no setup: create it with sim.Define", p.Model.Name)
	}
	given := &setupInput{cloneParams(params), p.Space, p.End, p.Seed, p.Antithetic, p.paging}
	p.again = given
	if !o.omits() {
		given.keepForForks(p)
	}
	if err := b.runSetup(params); err != nil {
		b.errs = append(b.errs, err)
	}
	if b.refill != 0 {
		o.whole |= b.refill
		return build(given.program(p.Model), given.params, o, nil)
	}
	b.omitter = (omitter{})
	if p.lackingLabels() == 0 {
		p.again = nil
	}
	p.notes = new(runNotes)
	b.done = true
	if len(b.errs) == 0 {
		b.check()
	}
	b.settleReuse()
	if p.Limits.Speed > 0 || len(p.Tiles) > 0 {
		p.input = given
	}
	return b.prog, errors.Join(b.errs...)
}

// setupInput holds the inputs of setup. Setup may change the first three, and a fork the last two.
type setupInput struct {
	params     any
	space      Space
	end        Time
	seed       uint64
	antithetic bool
	paging     *paging.File
}

// program returns a program for setup to fill.
func (in *setupInput) program(m Model) *Program {
	return &Program{Model: m, Seed: in.seed, End: in.end, Space: in.space, Antithetic: in.antithetic, paging: in.paging,
		ExactSums: true}
}

// Rebuild runs setup again and returns a program like p that has not run. An engine needs it to
// roll back after a jump longer than Limits.Hop, so only a program with a Limits.Speed can be
// rebuilt.
func (p *Program) Rebuild() (*Program, error) {
	if p.input == nil {
		return nil, fmt.Errorf("model %s declares no speed and cannot be set up again", p.Model.Name)
	}
	in := p.input
	q := in.program(p.Model)
	if _, err := build(q, cloneParams(in.params), omitter{}, nil); err != nil {
		return nil, fmt.Errorf("setting model %s up again: %w", p.Model.Name, err)
	}
	q.Title = p.Title
	q.Rules = p.Rules
	q.TraceDetails = p.TraceDetails
	q.Profile = p.Profile
	q.End = p.End
	q.WarmUp = p.WarmUp
	q.Interval = p.Interval
	q.ByLabel = p.ByLabel
	q.ExactSums = p.ExactSums
	q.notes = p.notes
	q.draws = p.draws
	q.Limits = p.Limits
	q.Seed = p.Seed
	q.Antithetic = p.Antithetic
	q.Journal = p.Journal
	q.Apart = p.Apart
	q.Fork.Adapters = p.Fork.Adapters
	if p.audit != nil {
		p.audit(q)
	}
	return q, nil
}

// runSetup turns a Breach that setup ran into (a bad argument to a random draw, a negative time)
// into an error, and likewise a paging file that cannot grow.
func (b *Builder) runSetup(params any) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *Breach:
			err = fmt.Errorf("setup of model %s: %w", b.prog.Model.Name, r)
		case *paging.Error:
			err = r
		default:
			panic(r)
		}
	}()
	if err := b.prog.Model.setup(b, params); err != nil || len(b.errs) > 0 {
		return err
	}
	if b.resolveAddedSlices(); b.refill != 0 {
		return nil
	}
	b.settleSteps()
	b.recordTotals()
	for _, settle := range b.later {
		settle()
	}
	b.settlePeriodics()
	b.prog.takeCensus()
	b.settleTiles()
	b.prog.drawTiles()
	b.settleEnd()
	return nil
}

func (b *Builder) check() {
	p := b.prog
	switch {
	case p.End == Never:
		b.errs = append(b.errs, BadParam("end", "missing: set an end time, such as \"1 d\""))
	case p.End < 0:
		b.errs = append(b.errs, BadParam("end", "%v is before the start: use 0 or later", p.End))
	}
	switch v := p.Limits.Visibility; {
	case v > 0 && p.Steps.Every > 0:
		b.errorf("the visibility delay %v cannot be used with steps, where each phase sees what the previous one published: omit it",
			v)
	case v > 0 && p.Space.Kind == NoSpace:
		b.errorf("the visibility delay %v needs a space, since it applies only to publications: call SetSpace, or omit it", v)
	}
	if len(p.EntityKind) == 0 {
		b.errorf("model %s has no entities", p.Model.Name)
	}
	names := map[string]bool{}
	for _, e := range p.Events {
		if names[e.Name] {
			b.faultf("event %s is declared twice", e.Name)
		}
		names[e.Name] = true
	}
	if p.Limits.LocalSends && p.Space.Kind == NoSpace && p.Placed == nil {
		p.Warnings = append(p.Warnings, warning.Mark(warning.UnusedInput, "Limits.LocalSends",
			"Limits.LocalSends has no effect without a space or a network: "+
				"place the entities with Network.Place, or turn it off"))
	}
	b.checkStretch()
	b.checkWatching()
	b.checkReserved()
	b.checkEntities()
	b.checkSeats()
	b.checkDrawing()
}

// checkEntities reports only the first entity with a bad position and the first with a bad weight,
// since one mistake usually affects thousands.
func (b *Builder) checkEntities() {
	p := b.prog
	if i := slices.IndexFunc(p.EntityPos, func(v Vec) bool { return !finite(v.X) || !finite(v.Y) || !finite(v.Z) }); i >= 0 {
		b.errorf("entity %d of kind %s: position %v is not finite", i+1, p.Kinds[p.EntityKind[i]].Name, p.EntityPos[i])
	}
	if i := slices.IndexFunc(p.EntityWeight, func(w float32) bool { return !finite(float64(w)) }); i >= 0 {
		b.errorf("entity %d of kind %s: weight %v is not finite", i+1, p.Kinds[p.EntityKind[i]].Name, p.EntityWeight[i])
	}
}

func finite(x float64) bool { return math.Abs(x) <= math.MaxFloat64 }

// cloneParams returns a copy of a parameter struct that shares no slice with the original.
func cloneParams(params any) any {
	v := reflect.ValueOf(params)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		return params
	}
	own := reflect.New(v.Type().Elem())
	own.Elem().Set(v.Elem())
	cloneSlices(own.Elem())
	return own.Interface()
}

func cloneSlices(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			cloneSlices(field)
		}
	case v.Kind() == reflect.Slice && !v.IsNil():
		own := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(own, v)
		v.Set(own)
		cloneRows(v)
	case v.Kind() == reflect.Array:
		cloneRows(v)
	}
}

// cloneRows clones the rows of a matrix. Those of a table hold no slices.
func cloneRows(v reflect.Value) {
	if kind := v.Type().Elem().Kind(); kind != reflect.Slice && kind != reflect.Array {
		return
	}
	for i := range v.Len() {
		cloneSlices(v.Index(i))
	}
}
