// Package margins decides how often a run needs cuts, and which regions need a ghost of an entity.
//
// The usual margin allows for what most entities do. A region gets a wider one while it has a
// watcher: an entity that looks farther, or whose children may. A kind gets a narrower one, or no
// ghosts at all, if nobody looks for it that far. Margins are guesses. The engine checks each jump
// and each unusual query against them, and rolls back if they were too narrow. From then on, all
// margins allow for everything that the model declares.
package margins

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Margins belongs to one run, and changes only at its cuts. Lengths are in metres.
type Margins struct {
	// Tolerance is the rounding error allowed in a published position. It follows from the program
	// alone, since it decides what is rejected.
	Tolerance float64
	// Usual is how far from a region an entity can be and still need a ghost there. It is 0 with
	// one region, and otherwise infinite without a speed limit.
	Usual float64
	// UsualSight is the range that Usual allows for.
	UsualSight float64
	// Unchecked is the radius up to which a query needs no check, whatever its kinds.
	Unchecked float64
	// Local is the margin that matters to the shapes of regions: Usual, or that of the kinds that are
	// looked at from nearby.
	Local float64
	// Hop is the longest jump that Usual allows for, and MaxLead the largest lead.
	Hop, MaxLead float64
	// CutEvery is the time between cuts, or Forever if none are needed.
	CutEvery sim.Duration
	// SpawnsAway is set if Hop leaves the spawn radius out.
	SpawnsAway bool
	// Followed holds the kinds of the watchers that must be announced at each cut.
	Followed sim.KindSet

	prog    *sim.Program
	regions int
	pmap    *partition.Map
	// width is the mean side of a region at the start.
	width float64
	// slack is how far an entity can stray from its region before the next cut.
	slack float64
	// extra is what a margin has beyond the range that it allows for.
	extra float64
	// bordered holds Usual and CutEvery while entities are dealt out, and is nil otherwise.
	bordered *bordered
	watchers
	seen
}

type bordered struct {
	usual, local float64
	cutEvery     sim.Duration
}

// dealtCuts is the number of cuts in a run whose entities are dealt out, at which it may undo that.
const dealtCuts = 16

// WithoutSpace returns the margins of a run that has no ghosts.
func WithoutSpace() Margins { return Margins{CutEvery: sim.Forever} }

// New returns the margins for a program with a space, whose scenario's entities must still be
// present. hop is the jump that a rollback has asked for, or 0. SetMap must follow.
func New(
	p *sim.Program, first *partition.Map, hop float64, sheetOf func(sim.EntityID, uint16) int,
) Margins {
	m := ofWidth(p, first.Len(), meanWidth(first), hop)
	if slices.ContainsFunc(m.reach, func(metres float64) bool { return metres > m.UsualSight }) {
		m.standing = make([]Watcher, 0, m.countStanding())
		for i, kind := range p.EntityKind {
			if m.reach[kind] > m.UsualSight {
				m.enter(Watcher{p.EntityPos[i], kind, uint8(sheetOf(sim.EntityID(i+1), kind))})
			}
		}
	}
	m.followed = slices.Clone(m.announced)
	m.listKinds(p)
	return m
}

func ofWidth(p *sim.Program, regions int, width, hop float64) Margins {
	m := Margins{prog: p, regions: regions, width: width}
	m.Tolerance = m.rounding(p.Limits.Range)
	if regions == 1 || p.Limits.Speed <= 0 || hop > 0 {
		m.Widen(hop)
		return m
	}
	m.Hop = p.Limits.Hop + p.Limits.SpawnRadius
	m.SpawnsAway = mayNarrow(p) && p.Limits.SpawnRadius > max(width, m.Aged())
	if m.SpawnsAway {
		m.Hop = p.Limits.Hop + m.Aged()
	}
	if mayNarrow(p) {
		m.seen = expectedSeen(p)
	}
	m.chooseWatchers()
	m.compute()
	return m
}

