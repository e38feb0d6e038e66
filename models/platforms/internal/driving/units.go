package driving

import (
	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/sim"
)

// tntpSettings holds what a TNTP network or a table of links may leave open.
type tntpSettings struct {
	TimeUnit       sim.Duration `param:"time_unit" optional:"yes" min:"1 ms" max:"1 d" doc:"for TNTP, the unit of free-flow times, such as 1 min or 1 h"`
	LengthUnit     float64      `param:"length_unit" optional:"yes" unit:"m" min:"0.001 m" max:"1000 km" doc:"for TNTP, the unit of lengths, such as 1 km or 1 mi"`
	CapacityPer    string       `param:"capacity_per" optional:"yes" enum:"link,lane" doc:"for TNTP and tables, whether a capacity is per link, or per lane and multiplied by the lanes column"`
	CapacityFactor float64      `param:"capacity_factor" optional:"yes" min:"1e-6" max:"1e6" doc:"for TNTP and tables, the factor that converts capacities to vehicles per hour, such as 0.1 for daily capacities"`
}

func (set *tntpSettings) units() geo.StreetUnits {
	return geo.StreetUnits{
		Seconds:        set.TimeUnit.Seconds(),
		Metres:         set.LengthUnit,
		CapacityPer:    set.CapacityPer,
		CapacityFactor: set.CapacityFactor,
	}
}
