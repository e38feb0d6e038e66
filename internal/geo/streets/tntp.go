package streets

import (
	"cmp"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/reading/flaw"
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

var (
	timeUnit   = regexp.MustCompile(`(?:time|fftt)[ _]*[(\[](s|sec|seconds|h|hr|hrs|hour|hours)[)\]]`)
	lengthUnit = regexp.MustCompile(`length[ _]*[(\[](ft|feet|mi|mile|miles|km|m|meters|metres)[)\]]`)
)

// readTNTP reads a network. places may be nil.
func (b *builder) readTNTP(text string, places *Places) error {
	head := tntpHead(text)
	junction := b.addJunctions()
	seconds, unit := 60.0, "minutes"
	if m := timeUnit.FindStringSubmatch(head); m != nil && m[1][0] == 's' {
		seconds, unit = 1, "seconds"
	} else if m != nil {
		seconds, unit = hour, "hours"
	}
	var lines []int
	for line, words := range tntpRows(text) {
		x, ok := numbers(words[:min(len(words), 9)]...)
		if !ok || len(x) < 7 || slices.Min(x[:7]) < 0 || x[2] < 1e-9 {
			return problemf(line,
				"expected two nodes, a capacity above 0, and a finite length, free-flow time, "+
					"B and power of at least 0",
				"%s is not a link", flaw.Quote(strings.Join(words, " ")))
		}
		link := Link{
			From:     junction(words[0]),
			To:       junction(words[1]),
			Capacity: x[2] / hour,
			Lanes:    lanesFor(x[2] / hour),
			Length:   x[3],
			FreeTime: x[4] * seconds,
			B:        x[5],
			Power:    x[6],
		}
		if len(x) > 8 {
			link.Toll = x[8]
		}
		b.Links = append(b.Links, link)
		lines = append(lines, line)
	}
	if n := metadata(head, "<number of links>"); n > 0 && n != len(b.Links) {
		b.warnf("is the file cut short? otherwise correct the number",
			"NUMBER OF LINKS is %d, but the file has %d", n, len(b.Links))
	}
	if len(b.Links) == 0 {
		return b.finish(false)
	}
	lengths := b.convertLengths(head)
	b.notef("free-flow times are read as %s and capacities as vehicles an hour; %s", unit, lengths)
	if places == nil {
		b.arrange()
	} else if err := b.place(places, func(link int) int { return lines[link] }); err != nil {
		return err
	} else if !b.fits() {
		b.rescale()
		b.notef("the coordinates of the nodes do not fit the space or the lengths, " +
			"so they are scaled, and serve only for drawing")
	}
	b.straighten()
	err := b.finish(false)
	firstThru := metadata(head, "<first thru node>")
	for i, l := range b.Links {
		// No route may lead through a zone.
		if n, _ := strconv.Atoi(b.Junctions[l.To].Name); n > 0 && n < firstThru {
			b.Links[i].Next = nil
		}
	}
	return err
}

// convertLengths converts lengths to metres and says how. If the headings name no unit, it takes
// the unit that gives the median link the speed of a car.
func (b *builder) convertLengths(head string) (how string) {
	speeds := []float64{0}
	for _, l := range b.Links {
		if l.FreeTime > 0 {
			speeds = append(speeds, l.Length/l.FreeTime)
		}
	}
	slices.Sort(speeds)
	fits := func(metres float64) bool {
		median := speeds[len(speeds)/2] * metres
		return median >= 15*kmh && median <= 130*kmh
	}
	metres := 0.0
	if m := lengthUnit.FindStringSubmatch(head); m != nil {
		switch m[1] {
		case "ft", "feet":
			metres = 0.3048
		case "mi", "mile", "miles":
			metres = 1609.344
		case "km":
			metres = 1000
		default:
			metres = 1
		}
		how = "lengths are in " + m[1]
	} else if fits(1000) {
		metres, how = 1000, "lengths are taken for kilometres"
	} else if fits(1) {
		metres, how = 1, "lengths are taken for metres"
	}
	for i := range b.Links {
		if l := &b.Links[i]; metres > 0 {
			l.Length *= metres
		} else {
			l.Length = l.FreeTime * usualSpeed
		}
	}
	return cmp.Or(how, "lengths fit no unit, and are replaced by the free-flow times at 50 km/h")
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
		return nil, problemf(0, "name a *_trips.tntp file", "the file has no trips")
	}
	declared := wordAfter(text[:min(len(text), 4096)], "<TOTAL OD FLOW>")
	if total, _ := strconv.ParseFloat(declared, 64); sum < 0.99*total {
		return nil, problemf(0, "copy the file again if it is cut short, or correct TOTAL OD FLOW",
			"the trips add up to %.6g, but the header says %.6g", sum, total)
	}
	return flows, nil
}
