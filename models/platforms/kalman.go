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
	Truth    sim.EntityID
}

type filteredTrack struct {
	// Estimate is that after the last plot.
	Estimate estimate
	Facts    trackFacts
	// Misses has a bit for each of the last scans that covered the track, the latest lowest.
	Misses uint64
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
			"A scan's plots go to the tracks in whose gates they are, by global nearest neighbour, confirmed tracks first. Each other plot starts a tentative track. " +
			"A scan counts as a miss only if its sensor covers the track. Rules see only confirmed tracks. A tracker that stops working drops all tracks.\n\n" +
			"What a track does not know is unknown: known(it.speed) is false, and a table has an empty cell. " +
			"Where a platform is expected, a track stands for its truth.",
		Example: "{is: kalman, max_speed: 300 m/s, process_noise: 10 m2/s3, confirm: 3, out_of: 4}",
	}, installKalman)
}

func installKalman(slot *platform.Slot, set *kalmanSettings) {
	k := &kalman{kalmanSettings: set, geometry: geometryOf(slot.World()), slot: slot, state: platform.DefineState[kalmanState](slot),
		confirmed: platform.DefineSignal[plotTrack](slot, "confirmed", "a track has had enough plots, and has got its number"),
		updated:   platform.DefineSignal[plotTrack](slot, "updated", "a confirmed track has had another plot"),
		dropped:   platform.DefineSignal[plotTrack](slot, "dropped", "a confirmed track has ended"),
		gateSize:  -2 * math.Log(1-set.Gate)}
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
	k.findSensors()
}

func (k *kalman) findSensors() {
	all, named := platform.FindAll[platform.Sensor](k.slot, platform.SensorRole, "sensors"), k.slot.Setting("sensors")
	var used []*sensor
	for _, provided := range all {
		if s, ok := provided.(*sensor); ok && !s.Follows() && !slices.Contains(used, s) {
			used = append(used, s)
			k.listenTo(s)
		}
	}
	const help = "it needs a part such as {is: sensor, range: 50 km, every: 5 s}"
	switch {
	case len(all) == 0 && !named.Exists():
		k.slot.Lacks(platform.SensorRole)
	case len(all) > len(used) && named.Exists():
		named.Errorf(help, "one of these does not scan, or is listed twice")
	case len(used) == 0 && len(all) >= len(k.Sensors):
		k.slot.Errorf(help, "%s has no sensor that scans", k.slot)
	}
}

func (k *kalman) listenTo(s *sensor) {
	if period, _ := s.Every.Range(); k.Timeout > 0 && period > k.Timeout.Seconds() {
		k.slot.Setting("timeout").Warnf("give "+k.slot.String()+" a longer timeout", "tracks are dropped between two scans of %s", s.slot)
	}
	add := func(p *platform.Platform, at sim.Vec, truth sim.EntityID) {
		state := k.state.Of(p)
		state.Plots = append(state.Plots, plot{errorsOf(s).unbiased(&k.geometry, p.Position(), at), truth})
	}
	s.Detected().Listen(k.slot, func(p *platform.Platform, c *platform.Contact) { add(p, c.Position, c.ID) })
	s.falseAlarm.Listen(k.slot, func(p *platform.Platform, a *falseAlarm) { add(p, a.Position, 0) })
	s.scanEnded.Listen(k.slot, func(p *platform.Platform, _ *sim.None) {
		plots := k.state.Of(p).Plots
		if k.state.Of(p).Plots = nil; k.slot.Working(p) {
			k.scan(p, s, plots)
		}
	})
}

