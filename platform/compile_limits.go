package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// engineLimits collects what parts and rules need of the engine, and derives its sim.Limits.
type engineLimits struct {
	*compilation
	speed, spawnRadius derived
	// written is the value of the key lookahead, or 0.
	written sim.Duration
	// zeroForQueues is set if the lookahead is 0 because the scenario has queues and lacks the key.
	zeroForQueues bool
	// allowed is the longest lookahead that the parts allow.
	allowed leastDelay
	// fastest is the least delay of any event for another platform.
	fastest leastDelay
	claims  []*sim.Claim
	// conservative is set if a part or service in the scenario does not allow speculation.
	conservative bool
	// sends is the widest of About.Sends among the parts and services in the scenario.
	sends Sends
	// nearby is the greatest argument of Slot.SendsWithin, in metres.
	nearby float64
}

// defaultLookahead is how late platforms see each other, unless a part needs less or the
// scenario has queues.
const defaultLookahead = 100 * sim.Millisecond

// anyDistance exceeds the distance between any two positions, in metres.
const anyDistance = spatial.AnyDistance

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

// farthest returns the longest range that a space allows or needs.
func farthest(space sim.Space) float64 {
	if space.Kind == sim.Earth {
		return 4 * spatial.EarthRadius
	}
	return anyDistance
}

// readLookahead reads the key before the parts are installed, which need to know whether it is 0.
func (lim *engineLimits) readLookahead() {
	node := lim.doc.Section("lookahead")
	lim.world.usualDelay = defaultLookahead
	if !node.Exists() {
		lim.chooseForQueues()
		return
	}
	e := lim.values.fixed(node, script.Want{Type: secondsType()})
	if !e.OK() {
		return
	}
	d := sim.FromSeconds(e.Number(nil))
	if d < 0 || d > 365*24*sim.Hour {
		node.Errorf("expected 0 to a year", "%v is out of range", d)
		return
	}
	lim.written = d
	lim.world.instant = d == 0
	lim.world.usualDelay = min(d, defaultLookahead)
}

// chooseForQueues gives a scenario with queues lookahead 0, since any other lengthens each visit to
// a queue.
func (lim *engineLimits) chooseForQueues() {
	if lim.firstSlot("resource", "buffer", "dispatcher") == nil {
		return
	}
	lim.zeroForQueues = true
	lim.world.instant = true
	lim.world.usualDelay = 0
}

// firstSlot returns the first part of any template that is one of the named kinds, or nil.
func (lim *engineLimits) firstSlot(kinds ...string) *Slot {
	for _, t := range lim.world.templates {
		for _, s := range t.slots {
			if slices.Contains(kinds, s.part.Name) {
				return s
			}
		}
	}
	return nil
}

func (lim *engineLimits) deriveLookahead() {
	w := lim.world
	by := "default"
	w.lookahead = defaultLookahead
	if len(w.templates) == 0 && lim.fastest.value > 0 {
		w.lookahead, by = lim.fastest.value, lim.fastest.by // nobody sees anybody
	} else if lim.fastest.isBelow(defaultLookahead) {
		w.lookahead, by = lim.fastest.value, lim.fastest.by
		longest := lim.allowed
		longest.lower(defaultLookahead, "")
		if longest.value > w.lookahead {
			by += fmt.Sprintf("; with \"lookahead: %v\" only messages are that fast, which can run better in parallel",
				longest.value)
		}
	}
	if lim.allowed.isBelow(lim.written) {
		lim.doc.Section("lookahead").Errorf("shorten it, or make that part slower",
			"%v is more than the %v that %s allows", lim.written, lim.allowed.value, lim.allowed.by)
	} else if lim.zeroForQueues {
		w.lookahead, by = 0, "default for a scenario with queues"
	} else if lim.written > 0 || w.instant {
		w.lookahead, by = lim.written, "the key lookahead"
	}
	lim.doc.Note("lookahead: %v, set by %s", w.lookahead, by)
	lim.fastest.lower(w.lookahead, by)
	if lim.fastest.isBelow(w.lookahead) {
		lim.doc.Note("fastest message: %v, set by %s", lim.fastest.value, lim.fastest.by)
	}
}

