// Package grid simulates the reliability of a power system: generating units that fail, an hourly
// load, and line faults that split the network into islands. A network with sources is a radial
// distribution network instead, with protection, switching and customer indices; the files
// distribution*.go hold that study.
package grid

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "grid",
		Summary: "reliability of a power system: failing units, hourly load, line faults, islands and feeders",
		Doc: "Generating units fail and are repaired at random. An island whose capacity is below its load sheds the " +
			"difference. Line faults open breakers and can split the network. With sources, the network is radial: " +
			"breakers, reclosers and fuses clear faults, switches and ties restore supply, and the results are " +
			"SAIFI, SAIDI, CAIDI, MAIFI and MAIFI_E. Lines have no limits; there is no power flow.",
		Source:  "IEEE Reliability Test System, IEEE Transactions on Power Apparatus and Systems 98(6), 1979",
		Check:   "The test system's loss-of-load expectation is 9.394 h per year, as computed from its capacity outage table.",
		Titles:  resultTitles(),
		Version: 1,

		Corrections: compat.Counted("grid"),
	}, setup)
}

// The operator is added first, then the buses, the lines, the units and the plants.
const operatorID sim.EntityID = 1

func (n *network) lineID(i int) sim.EntityID { return operatorID + sim.EntityID(1+len(n.buses)+i) }

// model is what the handlers share. It does not change after setup.
type model struct {
	*Params
	*network
	load loadCurve

	hour, toggle, fault, clear, trip, beat, rollCall sim.Event[sim.None]

	unitStatus sim.Event[unit]
	lineStatus sim.Event[lineStatus]
	heartbeat  sim.Event[int] // the bus
	shed       sim.Event[shedOrder]

	capacity, unserved, short, islands, lost sim.Gauge

	demand    sim.Sample
	shortages sim.Counter
	shedAt    sim.LabeledGauge
	log       sim.FullTable[incident]
}

func setup(b *sim.Builder, p *Params) error {
	if b.Space().Kind != sim.NoSpace {
		return sim.BadParam("space", "buses have no positions: omit space")
	}
	b.AllowSpeculation()
	b.SetReusable()
	if p.anyLine(p.hasDecidingZero) {
		b.Uses(feature.ZeroInLines)
	}
	if len(p.Sources) > 0 {
		b.Uses(feature.Feeders)
		return new(distribution).setUp(b, p)
	}
	if p.Units == nil {
		return sim.BadParam("params.units", "it is empty: give a table of generating units")
	}
	n, err := newNetwork(b, p)
	if err != nil {
		return err
	}
	n.warnOfUnsupplied(b, p.Units)
	b.SetLimits(sim.Limits{Lookahead: min(p.Latency, p.Islanding, p.Shedding)})
	n.setEnd(b, p, 52*7*sim.Day)
	m := &model{
		Params: p, network: n,
		load:       newLoadCurve(p),
		hour:       sim.DefineEvent[sim.None](b, "hour", sim.Planned),
		toggle:     sim.DefineEvent[sim.None](b, "toggle", sim.Planned),
		fault:      sim.DefineEvent[sim.None](b, "fault", sim.Interaction),
		clear:      sim.DefineEvent[sim.None](b, "clear", sim.State),
		trip:       sim.DefineEvent[sim.None](b, "trip", sim.Planned),
		beat:       sim.DefineEvent[sim.None](b, "beat", sim.Planned),
		rollCall:   sim.DefineEvent[sim.None](b, "roll_call", sim.Statistics),
		unitStatus: sim.DefineEvent[unit](b, "unit_status", sim.Planned),
		lineStatus: sim.DefineEvent[lineStatus](b, "line_status", sim.Planned),
		heartbeat:  sim.DefineEvent[int](b, "heartbeat", sim.Planned),
		shed:       sim.DefineEvent[shedOrder](b, "shed", sim.Planned),
	}
	operator := m.newOperator()
	m.defineSeries(b, len(operator.Islands))
	operators := m.addOperator(b, operator)
	m.addBuses(b)
	m.addRandomFaults(b, m.addLines(b))
	m.addUnits(b)
	m.addPlants(b, operators)
	b.Results(m.results)
	b.Pictures(m.pictures)
	return m.addFaults(b)
}

func (m *model) defineSeries(b *sim.Builder, islands int) {
	var installed watts
	for _, w := range m.installed {
		installed += w
	}
	m.capacity = sim.DefineGauge(b, "capacity", "MW", "capacity of the units in service", installed.mw())
	m.demand = sim.DefineSample(b, "daily_peak", "MW", "highest load of the day, before shedding")
	m.unserved = sim.DefineGauge(b, "unserved", "MW", "load above the capacity of its island", 0)
	m.short = sim.DefineGauge(b, "short", "", "1 while any load is unserved", 0)
	m.shortages = sim.DefineCounter(b, "shortages", "", "periods with unserved load")
	m.shedAt = sim.DefineLabeledGauge(b, "shed", "MW", "load that the buses have shed", m.busNames())
	m.log = sim.DefineFullTable[incident](b, "incidents", "faults and their consequences")
	if b.PeekEnd() > sim.Time(sim.Day) {
		b.Plot("Capacity and load", "capacity", "daily_peak")
	}
	b.Plot("Load that is not served", "unserved", "shed")
	if len(m.Lines) > 0 {
		m.islands = sim.DefineGauge(b, "islands", "", "connected parts of the network", float64(islands))
	}
	if m.Heartbeat > 0 {
		m.lost = sim.DefineGauge(b, "agents_lost", "", "agents that are marked as lost", 0)
	}
}

func (m *model) addFaults(b *sim.Builder) error {
	lines := make(map[string]sim.EntityID, len(m.Lines))
	for i, l := range m.Lines {
		lines[l.Name] = m.lineID(i)
	}
	for row, f := range m.Faults {
		var id sim.EntityID
		switch bus, isBus := m.Node(f.Name); {
		case f.Kind == "transient":
			return badRow("faults", row, "a transient fault needs a distribution network: set "+
				"params.sources, or use the kind line with a duration")
		case f.Kind == "agent" && isBus:
			id = m.Entity(bus)
		case f.Kind == "agent":
			return unknownName("faults", row, f.Kind, f.Name, "buses", m.busNames())
		default:
			if id = lines[f.Name]; id == 0 {
				return unknownName("faults", row, f.Kind, f.Name, "lines", slices.Collect(maps.Keys(lines)))
			}
		}
		m.fault.Init(b, id, sim.Time(f.At), sim.None{})
		if f.Duration > 0 {
			m.clear.Init(b, id, sim.Time(f.At).Add(f.Duration), sim.None{})
		}
	}
	return nil
}
