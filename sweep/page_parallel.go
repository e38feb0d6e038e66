package sweep

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/picture"
)

// The axes of parallel coordinates span this box, around which page.html leaves a margin.
const parallelWidth, parallelHeight = 960, 240

// labelHeight is the distance between the lines of a label.
const labelHeight = 16

// parallelPlot is a plot with an axis for each factor and some outputs, and a line for each row of the
// table.
type parallelPlot struct {
	Axes  []parallelAxis
	Lines []parallelLine
	// Top is the y at which the picture begins, above the longest name.
	Top int
	// Bottom is the y of the last line of a label.
	Bottom int
}

// Height is that of the picture.
func (p *parallelPlot) Height() int { return p.Bottom + 7 - p.Top }

type parallelAxis struct {
	X int
	// Name has the lines of the name, by y.
	Name map[int]string
	// Ticks has the lines of the values' labels, by y.
	Ticks map[int]string
}

type parallelLine struct {
	pointRow
	Path string
	// Colour shows where the mean lies between the lowest and the highest mean.
	Colour picture.Colour
}

func (s *section) parallelPlot(factors []factor, log bool) *parallelPlot {
	const roomyAxes, characters = 6, 130
	p := &parallelPlot{}
	for _, r := range s.Rows {
		if finite(s.mean(s.Name, r.Index)) {
			p.Lines = append(p.Lines, parallelLine{pointRow: r})
		}
	}
	axes := append(slices.Clone(factors), s.outputAxis(s.Overview[s.Index], log))
	for _, o := range s.Overview {
		missing := func(l parallelLine) bool { return !finite(s.mean(o.Name, l.Index)) }
		if len(axes) < roomyAxes && o.Name != s.Name && o.Lowest.Index != o.Highest.Index && !slices.ContainsFunc(p.Lines, missing) {
			axes = append(axes, s.outputAxis(o, false))
		}
	}
	for i, f := range axes {
		p.add(f, i*parallelWidth/(len(axes)-1), characters/max(len(axes), roomyAxes), i == len(factors))
	}
	return p
}

// outputAxis treats the mean of an output like a factor, at the points in the table.
func (s *section) outputAxis(o overview, log bool) factor {
	f := factor{Name: longLabel(s.withUnit(o.Name)), axis: report.Axis{Log: log}, at: make([]float64, len(s.Points))}
	for _, r := range s.Rows {
		f.at[r.Index] = s.mean(o.Name, r.Index)
	}
	f.values = f.at
	return f
}

// add extends the lines to a new axis at x, whose labels have lines of at most the given length.
func (p *parallelPlot) add(f factor, x, length int, colours bool) {
	var positions []float64
	for _, l := range p.Lines {
		// Halved so that differences cannot overflow.
		positions = append(positions, f.axis.Scale(f.at[l.Index])/2)
	}
	low, high := slices.Min(positions), slices.Max(positions)
	axis := parallelAxis{X: x, Name: map[int]string{}}
	labels := map[int]string{}
	y := -26
	for _, line := range slices.Backward(wrap(f.Name, length)) {
		axis.Name[y] = line
		y -= labelHeight
	}
	p.Top = min(p.Top, y-2)
	for i, position := range positions {
		l, y := &p.Lines[i], int(math.Round((high-position)/cmp.Or(high-low, 1)*parallelHeight))
		l.Path += fmt.Sprintf("%d,%d ", x, y)
		if colours {
			// The extreme colours would be invisible on a light or a dark page.
			l.Colour = picture.Quantity(0.95 - 0.8*float64(y)/parallelHeight)
		}
		if position == low || position == high || (y >= labelHeight && y <= parallelHeight-labelHeight) {
			labels[y] = f.text(l.Index)
		}
	}
	// If there are few distinct values, each gets a label. Otherwise only the ends do.
	axis.Ticks = placeLabels(labels, length, len(labels) > 8 && f.axis.Names == nil)
	for y := range axis.Ticks {
		p.Bottom = max(p.Bottom, y, parallelHeight+labelHeight)
	}
	p.Axes = append(p.Axes, axis)
}

// placeLabels wraps the labels of an axis, and returns the lines by y. Between the ends, it leaves
// out the labels that have no room.
func placeLabels(labels map[int]string, length int, onlyEnds bool) map[int]string {
	const mostLines = parallelHeight / labelHeight
	placed := map[int]string{}
	free := 0
	for _, y := range slices.Sorted(maps.Keys(labels)) {
		lines := wrap(labels[y], length)
		if len(lines) > mostLines {
			lines = append(lines[:mostLines-1], "…")
		}
		end := y + len(lines)*labelHeight
		switch {
		case y == 0:
			y -= 6
		case y == parallelHeight:
			y += 15
		case onlyEnds || y < free || end > parallelHeight:
			continue
		default:
			y += 4
		}
		free = end
		for i, line := range lines {
			placed[y+i*labelHeight] = line
		}
	}
	return placed
}

// wrap breaks a text into lines of at most n characters, if possible after a word.
func wrap(text string, n int) (lines []string) {
	rest := []rune(text)
	for len(rest) > n {
		end := n
		for end > 0 && !strings.ContainsRune(" ._", rest[end-1]) {
			end--
		}
		end = cmp.Or(end, n)
		lines, rest = append(lines, string(rest[:end])), rest[end:]
	}
	return append(lines, string(rest))
}
