package sweep

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

// Margin says how much of a difference could be due to iterations that have stopped short of their
// solutions, such as traffic with a remaining gap. The intervals do not include that error.
type Margin struct {
	// Size is the sum of the mean sim.Margin of the point and that of the baseline.
	Size Number `json:"size"`
	// Within is set if the margin could explain the verdict.
	Within bool `json:"within"`
	// Advice says whether and how the margin can be narrowed, if Within is set.
	Advice string `json:"advice,omitempty"`
}

// margins collects the margins of an output in the runs of a point.
type margins struct {
	size, reached, tightest stats.Moments
	setting                 string
}

func (m *margins) add(one sim.Margin) {
	m.size.Add(one.Size)
	m.reached.Add(one.Reached)
	m.setting = cmp.Or(m.setting, one.Setting)
	m.tightest.Add(one.Tightest)
}

// marginOf returns nil if neither point has a margin. interval is that which decides the verdict.
func marginOf(a, b *observed, mean Number, interval [2]Number) *Margin {
	x, y := a.margins.size.Mean, b.margins.size.Mean
	if x+y == 0 {
		return nil
	}
	m := &Margin{Size: Number(x + y)}
	// claim is the size of difference on which the verdict rests.
	claim := math.Abs(float64(mean))
	switch low, high := float64(interval[0]), float64(interval[1]); {
	case low > 0 || high < 0:
		claim = max(low, -high)
	case finite(low) && finite(high): // the difference is said to be at most this
		claim = max(-low, high)
	}
	// If the two points agree in both their means and their margins, they have the same error,
	// which cancels.
	isSame := claim == 0 && x == y
	if m.Within = claim < x+y && !isSame; m.Within {
		m.Advice = adviceFor(&a.margins, &b.margins)
	}
	return m
}

// tightening is the factor by which the advice lowers the tolerance that the runs have reached. The
// size of the difference is no guide: it changes with the tolerance, and the proportional one may
// be beyond any run. A step of less than leastTightening is not worth another sweep.
const tightening, leastTightening = 4, 1.6

// adviceFor returns the next step towards deciding a difference between two points.
func adviceFor(a, b *margins) string {
	setting := cmp.Or(a.setting, b.setting)
	reached := max(a.reached.Mean, b.reached.Mean)
	wanted := max(reached/tightening, a.tightest.Mean, b.tightest.Mean)
	if wanted > reached/leastTightening {
		return fmt.Sprintf("expect no verdict, since %s is about as low as these iterations get", setting)
	}
	return fmt.Sprintf("set %s to %s", setting, roundNumber(wanted))
}

// roundNumber returns whichever of 1, 2 and 5 times a power of ten is nearest to x.
func roundNumber(x float64) string {
	digits, exponent, _ := strings.Cut(strconv.FormatFloat(x, 'e', 6, 64), "e")
	first := "10"
	switch {
	case digits < "1.4":
		first = "1"
	case digits < "3.2":
		first = "2"
	case digits < "7.1":
		first = "5"
	}
	rounded, _ := strconv.ParseFloat(first+"e"+exponent, 64)
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

func (m *Margin) isWithin() bool { return m != nil && m.Within }

// markIn returns what to append to a verdict. unit follows the number.
func (m *Margin) markIn(unit string) string {
	if !m.isWithin() {
		return ""
	}
	return fmt.Sprintf(", but the remaining gaps could explain ±%s%s", report.Rounded(float64(m.Size)), unit)
}

// remedy returns a sentence that follows a marked verdict, or "".
func (m *Margin) remedy() string {
	if !m.isWithin() {
		return ""
	}
	return " For a difference of this size, " + m.Advice + "."
}

// markWithAdvice is markIn for a cell of a table.
func (m *Margin) markWithAdvice() string {
	if !m.isWithin() {
		return ""
	}
	return m.markIn("") + ": " + m.Advice
}

// orZero returns the zero Margin for nil.
func (m *Margin) orZero() Margin { return *cmp.Or(m, &Margin{}) }
