package movement

import (
	"math"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type trafficSettings struct {
	Of      platform.Template `doc:"the template of its platforms, which must have a reckoner"`
	Silence sim.Duration      `default:"30 min" above:"0 s" doc:"how long after its last report a platform is removed"`
	Limit   int               `default:"100000" min:"1" max:"100000" doc:"the maximum number of platforms; reports for additional keys are ignored"`
}

// trafficEntry is the platform of a key, with the event that removes it.
type trafficEntry struct {
	Key    float64
	ID     sim.EntityID
	Silent sim.Ref
}

type trafficState struct {
	// Entries is in the order of the keys. It is a list of package gaplist.
	Entries []trafficEntry
	Ignored int
}

type trafficKey struct {
	Key float64 `param:"key" min:"-1e15" max:"1e15" doc:"the number that identifies the object, such as an MMSI"`
}

type trafficReport struct {
	trafficKey
	At     sim.Vec `param:"at" doc:"its position"`
	Speed  float64 `param:"speed" unit:"m/s" min:"0 m/s" optional:"yes" doc:"if omitted, it is stationary"`
	Course float64 `param:"course" unit:"deg" min:"-1e9 deg" max:"1e9 deg" optional:"yes" doc:"clockwise from north"`
}

type trafficUpdate struct {
	trafficReport
	Climb float64       `param:"climb" unit:"m/s" min:"-1e8 m/s" max:"1e8 m/s" optional:"yes" doc:"its rate of climb"`
	Side  platform.Side `param:"side" optional:"yes" doc:"defaults to the side of its template"`
	Gone  bool          `param:"gone" optional:"yes" doc:"whether to drop it instead"`
}

type trafficMeasurement struct {
	trafficReport
	Error float64 `param:"error" unit:"m" min:"1 mm" optional:"yes" doc:"the standard deviation of the position on each axis; defaults to the reckoner's report_error"`
}

// trafficFixes holds the last report of each of trafficState.Entries, and has the same gaps.
type trafficFixes struct{ Last []fix }

// jumpTime is how long a platform would need at its max_speed, beyond the time between two updates,
// for the way between them to count as a jump.
const jumpTime = 10 * sim.Second

type trafficChange struct {
	trafficKey
	ID sim.EntityID `param:"id" doc:"its platform"`
}

// traffic alone decides when a platform has been silent for too long. So no report can be on its
// way to a platform that is being removed.
type traffic struct {
	slot  *platform.Slot
	set   *trafficSettings
	state platform.State[trafficState]
	// kept is the reckoner of the platforms that this part keeps. keeper is this part's number
	// among that reckoner's keepers.
	keeper         int
	kept           *reckoner
	silent         sim.Event[trafficKey]
	added, dropped platform.Signal[trafficChange]
	// fixes is nil unless the scenario uses update. States and events count in digests and
	// checkpoints, so no other scenario has those of that command.
	fixes *platform.State[trafficFixes]
}

func TrafficPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "traffic", Author: builtin.Author, Version: 1,
		Summary: "maintains one platform for each reported key, for example for live ship positions",
		Doc: "The first report for a key spawns a platform at the reported position. Later reports reach that platform's " +
			"reckoner after one lookahead. If no report arrives within the \"silence\" time, the platform is removed, and " +
			"a later report spawns a new one. All these platforms are removed when this part's own platform is removed. " +
			"Reports are ignored while the part is not working. The update command replaces the platform if it could not " +
			"have reached the new position at its max_speed, even with 10 s extra. The \"silence\" timeout does not apply " +
			"after an update.",
		Example: "{is: traffic, of: vessel, silence: 10 min}",
	}, installTraffic)
}

