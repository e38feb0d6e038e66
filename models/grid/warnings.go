package grid

import (
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// fewNames is the number of buses or lines that a warning names.
const fewNames = 5

type warnings []sim.ParamError

func (w *warnings) add(code, param, reason string) {
	*w = append(*w, sim.ParamError{Path: "params." + param, Reason: warning.Mark(code, "", reason)})
}

// warnOfRows warns at the first row that matches, and counts the others.
func warnOfRows[R any](w *warnings, code, table string, rows []R, reason string, matches func(R) bool) {
	var found []int
	for row := range rows {
		if matches(rows[row]) {
			found = append(found, row)
		}
	}
	if len(found) > 0 {
		w.add(code, table, reason+wording.MoreLikeIt(len(found)-1))
		(*w)[len(*w)-1].Row = found[0] + 1
	}
}

// Warnings implements sim.Warner.
func (p *Params) Warnings() []sim.ParamError {
	var w warnings
	warnOfRows(&w, warning.DoubtfulValue, "faults", p.Faults,
		"faults of agents have no effect, because params.heartbeat is 0; set it, or remove them",
		func(f Fault) bool { return f.Kind == "agent" && p.Heartbeat == 0 })
	if p.Peak == 0 && (len(p.Sources) == 0 || !p.busesHaveLoads()) {
		w.add(warning.MissingValue, "peak",
			"there is no load, so no energy is ever missing; set the peak or, in a "+
				"distribution network, the column load of params.buses")
	}
	hasProfile := func(u Unit) bool { return u.Profile != "" }
	if len(p.Profiles) > 0 && len(p.Units) > 0 && !slices.ContainsFunc(p.Units, hasProfile) {
		w.add(warning.UnusedInput, "profiles",
			"not used, because no unit has a profile; fill in that column of params.units")
	}
	if len(p.Lines) > 0 {
		p.reviewRates(&w)
	}
	p.reviewCells(&w)
	if len(p.Sources) > 0 {
		p.reviewDistribution(&w)
		p.reviewLengths(&w)
		p.reviewSwitching(&w)
	}
	return w
}

func (p *Params) busesHaveLoads() bool {
	return slices.ContainsFunc(p.Buses, func(b Bus) bool { return b.Load != 0 })
}

func (p *Params) anyLine(matches func(Line) bool) bool { return slices.ContainsFunc(p.Lines, matches) }

func (p *Params) reviewRates(w *warnings) {
	hasRate := func(l Line) bool { return l.Faults > 0 || l.FaultsPerKM > 0 }
	needsRate := func(l Line) bool { return l.Length > 0 && !l.hasOwnRate() }
	switch {
	case p.FaultsPerKM == 0 && !p.anyLine(hasRate) && p.anyLine(needsRate):
		w.add(warning.MissingValue, "lines",
			"the lengths are not used, and no line fails at random; set "+
				"params.faults_per_km_year, or the column faults_per_km_year or faults_per_year")
	case p.FaultsPerKM > 0 && !p.anyLine(needsRate):
		w.add(warning.UnusedInput, "faults_per_km_year", "not used, because each line has a rate of its own or no "+
			"length; remove it, or fill in the column length")
	}
	// Without sources, this parameter is what makes the scenario read the lines' own rates.
	enablesRates := len(p.Sources) == 0 && p.anyLine(hasRate)
	if p.Repair > 0 && !enablesRates && !p.anyLine(func(l Line) bool {
		return !l.hasOwnRepair() && p.componentOf(l).perYear > 0
	}) {
		w.add(warning.UnusedInput, "repair_time",
			"not used, because each line has its own or no rate of faults; remove it")
	}
	if len(p.Sources) == 0 && p.FaultsPerKM == 0 && p.TransformerFaults == 0 && !p.anyLine(hasRate) {
		p.reviewDelays(w)
	}
	switch some := p.anyLine(func(l Line) bool { return l.Transformer }); {
	case some && p.TransformerFaults == 0:
		w.add(warning.MissingValue, "lines",
			"the transformers never fail at random; set params.transformer_faults_per_year")
	case !some && p.TransformerFaults > 0:
		w.add(warning.UnusedInput, "transformer_faults_per_year", "not used, because no line has yes in the column "+
			"transformer; fill it in")
	}
}

// reviewDelays is for lines that never fail at random. A tag needs cannot see a column of rates.
func (p *Params) reviewDelays(w *warnings) {
	const (
		defaultBreaker   = 80 * sim.Millisecond
		defaultIslanding = 120 * sim.Millisecond
		reason           = "not used, because no line ever fails; remove it"
	)
	if slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind == "line" }) {
		return
	}
	if p.Breaker != defaultBreaker {
		w.add(warning.UnusedInput, "breaker_delay", reason)
	}
	if p.Islanding != defaultIslanding {
		w.add(warning.UnusedInput, "islanding_delay", reason)
	}
}

