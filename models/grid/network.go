package grid

import (
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

// Unit is a row of the units table.
type Unit struct {
	MW    float64      `col:"mw" unit:"MW" above:"0 MW" max:"1000 GW" doc:"capacity of one unit"`
	Count int          `col:"count" default:"1" min:"0" max:"1000000" doc:"number of such units"`
	MTTF  sim.Duration `col:"mttf" min:"0 s" fork:"yes" doc:"mean time to failure; 0 means that the unit never fails"`
	MTTR  sim.Duration `col:"mttr" min:"0 s" fork:"yes" doc:"mean time to repair"`
	Bus   string       `col:"bus" default:"" needs:"buses" doc:"with a buses table: the bus that the units feed"`
}

// Hour is a row of the load table.
type Hour struct {
	Factor float64 `col:"factor" min:"0" max:"1" doc:"load as a fraction of the peak"`
}

// Bus is a row of the buses table.
type Bus struct {
	Name  string  `col:"name" key:"yes" doc:"name of the bus and of its agent"`
	Share float64 `col:"share" min:"0" max:"1e15" doc:"its share of the load, relative to the sum of this column"`
}

// Line is a row of the lines table.
type Line struct {
	Name string `col:"name" key:"yes" doc:"name of the line"`
	From string `col:"from" doc:"bus at one end"`
	To   string `col:"to" doc:"bus at the other end"`
}

// Fault is a row of the faults table.
type Fault struct {
	At       sim.Duration `col:"at" time:"point" min:"0 s" doc:"time at which the fault begins"`
	Kind     string       `col:"kind" enum:"line,agent" doc:"what fails"`
	Name     string       `col:"name" doc:"name of the line, or of the agent's bus"`
	Duration sim.Duration `col:"duration" default:"0 s" min:"0 s" doc:"how long the fault lasts; 0 means for ever"`
}

// watts are whole numbers, so that sums do not drift and a capacity equal to the load is no
// shortage.
type watts int64

func fromMW(mw float64) watts { return watts(fp.Int64(math.Round(mw * 1e6))) }

func (w watts) mw() float64 { return float64(w) / 1e6 }

// maxUnits keeps the total capacity within the range of watts.
const maxUnits = 1_000_000

// network has a node for each bus, and an edge for each line.
type network struct {
	*sim.Network
	buses []Bus
	// shares is the sum of the buses' shares.
	shares float64
	// installed holds the capacity of all units at each bus.
	installed []watts
	// unitBus holds the bus of each row of the units table.
	unitBus []int
}

func newNetwork(b *sim.Builder, p *Params) (n *network, err error) {
	n = &network{buses: p.Buses}
	if len(n.buses) == 0 {
		n.buses = []Bus{{Name: "system", Share: 1}}
	}
	spec := sim.NetworkSpec{Name: "network", Noun: "bus", NodesFrom: "params.buses", EdgesFrom: "params.lines"}
	for _, bus := range n.buses {
		spec.Nodes = append(spec.Nodes, bus.Name)
		n.shares += bus.Share
	}
	if n.shares == 0 {
		return nil, sim.BadParam("params.buses", "no bus has any load: set the share of at least one bus above 0")
	}
	for _, l := range p.Lines {
		spec.Edges = append(spec.Edges, sim.Edge{From: l.From, To: l.To})
	}
	if n.Network, err = sim.DefineNetwork(b, spec); err != nil {
		return nil, err
	}
	for row, l := range p.Lines {
		if l.From == l.To {
			return nil, badRow("lines", row, "both ends are at bus %q: specify two different buses", l.From)
		}
	}
	n.installed = make([]watts, len(n.buses))
	units := 0
	for row, u := range p.Units {
		bus, ok := n.Node(u.Bus)
		units += u.Count
		switch {
		case !ok && len(p.Buses) > 0:
			return nil, unknownName("units", row, "bus", u.Bus, "buses", n.busNames())
		case u.MTTF > 0 && u.MTTR == 0:
			return nil, badRow("units", row, "mttr is 0: specify a repair time, or set mttf to 0 for a unit that never fails")
		case units > maxUnits:
			return nil, badRow("units", row, "more than %d units in total: lower the counts", maxUnits)
		}
		n.unitBus = append(n.unitBus, bus)
		n.installed[bus] += watts(u.Count) * fromMW(u.MW)
	}
	return n, nil
}

func (n *network) busNames() (names []string) {
	for _, bus := range n.buses {
		names = append(names, bus.Name)
	}
	return names
}

func badRow(table string, i int, format string, args ...any) error {
	return &sim.ParamError{Path: "params." + table, Row: i + 1, Reason: fmt.Sprintf(format, args...)}
}

// unknownName returns the error for a row that refers to a name that the table called known lacks.
func unknownName(table string, i int, what, name, known string, names []string) error {
	return sim.UnknownName("params."+table, i+1, name, slices.Sorted(slices.Values(names)),
		"unknown %s %q: use a name from params.%s", what, name, known)
}
