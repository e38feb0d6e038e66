package driving

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func byProfile() roads.Window { return roads.Window{From: roads.ByProfile, Until: roads.ByProfile} }

// pairTable is a matrix with a row for each pair, or for each pair and period.
type pairTable struct {
	*demandReader
	*pairColumns
	table scenario.Table
	// periods holds the period of each span. It is nil if the trips follow the profile.
	periods map[span]roads.Window
	// hasRefusedPeriods is set if the matrix has periods that cannot be used.
	hasRefusedPeriods bool
}

// pairRow is a row of a pairTable, without its trips.
type pairRow struct {
	from, to string
	span
}

func (r *demandReader) readPairs(columns *pairColumns) {
	table, ok := r.Matrix.Table(columns.rowType())
	if !ok {
		r.failed = true
		return
	}
	p := &pairTable{demandReader: r, pairColumns: columns, table: table}
	p.readPeriods()
	p.reviewUnread()
	p.refuseEmptyTrips()
	per := make([]sim.Duration, len(p.trips))
	for k, column := range p.trips {
		per[k] = p.rateOf(column)
	}
	if p.periods != nil || len(p.trips) > 1 || table.Has(factorColumn) {
		r.slot.Builder().Uses(feature.MatrixLayout)
	}
	for i := range table.Rows.Len() {
		if p.isUsed(i) {
			p.addRow(i, per)
		}
	}
}

func (p *pairTable) field(row, field int) reflect.Value { return p.table.Rows.Index(row).Field(field) }

func (p *pairTable) row(i int) pairRow {
	row := pairRow{from: p.field(i, fromField).String(), to: p.field(i, toField).String()}
	next := firstTripsField + len(p.trips)
	if p.start.heading != "" {
		row.start = p.field(i, next).String()
		next++
	}
	if p.end.heading != "" {
		row.end = p.field(i, next).String()
	}
	return row
}

// isUsed reports whether a row counts: the mapping has not left it out, nor is it the total of the
// periods of its pair.
func (p *pairTable) isUsed(i int) bool {
	_, isPeriod := p.periods[p.row(i).span]
	return p.field(i, factorField).Float() > 0 && (p.periods == nil || p.isWide() || isPeriod)
}

func (p *pairTable) hasTrips(i int) bool {
	for k := range p.trips {
		if p.field(i, firstTripsField+k).Float() > 0 {
			return true
		}
	}
	return false
}

// addRow adds the trips of a row. per holds the time in the unit of each column of trips, or 0.
func (p *pairTable) addRow(i int, per []sim.Duration) {
	row := p.row(i)
	if !p.hasTrips(i) && (p.ends[p.respell(row.from)] == nil || p.ends[p.respell(row.to)] == nil) {
		return // A full matrix also lists the zones that have no road.
	}
	from := p.named(row.from, func() scenario.Node { return p.table.Cell(i, "from", row.from) })
	to := p.named(row.to, func() scenario.Node { return p.table.Cell(i, "to", row.to) })
	for k, column := range p.trips {
		if p.isWide() {
			row.span = span{start: column.period}
		}
		period, hasPeriod := p.periods[row.span]
		length := period.Until.Sub(period.From)
		if !hasPeriod {
			period, length = byProfile(), sim.Hour
		}
		trips := p.field(i, firstTripsField+k).Float() * p.field(i, factorField).Float()
		if per[k] > 0 {
			trips = trips * length.Seconds() / per[k].Seconds()
		}
		p.add(p.Matrix, from, to, trips, period)
	}
}

// rateOf returns the time in the unit of a column, if its trips are a rate within their period.
func (p *pairTable) rateOf(column tripsColumn) sim.Duration {
	unit := cmp.Or(p.table.Unit(column.name), p.tripsUnit)
	counted := strings.NewReplacer("trips", "veh", "people", "veh", "persons", "veh", "count", "veh", "number", "veh")
	per, isUnit := timetable.ReadCountUnit(counted.Replace(strings.ToLower(unit)))
	busyHours := len(slices.DeleteFunc(slices.Clone(p.demand.Profile), func(weight float64) bool { return weight == 0 }))
	switch isDaily := per == sim.Day || evidence.IsDaily(column.heading); {
	case !isUnit || per > sim.Day:
		p.fail(p.Matrix, `write "trips", "trips (veh/h)" or "trips (veh/day)"`,
			"the heading of the trips has the unknown unit %q", unit)
	case isDaily && p.periods == nil && !p.Profile.Exists():
		p.Matrix.Warn(warning.Refused, "give the service a profile with the weight of each hour of the day; "+
			"if scale makes them the trips of one hour, write profile: [1]",
			"the trips under %q are those of a day, but would all depart in the first hour", column.heading)
	case isDaily:
	case per > 0 && p.periods == nil && busyHours > 1:
		p.fail(p.Matrix, "give the trips of all those hours together, under a heading without a unit",
			"the trips are a rate, but the profile spreads them over %d hours", busyHours)
	default:
		return per
	}
	return 0
}

// refuseEmptyTrips refuses a row without its number, unless it stays within its zone. In a wide
// matrix, as in a square one, an empty cell has no trips.
func (p *pairTable) refuseEmptyTrips() {
	for i := 0; i < p.table.Rows.Len() && len(p.trips) == 1; i++ {
		if row := p.row(i); p.table.Missing(i, "trips") && row.from != row.to && p.isUsed(i) {
			as := strings.TrimSuffix("trips ("+p.table.Unit("trips")+")", " ()")
			p.fail(p.table.Cell(i, "trips", ""), "an empty cell may mean no trips: "+
				p.readingHelp(p.trips[0].heading, as, map[string]string{"": "0"}), "the number of trips is empty")
			return
		}
	}
}

// readingHelp returns the line with which the mapping reads a heading and its values as a column.
func (p *pairTable) readingHelp(heading, as string, values map[string]string) string {
	return p.table.Unread().ReadingHelp(&evidence.Column{Name: heading}, as, values)
}

// mostRepeats returns the most rows that are added up, because they have one pair and one period.
func (p *pairTable) mostRepeats() (most int) {
	counts := make(map[pairRow]int, p.table.Rows.Len())
	for i := range p.table.Rows.Len() {
		row := p.row(i)
		if p.periods == nil {
			row.span = span{}
		}
		if p.isUsed(i) {
			counts[row]++
			most = max(most, counts[row])
		}
	}
	return most
}
