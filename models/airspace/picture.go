package airspace

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/worldmap"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// The picture is drawn in tenths of a pixel, so that whole numbers are precise enough.
const (
	legendHeight = 560
	// maxTracks and maxConflicts bound the size of the picture.
	maxTracks    = 3000
	maxConflicts = 3000
	// maxFlights is the number of rows that a table keeps.
	maxFlights = 100_000
)

func (m *airspace) pictures(f *sim.Final) ([]sim.Picture, error) {
	frame := m.frame()
	ground, err := frame.Begin("airspace")
	if err != nil {
		return nil, err
	}
	d := drawing{m: m, frame: frame}
	d.svg.WriteString(picture.Start(picture.Width, (d.frame.Height+legendHeight)/10))
	d.draw(f, ground)
	caption := fmt.Sprintf("%d flights in %s; stronger lines have more flights. ", int64(m.departures.Of(f).Last), sim.Duration(f.End))
	if m.flightRows.Count(f) > maxFlights {
		caption += "The lines count the first 100,000 flights. "
	}
	if off := slices.DeleteFunc(slices.Clone(m.net.pos), frame.Shows); len(off) > 0 {
		caption += fmt.Sprintf("The map omits %d of the %d airports. ", len(off), len(m.net.pos))
	}
	return []sim.Picture{{
		Name: "airspace", Title: "Traffic, radars and losses of separation", Caption: caption + worldmap.Credit, SVG: d.svg.Bytes(),
	}}, nil
}

type drawing struct {
	m     *airspace
	frame *worldmap.Map
	svg   bytes.Buffer
}

// add writes a line of SVG.
func (d *drawing) add(format string, args ...any) { fmt.Fprintf(&d.svg, format+"\n", args...) }

func (d *drawing) text(x, y int, text string) {
	fmt.Fprintf(&d.svg, `<text x="%d" y="%d" >`, x, y)
	xml.Escape(&d.svg, []byte(text))
	d.add("</text>")
}

func trackColour() picture.Colour { return picture.Category(0) }
func radarColour() picture.Colour { return picture.Category(2) }

func (d *drawing) draw(f *sim.Final, ground string) {
	d.add(`<g transform="scale(0.1)" font-size="%d" >`, 10*picture.TextSize)
	d.svg.WriteString(ground)
	d.tracks(f)
	d.radarDiscs()
	d.regions(regionBoxes(f))
	shown := d.conflicts(f)
	d.airports()
	d.add("</g>")
	d.legend(f, shown)
	d.add("</g>\n</svg>")
}

func (d *drawing) regions(boxes []sim.Box) {
	if len(boxes) < 2 {
		return
	}
	var b strings.Builder
	for _, line := range borders(boxes) {
		b.WriteString(d.frame.Line(line))
	}
	d.add(`<path d="%s" fill="none" %s />`, b.String(), picture.Border.Stroke())
}

// radarDiscs draws what each radar covers, as a circle on the sphere.
func (d *drawing) radarDiscs() {
	d.add(`<g %s fill-opacity="0.06" %s stroke-opacity="0.75" >`, radarColour().Fill(), radarColour().Stroke())
	for _, a := range d.m.radar {
		if p := d.frame.Area(d.m.radarEdge(a)); p != "" {
			d.add(`<path d="%s" />`, p)
		}
	}
	d.add("</g>")
}

// radarEdge returns points at the range of the radar at an airport.
func (m *airspace) radarEdge(airport int32) []sim.Vec {
	const corners = 48
	points := make([]sim.Vec, corners)
	for i := range points {
		course := float64(i) * 360 / corners
		points[i] = m.space.Position(sim.Motion{
			From: m.net.place(airport), Vel: sim.Vec{X: course, Y: m.p.RadarRange}, Stop: sim.Time(sim.Second),
		}, sim.Time(sim.Second))
	}
	return points
}

// track is a pair of airports with its flights in both directions.
type track struct {
	route   int32
	flights int
}

// countTracks counts the recorded flights by pair of airports, most flown first.
func (m *airspace) countTracks(f *sim.Final) []track {
	index := make(map[[2]code]int)
	var tracks []track
	for i := range m.net.routes {
		r := &m.net.routes[i]
		o, d := m.net.codes[r.origin], m.net.codes[r.destination]
		if _, ok := index[[2]code{d, o}]; ok {
			index[[2]code{o, d}] = index[[2]code{d, o}]
			continue
		}
		index[[2]code{o, d}] = len(tracks)
		tracks = append(tracks, track{route: int32(i)})
	}
	for _, row := range m.flightRows.First(f, maxFlights) {
		tracks[index[[2]code{row.Row.Origin, row.Row.Destination}]].flights++
	}
	tracks = slices.DeleteFunc(tracks, func(t track) bool { return t.flights == 0 })
	slices.SortStableFunc(tracks, func(a, b track) int { return b.flights - a.flights })
	return tracks[:min(len(tracks), maxTracks)]
}

