package grid

import (
	"cmp"

	"github.com/simnode/simnode/models/grid/internal/radial"
	"github.com/simnode/simnode/sim"
)

// distributionEntities holds the declarations of a distribution network. Lines report their faults
// to the operator, which stands for all protection and crews. It tells lines when their devices
// move, and buses when their supply changes.
type distributionEntities struct {
	busKind sim.Kind[suppliedBus]

	// givenFault has a row of the faults table.
	givenFault sim.Event[int]
	repaired   sim.Event[sim.None]
	trip       sim.Event[radial.Fault]
	// switching has the ID for radial.Control.Continue.
	switching sim.Event[int]
	// opened has the change in the number of a line's open devices.
	opened sim.Event[int]
	// interrupted has the time at which the supply ended.
	interrupted sim.Event[sim.Time]
	// restored has the time at which the supply returned.
	restored sim.Event[sim.Time]

	withoutSupply sim.Gauge
	log           sim.Table[feederIncident]
	interruptions sim.FullTable[interruption]
	// reclosures is defined only if the network has a recloser.
	reclosures sim.FullTable[reclosure]
}

type suppliedBus struct {
	Row  int
	Dark bool
	// Since is the start of the last interruption.
	Since sim.Time
}

type feederLine struct {
	Row int
	// Faults counts the faults under repair.
	Faults int
	// Open counts the open devices.
	Open int
}

// interruption is written by its bus when it ends.
type interruption struct {
	// Start is negative if the run began with the interruption.
	Start     sim.Time     `col:"start"`
	Duration  sim.Duration `col:"duration"`
	Sustained bool         `col:"sustained"`
	Customers int64        `col:"customers"`
	Energy    float64      `col:"energy" unit:"MWh"`
}

// reclosure is the momentary interruption of a load point that ends when a recloser closes onto its
// fault. The row has the time at which it begins, like the interruption of which it is a part.
type reclosure struct {
	Bus       sim.EntityID `col:"bus"`
	Customers int64        `col:"customers"`
}

// longestMomentary is the boundary of IEEE 1366: only a longer interruption is sustained.
const longestMomentary = 5 * sim.Minute

// The values of the attribute "state", by which the live view colours buses and lines.
const (
	shownNormal = iota
	shownDark
	shownFaulted
	shownOpen
)

func (d *distribution) addEntities(b *sim.Builder) {
	d.distributionEntities = distributionEntities{
		givenFault:  sim.DefineEvent[int](b, "fault", sim.Planned),
		repaired:    sim.DefineEvent[sim.None](b, "repaired", sim.State),
		trip:        sim.DefineEvent[radial.Fault](b, "trip", sim.Interaction),
		switching:   sim.DefineEvent[int](b, "switching", sim.Planned),
		opened:      sim.DefineEvent[int](b, "opened", sim.Planned),
		interrupted: sim.DefineEvent[sim.Time](b, "interrupted", sim.Planned),
		restored:    sim.DefineEvent[sim.Time](b, "restored", sim.Planned),

		withoutSupply: sim.DefineGauge(b, "without_supply", "", "customers without supply", 0),
		log:           sim.DefineTable[feederIncident](b, "incidents", "faults and their consequences"),
		interruptions: sim.DefineFullTable[interruption](b, "interruptions",
			"interruptions of load points that have ended"),
	}
	if d.hasReclosers() {
		d.reclosures = sim.DefineFullTable[reclosure](b, "failed_reclosures",
			"load points whose recloser has opened, and will close onto the fault")
	}
	d.addOperator(b)
	d.addBuses(b)
	d.addLines(b)
	b.SetFinalKinds(d.busKind.Set())
	b.NameEntities(d.entityName)
	b.Plot("Customers without supply", "without_supply")
	b.DescribeAttribute("customers", "1", "customers that the bus supplies")
	b.DrawCategories("state",
		sim.Category{Value: shownNormal, Name: "normal", Colour: "blue"},
		sim.Category{Value: shownDark, Name: "without supply", Colour: "red"},
		sim.Category{Value: shownFaulted, Name: "faulted", Colour: "pink"},
		sim.Category{Value: shownOpen, Name: "open", Colour: "grey"})
}

func (d *distribution) hasReclosers() bool {
	return d.anyLine(func(l Line) bool { return l.Device == "recloser" || l.FarDevice == "recloser" })
}

func (d *distribution) entityName(id sim.EntityID) string {
	switch {
	case id == operatorID:
		return "operator"
	case id == 0 || id >= d.lineID(len(d.Lines)):
		return ""
	case id < d.lineID(0):
		return d.Name(busOf(id))
	}
	return d.lineName(int(id - d.lineID(0)))
}

func busOf(id sim.EntityID) int { return int(id - operatorID - 1) }

