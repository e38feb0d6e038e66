package driving

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/reading/timetable"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// flowSettings is an entry of the setting flows.
type flowSettings struct {
	linkChoice
	windowSettings
}

// addFlows adds a result for each entry of the setting flows, and returns their sections by name.
func addFlows(
	slot *platform.Slot, set *roadsSettings, links *linkChooser, traffic *roads.Traffic,
) map[string][]roads.Section {
	byName := map[string][]roads.Section{}
	for _, e := range set.Flows.Entries() {
		platform.ValidName(e.Key, e.Value.Key())
		var sections []roads.Section
		for _, item := range mappingsOf(e.Value, "{name: High Street}") {
			s := platform.ReadMapping[flowSettings](slot, item)
			section, _ := links.section(&s.linkChoice, inMapping(item))
			for _, window := range clockOf(slot, &set.demandSettings).windows(&s.windowSettings, item) {
				section.Window = window
				checkIntervals(item, window, set.Interval)
				sections = append(sections, section)
			}
		}
		name := "flows." + e.Key
		byName[name] = sections
		slot.Result(name, "", func(f *sim.Final) (vehicles float64) {
			f.WholeRun(slot.Name() + "." + name)
			for _, flow := range traffic.Flows(f, sections...) {
				vehicles += flow.Vehicles
			}
			return vehicles
		})
	}
	return byName
}

// checkIntervals reports an error unless a window consists of whole intervals.
func checkIntervals(at scenario.Node, w roads.Window, interval sim.Duration) bool {
	bound := unevenBound(w, interval)
	if bound != sim.Never {
		at.Errorf("shorten the service's interval, so that it divides this time; "+
			"a plain number such as 0700 is read as seconds, so write 7 am",
			"vehicles are counted in intervals of %v, and none ends at %v", interval, bound)
	}
	return bound == sim.Never
}

// unevenBound returns the first bound of a window at which no interval ends, or sim.Never.
func unevenBound(w roads.Window, interval sim.Duration) sim.Time {
	for _, bound := range []sim.Time{w.From, w.Until} {
		if bound%sim.Time(interval) != 0 {
			return bound
		}
	}
	return sim.Never
}

// unsetNumber is the value of a number that a row of counts leaves out.
const unsetNumber = 1e15

type countRow struct {
	Count     float64      `col:"count" also:"counted,vehicles,volume,flow,observed" min:"0" any_unit:"yes"`
	Name      string       `col:"name" also:"street,station" default:""`
	Link      string       `col:"link" also:"key" default:""`
	From      string       `col:"from" default:""`
	To        string       `col:"to" default:""`
	Way       string       `col:"way" also:"osm_id,osmid" default:""`
	X         float64      `col:"x" unit:"m" default:"1e15 m"`
	Y         float64      `col:"y" unit:"m" default:"1e15 m"`
	Lon       float64      `col:"lon" also:"longitude,lng" unit:"deg" default:"1e15 deg"`
	Lat       float64      `col:"lat" also:"latitude" unit:"deg" default:"1e15 deg"`
	Heading   float64      `col:"heading" also:"bearing,course" unit:"deg" default:"1e15 deg"`
	Start     sim.Duration `col:"start" also:"start_time" time:"stamp" default:"0 s"`
	End       sim.Duration `col:"end" also:"end_time" time:"stamp" default:"0 s"`
	Time      string       `col:"time" also:"period,interval,hour" default:"" rare:"yes"`
	Day       string       `col:"date" also:"day,weekday" default:"" rare:"yes"`
	Direction string       `col:"direction" also:"dir" default:"" rare:"yes"`
}

