package grid

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/grid/internal/radial"
	"github.com/simnode/simnode/sim"
)

// distribution is the study of a radial network. It does not change after setup.
type distribution struct {
	// Params has the lines as the plan leaves them.
	*Params
	*network
	feeders *radial.Network
	// customers is the number in the whole network.
	customers int64
	// loads holds the load of each bus in MW, at the factor 1.
	loads       []float64
	loadProfile profile
	// unitsAt holds the units of each bus that has any.
	unitsAt map[int][]Unit
	// reported lists the buses of params.load_points.
	reported []int

	distributionEntities
}

func (d *distribution) setUp(b *sim.Builder, given *Params) (err error) {
	if len(given.Buses) == 0 || len(given.Lines) == 0 {
		return sim.BadParam("params.sources", "a distribution network needs the tables params.buses "+
			"and params.lines: give both")
	}
	d.Params = new(*given)
	if d.Lines, err = plannedLines(given); err != nil {
		return err
	}
	if d.network, err = newNetwork(b, d.Params); err != nil {
		return err
	}
	if err := d.findFeeders(b); err != nil {
		return err
	}
	if err := d.findLoads(); err != nil {
		return err
	}
	if err := d.findReported(); err != nil {
		return err
	}
	for row := range d.hazards {
		d.hazards[row].repairs = d.repairTimesOf(row)
	}
	b.SetLimits(sim.Limits{Lookahead: d.Latency})
	d.chooseEnd(b)
	d.addEntities(b)
	b.Results(d.results)
	b.Pictures(d.pictures)
	b.File("load_points.csv", d.writeLoadPoints)
	b.File("years.csv", d.writeYears)
	return d.addFaults(b)
}

func deviceOf(cell string) radial.Device {
	if cell == "none" {
		return radial.None
	}
	return radial.Device(cell)
}

func (d *distribution) lineName(row int) string { return d.Lines[row].Name }

// findBuses returns the distinct buses that a parameter names.
func (d *distribution) findBuses(param string, names []string) ([]int, error) {
	var buses []int
	for _, name := range names {
		bus, known := d.Node(name)
		if !known {
			return nil, unknownName(param, noRow, "bus", name, "buses", d.busNames())
		}
		buses = append(buses, bus)
	}
	slices.Sort(buses)
	return slices.Compact(buses), nil
}

func (d *distribution) findFeeders(b *sim.Builder) error {
	sources, err := d.findBuses("sources", d.Sources)
	if err != nil {
		return err
	}
	lines := make([]radial.Line, len(d.Lines))
	for row, l := range d.Lines {
		lines[row] = radial.Line{
			Near:      deviceOf(l.Device),
			Far:       deviceOf(l.FarDevice),
			Switching: cmp.Or(l.Switching, d.Switching),
			DeadTime:  cmp.Or(l.DeadTime, d.DeadTime),
			Failure:   l.DeviceFailure,
			Key:       d.hazards[row].key,
		}
		if far := lines[row].Far; lines[row].Near == radial.Tie && far != radial.None && far != radial.Switch {
			b.Warn(warning.UnusedInput, "params.lines",
				"params.lines: the %s of tie %q is not used: put it on a line of its own", far, l.Name)
		}
	}
	feeders, flaw := radial.New(d.Network, lines, sources)
	if flaw != nil {
		return d.explain(flaw)
	}
	d.feeders = feeders
	if len(feeders.Unprotected) > 0 {
		b.Warn(warning.AssumedValue, "params.lines",
			"params.lines: a breaker is assumed on %s, since a line that leaves a source must "+
				"clear faults: set its device to breaker, recloser or fuse; if its faults interrupt the other "+
				"feeders too, put a new source and a line with a breaker before them all",
			listNames(feeders.Unprotected, fewNames, d.lineName))
	}
	return nil
}

