package sweep

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/usage"
)

// maxParts bounds the N of I/N. It also stands for an N that is not given.
const maxParts = 100_000

// Part is one machine's part of a sweep: number Index, counted from 0, out of Of parts. The zero
// value is the whole sweep.
type Part struct {
	Index int `json:"index"`
	Of    int `json:"of"`
}

// wholeInParts marks a sweep that a crew has finished.
func wholeInParts() Part { return Part{Index: 0, Of: 1} }

// ParsePart parses I/N. Part N is the same as part 0, so that schedulers can count from 0 or 1. A part
// that merges needs no N, and may be given as I.
func ParsePart(text string) (Part, error) {
	index, of, hasCount := strings.Cut(text, "/")
	if !hasCount {
		of = strconv.Itoa(maxParts)
	}
	i, badIndex := strconv.Atoi(index)
	n, badCount := strconv.Atoi(of)
	if badIndex != nil || badCount != nil || n < 1 || n > maxParts || i < 0 || i > n {
		return Part{}, usage.Errorf("--part %q: expected I/N such as 2/8, with N up to %d and I from 1 to N or from 0 to N-1", text, maxParts)
	}
	return Part{i % n, n}, nil
}

func (p Part) isNumbered() bool { return p.Of < maxParts }

func (p Part) String() string {
	switch {
	case !p.isNumbered():
		return strconv.Itoa(p.Index)
	case p.Index == 0:
		return fmt.Sprintf("0/%d (or %[1]d/%[1]d)", p.Of)
	}
	return fmt.Sprintf("%d/%d", p.Index, p.Of)
}

// partsPerPoint returns the number of parts that work on each point. If there are enough points, a
// point that stops by precision goes to a single part, which then knows exactly when to stop.
func (s *Sweep) partsPerPoint(p Part) int {
	if len(s.Until) > 0 && s.Template.Points >= p.Of {
		return 1
	}
	return max(p.Of, 1)
}

// owns reports whether a run is in the fixed share of the Drive's part.
//
// Each N consecutive runs go to N different parts, beginning with one that a hash chooses. So the
// shares are equal in number, and no part gets all runs of one value of a list.
func (d *Drive) owns(point, replication int) bool {
	s, n := d.Sweep, d.Part.Of
	if n <= 1 {
		return true
	}
	number := point
	if s.partsPerPoint(d.Part) > 1 {
		number = (point*s.Fewest + replication) / s.runsPerObservation()
	}
	if d.dealsInTurn {
		return number%n == d.Part.Index
	}
	first := rand.NewPCG(uint64(number/n), 0).Uint64() % uint64(n)
	return (number+int(first))%n == d.Part.Index
}

// dealsInTurn reports whether the store has rows of parts that a release up to 1.4 has dealt their
// runs in turn. Other shares would lack those rows, unless all parts had one store.
func (p *outputStore) dealsInTurn(id string) bool {
	if _, isScattered := p.sizes[id+scatteredSuffix]; isScattered || p.hasRounds() {
		return false
	}
	return slices.ContainsFunc(p.rowFiles(id, Part{}), func(name string) bool { return partOf(name).Of > 1 })
}

// A part that shares a point never sees the rows of the other parts. It stops when it has at least
// minOwnRows rows and they suggest that all parts together reach precisionFactor times the target
// width. The merge applies the exact rule: it drops surplus rows and computes missing ones.
const (
	minOwnRows      = 10
	precisionFactor = 0.9
)

// excessOf estimates tally.excess for all parts together from the tally of part p alone.
func (s *Sweep) excessOf(p Part, own *tally) float64 {
	switch n := s.partsPerPoint(p); {
	case n == 1 || len(s.Until) == 0:
		return own.excess()
	case own.n < minOwnRows*s.runsPerObservation():
		return math.Inf(1)
	default:
		return own.excess() / math.Sqrt(float64(n)) / precisionFactor
	}
}
