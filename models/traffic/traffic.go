package traffic

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Roads          []Road          `table:"yes" default:"" fork:"no" doc:"the roads; by default a ring road"`
	Junctions      []sim.Node      `table:"yes" default:"" needs:"roads" doc:"positions of the junctions, for the map and for missing lengths"`
	EarthJunctions []sim.EarthNode `param:"earth_junctions" table:"yes" default:"" needs:"roads" added:"yes" doc:"instead of junctions: their latitudes and longitudes"`
	Cells          int64           `default:"10000" min:"1" max:"100000000" unless:"roads|map" doc:"cells of the ring"`
	Stretches      int64           `default:"32" min:"1" max:"1000000" unless:"roads|map" doc:"maximum number of roads in the ring"`
	Density        float64         `default:"0.1" min:"0" max:"1" doc:"fraction of cells occupied by a vehicle"`
	TopSpeed       int32           `param:"top_speed" default:"5" min:"1" max:"100" doc:"maximum speed in cells per step; one cell per step is 27 km/h"`
	Slowdown       float64         `default:"0.25" min:"0" max:"1" fork:"yes" doc:"probability that a vehicle slows down in a step"`
	Destinations   int             `default:"200" min:"2" max:"1000000" needs:"roads|map" doc:"maximum number of junctions chosen at random as destinations"`
	Patience       sim.Duration    `default:"30 s" min:"1 s" needs:"roads|map" fork:"yes" doc:"waiting time at a junction after which a driver takes any road"`
	Warmup         sim.Duration    `default:"0 s" min:"0 s" time:"point" doc:"start of the period covered by the results"`
	Map            sim.File        `default:"" added:"yes" geo:"yes" fork:"no" doc:"instead of roads: OpenStreetMap, lines in GeoJSON, the edges of osmnx, GMNS or TNTP"`
}

// lookahead is the delay of every event between junctions. They arrive before the next step.
const lookahead = 200 * sim.Millisecond

// none is the destination of a vehicle that has no way to one.
const none = -1

type vehicle struct {
	// Cell counts from the start of its lane.
	Cell int32
	// Speed is in cells per step.
	Speed int32
	// Next is the lane that it will take at the junction ahead.
	Next int32
	// Destination is a junction, or none.
	Destination int32
	// Departed is the step in which its trip began.
	Departed int64
	// Arriving is set if its trip ends at the junction ahead. Destination is then that of the next.
	Arriving bool
}

// approach is a lane as the junction at its end holds it.
type approach struct {
	Lane int32
	// Room is the lane's room as the junction at its start knows it.
	Room int32
	// Waited is how long the first vehicle has stood in the last cell.
	Waited sim.Duration
	// Vehicles start with the one nearest to the junction.
	Vehicles []vehicle
}

// exit is a lane as the junction at its start knows it.
type exit struct {
	Lane int32
	// Room is the number of free cells at the start of the lane, up to the top speed.
	Room int32
	// Entered is the last step in which a vehicle entered the lane, or -1.
	Entered int64
}

type junction struct {
	Approaches []approach
	Exits      []exit
	// Measured covers the time since the warm-up.
	Measured tally
}

type roomNews struct{ Lane, Room int32 }

type traffic struct {
	*Params
	*roads
	routes       *sim.Routes
	destinations []int32

	junctions sim.Kind[junction]
	enter     sim.Event[vehicle]
	room      sim.Event[roomNews]

	moved, unreachable sim.Counter
	trip               sim.Sample
}

