package driving

import (
	"math"
	"slices"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/movement"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type driverSettings struct {
	Roads   scenario.Node   `names:"service" doc:"the name of a roads service; an OpenStreetMap file or a file of lines; or, with nodes, a table with the columns from, to, length, one_way and speed_limit"`
	Nodes   scenario.Node   `optional:"yes" doc:"a table of road nodes, with the columns name and either x and y or lat and lon"`
	For     string          `default:"cars" enum:"cars,bicycles,walking" doc:"the mode of travel, which determines the usable ways of a map and their rules"`
	Speed   platform.Number `unit:"m/s" above:"0 m/s" read:"steps" doc:"its speed where the road allows it"`
	Path    string          `default:"fastest" enum:"fastest,shortest" doc:"which route it takes; the fastest route is computed for its maximum speed"`
	Terrain string          `optional:"yes" doc:"the terrain on which the roads lie, if there are several"`
	movement.SupplySettings
}

// The nodes of the legs that end elsewhere than at a node, and the edge of those across country.
const (
	toJoin   = -1
	toLeave  = -2
	toTarget = -3
	offRoad  = -1
)

type driverState struct {
	// Legs holds the rest of the trip, backwards. The last is being driven.
	Legs []roadLeg
	// The trip joins the roads at Join, and leaves them at Leave for Target.
	Join, Leave, Target sim.Vec
	Speed               float64
	Odometer            movement.Odometer
	// On is one more than the edge where the platform is, or 0 off the roads.
	On int32
	// Reached is the event at the end of the leg.
	Reached sim.Ref
}

// driver is a platform.Mover.
type driver struct {
	slot    *platform.Slot
	speed   platform.Number
	terrain platform.Terrain
	ways    roadWays
	supply  *movement.Supply
	// queueing is nil unless the roads have traffic.
	queueing       *queueing
	state          platform.State[driverState]
	reached        sim.Event[sim.None]
	arrived, noWay platform.Signal[tripEnd]
	ends           *platform.MoveEnds
}

// tripEnd has the fields of the general mover's arrival, so that rules fit both.
type tripEnd struct {
	Target   sim.EntityID `param:"target" doc:"always nobody"`
	Position sim.Vec      `param:"position" doc:"the destination that it was given"`
}

func DriverPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "driver", Role: platform.MoverRole, Author: builtin.Author, Version: 1,
		Summary: "moves along a road network",
		Doc: "The driver moves in a straight line to the nearest point on a road, follows the roads to the point nearest " +
			"its destination, and then moves straight to the destination. It obeys one-way restrictions and speed limits. " +
			"On the roads of a roads service it queues with the traffic; on other roads, other vehicles do not slow it " +
			"down. It stands still while it is not working, and draws on a store as a mover does. " +
			"If there is terrain, both ends of each edge lie on the ground.\n\n" +
			"A process can wait for a trip with wait(move.go(site)). The wait is true on arrival. Otherwise it.reason is " +
			"no_way, empty or replaced.",
		Example: "{is: driver, roads: town.geojson, speed: 50 km/h}",
	}, installDriver)
}

