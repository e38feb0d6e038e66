package sensing

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file fits the timeout of a tracker or a kalman to the sources of its hits.

// leastDefaultTimeout is the timeout if none is written and the hits come often.
const leastDefaultTimeout = sim.Minute

// trackTimeout is how long a track lasts without a hit.
type trackTimeout struct {
	slot      *platform.Slot
	isWritten bool
	least     sim.Duration
	// longest is defined only if learns is set: a sensor's period has no bound before the run.
	longest platform.State[learnedTimeout]
	learns  bool
}

// learnedTimeout only grows, so that an expiry that has been scheduled is never too late.
type learnedTimeout struct{ Timeout sim.Duration }

// senders holds the sensors and radios of a scenario, for trackers that get reports from them.
type senders struct {
	sensors []*sensor
	radios  []*radio
}

// newTimeout takes the setting, which is 0 if it is not written.
func newTimeout(slot *platform.Slot, written sim.Duration) *trackTimeout {
	if written > 0 {
		return &trackTimeout{slot: slot, isWritten: true, least: written}
	}
	return &trackTimeout{slot: slot, least: leastDefaultTimeout}
}

func (t *trackTimeout) of(p *platform.Platform) sim.Duration {
	if t.learns {
		return max(t.least, t.longest.Of(p).Timeout)
	}
	return t.least
}

// outlast makes a default timeout last for a number of a sensor's scans.
func (t *trackTimeout) outlast(s *sensor, scans float64) {
	if t.isWritten {
		return
	}
	periods := scans * max(float64(s.Stretch), 1)
	lasting := func(period sim.Duration) sim.Duration { return period.Mul(int64(math.Ceil(periods))) }
	if _, longest := s.Every.Range(); !math.IsInf(longest, 1) {
		t.least = max(t.least, lasting(sim.FromSeconds(longest)))
		return
	}
	if !t.learns {
		t.longest = platform.DefineState[learnedTimeout](t.slot)
		t.learns = true
	}
	s.onPeriod = append(s.onPeriod, func(p *platform.Platform, period sim.Duration) {
		state := t.longest.Of(p)
		state.Timeout = max(state.Timeout, lasting(period))
	})
}

// scansOfAContact returns the most scans for which the sensor keeps a contact that it misses. If it
// keeps them for ever, that says nothing about tracks.
func (s *sensor) scansOfAContact() float64 {
	const most = 1e6
	if s.LoseAfter.Given() && s.LoseAfter.Word() == "" {
		return min(math.Ceil(greatestKnown(s.LoseAfter)), most)
	}
	if s.isChancy() {
		return usualLoseAfter
	}
	return 1
}

// greatestKnown returns the upper bound of a number or, if it has none, what it is at least.
func greatestKnown(n platform.Number) float64 {
	low, high := n.Range()
	if math.IsInf(high, 1) {
		return max(low, 0)
	}
	return high
}

// outlastReports lengthens a default timeout that would end before the next report arrives. The
// new one allows for a report that is lost. With hasOwnTime, a report may tell of an earlier scan.
func (t *trackTimeout) outlastReports(m *platform.MessageType, hasOwnTime bool) {
	all := platform.Shared[senders](t.slot)
	t.slot.Later(func() {
		var longest float64
		for _, chain := range t.slot.Origins(m) {
			longest = max(longest, all.silence(chain, hasOwnTime))
		}
		if wait := sim.FromSeconds(longest); !t.isWritten && wait > leastDefaultTimeout {
			t.least = max(t.least, wait.Mul(2))
		}
	})
}

// silence returns the seconds from the time of one report until the next one has arrived.
func (all *senders) silence(chain []platform.Origin, hasOwnTime bool) (seconds float64) {
	for _, origin := range chain {
		var scans, delay float64
		for _, s := range all.sensors {
			if s.slot.Template() == origin.Template && !s.Follows() && (origin.IsOnEvent || hasOwnTime) {
				scans = max(scans, fp.Unfused(greatestKnown(s.Every)*s.scansOfAContact()))
			}
		}
		for _, r := range all.radios {
			if r.slot.Template() == origin.Template && r.set.Delay.Given() {
				delay = max(delay, greatestKnown(r.set.Delay))
			}
		}
		seconds += origin.Period + scans + delay
	}
	return seconds
}

// checkWritten refuses a timeout within which some sensors can never give a second hit, if the
// tracker has no other source. It warns if only one of them cannot.
func (t *trackTimeout) checkWritten(sensors []*sensor, hasOtherSource bool) {
	if !t.isWritten || len(sensors) == 0 {
		return
	}
	at := t.slot.Setting("timeout")
	const help = "lengthen the timeout, or remove it so that it fits the scans"
	var scansPerSecond float64
	for _, s := range sensors {
		shortest, _ := s.Every.Range()
		scansPerSecond += 1 / max(shortest, 0)
	}
	if !hasOtherSource && sim.FromSeconds(1/scansPerSecond) > t.least {
		at.Warn(warning.Refused, help,
			"every track is dropped between two scans of %s, and starts anew at each", sensors[0].slot)
		return
	}
	stretched := func(s *sensor) sim.Duration {
		shortest, _ := s.Every.Range()
		return sim.FromSeconds(shortest * max(float64(s.Stretch), 1))
	}
	if i := slices.IndexFunc(sensors, func(s *sensor) bool { return stretched(s) > t.least }); i >= 0 {
		s := sensors[i]
		how := "which takes"
		if s.Stretch > 1 {
			how = "which may stretch to"
		}
		at.Warn(warning.DoubtfulValue, help, "tracks are dropped between two scans of %s, %s %v", s.slot, how, stretched(s))
	}
}
