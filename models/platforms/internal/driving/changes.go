package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// changeSettings is an entry of the setting changes.
type changeSettings struct {
	linkChoice
	Closed     bool    `default:"false"`
	Lanes      float64 `optional:"yes" min:"0" max:"1000"`
	Capacity   float64 `optional:"yes" unit:"1/s" min:"0 1/s"`
	Speed      float64 `optional:"yes" unit:"m/s" min:"0 m/s"`
	SpeedLimit float64 `param:"speed_limit" optional:"yes" unit:"m/s" min:"0 m/s"`
	windowSettings
	Known   bool `default:"true"`
	Enabled bool `default:"true"`
}

// readChanges returns the changes that alter some links, in the order of the scenario.
func readChanges(slot *platform.Slot, set *roadsSettings, links *linkChooser) (list []roads.Change) {
	for _, item := range mappingsOf(set.Changes, "{name: High Street, closed: true}") {
		s := platform.ReadMapping[changeSettings](slot, item)
		place := inMapping(item)
		windows := clockOf(slot, &set.demandSettings).windows(&s.windowSettings, item)
		change := roads.Change{
			Links:      links.choose(&s.linkChoice, place),
			Window:     windows[0],
			Surprise:   !s.Known,
			Closed:     s.Closed,
			Lanes:      s.Lanes,
			Capacity:   s.Capacity,
			Speed:      s.Speed,
			SpeedLimit: s.SpeedLimit,
		}
		keys := []string{"lanes", "capacity", "speed", "speed_limit"}
		for i, value := range []float64{s.Lanes, s.Capacity, s.Speed, s.SpeedLimit} {
			change.Closed = change.Closed || (value == 0 && place.has(keys[i]))
		}
		slot.Note("%s selects %s", item.Path(), links.describe(change.Links))
		switch {
		case !place.has("closed") && !slices.ContainsFunc(keys, place.has):
			item.Errorf("add closed, lanes, capacity, speed or speed_limit", "this changes nothing")
		case !s.Enabled || change.From == change.Until:
		case change.Surprise && set.Delays == "functions":
			item.Get("known").Errorf("remove it, or use delays: queues",
				"in the equilibrium of travel-time functions, drivers know of every change")
		case change.Surprise && change.Closed && change.Until == sim.Never:
			item.Get("known").Errorf("add \"for\" or \"until\"",
				"a closure that surprises drivers needs an end, since vehicles may wait for it")
		case !change.IsWhole() && set.Delays == "functions":
			item.Errorf("remove \"from\", \"until\" and \"for\", or use delays: queues",
				"travel-time functions do not depend on time, so a change must last for the whole run")
		case change.Closed && change.From > 0 && change.Until == sim.Never:
			item.Get("from").Errorf("add \"for\" or \"until\"; without \"from\", the links are always closed",
				"a closure that starts during the run needs an end, since vehicles may wait for it")
		default:
			for i, window := range windows {
				change.Window = window
				change.Again = i > 0
				list = append(list, change)
			}
		}
	}
	return list
}

// mappingsOf returns the mappings of a setting that holds one mapping or a list of them.
func mappingsOf(setting scenario.Node, example string) (mappings []scenario.Node) {
	if setting.IsMapping() {
		return []scenario.Node{setting}
	}
	for _, item := range setting.Items() {
		if item.IsMapping() {
			mappings = append(mappings, item)
		} else {
			item.Errorf("write, for example, "+example, "expected a mapping")
		}
	}
	return mappings
}

// warnOfLateChanges warns if a change starts when no trip can meet it.
func warnOfLateChanges(slot *platform.Slot, timed []roads.Change, period sim.Duration) {
	for _, c := range timed {
		if c.From >= sim.Time(period) && !c.Again {
			slot.Setting("changes").Key().Warn(warning.AfterEnd,
				"times count from the start of the run, as departures do",
				"a change starts at %v, but the traffic is planned for only %v", c.From, period)
			return
		}
	}
}
