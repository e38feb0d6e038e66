package platforms

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// flowSettings is an entry of the setting flows.
type flowSettings struct {
	linkChoice
	windowSettings
}

// addFlows adds a result for each entry of the setting flows.
func addFlows(slot *platform.Slot, set *roadsSettings, links *linkChooser, traffic *roads.Traffic) {
	for _, e := range set.Flows.Entries() {
		platform.ValidName(e.Key, e.Value.Key())
		var sections []roads.Section
		for _, item := range mappingsOf(e.Value, "{name: High Street}") {
			s := platform.ReadMapping[flowSettings](slot, item)
			section, _ := links.section(&s.linkChoice, inMapping(item))
			section.Window = s.window(item)
			checkIntervals(item, section.Window, set.Interval)
			sections = append(sections, section)
		}
		name := "flows." + e.Key
		slot.Result(name, "", func(f *sim.Final) (vehicles float64) {
			f.WholeRun(slot.Name() + "." + name)
			for _, flow := range traffic.Flows(f, sections...) {
				vehicles += flow.Vehicles
			}
			return vehicles
		})
	}
}

// checkIntervals reports an error unless a window consists of whole intervals.
func checkIntervals(at scenario.Node, w roads.Window, interval sim.Duration) bool {
	for _, bound := range []sim.Time{w.From, w.Until} {
		if bound != sim.Never && bound%sim.Time(interval) != 0 {
			at.Errorf("shorten the service's interval, so that it divides this time",
				"vehicles are counted in intervals of %v, and none ends at %v", interval, bound)
			return false
		}
	}
	return true
}

// unsetNumber is the value of a number that a row of counts leaves out.
const unsetNumber = 1e15

type countRow struct {
	Count   float64      `col:"count" also:"counted,vehicles,volume,flow,observed" min:"0"`
	Name    string       `col:"name" also:"street,station" default:""`
	Link    string       `col:"link" also:"key" default:""`
	From    string       `col:"from" default:""`
	To      string       `col:"to" default:""`
	Way     string       `col:"way" also:"osm_id,osmid" default:""`
	X       float64      `col:"x" unit:"m" default:"1e15 m"`
	Y       float64      `col:"y" unit:"m" default:"1e15 m"`
	Lon     float64      `col:"lon" also:"longitude,lng" unit:"deg" default:"1e15 deg"`
	Lat     float64      `col:"lat" also:"latitude" unit:"deg" default:"1e15 deg"`
	Heading float64      `col:"heading" also:"bearing,course" unit:"deg" default:"1e15 deg"`
	Start   sim.Duration `col:"start" time:"point" default:"0 s" min:"0 s"`
	End     sim.Duration `col:"end" time:"point" default:"0 s" min:"0 s"`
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

// readCounts returns the counts of a service, or nil if it has none or has reported an error.
func readCounts(set *roadsSettings, links *linkChooser, demand *roads.Demand) (counts []roads.Count) {
	if !set.Counts.Exists() {
		return nil
	}
	table, rows := readTable[countRow](set.Counts)
	if table.Rows.IsValid() && len(rows) == 0 {
		set.Counts.Errorf("add some rows, or remove the setting", "the table has no counts")
	}
	onEarth := links.world.Space().Spec().Kind == sim.Earth
	hours := demand.BusyHours()
	var outside []scenario.Node
	for i, row := range rows {
		cell := table.Cell(i, "count", "")
		choice, has := row.choice(onEarth)
		if !has["name"] && !has["way"] && !has["link"] && !has["at"] {
			cell.Errorf("specify its link, from and to, way, name, or position: lat and lon on the earth, x and y on a "+
				"plane", "the count has no location")
			return nil
		}
		if has["at"] && !links.isBesideRoad(choice.At) {
			outside = append(outside, cell)
			continue
		}
		section, ok := links.section(&choice, choicePlace{
			has: func(key string) bool { return has[key] },
			at:  func(string) scenario.Node { return cell },
		})
		if !ok {
			return nil
		}
		count := roads.Count{Section: section, Row: i + 1, Name: row.Name, Vehicles: row.Count}
		count.Window = roads.Window{From: sim.Time(row.Start), Until: sim.Time(row.End)}
		count.Hours = (row.End - row.Start).Seconds() / 3600
		if row.Start == 0 && row.End == 0 {
			count.Until = sim.Never
			count.Hours = float64(hours)
		} else if row.End <= row.Start {
			cell.Errorf("specify both start and end", "the count's end is not after its start")
			return nil
		}
		if !checkIntervals(cell, count.Window, set.Interval) {
			return nil
		}
		counts = append(counts, count)
	}
	if len(outside) > 0 && counts == nil {
		outside[0].Errorf("do the counts and the roads use the same coordinates?",
			"no count lies within %d m of a road", besideRoad)
	} else if len(outside) > 0 {
		outside[0].Warnf("remove them, or use a larger map",
			"%d of %d counts, including this one, lie more than %d m from any road and are ignored",
			len(outside), len(rows), besideRoad)
	}
	return counts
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
