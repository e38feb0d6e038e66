package command

import (
	"maps"
	"math"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sim"
)

// waysToRun lists the columns of the table of forms. Each form needs a cell for each.
func waysToRun() []string {
	return []string{"plan", "check", "nodes", "resume", "fork", "sweep", "tracks", "recording", "inspect", "columns"}
}

// form is a way to write a model, and a row of the table.
type form struct {
	// name is also that of its scenario in testdata/forms, which Python's tests run too.
	name string
	// models lists the built-in models of this form.
	models []string
	// tenth is a tenth of the scenario's run. A checkpoint is taken after four of them, and the run
	// is looked at after eight and a half.
	tenth sim.Duration
	// cells holds what each way must give.
	cells map[string]cell
}

func forms() []form {
	return []form{
		entitiesForm(), gridsForm(), fieldsForm(), networksForm(), swarmsForm(), coloniesForm(),
		platformsForm(), roadsForm(),
	}
}

func TestEveryFormInEveryWay(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, f := range forms() {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			run := runStraight(t, f)
			for _, way := range waysToRun() {
				t.Run(way, func(t *testing.T) { f.cells[way](t, run) })
			}
		})
	}
}

func TestTableOfFormsIsComplete(t *testing.T) {
	var placed, scenarios []string
	for _, f := range forms() {
		placed = append(placed, f.models...)
		scenarios = append(scenarios, f.file())
		got := slices.Sorted(maps.Keys(f.cells))
		if want := slices.Sorted(slices.Values(waysToRun())); !slices.Equal(got, want) {
			t.Errorf("form %s has the cells %q, not %q", f.name, got, want)
		}
	}
	for _, m := range models.All() {
		if !slices.Contains(placed, m.Name) {
			t.Errorf("model %s belongs to no form: add it to one, or give it a row of its own", m.Name)
		}
	}
	files, err := filepath.Glob(form{name: "*"}.file())
	if slices.Sort(scenarios); err != nil || !slices.Equal(files, scenarios) {
		t.Errorf("the scenarios are %q, but the rows are %q (%v)", files, scenarios, err)
	}
}

func entitiesForm() form {
	// The state has a person's position at the last second, and the heading since then.
	person := func(t *testing.T, run *formRun) sighting {
		own := run.columns(t, "person", "Pos.X", "Pos.Y", "Heading.X", "Heading.Y").first()
		return sighting{kind: "person", count: 12, id: 1, x: own[0] + own[2]/2, y: own[1] + own[3]/2}
	}
	return form{
		name:   "entities",
		models: []string{"airspace", "cartpole", "crowd", "epidemic", "ising", "life", "phold"},
		tenth:  sim.Second,
		cells: map[string]cell{
			"plan":      plans(12 + 1), // and an observer
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksRepeat("final_order"),
			"sweep":     sweeps,
			"tracks":    hasTracks(person),
			"recording": isPlayed(person),
			"inspect":   isInspected(person),
			"columns":   isRead(person),
		},
	}
}

func gridsForm() form {
	// The model counts the sheep that take their turn in the last step.
	const lastFlock = "series.sheep.last"
	flock := func(run *formRun) float64 { return *run.summary.SeriesValues[lastFlock] }
	sheep := func(t *testing.T, run *formRun) sighting {
		s := run.firstOf(t, "sheep", int(flock(run)))
		if s.x != math.Floor(s.x)+0.5 || s.y != math.Floor(s.y)+0.5 {
			t.Errorf("%+v is not at the centre of a cell", s)
		}
		return s
	}
	const refusal = "entities on a grid publish no positions (kind sheep, wolf)"
	return form{
		name:   "grids",
		models: []string{"boids", "schelling", "wolf-sheep"},
		tenth:  sim.Second,
		cells: map[string]cell{
			"plan":      plansAsManyAsAtTheEnd,
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksGive("series.sheep.min", 30), // the flock grows from the start
			"sweep":     sweepsAsAdvised(lastFlock),
			"tracks":    refusesTracks("geojson", refusal),
			"recording": refusesTracks("play", refusal),
			"inspect": allOf(isInspected(sheep),
				func(t *testing.T, run *formRun) { hasState("pasture", "occupants.sheep", flock(run))(t, run) }),
			"columns": allOf(isRead(sheep), refusesToRead("pasture", "x", "pasture is a grid")),
		},
	}
}

func fieldsForm() form {
	// The fire takes a column of 40 cells in each step. A cell has 1 for a tree, 2 while it burns,
	// and 3 afterwards.
	const sum = 40 * (9*3 + 1*2 + 30*1)
	return form{
		name:   "fields",
		models: []string{"wildfire"},
		tenth:  sim.Minute,
		cells: map[string]cell{
			"plan":      plans(1), // the lookout
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksGive("burnt", 11*40),
			"sweep":     sweeps,
			"tracks":    refusesTracks("geojson", "field forest"),
			"recording": refusesTracks("play", "field forest"),
			"inspect": allOf(hasState("forest", "cells.count", 40*40), hasState("forest", "cells.sum", sum),
				hasState("lit", "sum", 40), hasNoPosition("lit")),
			"columns": refusesToRead("forest", "value", "forest is a field"),
		},
	}
}

