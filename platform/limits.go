package platform

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// defaultLookahead is how late platforms see each other, unless a part needs less.
const defaultLookahead = 100 * sim.Millisecond

// anyDistance is more than that between any two positions, in metres.
const anyDistance = 1e12

// derived is a limit of the engine, with what has set it.
type derived struct {
	value float64
	by    string
}

func (d *derived) raise(value float64, by string) {
	if value > d.value {
		*d = derived{value, by}
	}
}

func (d derived) text(unit string) string {
	return fmt.Sprintf("%.6g %s, set by %s", d.value, unit, d.by)
}

// leastDelay is the shortest of some delays, with the part that has it. It is zero if there is none.
type leastDelay struct {
	value sim.Duration
	by    string
}

func (l *leastDelay) lower(d sim.Duration, by string) {
	if d > 0 && (l.value == 0 || d < l.value) {
		*l = leastDelay{d, by}
	}
}

func (l leastDelay) isBelow(d sim.Duration) bool { return l.value > 0 && l.value < d }

// Moves declares the highest speed at which the part moves its platform, in m/s.
func (s *Slot) Moves(speed float64) {
	s.moves, s.template.moves = true, true
	s.world.speed.raise(speed, s.at.Path())
}

// Looks declares how far the part looks with Platform.Near and Platform.See, in metres. Infinity
// stands for the whole space, and makes every region hold a copy of every platform.
func (s *Slot) Looks(radius float64) {
	if w := s.world; radius > w.everywhere && !math.IsInf(radius, 1) && w.space.Spec().Kind == sim.Torus {
		s.Errorf("make the space larger or the range smaller", "a range of %g m is more than half of the torus", radius)
	}
	s.template.looks.raise(radius, s.at.Path())
}

// Spawns declares how far from its platform the part spawns others, in metres. Infinity stands for
// the whole space.
func (s *Slot) Spawns(radius float64) {
	s.world.spawnRadius.raise(min(radius, anyDistance), s.at.Path())
}

// Delays declares that the part needs a lookahead of at most d, which must be above 0: it sends
// events with that delay, or needs the answer to a claim within twice that.
func (s *Slot) Delays(d sim.Duration) {
	s.world.allowed.lower(d, s.at.Path())
	s.Transmits(d)
}

// Transmits declares that the part sends events with a delay of d or more, which must be above 0.
// Unlike Delays it lets the scenario set a longer lookahead, so its events may arrive before their
// sender can be seen.
func (s *Slot) Transmits(d sim.Duration) { s.world.fastest.lower(d, s.at.Path()) }

// Lookahead returns how late platforms see each other. It is also the least delay of an effect on
// another platform, but see Slot.Transmits. It is known once the run has started.
func (w *World) Lookahead() sim.Duration { return w.lookahead }

// farthest returns the longest range that a space allows or needs.
func farthest(space sim.Space) float64 {
	if space.Kind == sim.Earth {
		return 4 * spatial.EarthRadius
	}
	longest := anyDistance
	low, high := space.Bounds.Min, space.Bounds.Max
	for i, size := range []float64{high.X - low.X, high.Y - low.Y, high.Z - low.Z} {
		if space.Kind == sim.Torus && space.Periodic[i] && i < space.Dims {
			longest = min(longest, size/2)
		}
	}
	return longest
}

func (w *World) deriveLookahead() {
	by := "default"
	if w.lookahead = defaultLookahead; len(w.templates) == 0 && w.fastest.value > 0 {
		w.lookahead, by = w.fastest.value, w.fastest.by // nobody sees anybody
	} else if w.fastest.isBelow(defaultLookahead) {
		w.lookahead, by = w.fastest.value, w.fastest.by
		longest := w.allowed
		if longest.lower(defaultLookahead, ""); longest.value > w.lookahead {
			by += fmt.Sprintf("; with \"lookahead: %v\" only messages are that fast, which can run better in parallel", longest.value)
		}
	}
	if node := w.doc.Section("lookahead"); node.Exists() {
		if e := w.fixed(node, script.Want{Type: secondsType()}); e.OK() {
			switch d := sim.FromSeconds(e.Number(nil)); {
			case d <= 0 || d > 365*24*sim.Hour:
				node.Errorf("expected 1 ns to a year", "%v is out of range", d)
			case w.allowed.isBelow(d):
				node.Errorf("shorten it, or make that part slower", "%v is more than the %v that %s allows", d, w.allowed.value, w.allowed.by)
			default:
				w.lookahead, by = d, "the key lookahead"
			}
		}
	}
	w.doc.Note("lookahead: %v, set by %s", w.lookahead, by)
	if w.fastest.lower(w.lookahead, by); w.fastest.isBelow(w.lookahead) {
		w.doc.Note("fastest message: %v, set by %s", w.fastest.value, w.fastest.by)
	}
}

// setLimits derives the limits of the engine from the parts and rules.
func (w *World) setLimits() {
	w.deriveLookahead()
	w.joinWatchers(w.speed.value)
	// The margin allows for rounding. A speed of 0 would tell the engine that positions may jump.
	const margin, leastSpeed = 1 + 1e-6, 1e-6
	limits := sim.Limits{Lookahead: w.lookahead, Speed: max(w.speed.value*margin, leastSpeed), SpawnRadius: fp.Unfused(w.spawnRadius.value * margin)}
	if w.boarding != nil { // a passenger catches up, and may spawn before it has published a jump
		limits.Speed += fp.Unfused(w.closingSpeed() * margin)
		limits.SpawnRadius += fp.Unfused(limits.Speed * w.lookahead.Seconds())
	}
	if w.fastest.isBelow(w.lookahead) {
		limits.Lookahead, limits.Visibility = w.fastest.value, w.lookahead
		for _, claim := range w.claims {
			claim.SetDelay(w.lookahead)
		}
	}
	if w.speed.by != "" {
		w.doc.Note("speed: %s", w.speed.text("m/s"))
	}
	if w.spawnRadius.value == anyDistance {
		w.doc.Note("spawn radius: the whole space, set by %s", w.spawnRadius.by)
	} else if w.spawnRadius.by != "" {
		w.doc.Note("spawn radius: %s", w.spawnRadius.text("m"))
	}
	for _, t := range w.templates {
		for _, g := range t.glances {
			t.looks.raise(g.value, g.by)
		}
		reach := min(t.looks.value, w.everywhere)
		t.kind.SetRange(reach)
		// Only a range that stays in its region can be longer than that of the model at no cost.
		if t.moves || t.spawned {
			limits.Range = max(limits.Range, reach)
		}
		if reach == w.everywhere {
			w.doc.Note("range of %s: the whole space, set by %s", t.name, t.looks.by)
		} else if reach > 0 {
			w.doc.Note("range of %s: %s", t.name, t.looks.text("m"))
		}
	}
	w.builder.SetLimits(limits)
	if !w.conservative {
		w.builder.AllowSpeculation()
	}
}
