// Package grid simulates the reliability of a power system: generating units that fail, an hourly
// load, and line faults that split the network into islands.
package grid

import (
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/compat"
	"github.com/simnode/simnode/sim"
)

// Params are the parameters of the model.
type Params struct {
	Units     []Unit       `param:"units" table:"yes" doc:"the generating units"`
	Peak      float64      `param:"peak" unit:"MW" min:"0 MW" max:"10000 GW" doc:"peak load of the whole system"`
	Load      []Hour       `param:"load" table:"yes" default:"" step:"1 h" doc:"the hourly load, repeated cyclically; without it the load stays at the peak"`
	Buses     []Bus        `param:"buses" table:"yes" default:"" fork:"no" doc:"the buses; without them, all units and load are on one bus"`
	Lines     []Line       `param:"lines" table:"yes" default:"" fork:"no" doc:"the lines between buses"`
	Faults    []Fault      `param:"faults" table:"yes" default:"" fork:"no" doc:"faults of lines and agents at given times"`
	Breaker   sim.Duration `param:"breaker_delay" default:"80 ms" min:"0 s" needs:"faults.kind=line" doc:"time from a line fault until its breaker is open"`
	Islanding sim.Duration `param:"islanding_delay" default:"120 ms" above:"0 s" needs:"faults.kind=line" doc:"time from when a breaker switches until the operator has formed the islands"`
	Shedding  sim.Duration `param:"shedding_delay" default:"30 ms" above:"0 s" doc:"time from a shortage until the buses have shed load"`
	Latency   sim.Duration `param:"latency" default:"10 ms" above:"0 s" doc:"time for a heartbeat or a unit's status to reach the operator"`
	Heartbeat sim.Duration `param:"heartbeat" default:"0 s" min:"0 s" doc:"time between the heartbeats of each bus's agent; 0 means none"`
	Missed    int64        `param:"missed" default:"3" min:"1" needs:"heartbeat" doc:"number of consecutive missed heartbeats after which an agent is marked as lost"`
}

// Warnings implements sim.Warner.
func (p *Params) Warnings() []sim.ParamError {
	row := slices.IndexFunc(p.Faults, func(f Fault) bool { return f.Kind == "agent" })
	if row < 0 || p.Heartbeat > 0 {
		return nil
	}
	return []sim.ParamError{{Path: "params.faults", Row: row + 1,
		Reason: "faults of agents have no effect, because params.heartbeat is 0; set it, or remove them"}}
}

// Model returns the model.
func Model() sim.Model {
	return sim.Define(sim.Model{
		Name:    "grid",
		Summary: "reliability of a power system: failing units, hourly load, line faults and islands",
		Doc: "Generating units fail and are repaired at random. An island whose capacity is below its load sheds the " +
			"difference. Line faults open breakers and can split the network. Lines have no limits; there is no power flow.",
		Source:  "IEEE Reliability Test System, IEEE Transactions on Power Apparatus and Systems 98(6), 1979",
		Check:   "The test system's loss-of-load expectation is 9.394 h per year, as computed from its capacity outage table.",
		Version: 1,

		Corrections: []string{compat.GaugeExtremes, compat.ForkWaits},
	}, setup)
}

// The operator is added first, then the buses, the lines and the units.
const operatorID sim.EntityID = 1

func (m *model) lineID(i int) sim.EntityID { return operatorID + sim.EntityID(1+len(m.buses)+i) }

// model is what the handlers share. It does not change after setup.
type model struct {
	*Params
	*network
	hour, toggle, fault, clear, trip, beat, rollCall sim.Event[sim.None]

	unitStatus sim.Event[unit]
	lineStatus sim.Event[lineStatus]
	heartbeat  sim.Event[int] // the bus
	shed       sim.Event[shedOrder]

	capacity, unserved, short, islands, lost sim.Gauge

	demand    sim.Sample
	shortages sim.Counter
	shedAt    sim.LabeledGauge
	log       sim.Table[incident]
}

func setup(b *sim.Builder, p *Params) error {
	if b.Space().Kind != sim.NoSpace {
		return sim.BadParam("space", "buses have no positions: omit space")
	}
	n, err := newNetwork(b, p)
	if err != nil {
		return err
	}
	b.AllowSpeculation()
	b.SetReusable()
	b.SetLimits(sim.Limits{Lookahead: min(p.Latency, p.Islanding, p.Shedding)})
	b.SetEnd(sim.Time(52 * 7 * sim.Day))
	m := &model{
		Params: p, network: n,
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
	m.addOperator(b, operator)
	m.addBuses(b)
	m.addLines(b)
	m.addUnits(b)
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
	m.log = sim.DefineTable[incident](b, "incidents", "faults and their consequences")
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
