package mapdraw

import (
	"cmp"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// edgesPerTask is the number of edges that one task reads. The last bits of levels depend on it.
const edgesPerTask = 4096

// Loads is what the maps of a network show of its history. The zero value has no intervals.
type Loads struct {
	// history has its Max set.
	history sim.EdgeHistory
	// levels holds each interval's sum of value times length.
	levels []float64
	// coloured holds the values of each edge that has a colour in some interval.
	coloured map[int][]float32
}

// ReadLoads reads a history, which must have OfEdge unless it has no intervals.
func ReadLoads(team sim.Team, n sim.DrawnNetwork, h sim.EdgeHistory) Loads {
	if h.Intervals == 0 {
		return Loads{}
	}
	if h.Max == 0 && n.Style != nil {
		h.Max = n.Style.Max
	}
	if h.Max == 0 {
		h.Max = cmp.Or(greatestValue(team, n, h), 1)
	}
	parts := make([]Loads, len(n.Edges())/edgesPerTask+1)
	eachEdge(team, n, h, func(task, edge int, values []float32) {
		if parts[task].levels == nil {
			parts[task] = newLoads(h)
		}
		parts[task].add(edge, n.Edges()[edge].Length, values)
	})
	all := newLoads(h)
	for _, part := range parts {
		for i, level := range part.levels {
			all.levels[i] += level
		}
		for edge, values := range part.coloured {
			all.coloured[edge] = values
		}
	}
	return all
}

func newLoads(h sim.EdgeHistory) Loads {
	return Loads{history: h, levels: make([]float64, h.Intervals), coloured: map[int][]float32{}}
}

func (l *Loads) add(edge int, length float64, values []float32) {
	var most float32
	for i, v := range values {
		if !(v > 0) {
			continue
		}
		most = max(most, v)
		if v <= math.MaxFloat32 {
			l.levels[i] += fp.Unfused(float64(v) * length)
		}
	}
	if most > 0 && l.inkOf(float64(most), 1) > 0 {
		l.coloured[edge] = slices.Clone(values)
	}
}

// inkOf returns the index in loadInks for the mean of some values.
func (l *Loads) inkOf(sum, count float64) int {
	const inks = 5
	if fifths := inks * sum / count / l.history.Max; fifths >= 1 {
		return int(min(fifths, inks-1))
	}
	return 0
}

// greatestValue returns the greatest finite value, or 0 if none is positive.
func greatestValue(team sim.Team, n sim.DrawnNetwork, h sim.EdgeHistory) float64 {
	most := make([]float32, len(n.Edges())/edgesPerTask+1)
	eachEdge(team, n, h, func(task, _ int, values []float32) {
		for _, v := range values {
			if v > most[task] && v <= math.MaxFloat32 {
				most[task] = v
			}
		}
	})
	return float64(slices.Max(most))
}

// eachEdge calls visit with the values of each edge. The edges of one task come in order.
func eachEdge(team sim.Team, n sim.DrawnNetwork, h sim.EdgeHistory, visit func(task, edge int, values []float32)) {
	team.Ranges(len(n.Edges()), edgesPerTask, func(from, to int) {
		values := make([]float32, h.Intervals)
		for edge := from; edge < to; edge++ {
			clear(values)
			h.OfEdge(edge, values)
			visit(from/edgesPerTask, edge, values)
		}
	})
}
