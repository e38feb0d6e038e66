package platform

import (
	"fmt"
	"slices"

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
	t.world.removed.Listen(s, func(p *Platform, _ *sim.None) { o.post(p, 0) })
}

func (o *Posting) post(p *Platform, value int) {
	posted := o.posted.Of(p)
	if value == *posted {
		return
	}
	if total := o.totalOf(p.ID()); total != nil {
		total.Add(p.context, float64(value-*posted))
		*posted = value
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

// postedParts lists the parts whose postings a script can read after the dot of a platform.
func (s *scope) postedParts(of *script.Expr, at script.Place) (list []script.Member) {
	byName := map[string][]*Posting{}
	for _, t := range s.compiler.world.templates {
		for _, slot := range t.slots {
			if slot.postings != nil && byName[slot.name] == nil {
				list = append(list, script.Member{Name: slot.name, Get: func() *script.Expr {
					s.compiler.noteInput(settingInput{name: "another platform", drifts: true})
					return postedPart(byName[slot.name], of, at)
				}})
			}
			byName[slot.name] = append(byName[slot.name], slot.postings...)
		}
	}
	return list
}

// postedPart compiles PLATFORM.PART, given the postings of all parts of that name.
func postedPart(all []*Posting, of *script.Expr, at script.Place) *script.Expr {
	e := &script.Expr{Type: script.Type{Kind: script.Object, Name: "part of another platform"}}
	for i, o := range all {
		isAlike := func(other *Posting) bool { return other.name == o.name }
		if slices.IndexFunc(all, isAlike) < i {
			continue
		}
		e.Members = append(e.Members, script.Member{Name: o.name, Get: func() *script.Expr {
			var alike []*Posting
			for _, other := range all {
				if isAlike(other) {
					other.Use()
					alike = append(alike, other)
				}
			}
			return postedValue(alike, of, at)
		}})
	}
	return e
}

// postedValue compiles PLATFORM.PART.NAME, given the posting of each template that has it.
func postedValue(postings []*Posting, of *script.Expr, at script.Place) *script.Expr {
	read := func(f *script.Frame) float64 {
		p, id := platformOf(f), of.Handle(f)
		for _, o := range postings {
			if value, ok := o.Of(p, sim.EntityID(id)); ok {
				return float64(value)
			}
		}
		at.Fail(f, "platform %s has no part %s that others can read: specify a platform that has the part "+
			"and is listed under platforms", p.world.handleText(platformName, id), postings[0].slot.name)
		return 0
	}
	return &script.Expr{Type: plainType(), Drifts: true, Number: read}
}
