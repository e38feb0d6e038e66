package traffic

import (
	"strings"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/sim"
)

// fromMap returns a copy of the parameters whose roads and junctions are read from p.Map. A file
// whose coordinates cannot be degrees is read as metres.
func (p Params) fromMap(b *sim.Builder) (*Params, error) {
	if len(p.Roads) > 0 {
		return nil, sim.BadParam("params.map", "params.roads gives the roads too: keep one")
	}
	p.Junctions, p.EarthJunctions = nil, nil
	streets, err := geo.ReadStreets(p.Map, sim.Earth, "cars")
	if err != nil {
		streets, _ = geo.ReadStreets(p.Map, sim.Plane, "cars")
		if streets == nil {
			return nil, sim.BadParam("params.map", "%s: %v", p.Map.Name, err)
		}
	}
	for _, j := range streets.Junctions {
		if err == nil {
			p.EarthJunctions = append(p.EarthJunctions, sim.EarthNode{
				Name: j.Name,
				Lat:  j.At.Y,
				Lon:  j.At.X,
			})
		} else {
			p.Junctions = append(p.Junctions, sim.Node{Name: j.Name, X: j.At.X, Y: j.At.Y})
		}
	}
	// reviewRoads later joins the two directions of a street, matching them by their ends and
	// length.
	listed := map[[3]int32]bool{}
	for _, l := range streets.Links {
		listed[[3]int32{l.From, l.To, inCells(l.Length, maxCells)}] = true
	}
	for _, l := range streets.Links {
		road := Road{
			From:   streets.Junctions[l.From].Name,
			To:     streets.Junctions[l.To].Name,
			Length: max(l.Length, 1),
		}
		road.OneWay = !listed[[3]int32{l.To, l.From, inCells(l.Length, maxCells)}]
		if l.FreeTime > 0 {
			road.Limit = l.Length / l.FreeTime
		}
		p.Roads = append(p.Roads, road)
	}
	for _, w := range streets.Warnings {
		b.Warnf("%s: %v", p.Map.Name, w)
	}
	b.Warnf("%s: %s; this model uses no lanes, traffic lights or turn restrictions",
		p.Map.Name, strings.Join(streets.Notes, "; "))
	b.DrawBase(streets.Credit, streets.Backdrop...)
	return &p, nil
}
