package epidemic

import (
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// Town is a row of the towns table.
type Town struct {
	Name       string  `col:"name" doc:"name of the town; need not be unique"`
	Lat        float64 `col:"lat" unit:"deg" min:"-90 deg" max:"90 deg" doc:"degrees north"`
	Lon        float64 `col:"lon" unit:"deg" min:"-180 deg" max:"180 deg" doc:"degrees east"`
	Population int64   `col:"population" min:"1" max:"10000000000" doc:"number of people"`
}

type world struct {
	towns  []Town
	origin int
	people int64
	// cumulative is the population of each town and those before it.
	cumulative []int64
	earth      *spatial.Space
}

func newWorld(p *Params) (*world, error) {
	earth, err := spatial.New(sim.Space{Kind: sim.Earth, Dims: 3, Bounds: sim.Box{Min: sim.Vec{X: -180, Y: -90}, Max: sim.Vec{X: 180, Y: 90}}})
	if err != nil {
		return nil, err
	}
	w := &world{towns: p.Towns, earth: earth}
	if len(w.towns) == 0 {
		w.towns = []Town{{Population: p.Population}}
	}
	if p.Origin != "" {
		if w.origin = slices.IndexFunc(p.Towns, func(t Town) bool { return t.Name == p.Origin }); w.origin < 0 {
			var names []string
			for _, t := range p.Towns {
				names = append(names, t.Name)
			}
			return nil, sim.UnknownName("params.origin", 0, p.Origin, names, "unknown town %q: use a name from params.towns", p.Origin)
		}
	}
	if n := w.towns[w.origin].Population; p.Infected > n {
		return nil, sim.BadParam("params.infected", "%d is more than the population of the town: use at most %d", p.Infected, n)
	}
	for _, t := range w.towns {
		w.people += t.Population
		w.cumulative = append(w.cumulative, w.people)
	}
	return w, nil
}

// Warnings implements sim.Warner.
func (p *Params) Warnings() []sim.ParamError {
	named := func(t Town) bool { return t.Name == p.Origin }
	first := slices.IndexFunc(p.Towns, named)
	if p.Origin == "" || first < 0 || !slices.ContainsFunc(p.Towns[first+1:], named) {
		return nil
	}
	return []sim.ParamError{{Path: "params.towns", Row: first + 1, Reason: warning.Markf(warning.Refused, "",
		"several towns are called %q, so params.origin could mean any of them: rename all but one", p.Origin)}}
}

func (w *world) hasTravel() bool { return len(w.towns) > 1 }

// pickTown returns the town of a random person.
func (w *world) pickTown(r *sim.Rand) int {
	i, _ := slices.BinarySearch(w.cumulative, r.IntN(w.people)+1)
	return i
}

func (w *world) place(town int) sim.Vec { return sim.Vec{X: w.towns[town].Lon, Y: w.towns[town].Lat} }

func (w *world) distance(from, to int) float64 { return w.earth.Distance(w.place(from), w.place(to)) }

// bounds returns a box around the towns.
func (w *world) bounds() sim.Box {
	const margin = 0.01 // degrees; it keeps the outermost towns inside despite rounding
	places := make([]sim.Vec, len(w.towns))
	for town := range places {
		places[town] = w.place(town)
	}
	return worldmap.Bounds(places, margin)
}
