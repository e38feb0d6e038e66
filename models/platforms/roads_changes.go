package platforms

import (
	"slices"

	"github.com/simnode/simnode/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// windowSettings holds the keys that limit a change or a flow to a time of each iteration.
type windowSettings struct {
	From  sim.Time     `default:"0 s" min:"0 s"`
	Until sim.Time     `optional:"yes" min:"0 s"`
	For   sim.Duration `optional:"yes" min:"0 s"`
}

// window returns the window that a mapping describes. The window is empty after an error.
func (s *windowSettings) window(mapping scenario.Node) roads.Window {
	w := roads.Window{From: s.From, Until: sim.Never}
	until, length := mapping.Get("until"), mapping.Get("for")
	switch {
	case until.Exists() && length.Exists():
		length.Errorf("remove one of the two", "\"until\" already sets the end")
		w.Until = w.From
	case until.Exists() && s.Until < s.From:
		until.Errorf("use a later time, or set the duration with \"for\"", "this is earlier than \"from\" (%v)", s.From)
		w.Until = w.From
	case until.Exists():
		w.Until = s.Until
	case length.Exists():
		w.Until = s.From.Add(s.For)
	}
	return w
}

// changeSettings is an entry of the setting changes.
type changeSettings struct {
	linkChoice
	Closed     bool    `default:"false"`
	Lanes      float64 `optional:"yes" min:"0" max:"1000"`
	Capacity   float64 `optional:"yes" unit:"1/s" min:"0 1/s"`
	Speed      float64 `optional:"yes" unit:"m/s" min:"0 m/s"`
	SpeedLimit float64 `param:"speed_limit" optional:"yes" unit:"m/s" min:"0 m/s"`
	windowSettings
	Enabled bool `default:"true"`
}

// readChanges returns the changes that alter some links, in the order of the scenario.
func readChanges(slot *platform.Slot, set *roadsSettings, links *linkChooser) (list []roads.Change) {
	for _, item := range mappingsOf(set.Changes, "{name: High Street, closed: true}") {
		s := platform.ReadMapping[changeSettings](slot, item)
		place := inMapping(item)
		change := roads.Change{
			Links:      links.choose(&s.linkChoice, place),
			Window:     s.window(item),
			Closed:     s.Closed,
			Lanes:      s.Lanes,
			Capacity:   s.Capacity,
			Speed:      s.Speed,
			SpeedLimit: s.SpeedLimit,
		}
		keys := []string{"lanes", "capacity", "speed", "speed_limit"}
		for i, value := range []float64{s.Lanes, s.Capacity, s.Speed, s.SpeedLimit} {
			change.Closed = change.Closed || value == 0 && place.has(keys[i])
		}
		slot.Note("%s selects %s", item.Path(), links.describe(change.Links))
		switch {
		case !place.has("closed") && !slices.ContainsFunc(keys, place.has):
			item.Errorf("add closed, lanes, capacity, speed or speed_limit", "this changes nothing")
		case !s.Enabled || change.From == change.Until:
		case !change.IsWhole() && set.Delays == "functions":
			item.Errorf("remove \"from\", \"until\" and \"for\", or use delays: queues",
				"travel-time functions do not depend on time, so a change must last for the whole run")
		case change.Closed && change.From > 0 && change.Until == sim.Never:
			item.Get("from").Errorf("add \"for\" or \"until\"; without \"from\", the links are always closed",
				"a closure that starts during the run needs an end, since vehicles may wait for it")
		default:
			list = append(list, change)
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
		if c.From >= sim.Time(period) {
			slot.Setting("changes").Key().Warnf("times count from the start of the run, as departures do",
				"a change starts at %v, but the traffic is planned for only %v", c.From, period)
			return
		}
	}
}
