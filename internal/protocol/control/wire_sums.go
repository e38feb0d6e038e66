package control

import (
	"math"

	"github.com/simnode/simnode/internal/results/sums"
)

// seriesNumbers is the count of numbers that a series can have.
const seriesNumbers = math.MaxUint16 + 1

func appendDeferred(dst []byte, d Deferred, labels []sums.Label) []byte {
	dst = appendSumming(appendTime(flag(dst, d.Any), d.From), d.Summing, d.Grid)
	dst = number(dst, uint64(len(labels)))
	for _, label := range labels {
		dst = number(number(dst, uint64(label.Series)), label.Key)
	}
	return dst
}

func (r *reader) deferred() (Deferred, []sums.Label) {
	d := Deferred{Any: r.flag("deferred"), From: r.time("first deferred")}
	d.Summing, d.Grid = r.summing()
	labels := readList(r, "labels", math.MaxInt32, 2, func() sums.Label {
		return sums.Label{Series: uint16(r.index("series", seriesNumbers)), Key: r.number("label")}
	})
	if d == (Deferred{}) && labels == nil {
		r.fail("deferred observations without content")
	}
	return d, labels
}

// withGrid is added to a Summing that a grid follows.
const withGrid = SumNothing + 1

func appendSumming(dst []byte, s Summing, g sums.Grid) []byte {
	if g == (sums.Grid{}) {
		return number(dst, uint64(s))
	}
	dst = number(dst, uint64(s+withGrid))
	return appendTime(number(dst, uint64(g.Bins)), g.End)
}

func (r *reader) summing() (Summing, sums.Grid) {
	s := Summing(r.index("summing", 2*int(withGrid)))
	if s < withGrid {
		return s, sums.Grid{}
	}
	g := sums.Grid{Bins: r.index("bins", math.MaxInt32), End: r.time("end of the bins")}
	if g.Bins == 0 {
		r.fail("a grid without bins")
	}
	return s - withGrid, g
}