// tracks draws the great circles that were flown, the busiest on top.
func (d *drawing) tracks(f *sim.Final) {
	const classes = 5
	tracks := d.m.countTracks(f)
	if len(tracks) == 0 {
		return
	}
	most := fp.Log(float64(tracks[0].flights) + 1)
	last := -1
	for i := len(tracks) - 1; i >= 0; i-- {
		t := tracks[i]
		class := min(int(classes*fp.Log(float64(t.flights)+1)/most), classes-1)
		if class != last {
			if last >= 0 {
				d.add("</g>")
			}
			d.add(`<g fill="none" %s stroke-width="%.1f" stroke-opacity="%.2f" >`,
				trackColour().Stroke(), float64(5+3*class)/10, 0.12+fp.Unfused(0.05*float64(class)))
			last = class
		}
		if p := d.frame.Line(d.m.greatCircle(t.route)); p != "" {
			d.add(`<path d="%s" />`, p)
		}
	}
	d.add("</g>")
}

// greatCircle returns points along a route, at most 250 km apart.
func (m *airspace) greatCircle(route int32) []sim.Vec {
	mo := m.net.routes[route].motion
	n := int(math.Ceil(mo.Vel.Y*mo.Stop.Seconds()/250e3)) + 1
	points := make([]sim.Vec, n+1)
	for i := range points {
		points[i] = m.space.Position(mo, mo.Stop/sim.Time(n)*sim.Time(i))
	}
	return points
}

// conflicts draws the first losses of separation and returns how many it drew.
func (d *drawing) conflicts(f *sim.Final) int {
	rows := d.m.conflictRows.First(f, maxConflicts)
	d.add(`<g %s fill-opacity="0.75" >`, picture.Alarm.Fill())
	for _, r := range rows {
		if at := (sim.Vec{X: r.Row.Longitude, Y: r.Row.Latitude}); d.frame.Shows(at) {
			x, y := d.frame.Project(at)
			d.add(`<circle cx="%d" cy="%d" r="19" />`, int(x), int(y))
		}
	}
	d.add("</g>")
	return len(rows)
}

// airports marks the airports that have a radar, busiest first, and labels those whose name fits.
func (d *drawing) airports() {
	const labelWidth, labelHeight = 360, 140
	var placed [][2]float64
	d.add(`<g %s stroke-width="3.5" paint-order="stroke" >`, picture.Paper.Stroke())
	for _, a := range d.m.radar {
		x, y := d.frame.Project(d.m.net.place(a))
		if !d.frame.Shows(d.m.net.place(a)) {
			continue
		}
		d.add(`<circle cx="%d" cy="%d" r="26" stroke-width="1" />`, int(x), int(y))
		room := !slices.ContainsFunc(placed, func(p [2]float64) bool {
			return math.Abs(p[0]-x) < labelWidth && math.Abs(p[1]-y) < labelHeight
		})
		if room {
			placed = append(placed, [2]float64{x, y})
			d.text(int(x)+40, int(y)-30, d.m.net.codes[a].String())
		}
	}
	d.add("</g>")
}

func (d *drawing) legend(f *sim.Final, shown int) {
	y := d.frame.Height + 190
	d.add(`<line x1="200" y1="%d" x2="520" y2="%d" %s stroke-width="2" stroke-opacity="0.6" />`,
		y, y, trackColour().Stroke())
	d.text(600, y+50, fmt.Sprintf("flights on great circles (%d)", int64(d.m.departures.Of(f).Last)))
	d.add(`<circle cx="360" cy="%d" r="90" %s fill-opacity="0.12" %s />`,
		y+240, radarColour().Fill(), radarColour().Stroke())
	d.text(600, y+290, fmt.Sprintf("radars, range %.0f km (%d)", d.m.p.RadarRange/1000, len(d.m.radar)))
	d.add(`<circle cx="4060" cy="%d" r="40" %s />`, y, picture.Alarm.Fill())
	total := d.m.conflictRows.Count(f)
	text := fmt.Sprintf("losses of separation (%d)", total)
	if int64(shown) < total {
		text = fmt.Sprintf("losses of separation (the first %d of %d)", shown, total)
	}
	d.text(4260, y+50, text)
	if len(f.Regions) > 1 {
		d.add(`<line x1="3900" y1="%d" x2="4200" y2="%d" %s />`, y+240, y+240, picture.Border.Stroke())
		d.text(4260, y+290, fmt.Sprintf("borders of the %d regions", len(f.Regions)))
	}
	if d.frame.HasScale() {
		d.scale(y)
	}
}

// scale draws a bar of a round length of at most an eighth of the width; the projection is true to
// scale at the centre and within two per cent at the edges of a continent.
func (d *drawing) scale(y int) {
	const earthRadius = 6371008.8
	metres := float64(worldmap.Width) / 8 / d.frame.Radius * earthRadius
	round := sim.Pow(10, math.Floor(fp.Log10(metres)))
	for _, f := range []float64{5, 2} {
		if f*round <= metres {
			round *= f
			break
		}
	}
	w := int(round / earthRadius * d.frame.Radius)
	x := worldmap.Width - 300 - w
	d.add(`<path d="M%d %dv60h%dv-60" fill="none" %s />`, x, y, w, picture.Ink.Stroke())
	d.add(`<text x="%d" y="%d" text-anchor="middle" >%g km</text>`, x+w/2, y+260, round/1000)
}
