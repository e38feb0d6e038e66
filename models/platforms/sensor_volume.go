package platforms

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// volumeRings and volumeRays are the steps of a volume outwards and, on terrain, across its sector.
const volumeRings, volumeRays = 16, 48

// volume returns the function that computes the space within a reach that the sensor covers. The
// space ends at the greatest altitude that the sensor or one of its targets is known to have.
func (s *sensor) volume(p *platform.Platform, cover platform.Figure, reach float64) func() *annex.Volume {
	w, own, bearing := p.World(), p.Position(), cover.Bearing
	if cover.Relative {
		bearing += w.Course(p.Motion(), p.Now())
	}
	return func() *annex.Volume {
		span := func(ground float64) (floor, ceiling float64) { return s.altitudesSeen(w, own, ground, reach) }
		far := outermost(min(s.sight.groundReach(reach), math.Pi*spatial.EarthRadius), 16, func(ground float64) bool {
			floor, ceiling := span(ground)
			return floor < ceiling
		})
		if far == 0 {
			return nil
		}
		v := &annex.Volume{Bearing: bearing, Angle: s.Sector, Floors: [][]float32{nil}}
		for i := range volumeRings + 1 {
			// The rings are closer at the rim, where a dome is steep.
			ground := far * fp.Sin(math.Pi/2*float64(i)/volumeRings)
			floor, ceiling := span(ground)
			v.Distances, v.Ceilings = append(v.Distances, float32(ground)), append(v.Ceilings, float32(ceiling))
			v.Floors[0] = append(v.Floors[0], float32(min(floor, ceiling)))
		}
		if s.sight.terrain != nil {
			v.Floors = s.shadowedFloors(w, own, v)
		}
		return v
	}
}

// altitudesSeen returns the least and the greatest altitude that the sensor sees at a distance over
// the ground, without terrain. The first is no less than the second if it sees none.
func (s *sensor) altitudesSeen(w *platform.World, own sim.Vec, ground, reach float64) (floor, ceiling float64) {
	to, open, nearest := w.Ahead(own, 0, ground), s.sight, own.Z
	if open.terrain = nil; w.Slant() {
		nearest = fp.Unfused((spatial.EarthRadius+own.Z)*fp.Cos(ground/spatial.EarthRadius)) - spatial.EarthRadius
	}
	antenna, bottom, top := s.sight.raised(own, s.Height), min(own.Z, 0), max(own.Z, s.highest)
	ceiling = boundary(bottom, top, 20, func(z float64) bool {
		to.Z = z
		m := s.margins(w, own, to, reach+edgeWidth)
		return (m[0] >= 0 || z < nearest) && m[2] >= 0
	})
	floor = boundary(top, bottom, 20, func(z float64) bool {
		to.Z = z
		m := s.margins(w, own, to, reach+edgeWidth)
		return (m[0] >= 0 || z > nearest) && m[1] >= 0 && open.clear(antenna, open.raised(to, s.TargetHeight), ground)
	})
	return floor, ceiling
}

// shadowedFloors returns the floors of a volume along each ray, raised out of the terrain and its
// shadows.
func (s *sensor) shadowedFloors(w *platform.World, own sim.Vec, v *annex.Volume) (floors [][]float32) {
	antenna, terrain := s.sight.raised(own, s.Height), s.sight.terrain
	for ray := range volumeRays + 1 {
		row := make([]float32, len(v.Distances))
		for i, ground := range v.Distances {
			to := w.Ahead(own, v.Bearing+fp.Unfused(v.Angle*(float64(ray)/volumeRays-0.5)), float64(ground))
			sees := func(z float64) bool { return terrain.Clear(antenna, sim.Vec{X: to.X, Y: to.Y, Z: z + s.TargetHeight}) }
			floor, ceiling := max(float64(v.Floors[0][i]), terrain.Height(to)), float64(v.Ceilings[i])
			if floor < ceiling && !sees(floor) {
				floor = boundary(ceiling, floor, 7, sees)
			}
			row[i] = float32(min(floor, ceiling))
		}
		floors = append(floors, row)
	}
	return floors
}
