package platform

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Moves declares the highest speed at which the part moves its platform, in m/s.
func (s *Slot) Moves(speed float64) {
	s.moves, s.template.moves = true, true
	s.compiler.limits.speed.raise(speed, s.at.Path())
}

// Looks declares how far the part looks with Platform.Near and Platform.See, in metres. Infinity
// stands for the whole space, and makes every region hold a copy of every platform.
func (s *Slot) Looks(radius float64) {
	s.template.looks.raise(radius, s.at.Path())
	s.template.looksAtChosen(math.Inf(1), Selection{}) // See has the whole range of the template
}

// LooksAt is Looks for a part that calls only Platform.Near and Platform.SeeNear, with these
// selections. Regions need no copies of other platforms for it. If it looks at others after all, the
// results are the same, but the run may have to roll back once.
func (s *Slot) LooksAt(radius float64, whom ...Selection) {
	s.template.looks.raise(radius, s.at.Path())
	for _, chosen := range whom {
		s.template.looksAtChosen(radius, chosen)
	}
}

// Hides declares that the part calls Platform.Hide. Conditions on other platforms then stay exact
// while its platform is dormant, for which they need the whole space as their range.
func (s *Slot) Hides() { s.template.hides = true }

// Spawns declares how far from its platform the part spawns others, in metres. Infinity stands for
// the whole space.
func (s *Slot) Spawns(radius float64) {
	s.compiler.limits.spawnsWithin(s.template, min(radius, anyDistance), s.at.Path())
	if !math.IsInf(radius, 1) {
		s.spawnsBeside()
	}
}

// Delays declares that the part needs a lookahead of at most d, because the part sends events with
// delay d or needs the answer to a claim within 2*d. d must be above 0.
func (s *Slot) Delays(d sim.Duration) {
	s.compiler.limits.allowed.lower(d, s.at.Path())
	s.Transmits(d)
}

// Transmits declares that the part sends events with a delay of d or more, which must be above 0
// unless the lookahead is 0. Unlike Delays it lets the scenario set a longer lookahead, so its events
// may arrive before their sender can be seen.
func (s *Slot) Transmits(d sim.Duration) { s.compiler.limits.fastest.lower(d, s.at.Path()) }

// SendsAnywhere replaces About.Sends, for settings with which the part reaches platforms that it does
// not see.
func (s *Slot) SendsAnywhere() { s.compiler.limits.sends = SendsAnywhere }

// SendsWithin widens SendsInSight: the part also sends to entities of the scenario that are at most
// so many metres away. See sim.Builder.ExpectNearbySends.
func (s *Slot) SendsWithin(metres float64) {
	s.compiler.limits.nearby = max(s.compiler.limits.nearby, min(metres, anyDistance))
}

// NeedsLookahead declares that the part cannot work with lookahead 0.
func (s *Slot) NeedsLookahead() {
	if s.compiler.world.instant {
		s.Errorf(`set a short one, such as "lookahead: 1 ms"`,
			"the part %s counts its steps in lookaheads, so the lookahead cannot be 0", s.part.Name)
	}
}

// HasRunToItself reports whether nothing but this service gives the run's time a meaning: the
// scenario has no end, no warm-up, no templates, and no other services but terrain.
func (s *Slot) HasRunToItself() bool {
	c := s.compiler
	mayAct := func(other *Slot) bool { return other != s && other.part.Role != TerrainRole }
	return !c.hasEnd && c.doc.WarmUp() == 0 && len(c.world.templates) == 0 &&
		!slices.ContainsFunc(c.services.slots, mayAct)
}