func setup(b *sim.Builder, p *Params) error {
	if b.Space().Kind != sim.NoSpace {
		return sim.BadParam("space", "the model has no space: remove it, and specify positions in params.junctions")
	}
	if p.Map.Name != "" {
		tables, err := p.fromMap(b)
		if err != nil {
			return err
		}
		p = tables
		b.Uses(feature.Map)
	}
	r, err := newRoads(b, p)
	if err != nil {
		return err
	}
	if p.Map.Name == "" && r.repeated > 0 {
		b.Note("params.roads: a two-way road that is listed again in reverse adds no lanes (%s)", wording.Counted(r.repeated, "row"))
	}
	b.SetSteps(sim.Second, sim.AllAtOnce)
	b.AllowSpeculation()
	b.SetLimits(sim.Limits{Lookahead: lookahead, LocalSends: true})
	t := &traffic{
		Params: p, roads: r, routes: r.net.Routes(r.steps),
		junctions:   sim.DefineKind[junction](b, "junction", "moves the vehicles on the lanes that lead to it"),
		enter:       sim.DefineEvent[vehicle](b, "enter", sim.Planned),
		room:        sim.DefineEvent[roomNews](b, "room", sim.Planned),
		moved:       sim.DefineCounter(b, "moved", "1", "distance travelled by vehicles, in cells"),
		unreachable: sim.DefineCounter(b, "unreachable", "1", "destinations abandoned because no road leads there"),
		trip:        sim.DefineSample(b, "trip", "s", "time from one destination to the next"),
	}
	sim.OnStart(t.junctions, t.start)
	sim.OnPhase(t.junctions, sim.DefinePhase(b, "drive"), t.drive)
	sim.Handle(t.junctions, t.enter, t.onEnter)
	sim.Handle(t.junctions, t.room, t.onRoom)
	t.populate(b)
	t.draw(b)
	b.Results(t.results)
	return nil
}

func (p *Params) vehiclesIn(cells int64) int64 { return int64(math.Round(p.Density * float64(cells))) }

// populate adds the junctions, with vehicles at rest in cells that are drawn at random.
func (t *traffic) populate(b *sim.Builder) {
	junctions := make([]junction, t.net.Nodes())
	r := b.Stream("vehicles")
	cells := t.cells
	vehicles := t.vehiclesIn(t.cells)
	for i, l := range t.lanes {
		if l.cells == 0 || l.unused {
			continue
		}
		a := approach{Lane: int32(i)}
		for cell := range l.cells {
			if r.IntN(cells) < vehicles {
				a.Vehicles = append(a.Vehicles, vehicle{Cell: cell, Destination: none})
				vehicles--
			}
			cells--
		}
		slices.Reverse(a.Vehicles)
		a.Room = t.roomOf(&a)
		junctions[l.to].Approaches = append(junctions[l.to].Approaches, a)
		junctions[l.from].Exits = append(junctions[l.from].Exits, exit{Lane: a.Lane, Room: a.Room, Entered: -1})
	}
	for node, j := range junctions {
		id := sim.Add(t.junctions, sim.Vec{}, j)
		t.net.Place(id, node)
		b.SetWeight(id, 1+float64(j.vehicles())/10)
		if len(j.Approaches) > 0 {
			t.destinations = append(t.destinations, int32(node))
		}
	}
	sim.Shuffle(b.Stream("destinations"), t.destinations)
	t.destinations = t.destinations[:min(len(t.destinations), t.Destinations)]
}

func (t *traffic) roomOf(a *approach) int32 {
	if n := len(a.Vehicles); n > 0 {
		return min(a.Vehicles[n-1].Cell, t.TopSpeed)
	}
	return min(t.lanes[a.Lane].cells, t.TopSpeed)
}

func (t *traffic) start(c *sim.Context, s *junction) {
	for _, a := range s.Approaches {
		for i := range a.Vehicles {
			t.plan(c, s, t.lanes[a.Lane].to, &a.Vehicles[i])
		}
	}
}

// plan chooses the lane that a vehicle will take at the junction here.
func (t *traffic) plan(c *sim.Context, s *junction, here int, v *vehicle) {
	v.Arriving = int(v.Destination) == here
	if v.Destination == none {
		v.Departed = c.Step()
	}
	for len(t.destinations) > 1 && (v.Destination == none || int(v.Destination) == here) {
		v.Destination = t.destinations[c.Rand().IntN(int64(len(t.destinations)))]
	}
	if len(s.Exits) == 1 { // no search, so that a ring can have any number of junctions
		v.Next = s.Exits[0].Lane
		return
	}
	if v.Destination != none {
		if arc, ok := t.routes.Next(here, int(v.Destination)); ok {
			v.Next = t.laneOf(arc)
			return
		}
		t.unreachable.Add(c, 1)
	}
	v.Destination, v.Next = none, anyExit(c, s)
}

