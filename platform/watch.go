package platform

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// The time at which another platform enters or leaves a zone can be computed only from motions that
// are known. So once in each period, a watcher looks at all platforms that could reach its radius
// before the next such review. And a platform that publishes tells the watchers that it could
// reach. Both use the distance watcher.reach.

// watcher is what the platforms of a template watch.
type watcher struct {
	template *template
	at       scenario.Node
	whom     Selection
	radius   float64
	// told is called when another platform has changed.
	told func(p *Platform, other sim.EntityID)
	// only, unless nil, is the one platform that matters at present.
	only *script.Expr
	// follows is set if a condition depends on the other platform at any distance.
	follows bool
	// reach and period follow from the radius and the speed limit.
	reach  float64
	period sim.Duration
}

// nextReview returns when a watcher that has been visible since a time must look again. Until two
// lookaheads after that, it may not have been told of a change.
func (v *watcher) nextReview(now, since sim.Time) sim.Time {
	lookahead := v.template.world.lookahead
	for _, t := range []sim.Time{since.Add(lookahead), since.Add(lookahead.Mul(2))} {
		if now < t {
			return t
		}
	}
	return now.Add(v.period)
}

// hearOfChange handles the news that a platform has changed. A variable may hold any platform, so all
// tell its watcher, and most of that news can leave the conditions alone.
func (p *Platform) hearOfChange(_ sim.None) {
	if !p.core.Started { // With lookahead 0, a roll lists it before its variables are set.
		p.isUnconcerned = true
		return
	}
	other := p.context.Source()
	p.isUnconcerned = slices.ContainsFunc(p.template.watchers, func(v *watcher) bool {
		return v.only != nil && v.only.IsVariable
	})
	for _, v := range p.template.watchers {
		p.isUnconcerned = p.isUnconcerned && !v.isConcerned(p, other)
		v.told(p, other)
	}
}

func (v *watcher) isConcerned(p *Platform, other sim.EntityID) bool {
	if v.only != nil {
		return sim.EntityID(v.only.Handle(&p.frame)) == other
	}
	seen, ok := p.context.See(other)
	return !ok || p.world.Includes(v.whom, p.world.TemplateOf(&seen))
}

// audience is the watchers that the platforms of a template must tell of a change.
type audience struct {
	// kinds are found by a query, and few by their IDs, which is faster in a crowd.
	kinds, kindsOfFew sim.KindSet
	few               []sim.EntityID
	reach             float64
	// rolls lists those that follow it anywhere. Unlike a query, a roll has the dormant ones too.
	rolls []*Roll
}

// maxFew is the most platforms of a template that an audience lists by ID.
const maxFew = 32

func (p *Platform) tellWatchers() {
	a, w := &p.template.audience, p.world
	for _, roll := range a.rolls {
		for _, id := range roll.All(p) {
			if id != p.ID() {
				w.told.Send(p.context, id, w.lookahead, sim.None{})
			}
		}
	}
	for _, id := range a.few {
		if _, ok := p.context.SeeNear(id, a.reach, a.kindsOfFew); ok {
			w.told.Send(p.context, id, w.lookahead, sim.None{})
		}
	}
	if a.kinds != 0 {
		for _, s := range p.context.NearWhere(a.reach, a.kinds) {
			w.told.Send(p.context, s.ID, w.lookahead, sim.None{})
		}
	}
}

// Zone is a moving part of the space around a platform, such as the cover of a sensor.
type Zone struct {
	Whom Selection
	// Radius is the farthest that the zone reaches, in metres.
	Radius float64
	// Test reports whether another platform is in the zone, and the next time at which that may
	// change if both keep their motions. If it is nil, the zone is all within Radius.
	Test func(p *Platform, other *sim.Seen) (inside bool, until sim.Time)
	// Entered and Left are called at the exact tick, but up to a lookahead later for a change that
	// the other made before it could see this platform. Left gets nil for a platform that is gone.
	// Neither may call Platform.Near.
	Entered func(p *Platform, other *sim.Seen)
	Left    func(p *Platform, id sim.EntityID, other *sim.Seen)
	// Changed, which may be nil, is called when one that stays inside has changed its motion or
	// what else can be seen of it.
	Changed func(p *Platform, other *sim.Seen)
}

// Watch follows who is in a zone while its part is working.
type Watch struct {
	zone    Zone
	slot    *Slot
	watcher *watcher
	state   State[watching]
	wake    sim.Event[sim.None]
	expects bool
}

type watching struct {
	// Others holds, by ID, those that are inside or may come in. It may have gaps.
	Others []watched
	// Since is when the watch began, and Review when all must be looked at again.
	Since, Review sim.Time
	Wake          sim.Ref
}

type watched struct {
	ID     sim.EntityID
	Until  sim.Time
	Inside bool
}

func (o watched) isOutForGood() bool { return !o.Inside && o.Until == sim.Never }

// gapUntil is the Until of an entry that is a gap.
const gapUntil sim.Time = -2

func (o *watched) IsGapInState() bool { return o.Until == gapUntil }
func (o *watched) BecomeGap()         { *o = watched{ID: o.ID, Until: gapUntil} }

// find returns the index of a platform's entry, or else the index at which to insert one.
func (s *watching) find(id sim.EntityID) (at int, known bool) {
	for end := len(s.Others); at < end; {
		if middle := (at + end) / 2; s.Others[middle].ID <= id {
			at = middle + 1
		} else {
			end = middle
		}
	}
	if at > 0 && s.Others[at-1].ID == id && !s.Others[at-1].IsGapInState() {
		return at - 1, true
	}
	return at, false
}

