package platforms

import (
	"math"
	"slices"
	"sort"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// Follower is what a platform.Sensor may provide besides, so that trackers use it rightly.
type Follower interface {
	// Follows reports whether a detection, with its motion, stays true until the next one or until
	// the platform is lost. That of a scan does not.
	Follows() bool
}

type trackerSettings struct {
	Sensors  []string     `optional:"yes" doc:"the sensors that it uses; all of its platform by default"`
	Reports  []string     `optional:"yes" names:"message" doc:"the types of messages that it takes as reports"`
	Radios   []string     `optional:"yes" doc:"the radios that bring them; all of its platform by default"`
	Confirm  int          `default:"1" min:"1" doc:"the hits, which are detections and reports, that confirm a track"`
	Timeout  sim.Duration `default:"1 min" above:"0 s" doc:"the time after its last hit at which a track is dropped"`
	Memory   sim.Duration `default:"30 s" above:"0 s" doc:"the age at which a hit weighs 1/e in the fit; longer smooths errors, shorter follows turns"`
	Unknowns bool         `default:"false" doc:"whether what no hit has told is unknown instead of 0: the strength, the signature, and the speed and course until there are hits of two times"`
}

// track is a track as rules know it.
type track struct {
	platform.Contact
	Hits  int      `param:"hits" doc:"how many detections and reports it has had"`
	Began sim.Time `param:"began" doc:"the time of the first"`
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
	// Tracks is ordered by ID.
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
}

func trackerPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "tracker", Author: author, Version: 1,
		Summary: "keeps tracks of platforms from the detections of sensors and from reports",
		Doc: "There is one track for each platform; it never mistakes one for another. Rules see only confirmed tracks. " +
			"A track's position and distance are predicted to now, and its time is that of the last hit. Its speed and course " +
			"are those of a straight line fitted to the hits by least squares, with the weights exp(-age / memory). " +
			"A sensor without scans confirms a track at once, gives it its motion, and keeps it until it loses the platform. " +
			"A tracker that stops working drops all tracks.\n\n" +
			"A report is a received message with a field of the type position. It tells of the platform in its field of the " +
			"type platform or, without one, of its sender. Of several such fields, those called position or at, and target or id, " +
			"count. Fields called time, side, template and strength are used if there are any; the time is otherwise that of sending, " +
			"and the relation of a track that only reports have told of is unknown.",
		Example: "{is: tracker, confirm: 3, timeout: 30 s, reports: [sighting]}",
	}, installTracker)
}

func installTracker(slot *platform.Slot, set *trackerSettings) {
	slot.Adjustable("confirm", "memory")
	t := &tracker{trackerSettings: set, slot: slot, state: platform.DefineState[trackerState](slot),
		confirmed: platform.DefineSignal[track](slot, "confirmed", "a track has had enough hits"),
		updated:   platform.DefineSignal[track](slot, "updated", "a confirmed track has had another hit"),
		dropped:   platform.DefineSignal[track](slot, "dropped", "a confirmed track has ended")}
	// Its class lets a hit at the instant of the timeout come first.
	t.expiry = platform.DefineEvent(slot, "expiry", sim.State, func(p *platform.Platform, _ sim.None) {
		t.state.Of(p).Expiry = sim.Ref{}
		t.sweep(p)
	})
	slot.OnSwitch(func(p *platform.Platform, _ bool) { t.sweep(p) })
	t.declareNames()
	sensors := platform.FindAll[platform.Sensor](slot, platform.SensorRole, "sensors")
	for i, s := range sensors {
		t.listenTo(s, 1<<i)
	}
	t.listenToReports()
	if named := slot.Setting("sensors"); len(sensors) == 0 && len(set.Sensors) == 0 && len(set.Reports) == 0 {
		if named.Exists() {
			named.Errorf("name a sensor, or list messages under reports", "%s has no source", slot)
		} else {
			slot.Lacks(platform.SensorRole)
		}
	}
}

func (t *tracker) listenTo(s platform.Sensor, bit uint32) {
	if f, ok := s.(Follower); !ok || !f.Follows() {
		scanner, builtIn := s.(*sensor)
		s.Detected().Listen(t.slot, func(p *platform.Platform, c *platform.Contact) {
			if builtIn {
				t.reserve(p, c.ID, scanner.state.Of(p).Held)
			}
			t.hit(p, c, 0, (*track).describe)
		})
		return
	}
	s.Detected().Listen(t.slot, func(p *platform.Platform, c *platform.Contact) { t.hit(p, c, bit, (*track).describe) })
	s.Lost().Listen(t.slot, func(p *platform.Platform, c *platform.Contact) {
		state := t.state.Of(p)
		if at, known := state.find(c.ID); known && !state.Tracks[at].isBlank() {
			k := &state.Tracks[at]
			k.Followers, k.Track.Time = k.Followers&^bit, p.Now()
			if t.await(p, k); !k.Confirmed {
				t.sweep(p)
			}
		}
	})
}

// reserve adds a blank for each new track of a large scan, when it meets the first of them. To insert
// the tracks one by one would move the whole list for each.
func (t *tracker) reserve(p *platform.Platform, detected sim.EntityID, held []heldContact) {
	if len(held) < longList || !t.slot.Working(p) {
		return
	}
	state := t.state.Of(p)
	if _, known := state.find(detected); known {
		return
	}
	var blanks []keptTrack
	for _, h := range held {
		if _, known := state.find(h.ID); !known && h.Missed == 0 {
			blanks = append(blanks, keptTrack{Track: track{Contact: platform.Contact{ID: h.ID}}})
		}
	}
	state.Tracks = mergeByID(state.Tracks, blanks, func(k *keptTrack) sim.EntityID { return k.Track.ID })
	p.AtEnd(func() {
		state.Tracks = slices.DeleteFunc(state.Tracks, func(k keptTrack) bool { return k.isBlank() })
	})
}

