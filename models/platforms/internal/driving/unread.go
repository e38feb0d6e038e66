package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/scenario"
)

// reviewUnread refuses columns which contradict that the trips of a matrix have no time, or that
// the rows of one pair and period are added up.
func (p *pairTable) reviewUnread() {
	unread := p.table.Unread()
	columns := unread.Columns
	if len(columns) == 0 {
		return
	}
	times := evidence.Demand().Find(evidence.Departures, columns)
	if len(times) > 0 && p.start.heading+p.end.heading == "" && !p.isWide() {
		as := "start"
		if !slices.ContainsFunc(times[0].Values(), isNoNumber) {
			as = "hour"
		}
		unread.Refuse(times[:1], unread.ReadingHelp(times[0], as, nil),
			"the column %q seems to give %s", times[0].Name, evidence.Departures)
		return // Its periods may be all that tells the rows apart.
	}
	if p.hasRefusedPeriods {
		return
	}
	parting := evidence.PartingColumns(columns, p.mostRepeats())
	if len(parting) == 0 {
		return
	}
	var names []string
	for _, c := range parting {
		names = append(names, c.Name)
	}
	unread.Refuse(parting, p.partingHelp(unread, parting[0]),
		"the rows of one pair would be added up, but seem to differ in %s", wording.Some(names))
}

// partingHelp says how to choose among the rows by a column, or to read it as their periods.
func (p *pairTable) partingHelp(unread scenario.Unread, c *evidence.Column) string {
	mayBePeriod := len(evidence.Demand().Find(evidence.PeriodOfRow, []*evidence.Column{c})) > 0
	switch {
	case mayBePeriod && p.periods == nil:
		return p.periodsHelp(c.Name, "period", c.Values())
	case p.table.Has(factorColumn):
		return "remove the rows that are not to count"
	}
	return `replace each "?" by 1 for the rows that count, by 0 for the others, or by a weight: ` +
		unread.ReadingHelp(c, factorColumn, blanksFor(c.Values()))
}

// blanksFor returns the values of a mapping that the user is to fill in.
func blanksFor(texts []string) map[string]string {
	const most = 100
	blanks := map[string]string{}
	for _, text := range texts[:min(len(texts), most)] {
		blanks[text] = "?"
	}
	return blanks
}

// refuseTripCounts refuses a table of trips whose rows seem to stand for several trips each.
func refuseTripCounts(table scenario.Table) {
	unread := table.Unread()
	if found := evidence.Demand().Find(evidence.TripCount, unread.Columns); len(found) > 0 {
		unread.Refuse(found, "specify the table as matrix, where it may have periods",
			"each row is one trip, but the column %q seems to give %s", found[0].Name, evidence.TripCount)
	}
}