func installDriver(slot *platform.Slot, set *driverSettings) {
	d := &driver{slot: slot, speed: set.Speed, state: platform.DefineState[driverState](slot),
		arrived: platform.DefineSignal[tripEnd](slot, "arrived", "it has reached its destination"),
		noWay: platform.DefineSignal[tripEnd](slot, "no_way",
			"there is no route to its destination, and it has stopped; the run fails unless a rule handles this event, or a process waits for the command")}
	d.reached = platform.DefineForecast(slot, "reached", func(p *platform.Platform, _ sim.None) {
		state := d.state.Of(p)
		state.Reached = sim.Ref{}
		if d.queueing.allows(p, state, 0) {
			d.endLeg(p, state)
		} else {
			d.move(p, sim.At(d.end(state, state.Legs[len(state.Legs)-1])))
		}
		d.drive(p)
	})
	d.terrain, _ = platform.Find[platform.Terrain](slot, platform.TerrainRole, "terrain")
	d.ends = platform.DefineMoveEnds(slot, d.arrived)
	d.ends.TellsFailure(d.noWay)
	slot.Provide(d)
	slot.OnSwitch(func(p *platform.Platform, _ bool) {
		if p.Aboard() { // a carrier takes it off its road
			d.state.Of(p).On = 0
		}
		d.drive(p)
	})
	slot.OnStart(func(p *platform.Platform) { d.ownSpeed(p) })
	slot.Follow("speed", set.Speed, func(p *platform.Platform) {
		d.state.Of(p).Speed = set.Speed.Of(p)
		d.drive(p)
	})
	d.supply = movement.FindSupply(slot, set.SupplySettings, d.drive)
	d.ends.GoesOnWhile(d.supply.Allows)
	d.declareNames()
	roads, highest := readRoads(slot, set, d.terrain), set.Speed.Highest()
	if roads == nil || highest <= 0 {
		return
	}
	slot.Moves(max(highest, roads.fastestFerry()) * roads.shortcut)
	d.queueing = newQueueing(d, roads)
	d.ways = roads.ways(func(edge int) float64 {
		if roads.streets.link(edge).Closed {
			return math.Inf(1)
		}
		if set.Path == "shortest" {
			return roads.net.Edges()[edge].Length
		}
		return roads.net.Edges()[edge].Length/roads.paceOn(edge, highest, roads.limits[edge]) + roads.streets.meanWait(edge)
	})
	slot.Draw(d.figures)
}

func (d *driver) declareNames() {
	type place struct {
		Position sim.Vec `param:"position"`
	}
	platform.Attribute(d.slot, "idle", "", "whether it has no destination",
		func(p *platform.Platform) bool { return len(d.state.Of(p).Legs) == 0 })
	platform.Attribute(d.slot, "speed", "m/s", "its speed where the road allows it", func(p *platform.Platform) float64 { return d.state.Of(p).Speed })
	movement.DeclareTravelled(d.slot, func(p *platform.Platform) *movement.Odometer { return &d.state.Of(p).Odometer })
	goes := platform.Command(d.slot, "go", "drives to a position", func(p *platform.Platform, a place) { d.Go(p, a.Position) })
	d.ends.Add(goes, nil)
	platform.Command(d.slot, "stop", "stops and clears its destination", func(p *platform.Platform, _ sim.None) { d.Stop(p) })
}

// ownSpeed draws the speed on first use, since an earlier part may call Go as it starts.
func (d *driver) ownSpeed(p *platform.Platform) float64 {
	state := d.state.Of(p)
	if state.Speed == 0 {
		state.Speed = d.speed.Of(p)
	}
	return state.Speed
}

func (d *driver) move(p *platform.Platform, m sim.Motion) {
	state := d.state.Of(p)
	state.Odometer = movement.Odometer(state.Odometer.Read(p))
	p.Move(m)
}

func (d *driver) Stop(p *platform.Platform) {
	d.cancel(p)
	d.supply.Rest(p)
}

// cancel ends the trip. It leaves the load on the store, for which a new trip is no new need.
func (d *driver) cancel(p *platform.Platform) {
	d.ends.Replace(p)
	state := d.state.Of(p)
	state.Legs = nil
	d.queueing.forget(p)
	d.halt(p, state)
}

func (d *driver) Go(p *platform.Platform, target sim.Vec) {
	d.cancel(p)
	state, roads := d.state.Of(p), d.ways
	var starts []roadSpot
	if on := int(state.On - 1); on >= 0 && on < len(roads.limits) {
		starts, state.Join = roads.startsOn(on, p.Position()), p.Position()
	} else {
		starts = roads.access(p.Position())
		state.Join = roads.position(starts[0])
	}
	to, legs, ok := roads.between(starts, roads.access(target), p.Now())
	if !ok {
		if !d.noWay.Heard(p.Template()) && !d.ends.IsAwaited(p) {
			p.Decline("%s cannot find a route from %s to %s: connect the roads, or add a rule \"on: %s.no_way\"",
				d.slot, roads.place(p.Position()), roads.place(target), d.slot.Name())
		}
		d.supply.Rest(p)
		d.noWay.Raise(p, tripEnd{Position: target})
		d.ends.Fail(p, 0, platform.NoWay)
		return
	}
	state.Leave = roads.position(to)
	target.Z = state.Leave.Z
	// A target on the road keeps its altitude, which between two nodes is not that of the ground.
	state.Target = onGround(p.World(), d.terrain, target)
	if p.World().Space().Distance(state.Leave, target) <= atNode {
		state.Target = target
	}
	state.Legs = slices.Concat([]roadLeg{{offRoad, toJoin}}, legs, []roadLeg{{int32(to.edge), toLeave}, {offRoad, toTarget}})
	slices.Reverse(state.Legs)
	d.drive(p)
}

