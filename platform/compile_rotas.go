package platform

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// A rota is a table that repeats, and whose keys are days and hours such as "Mon-Fri 06:00-14:00".
// The keys are read as names, and then turned into the steps of an ordinary table of times.

const (
	rangeHelp = `ranges need "repeat: 1 d" or "repeat: 1 week"`
	// maxKeyColumns allows for a day, a start and an end.
	maxKeyColumns = 3
	// maxRanges bounds the work for ranges, each of which may overlap all others.
	maxRanges = 2016
)

// hasTypedTimes reports whether a file's key takes several columns, or is a column of times that
// holds days or ranges.
func (l *lookup) hasTypedTimes(columns []scenario.Entry) bool {
	if len(columns) != 2 {
		return len(columns) > 2 && len(columns) <= maxKeyColumns+1
	}
	if !slices.Contains([]string{"time", "duration", "h"}, columns[0].Value.Text()) {
		return false
	}
	file := l.compiler.source.resolved(l.node.Get("file"))
	return slices.ContainsFunc(file.FirstCells(columns[0].Key, 100), func(text string) bool {
		if _, isNumber := quantity.PlainDecimals(text); isNumber {
			return false // This saves parsing it as a time.
		}
		e, problem := timetable.Parse(text)
		return problem == nil && (e.Days != 0 || e.Length > 0)
	})
}

// readTypedFile reads a file whose last column is the value. The other cells form a row's name.
func (l *lookup) readTypedFile(columns []scenario.Entry) {
	keys := len(columns) - 1
	var fields []reflect.StructField
	for i, column := range columns[:keys] {
		if !slices.Contains([]string{"text", "time", "duration", "h"}, column.Value.Text()) {
			column.Value.Errorf("write, for example, {day: text, from: time, to: time, staff: number}",
				"a table has two columns, unless its key is a day and times of day")
			return
		}
		fields = append(fields, reflect.StructField{
			Name: fmt.Sprint("Key", i),
			Type: reflect.TypeFor[string](),
			Tag:  reflect.StructTag(fmt.Sprintf("col:%q", column.Key)),
		})
	}
	l.Value = fieldType(columns[keys].Value)
	if l.Value.Kind != script.Number {
		columns[keys].Value.Errorf("give it a unit, a dimension or number", "the last column is the value")
		return
	}
	value, factor := lookupField(valueField, columns[keys], l.Value)
	file := l.compiler.source.resolved(l.node.Get("file"))
	table, ok := file.Table(reflect.StructOf(append(fields, value)))
	if !ok {
		return
	} else if table.Rows.Len() == 0 {
		file.Errorf("add some", "the table has no rows")
		return
	}
	l.placeOf = func(line int) scenario.Node { return table.Cell(line, columns[0].Key, "") }
	for i := range table.Rows.Len() {
		row := table.Rows.Index(i)
		cells := make([]string, keys)
		for k := range cells {
			cells[k] = row.Field(k).String()
			if columns[k].Value.Text() == "h" {
				cells[k] = hoursAsClock(cells[k])
			}
		}
		l.Rows = append(l.Rows,
			script.Row{Line: i, Name: joinKey(cells), Value: row.Field(keys).Float() * factor})
	}
	l.Key = textType()
	if !l.daily {
		l.readDatedKeys()
	}
}

// wholeDays is script.Table.DaysOf.
func wholeDays(key string) uint8 {
	if e, problem := timetable.Parse(key); problem == nil && !e.HasTime {
		return uint8(e.Days)
	}
	return 0
}

// hoursAsClock rewrites 6.5 as 06:30:00. Text that is not a number of hours is unchanged.
func hoursAsClock(text string) string {
	d, problem := quantity.ParseDuration(strings.TrimSuffix(text, "h") + " h")
	if problem != nil {
		return text
	}
	seconds := int64(d / sim.Second)
	return fmt.Sprintf("%02d:%02d:%02d", seconds/3600, seconds/60%60, seconds%60)
}

// joinKey writes the cells of a key as one text, such as "Mon 6:00-14:00".
func joinKey(cells []string) string {
	var days, times []string
	for _, cell := range cells {
		if e, _ := timetable.Parse(cell); e.HasTime {
			times = append(times, cell)
		} else if cell != "" {
			days = append(days, cell)
		}
	}
	if len(cells) == maxKeyColumns && cells[1] == "" && len(times) == 1 {
		return cells[0] + " ?-" + cells[2] // An end without a start must not pass for a start.
	}
	return strings.TrimSpace(strings.Join(days, "-") + " " + strings.Join(times, "-"))
}

