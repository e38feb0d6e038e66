package roads

import (
	"strings"

	"github.com/simnode/simnode/sim"
)

// MaxLabel is the number of bytes at which the table of trips cuts IDs and the names of zones.
const MaxLabel = 256

// Labels holds what the table of trips shows of their source. The lists have an element for each
// Trip.Number from 1 on, and may end early.
type Labels struct {
	IDs []string
	// Zones holds the zones of origin and destination, as indexes in ZoneNames.
	Zones     [][2]int32
	ZoneNames []string
}

// Longest returns the length in bytes of the longest ID or name.
func (l *Labels) Longest() (longest int) {
	for _, list := range [][]string{l.IDs, l.ZoneNames} {
		for _, text := range list {
			longest = max(longest, len(text))
		}
	}
	return longest
}

// textCell is a column of text. Rows have a fixed size, so a table takes the narrowest that fits.
type textCell interface {
	[8]byte | [48]byte | [MaxLabel]byte
}

func cellOf[L textCell](text string) (cell L) {
	if len(text) > len(cell) {
		text = strings.ToValidUTF8(text[:len(cell)], "")
	}
	for i := range len(text) {
		cell[i] = text[i]
	}
	return cell
}

type tripRow[L textCell] struct {
	Trip     int32   `col:"trip"`
	From     name    `col:"from"`
	To       name    `col:"to"`
	Depart   float64 `col:"depart" unit:"s"`
	Time     float64 `col:"travel_time" unit:"s"`
	Distance float64 `col:"distance" unit:"m"`
	ID       L       `col:"id"`
	FromZone L       `col:"from_zone"`
	ToZone   L       `col:"to_zone"`
}

const tripRowsDoc = "the trips that have arrived in the last iteration"

// tripWriter writes the row of a trip that has arrived.
type tripWriter func(c *sim.Context, trip *Trip, seconds, metres float64)

// defineTripRows declares the table of trips.
func (t *Traffic) defineTripRows() tripWriter {
	switch longest := t.Labels.Longest(); {
	case longest <= 8:
		return defineTripRowsWith[[8]byte](t)
	case longest <= 48:
		return defineTripRowsWith[[48]byte](t)
	}
	return defineTripRowsWith[[MaxLabel]byte](t)
}

func defineTripRowsWith[L textCell](t *Traffic) tripWriter {
	table := sim.DefineTable[tripRow[L]](t.builder, t.Name+"_trips", tripRowsDoc)
	labels := &t.Labels
	return func(c *sim.Context, trip *Trip, seconds, metres float64) {
		row := tripRow[L]{
			Trip:     trip.Number,
			From:     t.names[trip.From],
			To:       t.names[trip.To],
			Depart:   trip.Depart.Seconds(),
			Time:     seconds,
			Distance: metres,
		}
		i := uint(trip.Number - 1)
		if i < uint(len(labels.IDs)) {
			row.ID = cellOf[L](labels.IDs[i])
		}
		if i < uint(len(labels.Zones)) {
			row.FromZone = cellOf[L](labels.ZoneNames[labels.Zones[i][0]])
			row.ToZone = cellOf[L](labels.ZoneNames[labels.Zones[i][1]])
		}
		table.Write(c, row)
	}
}
