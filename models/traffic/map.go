package traffic

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

func readMap(file sim.File, earth bool) (*streets.Network, error) {
	return streets.Options{Profile: streets.Cars, Earth: earth, IgnoresCapacity: true}.Read(file.Data, nil)
}

// fromMap returns a copy of the parameters whose roads and junctions are read from p.Map. A file
// whose coordinates cannot be degrees is read as metres.
func (p Params) fromMap(b *sim.Builder) (*Params, error) {
	if len(p.Roads) > 0 {
		return nil, sim.BadParam("params.map", "params.roads also defines the roads: use only one of them")
	}
	p.Junctions, p.EarthJunctions = nil, nil
	network, err := readMap(p.Map, true)
	if err != nil {
		network, _ = readMap(p.Map, false)
		if network == nil {
			return nil, sim.BadParam("params.map", "%s: %v", p.Map.Name, err)
		}
	}
	for _, j := range network.Junctions {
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
	for _, l := range network.Links {
		listed[[3]int32{l.From, l.To, inCells(l.Length, maxCells)}] = true
	}
	for _, l := range network.Links {
		road := Road{
			From:   network.Junctions[l.From].Name,
			To:     network.Junctions[l.To].Name,
			Length: max(l.Length, 1),
		}
		road.OneWay = !listed[[3]int32{l.To, l.From, inCells(l.Length, maxCells)}]
		if l.FreeTime > 0 {
			road.Limit = l.Length / l.FreeTime
		}
		p.Roads = append(p.Roads, road)
	}
	if c := streets.ConversionOf(network); c != nil && c.IsFromProjection() {
		b.Uses(feature.ProjectedMap)
	}
	for _, w := range slices.Concat(network.Warnings, streets.Refusals(network)) {
		b.Warn(w.Code(warning.DoubtfulGeography), "params.map", "%s: %v", p.Map.Name, w)
	}
	for _, doubt := range streets.DoubtsOf(network).WithoutMapping("lanes", "capacity") {
		b.Warn(warning.Refused, "params.map", "%s: %v", p.Map.Name, doubt)
	}
	b.Note("%s: %s; this model uses no lanes, traffic lights or turn restrictions",
		p.Map.Name, strings.Join(network.Notes, "; "))
	b.DrawBase(network.Credit, network.Backdrop...)
	return &p, nil
}
