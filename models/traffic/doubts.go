package traffic

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file refuses a table of roads whose rows speak against the way in which they would be read.

// ReviewUnread refuses a column that seems to tell which roads are one-way.
func (Road) ReviewUnread(unread scenario.Unread) {
	found := evidence.TellingDirections(unread.Columns)
	if len(found) == 0 || unread.Has("one_way") {
		return
	}
	blanks := map[string]string{}
	for _, value := range found[0].Values() {
		blanks[value] = "?"
	}
	help := `one_way is true if a road leads only from "from" to "to", and false if it is two-way; `
	unread.Refuse(found, help+unread.ReadingHelp(found[0], "one_way", blanks),
		"the column %q seems to give %s, but is not read", found[0].Name, evidence.OneWay)
}

// doubtDirections refuses a table that has a row for each direction, and does not say so.
func (p *Params) doubtDirections(r *review) []sim.ParamError {
	if slices.ContainsFunc(p.Roads, func(road Road) bool { return road.OneWay || road.Way == sim.CellGiven }) {
		return nil
	}
	listed := map[[2]string]bool{}
	for _, road := range p.Roads {
		listed[[2]string{road.From, road.To}] = true
	}
	listing := evidence.Listing{Rows: len(p.Roads)}
	alone := -1
	for i, road := range slices.Backward(p.Roads) {
		if road.From == road.To {
			continue
		} else if listed[[2]string{road.To, road.From}] {
			listing.Reversed++
		}
		if back, isPaired := r.wayBack[i]; isPaired && p.Roads[back].Limit == road.Limit {
			listing.Repeated += 2
		} else if !isPaired && !r.unused[i] {
			alone = i
		}
	}
	if alone < 0 || !listing.IsByDirection() {
		return nil
	}
	return []sim.ParamError{{Path: "params.roads", Row: alone + 1, Reason: warning.Markf(warning.Refused, "",
		"%d of %d rows are listed again in reverse, as if each row were one-way, but this row would be "+
			"read as a two-way road: add the column one_way, with true or false", listing.Reversed, listing.Rows)}}
}

// doubtLengths refuses lengths that fit the positions only in another unit.
func (p *Params) doubtLengths() []sim.ParamError {
	distance := p.distances()
	spans := make(evidence.Spans, len(p.Roads))
	for i, road := range p.Roads {
		spans[i] = evidence.Span{Stated: road.Length, Drawn: distance(road)}
	}
	meant, read, isMistaken := spans.Mistaken()
	if !isMistaken {
		return nil
	}
	return []sim.ParamError{{Path: "params.roads", Reason: warning.Markf(warning.Refused, "",
		"most lengths are %.4g times the distance between their junctions, as if %s were read as %s: "+
			"correct the unit or, if the lengths are right, leave out the table of junctions",
		read.Size/meant.Size, meant.Name, read.Name)}}
}

// distances returns a function that gives the metres between the ends of a road.
func (p *Params) distances() func(Road) float64 {
	at := map[string]sim.Node{}
	for _, j := range p.Junctions {
		at[j.Name] = j
	}
	for _, j := range p.EarthJunctions {
		at[j.Name] = sim.Node{X: j.Lon, Y: j.Lat}
	}
	return func(road Road) float64 {
		from, to := at[road.From], at[road.To]
		if len(p.EarthJunctions) == 0 {
			return fp.Hypot(to.X-from.X, to.Y-from.Y)
		}
		east := math.Remainder(to.X-from.X, 360) * sim.Cos(to.Y*math.Pi/180)
		return metresPerDegree * fp.Hypot(east, to.Y-from.Y)
	}
}
