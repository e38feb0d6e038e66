package streets

import (
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// tntpRows iterates over the lines of a TNTP file that are neither metadata nor comments. It gives
// their numbers and their words.
func tntpRows(text string) iter.Seq2[int, []string] {
	return func(yield func(int, []string) bool) {
		number := 0
		for line := range strings.Lines(text) {
			number++
			line, _, _ = strings.Cut(line, "~")
			words := strings.Fields(strings.ReplaceAll(strings.ReplaceAll(line, ";", " "), ":", " : "))
			if len(words) > 0 && words[0][0] != '<' && !yield(number, words) {
				return
			}
		}
	}
}

// tntpHead returns the start of a file, where the metadata and the headings are, in lower case.
func tntpHead(text string) string { return strings.ToLower(text[:min(len(text), 4096)]) }

// wordAfter returns the word that follows a tag in a text, or "".
func wordAfter(text, tag string) string {
	_, rest, _ := strings.Cut(text, tag)
	if words := strings.Fields(rest); len(words) > 0 {
		return words[0]
	}
	return ""
}

// metadata returns the number after a tag such as <first thru node>, or 0.
func metadata(head, tag string) int {
	n, _ := strconv.Atoi(wordAfter(head, tag))
	return n
}

// tntpColumns holds the indexes of the columns that differ between files, or 0 for a missing one.
type tntpColumns struct{ toll, lanes int }

// columnsOf finds the columns by the last comment that has a heading for each of a row's cells.
func columnsOf(head string, cells int) tntpColumns {
	const usualToll = 8
	columns := tntpColumns{toll: usualToll}
	for line := range strings.Lines(head) {
		_, comment, _ := strings.Cut(strings.ReplaceAll(line, ";", ""), "~")
		headings := strings.Fields(comment)
		if len(headings) != cells {
			isTab := func(r rune) bool { return r == '\t' }
			headings = strings.FieldsFunc(strings.TrimSpace(comment), isTab)
		}
		if len(headings) != cells || !strings.Contains(comment, "cap") {
			continue
		}
		index := func(word string) int {
			return slices.IndexFunc(headings[min(tntpCells, cells):], func(heading string) bool {
				return strings.Contains(heading, word)
			})
		}
		columns = tntpColumns{}
		if i := index("toll"); i >= 0 {
			columns.toll = tntpCells + i
		}
		if i := index("lanes"); i >= 0 {
			columns.lanes = tntpCells + i
		}
	}
	return columns
}

// tntpCells is the number of cells that every link has.
const tntpCells = 7

// tntpLink reads the numbers of a link in the units of its file. Lanes is 0 without such a column,
// and Capacity is 0 if the link is impassable.
func tntpLink(words []string, columns tntpColumns) (l Link, ok bool) {
	if len(words) < max(tntpCells, columns.lanes+1) {
		return l, false
	}
	cells := slices.Clone(words[:tntpCells])
	const capacity, time = 2, 4
	if x, err := strconv.ParseFloat(cells[time], 64); err == nil && math.IsInf(x, 1) {
		cells[capacity], cells[time] = "0", "0"
	}
	for _, column := range []int{columns.lanes, columns.toll} {
		if column > 0 && column < len(words) {
			cells = append(cells, words[column])
		} else {
			cells = append(cells, "0")
		}
	}
	x, ok := numbers(cells...)
	if !ok || slices.Min(x[:8]) < 0 {
		return l, false
	}
	return Link{
		Capacity: x[capacity],
		Length:   x[3],
		FreeTime: x[time],
		B:        x[5],
		Power:    x[6],
		Lanes:    x[7],
		Toll:     x[8],
	}, true
}

// addTNTPLinks adds the junctions and links of a file, and returns the line of each link.
func (b *builder) addTNTPLinks(text string) (lines []int, columns tntpColumns, _ error) {
	junction := b.addJunctions()
	for line, words := range tntpRows(text) {
		if lines == nil {
			columns = columnsOf(tntpHead(text), len(words))
		}
		link, ok := tntpLink(words, columns)
		if !ok {
			return nil, columns, problemf(line,
				"expected two nodes, then the capacity, length, free-flow time, B and power "+
					"as numbers of at least 0",
				"%s is not a valid link", flaw.Quote(strings.Join(words, " ")))
		}
		link.From = junction(words[0])
		link.To = junction(words[1])
		b.Links = append(b.Links, link)
		lines = append(lines, line)
	}
	return lines, columns, nil
}

// dropImpassable leaves out the links without capacity. Their junctions stay, so that a trip from
// such a junction counts as one without a route.
func (b *builder) dropImpassable(lines []int) {
	impassable := func(l Link) bool { return l.Capacity < 1e-9/hour }
	first := slices.IndexFunc(b.Links, impassable)
	if first < 0 {
		return
	}
	b.Links = slices.DeleteFunc(b.Links, impassable)
	b.Warnings = append(b.Warnings, problemf(lines[first],
		"give them a capacity and a time, or remove them",
		"skipped %d of %d links, which have no capacity or an infinite time",
		len(lines)-len(b.Links), len(lines)))
}

// readTNTP reads a network. places may be nil.
func (b *builder) readTNTP(text string, places *Places) error {
	head := tntpHead(text)
	lines, columns, err := b.addTNTPLinks(text)
	if err != nil {
		return err
	}
	if n := metadata(head, "<number of links>"); n > 0 && n != len(b.Links) {
		b.warnf("is the file truncated? otherwise correct the number",
			"NUMBER OF LINKS is %d, but the file has %d", n, len(b.Links))
	}
	if len(b.Links) == 0 {
		return b.finish(false)
	}
	if places != nil {
		if err := b.place(places, b.firstLine(lines)); err != nil {
			return err
		}
	}
	b.convertTimesAndLengths(head, places != nil)
	b.convertCapacities(head, columns.lanes > 0)
	if places == nil {
		b.arrange()
	} else if !b.fits() {
		b.rescale()
		b.notef("the coordinates of the nodes do not fit the space or the lengths, " +
			"so they are scaled and used only for drawing")
	}
	b.straighten()
	b.dropImpassable(lines)
	err = b.finish(false)
	firstThru := metadata(head, "<first thru node>")
	for i, l := range b.Links {
		// No route may lead through a zone.
		if n, _ := strconv.Atoi(b.Junctions[l.To].Name); n > 0 && n < firstThru {
			b.Links[i].Next = nil
		}
	}
	return err
}

// fits reports whether the junctions are in the space, and as far apart as the links suggest.
func (b *builder) fits() bool {
	if b.misplaced(b.positions()...) != nil {
		return false
	}
	var straight, length float64
	for _, l := range b.Links {
		straight += b.length(b.Junctions[l.From].At, b.Junctions[l.To].At)
		length += l.Length
	}
	return straight < 2*length && straight > length/10
}

// Flow is the number of trips from one junction to another.
type Flow struct {
	From, To string
	Trips    float64
}

// ReadTNTPDemand reads a *_trips.tntp file, in its order and without the pairs that have no trips.
func ReadTNTPDemand(data []byte) (flows []Flow, _ error) {
	text, err := decode(data)
	if err != nil {
		return nil, err
	}
	origin, sum := "", 0.0
	for line, words := range tntpRows(text) {
		if len(words) > 1 && strings.EqualFold(words[0], "origin") {
			origin, words = words[1], words[2:]
		}
		for pair := range slices.Chunk(words, 3) {
			trips, ok := numbers(pair[len(pair)-1])
			if !ok || origin == "" || len(pair) < 3 || pair[1] != ":" || trips[0] < 0 {
				return nil, problemf(line,
					`expected a line such as "Origin 1", and below it pairs such as "2 : 100.0;"`,
					"%s is not a destination with its trips", flaw.Quote(strings.Join(pair, " ")))
			} else if trips[0] > 0 {
				flows = append(flows, Flow{origin, pair[0], trips[0]})
				sum += trips[0]
			}
		}
	}
	if len(flows) == 0 {
		return nil, problemf(0, "specify a *_trips.tntp file", "the file has no trips")
	}
	declared := wordAfter(tntpHead(text), "<total od flow>")
	if total, _ := strconv.ParseFloat(declared, 64); sum < 0.99*total {
		return nil, problemf(0, "copy the file again if it is truncated, or correct TOTAL OD FLOW",
			"the trips add up to %.6g, but the header says %.6g", sum, total)
	}
	return flows, nil
}
