package margins

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Share estimates the share of the scenario's entities that each of so many regions would hold,
// with its ghosts, if they were evenly spread and all published. It is 0 if nobody looks.
func Share(p *sim.Program, regions int) float64 {
	space, err := spatial.New(p.Space)
	if err != nil || len(p.EntityPos) == 0 || p.LongestRange() == 0 {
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
	side := math.Sqrt(3 * squares / pairs)
	if side == 0 {
		return 0 // they have yet to spread
	}
	m := ofWidth(p, regions, side/math.Sqrt(float64(regions)), 0)
	along := min((m.width+2*m.Usual)/side, 1)
	return along * along
}

// Cause names what adds most to the margins, and how to change that.
func (m *Margins) Cause() string {
	l := m.prog.Limits
	sight := m.UsualSight
	if len(m.wide) > 0 && (m.Usual < m.width/2 || len(m.wide) > m.regions/2) {
		sight = m.widest
	}
	moving := fp.Unfused(18 * m.Aged())
	switch most := max(sight, 2*m.Hop, moving); {
	case l.Speed <= 0:
		return "the model declares no speed: set Limits.Speed"
	case math.IsInf(sight, 1) || most == 2*m.Hop && m.Hop <= l.Hop+l.SpawnRadius && l.SpawnRadius > l.Hop:
		return "entities that look around are spawned far from their parents: let few entities spawn " +
			"them, and in Go name those with Kind.SetParents"
	case most == sight:
		return fmt.Sprintf("%s is %.6g m: shorten it, or give it to fewer entities", m.rangeName(sight), sight)
	case most == moving:
		return fmt.Sprintf("the top speed of %.6g m/s covers %.6g m in a lookahead: lower either",
			l.Speed, m.Aged())
	}
	return fmt.Sprintf("entities may jump %.6g m: let them move steadily", m.Hop)
}

func (m *Margins) rangeName(metres float64) string {
	for kind, k := range m.prog.Kinds {
		if !k.Tiles && m.prog.Range(uint16(kind)) == metres {
			return "the range of " + k.Name
		}
	}
	return "the range"
}
