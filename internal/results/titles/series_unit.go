package titles

import (
	"math/big"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
)

// Unit is the unit in which a scenario asks for a result.
type Unit string

// Conversion reports whether a series can be shown in the unit of a result, and returns the factor
// for its values. If the result is the rate of a counter, the factor is for the rate per second. A
// base unit does not count, because a result has that without asking for it.
func Conversion(kind sim.SeriesKind, seriesUnit, resultUnit string) (factor float64, ok bool) {
	size, dim, known := units.Read(resultUnit)
	if !known || resultUnit == "" || resultUnit == dim.Unit() {
		return 0, false
	}
	ownSize, own, known := units.Read(seriesUnit)
	if !known { // a word, such as "ships"
		ownSize = big.NewRat(1, 1)
	}
	perTime := own
	perTime.S--
	if dim != own && (kind != sim.CounterSeries || dim != perTime) {
		return 0, false
	}
	factor, _ = new(big.Rat).Quo(ownSize, size).Float64()
	return factor, true
}