func (d *driver) end(state *driverState, leg roadLeg) sim.Vec {
	switch leg.Node {
	case toJoin:
		return state.Join
	case toLeave:
		return state.Leave
	case toTarget:
		return state.Target
	}
	return d.ways.net.Position(int(leg.Node))
}

// endLeg puts the platform at the end of the current leg, which its motion has reached but for
// rounding.
func (d *driver) endLeg(p *platform.Platform, state *driverState) {
	last := len(state.Legs) - 1
	d.queueing.forget(p)
	d.move(p, sim.At(d.end(state, state.Legs[last])))
	state.Legs = state.Legs[:last]
	if last == 0 {
		d.arrived.Raise(p, tripEnd{Position: state.Target})
		d.ends.Arrive(p, 0)
	}
}

// drive sets out on the first leg that has a length, or stands if the part is not working.
func (d *driver) drive(p *platform.Platform) {
	state, space := d.state.Of(p), p.World().Space()
	for len(state.Legs) > 0 && d.slot.Working(p) && d.supply.Allows(p) {
		leg := state.Legs[len(state.Legs)-1]
		from := p.Position()
		to := d.end(state, leg)
		speed := d.ownSpeed(p)
		distance := space.Distance(from, to)
		if distance == 0 && !d.queueing.allows(p, state, 0) {
			d.stand(p, state)
			return
		}
		if distance == 0 {
			d.endLeg(p, state)
			continue
		}
		if leg.Edge != offRoad {
			speed = d.speedOn(int(leg.Edge), speed, p.Now())
		}
		if leg.Edge != offRoad || distance > atNode {
			state.On = leg.Edge + 1
		}
		m := space.Toward(from, to, d.supply.Limit(p, speed), p.Now())
		d.move(p, m)
		d.supply.Draw(p, m, to, speed)
		platform.Reschedule(p, d.reached, &state.Reached, m.Stop)
		d.queueing.allows(p, state, m.Stop.Sub(p.Now()))
		return
	}
	if len(state.Legs) > 0 && !d.supply.Allows(p) {
		d.ends.Fail(p, 0, platform.StoreEmpty)
	}
	d.queueing.forget(p)
	if len(state.Legs) == 0 || !d.slot.Working(p) {
		d.stand(p, state)
		return
	}
	d.halt(p, state)
	d.supply.Draw(p, p.Motion(), state.Target, d.ownSpeed(p))
}

// stand halts a driver that needs no supply.
func (d *driver) stand(p *platform.Platform, state *driverState) {
	d.halt(p, state)
	d.supply.Rest(p)
}

func (d *driver) halt(p *platform.Platform, state *driverState) {
	d.move(p, sim.At(p.Position()))
	platform.Reschedule(p, d.reached, &state.Reached, sim.Never)
}

// speedOn returns the speed on the map, at which an edge takes as long as its length does.
func (d *driver) speedOn(edge int, speed float64, now sim.Time) float64 {
	net, speed := d.ways.net, d.ways.paceOn(edge, speed, d.ways.limitAt(edge, now))
	e := net.Edges()[edge]
	if distance := d.ways.world.Space().Distance(net.Position(e.From), net.Position(e.To)); distance > 0 && e.Length > 0 {
		return speed * (distance / e.Length)
	}
	return speed
}

func (d *driver) figures(p *platform.Platform) []platform.Figure {
	state, way := d.state.Of(p), platform.Figure{Layer: "routes"}
	for _, leg := range slices.Backward(state.Legs) {
		way.Points = append(way.Points, d.end(state, leg))
	}
	if way.Points == nil {
		return nil
	}
	return []platform.Figure{way}
}
