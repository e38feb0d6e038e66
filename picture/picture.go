// Package picture defines the style shared by all drawings: those of the models, the reports and
// the live view, whose style sheet repeats these values.
//
// The colours can be told apart without colour vision, and each has the same meaning everywhere.
package picture

import (
	"fmt"
	"image/color"
	"math"

	"github.com/simnode/simnode/fp"
)

const (
	// Typeface and TextSize, in pixels, apply to all text.
	Typeface = "system-ui, sans-serif"
	TextSize = 13
	// Width is the width of a whole picture, in pixels.
	Width = 960
)

// Colour is red, green and blue as 0xRRGGBB. It prints as in CSS.
type Colour uint32

const (
	// Paper is the background, and Ink is for text.
	Paper Colour = 0xffffff
	Ink   Colour = 0x1d2329
	// Rule is for grids and outlines, and Backdrop for what surrounds the subject, such as the sea.
	Rule     Colour = 0xd9dfe5
	Backdrop Colour = 0xeef2f5
	// None is for what has no category or value.
	None Colour = 0xb8bec6
	// Border is for the borders of regions, which are one pixel wide.
	Border Colour = 0x8a8f98
	// Alarm is for conflicts, faults and warnings.
	Alarm Colour = 0xd55e00
)

// Categories is the number of distinct colours that Category returns.
const Categories = 8

// Category returns the colour of category i >= 0; the colours repeat. The first six are from M.
// Okabe, K. Ito, "Color universal design", 2008, whose yellow and black would not show on both a
// light and a dark page.
func Category(i int) Colour {
	return [Categories]Colour{0x0072b2, 0xe69f00, 0x009e73, 0xcc79a7, 0x56b4e9, 0xd55e00, 0x946c3d, 0x7b5ea7}[i%Categories]
}

// Quantity returns the colour for a value from 0 (lowest) to 1 (highest) on the viridis scale (S.
// van der Walt, N. Smith, 2015). NaN gives None.
func Quantity(share float64) Colour {
	if math.IsNaN(share) {
		return None
	}
	return along(share, 0x440154, 0x472d7b, 0x3b528b, 0x2c728e, 0x21918c, 0x28ae80, 0x5ec962, 0xaddc30, 0xfde725)
}

// Angle returns the colour for an angle in full turns, on a cyclic scale: angles that differ by
// whole turns have the same colour. NaN and infinity give None.
func Angle(turns float64) Colour {
	share := turns - math.Floor(turns)
	if math.IsNaN(share) {
		return None
	}
	return along(share, 0x0072b2, 0x7b5ea7, 0xcc79a7, 0xd55e00, 0xe69f00, 0x9ab03a, 0x009e73, 0x35b0d0, 0x0072b2)
}

// along returns the colour at a share of the way along evenly spaced stops.
func along(share float64, stops ...Colour) Colour {
	at := fp.Unfused(max(0, min(share, 1)) * float64(len(stops)-1))
	i := min(int(at), len(stops)-2)
	var mixed Colour
	for _, shift := range []int{16, 8, 0} {
		from, to := float64(uint8(stops[i]>>shift)), float64(uint8(stops[i+1]>>shift))
		mixed |= Colour(math.Round(from+fp.Unfused((at-float64(i))*(to-from)))) << shift
	}
	return mixed
}

func (c Colour) String() string { return fmt.Sprintf("#%06x", uint32(c)) }

// Opacity returns the colour for package image/color, from transparent at 0 to opaque at 255.
func (c Colour) Opacity(alpha uint8) color.NRGBA {
	return color.NRGBA{R: uint8(c >> 16), G: uint8(c >> 8), B: uint8(c), A: alpha}
}

// Fill and Stroke return the colour as an attribute of SVG.
func (c Colour) Fill() string   { return `fill="` + c.String() + `"` }
func (c Colour) Stroke() string { return `stroke="` + c.String() + `"` }

// Start returns the opening of an SVG document with the given size in pixels and a Paper
// background; "</svg>" closes it. Line widths are in screen pixels, however the picture or a part
// of it is scaled.
func Start(width, height int) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" class="picture" width="%d" height="%d" viewBox="0 0 %[1]d %[2]d" `+
		`font-family="%s" font-size="%d" %s><style>.picture *{vector-effect:non-scaling-stroke}</style>`+
		`<rect class="paper" width="%[1]d" height="%[2]d" %[6]s/>`+"\n", width, height, Typeface, TextSize, Ink.Fill(), Paper.Fill())
}
