package sensing

import (
	"math"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// follower is the interface that users know as platforms.Follower.
type follower interface{ Follows() bool }

type trackerSettings struct {
	Sensors  []string     `optional:"yes" doc:"the sensors that it uses; by default all sensors on its platform"`
	Reports  []string     `optional:"yes" names:"message" doc:"the message types that it treats as reports"`
	Radios   []string     `optional:"yes" doc:"the radios that receive the reports; by default all radios on its platform"`
	Confirm  int          `default:"1" min:"1" doc:"the number of hits (detections and reports) needed to confirm a track"`
	Timeout  sim.Duration `above:"0 s" optional:"yes" doc:"the time after its last hit at which a track is dropped; by default 1 min, or longer where sensors keep a missed contact longer or reports come less often"`
	Memory   sim.Duration `default:"30 s" above:"0 s" doc:"the age at which a hit has weight 1/e in the fit; longer values smooth errors, shorter values follow turns"`
	Unknowns bool         `default:"false" doc:"whether values that no hit has supplied are unknown instead of 0: strength, signature and, until there are hits from two different times, speed and course"`
}

// track is a track as rules know it.
type track struct {
	platform.Contact
	Hits  int      `param:"hits" drift:"none" doc:"the number of detections and reports that it has received"`
	Began sim.Time `param:"began" drift:"none" doc:"the time of the first hit"`
}

type keptTrack struct {
	// Track has the estimate as its Motion, and the Time of the latest hit.
	Track track
	Fit   lineFit
	// Followers has a bit for each sensor that follows the platform.
	Followers uint32
	Confirmed bool
}

type trackerState struct {
	// Tracks is ordered by ID. It may have gaps; see tracker_list.go.
	Tracks []keptTrack
	// Expiry is an event no later than the first timeout.
	Expiry sim.Ref
}

type tracker struct {
	*trackerSettings
	slot                        *platform.Slot
	state                       platform.State[trackerState]
	confirmed, updated, dropped platform.Signal[track]
	expiry                      sim.Event[sim.None]
	nearest                     *platform.Member
	// exact holds the built-in sensors that follow their contacts.
	exact   []*sensor
	timeout *trackTimeout
}

func TrackerPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "tracker", Author: builtin.Author, Version: 1,
		Summary: "maintains tracks of platforms from sensor detections and reports",
		Doc: "The tracker keeps one track per platform, and never mistakes one platform for another. Rules see only " +
			"confirmed tracks. A track's position and distance are extrapolated to the current time; its time field is the " +
			"time of the last hit. Its speed and course come from a straight line fitted to the hits by least squares, " +
			"with weights exp(-age / memory). A sensor that does not scan confirms a track immediately, supplies its " +
			"motion, and keeps it alive until the sensor loses the platform. A tracker that stops working drops all " +
			"tracks.\n\n" +
			"A report is a received message with a field of type position. It describes the platform in its field of type " +
			"platform or, if there is no such field, its sender. If there are several position fields, the one named " +
			"\"position\" or \"at\" is used; if there are several platform fields, the one named \"target\" or \"id\". " +
			"Fields named time, side, template and strength are used if present. Without a time field, the time of sending " +
			"is used. The relation of a track that is based only on reports is unknown.",
		Example: "{is: tracker, confirm: 3, timeout: 30 s, reports: [sighting]}",
	}, installTracker)
}