// isBlank reports whether k only keeps a place for a track. No blank outlasts its event.
func (k *keptTrack) isBlank() bool { return k.Track.Hits == 0 }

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
		state := t.state.Of(p)
		if at, known := state.find(id); known && state.Tracks[at].Confirmed {
			return &state.Tracks[at]
		}
		return nil
	}
	platform.Attribute(t.slot, "count", "", "how many tracks it has", func(p *platform.Platform) (n int) {
		for range t.state.Of(p).confirmed {
			n++
		}
		return n
	})
	platform.Attribute(t.slot, "tracks", "", "its tracks", func(p *platform.Platform) (list []track) {
		for k := range t.state.Of(p).confirmed {
			list = append(list, t.predicted(p, k))
		}
		return list
	}).Drifts()
	platform.Attribute(t.slot, "nearest", "", "the nearest track; if there is none, its id is nobody and its distance inf", func(p *platform.Platform) (best track) {
		best = t.untold(track{Contact: platform.Contact{Distance: math.Inf(1)}})
		for k := range t.state.Of(p).confirmed {
			if now := t.predicted(p, k); best.ID == 0 || now.Distance < best.Distance {
				best = now
			}
		}
		return best
	}).Drifts()
	platform.Function(t.slot, "holds", "", "whether it has a track of a platform", func(p *platform.Platform, a whom) bool {
		return confirmed(p, a.ID) != nil
	})
	platform.Function(t.slot, "track", "", "the track of a platform; if there is none, its id is nobody and its distance inf", func(p *platform.Platform, a whom) track {
		if k := confirmed(p, a.ID); k != nil {
			return t.predicted(p, k)
		}
		return t.untold(track{Contact: platform.Contact{Distance: math.Inf(1)}})
	}).Drifts()
	platform.Command(t.slot, "drop", "ends the track of a platform, if it has one", func(p *platform.Platform, a whom) {
		state := t.state.Of(p)
		if at, known := state.find(a.ID); known {
			if state.Tracks[at].Confirmed {
				t.raise(p, t.dropped, &state.Tracks[at])
			}
			state.Tracks = slices.Delete(state.Tracks, at, at+1)
		}
	})
	t.slot.Draw(func(p *platform.Platform) (lines []platform.Figure) {
		for k := range t.state.Of(p).confirmed {
			lines = append(lines, platform.Figure{Layer: "tracks", Points: []sim.Vec{t.predicted(p, k).Position}, Side: &k.Track.Side})
		}
		return lines
	})
}

func (state *trackerState) confirmed(yield func(*keptTrack) bool) {
	for i := range state.Tracks {
		if k := &state.Tracks[i]; k.Confirmed && !yield(k) {
			return
		}
	}
}

func (state *trackerState) find(id sim.EntityID) (at int, known bool) {
	at = sort.Search(len(state.Tracks), func(i int) bool { return state.Tracks[i].Track.ID >= id })
	return at, at < len(state.Tracks) && state.Tracks[at].Track.ID == id
}

// untold returns a track of which nothing has been told yet.
func (t *tracker) untold(k track) track {
	if unknown := math.NaN(); t.Unknowns {
		k.Strength = unknown
		k.Signature = unknown
		k.Motion = sim.Motion{Stop: sim.Never, Vel: sim.Vec{X: unknown, Y: unknown}}
	}
	return k
}

func (t *tracker) predicted(p *platform.Platform, k *keptTrack) track {
	now, space := k.Track, p.World().Space()
	now.Position = space.Position(now.Motion, p.Now())
	if now.Distance = p.World().Range(p.Position(), now.Position); k.Followers != 0 {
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
	if !working && follower == 0 || c.Time.Add(t.Timeout) < p.Now() {
		return
	}
	at, known := state.find(c.ID)
	if !known {
		state.Tracks = slices.Insert(state.Tracks, at, keptTrack{})
	}
	k := &state.Tracks[at]
	if k.isBlank() {
		first := track{Contact: platform.Contact{ID: c.ID, Time: c.Time, Motion: sim.At(c.Position)}, Began: c.Time}
		k.Track = t.untold(first)
		k.Track.Motion = first.Motion
	}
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
	k.Track.Hits++
	k.Track.Time = max(k.Track.Time, c.Time)
	k.Track.Began = min(k.Track.Began, c.Time)
	switch t.await(p, k); {
	case k.Confirmed:
		t.raise(p, t.updated, k)
	case working && (k.Followers != 0 || k.Track.Hits >= t.Confirm):
		k.Confirmed = true
		t.raise(p, t.confirmed, k)
	}
}

func (t *tracker) raise(p *platform.Platform, s platform.Signal[track], k *keptTrack) {
	if s.Heard(p.Template()) {
		s.Raise(p, t.predicted(p, k))
	}
}

// await makes sure of an event no later than the timeout of a track.
func (t *tracker) await(p *platform.Platform, k *keptTrack) {
	expiry, due := &t.state.Of(p).Expiry, k.Track.Time.Add(t.Timeout)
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
		due := k.Track.Time.Add(t.Timeout)
		if k.Followers != 0 {
			due = sim.Never
		}
		alive := working && due > p.Now() && !k.isBlank()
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
	state.Tracks = state.Tracks[:kept]
	platform.Reschedule(p, t.expiry, &state.Expiry, next)
}
