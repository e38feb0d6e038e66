package platform

import (
	"math"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// survey completes the prospect of every template, once, if a part asks for one. It is unrelated to
// the editor's survey.
type survey struct {
	world    *World
	roster   *roster
	services *template
	// inheritances pass prospects on to the templates that are spawned.
	inheritances []func()
	once         sync.Once
	// usesTerrain is set if the altitudes depend on where the platforms start.
	usesTerrain bool
}

// prospect is what the scenario says before the run about the platforms of a template. It is only
// for checks, and leaves out what scripts compute and what comes from outside.
type prospect struct {
	// altitudes holds the least and the greatest altitude, or is nil if none is known.
	altitudes []float64
	// mayClimb is set if an altitude is not known before the run.
	mayClimb bool
	// sides and groups have a bit for each side and group that a platform starts with.
	sides, groups uint32
	// beside holds the templates that it spawns where it is.
	beside []*template
	// usesPosition is set if a script depends on where its platform is.
	usesPosition bool
	// parentNames holds each use of the name parent.
	parentNames []*script.Expr
	// usesPositionOfParent is set if one of those uses stands for a position.
	usesPositionOfParent bool
}

func (p *prospect) addAltitudes(altitudes ...float64) {
	const unbounded = 1e9 // the limit of a mover's altitude, in metres
	for _, z := range altitudes {
		if math.IsNaN(z) || math.Abs(z) >= unbounded {
			p.mayClimb = true
			continue
		}
		if p.altitudes == nil {
			p.altitudes = []float64{z, z}
		}
		p.altitudes[0] = min(p.altitudes[0], z)
		p.altitudes[1] = max(p.altitudes[1], z)
	}
}

// sendTo notes the altitudes of a length, position or route to which a script sends platforms.
func (t *template) sendTo(e *script.Expr) {
	switch {
	case e == nil || t.compiler.scripts.Guard == script.Unreachable:
	case e.Const && e.Type.Kind == script.Position:
		t.prospect.addAltitudes(e.Vec(nil).Z)
	case e.Const && e.Type == script.HandleOf(routeName):
		for _, at := range t.world.Points(Route(e.Handle(nil))) {
			t.prospect.addAltitudes(at.Z)
		}
	case e.Type.Kind == script.Number || e.Type.Kind == script.Position:
		t.prospect.addAltitudes(e.Range())
	}
}

// Climbs declares altitudes, in metres, to which the part takes its platform.
func (s *Slot) Climbs(altitudes ...float64) { s.template.prospect.addAltitudes(altitudes...) }

// Climbs is Slot.Climbs for an argument that is an altitude, a position or a route.
func (u Use) Climbs(s *Slot, argument string) { s.template.sendTo(u.values[argument]) }

// Meets calls f at the end of setup for each template whose platforms, in their initial state, the
// selection may choose. least and most bound the difference, in metres, between the known altitudes
// of that template and of the part's own template.
func (s *Slot) Meets(whom Selection, f func(other Template, least, most float64)) {
	c := s.compiler
	w := c.world
	own := &s.template.prospect
	c.deferred.last = append(c.deferred.last, func() {
		c.survey.once.Do(c.survey.complete)
		for _, t := range w.templates {
			switch a, b := own.altitudes, t.prospect.altitudes; {
			case !w.Includes(whom, t.handle) || !c.survey.mayChoose(whom, own, &t.prospect) ||
				(t == s.template && s.Single()):
			case a == nil || b == nil:
				f(t.handle, 0, 0)
			default:
				f(t.handle, max(a[0]-b[1], b[0]-a[1], 0), max(a[1]-b[0], b[1]-a[0]))
			}
		}
	})
}

// MeetsOnGround calls f at the end of setup if the part's platforms stay at altitude 0, and so do
// those of a template that the selection includes. areAll says whether that holds for every such
// template.
func (s *Slot) MeetsOnGround(whom Selection, f func(areAll bool)) {
	c := s.compiler
	c.deferred.last = append(c.deferred.last, func() {
		c.survey.once.Do(c.survey.complete)
		targets := slices.DeleteFunc(slices.Clone(c.world.templates), func(t *template) bool {
			return !c.world.Includes(whom, t.handle) || (t == s.template && s.Single())
		})
		mayRise := func(t *template) bool { return !t.staysOnGround() }
		if s.template.staysOnGround() && slices.ContainsFunc(targets, (*template).staysOnGround) {
			f(!slices.ContainsFunc(targets, mayRise))
		}
	})
}

// staysOnGround reports whether the template's platforms are certain to keep the altitude 0.
func (t *template) staysOnGround() bool {
	// Only these movers declare all their altitudes.
	isUnknownMover := func(s *Slot) bool {
		return s.part.Role == MoverRole && s.part.Name != "mover" && s.part.Name != "drifter"
	}
	return slices.Equal(t.prospect.altitudes, []float64{0, 0}) && !t.prospect.mayClimb &&
		t.accepts == nil && t.ride.template == nil && !slices.ContainsFunc(t.slots, isUnknownMover)
}

// mayChoose is Platform.Matches for the sides and groups of two templates.
func (sv *survey) mayChoose(s Selection, own, other *prospect) bool {
	for from, row := range sv.world.sides.initial {
		for to, relation := range row {
			if own.sides>>from&1 != 0 && other.sides>>to&1 != 0 &&
				(s.selection == nil ||
					(s.admits(uint32(to), other.groups) &&
						(s.relations == 0 || s.relations>>relation&1 != 0))) {
				return true
			}
		}
	}
	return false
}

// complete completes the prospects with starts, tracks and what spawned platforms inherit.
func (sv *survey) complete() {
	altitude := func(at sim.Vec) float64 { return at.Z }
	for _, s := range sv.services.slots {
		if terrain, ok := s.provided.(Terrain); ok && sv.world.earth {
			sv.usesTerrain = true
			altitude = func(at sim.Vec) float64 { return max(at.Z, terrain.Height(at)) }
		}
	}
	for _, b := range sv.roster.batches {
		p := &b.template.prospect
		for i, at := range b.positions {
			p.addAltitudes(altitude(at))
			p.sides |= 1 << b.publicOf(i).Side
			p.groups |= b.publicOf(i).Groups
		}
		for _, track := range b.tracks {
			for _, report := range track.Reports {
				p.addAltitudes(altitude(report.Position))
			}
		}
	}
	for range sv.world.templates { // each round reaches one more generation
		for _, inherit := range sv.inheritances {
			inherit()
		}
	}
}

// spawnedBy notes that a script of another template spawns t at a position.
func (t *template) spawnedBy(parent *template, at *script.Expr) {
	c := t.compiler
	p := &t.prospect
	t.sendTo(at)
	if c.scripts.Guard == script.Unreachable {
		return
	}
	if c.ownPositions[at] {
		parent.prospect.beside = append(parent.prospect.beside, t)
	}
	c.survey.inheritances = append(c.survey.inheritances, func() {
		sides := parent.prospect.sides
		if t.public.Side != 0 && sides != 0 {
			sides = 1 << t.public.Side
		}
		p.sides |= sides
		p.groups |= t.public.Groups | parent.prospect.groups
		if c.ownPositions[at] {
			p.addAltitudes(parent.prospect.altitudes...)
		}
	})
}