func networksForm() form {
	const vehicles = 30 // a twentieth of the cells: three roads of two lanes with 100 each
	const refusal = "its entities stay at the nodes of a network"
	return form{
		name:   "networks",
		models: []string{"grid", "queue", "traffic"},
		tenth:  sim.Second,
		cells: map[string]cell{
			"plan":      plans(3),
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksGive("vehicles", vehicles),
			"sweep":     sweeps,
			"tracks":    refusesTracks("geojson", refusal),
			"recording": refusesTracks("play", refusal),
			"inspect": allOf(isInspected(known("junction", 3, 2, 850, 200)),
				hasNoPosition("east", "params={roads: roads.csv}")),
			"columns": allOf(addsUpTo("junction", "vehicles", vehicles),
				refusesToRead("junction", "x", "at the nodes of network roads")),
		},
	}
}

func swarmsForm() form {
	const birds = 2100 // enough for two blocks
	// A bird flies 10 m in each step, by its new heading.
	bird := func(t *testing.T, run *formRun) sighting {
		earlier := *run
		earlier.lookTime -= sim.Second
		s := earlier.firstOf(t, "bird", birds)
		heading := run.columns(t, "bird", "East", "North").first()
		s.swarm = "birds"
		s.x += 10 * heading[0]
		s.y += 10 * heading[1]
		return s
	}
	return form{
		name:   "swarms",
		models: []string{"vicsek"},
		tenth:  sim.Second,
		cells: map[string]cell{
			"plan":      plansAgents(birds),
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksRepeat("order"),
			"sweep":     sweeps,
			"tracks":    hasTracks(bird),
			"recording": isPlayed(bird),
			"inspect":   isInspected(bird),
			"columns":   isRead(bird),
		},
	}
}

// coloniesForm is a swarm that grows, and whose blocks divide.
func coloniesForm() form {
	const germs = 1010 * 2 * 2 * 2 // more than fit into a block
	germ := func(*testing.T, *formRun) sighting {
		return sighting{swarm: "culture", kind: "germ", count: germs, id: 1, x: 300 + 3*10, y: 400}
	}
	hasDivided := func(t *testing.T, run *formRun) {
		if run.summary.Entities < 2 {
			t.Errorf("%d blocks at the end", run.summary.Entities)
		}
	}
	return form{
		name:  "colonies",
		tenth: sim.Second,
		cells: map[string]cell{
			"plan":      plansAgents(germs),
			"check":     passesCheck,
			"nodes":     allOf(hasDivided, runsOnNodes),
			"resume":    resumes,
			"fork":      forksGive("germs", germs),
			"sweep":     sweeps,
			"tracks":    hasTracks(germ, "field broth"),
			"recording": isPlayed(germ, "field broth"),
			"inspect":   allOf(isInspected(germ), hasState("broth", "cells.sum", 4*4*(0+1+2+3))),
			"columns":   allOf(isRead(germ), addsUpTo("germ", "Buds", 3*germs), refusesToRead("broth", "x", "is a field")),
		},
	}
}

func platformsForm() form {
	boat := known("boat", 3, 1, 100+8.5*10, 200)
	return form{
		name:   "platforms",
		models: []string{"platforms"},
		tenth:  sim.Second,
		cells: map[string]cell{
			"plan":      plans(3),
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksGive("ticks", 3*9),
			"sweep":     sweeps,
			"tracks":    hasTracks(boat),
			"recording": isPlayed(boat),
			"inspect":   allOf(isInspected(boat), hasState("Ada", "move.travelled", 8.5*10)),
			"columns":   allOf(isRead(boat), addsUpTo("boat", "move.travelled", 3*8.5*10)),
		},
	}
}

func roadsForm() form {
	// The van leaves the western junction after 8 minutes, at 10 m/s.
	van := known("van", 1, 1, 100+30*10, 200)
	const lacking = "the vehicles of road traffic are not entities"
	return form{
		name:   "roads",
		models: []string{"platforms"},
		tenth:  sim.Minute,
		cells: map[string]cell{
			"plan":      plans(3 + 1 + 1), // junctions, the van and the counter of trips
			"check":     passesCheck,
			"nodes":     runsOnNodes,
			"resume":    resumes,
			"fork":      forksGive("city.trip_time", 75),
			"sweep":     sweeps,
			"tracks":    allOf(hasTracks(van, lacking), refusesTracks("geojson", lacking, "platforms=[]", "templates={}")),
			"recording": allOf(isPlayed(van), isNotPlayed("2", "kinds that the recording lacks (city.junction")),
			"inspect":   allOf(isInspected(van), isInspected(known("city.junction", 3, 3, 850, 200))),
			"columns":   allOf(isRead(van), addsUpTo("city.junction", "Planned", 3)),
		},
	}
}
