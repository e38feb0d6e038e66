package control

import (
	"math"

	"github.com/simnode/simnode/internal/sums"
)

// seriesNumbers is the count of numbers that a series can have.
const seriesNumbers = math.MaxUint16 + 1

func appendDeferred(dst []byte, d Deferred, labels []sums.Label) []byte {
	dst = number(appendTime(flag(dst, d.Any), d.From), uint64(d.Summing))
	dst = number(dst, uint64(len(labels)))
	for _, label := range labels {
		dst = number(number(dst, uint64(label.Series)), label.Key)
	}
	return dst
}

func (r *reader) deferred() (Deferred, []sums.Label) {
	d := Deferred{r.flag("deferred"), r.time("first deferred"), r.summing()}
	labels := readList(r, "labels", math.MaxInt32, 2, func() sums.Label {
		return sums.Label{Series: uint16(r.index("series", seriesNumbers)), Key: r.number("label")}
	})
	if d == (Deferred{}) && labels == nil {
		r.fail("deferred observations without content")
	}
	return d, labels
}

func (r *reader) summing() Summing { return Summing(r.index("summing", int(SumNothing)+1)) }
