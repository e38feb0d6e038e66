package roads

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// addEarlier is Add by the rules of earlier programs.
func (d *Demand) addEarlier(from, to []int32, trips float64, depart sim.Time) bool {
	trips = fp.Unfused(trips * d.Scale)
	single := len(from) == 1 && len(to) == 1
	if single && from[0] == to[0] {
		d.Circular += trips
		return true
	}
	whole := max(math.Round(trips+d.owed), 0)
	if whole > float64(MaxTrips-len(d.Trips)) {
		return false
	}
	d.owed += trips - whole
	if single && trips != whole {
		d.fractions = append(d.fractions, fraction{from[0], to[0], trips - whole})
	}
	offset := 0.0
	if depart == ByProfile {
		offset = fp.Unfused(d.Rand.Float64())
	}
	for i := range int(whole) {
		trip := Trip{
			Depart: depart,
			From:   d.pick(from),
			To:     d.pick(to),
			Number: int32(len(d.Trips) + 1),
		}
		for trip.From == trip.To {
			trip.From, trip.To = d.pick(from), d.pick(to)
		}
		if depart == ByProfile {
			trip.Depart = d.timeAt((float64(i) + offset) / whole)
		}
		d.Trips = append(d.Trips, trip)
	}
	return true
}

func (d *Demand) pick(junctions []int32) int32 {
	if len(junctions) == 1 {
		return junctions[0]
	}
	return junctions[d.Rand.IntN(int64(len(junctions)))]
}

type earlierTripRow struct {
	Trip   int32   `col:"trip"`
	From   name    `col:"from"`
	To     name    `col:"to"`
	Depart float64 `col:"depart" unit:"s"`
	Time   float64 `col:"travel_time" unit:"s"`
}

// defineEarlierTripRows declares the table of trips with the columns of earlier programs.
func (t *Traffic) defineEarlierTripRows() tripWriter {
	table := sim.DefineTable[earlierTripRow](t.builder, t.Name+"_trips", tripRowsDoc)
	return func(c *sim.Context, trip *Trip, seconds, _ float64) {
		table.Write(c, earlierTripRow{
			Trip:   trip.Number,
			From:   t.names[trip.From],
			To:     t.names[trip.To],
			Depart: trip.Depart.Seconds(),
			Time:   seconds,
		})
	}
}
