package mapdraw

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

// crowdFrame is the part of a space in which a picture shows a swarm, by axis.
type crowdFrame []span

// span is a range of a coordinate. It may reach beyond the end of an axis that wraps around.
type span struct {
	from, to float64
	// period is 0 unless the axis wraps around, which it then does at end.
	period, end float64
}

func coordinates(v sim.Vec) [3]float64 { return [...]float64{v.X, v.Y, v.Z} }

// newCrowdFrame returns a frame that holds all agents, unless a few strays would make the others
// too small to see.
func newCrowdFrame(space sim.Space, list []crowd.Agent) crowdFrame {
	const straysOneIn, leastGain = 50, 3
	var whole, core crowdFrame
	for axis := range max(2, space.Dims) {
		values := make([]float64, len(list))
		for i, a := range list {
			values[i] = coordinates(a.At)[axis]
		}
		slices.Sort(values)
		all := span{from: values[0], to: values[len(values)-1], end: coordinates(space.Bounds.Max)[axis]}
		if space.Periodic[axis] {
			all.period = all.end - coordinates(space.Bounds.Min)[axis]
		}
		if around := all.shortest(values, len(values)); 3*around.length() < 2*all.length() {
			all = around
		}
		whole = append(whole, all)
		core = append(core, all.shortest(values, len(values)-len(values)/straysOneIn))
	}
	longest := core.longest()
	if longest == 0 || leastGain*longest > whole.longest() {
		return whole
	}
	for axis, s := range core {
		s.from, s.to = s.from-fp.Unfused(longest/4), s.to+fp.Unfused(longest/4)
		core[axis] = s
		if s.length() >= whole[axis].length() {
			core[axis] = whole[axis]
		}
	}
	return core
}

func (s span) length() float64 { return s.to - s.from }

// shortest returns the shortest span of the same axis that holds n of the sorted values.
func (s span) shortest(values []float64, n int) span {
	s.from, s.to = values[0], values[n-1]
	for i, from := range values {
		to := values[(i+n-1)%len(values)]
		if i+n > len(values) {
			if s.period == 0 {
				break
			}
			to += s.period
		}
		if to-from < s.length() {
			s.from, s.to = from, to
		}
	}
	return s
}

func (f crowdFrame) longest() (most float64) {
	for _, s := range f {
		most = max(most, s.length())
	}
	return most
}

func (f crowdFrame) crossesSeam() bool {
	return slices.ContainsFunc(f, func(s span) bool { return s.period > 0 && (s.to > s.end || s.from < s.end-s.period) })
}

// place returns the copy of a position that lies in the frame, or false.
func (f crowdFrame) place(at sim.Vec) (_ sim.Vec, isInside bool) {
	var moved [3]float64
	for axis, s := range f {
		x := coordinates(at)[axis]
		if x < s.from {
			x += s.period
		} else if x > s.to {
			x -= s.period
		}
		moved[axis] = x
		if x < s.from || x > s.to {
			return at, false
		}
	}
	return sim.Vec{X: moved[0], Y: moved[1], Z: moved[2]}, true
}

// corners returns two opposite corners in x and y, which differ.
func (f crowdFrame) corners() []sim.Vec {
	low, high := sim.Vec{X: f[0].from, Y: f[1].from}, sim.Vec{X: f[0].to, Y: f[1].to}
	if low == high {
		margin := max(1, math.Abs(low.X)/1e6)
		low.X, high.X = low.X-margin, high.X+margin
	}
	return []sim.Vec{low, high}
}

func (f crowdFrame) String() string {
	var spans []string
	for axis, s := range f {
		unit, size := lengthUnit(cmp.Or(f.longest(), 1))
		// The digits suit the size of the frame, however far from the origin it is.
		rounded := func(x float64) string { return report.Number(math.Round(x/size*10) / 10) }
		spans = append(spans, "xyz"[axis:axis+1]+" from "+rounded(s.from)+" to "+rounded(s.to)+" "+unit)
	}
	text := strings.Join(spans, ", ")
	if f.crossesSeam() {
		text += ", across a seam of the torus"
	}
	return text
}

// lengthUnit returns the unit in which to write a length, and its size in metres.
func lengthUnit(metres float64) (name string, size float64) {
	switch metres = math.Abs(metres); {
	case metres >= 1000:
		return "km", 1000
	case metres >= 0.1 || metres == 0:
		return "m", 1
	case metres >= 1e-3:
		return "mm", 1e-3
	}
	return "µm", 1e-6
}

func length(metres float64) string {
	unit, size := lengthUnit(metres)
	return report.Rounded(metres/size) + " " + unit
}
