package platforms

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type kalmanSettings struct {
	Sensors      []string     `optional:"yes" doc:"the sensors that it uses; by default all of its platform that scan"`
	MaxSpeed     float64      `param:"max_speed" unit:"m/s" above:"0 m/s" max:"1e5 m/s" doc:"the highest speed that it expects; a new track's velocity is 0, with half of this as the standard deviation on each axis"`
	ProcessNoise float64      `param:"process_noise" unit:"m2/s3" default:"1 m2/s3" min:"0 m2/s3" max:"1e9 m2/s3" doc:"how fast the variance of a target's velocity grows on each axis; more follows turns, less smooths errors"`
	Gate         float64      `default:"0.999" above:"0" max:"0.999999999999" doc:"the probability that the gate of a track holds its target's plot"`
	Confirm      int          `default:"3" min:"1" max:"64" doc:"the plots that confirm a track"`
	OutOf        int          `param:"out_of" min:"1" max:"64" optional:"yes" doc:"the first scans of a track that must bring those plots; one more than confirm by default"`
	LoseAfter    int          `param:"lose_after" default:"4" min:"1" max:"64" doc:"the scans in a row without a plot that drop a confirmed track"`
	Timeout      sim.Duration `default:"1 min" above:"0 s" doc:"the time after its last plot at which any track is dropped"`
}

// plot is a measured position. Only scoring may read Truth, which is 0 for a false alarm.
type plot struct {
	Position sim.Vec
	Noise    matrix
	Truth    sim.EntityID
}

type filteredTrack struct {
	// Estimate is that after the last plot.
	Estimate estimate
	Facts    trackFacts
	// Misses has a bit for each of the last scans that covered the track, the latest lowest.
	Misses uint64
	// Sensor is the index of the sensor of its last plot, whose scans count even where that sensor
	// is blind. Otherwise a false track beyond the horizon would never miss.
	Sensor int
}

type kalmanState struct {
	// Tracks is in the order of their first plots. A tentative one has the number 0.
	Tracks []filteredTrack
	// Plots holds those of the scan that is running.
	Plots    []plot
	Numbered int
	Expiry   sim.Ref
}

type kalman struct {
	*kalmanSettings
	geometry
	slot                        *platform.Slot
	state                       platform.State[kalmanState]
	confirmed, updated, dropped platform.Signal[plotTrack]
	expiry                      sim.Event[sim.None]
	// gateSize is the quantile of chi-square with two degrees of freedom at Gate.
	gateSize float64
}

func kalmanPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "kalman", Author: author, Version: 1,
		Summary: "keeps tracks from noisy plots and false alarms, and can mistake one target for another",
		Doc: "It sees only the positions that scanning sensors measure. Each track is a Kalman filter of a level motion with a constant velocity. " +
			"A scan's plots go to the tracks in whose gates they are, the nearest pairs first, and confirmed tracks before others. Each other plot starts a tentative track. " +
			"A scan counts as a miss only if its sensor covers the track, or faces it and gave its last plot. Rules see only confirmed tracks. A tracker that stops working drops all tracks.\n\n" +
			"What a track does not know is unknown: known(it.speed) is false, and a table has an empty cell. " +
			"Where a platform is expected, a track stands for its truth.",
		Example: "{is: kalman, max_speed: 300 m/s, process_noise: 10 m2/s3, confirm: 3, out_of: 4}",
	}, installKalman)
}

func installKalman(slot *platform.Slot, set *kalmanSettings) {
	slot.Adjustable("max_speed", "process_noise", "gate", "confirm", "out_of", "lose_after")
	k := &kalman{kalmanSettings: set, geometry: geometryOf(slot.World()), slot: slot, state: platform.DefineState[kalmanState](slot),
		confirmed: platform.DefineSignal[plotTrack](slot, "confirmed", "a track has had enough plots, and has got its number"),
		updated:   platform.DefineSignal[plotTrack](slot, "updated", "a confirmed track has had another plot"),
		dropped:   platform.DefineSignal[plotTrack](slot, "dropped", "a confirmed track has ended"),
		gateSize:  -2 * fp.Log(1-set.Gate)}
	if set.OutOf = cmp.Or(set.OutOf, set.Confirm+1); set.OutOf < set.Confirm {
		slot.Setting("out_of").Errorf("raise it, or lower confirm", "%d scans cannot bring %d plots", set.OutOf, set.Confirm)
	}
	// Its class lets a scan at the instant of the timeout come first.
	k.expiry = platform.DefineEvent(slot, "expiry", sim.State, func(p *platform.Platform, _ sim.None) {
		k.state.Of(p).Expiry = sim.Ref{}
		k.drop(p, func(t *filteredTrack) bool { return t.Facts.Time.Add(k.Timeout) <= p.Now() })
	})
	slot.OnSwitch(func(p *platform.Platform, working bool) { k.drop(p, func(*filteredTrack) bool { return !working }) })
	k.declareNames()
	all, named := platform.FindAll[platform.Sensor](k.slot, platform.SensorRole, "sensors"), k.slot.Setting("sensors")
	var used []*sensor
	for _, provided := range all {
		if s, ok := provided.(*sensor); ok && !s.Follows() && !slices.Contains(used, s) {
			k.listenTo(s, len(used))
			used = append(used, s)
		}
	}
	if len(all) == 0 && !named.Exists() {
		k.slot.Lacks(platform.SensorRole)
	} else if len(used) == 0 && len(all) >= len(k.Sensors) || len(used) < len(all) && named.Exists() {
		named.Errorf("give each a period, as in every: 5 s, and name each once", "%s needs sensors that scan", k.slot)
	}
}

