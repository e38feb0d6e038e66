package sensing

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type kalmanSettings struct {
	Sensors      []string     `optional:"yes" doc:"the sensors that it uses; by default all scanning sensors on its platform"`
	MaxSpeed     float64      `param:"max_speed" unit:"m/s" above:"0 m/s" max:"1e5 m/s" doc:"the maximum expected speed; a new track has velocity 0, with a standard deviation of half this value on each axis"`
	ProcessNoise float64      `param:"process_noise" unit:"m2/s3" default:"1 m2/s3" min:"0 m2/s3" max:"1e9 m2/s3" doc:"how fast the variance of a target's velocity grows on each axis; higher values follow turns, lower values smooth errors"`
	Gate         float64      `default:"0.999" above:"0" max:"0.999999999999" doc:"the probability that a track's gate contains its target's plot"`
	Confirm      int          `default:"3" min:"1" max:"64" doc:"the number of plots needed to confirm a track"`
	OutOf        int          `param:"out_of" min:"1" max:"64" optional:"yes" doc:"the number of initial scans within which a track must get those plots; confirm + 1 by default"`
	LoseAfter    int          `param:"lose_after" default:"4" min:"1" max:"64" doc:"the number of consecutive scans without a plot after which a confirmed track is dropped"`
	Timeout      sim.Duration `above:"0 s" optional:"yes" doc:"the time after its last plot at which any track is dropped; by default 1 min, or as many scans as a track may miss if those take longer"`
}

// plot is a measured position. Only scoring may read Truth, which is 0 for a false alarm.
type plot struct {
	Position sim.Vec
	Noise    matrix
	Truth    sim.EntityID
}

type filteredTrack struct {
	// Estimate is the state of the filter after the last plot.
	Estimate estimate
	Facts    trackFacts
	// Misses has one bit for each recent scan that covered the track, set if the scan missed it.
	// The lowest bit is the latest scan.
	Misses uint64
	// Sensor is the index of the sensor that gave the last plot. That sensor's scans count even
	// where the sensor is blind. Otherwise a false track beyond the horizon would never get a miss.
	Sensor int
}

type kalmanState struct {
	// Tracks is ordered by the time of the first plot. A tentative track has the number 0. A long
	// list may have gaps until the next scan; see kalman_list.go.
	Tracks []filteredTrack
	// Plots holds the plots of the current scan.
	Plots []plot
	// Numbered counts the tracks that have been confirmed.
	Numbered int
	// Expiry is an event no later than the first timeout.
	Expiry sim.Ref
}

type kalman struct {
	*kalmanSettings
	kinematics.Geometry
	slot                        *platform.Slot
	state                       platform.State[kalmanState]
	confirmed, updated, dropped platform.Signal[plotTrack]
	expiry                      sim.Event[sim.None]
	timeout                     *trackTimeout
	// gateSize is the quantile of chi-square with two degrees of freedom at Gate.
	gateSize float64
}

func KalmanPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "kalman", Author: builtin.Author, Version: 1,
		Summary: "maintains tracks from noisy plots and false alarms, and can mistake one target for another",
		Doc: "This tracker sees only the positions measured by scanning sensors. Each track is a Kalman filter that " +
			"assumes horizontal motion at constant velocity. The plots of a scan are assigned to the tracks whose gates " +
			"contain them, nearest pairs first, and confirmed tracks before tentative ones. Each remaining plot starts a " +
			"tentative track. A scan counts as a miss only if its sensor covers the track, or if it faces the track and " +
			"supplied the track's last plot. Rules see only confirmed tracks. A tracker that stops working drops all " +
			"tracks.\n\n" +
			"Values that a track has no information about are unknown: for example, known(it.speed) is false, and the cell " +
			"in a table is empty. Where a platform is expected, a track is replaced by its truth field.",
		Example: "{is: kalman, max_speed: 300 m/s, process_noise: 10 m2/s3, confirm: 3, out_of: 4}",
	}, installKalman)
}

func installKalman(slot *platform.Slot, set *kalmanSettings) {
	slot.Looks(0) // score sees any platform within the range that the other parts give
	slot.Adjustable("max_speed", "process_noise", "gate", "confirm", "out_of", "lose_after")
	k := &kalman{
		kalmanSettings: set,
		Geometry:       kinematics.GeometryOf(slot.World()),
		slot:           slot,
		state:          platform.DefineState[kalmanState](slot),
		confirmed: platform.DefineSignal[plotTrack](slot, "confirmed",
			"a track has received enough plots, and has been assigned its number"),
		updated:  platform.DefineSignal[plotTrack](slot, "updated", "a confirmed track has received another plot"),
		dropped:  platform.DefineSignal[plotTrack](slot, "dropped", "a confirmed track has ended"),
		timeout:  newTimeout(slot, set.Timeout),
		gateSize: -2 * fp.Log(1-set.Gate),
	}
	set.OutOf = cmp.Or(set.OutOf, set.Confirm+1)
	if set.OutOf < set.Confirm {
		slot.Setting("out_of").Errorf("increase it, or reduce confirm", "%d scans cannot produce %d plots", set.OutOf, set.Confirm)
	}
	// The priority sim.State lets a scan at the instant of the timeout come first.
	k.expiry = platform.DefineEvent(slot, "expiry", sim.State, func(p *platform.Platform, _ sim.None) {
		k.state.Of(p).Expiry = sim.Ref{}
		k.drop(p, func(t *filteredTrack) bool { return t.Facts.Time.Add(k.timeout.of(p)) <= p.Now() })
	})
	slot.OnSwitch(func(p *platform.Platform, working bool) {
		k.drop(p, func(*filteredTrack) bool { return !working })
	})
	k.declareNames()
	k.listenToSensors()
}

