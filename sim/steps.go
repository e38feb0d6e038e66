package sim

import (
	"reflect"
	"unsafe"

	"github.com/simnode/simnode/internal/base/lots"
	"github.com/simnode/simnode/internal/base/warning"
)

// Activation is the way in which the entities of a phase take their turns. As a parameter, it needs
// the tag enum:"one-after-another,in-batches,all-at-once".
type Activation string

const (
	// OneAfterAnother activates entities in a new random order in each phase, and each sees what
	// those before it did. The lookahead is 0, so the model runs in one region.
	OneAfterAnother Activation = "one-after-another"
	// InBatches deals the entities of each phase into 16 random batches. A batch acts all at once,
	// and sees what those before it did. The answer is usually close to that of OneAfterAnother,
	// and the model runs in any number of regions. Stencils and swarms act in the first batch.
	InBatches Activation = "in-batches"
	// AllAtOnce activates entities independently, and each sees the world as the previous phase
	// left it. The model runs in any number of regions.
	AllAtOnce Activation = "all-at-once"
)

// Phase is a part of every step.
type Phase struct{ event uint16 }

// Steps describes the steps of a program to the engine.
type Steps struct {
	// Every is the length of a step, or 0 if the model has none.
	Every      Duration
	Activation Activation
	// Phases are in the order of their offsets. A phase in batches has an entry for each batch, and
	// those entries have the same Event.
	Phases []PhaseInfo

	// phasesEnd is the offset of the last answer that the model's own phases can lead to.
	phasesEnd Duration
	// most is the argument of AllowSkippedSteps, or 0.
	most int
}

// PhaseInfo is a declared phase.
type PhaseInfo struct {
	// Event is the type of the event by which the phase activates an entity.
	Event uint16
	// Offset is the time from the start of a step to the phase.
	Offset Duration
	// Kinds are those that take part.
	Kinds KindSet
}

// lookaheadsPerPhase is the distance between two phases. It lets a claim on an entity be answered,
// and then one on a cell, and the move into that cell be visible to the next phase.
const lookaheadsPerPhase = 4

// SetSteps divides time into steps of a fixed length. Step n starts at n × every. Its phases follow
// within a few lookaheads, and events may happen at any time between them or after them.
//
// A model with steps need not declare a lookahead: it is then 1 ns. It is always 0 for
// OneAfterAnother.
func (b *Builder) SetSteps(every Duration, how Activation) {
	b.shouldBeInSetup("SetSteps")
	switch {
	case b.prog.Steps.Every > 0:
		b.faultf("setup calls SetSteps twice: call it once")
	case every <= 0:
		b.errorf("step %v: the length must be above 0", every)
	case how != OneAfterAnother && how != InBatches && how != AllAtOnce:
		b.errorf("activation %q: use %s, %s or %s", how, OneAfterAnother, InBatches, AllAtOnce)
	default:
		b.prog.Steps.Every, b.prog.Steps.Activation = every, how
	}
}

// DefinePhase adds a phase to the end of every step.
func DefinePhase(b *Builder, name string) Phase {
	b.mustBeInSetup("DefinePhase")
	p := Phase{b.defineEvent(name, phaseClass, reflect.TypeFor[None]())}
	b.prog.Steps.Phases = append(b.prog.Steps.Phases, PhaseInfo{Event: p.event})
	return p
}

// OnPhase sets what each entity of kind k does in phase p. The entities of all kinds in a phase
// share one order. An entity that is spawned during a phase takes part from the next phase on.
func OnPhase[S any](k Kind[S], p Phase, h func(c *Context, s *S)) {
	k.b.onPhase(k.id, p, func(c *Context, state unsafe.Pointer, _ *Message) { h(c, (*S)(state)) })
}

func (b *Builder) onPhase(kind uint16, p Phase, h Handler) {
	for i := range b.prog.Steps.Phases {
		if phase := &b.prog.Steps.Phases[i]; phase.Event == p.event {
			phase.Kinds |= 1 << kind
			b.setHandler(kind, p.event, h)
			return
		}
	}
	b.faultf("kind %s takes part in a phase that DefinePhase did not return", b.prog.Kinds[kind].Name)
}

// Step returns the number of the current step, from 0. Skipped steps count too.
func (c *Context) Step() int64 {
	every := c.shared.prog.Steps.Every
	if every == 0 {
		panic(breach("Step: the model has no steps: declare them with SetSteps"))
	}
	return int64(c.now) / int64(every)
}

// Next returns the first time after now at which the phase runs. Events of that time run before it.
// With [Builder.AllowSkippedSteps], the step of that time may be skipped.
func (p Phase) Next(c *Context) Time {
	s := &c.shared.prog.Steps
	for _, phase := range s.Phases {
		if phase.Event == p.event {
			at := (c.now - c.now%Time(s.Every)).Add(phase.Offset)
			if at <= c.now {
				return at.Add(s.Every)
			}
			return at
		}
	}
	panic(breach("Next was called for a phase that DefinePhase did not return"))
}

