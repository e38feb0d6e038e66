package crs

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// MaxStretch is the largest fraction by which lengths on a plane may differ from true lengths.
const MaxStretch = 0.01

// Conversion maps a file's coordinates to the space of a run: WGS 84 degrees for a run on the
// earth, and metres on the ground otherwise. Its results are bit-identical on all processors of one
// architecture. A Conversion may be shared.
type Conversion struct {
	// Warning is what the user must be told of the conversion, or nil.
	Warning *flaw.Flaw
	// Note describes a conversion that needs no warning, or is "".
	Note string
	// Plane names the coordinate system of the resulting metres. It is "" if the run is on the
	// earth or the system is unknown.
	Plane string
	// From is the kind of the file's own system.
	From  Kind
	steps chain
	// toEarth converts the resulting metres to WGS 84. It is nil if no such conversion is known.
	toEarth chain
	// x and y are the converted coordinates of the middle of the file.
	x, y float64
}

// Forward converts a position in the file. A position beyond the system's range may give NaN. A
// longitude may exceed 180, so that neighbouring positions keep neighbouring coordinates.
func (c *Conversion) Forward(x, y float64) (float64, float64) { return c.steps.forward(x, y) }

// Inverse undoes Forward. It is accurate to a few millimetres if the conversion has a datum shift,
// and more accurate otherwise.
func (c *Conversion) Inverse(x, y float64) (float64, float64) { return c.steps.inverse(x, y) }

// OnEarth returns the longitude and latitude of a converted position on a plane, if the plane's
// system is known. c may be nil.
func (c *Conversion) OnEarth(x, y float64) (lon, lat float64, known bool) {
	if c == nil || c.toEarth == nil {
		return x, y, false
	}
	lon, lat = c.toEarth.forward(x, y)
	return lon, lat, true
}

// IsIdentity reports whether the coordinates are used as they are.
func (c *Conversion) IsIdentity() bool { return len(c.steps) == 0 }

// Stretch returns the greatest fraction by which lengths near a converted position differ from
// lengths on the ground, or 0 if the fraction is unknown.
func (c *Conversion) Stretch(x, y float64) float64 {
	if c.toEarth == nil {
		return 0
	}
	lon, lat := c.toEarth.forward(x, y)
	lat = min(max(lat, -89), 89)
	const angle = 1e-4
	e := wgs84()
	sin := fp.Sin(lat * degree)
	x, y = c.toEarth.inverse(lon, lat)
	meridianRadius := e.a * e.w2(1) / (e.w2(sin) * math.Sqrt(e.w2(sin)))
	// onMap returns what a metre on the ground becomes, in the direction of a step.
	onMap := func(east, north, radius float64) (dx, dy float64) {
		u, v := c.toEarth.inverse(lon+east, lat+north)
		onGround := radius * angle * degree
		return (u - x) / onGround, (v - y) / onGround
	}
	eastX, eastY := onMap(angle, 0, e.parallel(lat*degree))
	northX, northY := onMap(0, angle, meridianRadius)
	// A circle becomes Tissot's ellipse, whose axes need not point east and north.
	sum := fp.Norm(eastX+northY, eastY-northX)
	difference := fp.Norm(eastX-northY, eastY+northX)
	longest, shortest := sum+difference, math.Abs(sum-difference)
	return max(longest-2, 2-shortest) / 2
}

// Into returns the conversion for a file of features. x, y is the middle of the file, in the file's
// own coordinates.
//
// On a plane, metres on the ground are unchanged, and feet become metres. Degrees, Web Mercator and
// metres that are stretched at x, y become metres in the UTM zone of x, y. An unknown system is an
// error on the earth. On a plane it gets a warning that refuses, so that stored work still opens.
func (s System) Into(earth bool, x, y float64) (*Conversion, *flaw.Flaw) {
	return s.IntoAs(Features, earth, x, y)
}

// IntoAs is like Into, but adapts the advice in its messages to the file's format.
func (s System) IntoAs(format Format, earth bool, x, y float64) (*Conversion, *flaw.Flaw) {
	c, f := s.conversion(format, earth, x, y)
	if f == nil {
		c.From = s.Kind
		c.x, c.y = c.Forward(x, y)
	}
	return c, f
}