func (d *distribution) explain(flaw *radial.Flaw) error {
	const (
		remedy = "a distribution network must be radial, so give one of these lines the device tie"
		most   = 100
	)
	switch {
	case flaw.Loop != nil:
		return badRow("lines", slices.Max(flaw.Loop), "%s; they form a loop: %s",
			remedy, listNames(flaw.Loop, most, d.lineName))
	case flaw.BetweenSources != nil:
		return badRow("lines", slices.Max(flaw.BetweenSources), "%s; they join two sources: %s",
			remedy, listNames(flaw.BetweenSources, most, d.lineName))
	}
	return badRow("buses", flaw.Unsupplied[0], "no closed line joins %s to a source: add the missing "+
		"lines or transformers to params.lines, or another bus to params.sources",
		listNames(flaw.Unsupplied, fewNames, d.Name))
}

func (d *distribution) findLoads() error {
	byShare := d.usesShares()
	for _, bus := range d.buses {
		if byShare {
			bus.Load = d.Peak * bus.Share / d.shares
		}
		d.loads = append(d.loads, bus.Load)
		d.customers += bus.Customers
	}
	if d.customers == 0 {
		return sim.BadParam("params.buses", "no bus has any customers: fill in the column customers")
	}
	for _, hour := range d.Load {
		d.loadProfile = append(d.loadProfile, hour.Factor)
	}
	d.unitsAt = map[int][]Unit{}
	for row, bus := range d.unitBus {
		d.unitsAt[bus] = append(d.unitsAt[bus], d.Units[row])
	}
	return nil
}

func (d *distribution) isLoadPoint(bus int) bool {
	return d.buses[bus].Customers > 0 || d.loads[bus] != 0
}

func (d *distribution) loadPoints() (buses []int) {
	for bus := range d.buses {
		if d.isLoadPoint(bus) {
			buses = append(buses, bus)
		}
	}
	return buses
}

func (d *distribution) findReported() (err error) {
	if slices.Equal(d.LoadPoints, []string{"all"}) {
		d.reported = d.loadPoints()
		return nil
	}
	d.reported, err = d.findBuses("load_points", d.LoadPoints)
	for _, bus := range d.reported {
		if !d.isLoadPoint(bus) {
			return sim.BadParam("params.load_points", "bus %q has neither customers nor load, so its "+
				"interruptions are not recorded: give it either, or remove it here", d.Name(bus))
		}
	}
	return err
}

// energy returns the MWh that a bus takes from the network in a period. An hour in which the bus
// feeds in counts as 0.
func (d *distribution) energy(bus int, from, to sim.Time) (mwh float64) {
	units := d.unitsAt[bus]
	for from < to {
		until := to
		if len(d.loadProfile) > 0 || len(units) > 0 {
			until = min(to, nextHour(from))
		}
		var output watts
		for i := range units {
			output += watts(units[i].Count) * d.output(&units[i], from)
		}
		net := fp.Unfused(d.loads[bus]*d.loadProfile.at(from)) - output.mw()
		mwh += fp.Unfused(max(0, net) * hours(until.Sub(from)))
		from = until
	}
	return mwh
}

func hours(d sim.Duration) float64 { return float64(d) / float64(sim.Hour) }

func (d *distribution) repairTimesOf(row int) repairTimes {
	switch d.RepairDistribution {
	case "exponential":
		return repairTimes{}
	case "lognormal":
		return lognormalRepairs(d.RepairSpread)
	case "fixed":
		return repairTimes{least: sim.Forever}
	}
	// No crew is done before the switching, or so soon that the interruption is momentary.
	return repairTimes{least: max(d.Switching, d.feeders.SlowestSwitching(row), longestMomentary)}
}

// chooseEnd gives a small network a century, since one of its years has only a few faults.
func (d *distribution) chooseEnd(b *sim.Builder) {
	const smallNetwork = 1000
	rate := d.faultsPerYear()
	end := year
	if rate > 0 && len(d.buses) <= smallNetwork {
		end = 100 * year
	}
	d.setEnd(b, d.Params, end)
	switch years := float64(b.PeekEnd()) / float64(year); {
	case rate == 0 && len(d.Faults) == 0:
		b.Warn(warning.MissingValue, "params.lines",
			"params.lines: nothing ever fails: give the lines faults_per_year, or a length and "+
				"faults_per_km_year")
	case rate > 0 && years < 1:
		b.Warn(warning.ShortRun, "end",
			"the run is shorter than a year, so its indices are totals of the run and not "+
				"annual values: for those, set end to at least 365 d")
	}
}
