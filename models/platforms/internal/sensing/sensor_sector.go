package sensing

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// edgeWidth, in metres, keeps what moves along an edge of a sector inside, whatever the rounding.
const edgeWidth = 1e-6

// edges returns how far another platform is at a time from the lines through the two edges of the
// sector, in metres that are positive on the side of the sector.
func (s *sensor) edges(p *platform.Platform, state *sensorState, other *sim.Motion, t sim.Time) [2]float64 {
	w := p.World()
	from, to := w.Space().Position(p.Motion(), t), w.Space().Position(*other, t)
	to.Z = from.Z
	off, distance := w.Bearing(from, to)-state.Direction, w.Space().Distance(from, to)
	if s.Relative {
		off -= s.course(p, t)
	}
	half := fp.Unfused(s.Sector / 2)
	return [2]float64{
		fp.Unfused(distance*fp.Sin((half+off)*(math.Pi/180))) + edgeWidth,
		fp.Unfused(distance*fp.Sin((half-off)*(math.Pi/180))) + edgeWidth}
}

func (s *sensor) inSector(edges [2]float64) bool {
	if s.Sector > 180 {
		return edges[0] >= 0 || edges[1] >= 0
	}
	return edges[0] >= 0 && edges[1] >= 0
}

// keepFacing keeps the sector from turning north when the platform stops.
func (s *sensor) keepFacing() {
	s.facing = platform.DefineState[sim.Motion](s.slot)
	s.slot.OnChange(func(p *platform.Platform) {
		last := s.facing.Of(p)
		if kinematics.HasCourse(p) {
			*last = p.Motion()
		} else {
			last.Stop = min(last.Stop, p.Now())
		}
	})
}

// course returns the direction in which the platform faces at a time, if it keeps its motion.
func (s *sensor) course(p *platform.Platform, t sim.Time) float64 {
	if kinematics.HasCourse(p) {
		return p.World().Course(p.Motion(), t)
	}
	return p.World().Course(*s.facing.Of(p), p.Now())
}