func (k *kalman) listenTo(s *sensor, index int) {
	if period, _ := s.Every.Range(); k.Timeout > 0 && period > k.Timeout.Seconds() {
		k.slot.Setting("timeout").Warnf("give "+k.slot.String()+" a longer timeout", "tracks are dropped between two scans of %s", s.slot)
	}
	add := func(p *platform.Platform, at sim.Vec, truth sim.EntityID) {
		state := k.state.Of(p)
		state.Plots = append(state.Plots, plot{Position: errorsOf(s).unbiased(&k.geometry, p.Position(), at), Truth: truth})
	}
	s.Detected().Listen(k.slot, func(p *platform.Platform, c *platform.Contact) { add(p, c.Position, c.ID) })
	s.falseAlarm.Listen(k.slot, func(p *platform.Platform, a *falseAlarm) { add(p, a.Position, 0) })
	s.scanEnded.Listen(k.slot, func(p *platform.Platform, _ *sim.None) {
		plots := k.state.Of(p).Plots
		if k.state.Of(p).Plots = nil; k.slot.Working(p) {
			k.scan(p, s, index, plots)
		}
	})
}

// scan takes in the plots of one scan.
func (k *kalman) scan(p *platform.Platform, s *sensor, index int, plots []plot) {
	// The sensor's order would tell the true distances, and which plots are false.
	slices.SortStableFunc(plots, func(a, b plot) int {
		return cmp.Or(cmp.Compare(a.Position.X, b.Position.X), cmp.Compare(a.Position.Y, b.Position.Y))
	})
	state, r, spread, widest := k.state.Of(p), errorsOf(s), k.MaxSpeed*k.MaxSpeed/4, 0.0
	for j := range plots {
		at := plots[j].Position
		plots[j].Noise = r.levelled(&k.geometry, p.Position(), at).covariance(k.level(at, p.Position()), r.bearing)
		widest = max(widest, plots[j].Noise.trace())
	}
	predictions, pairs := k.gate(p, r, plots, widest)
	won, used := make([]bool, len(predictions)), make([]bool, len(plots))
	for _, pair := range pairs {
		if t := &state.Tracks[pair.track]; !won[pair.track] && !used[pair.plot] {
			won[pair.track], used[pair.plot], t.Estimate, t.Sensor = true, true, predictions[pair.track], index
			t.Estimate.update(&k.geometry, plots[pair.plot].Position, pair.noise)
			k.hit(p, t, plots[pair.plot].Truth)
		}
	}
	for i, e := range predictions {
		if t := &state.Tracks[i]; !won[i] && (t.Sensor == index && s.faces(p, e.Position) || s.couldSee(p, e.Position)) {
			t.Misses = t.Misses<<1 | 1
		}
	}
	for j, plot := range plots {
		if !used[j] {
			first := estimate{Time: p.Now(), Position: plot.Position, PP: plot.Noise, VV: diagonal(spread, spread)}
			state.Tracks = append(state.Tracks, filteredTrack{Estimate: first, Sensor: index, Facts: trackFacts{Began: p.Now()}})
			k.hit(p, &state.Tracks[len(state.Tracks)-1], plot.Truth)
		}
	}
	k.drop(p, func(t *filteredTrack) bool {
		if t.Facts.Number == 0 {
			return bits.OnesCount64(t.Misses) > k.OutOf-k.Confirm
		}
		return bits.TrailingZeros64(^t.Misses) >= k.LoseAfter
	})
}

// pairing is a plot within the gate of a track. Pairings of less cost are made first.
type pairing struct {
	track, plot int
	cost        float64
	noise       matrix
}