// mayNarrow reports whether the usual margin may allow for less than the program's Limits. The
// lookahead of local sends and the copies of tiles rely on them, and participants would have to
// wait for a rollback.
func mayNarrow(p *sim.Program) bool {
	return !p.Limits.LocalSends && p.Steps.Every == 0 && !p.Journal.Live() &&
		!slices.ContainsFunc(p.Tiles, hasPlace)
}

// Widen lets all regions allow for everything that the model declares, and for jumps of hop.
func (m *Margins) Widen(hop float64) {
	l := m.prog.Limits
	m.Hop = max(l.Hop+l.SpawnRadius, hop)
	m.UsualSight = m.prog.LongestRange()
	m.SpawnsAway, m.Followed = false, 0
	m.watchers, m.seen = watchers{}, seen{}
	isDealt := m.bordered != nil
	m.bordered = nil
	m.compute()
	m.SetDealt(isDealt)
}

// SetDealt gives every region a ghost of every entity, or returns to the margins of borders. Jumps
// are limited as before, so that those margins still hold.
func (m *Margins) SetDealt(on bool) {
	switch {
	case on && m.bordered == nil:
		m.bordered = &bordered{m.Usual, m.Local, m.CutEvery}
		m.Usual, m.Local = math.Inf(1), math.Inf(1)
		m.CutEvery = max(m.CutEvery, sim.Duration(m.prog.End)/dealtCuts)
	case !on && m.bordered != nil:
		m.Usual, m.Local = m.bordered.usual, m.bordered.local
		m.CutEvery = m.bordered.cutEvery
		m.bordered = nil
	}
}

// BorderedCutEvery returns the value of CutEvery for regions with borders.
func (m *Margins) BorderedCutEvery() sim.Duration {
	if m.bordered != nil {
		return m.bordered.cutEvery
	}
	return m.CutEvery
}

// compute derives the other lengths from UsualSight and Hop.
func (m *Margins) compute() {
	l := m.prog.Limits
	m.sight = slices.Repeat([]float64{m.UsualSight}, m.regions)
	m.Unchecked = min(m.UsualSight, m.KindsSeenWithin(sim.AnyKind))
	m.MaxLead, m.CutEvery = math.Inf(1), sim.Forever
	if m.regions == 1 {
		return
	}
	if l.Speed <= 0 {
		m.slack, m.Usual = math.Inf(1), math.Inf(1)
		m.extra, m.Local = m.Usual, m.Usual
		if p := m.prog; p.Declared().Expected.Division && p.Steps.Every > 0 {
			m.CutEvery = p.Steps.Every.Mul(stepsToShare)
		} else if !allStay(p) {
			m.CutEvery = UsualCutEvery(m.prog)
		}
		return
	}
	local := m.localSight()
	m.slack = max(local/4, m.width/64, 8*m.Aged())
	m.CutEvery = max(sim.FromSeconds(m.slack/l.Speed), 1)
	// Between cuts, both the observer and the observed entity can move by up to slack + MaxLead.
	// The visible state was published one lookahead earlier and is no farther off, since the slack
	// is several times the distance covered in a lookahead. The margin is slightly larger than
	// necessary.
	sight := min(local, l.Range)
	m.MaxLead = m.Hop + m.FreeHop(sight)
	m.extra = 2*m.slack + 2*m.Aged() + fp.Unfused(0.1*m.slack) + fp.Unfused(100*m.rounding(sight)) + 2*m.Hop
	m.Usual, m.Local = m.UsualSight+m.extra, local+m.extra
}

// stepsToShare is the most steps for which the children of entities that divide stay with them.
const stepsToShare = 3

// allStay reports whether the scenario has only entities with seats, and tiles without a place.
func allStay(p *sim.Program) bool {
	d := p.Declared()
	var all, seated uint64
	for _, kind := range d.Entities {
		all += kind.Count
	}
	for _, s := range d.Seats {
		seated += s.Count
	}
	return seated > 0 && seated == all && !slices.ContainsFunc(p.Tiles, hasPlace)
}