// settleSteps gives the phases their times, and the limits their values for a model with steps.
func (b *Builder) settleSteps() {
	s, l := &b.prog.Steps, &b.prog.Limits
	if s.Every == 0 {
		if len(s.Phases) > 0 {
			b.faultf("phase %s needs steps: call SetSteps", b.prog.Events[s.Phases[0].Event].Name)
		} else if s.maySkip() {
			b.faultf("AllowSkippedSteps needs steps: call SetSteps, or use DefinePeriodic for events")
		}
		return
	}
	unit, each := max(l.Lookahead, 1), lookaheadsPerPhase
	if s.Activation == InBatches {
		each *= lots.Batches
	}
	if most := (s.Every - 1) / Duration(each*max(len(s.Phases), 1)); unit > most {
		b.errorf("a step of %v is too short for %d phases with a lookahead of %v, since each takes %d lookaheads: "+
			"lengthen the step, or declare a lookahead of at most %v", s.Every, len(s.Phases), unit, each, most)
		return
	}
	for i := range s.Phases {
		s.Phases[i].Offset = unit * Duration(each*i+1)
	}
	s.phasesEnd = unit * Duration(each*len(s.Phases)+1)
	if s.Activation == InBatches {
		b.addBatches(unit * lookaheadsPerPhase)
	}
	b.reviewLastStep()
	l.Lookahead = unit
	if s.Activation == OneAfterAnother {
		l.Lookahead = 0
	}
	l.Hop = max(l.Hop, l.Speed*s.longest().Seconds())
}

// addBatches follows each phase by its later batches, unless only stencils and swarms act in it.
func (b *Builder) addBatches(apart Duration) {
	var dealt KindSet
	for kind, k := range b.prog.Kinds {
		if !k.Tiles && k.agents == nil {
			dealt |= 1 << kind
		}
	}
	var phases []PhaseInfo
	for _, phase := range b.prog.Steps.Phases {
		phases = append(phases, phase)
		phase.Kinds &= dealt
		for batch := 1; batch < lots.Batches && phase.Kinds != 0; batch++ {
			phase.Offset += apart
			phases = append(phases, phase)
		}
	}
	b.prog.Steps.Phases = phases
}

// reviewLastStep refuses an end that lets only some of a step's phases run.
func (b *Builder) reviewLastStep() {
	p := b.prog
	if p.End <= 0 || p.End == Never {
		return
	}
	phases := p.Steps.Phases
	if next, _ := p.Steps.NextPhase(p.End); next > 0 {
		done, open := p.EventName(phases[next-1].Event), p.EventName(phases[next].Event)
		where := "after phase " + done + " but before phase " + open
		if done == open {
			where = "between the batches of phase " + done
		}
		b.Warn(warning.Refused, "end", "the run ends at %v, %s, so its last step is half done, and claims may be undecided: end at %v",
			p.End, where, roundUp(p.End, Time(p.Steps.Every)))
	}
}

// NextPhase returns the index and the time of the first phase at or after t. The time is Never if
// there is none.
func (s *Steps) NextPhase(t Time) (phase int, at Time) {
	if len(s.Phases) == 0 {
		return 0, Never
	}
	start := t - t%Time(s.Every)
	for i := range s.Phases {
		if at := start.Add(s.Phases[i].Offset); at >= t {
			return i, at
		}
	}
	return 0, start.Add(s.Every).Add(s.Phases[0].Offset)
}

// maxRows is the most rows that the timeline of a model with steps has.
const maxRows = 100_000

// Rows returns the number of rows in the timeline of a run up to end, and the time that they span.
// A row is one step, or several if there are more than 100,000. The model must have steps.
func (s *Steps) Rows(end Time) (n int, span Time) {
	steps := (int64(max(end, 1))-1)/int64(s.Every) + 1
	each := (steps-1)/maxRows + 1
	rows := (steps-1)/each + 1
	return int(rows), Time(s.Every.Mul(rows * each))
}

// LotSeed returns the seed of the lots that are drawn at time t.
func (p *Program) LotSeed(t Time) uint64 {
	p.draws.Note()
	return mix64(mix64(p.Seed^0x5851f42d4c957f2d) + uint64(t))
}

// PhaseKey returns the Message.Key of the event that activates an entity. rank is the entity's ID
// or, with OneAfterAnother, its lot.
func PhaseKey(rank uint64) uint64 { return MakeKey(phaseClass, EntityID(rank)) }

// growthTime returns the time up to which fields have regrown at time t. The phases of a step all
// count as its start, so that a field grows by whole steps from each to the next.
func (s *Steps) growthTime(t Time) Time {
	if s.Every == 0 || Duration(t)%s.Every > s.phasesEnd {
		return t
	}
	return t - t%Time(s.Every)
}
