package grid

import (
	"cmp"
	"maps"
	"slices"
)

const noPlan = "none"

// plannedLines returns the lines after params.without and then params.plan. New ties come last.
func plannedLines(p *Params) ([]Line, error) {
	lines := slices.Clone(p.Lines)
	for i := range lines {
		lines[i].Device = p.remaining(lines[i].Device)
		lines[i].FarDevice = p.remaining(lines[i].FarDevice)
	}
	rows := rowsByName(lines)
	plans := []string{noPlan}
	for row, change := range p.Plans {
		plans = append(plans, change.Plan)
		at, known := rows[change.Line]
		switch {
		case change.Plan == noPlan || change.Plan == "":
			return nil, badRow("plans", row, "the plan is called %q, which stands for the unchanged "+
				"network: give each row another name", change.Plan)
		case change.Plan != p.Plan:
			continue
		case change.From != "" || change.To != "":
			if err := p.checkNewTie(row, known); err != nil {
				return nil, err
			}
			at = len(lines)
			rows[change.Line] = at
			lines = append(lines, Line{Name: change.Line, From: change.From, To: change.To})
		case !known:
			return nil, unknownLine("plans", row, change.Line, rows)
		case at >= len(p.Lines):
			return nil, badRow("plans", row, "the new tie %q has two rows: keep one", change.Line)
		case change.Device == "removed" && p.Lines[at].Device != "tie":
			return nil, badRow("plans", row, "line %q is no tie, so it cannot be removed: to remove "+
				"its device, write none", change.Line)
		}
		l := &lines[at]
		l.Device = cmp.Or(change.Device, l.Device)
		l.FarDevice = cmp.Or(change.FarDevice, l.FarDevice)
		l.Switching = cmp.Or(change.Switching, l.Switching)
	}
	if !slices.Contains(plans, cmp.Or(p.Plan, noPlan)) {
		return nil, unknownName("plan", noRow, "plan", p.Plan, "plans", slices.Compact(plans))
	}
	return lines, nil
}

// remaining returns what params.without leaves of a device.
func (p *Params) remaining(device string) string {
	without := func(devices string) bool { return slices.Contains(p.Without, devices) }
	switch {
	case device == "switch" && without("switches"), device == "fuse" && without("fuses"):
		return "none"
	case device == "recloser" && without("reclosers"):
		return "breaker"
	case device == "tie" && without("ties"):
		return "removed"
	}
	return device
}

func (p *Params) checkNewTie(row int, nameTaken bool) error {
	change := p.Plans[row]
	switch {
	case nameTaken || change.Line == "":
		return badRow("plans", row, "a row with from and to adds a tie, which cannot be called %q: "+
			"give it a new name or, to change a line, leave from and to empty", change.Line)
	case change.Device != "tie":
		return badRow("plans", row, "the new line %q is no tie: set its device to tie", change.Line)
	case change.From == change.To:
		return badRow("plans", row, "both ends are at bus %q: specify two different buses", change.From)
	}
	for _, end := range []string{change.From, change.To} {
		if !slices.ContainsFunc(p.Buses, func(b Bus) bool { return b.Name == end }) {
			return unknownName("plans", row, "bus", end, "buses", namesOf(p.Buses))
		}
	}
	return nil
}

func rowsByName(lines []Line) map[string]int {
	rows := make(map[string]int, len(lines))
	for row, l := range lines {
		rows[l.Name] = row
	}
	return rows
}

func unknownLine(table string, row int, name string, rows map[string]int) error {
	return unknownName(table, row, "line", name, "lines", slices.Collect(maps.Keys(rows)))
}