func (p *Params) reviewDistribution(w *warnings) {
	hasShare := func(b Bus) bool { return b.Share != 0 }
	if p.busesHaveLoads() && (p.Peak > 0 || slices.ContainsFunc(p.Buses, hasShare)) {
		w.add(warning.UnusedInput, "buses",
			"params.peak and the column share are not used, because the buses have a "+
				"load; remove them")
	}
	warnOfRows(w, warning.Refused, "units", p.Units,
		"units never fail in a distribution network, where they only "+
			"lower the net load of their bus; set mttf to 0", func(u Unit) bool { return u.MTTF > 0 })
	warnOfRows(w, warning.UnusedInput, "units", p.Units,
		"a unit at a source has no effect, because a source has no "+
			"limit; remove it", func(u Unit) bool { return slices.Contains(p.Sources, u.Bus) })
	warnOfRows(w, warning.UnusedInput, "faults",
		p.Faults, "the duration of a transient fault is not used; remove it",
		func(f Fault) bool { return f.Kind == "transient" && f.Duration > 0 })
	if p.Transient > 0 && !p.anyLine(func(l Line) bool { return !isGiven(l.Transient, l.TransientCell) }) {
		w.add(warning.UnusedInput, "transient", "not used, because each line has its own; leave "+
			"that column empty where the parameter is meant")
	}
	warnOfRows(w, warning.DoubtfulValue, "lines", p.Lines,
		"switching_time and device_failure belong to a line's devices, "+
			"but this line has none; give it a device, or leave them empty", func(l Line) bool {
			return !l.hasDevice() && (l.Switching > 0 || l.DeviceFailure > 0)
		})
	warnOfRows(w, warning.Refused, "lines",
		p.Lines, "a device at a source clears every fault, despite its "+
			"device_failure; put a line with the backup breaker before it, or leave that cell empty", func(l Line) bool {
			return l.DeviceFailure > 0 && l.Device != "tie" &&
				(slices.Contains(p.Sources, l.From) || slices.Contains(p.Sources, l.To))
		})
}

func (p *Params) reviewLengths(w *warnings) {
	failsByLength := func(l Line) bool { return l.Length > 0 && l.Faults == 0 && p.componentOf(l).perYear > 0 }
	var lengths []float64
	for _, l := range p.Lines {
		if failsByLength(l) {
			lengths = append(lengths, l.Length)
		}
	}
	code := warning.AssumedUnit
	help := "if the unit is wrong, " + quantity.NewMeasure("km").HeadingHelp("length")
	reason := `the line is over %d km long, which is unusual in a distribution network; ` + help
	if evidence.AreMetres(lengths) {
		code = warning.Refused
		reason = `most lines are over %d km long, which those of a distribution network are not; ` +
			`if the lengths are right, give these lines faults_per_year; ` + help
	}
	warnOfRows(w, code, "lines", p.Lines, fmt.Sprintf(reason, evidence.LongestFeederKM),
		func(l Line) bool { return failsByLength(l) && l.Length > evidence.LongestFeederKM })
}

func (p *Params) reviewSwitching(w *warnings) {
	const defaultSwitching = sim.Hour
	usesParameter := func(l Line) bool { return l.hasDevice() && l.Switching == 0 }
	if p.Switching != defaultSwitching && p.Plan == "none" && p.anyLine(Line.hasDevice) &&
		!p.anyLine(usesParameter) {
		w.add(warning.UnusedInput, "switching_time",
			"applies to no device of params.lines, because each has its own; "+
				"leave that column empty where the parameter is meant")
	}
}

func (l Line) hasDevice() bool { return deviceOf(l.Device) != "" || deviceOf(l.FarDevice) != "" }

// warnOfUnsupplied names the buses that are short of power even while nothing has failed, because
// their part of the network has no unit.
func (n *network) warnOfUnsupplied(b *sim.Builder, units []Unit) {
	partOf, parts := n.Components(nil)
	hasUnit := make([]bool, parts)
	for row, u := range units {
		if u.Count > 0 {
			hasUnit[partOf[n.unitBus[row]]] = true
		}
	}
	shares := make([]float64, parts)
	for bus, part := range partOf {
		shares[part] += n.buses[bus].Share
	}
	var unsupplied []int
	for bus, part := range partOf {
		if !hasUnit[part] && shares[part] > 0 && n.buses[bus].Share > 0 {
			unsupplied = append(unsupplied, bus)
		}
	}
	if len(unsupplied) > 0 {
		b.Warn(warning.Unreachable, "params.buses",
			"params.buses: no line joins %s to any unit, so load is unserved all the time: add "+
				"the missing lines or transformers to params.lines", listNames(unsupplied, fewNames, n.Name))
	}
}

// setEnd sets the default end. If that applies, it names the hourly rows that the run never
// reaches, and refuses them if they are more than the last days of a year.
func (n *network) setEnd(b *sim.Builder, p *Params, end sim.Duration) {
	if b.PeekEnd() != sim.Never {
		return
	}
	b.SetEnd(sim.Time(end))
	review := func(what string, rows int) {
		switch hours := int(end / sim.Hour); {
		case rows <= hours:
		case evidence.OutlastsAYear(rows):
			b.Warn(warning.Refused, what,
				"%s has %d rows, of which a run with the default end would use only %d: if each row "+
					`is an hour, write "end: %[2]d h", or "end: %[3]d h" for the first ones; `+
					"if the steps are shorter, give the mean of each hour", what, rows, hours)
		default:
			b.Warn(warning.AfterEnd, what,
				"%s has %d rows, but the run ends after the default of %d h, so the last %d are "+
					"not used: to use them all, set end: %[2]d h", what, rows, hours, rows-hours)
		}
	}
	review("params.load", len(p.Load))
	for _, name := range slices.Sorted(maps.Keys(n.profiles)) {
		review(fmt.Sprintf("params.profiles: %q", name), len(n.profiles[name]))
	}
}
