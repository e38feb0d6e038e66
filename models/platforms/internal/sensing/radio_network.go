package sensing

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// radioReach is what a radio learns during setup about the radios of all templates.
type radioReach struct {
	// number tells it from the others.
	number int64
	// peers may be on its network. It is one of them.
	peers []*radio
	// hears and audiences are indexed by the type of message.
	hears     []bool
	audiences []radioAudience
	// floodLasts is the longest that its messages can be relayed for, or 0 without relays.
	floodLasts sim.Duration
	// leastDelay may be shorter than the lookahead.
	leastDelay sim.Duration
	// roll is set if a wire can reach it.
	roll *platform.Roll
}

// radioAudience is the peers that listen to a type of message, or are relays.
type radioAudience struct {
	radios    []*radio
	platforms platform.Selection
}

var usesIt = regexp.MustCompile(`\bit\s*\.`)

// declareLimits tells the engine what the delay needs, and checks the settings of a wire.
func (r *radio) declareLimits() {
	slot, set := r.slot, r.set
	if !set.Delay.Given() {
		r.leastDelay = slot.World().UsualDelay()
		slot.Transmits(r.leastDelay)
	} else if least, _ := set.Delay.Range(); least >= sim.Duration(1).Seconds() {
		r.leastDelay = sim.FromSeconds(least)
		slot.Transmits(r.leastDelay)
	} else if !(least >= 0 && slot.World().Instant()) {
		delay := slot.Setting("delay")
		help := fmt.Sprintf("set a lower bound, as in max(10 ms, %s); the larger the bound, the faster the run", delay.Text())
		if _, fixed := set.Delay.Fixed(); fixed {
			help = `write, for example, 10 ms; a delay of 0 needs "lookahead: 0"`
		}
		delay.Errorf(help, "the minimum delay must be above 0 and known before the run")
	}
	if word := set.Range.Word(); word != "" && word != "horizon" && r.budget == nil {
		const help = "set a range for the radio, or remove this"
		if loss := slot.Setting("loss"); loss.IsText() && usesIt.MatchString(loss.Text()) {
			loss.Errorf(help, "a radio with unlimited range does not know the distance")
		}
		if set.Horizon {
			slot.Setting("horizon").Warn(warning.UnusedInput, help, "not used with an unlimited range")
		}
		if set.Terrain != "" && set.Terrain != "none" {
			slot.Setting("terrain").Warn(warning.UnusedInput, help, "not used with an unlimited range")
		}
	}
}

// joinOthers finds the radio's peers, once all are known.
func (r *radio) joinOthers() {
	all := platform.Shared[[]*radio](r.slot)
	r.number, *all = int64(len(*all)), append(*all, r)
	r.slot.Later(func() {
		w := r.slot.World()
		r.peers = slices.DeleteFunc(slices.Clone(*all), func(o *radio) bool {
			return r.variable == nil && o.variable == nil && o.network != r.network
		})
		r.matchBudgets()
		for _, t := range w.Messages() {
			r.hears, r.audiences = append(r.hears, r.inbox.Heard(t)), append(r.audiences, r.audienceOf(t))
		}
		if r.wired() {
			for _, o := range r.peers {
				o.roll = o.slot.Roll()
			}
		} else {
			r.declareSight()
		}
		r.boundFloods()
		if r.slot.Single() && !slices.ContainsFunc(r.peers, func(o *radio) bool { return o.slot.Template() != r.slot.Template() }) {
			r.slot.Setting("network").Warn(warning.UnusedInput,
				"put another platform's radio on this network",
				"no other platform is on the network %s", r.set.Network)
		}
	})
}

// declareSight says how far the radio looks for receivers, once it knows them.
func (r *radio) declareSight() {
	reach := math.Inf(1)
	if r.set.Range.Word() == "" {
		reach = r.sight.groundReach(r.set.Range.Highest())
	} else if r.budget != nil {
		reach = r.sight.groundReach(r.budget.reach)
	}
	var receivers []platform.Selection
	for _, a := range r.audiences {
		receivers = append(receivers, a.platforms)
	}
	r.slot.LooksAt(reach, receivers...)
}

func (r *radio) audienceOf(t *platform.MessageType) (a radioAudience) {
	var templates []platform.Template
	for _, o := range r.peers {
		if o.set.Relay || o.inbox.Heard(t) {
			a.radios, templates = append(a.radios, o), append(templates, o.slot.Template())
		}
	}
	if !r.wired() {
		a.platforms = r.slot.World().Select(templates...)
	}
	_, reach := r.set.Range.Range()
	if r.set.Range.Word() == "" {
		checkHeights(r.slot, a.platforms, reach)
	}
	return a
}

// boundFloods finds for how long the radios must remember a message, so as to take it once.
func (r *radio) boundFloods() {
	slowest := -1.0
	for _, o := range r.peers {
		if o.set.Relay {
			slowest = max(slowest, o.longestDelay())
		}
	}
	if slowest >= 0 {
		// The margin allows for rounding.
		r.floodLasts = max(sim.FromSeconds(max(slowest, r.longestDelay())*float64(r.set.Hops)*1.001), 1)
	} else if hops := r.slot.Setting("hops"); hops.Exists() {
		hops.Warn(warning.UnusedInput,
			"set \"relay: true\" for a radio on this network, or remove this",
			"not used, because there is no relay on the network %s", r.set.Network)
	}
}

// longestDelay returns the upper bound of the delay, in seconds.
func (r *radio) longestDelay() float64 {
	if !r.set.Delay.Given() {
		return r.slot.World().UsualDelay().Seconds()
	}
	return r.set.Delay.Highest()
}

// needsListener reports a problem if a type of message is received on other networks only. Package
// platform reports one that nobody receives at all.
func (r *radio) needsListener(t *platform.MessageType, help string, errorf func(help, format string, args ...any)) {
	r.slot.Later(func() {
		if r.slot.World().Heard(t) && !slices.ContainsFunc(r.peers, func(o *radio) bool { return o.inbox.Heard(t) }) {
			errorf(help, "no radio on the network %s receives the message %s", r.set.Network, t.Name)
		}
	})
}

// flood identifies a message that relays may pass on. It is zero on a network without relays.
type flood struct {
	Origin        sim.EntityID
	Radio, Serial int64
	// Ends is the latest time at which a copy can arrive.
	Ends sim.Time
}

// compare orders by Ends first, so that the floods that have ended come first.
func (f flood) compare(o flood) int {
	return cmp.Or(cmp.Compare(f.Ends, o.Ends), cmp.Compare(f.Origin, o.Origin), cmp.Compare(f.Radio, o.Radio), cmp.Compare(f.Serial, o.Serial))
}

// learn remembers a flood, forgets those that have ended, and reports whether it is new.
func (s *radioState) learn(f flood, now sim.Time) bool {
	for len(s.Known) > 0 && s.Known[0].Ends < now {
		s.Known = s.Known[1:]
	}
	i, known := slices.BinarySearchFunc(s.Known, f, flood.compare)
	if !known {
		s.Known = slices.Insert(s.Known, i, f)
	}
	return !known
}