// listenToSensors connects the scanning sensors, and reports a setting that names unsuitable ones.
func (k *kalman) listenToSensors() {
	all := platform.FindAll[platform.Sensor](k.slot, platform.SensorRole, "sensors")
	named := k.slot.Setting("sensors")
	var used []*sensor
	for _, provided := range all {
		if s, ok := provided.(*sensor); ok && !s.Follows() && !slices.Contains(used, s) {
			k.listenTo(s, len(used))
			used = append(used, s)
		}
	}
	k.timeout.checkWritten(used, false)
	noneScans := len(used) == 0 && len(all) >= len(k.Sensors)
	namesUnusable := len(used) < len(all) && named.Exists()
	if len(all) == 0 && !named.Exists() {
		k.slot.Lacks(platform.SensorRole)
	} else if noneScans || namesUnusable {
		named.Errorf("set a period for each sensor, as in every: 5 s, and list each only once", "%s needs sensors that scan", k.slot)
	}
}

func (k *kalman) listenTo(s *sensor, index int) {
	k.timeout.outlast(s, float64(max(k.LoseAfter, k.OutOf-k.Confirm+1)))
	add := func(p *platform.Platform, at sim.Vec, truth sim.EntityID) {
		state := k.state.Of(p)
		position := errorsOf(s).unbiased(&k.Geometry, p.Position(), at)
		state.Plots = append(state.Plots, plot{Position: position, Truth: truth})
	}
	s.Detected().Listen(k.slot, func(p *platform.Platform, c *platform.Contact) { add(p, c.Position, c.ID) })
	s.falseAlarm.Listen(k.slot, func(p *platform.Platform, a *falseAlarm) { add(p, a.Position, 0) })
	s.scanEnded.Listen(k.slot, func(p *platform.Platform, _ *sim.None) {
		plots := k.state.Of(p).Plots
		k.state.Of(p).Plots = nil
		if k.slot.Working(p) {
			k.scan(p, s, index, plots)
		}
	})
}

// scan takes in the plots of one scan.
func (k *kalman) scan(p *platform.Platform, s *sensor, index int, plots []plot) {
	// Sort the plots, since the sensor's order would reveal the true distances, and which plots are
	// false.
	slices.SortStableFunc(plots, func(a, b plot) int {
		return cmp.Or(cmp.Compare(a.Position.X, b.Position.X), cmp.Compare(a.Position.Y, b.Position.Y))
	})
	k.closeGaps(p)
	errors := errorsOf(s)
	widest := k.setNoise(p, errors, plots)
	predictions, pairs := k.gate(p, errors, plots, widest)

	state := k.state.Of(p)
	trackHasPlot := make([]bool, len(predictions))
	plotHasTrack := make([]bool, len(plots))
	for _, pair := range pairs {
		if trackHasPlot[pair.track] || plotHasTrack[pair.plot] {
			continue
		}
		trackHasPlot[pair.track] = true
		plotHasTrack[pair.plot] = true
		t := &state.Tracks[pair.track]
		t.Sensor = index
		t.Estimate = predictions[pair.track]
		t.Estimate.update(&k.Geometry, plots[pair.plot].Position, pair.noise)
		k.hit(p, t, plots[pair.plot].Truth)
	}
	for i, e := range predictions {
		if trackHasPlot[i] {
			continue
		}
		t := &state.Tracks[i]
		ownSensorFaces := t.Sensor == index && s.faces(p, e.Position)
		if ownSensorFaces || s.couldSee(p, e.Position) {
			t.Misses = t.Misses<<1 | 1
		}
	}
	k.startTracks(p, plots, plotHasTrack, index)
	k.drop(p, func(t *filteredTrack) bool {
		if t.Facts.Number == 0 {
			return bits.OnesCount64(t.Misses) > k.OutOf-k.Confirm
		}
		return bits.TrailingZeros64(^t.Misses) >= k.LoseAfter
	})
}

// setNoise sets the covariance of each plot, and returns the largest trace among them.
func (k *kalman) setNoise(p *platform.Platform, errors plotErrors, plots []plot) (widest float64) {
	for j := range plots {
		at := plots[j].Position
		overGround := errors.levelled(&k.Geometry, p.Position(), at)
		plots[j].Noise = overGround.covariance(k.Level(at, p.Position()), errors.bearing)
		widest = max(widest, plots[j].Noise.trace())
	}
	return widest
}

