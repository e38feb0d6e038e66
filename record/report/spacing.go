package report

import (
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/simnode/simnode/picture"
)

// categoryTicks are ticks with names. A reader cannot infer a missing name from its neighbours, so
// names that lack room are shortened rather than left out.
type categoryTicks struct{ plot.ConstantTicks }

// spaceLabels keeps the labels of the axes apart and within the canvas.
func spaceLabels(p *plot.Plot, c draw.Canvas) {
	const gap = 6 // pixels between two numbers
	data := p.DataCanvas(c)
	size := data.Size()
	p.Y.Label.Text = shortenTo(p.Y.Label.Text, p.Y.Label.TextStyle, c.Size().Y)
	thin(&p.Y, size.Y, func(string) vg.Length { return picture.TextSize })
	names, ok := p.X.Tick.Marker.(categoryTicks)
	if !ok {
		// gonum makes room for a long label at the right edge, but not at the left.
		p.X.Tick.Marker = plot.ConstantTicks(slices.DeleteFunc(p.X.Tick.Marker.Ticks(p.X.Min, p.X.Max), func(t plot.Tick) bool {
			return data.X(p.X.Norm(t.Value)) < p.X.Tick.Label.Width(t.Label)/2
		}))
		thin(&p.X, size.X, func(label string) vg.Length { return p.X.Tick.Label.Width(label) + gap })
		return
	}
	if list := names.ConstantTicks; len(list) > 1 {
		room := size.X * vg.Length(p.X.Norm(list[1].Value)-p.X.Norm(list[0].Value))
		for i := range list {
			list[i].Label = shortenTo(list[i].Label, p.X.Tick.Label, room)
		}
	}
}

func shortenTo(text string, style draw.TextStyle, room vg.Length) string {
	for n := len([]rune(text)) - 1; n > 1 && style.Width(text) > room; n-- {
		text = Shorten(text, n)
	}
	return text
}

// thin keeps every nth tick of an axis, for the least n with which no labels touch. A tick at 0
// stays. extent returns the room that a label takes along the axis.
func thin(axis *plot.Axis, length vg.Length, extent func(label string) vg.Length) {
	all := axis.Tick.Marker.Ticks(axis.Min, axis.Max)
	zero := max(0, slices.IndexFunc(all, func(t plot.Tick) bool { return t.Value == 0 }))
	touch := func(a, b plot.Tick) bool {
		return length*vg.Length(axis.Norm(b.Value)-axis.Norm(a.Value)) < (extent(a.Label)+extent(b.Label))/2
	}
	for n := 1; n <= len(all); n++ {
		var kept plot.ConstantTicks
		crowded := false
		for i := zero % n; i < len(all); i += n {
			kept, crowded = append(kept, all[i]), crowded || i >= n && touch(all[i-n], all[i])
		}
		if !crowded {
			axis.Tick.Marker = kept
			return
		}
	}
}