func hasPlace(t sim.Tile) bool { return t.Side > 0 }

// UsualCutEvery returns the time between cuts where no speed limit sets it.
func UsualCutEvery(p *sim.Program) sim.Duration {
	if step := p.Steps.Every; step > 0 {
		// An entity that moves a cell in each step stays among the tiles that its region holds.
		return step.Mul(16)
	}
	return max(sim.Duration(p.End)/128, p.Limits.Lookahead, 1)
}

// Aged returns how far an entity can move before its publication becomes visible.
func (m *Margins) Aged() float64 {
	l := &m.prog.Limits
	return fp.Unfused(l.Speed * max(l.Visibility, l.Lookahead).Seconds())
}

func (m *Margins) rounding(sight float64) float64 {
	if m.prog.Space.Kind == sim.Earth {
		return 2
	}
	return fp.Unfused(1e-6 * (sight + m.prog.Limits.Speed))
}

// FreeHop returns the jump that every margin for a range covers, and that a model need not declare.
func (m *Margins) FreeHop(sight float64) float64 {
	return m.Aged() + sight/100 + fp.Unfused(40*m.rounding(sight))
}

func meanWidth(m *partition.Map) float64 {
	sum := 0.0
	for i := range m.Len() {
		x, y := sides(m.Space(), m.DrawBox(i))
		sum += x + y
	}
	return sum / float64(2*m.Len())
}

func sides(s *spatial.Space, b sim.Box) (x, y float64) {
	return s.Distance(b.Min, sim.Vec{X: b.Max.X, Y: b.Min.Y, Z: b.Min.Z}),
		s.Distance(b.Min, sim.Vec{X: b.Min.X, Y: b.Max.Y, Z: b.Min.Z})
}

// Sight returns the range that a region's margin allows for.
func (m *Margins) Sight(region int) float64 { return m.sight[region] }

// Covers reports whether a region has the ghosts for a query.
func (m *Margins) Covers(region int, centre sim.Vec, radius float64, kinds sim.KindSet) bool {
	within := m.KindsSeenWithin(kinds)
	if m.bordered != nil {
		return within > 0
	}
	return radius+max(m.distance(centre, region)-m.slack-m.MaxLead, 0) <= min(m.sight[region], within)
}

// CoversAtHome is Covers for any entity of a kind that has not just been born far from its parent.
// If it returns false, Covers must decide.
func (m *Margins) CoversAtHome(by uint16, radius float64, kinds sim.KindSet) bool {
	if radius > m.UsualSight {
		return false
	}
	// A watcher may wait outside its region, which only the sight of that region allows for.
	return kinds&m.limited == 0 || (m.reach[by] <= m.UsualSight && radius <= m.KindsSeenWithin(kinds))
}

func (m *Margins) distance(p sim.Vec, region int) float64 {
	return m.pmap.Space().BoxDistance(p, m.pmap.Box(region))
}

// fewWide is the number of wide regions up to which trying each is faster than a search.
const fewWide = 16

// AddGhostRegions sets the bits of the regions that need a ghost of an entity at p.
func (m *Margins) AddGhostRegions(e Entity, p sim.Vec, set []uint64) {
	within := m.seenWithin(e)
	if within == 0 {
		return
	}
	add := func(i int) { set[i>>6] |= 1 << (i & 63) }
	if m.regions == 1 || math.IsInf(m.Usual, 1) {
		for i := range m.regions {
			add(i)
		}
		return
	}
	var room [16]int
	for _, i := range m.pmap.Near(p, min(m.UsualSight, within)+m.extra, room[:0]) {
		add(i)
	}
	if within <= m.UsualSight {
		return
	}
	wide := m.wide
	if len(wide) > fewWide && m.widest < 2*m.width {
		wide = m.pmap.Near(p, min(m.widest, within)+m.extra, room[:0])
	}
	for _, i := range wide {
		if m.distance(p, i) <= min(m.sight[i], within)+m.extra {
			add(i)
		}
	}
}