func installTraffic(slot *platform.Slot, set *trafficSettings) {
	slot.Adjustable("limit")
	t := &traffic{slot: slot, set: set, state: platform.DefineState[trafficState](slot),
		added:   platform.DefineSignal[trafficChange](slot, "added", "it has spawned a platform for a key"),
		dropped: platform.DefineSignal[trafficChange](slot, "dropped", "the platform of a key is gone")}
	t.silent = platform.DefineEvent(slot, "silence", sim.State, func(p *platform.Platform, a trafficKey) { t.drop(p, a.Key) })
	gone := platform.DefineEvent(slot, "gone", sim.Interaction, func(p *platform.Platform, a trafficKey) {
		s := t.state.Of(p)
		if i, ok := s.find(a.Key); ok && s.Entries[i].ID == p.Context().Source() {
			t.forget(p, i)
		}
	})
	platform.Command(slot, "report",
		"reports the position of the object with the given key", func(p *platform.Platform, a trafficReport) {
			t.report(p, trafficUpdate{trafficReport: a}, false, 0)
		})
	measure := platform.Command(slot, "measure",
		"like report, but also takes the error of the position", func(p *platform.Platform, a trafficMeasurement) {
			t.report(p, trafficUpdate{trafficReport: a.trafficReport}, false, a.Error)
		})
	update := platform.Command(slot, "update",
		"like report, but for an entity from another simulator, which can climb, have a side and jump",
		t.update).Makes(set.Of)
	platform.Command(slot, "drop", "removes the platform of a key, if it has one", func(p *platform.Platform, a trafficKey) { t.drop(p, a.Key) })
	platform.Function(slot, "platform", "", "the platform of a key, or nobody", func(p *platform.Platform, a trafficKey) sim.EntityID {
		if i, ok := t.state.Of(p).find(a.Key); ok {
			return t.state.Of(p).Entries[i].ID
		}
		return 0
	})
	platform.Attribute(slot, "count", "", "the number of platforms that it maintains", t.count)
	platform.Attribute(slot, "ignored", "", "the number of reports that it has ignored",
		func(p *platform.Platform) int { return t.state.Of(p).Ignored })
	platform.DefineCommonSignal[sim.None](slot, "removed", "").Listen(slot, func(p *platform.Platform, _ *sim.None) {
		for _, e := range t.state.Of(p).Entries {
			if !e.IsGapInState() {
				t.kept.leave.Send(p.Context(), e.ID, p.World().Lookahead(), sim.None{})
			}
		}
	})
	slot.Spawns(math.Inf(1))
	slot.Later(func() {
		if t.kept = (*platform.Shared[reckoners](slot))[set.Of]; t.kept == nil && set.Of != 0 {
			slot.Setting("of").Errorf("add a part such as \"move: {is: reckoner, max_speed: 60 kt}\" to it",
				"%s has no reckoner to follow the reports", slot.World().TemplateName(set.Of))
		} else if t.kept != nil {
			t.keeper = len(t.kept.keepers)
			t.kept.keepers = append(t.kept.keepers, gone)
			if measure.Used() {
				t.kept.takeErrors()
			}
			if update.Used() {
				t.fixes = new(platform.DefineState[trafficFixes](slot))
				t.kept.takeUpdates()
			}
		}
	})
}

func (t *traffic) update(p *platform.Platform, a trafficUpdate) {
	if a.Gone {
		t.drop(p, a.Key)
		return
	}
	if i, known := t.state.Of(p).find(a.Key); known && t.slot.Working(p) {
		last := t.fixes.Of(p).Last[i]
		if p.World().Space().Distance(last.At, a.At) > t.kept.set.MaxSpeed*p.Now().Add(jumpTime).Sub(last.Time).Seconds() {
			t.drop(p, a.Key)
		}
	}
	t.report(p, a, true, 0)
}

func (t *traffic) report(p *platform.Platform, a trafficUpdate, isUpdate bool, stated float64) {
	s, w := t.state.Of(p), p.World()
	i, known := s.find(a.Key)
	if !t.slot.Working(p) || p.Removed() || (!known && t.count(p) >= t.set.Limit) {
		s.Ignored++
		return
	}
	last := fix{At: w.Space().Wrap(a.At), Speed: a.Speed, Course: a.Course, Time: p.Now()}
	full := fullFix{Fix: last, Climb: a.Climb, Side: a.Side, Key: a.Key, Keeper: int64(t.keeper + 1)}
	var id sim.EntityID
	if known && t.kept.stated != nil {
		t.kept.states.Send(p.Context(), s.Entries[i].ID, w.Lookahead(), stated)
	}
	switch {
	case known && isUpdate:
		t.kept.updated.Send(p.Context(), s.Entries[i].ID, w.Lookahead(), full)
	case known:
		t.kept.fixed.Send(p.Context(), s.Entries[i].ID, w.Lookahead(), last)
	case isUpdate:
		id = t.kept.full.Spawn(p, last.At, w.StrengthOf(t.set.Of), full)
	default:
		id = t.kept.state.Spawn(p, last.At, w.StrengthOf(t.set.Of), reckonerState{Key: a.Key, Last: last, Keeper: full.Keeper})
	}
	if t.fixes != nil && known {
		t.fixes.Of(p).Last[i] = last
	}
	if !known {
		if t.kept.stated != nil {
			t.kept.states.Send(p.Context(), id, w.Lookahead(), stated)
		}
		i = t.insert(p, i, trafficEntry{Key: a.Key, ID: id}, last)
		t.added.Raise(p, trafficChange{a.trafficKey, id})
	}
	p.Context().Cancel(s.Entries[i].Silent)
	if isUpdate {
		s.Entries[i].Silent = sim.Ref{}
	} else if p.Now().Add(t.set.Silence) != sim.Never {
		s.Entries[i].Silent = t.silent.Schedule(p.Context(), t.set.Silence, a.trafficKey)
	}
}

func (t *traffic) drop(p *platform.Platform, key float64) {
	if i, ok := t.state.Of(p).find(key); ok {
		t.kept.leave.Send(p.Context(), t.state.Of(p).Entries[i].ID, p.World().Lookahead(), sim.None{})
		t.forget(p, i)
	}
}

func (t *traffic) forget(p *platform.Platform, i int) {
	e := t.state.Of(p).Entries[i]
	p.Context().Cancel(e.Silent)
	t.remove(p, i)
	t.dropped.Raise(p, trafficChange{trafficKey{e.Key}, e.ID})
}
