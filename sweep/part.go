package sweep

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/usage"
)

// maxParts bounds the N of I/N.
const maxParts = 100_000

// Part is one machine's share of a sweep: number Index, counted from 0, out of Of parts. The zero
// value is the whole sweep.
type Part struct {
	Index int `json:"index"`
	Of    int `json:"of"`
}

// ParsePart parses I/N. Part N is the same as part 0, so that schedulers can count from 0 or 1.
func ParsePart(text string) (Part, error) {
	index, of, _ := strings.Cut(text, "/")
	i, badIndex := strconv.Atoi(index)
	n, badCount := strconv.Atoi(of)
	if badIndex != nil || badCount != nil || n < 1 || n > maxParts || i < 0 || i > n {
		return Part{}, usage.Errorf("--part %q: expected I/N such as 2/8, with N up to %d and I from 1 to N or from 0 to N-1", text, maxParts)
	}
	return Part{i % n, n}, nil
}

func (p Part) String() string {
	if p.Index == 0 {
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

func (s *Sweep) owns(p Part, point, replication int) bool {
	if s.partsPerPoint(p) == 1 {
		return point%max(p.Of, 1) == p.Index
	}
	return (point*s.Fewest+replication)/s.runsPerObservation()%p.Of == p.Index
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