// gate returns the tracks as predicted to now, and their pairings in the order of cost. No plot's
// noise has a greater trace than widest, and the plots are ordered by X.
func (k *kalman) gate(p *platform.Platform, r plotErrors, plots []plot, widest float64) (predictions []estimate, pairs []pairing) {
	for i, t := range k.state.Of(p).Tracks {
		e, handicap := t.Estimate, 0.0
		e.predict(&k.geometry, p.Now(), k.ProcessNoise)
		if predictions = append(predictions, e); t.Facts.Number == 0 {
			handicap = 2 * k.gateSize // confirmed tracks choose first
		}
		expected, better := r.levelled(&k.geometry, p.Position(), e.Position).expected(k.level(e.Position, p.Position()), e.PP)
		radius := math.Sqrt(k.gateSize * (e.PP.trace() + max(widest, expected.trace())))
		near := k.vicinity(e.Position, radius)
		first, end := near.x.among(len(plots), func(j int) float64 { return plots[j].Position.X })
		for j := first; j < end; j++ {
			if near.y.excludes(plots[j].Position.Y) {
				continue
			}
			plot := plots[j]
			if plot.Position.Z = e.Position.Z; better {
				plot.Noise = expected
			}
			// The trace bounds the gate, and spares most pairs the trigonometry of the earth.
			joint := e.PP.plus(1, plot.Noise)
			if d := k.space.Distance(e.Position, plot.Position); d*d > k.gateSize*joint.trace() {
				continue
			}
			if cost := joint.normalised(k.offset(e.Position, plot.Position)); cost <= k.gateSize {
				pairs = append(pairs, pairing{i, j, cost + fp.Unfused(handicap), plot.Noise})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b pairing) int { return cmp.Compare(a.cost, b.cost) })
	return predictions, pairs
}

// hit counts a plot that the estimate has taken in.
func (k *kalman) hit(p *platform.Platform, t *filteredTrack, truth sim.EntityID) {
	t.Facts.Hits, t.Facts.Time, t.Misses = t.Facts.Hits+1, p.Now(), t.Misses<<1
	k.score(p, t, truth)
	switch state := k.state.Of(p); {
	case t.Facts.Number > 0:
		k.updated.Raise(p, k.shown(p, t))
	case t.Facts.Hits >= k.Confirm:
		state.Numbered++
		t.Facts.Number = state.Numbered
		k.confirmed.Raise(p, k.shown(p, t))
	}
}

// score compares a track with the platform behind its last plot. Nothing else reads the truth.
func (k *kalman) score(p *platform.Platform, t *filteredTrack, truth sim.EntityID) {
	e, facts := &t.Estimate, &t.Facts
	facts.Truth, facts.TrueError, facts.TrueNEES = truth, math.NaN(), math.NaN()
	if seen, ok := p.See(truth); ok {
		off := k.level(e.Position, seen.Position)
		actual := estimate{Position: seen.Position, Velocity: groundVelocity(k.world, *seen.Motion, p.Now())}
		actual.shift(&k.geometry, k.level(seen.Position, e.Position))
		facts.TrueError, facts.TrueNEES = fp.Norm(off.X, off.Y), e.nees(off, actual.Velocity.Plus(e.Velocity.Times(-1)))
	}
}

// drop ends some tracks, and makes sure of an event no later than the first timeout of the others.
func (k *kalman) drop(p *platform.Platform, ends func(*filteredTrack) bool) {
	state, kept, next := k.state.Of(p), 0, sim.Never
	for i := range state.Tracks {
		if t := &state.Tracks[i]; !ends(t) {
			state.Tracks[kept], next = *t, min(next, t.Facts.Time.Add(k.Timeout))
			kept++
		} else if t.Facts.Number > 0 {
			k.dropped.Raise(p, k.shown(p, t))
		}
	}
	if state.Tracks = state.Tracks[:kept]; state.Expiry == (sim.Ref{}) {
		platform.Reschedule(p, k.expiry, &state.Expiry, max(next, p.Now()))
	}
}

// trackFacts is what a track of plots has besides its estimate.
type trackFacts struct {
	Number    int               `param:"number" doc:"counts from 1, in the order in which the tracker confirms tracks"`
	Hits      int               `param:"hits" doc:"how many plots it has had"`
	Began     sim.Time          `param:"began" doc:"the time of the first"`
	Time      sim.Time          `param:"time" doc:"the time of the last"`
	Side      platform.Side     `param:"side" doc:"unknown until a rule calls identify"`
	Template  platform.Template `param:"template" doc:"unknown until a rule calls identify"`
	Truth     sim.EntityID      `param:"truth" doc:"for scoring: the platform behind its last plot, or nobody if that was a false alarm"`
	TrueError float64           `param:"true_error" unit:"m" doc:"for scoring: how far it was from the truth after that plot, without altitude"`
	TrueNEES  float64           `param:"true_nees" doc:"for scoring: its squared error of position and velocity then, in units of its covariance; the mean is 4 if the filter fits"`
}

// plotTrack is a track of plots as rules know it. What is unknown is NaN.
type plotTrack struct {
	trackFacts
	Position      sim.Vec           `param:"position" doc:"predicted to now, at the altitude of the last plot"`
	Distance      float64           `param:"distance" unit:"m" doc:"how far away that is"`
	Bearing       float64           `param:"bearing" unit:"deg" doc:"the direction to it"`
	Speed         float64           `param:"speed" unit:"m/s" doc:"over the ground; unknown until it has plots of two times"`
	Course        float64           `param:"course" unit:"deg" doc:"unknown until then too"`
	PositionError float64           `param:"position_error" unit:"m" doc:"the root mean square of the position's error, by its own covariance"`
	VelocityError float64           `param:"velocity_error" unit:"m/s" doc:"the same for its velocity, if that is known"`
	Relation      platform.Relation `param:"relation" doc:"how the own side regards its side"`
}

type trackNumber struct {
	Number int `param:"number"`
}

// shown returns a track as it is now. For nil, it returns the record that stands for no track.
func (k *kalman) shown(p *platform.Platform, t *filteredTrack) plotTrack {
	unknown := math.NaN()
	it := plotTrack{trackFacts: trackFacts{TrueError: unknown, TrueNEES: unknown}, Position: sim.Vec{X: unknown, Y: unknown, Z: unknown},
		Distance: math.Inf(1), Bearing: unknown, Speed: unknown, Course: unknown, PositionError: unknown, VelocityError: unknown}
	if t == nil {
		return it
	}
	e, own := t.Estimate, p.Position()
	e.predict(&k.geometry, p.Now(), k.ProcessNoise)
	it.trackFacts, it.Position, it.PositionError = t.Facts, e.Position, math.Sqrt(e.PP.trace())
	it.Distance, it.Bearing = k.world.Range(own, e.Position), k.world.Bearing(own, e.Position)
	if it.Time > it.Began {
		it.Speed, it.Course, it.VelocityError = e.Velocity.Length(), math.Mod(vectorCourse(e.Velocity)+360, 360), math.Sqrt(e.VV.trace())
	}
	if it.Side != 0 {
		it.Relation = p.Relation(it.Side)
	}
	return it
}

// find returns the confirmed track with a number, or nil.
func (state *kalmanState) find(number int) *filteredTrack {
	for i := range state.Tracks {
		if t := &state.Tracks[i]; number > 0 && t.Facts.Number == number {
			return t
		}
	}
	return nil
}

func (k *kalman) count(p *platform.Platform) (confirmed int) {
	tracks := k.state.Of(p).Tracks
	for i := range tracks {
		if tracks[i].Facts.Number > 0 {
			confirmed++
		}
	}
	return confirmed
}

func (k *kalman) list(p *platform.Platform) (list []plotTrack) {
	for _, t := range k.state.Of(p).Tracks {
		if t.Facts.Number > 0 {
			list = append(list, k.shown(p, &t))
		}
	}
	return list
}

func (k *kalman) declareNames() {
	type identity struct {
		trackNumber
		Side     platform.Side     `param:"side" optional:"yes"`
		Template platform.Template `param:"template" optional:"yes"`
	}
	const ifNone = "; if there is none, its number is 0 and its distance inf"
	platform.Attribute(k.slot, "count", "", "how many confirmed tracks it has", k.count)
	platform.Attribute(k.slot, "tracks", "", "its confirmed tracks, the oldest first", k.list).Drifts()
	platform.Attribute(k.slot, "nearest", "", "the nearest of those"+ifNone, func(p *platform.Platform) plotTrack {
		best := k.shown(p, nil)
		for _, t := range k.list(p) {
			if t.Distance < best.Distance {
				best = t
			}
		}
		return best
	}).Drifts()
	platform.Function(k.slot, "track", "", "the track with a number"+ifNone, func(p *platform.Platform, a trackNumber) plotTrack {
		return k.shown(p, k.state.Of(p).find(a.Number))
	}).Drifts()
	platform.Command(k.slot, "drop", "ends the track with a number, if it has one", func(p *platform.Platform, a trackNumber) {
		k.drop(p, func(t *filteredTrack) bool { return a.Number > 0 && t.Facts.Number == a.Number })
	})
	platform.Command(k.slot, "identify", "says what a track is taken for; what is left out becomes unknown", func(p *platform.Platform, a identity) {
		if t := k.state.Of(p).find(a.Number); t != nil {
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
