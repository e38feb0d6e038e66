package grid

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/sim"
)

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
	// installed holds the capacity of all units at each bus, in the first hour.
	installed []watts
	// unitBus holds the bus of each row of the units table.
	unitBus []int
	// profiles holds the hourly factors of each profile by its name.
	profiles map[string]profile
	// hazards holds the random faults of each line.
	hazards []hazard
}

func newNetwork(b *sim.Builder, p *Params) (n *network, err error) {
	n = &network{buses: p.Buses}
	if len(n.buses) == 0 {
		n.buses = []Bus{{Name: "system", Share: 1}}
	}
	spec := sim.NetworkSpec{Name: "network", Noun: "bus", NodesFrom: "params.buses", EdgesFrom: "params.lines"}
	spec.AnyEdges = true // lines often run in parallel
	for _, bus := range n.buses {
		spec.Nodes = append(spec.Nodes, bus.Name)
		n.shares += bus.Share
	}
	if n.shares <= 0 && p.usesShares() {
		return nil, sim.BadParam("params.buses", "no bus has any load, or the buses feed in as much "+
			"as they take: give the column share a sum above 0")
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
	if n.hazards, err = newHazards(p); err != nil {
		return nil, err
	}
	if n.profiles, err = newProfiles(p); err != nil {
		return nil, err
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
		n.installed[bus] += watts(u.Count) * n.output(&u, 0)
	}
	return n, nil
}

func (n *network) busNames() []string { return namesOf(n.buses) }

func namesOf(buses []Bus) (names []string) {
	for _, bus := range buses {
		names = append(names, bus.Name)
	}
	return names
}

// usesShares reports whether the loads of the buses are shares of the peak.
func (p *Params) usesShares() bool { return len(p.Sources) == 0 || (p.Peak > 0 && !p.busesHaveLoads()) }

// listNames quotes the names of the first of some rows, and counts the others.
func listNames(rows []int, most int, name func(row int) string) string {
	var names []string
	for _, row := range rows[:min(len(rows), most)] {
		names = append(names, strconv.Quote(name(row)))
	}
	list := strings.Join(names, ", ")
	if len(rows) > most {
		list += fmt.Sprintf(" and %d more", len(rows)-most)
	}
	return list
}

// noRow is the row of an error about a parameter that is no table.
const noRow = -1

func badRow(table string, i int, format string, args ...any) error {
	return &sim.ParamError{Path: "params." + table, Row: i + 1, Reason: fmt.Sprintf(format, args...)}
}

// unknownName returns the error for a row that refers to a name that the table called known lacks.
func unknownName(table string, i int, what, name, known string, names []string) error {
	return sim.UnknownName("params."+table, i+1, name, slices.Sorted(slices.Values(names)),
		"unknown %s %q: use a name from params.%s", what, name, known)
}