// exitOf returns a junction's exit into a lane. The search is for a stored run that began with
// unused lanes: there, a lane may come later than its index says.
func (t *traffic) exitOf(s *junction, lane int32) *exit {
	i := t.lanes[lane].exit
	for s.Exits[i].Lane != lane {
		i++
	}
	return &s.Exits[i]
}

func (t *traffic) approachOf(s *junction, lane int32) *approach {
	i := t.lanes[lane].approach
	for s.Approaches[i].Lane != lane {
		i++
	}
	return &s.Approaches[i]
}

func anyExit(c *sim.Context, s *junction) int32 {
	return s.Exits[c.Rand().IntN(int64(len(s.Exits)))].Lane
}

// drive moves the vehicles of all approaches. The order of those is the lot by which they merge.
func (t *traffic) drive(c *sim.Context, s *junction) {
	order := make([]int, 0, 8)
	for i := range s.Approaches {
		if len(s.Approaches[i].Vehicles) > 0 {
			order = append(order, i)
		}
	}
	sim.Shuffle(c.Rand(), order)
	var moved int64
	for _, i := range order {
		a := &s.Approaches[i]
		moved += t.advance(c, s, a)
		if room := t.roomOf(a); room != a.Room {
			a.Room = room
			t.room.Send(c, t.net.Entity(t.lanes[a.Lane].from), lookahead, roomNews{a.Lane, room})
		}
	}
	if moved > 0 {
		t.moved.Add(c, moved)
	}
	if t.measures(c) {
		s.Measured.Steps++
		s.Measured.Moved += moved
	}
}

// advance applies the automaton to a lane with vehicles, and returns the cells that they move. Each
// brakes for where the one ahead was before the step, so only the first can leave the lane.
func (t *traffic) advance(c *sim.Context, s *junction, a *approach) (moved int64) {
	l := &t.lanes[a.Lane]
	first := &a.Vehicles[0]
	r := c.Rand()
	if a.Waited >= t.Patience {
		first.Next = anyExit(c, s)
	}
	out, obstacle := t.exitOf(s, first.Next), l.cells
	if out.Entered != c.Step() {
		obstacle += out.Room
	}
	for i := range a.Vehicles {
		v := &a.Vehicles[i]
		v.Speed = min(v.Speed+1, l.limit, obstacle-v.Cell-1)
		if v.Speed > 0 && r.Bernoulli(t.Slowdown) {
			v.Speed--
		}
		obstacle = v.Cell
		v.Cell += v.Speed
		moved += int64(v.Speed)
	}
	a.Waited += sim.Second
	if first.Speed > 0 || first.Cell < l.cells-1 {
		a.Waited = 0
	}
	if first.Cell >= l.cells {
		first.Cell -= l.cells
		t.pass(c, s, out, *first)
		a.Vehicles = slices.Delete(a.Vehicles, 0, 1)
	}
	return moved
}

// pass hands a vehicle to the junction at the end of the lane that it has entered.
func (t *traffic) pass(c *sim.Context, s *junction, out *exit, v vehicle) {
	if v.Arriving {
		steps := c.Step() - v.Departed
		t.trip.Observe(c, float64(steps))
		v.Departed = c.Step()
		if t.measures(c) {
			s.Measured.Trips++
			s.Measured.TripSteps += steps
		}
	}
	out.Room, out.Entered = v.Cell, c.Step()
	t.enter.Send(c, t.net.Entity(t.lanes[v.Next].to), lookahead, v)
}

func (t *traffic) onEnter(c *sim.Context, s *junction, v vehicle) {
	l, a := &t.lanes[v.Next], t.approachOf(s, v.Next)
	t.plan(c, s, l.to, &v)
	a.Vehicles, a.Room = append(a.Vehicles, v), v.Cell
}

func (t *traffic) onRoom(c *sim.Context, s *junction, news roomNews) {
	// The sender knew nothing yet of a vehicle that entered in this step.
	if out := t.exitOf(s, news.Lane); out.Entered != c.Step() {
		out.Room = news.Room
	}
}
