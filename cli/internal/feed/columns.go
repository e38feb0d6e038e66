package feed

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// This file tells the user of columns that a source lacks.

// checkHeader names the columns of options that a stream's header lacks.
func (p *player) checkHeader(s *stream) {
	s.lacking = nil
	for _, c := range p.spec.columns {
		if slices.ContainsFunc(s.parser.columns, func(heading string) bool {
			list, _ := p.mapping.meanings(heading)
			return slices.Contains(list, c)
		}) {
			continue
		}
		s.lacking = append(s.lacking, c)
		p.sayOnce("column "+c.field, "the header has no column %q, which should supply %s, so lines that need it are rejected: %.400s",
			c.name, c.field, spelling.Help(c.name, "columns", s.parser.columns))
	}
}

// needs reports whether a line cannot do without one of the columns.
func (m *mapping) needs(columns []column, r *reading) bool {
	for _, c := range columns {
		if c.field == "time" || (c.field == "entity" && r.input.Entity == "") || (c.field == "input" && r.input.Name == "") {
			return true
		}
		for _, info := range m.inputs {
			if info.Name == r.input.Name && slices.ContainsFunc(info.Fields, func(f sim.InputField) bool { return f.Name == c.field && f.Default == nil }) {
				return true
			}
		}
	}
	return false
}

// explainUntimed is called if the first line of a stream has no time. That is usual for a live
// source, but hardly for a file, or if a column that is not used holds a date.
func (p *player) explainUntimed(where string, cells []cell) {
	i := slices.IndexFunc(cells, func(c cell) bool {
		_, isDate := scenario.ParseTimestamp(fmt.Sprint(c.value), p.clock.start)
		return isDate && !p.mapping.isUsed(c.column)
	})
	const text = "%s has no time, and such lines take effect immediately: %s; set time=none if this is intended"
	switch {
	case p.spec.untimed:
	case i >= 0:
		p.sayOnce("untimed", text, where, fmt.Sprintf("for the date in %.40q, add time=%.40[1]s", cells[i].column))
	case p.source.file != nil:
		p.sayOnce("untimed", text, where, "specify a time column with time=COLUMN")
	}
}
