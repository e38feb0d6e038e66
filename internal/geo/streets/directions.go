package streets

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// This file finds the directions in which the rows of a table of links lead.

// way holds whether a row leads from its first junction to its second (0), and back (1).
type way [2]bool

// unstated is the way of a row that says nothing about directions.
func unstated() way { return way{} }

func (w way) isBoth() bool { return w[0] && w[1] }

// DirectionValues says how a mapping writes the meanings of codes.
const DirectionValues = "a direction is forward, backward or both"

// pairing finds the rows that have the same ends as another, in reverse.
type pairing struct {
	ends [][2]int32
	// leaving lists the rows by their first junction, in the order of their second.
	leaving [][]int32
}

func newPairing(junctions int, ends [][2]int32) pairing {
	leaving := group(junctions, len(ends), func(row int) int32 { return ends[row][0] })
	for _, list := range leaving {
		slices.SortStableFunc(list, func(x, y int32) int { return cmp.Compare(ends[x][1], ends[y][1]) })
	}
	return pairing{ends, leaving}
}

// hasReverse reports whether one of the rows that reverse a row passes a test, which may be nil.
func (p pairing) hasReverse(row int, passes func(other int32) bool) bool {
	const mostParallel = 16
	from, back := p.ends[row][0], p.leaving[p.ends[row][1]]
	first, _ := slices.BinarySearchFunc(back, from, func(other, end int32) int {
		return cmp.Compare(p.ends[other][1], end)
	})
	return slices.ContainsFunc(back[first:min(first+mostParallel, len(back))], func(other int32) bool {
		return p.ends[other][1] == from && (passes == nil || passes(other))
	})
}

// listing counts the pairs. areAlike reports whether two rows differ only in their ends.
func (p pairing) listing(areAlike func(row, other int) bool) evidence.Listing {
	l := evidence.Listing{Rows: len(p.ends)}
	for row, ends := range p.ends {
		if ends[0] != ends[1] && p.hasReverse(row, nil) {
			l.Reversed++
			if p.hasReverse(row, func(other int32) bool { return areAlike(row, int(other)) }) {
				l.Repeated++
			}
		}
	}
	return l
}

// waysIn returns the ways that a column gives the rows, and asks about the codes that are unclear.
// A row with such a code leads both ways until the question is answered.
func (b *builder) waysIn(heading string, listing evidence.Listing, code func(row int) string) []way {
	c := &evidence.Column{Name: heading}
	for row := range listing.Rows {
		c.Add(code(row))
	}
	meanings := evidence.LinkDirections(c, listing)
	ways := make([]way, listing.Rows)
	var unclear []string
	for row := range ways {
		value := strings.TrimSpace(code(row))
		ways[row] = meanings[value]
		// Where only the two-way roads are marked, an empty cell may mean the opposite.
		if ways[row] != unstated() || (value == "" && (heading != "two_way" || c.Filled() == 0)) {
			continue
		}
		ways[row] = way{true, true}
		if len(unclear) < maxListed && !slices.Contains(unclear, value) {
			unclear = append(unclear, value)
		}
	}
	if unclear != nil {
		q := Question{
			Text: fmt.Sprintf("the column %s has values such as %s, which do not tell whether a road is one-way",
				heading, flaw.Quote(unclear[0])),
			Help:   DirectionValues + "; if the column means something else, list its heading under ignore instead",
			inFile: "write true or false there",
		}
		for _, value := range unclear {
			q.Answers = append(q.Answers, []string{"values", heading, value, toFillIn})
		}
		b.ask(q)
	}
	return ways
}

// statedWays returns the ways that the columns of a table give its rows.
func (b *builder) statedWays(t LinkTable, listing evidence.Listing) []way {
	rows := t.Rows
	if t.HasOneWay {
		ways := b.waysIn("one_way", listing, func(row int) string { return rows[row].OneWay })
		for row := range ways {
			ways[row] = cmp.Or(ways[row], way{true, true})
		}
		return ways
	}
	for _, c := range []struct {
		heading string
		code    func(row int) string
	}{
		{"directed", func(row int) string { return rows[row].Directed }},
		{"two_way", func(row int) string { return rows[row].TwoWay }},
		{"direction", func(row int) string { return rows[row].Direction }},
	} {
		values := &evidence.Column{Name: c.heading}
		for row := range rows {
			values.Add(c.code(row))
		}
		// A direction may be a bearing or a point of the compass.
		if values.Filled() > 0 && (c.heading != "direction" || tellsDirections(values)) {
			b.use(feature.LinkColumns)
			return b.waysIn(c.heading, listing, c.code)
		}
	}
	return make([]way, len(rows))
}

func tellsDirections(c *evidence.Column) bool {
	return len(evidence.TellingDirections([]*evidence.Column{c})) > 0 || slices.Contains(c.Values(), "both")
}

// waysOfRows returns the directions in which each row gives a link. A two-way road that is listed
// again in reverse, with the same length to within 1 %, gets one link from each of its rows.
func (b *builder) waysOfRows(t LinkTable, pairs pairing) []way {
	rows := t.Rows
	listing := evidence.Listing{Rows: len(rows)}
	if !t.HasOneWay {
		listing = pairs.listing(func(row, other int) bool { return rows[row].isLike(&rows[other]) })
	}
	stated := b.statedWays(t, listing)
	usual := way{true, b.OneWay != "true"}
	ways := make([]way, len(rows))
	var assumed []int
	for row := range rows {
		isTwin := func(other int32) bool {
			return cmp.Or(stated[other], usual).isBoth() && rows[other].hasLengthOf(&rows[row])
		}
		ways[row] = cmp.Or(stated[row], usual)
		if ways[row].isBoth() && pairs.hasReverse(row, isTwin) {
			ways[row][1] = false
		} else if stated[row] == unstated() {
			assumed = append(assumed, row)
		}
	}
	if len(assumed) > 0 && b.OneWay == "" && len(b.questions) == 0 && listing.IsByDirection() {
		first := &rows[assumed[0]]
		b.askIfOneWay(fmt.Sprintf("%d of %d rows are listed again in reverse, as if each row were one-way, "+
			"but the row from %s to %s would be read as a two-way road (%d in all)",
			listing.Reversed, len(rows), flaw.Quote(first.From), flaw.Quote(first.To), len(assumed)))
	}
	return ways
}
