package platform

import (
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file finds who must be told of the postings of other platforms; see news.go.

// subscribe wakes the platforms of the template whenever what they read may have changed.
func (t *template) subscribe(read postedRead) {
	t.takeNotices()
	wanted := subscription{reader: t}
	if read.of != nil && read.of.Const {
		wanted.of = sim.EntityID(read.of.Handle(nil))
	}
	for _, o := range read.postings {
		o.subscriptions = append(o.subscriptions, wanted)
		o.slot.template.makeAnnouncements()
	}
}

// followOthers lets a setting that its part follows hear of what it reads of other platforms.
func (n Number) followOthers() {
	t, isAhead := n.inputs.template, n.inputs.decisions != nil
	for _, in := range n.inputs.list {
		if in.posted != nil {
			t.subscribe(*in.posted)
			t.compiler.builder.Uses(feature.FollowedOthers)
		} else if postings := t.postingsBehind(in); postings != nil && isAhead {
			t.subscribe(postedRead{postings: postings})
		}
	}
	if n.readsOthers() {
		n.expr.Await()
		t.compiler.builder.Uses(feature.FollowedOthers)
	}
}

// postingsBehind returns the postings from which a part computes an input.
func (t *template) postingsBehind(in settingInput) []*Posting {
	if !in.drifts {
		return nil
	}
	return t.news.readByParts[in.slot]
}

// readsOthers reports whether a setting with the tag ahead reads something of other platforms that
// the hash of its inputs leaves out.
func (n Number) readsOthers() bool {
	ins := n.inputs
	isOfOther := func(in settingInput) bool {
		return (in.drifts && in.posted != nil) || ins.template.postingsBehind(in) != nil
	}
	return ins.decisions != nil && ((n.expr.OnAwait != nil && n.drifts()) || slices.ContainsFunc(ins.list, isOfOther))
}

func (t *template) makeAnnouncements() {
	n := &t.news
	if n.announcement.template != nil {
		return
	}
	n.announcement = State[announcement]{t, t.addField("announcement", reflect.TypeFor[announcement]())}
	n.announce = defineEvent(t.compiler, t.name+".announce", sim.Statistics, func(p *Platform, _ sim.None) {
		n.announcement.Of(p).Due = sim.Ref{}
		p.announce()
	})
}

func (t *template) takeNotices() {
	c, n := t.compiler, &t.news
	if n.roll != nil {
		return
	}
	c.limits.sends = SendsAnywhere
	n.roll = t.roll()
	n.reader = State[newsReader]{t, t.addField("news", reflect.TypeFor[newsReader]())}
	// Like any event, a look ends with a test of the conditions and settings.
	n.look = defineEvent(c, t.name+".look", sim.State, func(p *Platform, _ sim.None) {
		*n.reader.Of(p) = newsReader{IsInformed: p.Now() >= sim.Time(p.world.leastDelay)}
	})
	// A notice only schedules the look, so that readers act in their own order, not in that of the
	// roll.
	n.notice = sim.DefineEvent[sim.None](c.builder, t.name+".notice", sim.Interaction)
	c.deferred.handlers = append(c.deferred.handlers, func(receiver *template) {
		if receiver != t {
			return
		}
		sim.Handle(t.kind, n.notice, func(context *sim.Context, state *core, _ sim.None) {
			p := t.begin(context, state)
			if reader := n.reader.Of(p); state.Started && !reader.IsLooking {
				reader.IsLooking = true
				n.look.Schedule(context, 0, sim.None{})
			}
			p.putBack()
		})
	})
}

func postedReads(sightings []sighting) (reads []postedRead) {
	for _, s := range sightings {
		if s.posted != nil {
			reads = append(reads, *s.posted)
		}
	}
	return reads
}

// followPostings subscribes to the postings that a condition reads. The condition that it returns
// is false until they have their first values. Otherwise every shelf would seem empty at the start.
func (t *template) followPostings(condition *script.Expr, sightings []sighting) *script.Expr {
	reads := postedReads(sightings)
	for _, read := range reads {
		t.subscribe(read)
	}
	if reads == nil || !condition.OK() || condition.Const {
		return condition
	}
	informed := *condition
	informed.Bool = func(f *script.Frame) bool {
		return t.news.reader.Of(platformOf(f)).IsInformed && condition.Bool(f)
	}
	return &informed
}

// followsPostings reports whether the value that is being compiled would hear of a posting's
// changes, if it needs to.
func (s *scope) followsPostings() bool {
	c := s.compiler
	if ins := c.settingInputs; ins != nil {
		return !ins.hasRecord || ins.decisions != nil
	}
	isProcess := c.currentRule != nil && !c.currentRule.node.IsMapping()
	return isProcess || s.attributes != nil
}
