package roads

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/sim"
)

// describeIterations tells summaries, reports and the view which iteration each figure covers.
func (t *Traffic) describeIterations() {
	last := t.Iterations
	unrouted := last
	if t.Rules.Lacks(ruleset.RoadNetworks) {
		unrouted = 1
	}
	t.builder.DescribeIterations(sim.Iterations{
		Count:  last,
		Period: t.Period,
		Results: map[string]int{
			t.Name:                      last,
			t.Name + ".first_trip_time": 1,
			t.Name + ".gap":             last - 1,
		},
		Series: map[string]int{
			t.Name + ".trip_time":     last,
			t.Name + ".without_route": unrouted,
			t.Name + ".postponed":     last,
			t.Name + "_trips":         last,
			t.Name + "_links":         last,
		},
	})
}

// details describes a link to the view. s is the junction at the link's end, or nil for only the
// facts that never change.
func (t *Traffic) details(link int32, s *junction, now sim.Time) sim.DetailGroup {
	given := &t.Network.Links[link]
	var fields []sim.Field
	if s != nil {
		fields = t.trafficFields(link, s, now)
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
func (t *Traffic) trafficFields(link int32, s *junction, now sim.Time) []sim.Field {
	k := t.links[link].queue
	current := t.intervalAt(s, now)
	left := make([]int32, current+1)
	total := int32(s.port(k).Passed)
	left[current] = total
	for i, one := range s.Queues[k].Tallies {
		left[min(i, current)] += t.leftIn(s, one)
		total += t.leftIn(s, one)
	}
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
		sim.NumberField("queue", float64(len(s.Queues[k].Waiting)), "veh"),
		sim.NumberField("passed so far", float64(total), "veh"),
	}
}

// leftIn returns the number of vehicles that have left a queue in an interval. Before its last
// iteration, a run of an earlier program counts each vehicle only for the interval of its arrival.
func (t *Traffic) leftIn(s *junction, one tally) int32 {
	if t.Rules.Lacks(ruleset.RoadNetworks) && !t.isLast(s.Iteration) {
		return one.Came
	}
	return one.Left
}