// set gives the engine its limits, once the lookahead and the ranges of watchers are known.
func (lim *engineLimits) set() {
	w := lim.world
	w.topSpeed = lim.speed.value
	w.leastDelay = min(lim.fastest.value, w.lookahead)
	// The margin allows for rounding. A speed of 0 would tell the engine that positions may jump.
	const margin, leastSpeed = 1 + 1e-6, 1e-6
	limits := sim.Limits{
		Lookahead:   w.lookahead,
		Speed:       max(lim.speed.value*margin, leastSpeed),
		SpawnRadius: fp.Unfused(lim.spawnRadius.value * margin),
	}
	if w.boarding != nil { // a passenger catches up, and may spawn before it has published a jump
		limits.Speed += fp.Unfused(w.closingSpeed() * margin)
		limits.SpawnRadius += fp.Unfused(limits.Speed * w.lookahead.Seconds())
	}
	if lim.fastest.isBelow(w.lookahead) {
		limits.Lookahead, limits.Visibility = lim.fastest.value, w.lookahead
		for _, claim := range lim.claims {
			claim.SetDelay(w.lookahead)
		}
	}
	if lim.speed.by != "" {
		lim.doc.Note("speed: %s", lim.speed.text("m/s"))
	}
	if lim.spawnRadius.value == anyDistance {
		lim.doc.Note("spawn radius: the whole space, set by %s", lim.spawnRadius.by)
	} else if lim.spawnRadius.by != "" {
		lim.doc.Note("spawn radius: %s", lim.spawnRadius.text("m"))
	}
	for _, t := range w.templates {
		for _, g := range t.glances {
			t.looks.raise(g.value, g.by)
		}
		reach := w.rangeFor(t.looks.value)
		t.kind.SetRange(reach)
		t.declareParents()
		// The engine narrows this again for all but the regions of a few far-sighted platforms.
		if t.moves || t.spawned {
			limits.Range = max(limits.Range, reach)
		}
		if reach == w.everywhere {
			lim.doc.Note("range of %s: the whole space, set by %s", t.name, t.looks.by)
		} else if reach > 0 {
			lim.doc.Note("range of %s: %s", t.name, t.looks.text("m"))
		}
	}
	lim.builder.SetLimits(limits)
	if w.instant {
		lim.builder.SetSequential()
	}
	if !lim.conservative {
		lim.builder.AllowSpeculation()
	}
}

// allowStops says when stop ends the run. Several regions can stop only at times that they know
// beforehand, and the statistics would cover the time until then. So the run gets one region, unless
// those times are less than a lookahead apart, or the key lookahead asks for a parallel run.
// Roads that end the run themselves, as endsByRoads tells, need such times too.
func (lim *engineLimits) allowStops(endsByRoads bool) {
	const stopsPerRun = 1000
	w := lim.world
	b := lim.builder
	isPrompt := sim.Duration(b.PeekEnd())/stopsPerRun <= w.lookahead
	if !w.instant && (isPrompt || lim.written > 0 || endsByRoads) {
		b.SetStopEvery(max(sim.Duration(b.End())/stopsPerRun, 1))
		return
	}
	b.SetSequential()
	b.SetStopEvery(1)
}

// giveHints tells the engine if platforms send only to those in sight, or if all that look at others
// do nothing else. A wrong hint costs a rollback, so it leaves out the cases that are in doubt.
func (lim *engineLimits) giveHints() {
	w := lim.world
	if lim.sends == SendsAnywhere || w.boarding != nil {
		return
	}
	lim.builder.ExpectNearbySends(lim.nearby)

	isWatched := func(t *template) bool { return t.watchers != nil }
	looksAndActs := func(t *template) bool { return t.looks.value > 0 && t.mayAct() }
	if lim.sends != SendsNothing || slices.ContainsFunc(w.templates, isWatched) || slices.ContainsFunc(w.templates, looksAndActs) {
		return
	}
	for _, t := range w.templates {
		if t.looks.value > 0 {
			t.kind.ExpectWatching()
		}
	}
}

// mayAct reports whether the platforms of a template may affect others after time 0.
func (t *template) mayAct() bool {
	isChild := func(other *template) bool { return slices.Contains(other.parents, t) }
	return t.moves || t.spawned || t.removes || t.mayPublish || slices.ContainsFunc(t.world.templates, isChild)
}

// findUnseen marks the templates whose platforms need not publish: the customers in a pure study of
// queues. In such a study all platforms are at one place, none looks at others, and no other
// program takes part.
func (c *compiler) findUnseen() {
	w := c.world
	isSpatial := func(t *template) bool {
		return t.moves || t.spawnsFar || t.looks.value > 0 || t.watchers != nil
	}
	hasPlaces := c.extent.box != sim.Box{} || c.doc.Section("space").Exists()
	if !w.instant || hasPlaces || c.inputs != nil || w.boarding != nil ||
		slices.ContainsFunc(w.templates, isSpatial) {
		return
	}
	for _, t := range w.templates {
		t.unseen = !t.listed
	}
}

// spawnsWithin notes how far from themselves the platforms of a template spawn others.
func (lim *engineLimits) spawnsWithin(parent *template, metres float64, by string) {
	lim.spawnRadius.raise(metres, by)
	if parent != nil && metres > 0 {
		parent.spawnsFar = true
	}
}

func (t *template) declareParents() {
	var near, distant sim.KindSet
	for _, parent := range t.parents {
		switch {
		case !slices.Contains(t.world.templates, parent):
			return
		case parent.spawnsFar:
			distant |= parent.kind.Set()
		default:
			near |= parent.kind.Set()
		}
	}
	t.kind.SetParents(near, distant)
}