// Watch declares a zone. The part has at most one.
func (s *Slot) Watch(z Zone) *Watch {
	w := &Watch{zone: z, slot: s, state: DefineState[watching](s)}
	if z.Test == nil {
		w.zone.Test = func(p *Platform, other *sim.Seen) (bool, sim.Time) {
			return p.Within(other, z.Radius)
		}
	}
	w.watcher = addWatcher(&watcher{
		template: s.template,
		at:       s.at.Key(),
		whom:     z.Whom,
		radius:   z.Radius,
		told:     timedWith(s.label(), w.told),
	})
	s.template.looksAtChosen(math.Inf(1), z.Whom)
	w.wake = DefineForecast(s, "crossing", w.woken)
	s.OnStart(w.restart)
	s.OnSwitch(func(p *Platform, _ bool) { w.restart(p) })
	s.OnChange(w.Refresh)
	s.template.watches = append(s.template.watches, w)
	return w
}

// Within is the Zone.Test of a circle around the platform.
func (p *Platform) Within(other *sim.Seen, radius float64) (inside bool, until sim.Time) {
	return p.within(*other.Motion, radius)
}

func (p *Platform) within(its sim.Motion, radius float64) (inside bool, until sim.Time) {
	// The search ends after the next review, or it would follow two motions for many laps of a
	// torus or the earth.
	var period sim.Duration
	for _, v := range p.template.watchers {
		period = max(period, v.period)
	}
	space := p.world.space
	own := p.core.Motion
	end := p.Now().Add(cmp.Or(period, sim.Forever)).Add(1)
	own.Stop, its.Stop = min(own.Stop, end), min(its.Stop, end)
	until = space.NextWithin(own, its, radius, p.Now())
	if until > p.Now() {
		return false, min(until, end)
	}
	return true, min(space.NextBeyond(own, its, radius, p.Now()), end)
}

// Inside yields the platforms in the zone, by ID.
func (w *Watch) Inside(p *Platform) func(yield func(sim.EntityID) bool) {
	return func(yield func(sim.EntityID) bool) {
		for _, o := range w.state.Of(p).Others {
			if o.Inside && !yield(o.ID) {
				return
			}
		}
	}
}

func (w *Watch) restart(p *Platform) {
	w.state.Of(p).Since = p.Now()
	w.Refresh(p)
}

// Refresh tests all platforms anew. Call it when the zone has changed.
func (w *Watch) Refresh(p *Platform) {
	s := w.state.Of(p)
	var near []sim.Seen
	s.Review = sim.Never
	if w.slot.Working(p) {
		near, s.Review = p.Near(w.watcher.reach, w.zone.Whom), w.watcher.nextReview(p.Now(), s.Since)
	}
	for i := range s.Others {
		if o := &s.Others[i]; !o.IsGapInState() {
			o.Until = -1 // not found yet
		}
	}
	for i := range near {
		w.test(p, s, near[i].ID, &near[i])
	}
	w.retest(p, s)
}

func (w *Watch) woken(p *Platform, _ sim.None) {
	s := w.state.Of(p)
	s.Wake = sim.Ref{}
	if p.Now() >= s.Review {
		w.Refresh(p)
		return
	}
	w.retestDue(p, s, 0)
}

func (w *Watch) told(p *Platform, other sim.EntityID) {
	s := w.state.Of(p)
	if seen, stays := w.look(p, s, other); stays && w.zone.Changed != nil {
		w.zone.Changed(p, &seen)
	}
	w.retestDue(p, s, other)
}

// retest tests the platforms that are due, forgets those that can no longer enter the zone, and
// schedules the next test.
func (w *Watch) retest(p *Platform, s *watching) {
	next := s.Review
	for i := range s.Others {
		o := &s.Others[i]
		if o.IsGapInState() {
			continue
		}
		if o.Until <= p.Now() {
			w.look(p, s, o.ID)
		}
		next = min(next, o.Until)
	}
	w.dropIndex(p, s)
	s.Others = slices.DeleteFunc(s.Others, func(o watched) bool { return o.isOutForGood() || o.IsGapInState() })
	Reschedule(p, w.wake, &s.Wake, next)
}

func (w *Watch) look(p *Platform, s *watching, id sim.EntityID) (other sim.Seen, stays bool) {
	other, ok := p.context.SeeNear(id, math.Inf(1), w.zone.Whom.kindsIn(p.world))
	if ok && w.slot.Working(p) && p.Matches(w.zone.Whom, &other) {
		stays = w.test(p, s, id, &other)
		return other, stays
	}
	return sim.Seen{}, w.test(p, s, id, nil)
}

// test brings one platform up to date, and reports whether it was inside and still is.
func (w *Watch) test(p *Platform, s *watching, id sim.EntityID, other *sim.Seen) (stays bool) {
	now := watched{ID: id, Until: sim.Never}
	if other != nil {
		now.Inside, now.Until = w.zone.Test(p, other)
		now.Until = max(now.Until, p.Now()+1)
	}
	i, known := s.find(id)
	was := known && s.Others[i].Inside
	if known {
		s.Others[i] = now
	} else if now.Inside || now.Until <= s.Review {
		w.insert(p, s, i, now)
	}
	switch {
	case now.Inside && !was:
		w.zone.Entered(p, other)
	case was && !now.Inside:
		w.zone.Left(p, id, other)
	}
	return was && now.Inside
}

// Reschedule moves the event that ref refers to, if any, to another time; sim.Never cancels it. Its
// handler should set ref to zero.
func Reschedule(p *Platform, e sim.Event[sim.None], ref *sim.Ref, at sim.Time) {
	if *ref != (sim.Ref{}) {
		if ref.At == at && at > p.Now() {
			return
		}
		p.context.Cancel(*ref)
	}
	*ref = sim.Ref{}
	if at != sim.Never {
		*ref = e.ScheduleAt(p.context, at, sim.None{})
	}
}
