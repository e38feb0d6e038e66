package streets

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/csvtext"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/geo/osm"
	"github.com/simnode/simnode/sim"
)

// eachRow calls read for each row of a CSV table. Its cells are found by their headings.
func eachRow(text string, read func(line int, cell tags) error) error {
	s := csvtext.NewScanner(text, ',', csvtext.Spreadsheet)
	columns := map[string]int{}
	var row []csvtext.Cell
	cell := func(heading string) string {
		if i, ok := columns[heading]; ok {
			return single(row[i].Text)
		}
		return ""
	}
	width := 0 // of the header, once that has been read
	for {
		var err *csvtext.Error
		row, err = s.Next(row)
		switch {
		case err != nil:
			return problemf(err.Line, err.Flaw.Help, "%s", err.Flaw.Text)
		case row == nil:
			return nil
		case width == 0:
			width = len(row)
			for i, c := range row {
				columns[c.Text] = i
			}
		case len(row) != width:
			return problemf(row[0].Line, "export the table again",
				"the row has %d cells, but the header has %d", len(row), width)
		default:
			if err := read(row[0].Line, cell); err != nil {
				return err
			}
		}
	}
}

var listItem = regexp.MustCompile(`'([^']*)'|"([^"]*)"`)

// single returns the least item of a list such as ['30', '50'], which osmnx writes for a link that
// is made of several ways. Other texts stay as they are.
func single(text string) string {
	var items []string
	if strings.HasPrefix(text, "[") {
		for _, m := range listItem.FindAllStringSubmatch(text, -1) {
			items = append(items, m[1]+m[2])
		}
	}
	if len(items) == 0 {
		return text
	}
	return slices.MinFunc(items, func(a, b string) int {
		return cmp.Or(len(a)-len(b), strings.Compare(a, b))
	})
}

// isEdge reports whether a row or a line is an edge of osmnx.
func isEdge(tag tags) bool { return tag("u") != "" && tag("v") != "" && tag("osmid") != "" }

// rowLanes is lanesOf, but also for the edges of osmnx, which lists a two-way road once for each
// direction.
func (b *builder) rowLanes(tag tags) [2]lane {
	if !isEdge(tag) {
		return b.lanesOf(tag)
	}
	lanes := b.lanesOf(func(key string) string {
		forward := strings.HasSuffix(key, ":forward")
		backward := strings.HasSuffix(key, ":backward")
		if (forward || backward) && strings.EqualFold(tag("reversed"), "true") {
			key = strings.NewReplacer(":forward", ":backward", ":backward", ":forward").Replace(key)
		}
		return tag(key)
	})
	if way, _ := geodata.Direction(tag); way == geodata.BothWays {
		lanes[1] = lane{}
	}
	return lanes
}

// numbers parses texts, and reports whether all of them are numbers of a usable size.
func numbers(texts ...string) (list []float64, ok bool) {
	for _, text := range texts {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || !(math.Abs(x) <= 1e12) {
			return nil, false
		}
		list = append(list, x)
	}
	return list, true
}

// lineString reads a line of one part in the form of WKT. It returns nil for any other text.
func lineString(text string) (line []sim.Vec) {
	kind, points, _ := strings.Cut(text, "(")
	isLine := strings.HasPrefix(strings.TrimPrefix(kind, "MULTI"), "LINESTRING") && strings.Contains(points, ",")
	for point := range strings.SplitSeq(strings.Trim(points, "() "), ",") {
		at, _ := numbers(strings.Fields(point)...)
		if len(at) < 2 || !isLine {
			return nil
		}
		line = append(line, sim.Vec{X: at[0], Y: at[1]})
	}
	return line
}

// readOSMnx reads the edges of osmnx. places may be nil if the edges have a geometry.
func (b *builder) readOSMnx(text string, places *Places) error {
	junction := b.addJunctions()
	shaped := true
	closed := 0
	var lines []int
	err := eachRow(text, func(line int, cell tags) error {
		shape := lineString(cell("geometry"))
		given, ok := numbers(cell("length"), cmp.Or(cell("speed_kph"), "0"),
			cmp.Or(cell("travel_time"), "0"))
		if !ok || slices.Min(given) < 0 || (shape == nil && cell("geometry") != "") {
			return problemf(line, "export the table again",
				"the length %s, the speed, the time or the geometry cannot be read",
				flaw.Quote(cell("length")))
		} else if err := b.misplaced(shape...); err != nil {
			return err
		}
		b.nextObject()
		lanes := b.rowLanes(cell)
		road := b.roadOf(b.withoutZeros(cell, lanes), cell, waysOf(cell))
		from := cell("u")
		to := cell("v")
		if lanes == [2]lane{} {
			closed++
		} else if road.lanes != lanes {
			b.losses.closed++
		}
		for side, lane := range road.lanes {
			if lane.speed > 0 {
				l := Link{
					From:       junction(from),
					To:         junction(to),
					Name:       lane.name,
					Shape:      slices.Clone(shape),
					Length:     given[0],
					FreeTime:   given[0] / lane.speed,
					Lanes:      lane.lanes,
					Capacity:   lane.capacity,
					Signal:     places != nil && places.lit[to],
					B:          usualB,
					Power:      usualPower,
					Ways:       road.ways[side],
					NoFrontage: road.noFrontage,
					Local:      lane.local,
					OtherNames: road.otherNames,
					noSpeed:    lane.noSpeed && given[1] < 1,
				}
				if b.Profile == Cars && given[1] >= 1 {
					l.FreeTime = cmp.Or(given[2], l.Length/(given[1]*kmh))
				}
				shaped = shaped && shape != nil
				if shape != nil {
					b.Junctions[l.From].At, b.Junctions[l.To].At = shape[0], shape[len(shape)-1]
				}
				b.Links = append(b.Links, l)
				lines = append(lines, line)
			}
			from, to = to, from
			slices.Reverse(shape)
		}
		return nil
	})
	if err == nil && places != nil {
		err = cmp.Or(b.place(places, b.firstLine(lines)),
			b.misplaced(b.positions()...))
	} else if err == nil && !shaped {
		err = problemf(0, "specify the node table too", "the edges have no geometry")
	}
	if err != nil {
		return err
	} else if closed > 0 {
		b.notef("skipped %d rows, which are not roads for %s", closed, b.Profile)
	}
	b.straighten()
	if !b.Earth && slices.ContainsFunc(b.Links, b.isDrawnTooShort) {
		return problemf(0, "set space: {kind: earth}",
			"the coordinates are in degrees, but the space is in metres")
	}
	b.Credit = osm.Credit
	return b.finish(true)
}

// isDrawnTooShort reports whether a link's shape seems to be in degrees on a plane.
func (b *builder) isDrawnTooShort(l Link) bool {
	return l.Length > 10 && l.Length > 1000*b.length(l.Shape...) && l.From != l.To
}
