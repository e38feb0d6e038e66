package report

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
)

// Distances within a plot, in pixels.
const (
	margin     = 2 // between any text and the edge of the canvas
	tickLength = 5
	labelGap   = 4 // between a tick and its label
	numberGap  = 6 // between two labels on the horizontal axis
	textRow    = picture.TextSize + 6
	lineHeight = picture.TextSize + 3 // within a text of several lines
)

// layOut places the axes on a canvas, and keeps their labels apart and within the canvas. No text
// is shortened: a long one wraps, and the canvas grows beyond the given height to make room.
func (p *plot) layOut(width, height float64) {
	x, y := &p.x, &p.y
	for _, s := range []*scale{x, y} {
		s.ticks = slices.DeleteFunc(s.ticks, func(t tick) bool { return !s.contains(t.Value) })
	}
	left := p.layOutVertical(width, height-margin-textRow-tickLength-rows(wrap(x.title, math.Inf(1))))
	x.start, x.end = left+labelGap+tickLength, width-4*margin
	below := 0.0
	if x.named {
		below = x.placeNames()
	} else {
		below = x.placeNumbers(width)
	}
	x.titleLines = wrap(x.title, 2*(width-margin)-x.start-x.end)
	p.height = math.Ceil(y.start + tickLength + below + rows(x.titleLines) + margin)
}

// layOutVertical places the vertical axis, whose start is at bottom unless its texts need more
// room. It returns the right edge of those texts.
func (p *plot) layOutVertical(width, bottom float64) (right float64) {
	const mostBeside = 2 // A title of more lines is easier to read above the plot.
	y := &p.y
	y.start, y.end = bottom, margin+picture.TextSize/2
	y.titleLines = wrapTitle(y.title, bottom-margin)
	right = margin + rows(y.titleLines)
	if len(y.titleLines) > mostBeside {
		y.titleLines = wrap(y.title, width-2*margin)
		p.titleAbove = true
		y.start += rows(y.titleLines)
		y.end += rows(y.titleLines)
		right = margin
	}
	if y.named {
		lines := y.wrapLabels(width / 3)
		categories := (y.high - y.low) / y.step()
		y.start = max(y.start, y.end+fp.Unfused(categories*float64(lines*lineHeight)))
	} else {
		y.thin(func(string) float64 { return lineHeight })
		y.wrapLabels(math.Inf(1))
	}
	return right + y.widestLabel()
}

// placeNumbers leaves out the numbers of a horizontal axis that have no room, and returns the
// height of the others.
func (s *scale) placeNumbers(width float64) float64 {
	for _, t := range s.ticks { // a long label near the right edge shortens the axis
		if room := width - margin - fp.Unfused(textWidth(t.Label)/2); s.pixel(t.Value) > room {
			s.end = s.start + (room-s.start)/s.share(t.Value)
		}
	}
	s.ticks = slices.DeleteFunc(s.ticks, func(t tick) bool {
		return s.pixel(t.Value) < fp.Unfused(textWidth(t.Label)/2)
	})
	s.thin(func(label string) float64 { return textWidth(label) + numberGap })
	s.wrapLabels(math.Inf(1))
	return textRow
}

// placeNames wraps the names of the categories on a horizontal axis, and returns their height. They
// are turned if they would otherwise break within a word, or make a tall column. Leaving names out
// comes last, because a reader cannot infer a missing name from its neighbours.
func (s *scale) placeNames() float64 {
	const mostLines = 4
	spacing := (s.end - s.start) * s.step() / (s.high - s.low)
	var all []string
	for _, t := range s.ticks {
		all = append(all, words(t.Label)...)
	}
	room := spacing - numberGap
	if lines := s.wrapLabels(room); widest(all) <= room && lines <= mostLines {
		return textRow + float64(max(lines-1, 0)*lineHeight)
	}
	s.turned = true
	s.thin(func(string) float64 { return lineHeight })
	length := min(widest(all), plotHeight)
	for s.wrapLabels(length) > max(int(spacing/lineHeight), 1) {
		length = fp.Unfused(length*1.2) + picture.TextSize
	}
	return s.widestLabel() + 2*labelGap
}

// rows returns the room that the lines of a title take across its axis.
func rows(lines []string) float64 {
	if len(lines) == 0 {
		return 0
	}
	return float64(textRow + (len(lines)-1)*lineHeight)
}

// step returns the difference between the values of the first two ticks, or else 1.
func (s *scale) step() float64 {
	if len(s.ticks) < 2 {
		return 1
	}
	return s.ticks[1].Value - s.ticks[0].Value
}

// wrapLabels fits each label into room, and returns the largest number of lines.
func (s *scale) wrapLabels(room float64) (most int) {
	for i, t := range s.ticks {
		s.ticks[i].lines = wrap(t.Label, room)
		most = max(most, len(s.ticks[i].lines))
	}
	return most
}

func (s *scale) widestLabel() (width float64) {
	for _, t := range s.ticks {
		width = max(width, widest(t.lines))
	}
	return width
}

// labels returns the titles of the axes and the labels of their ticks, once the plot is laid out.
func (p *plot) labels() (svg string) {
	const (
		atEnd  = ` text-anchor="end"`
		turned = ` transform="rotate(-90)"`
	)
	x, y := &p.x, &p.y
	for _, t := range x.ticks {
		if x.turned {
			svg += centredLines(-(y.start + tickLength + labelGap), x.pixel(t.Value), t.lines, atEnd+turned)
		} else {
			svg += textLines(x.pixel(t.Value), y.start+tickLength+picture.TextSize+1, t.lines, "")
		}
	}
	for _, t := range y.ticks {
		svg += centredLines(x.start-tickLength-labelGap, y.pixel(t.Value), t.lines, atEnd)
	}
	first := p.height - margin - labelGap - rows(x.titleLines) + textRow
	svg += textLines((x.start+x.end)/2, first, x.titleLines, "")
	if p.titleAbove {
		return svg + textLines(margin, margin+picture.TextSize, y.titleLines, ` text-anchor="start"`)
	}
	return svg + textLines(-(margin+y.start)/2, margin+picture.TextSize, y.titleLines, turned)
}

// textLines is like text for several lines, the first of which has its baseline at y.
func textLines(x, y float64, lines []string, attributes string) (svg string) {
	for i, line := range lines {
		svg += text(x, y+float64(i*lineHeight), line, attributes)
	}
	return svg
}

// centredLines is like textLines for lines whose middle is at y.
func centredLines(x, y float64, lines []string, attributes string) string {
	above := (len(lines) - 1) * lineHeight / 2
	return textLines(x, y+picture.TextSize/3-float64(above), lines, attributes)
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
