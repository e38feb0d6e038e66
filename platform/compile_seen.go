package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file works out from how far the platforms of each template can be looked at, so that only
// regions that near hold their ghosts. The engine checks each look, so an error costs a rollback.

// look is one way in which the platforms of a template look at others.
type look struct {
	// metres is infinite for the whole range of the template.
	metres float64
	// kinds can be called once all scripts are compiled, and the templates have kinds.
	kinds func() sim.KindSet
}

// platformSource is the script.Expr.Source of a platform. It returns the kinds that it may have.
type platformSource func() sim.KindSet

func (t *template) looksAt(metres float64, kinds func() sim.KindSet) {
	t.sights = append(t.sights, look{metres, kinds})
}

func (t *template) looksAtChosen(metres float64, whom Selection) {
	t.looksAt(metres, func() sim.KindSet { return whom.kindsIn(t.world) })
}

// looksUp notes that a script calls Platform.See for a value.
func (t *template) looksUp(of *script.Expr) {
	t.looksAt(math.Inf(1), func() sim.KindSet {
		kinds, spawned := t.world.kindsOf(of), t.world.spawnedKinds()
		if kinds&spawned != 0 { // the ID of one that is gone does not tell its template
			kinds |= spawned
		}
		return kinds
	})
}

// kindsOf returns the kinds of the platforms that a value may stand for.
func (w *World) kindsOf(of *script.Expr) (kinds sim.KindSet) {
	for e := range of.Sources {
		if source, isKnown := e.Source.(platformSource); isKnown {
			kinds |= source()
		} else if e.Const && e.Type == platformType() {
			kinds |= w.kindOfNamed(sim.EntityID(e.Handle(nil)))
		} else {
			return w.allKinds
		}
	}
	return kinds
}

func (w *World) kindOfNamed(id sim.EntityID) sim.KindSet {
	switch n := w.named[id]; {
	case id == 0:
		return 0
	case n == nil || n.template == nil:
		return w.allKinds
	default:
		return n.template.kind.Set()
	}
}

func (w *World) spawnedKinds() (kinds sim.KindSet) {
	for _, t := range w.templates {
		if t.spawned {
			kinds |= t.kind.Set()
		}
	}
	return kinds
}

// kindsOfKeys returns the kinds of the platforms that the keys of tables name.
func (c *compiler) kindsOfKeys() (kinds sim.KindSet) {
	for _, key := range c.names.drawn.keys {
		if e := c.names.global(key, platformType()); e != nil && e.Type == platformType() {
			kinds |= c.world.kindsOf(e)
		}
	}
	return kinds
}

// sourceOf returns the Source of one of the template's own attributes.
func (t *template) sourceOf(attribute string) any {
	switch attribute {
	case "self":
		return platformSource(t.kinds)
	case "parent":
		return platformSource(t.parentKinds)
	}
	return nil
}

// kinds returns the template's kind, or all if it stands for the services or for any template.
func (t *template) kinds() sim.KindSet {
	if t == nil || !slices.Contains(t.world.templates, t) {
		return sim.AnyKind
	}
	return t.kind.Set()
}

func (t *template) parentKinds() (kinds sim.KindSet) {
	for _, parent := range t.parents {
		kinds |= parent.kinds()
	}
	return kinds
}

// noteWatching adds the looks of the template's watchers, and those by which it finds its audience.
func (t *template) noteWatching() {
	a := &t.audience
	t.looksAt(a.reach, func() sim.KindSet { return a.kinds | a.kindsOfFew })
	hasVariable := func(v *watcher) bool { return v.only != nil && v.only.IsVariable }
	isOpen := func(v *watcher) bool { return v.only == nil }
	if slices.ContainsFunc(t.watchers, hasVariable) && slices.ContainsFunc(t.watchers, isOpen) {
		t.looksAtChosen(math.Inf(1), Selection{}) // see watcher.isConcerned
	}
}

// declareSeen gives the engine its hints, once the ranges of the templates are known.
func (c *compiler) declareSeen() {
	w := c.world
	if len(c.services.sights) > 0 {
		return // the ranges of its entities are not known
	}
	// leastMetres tells a look at the platform's own position from none.
	const leastMetres = 1e-3
	within := make([]float64, len(w.templates))
	for _, by := range w.templates {
		by.noteWatching()
		for _, l := range by.sights {
			kinds, metres := l.kinds(), w.rangeFor(min(l.metres, by.looks.value))
			for i, t := range w.templates {
				if kinds&t.kind.Set() != 0 {
					within[i] = max(within[i], metres, leastMetres)
				}
			}
		}
	}
	for i, t := range w.templates {
		t.kind.ExpectSeenWithin(within[i])
	}
}