// choice returns the links that a row names, and the keys that it gives. The name chooses a street
// only if nothing else does, since it may be that of a counting station.
func (r *countRow) choice(onEarth bool) (choice linkChoice, has map[string]bool) {
	choice = linkChoice{
		Name:    []string{r.Name},
		Way:     []string{r.Way},
		Link:    []string{r.Link},
		At:      sim.Vec{X: r.X, Y: r.Y},
		Heading: r.Heading,
	}
	if onEarth {
		choice.At = sim.Vec{X: r.Lon, Y: r.Lat}
	}
	if r.Link == "" && r.From+r.To != "" {
		choice.Link[0] = r.From + ">" + r.To
	}
	has = map[string]bool{
		"way":     r.Way != "",
		"link":    choice.Link[0] != "",
		"at":      max(choice.At.X, choice.At.Y) < unsetNumber,
		"heading": r.Heading < unsetNumber,
	}
	has["name"] = r.Name != "" && !has["way"] && !has["link"] && !has["at"]
	return choice, has
}

// survey is the table of counts of a service.
type survey struct {
	roadClock
	table scenario.Table
	// counts holds the rows that lie on the map. It is nil after an error.
	counts []roads.Count
	// per is the time in the unit of the counts, such as an hour for veh/h, or 0.
	per sim.Duration
	// warned holds the formats of the warnings so far.
	warned map[string]bool
}

// cell returns the place of a row, counted from 0.
func (s *survey) cell(row int) scenario.Node { return s.table.Cell(row, "count", "") }

// warnOnce gives a warning only for the first row that deserves it.
func (s *survey) warnOnce(row int, help, format string, args ...any) {
	s.reportOnce(warning.DoubtfulCounts, row, help, format, args...)
}

// reportOnce is warnOnce with any code.
func (s *survey) reportOnce(code string, row int, help, format string, args ...any) {
	if !s.warned[format] {
		s.warned[format] = true
		s.cell(row).Warn(code, help, format, args...)
	}
}

func readSurvey(slot *platform.Slot, set *roadsSettings, links *linkChooser) *survey {
	s := &survey{roadClock: clockOf(slot, &set.demandSettings), warned: map[string]bool{}}
	if !set.Counts.Exists() {
		return s
	}
	table, rows := readTimedTable[countRow](s.roadClock, set.Counts)
	if !table.Rows.IsValid() {
		return s
	}
	per, isUnit := timetable.ReadCountUnit(table.Unit("count"))
	switch {
	case len(rows) == 0:
		set.Counts.Errorf("add some rows, or remove the setting", "the table has no counts")
	case !isUnit:
		set.Counts.Errorf(`write "count", "count (veh/h)" or "count (veh/15 min)"`,
			"the heading of the counts has the unknown unit %q", table.Unit("count"))
	default:
		s.table = table
		s.per = per
		s.warnOfThousands(rows)
		rows = s.tidy(rows)
		if windows := s.periods(rows); windows != nil {
			s.counts = s.locate(rows, windows, links)
		}
	}
	return s
}

// warnOfThousands names a count that was probably typed as 1.800. Means have fractions too, but
// then the larger counts have them as well.
func (s *survey) warnOfThousands(rows []countRow) {
	hasFraction := func(r countRow) bool { return r.Count != math.Floor(r.Count) }
	isAgainst := func(r countRow) bool { return r.Count >= 1000 || (r.Count >= 100 && hasFraction(r)) }
	if i := slices.IndexFunc(rows, hasFraction); i >= 0 && !slices.ContainsFunc(rows, isAgainst) {
		s.warnOnce(i, "write counts as whole numbers, without a mark for thousands",
			"this count is read as %g vehicles", rows[i].Count)
	}
}

// tidy returns a copy of the rows in which a direction has become a heading, and times of day under
// from and to have become a range.
func (s *survey) tidy(rows []countRow) []countRow {
	rows = slices.Clone(rows)
	for i := range rows {
		r := &rows[i]
		if _, _, isClock := quantity.ReadClock(r.From); isClock && r.Time == "" && r.hasOtherLocation() {
			r.Time = strings.TrimSuffix(r.From+"-"+r.To, "-")
			r.From, r.To = "", ""
		}
		switch degrees, ok := quantity.ReadCompass(r.Direction); {
		case r.Heading < unsetNumber, r.Link+r.From != "":
			r.Direction = ""
		case ok:
			r.Heading = degrees
		case r.Direction != "" && !strings.EqualFold(r.Direction, "both"):
			s.reportOnce(warning.Refused, i, "write a point of the compass such as E, or both, or degrees under heading",
				"the direction %q is not understood", r.Direction)
		}
	}
	return rows
}

