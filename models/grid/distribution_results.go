package grid

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// indices are those of IEEE 1366, for a group of customers and a period.
type indices struct {
	saifi float64
	// maifi counts momentary interruptions, including the one before a recloser locks out.
	maifi float64
	// maifiE is the result maifi_e. It counts each fault once, and only if supply is back for
	// good within longestMomentary.
	maifiE float64
	// saidi is in hours.
	saidi float64
	// eens is in MWh.
	eens float64
}

// add includes the indices of a share of the customers.
func (x *indices) add(part indices, share float64) {
	x.saifi += fp.Unfused(part.saifi * share)
	x.maifi += fp.Unfused(part.maifi * share)
	x.maifiE += fp.Unfused(part.maifiE * share)
	x.saidi += fp.Unfused(part.saidi * share)
	x.eens += part.eens
}

func (x indices) per(years float64) indices {
	return indices{x.saifi / years, x.maifi / years, x.maifiE / years, x.saidi / years, x.eens / years}
}

func indexNames() []string {
	return []string{"saifi", "saidi", "caidi", "maifi", "eens", "maifi_e"}
}

// byName has nil for a caidi without any interruption.
func (x indices) byName() map[string]any {
	var caidi any
	if x.saifi > 0 {
		caidi = x.saidi / x.saifi
	}
	return map[string]any{
		"saifi": x.saifi, "saidi": x.saidi, "caidi": caidi, "eens": x.eens,
		"maifi": x.maifi, "maifi_e": x.maifiE,
	}
}

// tally holds the sums of a run since its warm-up.
type tally struct {
	system indices
	byBus  []indices
	// byYear has only the whole years.
	byYear []indices
	// years turns the sums into annual values. It is 1 for a run that is shorter than a year.
	years float64
}

func (d *distribution) tally(f *sim.Final) *tally {
	if f.End < sim.Time(year) && f.Program.End >= sim.Time(year) { // Setup warns of a shorter end.
		f.Warn(warning.ShortRun, "end", "the run has not yet lasted a year, so its indices are "+
			"totals so far and not annual values")
	}
	t := &tally{
		byBus:  make([]indices, len(d.buses)),
		byYear: make([]indices, f.Period()/year),
		years:  max(1, float64(f.Period())/float64(year)),
	}
	add := func(bus int, x indices, start sim.Time, customers int64) {
		share := float64(customers) / float64(d.customers)
		t.byBus[bus].add(x, 1)
		t.system.add(x, share)
		if begun := int(max(0, start.Sub(f.WarmUp())) / year); begun < len(t.byYear) {
			t.byYear[begun].add(x, share)
		}
	}
	count := func(bus int, i interruption) {
		add(bus, d.indicesOf(bus, i, f.WarmUp()), i.Start, i.Customers)
	}
	if d.hasReclosers() {
		for r := range d.reclosures.All(f) {
			if r.Time >= f.WarmUp() {
				add(busOf(r.Row.Bus), indices{maifi: 1}, r.Time, r.Row.Customers)
			}
		}
	}
	for r := range d.interruptions.All(f) {
		count(busOf(r.Entity), r.Row)
	}
	sim.Each(f, d.busKind, func(_ sim.EntityID, s *suppliedBus) {
		if s.Dark && s.Since < f.End {
			unfinished := d.interruptionOf(s, f.End)
			unfinished.Sustained = true
			count(s.Row, unfinished)
		}
	})
	return t
}

// indicesOf returns what an interruption means to its own customers. If it began before from, only
// its remaining time and energy count. They make up for what the end of the run cuts off.
func (d *distribution) indicesOf(bus int, i interruption, from sim.Time) indices {
	switch {
	case i.Start >= from && i.Sustained:
		return indices{saifi: 1, saidi: hours(i.Duration), eens: i.Energy}
	case i.Start >= from:
		return indices{maifi: 1, maifiE: 1, eens: i.Energy}
	}
	end := max(from, i.Start.Add(i.Duration))
	rest := indices{eens: d.energy(bus, from, end)}
	if i.Sustained {
		rest.saidi = hours(end.Sub(from))
	}
	return rest
}

// sortedYears returns the values of an index in the years that have one.
func (t *tally) sortedYears(index string) (values []float64) {
	for _, x := range t.byYear {
		if value, exists := x.byName()[index].(float64); exists {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	return values
}

func (d *distribution) results(f *sim.Final) (map[string]any, error) {
	f.WholeRun() // none does
	t := d.tally(f)
	results := t.system.per(t.years).byName()
	if len(d.reported) > 0 {
		points := map[string]any{}
		for _, bus := range d.reported {
			point := t.byBus[bus].per(t.years).byName()
			// One bus has too few interruptions for this ratio.
			delete(point, "caidi")
			delete(point, "maifi_e") // A sweep would have room for fewer load points.
			points[d.Name(bus)] = point
		}
		results["load_points"] = points
	}
	if len(t.byYear) > 1 {
		years := map[string]any{}
		for _, index := range []string{"saifi", "saidi"} {
			values := t.sortedYears(index)
			years[index] = map[string]any{
				"p50": stats.Quantile(values, 0.5),
				"p90": stats.Quantile(values, 0.9),
			}
		}
		results["years"] = years
	}
	return results, nil
}

func (d *distribution) writeLoadPoints(f *sim.Final, w io.Writer) error {
	t := d.tally(f)
	rows := [][]string{append([]string{"bus", "customers"}, indexHeadings()...)}
	for _, bus := range d.loadPoints() {
		row := []string{asText(d.Name(bus)), strconv.FormatInt(d.buses[bus].Customers, 10)}
		rows = append(rows, t.byBus[bus].per(t.years).appendCells(row))
	}
	return csv.NewWriter(w).WriteAll(rows)
}

func (d *distribution) writeYears(f *sim.Final, w io.Writer) error {
	rows := [][]string{append([]string{"year"}, indexHeadings()...)}
	for i, x := range d.tally(f).byYear {
		rows = append(rows, x.appendCells([]string{strconv.Itoa(i + 1)}))
	}
	return csv.NewWriter(w).WriteAll(rows)
}

// indexHeadings returns indexNames with their units.
func indexHeadings() []string {
	return []string{"saifi", "saidi_h", "caidi_h", "maifi", "eens_MWh", "maifi_e"}
}

func (x indices) appendCells(row []string) []string {
	values := x.byName()
	for _, index := range indexNames() {
		cell := ""
		if value, exists := values[index].(float64); exists {
			cell = strconv.FormatFloat(value, 'g', -1, 64)
		}
		row = append(row, cell)
	}
	return row
}

// asText keeps a spreadsheet from evaluating a name as a formula.
func asText(name string) string {
	_, err := strconv.ParseInt(name, 10, 64)
	if err != nil && strings.IndexAny(strings.TrimSpace(name), "=@+-") == 0 {
		return "'" + name
	}
	return name
}
