package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// Posting is an attribute that other platforms can read too, as PLATFORM.PART.NAME, at any distance
// and one lookahead late. Only platforms that the scenario lists post it, and only if it is used.
// It is 0 during the first lookahead, and once its platform has been removed.
type Posting struct {
	slot *Slot
	name string
	get  func(*Platform) int
	// totals holds, for each of platforms, the sum of its changes. It is nil unless the
	// posting is used.
	totals    []*sim.Total
	platforms []sim.EntityID
	// posted is the sum of the changes that the platform has added to its total.
	posted State[int]
	// subscriptions says whom a change wakes; see news.go.
	subscriptions []subscription
}

// Post declares an attribute, as Attribute does, which is also a Posting. Only the events of the
// platform may change it.
func (s *Slot) Post(name, doc string, get func(p *Platform) int) *Posting {
	Attribute(s, name, "", doc, get)
	o := &Posting{slot: s, name: name, get: get}
	s.postings = append(s.postings, o)
	return o
}

// Use makes the platforms post the attribute, so that Of can read it. It is for setup, until the
// end of Slot.Later.
func (o *Posting) Use() {
	if o.totals != nil {
		return
	}
	s, t := o.slot, o.slot.template
	o.totals = []*sim.Total{}
	o.posted = DefineState[int](s)
	s.OnAdd(func(id sim.EntityID, _ string) { o.platforms = append(o.platforms, id) })
	s.Populate(func() {
		for _, id := range o.platforms {
			name := fmt.Sprintf("%s.%s of %d", s, o.name, id)
			o.totals = append(o.totals, sim.DefineTotal(s.Builder(), name, "", ""))
		}
	})
	t.needRuling()
	t.conditions = append(t.conditions, &rule{
		when:  script.ConstantBool(false),
		await: func(p *Platform) { o.post(p, o.get(p)) },
	})
	t.world.removed.Listen(s, func(p *Platform, _ *sim.None) {
		o.post(p, 0)
		p.announce()
	})
}

// Reads is Use for a part whose functions read the posting. A dispatcher's cost that calls one of
// them then follows the posting.
func (s *Slot) Reads(o *Posting) {
	o.Use()
	n := &s.template.news
	if n.readByParts == nil {
		n.readByParts = map[*Slot][]*Posting{}
	}
	n.readByParts[s] = append(n.readByParts[s], o)
}

func (o *Posting) post(p *Platform, value int) {
	posted := o.posted.Of(p)
	if value == *posted {
		return
	}
	if total := o.totalOf(p.ID()); total != nil {
		total.Add(p.context, float64(value-*posted))
		*posted = value
		p.announceSoon(o.readersOf(p.ID()))
	}
}

// totalOf returns nil if the platform does not post.
func (o *Posting) totalOf(id sim.EntityID) *sim.Total {
	if i, posts := slices.BinarySearch(o.platforms, id); posts {
		return o.totals[i]
	}
	return nil
}

// Platforms returns the platforms that post, in the order of their IDs. It is for handlers, which
// must not change the slice.
func (o *Posting) Platforms() []sim.EntityID { return o.platforms }

// Of returns what a platform has posted. It returns false if that is not among Platforms.
func (o *Posting) Of(p *Platform, id sim.EntityID) (value int, ok bool) {
	total := o.totalOf(id)
	if total == nil || p.context == nil {
		return 0, total != nil
	}
	return int(total.Read(p.context).Sum), true
}

// postedParts lists the parts whose postings a script can read after the dot of a platform. A
// setting may name a part that is installed later, and so has yet to declare its postings.
func (s *scope) postedParts(of *script.Expr, at script.Place) (list []script.Member) {
	for _, t := range s.compiler.world.templates {
		for _, slot := range t.slots {
			isListed := slices.ContainsFunc(list, func(m script.Member) bool { return m.Name == slot.name })
			if (slot.postings != nil || slot.stage != installed) && !isListed {
				list = append(list, script.Member{Name: slot.name, Get: func() *script.Expr {
					return s.postedPart(slot.name, of, at)
				}})
			}
		}
	}
	return list
}

// postingsOf returns the postings of all parts with a name, and whether all those are installed.
func (w *World) postingsOf(part string) (all []*Posting, isComplete bool) {
	isComplete = true
	for _, t := range w.templates {
		if slot := t.slot(part); slot != nil {
			all = append(all, slot.postings...)
			isComplete = isComplete && slot.stage == installed
		}
	}
	return all, isComplete
}

// postedPart compiles PLATFORM.PART.
func (s *scope) postedPart(part string, of *script.Expr, at script.Place) *script.Expr {
	e := &script.Expr{Type: script.Type{Kind: script.Object, Name: "part of another platform"}}
	all, isComplete := s.compiler.world.postingsOf(part)
	if !isComplete {
		e.Unlisted = func(name string) *script.Expr {
			read := &postedRead{of: of}
			s.compiler.common.Later(func() { s.findPostings(read, part, name, at) })
			return s.postedValue(read, at)
		}
		return e
	}
	for _, name := range postingNames(all) {
		e.Members = append(e.Members, script.Member{Name: name, Get: func() *script.Expr {
			read := &postedRead{of: of}
			s.findPostings(read, part, name, at)
			return s.postedValue(read, at)
		}})
	}
	return e
}

func postingNames(all []*Posting) (names []string) {
	for _, o := range all {
		if !slices.Contains(names, o.name) {
			names = append(names, o.name)
		}
	}
	return names
}

func (s *scope) findPostings(read *postedRead, part, name string, at script.Place) {
	all, _ := s.compiler.world.postingsOf(part)
	for _, o := range all {
		if o.name == name {
			o.Use()
			read.postings = append(read.postings, o)
		}
	}
	if read.postings != nil {
		return
	}
	help := "let its platform tell of that with a message"
	if all != nil {
		help = spelling.Help(name, "attributes", postingNames(all))
	}
	at.Report(help, "other platforms cannot read %s.%s", part, name)
}

// postedValue compiles PLATFORM.PART.NAME.
func (s *scope) postedValue(read *postedRead, at script.Place) *script.Expr {
	e := &script.Expr{Type: plainType(), Steady: !read.of.Drifts() && s.followsPostings()}
	e.Number = func(f *script.Frame) float64 {
		p, id := platformOf(f), read.of.Handle(f)
		for _, o := range read.postings {
			if value, ok := o.Of(p, sim.EntityID(id)); ok {
				return float64(value)
			}
		}
		at.Fail(f, "platform %s has no part %s that others can read: specify a platform that has the part "+
			"and is listed under platforms", p.world.handleText(platformName, id), read.postings[0].slot.name)
		return 0
	}
	input := settingInput{name: "another platform", posted: read, drifts: e.Drifts()}
	if read.of.Const { // otherwise the value may need a record
		input.value = e
	}
	s.compiler.noteInput(input)
	s.template.sightings = append(s.template.sightings, sighting{posted: read})
	return e
}
