package roads

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/sim"
)

// linkView describes the links of a Traffic to the view.
type linkView struct{ traffic *Traffic }

// details describes a link. s is the junction at the link's end, or nil for only the
// facts that never change.
func (v linkView) details(link int32, s *junction, now sim.Time) sim.DetailGroup {
	t := v.traffic
	given := &t.Network.Links[link]
	var fields []sim.Field
	if s != nil {
		fields = v.trafficFields(link, s, now)
	}
	fields = append(fields,
		sim.NumberField("length", math.Round(given.Length), "m"),
		sim.NumberField("lanes", given.Lanes, ""),
		sim.NumberField("capacity", math.Round(given.Capacity*3600), "veh/h"),
		sim.Field{Name: "from", Value: t.Network.Junctions[given.From].Name},
		sim.Field{Name: "to", Value: t.Network.Junctions[given.To].Name},
		sim.Field{Name: "key", Value: t.Key(int(link))},
		sim.Field{Name: "link", Value: strconv.Itoa(int(link) + 1)})
	if len(given.Ways) > 0 {
		var ways []string
		for _, way := range given.Ways {
			ways = append(ways, strconv.FormatInt(way, 10))
		}
		fields = append(fields, sim.Field{Name: "way", Value: strings.Join(ways, ", ")})
	}
	return sim.DetailGroup{Name: cmp.Or(given.Name, "Unnamed road"), Fields: fields}
}

// trafficFields returns a link's flow in the last complete interval, or so far in the first
// interval, and the link's queue.
func (v linkView) trafficFields(link int32, s *junction, now sim.Time) []sim.Field {
	t := v.traffic
	k := t.links[link].queue
	current := t.intervalAt(s.Iteration, now)
	left := make([]int32, current+1)
	left[current] = int32(s.port(k).Passed)
	counts := s.History.copyToChange()
	counts.pack()
	tallies := counts.Packed.tallies(nil, k)
	for i, one := range tallies {
		left[min(i, current)] += one.Left
	}
	total := sum(tallies).Left + int32(s.port(k).Passed)
	counted := max(current-1, 0)
	from := sim.Time(t.Interval.Mul(int64(counted)))
	to := min(from.Add(t.Interval), max(now-t.startOf(s.Iteration), 0))
	flow := 0.0
	if to > from {
		flow = math.Round(float64(left[counted]) * 3600 / to.Sub(from).Seconds())
	}
	return []sim.Field{
		sim.NumberField("flow", flow, "veh/h"),
		{Name: "flow counted", Value: fmt.Sprintf("from %v to %v", from, to-to%sim.Time(sim.Second))},
		sim.NumberField("queue", float64(len(s.waiting(k))), "veh"),
		sim.NumberField("passed so far", float64(total), "veh"),
	}
}