// readDatedKeys turns names such as "2025-03-03 6 AM" into the times since the start.
func (l *lookup) readDatedKeys() {
	_, hasStart := l.compiler.doc.Start()
	for i, row := range l.Rows {
		date, clock, _ := strings.Cut(row.Name, " ")
		e, problem := timetable.Parse(clock)
		at, isDate := timetable.Calendar{Clock: l.compiler.wallClock()}.OnDate(date, e.From)
		switch {
		case quantity.LooksLikeDate(date) && !hasStart:
			l.placeOf(i).Errorf(`set one, as in "start: `+date+`"`, "dates need a start date")
			return
		case !isDate || problem != nil || e.Length > 0 || e.Days != 0:
			l.placeOf(i).Errorf("write them as in 2025-01-31 and 6:00; days of the week and "+rangeHelp,
				"%q is not a date and a time of day", row.Name)
			return
		}
		l.Rows[i].Name = ""
		l.Rows[i].Key = at.Seconds()
	}
	l.Key = secondsType()
}

// readRota replaces the named rows of a table that repeats after whole days by steps.
func (l *lookup) readRota() {
	l.Key = secondsType()
	l.readManner()
	entries := l.rotaEntries()
	if entries == nil {
		return
	}
	period := sim.FromSeconds(l.Period)
	toMonday := sim.Duration(7-l.compiler.wallClock().FirstDay()) * sim.Day
	stretches := timetable.Stretches(entries, period)
	var steps []script.Row
	var gaps []string
	for i, s := range stretches {
		step := script.Row{Key: ((s.From + toMonday) % period).Seconds()}
		from := timetable.Format(s.From, period)
		switch {
		case len(s.Entries) > 0:
			value, ok := l.valueOfRows(s.Entries, entries, from)
			if !ok {
				return
			}
			step.Value = value
			step.Line = s.Entries[0]
		case l.Otherwise != nil && !math.IsNaN(*l.Otherwise):
			step.Value = *l.Otherwise
		default:
			until := timetable.Format(stretches[(i+1)%len(stretches)].From, period)
			gaps = append(gaps, from+" to "+until)
		}
		steps = append(steps, step)
	}
	l.reportGaps(gaps)
	l.Rows = steps
}

// rotaEntries returns the days and hours of each row, or nil if it has reported an error.
func (l *lookup) rotaEntries() (entries []timetable.Entry) {
	_, hasStart := l.compiler.doc.Start()
	for i, row := range l.Rows {
		e, problem := timetable.Parse(row.Name)
		switch at := l.placeOf(i); {
		case problem != nil:
			at.Errorf(problem.Help, "%s", problem.Text)
		case e.Days != 0 && !l.weekly:
			at.Errorf(`write "repeat: 1 week"`, "%q has days, but the table does not repeat weekly", row.Name)
		case !l.weekly && l.Period != sim.Day.Seconds():
			at.Errorf(rangeHelp, "%q does not say which day of the period it means", row.Name)
		case e.Days != 0 && !hasStart:
			at.Errorf(`set a start date, as in "start: 2025-01-06"`, "days of the week need a start date")
		case e.Days == 0 && l.weekly:
			at.Errorf(`add its days, such as Mon-Fri or daily; or write "repeat: 1 d"`,
				"%q has no day, but the table repeats weekly", row.Name)
		case e.Length > 0 && l.Linear:
			at.Errorf("remove between, or use single times", "the range %q cannot be interpolated", row.Name)
		case e.Length > 0 && len(l.Rows) > maxRanges:
			at.Errorf("give only the time at which each value starts",
				"a table with ranges has at most %d rows", maxRanges)
		default:
			entries = append(entries, e)
			continue
		}
		return nil
	}
	return entries
}

// valueOfRows returns the value at a time at which some rows apply. It returns false if it has
// reported an error.
func (l *lookup) valueOfRows(rows []int, entries []timetable.Entry, at string) (float64, bool) {
	switch l.compiler.source.choice(l.node.Get("overlap"), []string{"sum", "last"}) {
	case "sum":
		sum := 0.0
		for _, row := range rows {
			sum += l.Rows[row].Value
		}
		return sum, true
	case "last":
		return l.Rows[rows[len(rows)-1]].Value, true
	}
	// Hours take precedence over a whole day, so that Friday's night shift can end on Saturday.
	timed := slices.DeleteFunc(slices.Clone(rows), func(row int) bool { return !entries[row].HasTime })
	if len(timed) > 0 {
		rows = timed
	}
	if len(rows) > 1 {
		l.placeOf(rows[1]).Errorf(
			`write "overlap: sum" to add their values, or "overlap: last" to use the later row`,
			"%q and %q both apply at %s", l.Rows[rows[0]].Name, l.Rows[rows[1]].Name, at)
	}
	return l.Rows[rows[0]].Value, len(rows) == 1
}

// reportGaps names the first of the times that no row covers.
func (l *lookup) reportGaps(gaps []string) {
	if len(gaps) == 0 {
		return
	}
	const help = `add rows, or give the value for those times, as in "otherwise: 0"`
	text := "no row covers " + gaps[0]
	text += wording.MoreLikeIt(len(gaps) - 1)
	if l.Otherwise != nil {
		l.node.Key().Errorf(help, "%s", text)
	} else {
		l.node.Key().Warn(warning.Refused, help, "%s", text)
	}
}