// startTracks starts a track at each plot that has none, nearest first. The order of the plots
// themselves depends on where the coordinates wrap around.
func (k *kalman) startTracks(p *platform.Platform, plots []plot, hasTrack []bool, sensor int) {
	type start struct {
		plot     int
		distance float64
	}
	var starts []start
	for j := range plots {
		if !hasTrack[j] {
			starts = append(starts, start{j, k.Space.Distance(p.Position(), plots[j].Position)})
		}
	}
	slices.SortStableFunc(starts, func(a, b start) int { return cmp.Compare(a.distance, b.distance) })
	for _, s := range starts {
		k.startTrack(p, plots[s.plot], sensor)
	}
}

// startTrack starts a tentative track at a plot.
func (k *kalman) startTrack(p *platform.Platform, first plot, sensor int) {
	velocityVariance := k.MaxSpeed * k.MaxSpeed / 4
	state := k.state.Of(p)
	state.Tracks = append(state.Tracks, filteredTrack{
		Estimate: estimate{
			Time:     p.Now(),
			Position: first.Position,
			PP:       first.Noise,
			VV:       diagonal(velocityVariance, velocityVariance),
		},
		Facts:  trackFacts{Began: p.Now()},
		Sensor: sensor,
	})
	k.hit(p, &state.Tracks[len(state.Tracks)-1], first.Truth)
}

// pairing is a plot within the gate of a track. Cheaper pairings are made first.
type pairing struct {
	track, plot int
	cost        float64
	noise       matrix
}

// gate returns the tracks as predicted to now, and their pairings sorted by cost. The plots must be
// sorted by X, and widest must be at least the trace of every plot's noise.
func (k *kalman) gate(p *platform.Platform, r plotErrors, plots []plot, widest float64) (predictions []estimate, pairs []pairing) {
	for i, t := range k.state.Of(p).Tracks {
		e := t.Estimate
		e.predict(&k.Geometry, p.Now(), k.ProcessNoise)
		predictions = append(predictions, e)
		handicap := 0.0
		if t.Facts.Number == 0 {
			handicap = 2 * k.gateSize // confirmed tracks choose first
		}
		errors := r.levelled(&k.Geometry, p.Position(), e.Position)
		expected, better := errors.expected(k.Level(e.Position, p.Position()), e.PP)
		radius := math.Sqrt(k.gateSize * (e.PP.trace() + max(widest, expected.trace())))
		near := vicinityOf(&k.Geometry, e.Position, radius)
		first, end := near.x.among(len(plots), func(j int) float64 { return plots[j].Position.X })
		for j := first; j < end; j++ {
			if near.y.excludes(plots[j].Position.Y) {
				continue
			}
			plot := plots[j]
			plot.Position.Z = e.Position.Z
			if better {
				plot.Noise = expected
			}
			// The trace bounds the size of the gate, so this test rejects most pairs without the
			// trigonometry that an offset on the earth needs.
			joint := e.PP.plus(1, plot.Noise)
			if d := k.Space.Distance(e.Position, plot.Position); d*d > k.gateSize*joint.trace() {
				continue
			}
			if cost := joint.normalised(k.Offset(e.Position, plot.Position)); cost <= k.gateSize {
				pairs = append(pairs, pairing{i, j, cost + fp.Unfused(handicap), plot.Noise})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b pairing) int { return cmp.Compare(a.cost, b.cost) })
	return predictions, pairs
}

// hit counts a plot that the estimate has taken in.
func (k *kalman) hit(p *platform.Platform, t *filteredTrack, truth sim.EntityID) {
	t.Facts.Hits++
	t.Facts.Time = p.Now()
	t.Misses <<= 1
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
	facts.Truth = truth
	facts.TrueError = math.NaN()
	facts.TrueNEES = math.NaN()
	if seen, ok := p.See(truth); ok {
		off := k.Level(e.Position, seen.Position)
		actual := estimate{Position: seen.Position, Velocity: groundVelocity(k.World, *seen.Motion, p.Now())}
		actual.shift(&k.Geometry, k.Level(seen.Position, e.Position))
		facts.TrueError = fp.Norm(off.X, off.Y)
		facts.TrueNEES = e.nees(off, actual.Velocity.Plus(e.Velocity.Times(-1)))
	}
}

// drop removes each track for which ends returns true, and schedules the next expiry.
func (k *kalman) drop(p *platform.Platform, ends func(*filteredTrack) bool) {
	k.closeGaps(p)
	state := k.state.Of(p)
	kept := 0
	next := sim.Never
	for i := range state.Tracks {
		if t := &state.Tracks[i]; !ends(t) {
			state.Tracks[kept] = *t
			next = min(next, t.Facts.Time.Add(k.timeout.of(p)))
			kept++
		} else if t.Facts.Number > 0 {
			k.dropped.Raise(p, k.shown(p, t))
		}
	}
	state.Tracks = state.Tracks[:kept]
	if state.Expiry == (sim.Ref{}) {
		platform.Reschedule(p, k.expiry, &state.Expiry, max(next, p.Now()))
	}
}