// hasOtherLocation reports whether a row can do without junctions under from and to.
func (r *countRow) hasOtherLocation() bool {
	return r.Name+r.Link+r.Way != "" || min(r.X, r.Lon) < unsetNumber
}

// locate returns the counts of the rows that lie on the map, or nil if it has reported an error.
func (s *survey) locate(rows []countRow, windows []roads.Window, links *linkChooser) []roads.Count {
	onEarth := links.world.Space().Spec().Kind == sim.Earth
	var counts []roads.Count
	var outside []scenario.Node
	for i, row := range rows {
		cell := s.cell(i)
		choice, has := row.choice(onEarth)
		if has["at"] {
			choice.At = links.world.Locate(choice.At)
		}
		if !has["name"] && !has["way"] && !has["link"] && !has["at"] {
			cell.Errorf("specify its link, from and to, way, name, or position: lat and lon on the earth, "+
				"x and y on a plane", "the count has no location")
			return nil
		}
		if has["at"] && !links.isBesideRoad(choice.At) {
			outside = append(outside, cell)
			continue
		}
		section, ok := s.sectionOf(i, &row, links, onEarth)
		if !ok {
			return nil
		}
		section.Window = windows[i]
		counts = append(counts, roads.Count{Section: section, Row: i + 1, Name: row.Name, Vehicles: row.Count})
	}
	if len(outside) > 0 && counts == nil {
		outside[0].Errorf("do the counts and the roads use the same coordinates?",
			"no count lies within %d m of a road", besideRoad)
	} else if len(outside) > 0 {
		outside[0].Warn(warning.DoubtfulCounts, "remove them, or use a larger map",
			"%d of %d counts, including this one, lie more than %d m from any road and are ignored",
			len(outside), len(rows), besideRoad)
	}
	return counts
}

// sectionOf returns the links of row i, or false if it has reported an error. A direction that no
// link has is only a warning, since released scenarios may have any text in that column.
func (s *survey) sectionOf(
	i int, row *countRow, links *linkChooser, onEarth bool,
) (roads.Section, bool) {
	choice, has := row.choice(onEarth)
	if has["at"] {
		choice.At = links.world.Locate(choice.At)
	}
	place := choicePlace{
		has: func(key string) bool { return has[key] },
		at:  func(string) scenario.Node { return s.cell(i) },
	}
	if row.Direction == "" || !has["heading"] {
		return links.section(&choice, place)
	}
	has["heading"] = false
	both, ok := links.section(&choice, place)
	if !ok {
		return both, false
	}
	has["heading"], place.isQuiet = true, true
	if one, found := links.section(&choice, place); found {
		return one, true
	}
	s.warnOnce(i, "check the direction against the run's links file",
		"no link there runs in the direction %q, so such counts cover all its links", row.Direction)
	return both, true
}

// writeCounts writes a table of the counts and their simulated values.
func writeCounts(w io.Writer, counts *roads.Counts, f *sim.Final) error {
	simulated, distances := counts.Compare(f)
	text := []byte("row,name,links,start_s,hours,counted,simulated,geh\n")
	for i, count := range counts.List {
		var keys []string
		for _, link := range slices.Concat(count.Roads...) {
			keys = append(keys, counts.Traffic.Key(int(link)))
		}
		text = fmt.Appendf(text, "%d,", count.Row)
		text = append(record.AppendCSVText(text, []byte(count.Name)), ',')
		text = record.AppendCSVText(text, []byte(strings.Join(keys, " ")))
		text = fmt.Appendf(text, ",%.12g,%.6g,%.12g,%.8g,%.4g\n", count.From.Seconds(), count.Hours,
			count.Vehicles, simulated[i].Vehicles, distances[i])
	}
	_, err := w.Write(text)
	return err
}
