package grid

import (
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// reviewCells refuses or names the empty, unknown and zero cells that are unlikely to mean what they do.
func (p *Params) reviewCells(w *warnings) {
	p.reviewUnknownCells(w)
	p.reviewSoundLines(w)
	warnOfRows(w, warning.DoubtfulValue, "lines", p.Lines, "repair_time is 0, so the line's faults "+
		"end at once; give it a time or, for params.repair_time, leave the cell empty",
		func(l Line) bool { return l.hasOwnRepair() && l.Repair == 0 && p.componentOf(l).needsRepairs() })
	warnOfRows(w, warning.AssumedValue, "faults", p.Faults, "a duration of 0 is read like an empty "+
		"cell, so the fault lasts for ever; leave the cell empty, or write a time above 0",
		func(f Fault) bool {
			return f.Duration == 0 && f.DurationCell == sim.CellGiven && f.Kind != "transient"
		})
	if len(p.Sources) == 0 || !p.busesHaveLoads() {
		return
	}
	warnOfRows(w, warning.Refused, "buses", p.Buses, "the bus has customers but an empty load, "+
		"so eens leaves it out; fill in its load, or write 0",
		func(b Bus) bool { return b.Customers > 0 && b.Load == 0 && b.LoadCell == sim.CellEmpty })
	warnOfRows(w, warning.Refused, "buses", p.Buses, "the bus has a load, but its customers "+
		"are empty, so saifi and saidi leave it out; fill in their number, or write 0",
		func(b Bus) bool { return b.Load > 0 && b.Customers == 0 && b.CustomersCell == sim.CellEmpty })
}

// reviewUnknownCells is for the columns whose unknown cells are left to the model.
func (p *Params) reviewUnknownCells(w *warnings) {
	for _, column := range []struct {
		name string
		cell func(Line) sim.Presence
	}{
		{"faults_per_km_year", func(l Line) sim.Presence { return l.FaultsPerKMCell }},
		{"faults_per_year", func(l Line) sim.Presence { return l.FaultsCell }},
		{"repair_time", func(l Line) sim.Presence { return l.RepairCell }},
		{"transient", func(l Line) sim.Presence { return l.TransientCell }},
	} {
		warnOfRows(w, warning.Refused, "lines."+column.name, p.Lines, "it is unknown, but is read "+
			"like an empty cell; fill it in or, if the parameters are meant, leave the cell empty",
			func(l Line) bool { return column.cell(l) == sim.CellUnknown })
	}
}

// reviewSoundLines refuses the lines that never fail for want of a value, while others do fail. A tie
// needs no rate, since it is usually just a switch.
func (p *Params) reviewSoundLines(w *warnings) {
	othersFail := p.anyLine(func(l Line) bool { return p.componentOf(l).perYear > 0 })
	lacksLength := func(l Line) bool {
		if l.Length > 0 || l.LengthCell != sim.CellEmpty {
			return false
		}
		usesParameter := othersFail && p.FaultsPerKM > 0 && !l.hasOwnRate() && l.Device != "tie"
		return l.FaultsPerKM > 0 || usesParameter
	}
	warnOfRows(w, warning.Refused, "lines", p.Lines, "the line has a rate per km but no length, "+
		"so it never fails; give it a length or, if that is meant, write 0", lacksLength)

	lacksRate := func(l Line) bool {
		isPoint := l.Length == 0 && l.LengthCell == sim.CellGiven
		isUnknown := l.FaultsCell == sim.CellUnknown || l.FaultsPerKMCell == sim.CellUnknown
		return !l.hasOwnRate() && !isPoint && !isUnknown && l.Device != "tie"
	}
	if othersFail && p.FaultsPerKM == 0 {
		warnOfRows(w, warning.Refused, "lines", p.Lines, "the line has no rate of faults, so it "+
			"never fails; give it one or, if that is meant, write 0", lacksRate)
	}
}
