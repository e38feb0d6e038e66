package platform

import (
	"math"
	"reflect"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// A setting changes in two ways. Its steps in time are known beforehand, and each has an event.
// Any other change is found after each statement of a script, and as a condition is: after each
// event of the platform, and at the times that the setting's comparisons give.

// Varying is a setting that may change: a Number or a Formula.
type Varying interface{ value() Number }

func (n Number) value() Number     { return n }
func (f Formula[T]) value() Number { return f.number }

// follower is a setting whose steps wake a part. It has no state, so that a checkpoint fits a
// program whether or not that program follows the setting.
type follower struct {
	value   *script.Expr
	stepped func(*Platform)
}

// Follow calls changed whenever a setting may have another value: at each step of its tables of the
// time, before the rules with at or every of that instant; when an event has changed a variable or
// an attribute that it reads; and when one of its comparisons turns. The part reads the first value
// in OnStart. A Formula has no value without its record, so only its steps in time are followed,
// but see Formula.NextTurn.
//
// Follow returns false if it is already certain that changed is never called; see also Changes. A
// fork cannot change a setting whose steps in time are followed.
func (s *Slot) Follow(setting string, value Varying, changed func(p *Platform)) bool {
	s.mustBePart("Follow")
	s.mustHaveSetting(setting)
	n := value.value()
	if n.inputs == nil {
		return false
	}
	n.inputs.isFollowed = true
	s.template.followsInputs = s.template.followsInputs || n.inputs.list != nil
	changed = timed(s.label(), changed)
	if n.stepsInTime() {
		w := s.compiler.world
		number := len(w.followers)
		w.followers = append(w.followers, follower{n.expr, changed})
		s.followed = append(s.followed, setting)
		s.OnStart(func(p *Platform) { p.awaitStep(number) })
	}
	s.compiler.deferred.last = append(s.compiler.deferred.last, n.followOthers)
	s.Later(func() {
		if n.needsWatch() {
			s.watchSetting(n, changed)
		}
	})
	return n.expr.Drifts() || n.inputs.list != nil
}

// Changes reports whether the number may change during the life of a platform, other than by
// drawing random numbers. It is for Slot.Later and for handlers.
func (n Number) Changes() bool {
	return n.inputs != nil && (n.drifts() || n.inputs.changedByEvents() != "")
}

// ReadsState reports whether an event of the platform may change the number. It is for Slot.Later
// and for handlers.
func (n Number) ReadsState() bool { return n.inputs != nil && n.inputs.changedByEvents() != "" }

// Linear reports whether the number changes at a steady rate between the events of its platform, as
// the level of a store does.
func (n Number) Linear() bool {
	return n.inputs != nil && n.drifts() && n.expr.Rate != nil && !n.inputs.draws
}

// Trend computes a setting with the tag read:"trend", and its change per second, which is 0 unless
// it is Linear. Slot.Follow then tells when the setting departs from that trend.
func (n Number) Trend(p *Platform) (value, rate float64) {
	if n.inputs != nil && n.inputs.remember != nil {
		n.inputs.remember(p)
	}
	return n.Of(p), n.rate(p)
}

func (n Number) rate(p *Platform) float64 {
	if !n.Linear() {
		return 0
	}
	return n.expr.Rate(&p.frame)
}

func (n Number) stepsInTime() bool { return n.expr.Drifts() && n.expr.Clocked && n.expr.Next != nil }

func (n Number) drifts() bool { return n.inputs.drifts && !n.inputs.standsStill() }

// canBeFollowed reports whether all changes of the number happen at times that can be found.
func (n Number) canBeFollowed() bool {
	return !n.drifts() || n.expr.Next != nil || (n.inputs.reading == readAsTrend && n.Linear())
}

// needsWatch reports whether the number has changes to follow besides its steps in time.
func (n Number) needsWatch() bool {
	if n.inputs.hasRecord || !n.canBeFollowed() {
		return false
	}
	return n.inputs.changedByEvents() != "" || (n.drifts() && !n.stepsInTime())
}

// settingSample is a setting as it was when its part was last told of it.
type settingSample struct {
	// Value is the bits of the number, and Rate is its change per second from Time on.
	Value uint64
	Rate  float64
	Time  sim.Time
	// Inputs is a hash of what a random setting reads, since its Value may hide a change.
	Inputs uint64
}

// sample computes the number without drawing from the platform's stream. A number that cannot be
// computed is NaN here: whether that is a fault is up to the part, which may not need it now.
func (n Number) sample(p *Platform) settingSample {
	s := settingSample{Value: math.Float64bits(math.NaN()), Time: p.Now()}
	p.try(func(f *script.Frame) {
		if n.inputs.draws {
			s.Inputs = n.inputs.hash(f)
		}
		s.Value = math.Float64bits(n.expr.Number(f))
		if rate := n.rate(p); !math.IsNaN(rate) {
			s.Rate = rate
		}
	})
	return s
}

// leadsTo reports whether a later sample is the one that s predicts.
func (s settingSample) leadsTo(later settingSample) bool {
	if s.Rate != later.Rate || s.Inputs != later.Inputs {
		return false
	}
	if s.Rate == 0 || s.Value == later.Value {
		return s.Value == later.Value
	}
	const rounding = 1e-12
	was := math.Float64frombits(s.Value)
	change := fp.Unfused(s.Rate * later.Time.Sub(s.Time).Seconds())
	miss := math.Float64frombits(later.Value) - (was + change)
	return math.Abs(miss) <= rounding*(math.Abs(was)+math.Abs(change))
}

// watchSetting adds a rule that calls changed when the number differs from its last sample. It
// comes before the rules of the scenario, so that their conditions see the new value.
func (s *Slot) watchSetting(n Number, changed func(*Platform)) {
	t := s.template
	last := State[settingSample]{t, t.addField("setting", reflect.TypeFor[settingSample]())}
	remember := func(p *Platform) { *last.Of(p) = n.sample(p) }
	n.inputs.remember = remember
	s.OnStart(remember)
	differs := &script.Expr{Type: boolType(), Steady: !n.drifts() || n.expr.Next == nil}
	differs.Bool = func(f *script.Frame) bool {
		p := platformOf(f)
		return !last.Of(p).leadsTo(n.sample(p))
	}
	differs.Next = func(f *script.Frame) sim.Time {
		next := sim.Never
		platformOf(f).try(func(f *script.Frame) { next = n.expr.Next(f) })
		return next
	}
	if differs.Drifts() {
		n.expr.Await()
	}
	t.needRuling()
	watch := &rule{node: *n.node, when: differs, fire: func(p *Platform) {
		remember(p)
		changed(p)
	}}
	t.conditions = slices.Insert(t.conditions, t.watchedSettings, watch)
	t.watchedSettings++
	s.compiler.builder.Uses(feature.SettingAfterEvents)
}

// updateSettings tells the parts of changed settings at once, so that the rest of a script finds
// them as it would after a command.
func updateSettings(f *script.Frame) {
	p := platformOf(f)
	for _, r := range p.template.conditions[:p.template.watchedSettings] {
		if !p.removed && r.when.Bool(f) {
			r.fire(p)
		}
	}
}

// AfterEvents calls f when each event of a platform is complete, with all that follows from it. f
// may change the part's state and schedule events, but must not raise signals. It is for setup,
// until the end of Slot.Later.
func (s *Slot) AfterEvents(f func(p *Platform)) {
	s.mustBePart("AfterEvents")
	t := s.template
	t.needRuling()
	t.conditions = append(t.conditions, &rule{when: script.ConstantBool(false), await: timed(s.label(), f)})
	s.compiler.builder.Uses(feature.SettingAfterEvents)
}

// try computes values without an effect on the run: they get the same random numbers each time, and
// one that fails only makes try return false.
func (p *Platform) try(compute func(*script.Frame)) (ok bool) {
	before := p.frame
	used := len(p.words)
	defer func() {
		p.frame = before
		p.words = p.words[:used]
		if r := recover(); r != nil {
			if _, isFailure := r.(*sim.Breach); !isFailure {
				panic(r)
			}
		}
	}()
	p.spareRand = sim.NewRand(0, 0)
	p.frame.Rand = &p.spareRand
	compute(&p.frame)
	return true
}

// BeginsRow reports whether a step table in the number reaches another row at this instant, even
// if that row has the same value.
func (n Number) BeginsRow(p *Platform) bool {
	now := p.Now()
	p.frame.Now--
	begins := n.expr != nil && slices.ContainsFunc(n.expr.RowEnds,
		func(end func(*script.Frame) sim.Time) bool { return end(&p.frame) == now })
	p.frame.Now = now
	return begins
}

// follows reports whether the part follows the steps in time of a setting.
func (s *Slot) follows(setting string) bool { return slices.Contains(s.followed, setting) }

// awaitStep schedules the next step of the follower with a number.
func (p *Platform) awaitStep(number int) {
	w := p.world
	if next := w.followers[number].value.Next(&p.frame); next != sim.Never {
		w.step.ScheduleAt(p.context, max(next, p.Now()+1), number)
	}
}

// defineStep declares the event of all followers. It is the last event, so that the others have
// the same numbers with and without it.
func (c *compiler) defineStep() {
	w := c.world
	if w.followers == nil {
		return
	}
	w.step = sim.DefineEvent[int](c.builder, "setting-step", sim.State)
	for _, t := range w.templates {
		handleIn(t, w.step, func(p *Platform, number int) {
			w.followers[number].stepped(p)
			p.awaitStep(number)
		})
	}
}