func installTracker(slot *platform.Slot, set *trackerSettings) {
	slot.Adjustable("confirm", "memory")
	t := &tracker{trackerSettings: set, slot: slot, state: platform.DefineState[trackerState](slot),
		confirmed: platform.DefineSignal[track](slot, "confirmed", "a track has received enough hits"),
		updated:   platform.DefineSignal[track](slot, "updated", "a confirmed track has received another hit"),
		dropped:   platform.DefineSignal[track](slot, "dropped", "a confirmed track has ended")}
	t.timeout = newTimeout(slot, set.Timeout)
	// Its class lets a hit at the instant of the timeout come first.
	t.expiry = platform.DefineEvent(slot, "expiry", sim.State, func(p *platform.Platform, _ sim.None) {
		t.state.Of(p).Expiry = sim.Ref{}
		t.sweepDue(p)
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { t.sweep(p) })
	t.declareNames()
	sensors := platform.FindAll[platform.Sensor](slot, platform.SensorRole, "sensors")
	for i, s := range sensors {
		t.listenTo(s, 1<<i)
	}
	t.listenToReports()
	t.fitTimeout(sensors)
	named := slot.Setting("sensors")
	if len(sensors) == 0 && len(set.Sensors) == 0 && len(set.Reports) == 0 {
		if named.Exists() {
			named.Errorf("specify a sensor, or list messages under reports", "%s has no source", slot)
		} else {
			slot.Lacks(platform.SensorRole)
		}
	}
}

func (t *tracker) fitTimeout(sensors []platform.Sensor) {
	var scanning []*sensor
	for _, provided := range sensors {
		if s, builtIn := provided.(*sensor); builtIn && !s.Follows() {
			scanning = append(scanning, s)
			t.timeout.outlast(s, s.scansOfAContact())
		}
	}
	t.timeout.checkWritten(scanning, len(scanning) < len(sensors) || len(t.Reports) > 0)
}

func (t *tracker) listenTo(s platform.Sensor, bit uint32) {
	if f, ok := s.(follower); !ok || !f.Follows() {
		s.Detected().Listen(t.slot, func(p *platform.Platform, c *platform.Contact) { t.hit(p, c, 0, (*track).describe) })
		return
	}
	if exact, builtIn := s.(*sensor); builtIn {
		t.exact = append(t.exact, exact)
		t.slot.Later(func() { exact.expectIfRead(t.slot, "count", "tracks", "nearest", "holds", "track") })
	}
	s.Detected().Listen(t.slot, func(p *platform.Platform, c *platform.Contact) { t.hit(p, c, bit, (*track).describe) })
	s.Lost().Listen(t.slot, func(p *platform.Platform, c *platform.Contact) {
		state := t.state.Of(p)
		if at, known := state.find(c.ID); known {
			k := &state.Tracks[at]
			k.Followers, k.Track.Time = k.Followers&^bit, p.Now()
			t.noteTimeout(p, k)
			if t.await(p, k); !k.Confirmed {
				t.sweep(p)
			}
		}
	})
}

// describe takes over all that a sensor tells of a platform, besides where and when.
func (k *track) describe(c *platform.Contact) {
	k.Name = c.Name
	k.Template = c.Template
	k.Side = c.Side
	k.Status = c.Status
	k.Strength = c.Strength
	k.Signature = c.Signature
}

func (t *tracker) declareNames() {
	confirmed := func(p *platform.Platform, id sim.EntityID) *keptTrack {
		state := t.shown(p)
		if at, known := state.find(id); known && state.Tracks[at].Confirmed {
			return &state.Tracks[at]
		}
		return nil
	}
	platform.Attribute(t.slot, "count", "", "the number of tracks", t.count)
	platform.Attribute(t.slot, "tracks", "", "its tracks", func(p *platform.Platform) (list []track) {
		for k := range t.shown(p).confirmed {
			list = append(list, t.predicted(p, k))
		}
		return list
	}).Follows(nil).Length(t.count)
	t.nearest = platform.Attribute(t.slot, "nearest", "",
		"the nearest track; if there is none, its id is nobody, its distance is inf, and the rest is unknown", t.closest)
	t.nearest.Follows(func(p *platform.Platform) sim.Time {
		return p.NextNearer(t.shown(p).motions, func() sim.EntityID { return t.closest(p).ID })
	})
	platform.Function(t.slot, "holds", "", "whether it has a track of a platform",
		func(p *platform.Platform, a builtin.Whom) bool {
			return confirmed(p, a.ID) != nil
		})
	platform.Function(t.slot, "track", "", "the track of a platform; if there is none, its id is nobody, its distance "+
		"is inf, and the rest is unknown", func(p *platform.Platform, a builtin.Whom) track {
		if k := confirmed(p, a.ID); k != nil {
			return t.predicted(p, k)
		}
		return t.untold(track{Contact: platform.Contact{Distance: math.Inf(1)}})
	}).Follows(nil)
	platform.Command(t.slot, "drop", "drops the track of a platform, if there is one",
		func(p *platform.Platform, a builtin.Whom) {
			state := t.state.Of(p)
			if at, known := state.find(a.ID); known {
				if state.Tracks[at].Confirmed {
					t.raise(p, t.dropped, &state.Tracks[at])
				}
				t.remove(p, at)
			}
		})
	t.slot.Draw(func(p *platform.Platform) (lines []platform.Figure) {
		for k := range t.state.Of(p).confirmed {
			lines = append(lines, platform.Figure{Layer: "tracks", Points: []sim.Vec{t.predicted(p, k).Position}, Side: &k.Track.Side})
		}
		return lines
	})
}

func (t *tracker) closest(p *platform.Platform) track {
	best := t.untold(track{Contact: platform.Contact{Distance: math.Inf(1)}})
	for k := range t.nearTracks(p) {
		if now := t.predicted(p, k); best.ID == 0 || now.Distance < best.Distance {
			best = now
		}
	}
	return best
}

// untold returns a track of which nothing has been told yet.
func (t *tracker) untold(k track) track {
	unknown := math.NaN()
	if t.Unknowns {
		k.Strength = unknown
		k.Signature = unknown
		k.Motion = sim.Motion{Stop: sim.Never, Vel: sim.Vec{X: unknown, Y: unknown}}
	}
	return k
}

func (t *tracker) predicted(p *platform.Platform, k *keptTrack) track {
	now, space := k.Track, p.World().Space()
	now.Position = space.Position(now.Motion, p.Now())
	now.Distance = p.World().Range(p.Position(), now.Position)
	if k.Followers != 0 {
		now.Time = p.Now()
	} else if t.Unknowns && k.Fit.Weight > 0 && now.Began == now.Time {
		now.Motion = t.untold(now).Motion
	}
	return now
}

// hit adds a detection or a report. Follower is the bit of a sensor that follows, or 0. Such a
// sensor does not repeat itself, so its hits are kept even while the tracker is not working.
func (t *tracker) hit(p *platform.Platform, c *platform.Contact, follower uint32, describe func(*track, *platform.Contact)) {
	state, working := t.state.Of(p), t.slot.Working(p)
	if (!working && follower == 0) || c.Time.Add(t.timeout.of(p)) < p.Now() {
		return
	}
	at, known := state.find(c.ID)
	if known {
		state.Tracks[at].Track.Hits++
	} else {
		first := t.untold(track{Contact: platform.Contact{ID: c.ID, Time: c.Time}, Hits: 1, Began: c.Time})
		first.Motion = sim.At(c.Position)
		at = t.insert(p, at, &keptTrack{Track: first, Followers: follower})
	}
	k := &state.Tracks[at]
	if c.Time >= k.Track.Time {
		describe(&k.Track, c)
	}
	switch k.Followers |= follower; {
	case follower != 0:
		k.Track.Motion, k.Fit = c.Motion, lineFit{}
	case k.Followers == 0:
		k.Fit.add(p.World(), c.Position, c.Time, t.Memory)
		k.Track.Motion = k.Fit.motion(p.World(), k.Track.Motion)
	}
	k.Track.Time = max(k.Track.Time, c.Time)
	k.Track.Began = min(k.Track.Began, c.Time)
	switch t.await(p, k); {
	case k.Confirmed:
		t.raise(p, t.updated, k)
	case working && (k.Followers != 0 || k.Track.Hits >= t.Confirm):
		t.confirm(p, k)
	}
	t.noteMotion(p, k)
}

// timeoutOf returns when a track is dropped, unless it gets another hit.
func (t *tracker) timeoutOf(p *platform.Platform, k *keptTrack) sim.Time {
	if k.Followers != 0 {
		return sim.Never
	}
	return k.Track.Time.Add(t.timeout.of(p))
}

func (t *tracker) raise(p *platform.Platform, s platform.Signal[track], k *keptTrack) {
	if s.Heard(p.Template()) {
		s.Raise(p, t.predicted(p, k))
	}
}

// await makes sure of an event no later than the timeout of a track.
func (t *tracker) await(p *platform.Platform, k *keptTrack) {
	expiry, due := &t.state.Of(p).Expiry, k.Track.Time.Add(t.timeout.of(p))
	if k.Followers == 0 && (*expiry == sim.Ref{} || due < expiry.At) {
		platform.Reschedule(p, t.expiry, expiry, due)
	}
}

// sweep drops the tracks whose time is over, or all if the tracker is not working, and confirms
// those that sensors have followed meanwhile.
func (t *tracker) sweep(p *platform.Platform) {
	state := t.state.Of(p)
	working := t.slot.Working(p)
	kept := 0
	next := sim.Never
	for i := range state.Tracks {
		k := &state.Tracks[i]
		due := t.timeoutOf(p, k)
		alive := working && due > p.Now() && !k.IsGapInState()
		switch {
		case k.Confirmed && !alive:
			k.Confirmed = false
			t.raise(p, t.dropped, k)
		case !k.Confirmed && alive && k.Followers != 0:
			k.Confirmed = true
			t.raise(p, t.confirmed, k)
		}
		if alive || k.Followers != 0 {
			if kept != i {
				state.Tracks[kept] = *k
			}
			next = min(next, due)
			kept++
		}
	}
	t.dropIndex(p)
	state.Tracks = state.Tracks[:kept]
	platform.Reschedule(p, t.expiry, &state.Expiry, next)
}
