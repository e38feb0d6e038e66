package margins

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Shares estimates which share of the scenario's entities each of so many regions would hold, with
// its ghosts, if they were evenly spread and all published. spawned is the largest such share of a
// kind that is known to be spawned. Both are 0 if nobody looks.
func Shares(p *sim.Program, regions int) (listed, spawned float64) {
	side := sideOf(p)
	if side == 0 || p.LongestRange() == 0 {
		return 0, 0
	}
	m := ofWidth(p, regions, side/math.Sqrt(float64(regions)), 0)
	share := func(kind int, sight float64) float64 {
		within := m.seenWithin(Entity{Kind: uint16(kind)})
		if within == 0 {
			return 1 / float64(regions)
		}
		along := min((m.width+2*(min(sight, within)+m.extra))/side, 1)
		return along * along
	}
	counts := countKinds(p)
	// Many watchers make all regions wide.
	common := m.UsualSight
	if m.reach != nil {
		common = max(common, min(m.commonReach(counts), p.LongestRange()))
	}
	for kind, count := range counts {
		listed += fp.Unfused(share(kind, m.UsualSight) * float64(count))
		if near, distant, _ := p.Parents(uint16(kind)); near|distant != 0 {
			spawned = max(spawned, share(kind, common))
		}
	}
	return listed / float64(len(p.EntityKind)), spawned
}

// sideOf returns the side of a square that the scenario's entities would fill. It is 0 if they have
// yet to spread.
func sideOf(p *sim.Program) float64 {
	space, err := spatial.New(p.Space)
	if err != nil || len(p.EntityPos) == 0 {
		return 0
	}
	// The root of the mean squared distance between two points of a square is its side over √3.
	const pairs = 256
	r, squares := sim.NewRand(0, 0), 0.0
	some := func() sim.Vec { return p.EntityPos[r.IntN(int64(len(p.EntityPos)))] }
	for range pairs {
		d := space.Distance(some(), some())
		squares += fp.Unfused(d * d)
	}
	return math.Sqrt(3 * squares / pairs)
}

func countKinds(p *sim.Program) []int {
	counts := make([]int, len(p.Kinds))
	for _, kind := range p.EntityKind {
		counts[kind]++
	}
	return counts
}

// Cause names all that adds much to the margins.
func (m *Margins) Cause() string {
	l := m.prog.Limits
	if l.Speed <= 0 {
		return "the model declares no Limits.Speed"
	}
	var causes []string
	add := func(applies bool, format string, args ...any) {
		if applies {
			causes = append(causes, fmt.Sprintf(format, args...))
		}
	}
	much := m.Usual / 8
	add(m.UsualSight > much, "%s is %.6g m", m.rangeName(m.UsualSight), m.UsualSight)
	add(16*m.Aged() > much, "all margins grow with the top speed times the lookahead")
	spawns := !m.SpawnsAway && 2*l.SpawnRadius > much
	add(spawns, "entities may be spawned far from their parents")
	add(!spawns && 2*(m.Hop-m.Aged()) > much, "entities may jump %.6g m", m.Hop)
	for kind, metres := range m.reach {
		name := m.prog.Kinds[kind].Name
		switch {
		case metres <= max(m.UsualSight, m.width/2) || !slices.Contains(m.sight, metres):
		case math.IsInf(metres, 1):
			add(true, "%s spawns entities far away that look around", name)
		case metres == m.prog.Range(uint16(kind)):
			add(true, "the range of %s is %.6g m", name, metres)
		}
	}
	add(len(causes) == 0, "the regions are small")
	return strings.Join(causes, "; ")
}

func (m *Margins) rangeName(metres float64) string {
	for kind, k := range m.prog.Kinds {
		if !k.Tiles && m.prog.Range(uint16(kind)) == metres {
			return "the range of " + k.Name
		}
	}
	return "the range"
}
