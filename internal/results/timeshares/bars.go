package timeshares

import (
	"bytes"
	"fmt"
	"html"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// The measures of the pictures, in pixels.
const (
	// width fits beside the answers of a report without being scaled down.
	width  = 840
	margin = 12
	// letter is a generous width of one character.
	letter = 8
	// column is the width of one activity in the legend.
	column       = 62
	legendHeight = 48
	rowHeight    = 26
	barHeight    = 18
)

const (
	// mostRows is the number of machines whose rows fit on the first screen of a report.
	mostRows = 20
	// longestName is the number of characters that are shown of a name.
	longestName = 22
)

// Pictures draws a bar for each machine. A long line gets an overview first.
func (l Line) Pictures() []sim.Picture {
	const advice = "Machines before a bottleneck are often blocked, and those after it starved."
	rows := sim.Picture{
		Name:    "time-shares",
		Title:   "How each machine spent its time",
		Caption: advice,
		SVG:     l.rows(),
	}
	if len(l) <= mostRows {
		return []sim.Picture{rows}
	}
	overview := sim.Picture{
		Name:  "time-shares-overview",
		Title: fmt.Sprintf("How the %d machines spent their time", len(l)),
		Caption: "Each machine is one upright bar, and the percentages are those of all together. " +
			advice + " The figures of each are under “Maps and pictures”.",
		SVG: l.overview(),
	}
	return []sim.Picture{overview, rows}
}

// drawing is an SVG document that is being written.
type drawing struct{ bytes.Buffer }

// newDrawing defines a fill for each activity. Its pattern tells it apart without colour.
func newDrawing(height int) *drawing {
	const (
		rising  = "M-2 2L2-2M0 8L8 0M6 10L10 6"
		falling = "M-2 6L2 10M0 0L8 8M6-2L10 2"
	)
	fills := [Activities]struct {
		ground, ink picture.Colour
		path        string
	}{
		Working:  {ground: picture.Category(0)},
		Blocked:  {picture.Category(1), picture.Ink, rising},
		Starved:  {picture.Category(4), picture.Ink, "M1 2h2M5 6h2"},
		Broken:   {picture.Alarm, picture.Paper, rising + falling},
		OffShift: {ground: picture.Rule},
		Waiting:  {picture.Category(3), picture.Ink, "M0 4h8"},
		Other:    {picture.Paper, picture.Border, falling},
	}
	d := new(drawing)
	d.WriteString(picture.Start(width, height) + "<defs>")
	for a := range Activities {
		fmt.Fprintf(d, `<pattern id="share-%d" width="8" height="8" patternUnits="userSpaceOnUse">`+
			`<rect width="8" height="8" %s/>`, a, fills[a].ground.Fill())
		if fills[a].path != "" {
			fmt.Fprintf(d, `<path d="%s" fill="none" %s/>`, fills[a].path, fills[a].ink.Stroke())
		}
		d.WriteString("</pattern>")
	}
	d.WriteString("</defs>\n")
	return d
}

func (d *drawing) end() []byte { return append(d.Bytes(), "</svg>\n"...) }

func (d *drawing) text(x, y int, anchor, text string) {
	fmt.Fprintf(d, `<text x="%d" y="%d" text-anchor="%s">%s</text>`, x, y, anchor, html.EscapeString(text))
}

// box draws an outlined rectangle in the fill of an activity.
func (d *drawing) box(a Activity, x, w float64, y, h int) {
	fmt.Fprintf(d, `<rect x="%.1f" y="%d" width="%.1f" height="%d" fill="url(#share-%d)" %s/>`,
		x, y, w, h, a, picture.Border.Stroke())
}

// columnEnd returns the right edge of column i of n.
func columnEnd(i, n int) int { return width - margin - (n-1-i)*column }

// legend heads the columns of percentages.
func (d *drawing) legend(shown []Activity) {
	const swatch = 44
	for i, a := range shown {
		right := columnEnd(i, len(shown))
		d.box(a, float64(right-swatch), swatch, margin-4, barHeight-2)
		d.text(right, legendHeight-8, "end", a.String())
	}
}

func (d *drawing) percentages(t Times, shown []Activity, y int) {
	texts := t.percentages()
	for i, a := range shown {
		d.text(columnEnd(i, len(shown)), y, "end", texts[a])
	}
	d.WriteString("\n")
}

// shorten leaves out the middle of a long name, since names often differ only at their ends.
func shorten(name string) string {
	name = strings.Join(strings.Fields(name), " ")
	letters := []rune(strings.Map(func(r rune) rune { return max(r, ' ') }, name))
	if n := len(letters); n > longestName {
		return string(letters[:longestName/2]) + "…" + string(letters[n-longestName/2+1:])
	}
	return string(letters)
}

// rows draws each machine as its name, its bar and its percentages.
func (l Line) rows() []byte {
	shown := l.shown()
	names := make([]string, len(l))
	for i, m := range l {
		names[i] = shorten(m.Name)
	}
	left := 2*margin + letter*longest(names)
	length := float64(width - margin - len(shown)*column - margin - left)
	d := newDrawing(legendHeight + len(l)*rowHeight + margin)
	d.legend(shown)
	d.text(left, legendHeight-8, "start", "0 %")
	d.text(left+int(length), legendHeight-8, "end", "100 %")
	for i, m := range l {
		top := legendHeight + i*rowHeight
		d.text(margin, top+barHeight-4, "start", names[i])
		x := float64(left)
		for _, a := range shown {
			if w := fp.Unfused(length * m.Times.Share(a)); w > 0 {
				d.box(a, x, w, top, barHeight)
				x += w
			}
		}
		d.percentages(m.Times, shown, top+barHeight-4)
	}
	return d.end()
}

// overview draws each machine as an upright bar, and points at the likeliest bottleneck.
func (l Line) overview() []byte {
	const (
		left, right = 60, width - margin
		top, height = legendHeight + 2*rowHeight, 240
		bottom      = top + height
	)
	shown := l.shown()
	d := newDrawing(bottom + rowHeight)
	d.legend(shown)
	d.percentages(l.Total(), shown, legendHeight+margin)
	step := float64(right-left) / float64(len(l))
	filled := make([]float64, len(l))
	for _, a := range shown {
		d.WriteString(`<path d="`)
		for i, m := range l {
			if h := fp.Unfused(height * m.Times.Share(a)); h > 0 {
				x := left + fp.Unfused(float64(i)*step)
				fmt.Fprintf(d, "M%.2f %.1fh%.2fv%.1fh%.2fz", x, bottom-filled[i], step, -h, -step)
				filled[i] += h
			}
		}
		fmt.Fprintf(d, `" fill="url(#share-%d)"/>`+"\n", a)
	}
	for percent := 0; percent <= 100; percent += 25 {
		d.text(left-6, bottom-height*percent/100+4, "end", fmt.Sprint(percent, " %"))
	}
	d.text(left, bottom+18, "start", shorten(l[0].Name))
	d.text(width/2, bottom+18, "middle", "machines, in the line's order")
	d.text(right, bottom+18, "end", shorten(l[len(l)-1].Name))

	least := l.leastHindered(1)[0]
	x := left + (right-left)*(2*least+1)/(2*len(l))
	fmt.Fprintf(d, `<path d="M%d %dl-5-9h10z"/>`, x, top-1)
	note := "blocked or starved least: " + shorten(l[least].Name)
	if x < width/2 {
		d.text(x+10, top-4, "start", note)
	} else {
		d.text(x-10, top-4, "end", note)
	}
	return d.end()
}
