package traffic

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
)

// metresPerDegree is the length of a degree of latitude.
const metresPerDegree = 111_195

// review identifies the unused rows in a table of roads. Tables exported from maps often have some.
type review struct {
	unused []bool
	// wayBack maps the row of a two-way road to a later row that repeats the road in reverse.
	wayBack map[int]int
	// deadEnds lists the one-way roads that lead only to dead ends.
	deadEnds []int
	// into maps each junction to the rows of the roads that lead to it.
	into map[string][]int
}

func reviewRoads(table []Road) *review {
	r := &review{unused: make([]bool, len(table)), wayBack: map[int]int{}, into: map[string][]int{}}
	exits := map[string]int{}
	single := map[[2]string][]int{}
	for i, road := range table {
		exits[road.From]++
		r.into[road.To] = append(r.into[road.To], i)
		if road.OneWay || road.From == road.To {
			continue
		}
		exits[road.To]++
		r.into[road.From] = append(r.into[road.From], i)
		way := [2]string{road.From, road.To}
		back := [2]string{road.To, road.From}
		// The lengths of the two directions may be rounded differently.
		sameLength := func(row int) bool {
			return math.Abs(table[row].Length-road.Length) <= road.Length/100
		}
		if k := slices.IndexFunc(single[back], sameLength); k >= 0 {
			r.wayBack[single[back][k]] = i
			r.unused[i] = true
			single[back] = slices.Delete(single[back], k, k+1)
		} else {
			single[way] = append(single[way], i)
		}
	}
	for i, road := range table {
		if exits[road.To] == 0 {
			r.deadEnds = append(r.deadEnds, i)
		}
	}
	for k := 0; k < len(r.deadEnds); k++ {
		from := table[r.deadEnds[k]].From
		r.unused[r.deadEnds[k]] = true
		exits[from]--
		if exits[from] == 0 {
			r.deadEnds = append(r.deadEnds, r.into[from]...)
		}
	}
	return r
}

// traps finds the roads that keep vehicles from reaching hub, the junction with the most roads.
// rows lists the one-way roads beyond which hub is out of reach. cutOff lists the roads that start
// where hub is already out of reach.
func (r *review) traps(table []Road) (rows, cutOff []int, hub string) {
	for i, road := range table {
		if !r.unused[i] && len(r.into[road.To]) > len(r.into[hub]) {
			hub = road.To
		}
	}
	leadsBack := map[string]bool{hub: true}
	for queue := []string{hub}; len(queue) > 0; queue = queue[1:] {
		for _, i := range r.into[queue[0]] {
			for _, end := range []string{table[i].From, table[i].To} {
				if !leadsBack[end] {
					leadsBack[end] = true
					queue = append(queue, end)
				}
			}
		}
	}
	for i, road := range table {
		if !r.unused[i] && leadsBack[road.From] && !leadsBack[road.To] {
			rows = append(rows, i)
		} else if !r.unused[i] && !leadsBack[road.From] {
			cutOff = append(cutOff, i)
		}
	}
	return rows, cutOff, hub
}

// Warnings names the roads that are not used, that trap vehicles, or that are too short for the
// automaton to be exact.
func (p *Params) Warnings() (warnings []sim.ParamError) {
	r := reviewRoads(p.Roads)
	warn := func(code string, rows []int, text, help string) {
		if len(rows) > 0 {
			reason := warning.Markf(code, "", "the road from %q to %q %s%s: %s",
				p.Roads[rows[0]].From, p.Roads[rows[0]].To, text, wording.MoreLikeIt(len(rows)-1), help)
			warnings = append(warnings, sim.ParamError{
				Path:   "params.roads",
				Row:    rows[0] + 1,
				Reason: reason,
			})
		}
	}
	traps, cutOff, hub := r.traps(p.Roads)
	warn(warning.RowsLeftOut, r.deadEnds, "is one-way to a dead end, and is not used",
		"to use it, add a road out of the dead end, or make it two-way")
	warn(warning.Unreachable, traps,
		fmt.Sprintf("is one-way, and no route leads back to %q, so vehicles gather beyond it", hub),
		"remove it, or add a return route")
	warn(warning.Unreachable, cutOff,
		fmt.Sprintf("is cut off from %q, so some destinations are unreachable", hub),
		"remove it, or connect it")
	return slices.Concat(warnings, p.doubtDirections(r), p.doubtLengths(), p.shortRoad(r))
}

func (p *Params) shortRoad(r *review) []sim.ParamError {
	distance := p.distances()
	longest := 0.0
	var first []sim.ParamError
	for i, road := range p.Roads {
		length := cmp.Or(road.Length, distance(road))
		longest = max(longest, length)
		limit := p.limit(road)
		if first == nil && !r.unused[i] && length > 0 && inCells(length, limit) < limit {
			reason := warning.Markf(warning.DoubtfulValue, "",
				"a road of %.4g m is shorter than the distance per step of %g m, "+
					"and slows the vehicles, which pass at most one junction per step: "+
					"join such roads to their neighbours, or give them a lower limit",
				length, float64(limit)*cellLength)
			first = []sim.ParamError{{Path: "params.roads", Row: i + 1, Reason: reason}}
		}
	}
	if longest > 0 && longest < cellLength/2 {
		reason := warning.Markf(warning.Refused, "", "the longest road is %.4g m long, so lengths or positions seem to be "+
			"degrees that are read as metres: put longitudes and latitudes in "+
			"params.earth_junctions, and specify lengths in metres or omit them", longest)
		return []sim.ParamError{{Path: "params.roads", Row: 1, Reason: reason}}
	}
	return first
}