func (d *distribution) addBuses(b *sim.Builder) {
	d.busKind = sim.DefineKind[suppliedBus](b, "bus", "a junction, or a load point with customers")
	for row := range d.buses {
		d.Place(sim.Add(d.busKind, sim.Vec{}, suppliedBus{Row: row}), row)
	}
	sim.Draw(d.busKind, sim.Style[suppliedBus]{
		Label: func(_ sim.EntityID, s *suppliedBus) string { return d.Name(s.Row) },
		Derived: map[string]func(*suppliedBus) float64{
			"state":     (*suppliedBus).shown,
			"customers": func(s *suppliedBus) float64 { return float64(d.buses[s.Row].Customers) },
		},
		Colour: "state", Size: "customers",
	})
	sim.Handle(d.busKind, d.interrupted, func(_ *sim.Context, s *suppliedBus, since sim.Time) {
		s.Dark = true
		s.Since = since
	})
	sim.Handle(d.busKind, d.restored, func(c *sim.Context, s *suppliedBus, at sim.Time) {
		s.Dark = false
		// Until the first trip, the operator only catches up with switching from before the run.
		if d.isLoadPoint(s.Row) && at > sim.Time(d.tripDelay()) {
			d.interruptions.Write(c, d.interruptionOf(s, at))
		}
	})
}

func (s *suppliedBus) shown() float64 {
	if s.Dark {
		return shownDark
	}
	return shownNormal
}

func (d *distribution) interruptionOf(s *suppliedBus, end sim.Time) interruption {
	return interruption{
		Start:     s.Since,
		Duration:  end.Sub(s.Since),
		Sustained: end.Sub(s.Since) > longestMomentary,
		Customers: d.buses[s.Row].Customers,
		Energy:    d.energy(s.Row, max(s.Since, 0), end),
	}
}

func (d *distribution) addLines(b *sim.Builder) {
	lines := sim.DefineKind[feederLine](b, "line", "a line with its devices and its transformer")
	for row, edge := range d.Edges() {
		s := feederLine{Row: row}
		if deviceOf(d.Lines[row].Device).NormallyOpen() {
			s.Open = 1
		}
		d.Place(sim.Add(lines, sim.Vec{}, s), edge.From)
	}
	sim.DrawEdges(d.Network, lines, sim.EdgeStyle[feederLine]{
		Entity: func(a sim.Arc) sim.EntityID { return d.lineID(a.Edge) },
		Broken: func(_ sim.Arc, s *feederLine) bool { return s.shown() != shownNormal },
	})
	sim.Draw(lines, sim.Style[feederLine]{
		Label:   func(_ sim.EntityID, s *feederLine) string { return d.lineName(s.Row) },
		Derived: map[string]func(*feederLine) float64{"state": (*feederLine).shown},
		Colour:  "state",
		Hidden:  true, // The edges show the lines, and the buses get room for their names.
	})
	hazardOf := func(s *feederLine) *hazard { return &d.hazards[s.Row] }
	failAtRandom(b, lines, hazardOf, func(c *sim.Context, s *feederLine, f drawnFault) {
		if s.Faults == 0 {
			d.fail(c, s, f)
		}
	})
	sim.OnFork(lines, d.refuseRepair)
	sim.Handle(lines, d.givenFault, func(c *sim.Context, s *feederLine, row int) {
		f := drawnFault{luck: c.Rand().Uint64()}
		if d.Faults[row].Kind == "line" {
			f.repair = cmp.Or(d.Faults[row].Duration, sim.Forever)
		}
		d.fail(c, s, f)
	})
	sim.Handle(lines, d.repaired, func(_ *sim.Context, s *feederLine, _ sim.None) { s.Faults-- })
	sim.Handle(lines, d.opened, func(_ *sim.Context, s *feederLine, change int) { s.Open += change })
}

func (s *feederLine) shown() float64 {
	switch {
	case s.Faults > 0:
		return shownFaulted
	case s.Open > 0:
		return shownOpen
	}
	return shownNormal
}

// tripDelay is the time from a fault until a device has cleared it.
func (d *distribution) tripDelay() sim.Duration { return max(d.Breaker, d.Latency) }

func (d *distribution) fail(c *sim.Context, s *feederLine, f drawnFault) {
	switch {
	case f.repair == 0:
		d.record(c, transientFault, s.Row)
	case f.inTransformer:
		d.record(c, transformerFault, s.Row)
	default:
		d.record(c, lineFault, s.Row)
	}
	if f.repair > 0 {
		s.Faults++
	}
	start := c.Now().Add(d.tripDelay() - f.age)
	fault := radial.Fault{Line: s.Row, Start: start, Repair: f.repair, Luck: f.luck}
	d.trip.Send(c, operatorID, d.tripDelay(), fault)
}

func (d *distribution) addFaults(b *sim.Builder) error {
	rows := rowsByName(d.Lines)
	for row, f := range d.Faults {
		line, known := rows[f.Name]
		switch {
		case f.Kind == "agent":
			return badRow("faults", row, "a distribution network has no agents: use the kind line "+
				"or transient")
		case !known:
			return unknownLine("faults", row, f.Name, rows)
		}
		d.givenFault.Init(b, d.lineID(line), sim.Time(f.At), row)
	}
	return nil
}
