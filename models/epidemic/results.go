package epidemic

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

func (m *model) results(f *sim.Final) (map[string]any, error) {
	f.WholeRun("final_size", "attack_rate")
	var people, susceptible, exposed int64
	m.eachTown(f, func(_ sim.EntityID, s residents) {
		people += s.population()
		susceptible += s.Susceptible
		exposed += s.exposed()
	})
	infectious := m.infectious.Of(f)
	results := map[string]any{
		"no_spread": m.infections.Of(f).Sum == 0,
		"peak":      int64(infectious.Max),
		"ended":     infectious.Last == 0 && exposed == 0,
	}
	if m.hasTravel() {
		people += int64(m.travelling.Of(f).Last)
		f.WholeRun("towns_reached")
		results["people"] = people
		results["towns_reached"] = int64(m.reached.Of(f).Last)
		results["journeys"] = int64(m.journeys.Of(f).Sum)
	}
	results["final_size"] = people - susceptible
	results["attack_rate"] = float64(people-susceptible) / float64(people)
	return results, nil
}

// pictures draws a map of the towns, coloured by the day of their first case.
func (m *model) pictures(f *sim.Final) ([]sim.Picture, error) {
	const (
		width     = picture.Width
		margin    = 20
		unreached = picture.None
	)
	colours := make([]picture.Colour, 6)
	for i := range colours {
		colours[i] = picture.Quantity(float64(i) / float64(len(colours)-1))
	}
	var places []sim.Vec
	largest, lastDay := int64(0), 0
	m.eachTown(f, func(id sim.EntityID, s residents) {
		places, largest = append(places, m.place(int(id)-1)), max(largest, m.towns[id-1].Population)
		if s.Reached != sim.Never {
			lastDay = max(lastDay, day(s.Reached))
		}
	})
	frame := worldmap.Fit(places)
	ground, err := frame.Begin("first-cases")
	if err != nil {
		return nil, err
	}
	legend, daysEach := frame.Height/10+margin, lastDay/len(colours)+1
	svg := []byte(picture.Start(width, legend+margin) + `<g transform="scale(0.1)">` + ground + `<g fill-opacity="0.85">`)
	m.eachTown(f, func(id sim.EntityID, s residents) {
		t, colour := m.towns[id-1], unreached
		if s.Reached != sim.Never {
			colour = colours[day(s.Reached)/daysEach]
		}
		x, y := frame.Project(m.place(int(id) - 1))
		svg = fmt.Appendf(svg, `<circle cx="%.0f" cy="%.0f" r="%.0f" fill="%s"/>`, x, y,
			max(7, 100*math.Sqrt(float64(t.Population)/float64(largest))), colour)
	})
	svg = append(svg, `</g></g></g><g fill-opacity="0.85">`...)
	for i, colour := range append(colours, unreached) {
		x, label := margin+135*i, fmt.Sprintf("day %d–%d", i*daysEach, (i+1)*daysEach)
		if colour == unreached {
			label = "not reached"
		}
		svg = fmt.Appendf(svg, `<circle cx="%d" cy="%d" r="6" fill="%s"/><text x="%d" y="%d">%s</text>`, x, legend, colour, x+11, legend+4, label)
	}
	return []sim.Picture{{
		Name: "first-cases", Title: "First case in each town",
		Caption: "The area of a circle shows the population. " + worldmap.Credit, SVG: append(svg, "</g></svg>"...),
	}}, nil
}

func day(t sim.Time) int { return int(t / sim.Time(sim.Day)) }
