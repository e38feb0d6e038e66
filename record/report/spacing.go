package report

import (
	"math"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
)

// Distances within a plot, in pixels.
const (
	margin     = 2 // between any text and the edge of the canvas
	tickLength = 5
	labelGap   = 4 // between a tick and its label
	numberGap  = 6 // between two numbers on the horizontal axis
	textRow    = picture.TextSize + 6
)

// textWidth estimates the width of a text in pixels. It rounds up the widths of Helvetica and adds
// 15 %, because the reader's typeface may be wider.
func textWidth(text string) float64 {
	hundredths := 0 // of the text's size
	for _, r := range text {
		switch {
		case strings.ContainsRune(" !',./:;I[\\]fijlt|", r):
			hundredths += 28
		case strings.ContainsRune("\"()*-`r{}", r):
			hundredths += 39
		case strings.ContainsRune("%@MWm", r), r >= '\u2014': // dashes, symbols and East Asian scripts
			hundredths += 102
		case strings.ContainsRune("&+<=>w~", r), unicode.IsUpper(r):
			hundredths += 78
		default:
			hundredths += 56
		}
	}
	return float64(hundredths*picture.TextSize*115) / 1e4
}

// layOut places the axes on a canvas, and keeps their labels apart and within the canvas.
func (p *plot) layOut(width, height float64) {
	x, y := &p.x, &p.y
	for _, s := range []*scale{x, y} {
		s.title, s.ticks = Label(s.title), slices.DeleteFunc(s.ticks, func(t tick) bool { return !s.contains(t.Value) })
	}
	y.start, y.end = height-margin-textRow-tickLength-x.titleRow(), margin+picture.TextSize/2
	y.title = shortenTo(y.title, height-2*margin)
	y.thin(func(string) float64 { return picture.TextSize })
	y.shortenNames(width / 3)
	widest := 0.0
	for _, t := range y.ticks {
		widest = max(widest, textWidth(t.Label))
	}

	x.start, x.end = margin+y.titleRow()+widest+labelGap+tickLength, width-4*margin
	x.shortenNames(x.spacing())
	for _, t := range x.ticks { // a long label near the right edge shortens the axis
		if room := width - margin - fp.Unfused(textWidth(t.Label)/2); x.pixel(t.Value) > room {
			x.end = x.start + (room-x.start)/x.share(t.Value)
		}
	}
	x.title = shortenTo(x.title, 2*(width-margin)-x.start-x.end)
	x.shortenNames(x.spacing())
	left := 0.0
	if margin+textWidth(y.title) > y.start { // a long title reaches down to these labels
		left = margin + textRow
	}
	x.ticks = slices.DeleteFunc(x.ticks, func(t tick) bool { return x.pixel(t.Value) < left+fp.Unfused(textWidth(t.Label)/2) })
	if !x.named {
		x.thin(func(label string) float64 { return textWidth(label) + numberGap })
	}
}

// titleRow returns the room that the title takes across the axis.
func (s *scale) titleRow() float64 {
	if s.title == "" {
		return 0
	}
	return textRow
}

// spacing returns the pixels between the first two ticks, or else the length of the axis.
func (s *scale) spacing() float64 {
	if len(s.ticks) < 2 {
		return s.end - s.start
	}
	return s.pixel(s.ticks[1].Value) - s.pixel(s.ticks[0].Value)
}

// shortenNames fits each name of a category into room. Names are shortened rather than left out,
// because a reader cannot infer a missing name from its neighbours.
func (s *scale) shortenNames(room float64) {
	for i, t := range s.ticks {
		if s.named {
			s.ticks[i].Label = shortenTo(t.Label, room)
		}
	}
}

func shortenTo(text string, room float64) string {
	for n := len([]rune(text)) - 1; n > 0 && textWidth(text) > room; n-- {
		text = Shorten(text, n)
	}
	return text
}

// thin keeps every nth tick, for the least n with which no labels touch. A tick at 0 stays. extent
// returns the room that a label takes along the axis.
func (s *scale) thin(extent func(label string) float64) {
	all := s.ticks
	zero := max(0, slices.IndexFunc(all, func(t tick) bool { return t.Value == 0 }))
	touch := func(a, b tick) bool {
		return math.Abs(s.pixel(b.Value)-s.pixel(a.Value)) < (extent(a.Label)+extent(b.Label))/2
	}
	for n, crowded := 1, true; crowded && n <= len(all); n++ {
		s.ticks, crowded = nil, false
		for i := zero % n; i < len(all); i += n {
			s.ticks, crowded = append(s.ticks, all[i]), crowded || (i >= n && touch(all[i-n], all[i]))
		}
	}
}