// scan takes in the plots of one scan.
func (k *kalman) scan(p *platform.Platform, s *sensor, plots []plot) {
	// The sensor's order would tell the true distances, and which plots are false.
	slices.SortStableFunc(plots, func(a, b plot) int {
		return cmp.Or(cmp.Compare(a.Position.X, b.Position.X), cmp.Compare(a.Position.Y, b.Position.Y))
	})
	state := k.state.Of(p)
	var confirmed, tentative []*filteredTrack
	for i := range state.Tracks {
		if t := &state.Tracks[i]; t.Facts.Number > 0 {
			confirmed = append(confirmed, t)
		} else {
			tentative = append(tentative, t)
		}
	}
	r, spread := errorsOf(s), k.MaxSpeed*k.MaxSpeed/4
	for _, left := range k.associate(p, s, tentative, k.associate(p, s, confirmed, plots)) {
		t := filteredTrack{Facts: trackFacts{Began: p.Now()}, Estimate: estimate{Time: p.Now(), Position: left.Position,
			PP: r.covariance(k.level(left.Position, p.Position()), r.bearing), VV: diagonal(spread, spread)}}
		k.hit(p, &t, left.Truth)
		state.Tracks = append(state.Tracks, t)
	}
	k.drop(p, func(t *filteredTrack) bool {
		if t.Facts.Number == 0 {
			return bits.OnesCount64(t.Misses) > k.OutOf-k.Confirm
		}
		return bits.TrailingZeros64(^t.Misses) >= k.LoseAfter
	})
}

// prediction is a track at the time of a scan.
type prediction struct {
	estimate
	// noise is the covariance of any of its plots, if fixed is set.
	noise matrix
	fixed bool
}

// associate updates tracks with the plots that they win, and returns the other plots.
func (k *kalman) associate(p *platform.Platform, s *sensor, tracks []*filteredTrack, plots []plot) (left []plot) {
	g, r, own := &k.geometry, errorsOf(s), p.Position()
	noises := make([]matrix, len(plots))
	for j, plot := range plots {
		noises[j] = r.covariance(g.level(plot.Position, own), r.bearing)
	}
	noise := func(e *prediction, plot int) matrix {
		if e.fixed {
			return e.noise
		}
		return noises[plot]
	}
	predictions, pairs := make([]prediction, len(tracks)), make([][]pairing, len(tracks))
	for i, t := range tracks {
		e := &predictions[i]
		e.estimate = t.Estimate
		e.predict(g, p.Now(), k.ProcessNoise)
		e.noise, e.fixed = r.expected(g, own, &e.estimate)
		for j, plot := range plots {
			// The trace bounds the gate, and spares most pairs the trigonometry of the earth.
			plot.Position.Z = e.Position.Z
			if d := g.space.Distance(e.Position, plot.Position); d*d > k.gateSize*(e.PP.trace()+noise(e, j).trace()) {
				continue
			}
			if cost := e.PP.plus(1, noise(e, j)).normalised(g.level(e.Position, plot.Position)); cost <= k.gateSize {
				pairs[i] = append(pairs[i], pairing{j, cost})
			}
		}
	}
	won := make([]bool, len(tracks))
	for j, i := range assignPlots(pairs, len(plots), k.gateSize) {
		if i < 0 {
			left = append(left, plots[j])
			continue
		}
		e := &predictions[i]
		e.update(g, g.level(e.Position, plots[j].Position), noise(e, j))
		e.Position.Z = plots[j].Position.Z
		tracks[i].Estimate, won[i] = e.estimate, true
		k.hit(p, tracks[i], plots[j].Truth)
	}
	for i, t := range tracks {
		if !won[i] && s.couldSee(p, predictions[i].Position) {
			t.Misses = t.Misses<<1 | 1
		}
	}
	return left
}

// hit counts a plot that the estimate has taken in.
func (k *kalman) hit(p *platform.Platform, t *filteredTrack, truth sim.EntityID) {
	t.Facts.Hits, t.Facts.Time, t.Misses = t.Facts.Hits+1, p.Now(), t.Misses<<1
	k.score(p, t, truth)
	switch state := k.state.Of(p); {
	case t.Facts.Number > 0:
		k.raise(p, k.updated, t)
	case t.Facts.Hits >= k.Confirm:
		state.Numbered++
		t.Facts.Number = state.Numbered
		k.raise(p, k.confirmed, t)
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
			k.raise(p, k.dropped, t)
		}
	}
	if state.Tracks = state.Tracks[:kept]; state.Expiry == (sim.Ref{}) {
		platform.Reschedule(p, k.expiry, &state.Expiry, max(next, p.Now()))
	}
}
