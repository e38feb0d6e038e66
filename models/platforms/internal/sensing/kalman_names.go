package sensing

import (
	"math"

	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file declares what rules can read of a Kalman tracker, and its commands.

// trackFacts holds the properties of a Kalman track other than its estimate.
type trackFacts struct {
	Number    int               `param:"number" drift:"none" doc:"the track number, counted from 1 in order of confirmation"`
	Hits      int               `param:"hits" drift:"none" doc:"the number of plots that it has received"`
	Began     sim.Time          `param:"began" drift:"none" doc:"the time of the first plot"`
	Time      sim.Time          `param:"time" drift:"none" doc:"the time of the last plot"`
	Side      platform.Side     `param:"side" drift:"none" doc:"unknown until a rule calls identify"`
	Template  platform.Template `param:"template" drift:"none" doc:"unknown until a rule calls identify"`
	Truth     sim.EntityID      `param:"truth" drift:"none" doc:"for scoring: the platform that caused its last plot, or nobody if that was a false alarm"`
	TrueError float64           `param:"true_error" drift:"none" unit:"m" doc:"for scoring: its distance from the true position after that plot, ignoring altitude"`
	TrueNEES  float64           `param:"true_nees" drift:"none" doc:"for scoring: its normalised squared error of position and velocity (NEES) after that plot; the mean is 4 if the filter is consistent"`
}

// plotTrack is a Kalman track as rules see it. Unknown values are NaN.
type plotTrack struct {
	trackFacts
	Position      sim.Vec           `param:"position" drift:"position" doc:"its predicted current position, at the altitude of the last plot"`
	Distance      float64           `param:"distance" drift:"distance" unit:"m" doc:"the distance to that position"`
	Bearing       float64           `param:"bearing" drift:"bearing" unit:"deg" doc:"the direction to that position"`
	Speed         float64           `param:"speed" drift:"speed" unit:"m/s" doc:"its ground speed; unknown until it has plots from two different times"`
	Course        float64           `param:"course" drift:"course" unit:"deg" doc:"its course; unknown while the speed is unknown"`
	PositionError float64           `param:"position_error" unit:"m" doc:"the root mean square position error, according to its own covariance"`
	VelocityError float64           `param:"velocity_error" unit:"m/s" doc:"the root mean square velocity error, if the velocity is known"`
	Relation      platform.Relation `param:"relation" drift:"none" doc:"how this platform's side regards the track's side"`
}

type trackNumber struct {
	Number int `param:"number"`
}

// shown returns a track as it is now. For nil, it returns the record that stands for no track.
func (k *kalman) shown(p *platform.Platform, t *filteredTrack) plotTrack {
	unknown := math.NaN()
	it := plotTrack{
		trackFacts:    trackFacts{TrueError: unknown, TrueNEES: unknown},
		Position:      sim.Vec{X: unknown, Y: unknown, Z: unknown},
		Distance:      math.Inf(1),
		Bearing:       unknown,
		Speed:         unknown,
		Course:        unknown,
		PositionError: unknown,
		VelocityError: unknown,
	}
	if t == nil {
		return it
	}
	e, own := t.Estimate, p.Position()
	e.predict(&k.Geometry, p.Now(), k.ProcessNoise)
	it.trackFacts = t.Facts
	it.Position = e.Position
	it.PositionError = math.Sqrt(e.PP.trace())
	it.Distance = k.World.Range(own, e.Position)
	it.Bearing = k.World.Bearing(own, e.Position)
	if it.Time > it.Began {
		it.Speed = e.Velocity.Length()
		it.Course = math.Mod(kinematics.VectorCourse(e.Velocity)+360, 360)
		it.VelocityError = math.Sqrt(e.VV.trace())
	}
	if it.Side != 0 {
		it.Relation = p.Relation(it.Side)
	}
	return it
}

func (k *kalman) list(p *platform.Platform) (list []plotTrack) {
	for _, t := range k.state.Of(p).Tracks {
		if t.Facts.Number > 0 {
			list = append(list, k.shown(p, &t))
		}
	}
	return list
}

func (k *kalman) closest(p *platform.Platform) plotTrack {
	best := k.shown(p, nil)
	for t := range k.nearTracks(p) {
		if now := k.shown(p, t); now.Distance < best.Distance {
			best = now
		}
	}
	return best
}

// nextNearer returns when another track may be the nearest.
func (k *kalman) nextNearer(p *platform.Platform) sim.Time {
	motions := func(yield func(int, sim.Motion) bool) {
		tracks := k.state.Of(p).Tracks
		for i := range tracks {
			e, number := &tracks[i].Estimate, tracks[i].Facts.Number
			if number > 0 && !yield(number, k.WithVelocity(e.Position, e.Velocity, e.Time)) {
				return
			}
		}
	}
	return p.NextNearer(motions, func() int { return k.closest(p).Number })
}

func (k *kalman) declareNames() {
	type identity struct {
		trackNumber
		Side     platform.Side     `param:"side" optional:"yes"`
		Template platform.Template `param:"template" optional:"yes"`
	}
	const ifNone = "; if there is none, its number is 0, its distance is inf, and the rest is unknown"
	platform.Attribute(k.slot, "count", "", "the number of confirmed tracks", k.count)
	platform.Attribute(k.slot, "tracks", "", "its confirmed tracks, oldest first", k.list).Follows(nil).Length(k.count)
	platform.Attribute(k.slot, "nearest", "", "the nearest confirmed track"+ifNone, k.closest).Follows(k.nextNearer)
	platform.Function(k.slot, "track", "",
		"the track with the given number"+ifNone, func(p *platform.Platform, a trackNumber) plotTrack {
			return k.shown(p, k.find(p, a.Number))
		}).Follows(nil)
	platform.Command(k.slot, "drop",
		"drops the track with the given number, if there is one", func(p *platform.Platform, a trackNumber) {
			k.dropNumber(p, a.Number)
		})
	platform.Command(k.slot, "identify",
		"sets the presumed side and template of a track; an omitted value becomes unknown", func(p *platform.Platform, a identity) {
			if t := k.find(p, a.Number); t != nil {
				t.Facts.Side, t.Facts.Template = a.Side, a.Template
			}
		})
	k.slot.Draw(func(p *platform.Platform) (lines []platform.Figure) {
		for _, t := range k.list(p) {
			lines = append(lines, platform.Figure{Layer: "tracks", Points: []sim.Vec{t.Position}, Side: &t.Side})
		}
		return lines
	})
}