func (s System) conversion(format Format, earth bool, x, y float64) (*Conversion, *flaw.Flaw) {
	name := flaw.Quote(s.Name)
	help := format.Convert("-t_srs EPSG:4326")
	switch {
	case s.Kind == Unnamed, earth && s.WGS84:
		return &Conversion{}, nil
	case s.local && earth:
		return nil, flaw.New("use a plane, or give the file a coordinate system of the earth",
			"the coordinate system %s is local, and has no place on the earth", name)
	case s.geodesy == nil && earth && s.Kind == Unknown:
		help = format.Convert("-s_srs EPSG:CODE -t_srs EPSG:4326") + ", with the code of the file's coordinate system"
		return nil, flaw.New(help, "the coordinate system %s is unknown", name)
	case s.geodesy == nil && earth:
		return nil, flaw.New(help, "the projection or datum of the coordinate system %s is unknown", name)
	case s.geodesy == nil && s.Kind == Feet && s.unit > 0:
		warning := cmp.Or(s.asMetres(x, y, format), s.scaled())
		return &Conversion{steps: chain{linear(s.unit, s.unit, 0, 0)}, Warning: warning}, nil
	case s.geodesy == nil:
		return &Conversion{Warning: s.asMetres(x, y, format)}, nil
	}
	toEarth, accuracy := s.toEarth(x, y)
	lon, lat := toEarth.forward(x, y)
	if !earth && s.Kind != Degrees && !s.webMercator {
		c := &Conversion{Plane: name, toEarth: toEarth}
		if s.Kind == Feet {
			c.steps = chain{linear(s.unit, s.unit, 0, 0)}
			c.Warning = s.scaled()
			c.toEarth = append(chain{c.steps.reversed()}, toEarth...)
		}
		if stretched := c.Stretch(c.Forward(x, y)) > MaxStretch; !stretched {
			return c, nil
		}
	}
	if !(math.Abs(lon) <= 540 && math.Abs(lat) <= 90) {
		return nil, flaw.New("is that the file's coordinate system?",
			"the position %.10g, %.10g is outside the range of the coordinate system %s", x, y, name)
	}
	if earth {
		return s.onEarth(toEarth, accuracy, help), nil
	}
	code, zone := utmZone(lon, lat)
	utm := Coded(code).geodesy.fromDegrees
	c := &Conversion{
		Plane:   fmt.Sprintf("UTM zone %s (EPSG:%d)", zone, code),
		steps:   slices.Concat(toEarth, utm),
		toEarth: chain{utm.reversed()},
	}
	x, y = c.Forward(x, y)
	from := "degrees"
	if s.webMercator {
		from = "Web Mercator"
	} else if s.Kind != Degrees {
		from = "a projection that distorts lengths here"
	}
	c.Warning = flaw.New("specify other positions in the same metre coordinates, or set space: {kind: earth}",
		"the coordinates are converted from %s (%s) to metres of %s, "+
			"in which the centre of the data is %.0f, %.0f",
		from, name, c.Plane, x, y)
	return c, nil
}

func (s System) onEarth(steps chain, accuracy float64, help string) *Conversion {
	const tolerated, unknown = 10, 999
	c := &Conversion{steps: steps}
	name := flaw.Quote(s.Name)
	c.Note = fmt.Sprintf("converted from %s to WGS 84", name)
	help = "for better accuracy, " + help + ", with PROJ's grids or a shift of your own"
	switch {
	case accuracy >= unknown:
		c.Warning = flaw.New(help,
			"no accurate shift is known for the datum of the coordinate system %s, "+
				"so positions may be off by hundreds of metres",
			name)
	case accuracy > tolerated:
		c.Warning = flaw.New(help,
			"the datum of the coordinate system %s is shifted to WGS 84 with an accuracy of %g m", name, accuracy)
	case accuracy > 0:
		c.Note += fmt.Sprintf(", with an accuracy of %g m for the datum", accuracy)
	}
	return c
}

func (s System) scaled() *flaw.Flaw {
	return flaw.New("specify other positions in metres",
		"the coordinates are in feet or a similar unit (%s), and are multiplied by %.9g to give metres",
		flaw.Quote(s.Name), s.unit)
}

// toEarth returns the conversion to WGS 84 that uses the best datum shift for a position, and the
// accuracy of that shift in metres.
func (s System) toEarth(x, y float64) (c chain, accuracy float64) {
	g := s.geodesy
	c = chain{g.fromDegrees.reversed()}
	if s.WGS84 || (len(g.shifts) == 0 && g.isModern()) {
		return c, 0
	}
	if len(g.shifts) == 0 {
		return c, math.Inf(1)
	}
	lon, lat := c.forward(x, y)
	best := g.shifts[0]
	least := math.Inf(1)
	for _, h := range g.shifts {
		half := mul(0.5, h.east-h.west)
		outsideInLongitude := math.Abs(math.Remainder(lon-h.west-half, 360)) - half
		outside := max(outsideInLongitude, h.south-lat, lat-h.north, 0)
		if outside < least {
			best, least = h, outside
		}
	}
	if least > 1 && !g.isModern() { // The shift is the nearest, but meant for another place.
		best.accuracy = math.Inf(1)
	}
	if best.helmert != (helmert{}) {
		c = append(c, best.between(g.ellipsoid, wgs84()))
	}
	return c, best.accuracy
}

// utmZone returns the EPSG code and the name of the regular zone of a position.
func utmZone(lon, lat float64) (code int, name string) {
	zone := 1 + int((math.Remainder(lon, 360)+180)/6)%60
	if lat < 0 {
		return 32700 + zone, fmt.Sprint(zone, "S")
	}
	return 32600 + zone, fmt.Sprint(zone, "N")
}
