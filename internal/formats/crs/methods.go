package crs

import (
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
)

// This file has the projections of IOGP's Guidance Note 7-2. Each maps radians from the central
// meridian and the equator to metres from its origin.

// parameters holds a projection's parameters, in radians and metres.
type parameters struct{ lat0, lat1, lat2, k, x0, y0, azimuth, skew float64 }

// parameterNames has a line for each parameter: its name in the table, and its names in WKT.
const parameterNames = `
lat0 latitudeoforigin latitudeofcenter latitudeofnaturalorigin latitudeoffalseorigin latitudeofprojectioncentre
lon0 centralmeridian longitudeofcenter longitudeoforigin longitudeofnaturalorigin longitudeoffalseorigin longitudeofprojectioncentre
lat1 standardparallel1 latitudeof1ststandardparallel latitudeofstandardparallel pseudostandardparallel1 latitudeofpseudostandardparallel
lat2 standardparallel2 latitudeof2ndstandardparallel
k scalefactor scalefactoratnaturalorigin scalefactoratprojectioncentre scalefactoroninitialline scalefactoronpseudostandardparallel
x0 falseeasting eastingatfalseorigin eastingatprojectioncentre
y0 falsenorthing northingatfalseorigin northingatprojectioncentre
azimuth azimuthatprojectioncentre azimuthofinitialline colatitudeofconeaxis
skew rectifiedgridangle anglefromrectifiedtoskewgrid xyplanerotation
xscale
yscale
auxiliaryspheretype
semimajor
semiminor
`

// methodNames is like parameterNames, for projections.
const methodNames = `
tmerc transversemercator gausskruger transversemercatorsouthorientated
merc mercator mercator1sp mercator2sp mercatorvarianta mercatorvariantb
webmerc popularvisualisationpseudomercator mercatorauxiliarysphere
lcc lambertconformalconic lambertconformalconic1sp lambertconformalconic2sp lambertconicconformal1sp lambertconicconformal2sp
aea albers albersequalarea albersconicequalarea
laea lambertazimuthalequalarea
laeasphere lambertazimuthalequalareaspherical
sterea obliquestereographic doublestereographic
polar polarstereographic polarstereographicvarianta polarstereographicvariantb stereographicnorthpole stereographicsouthpole
stereographic
hotine hotineobliquemercator hotineobliquemercatorvarianta hotineobliquemercatorazimuthnaturalorigin rectifiedskeworthomorphicnaturalorigin
omerc obliquemercator hotineobliquemercatorvariantb hotineobliquemercatorazimuthcenter rectifiedskeworthomorphiccenter swissobliquecylindrical
krovak krovaknorthorientated
cass cassini cassinisoldner
`

// shortName finds the line that lists a name, and returns the line's first word, or "".
func shortName(lines, name string) string {
	name = squeeze(name)
	for line := range strings.Lines(lines) {
		if names := strings.Fields(line); slices.Contains(names, name) {
			return names[0]
		}
	}
	return ""
}

// squeeze returns a name in lower case, without anything but letters and digits.
func squeeze(name string) string {
	return strings.Map(func(r rune) rune {
		if ('a' <= r && r <= 'z') || ('0' <= r && r <= '9') {
			return r
		}
		return -1
	}, strings.ToLower(name))
}

// project returns the projection of a short name, or nil.
func (e ellipsoid) project(method string, p parameters) chain {
	switch method {
	case "tmerc":
		return e.transverseMercator(p.k).from(p.lat0)
	case "webmerc":
		return ellipsoid{a: e.a}.project("merc", p)
	case "merc":
		return chain{e.isometric(), linear(p.k*e.parallel(p.lat1), p.k*e.parallel(p.lat1), 0, 0)}
	case "lcc":
		n := fp.Sin(p.lat1)
		if p.lat1 != p.lat2 {
			n = fp.Log(e.parallel(p.lat1)/e.parallel(p.lat2)) / (e.psi(p.lat2) - e.psi(p.lat1))
		}
		return e.conformalConic(n, p).from(p.lat0)
	case "stereographic": // ESRI's differs from the oblique stereographic, except at a pole.
		if math.Abs(p.lat0) < 89.999999*degree {
			return nil
		}
		fallthrough
	case "polar":
		return e.conformalConic(math.Copysign(1, p.lat1), p)
	case "aea":
		return e.albers(p).from(p.lat0)
	case "laea":
		return e.azimuthalEqualArea(p.lat0)
	case "laeasphere": // The sphere has the area of the ellipsoid.
		return ellipsoid{a: e.a * math.Sqrt(e.q(1)/2)}.azimuthalEqualArea(p.lat0)
	case "cass":
		return e.cassini().from(p.lat0)
	}
	return e.projectBySphere(method, p)
}

func (e ellipsoid) projectBySphere(method string, p parameters) chain {
	c, lat, radius := e.gauss(p.lat0)
	radius = mul(radius, p.k)
	switch method {
	case "sterea":
		return slices.Concat(c, chain{turn(lat-math.Pi/2, 0)}, cone(1, 2*radius))
	case "krovak":
		n, cos := fp.Sincos(p.lat1)
		return slices.Concat(c, chain{turn(-p.azimuth, 0)}, cone(n, radius*cos/n*fp.Exp(n*atanh(n))))
	case "hotine", "omerc":
		start := 0.0
		if method == "hotine" { // Its origin is where the central line crosses the equator.
			start = radius * fp.Atan2(fp.Sin(lat), fp.Cos(lat)*fp.Cos(p.azimuth))
		}
		return append(c, turn(lat, math.Pi/2-p.azimuth), linear(radius, radius, start, 0),
			rotation(p.skew-math.Pi/2))
	}
	return nil
}

// from moves the origin of a projection to a latitude of its central meridian.
func (c chain) from(lat float64) chain {
	_, y := c.forward(0, lat)
	return append(c, linear(1, 1, 0, -y))
}

// transverseMercator uses Krüger's series, which are within a millimetre for 4,000 km either side.
func (e ellipsoid) transverseMercator(k float64) chain {
	ratio := math.Sqrt(e.w2(1))
	n := (1 - ratio) / (1 + ratio)
	series := func(terms [4][4]float64) func(xi, eta float64) (float64, float64) {
		var c [4]float64
		for j, t := range terms {
			c[j] = n * (t[0] + mul(n, t[1]+mul(n, t[2]+mul(n, t[3]))))
		}
		return func(xi, eta float64) (float64, float64) {
			if math.Abs(eta) > 1.5 { // The series diverge.
				return math.NaN(), math.NaN()
			}
			x, y := xi, eta
			for j, c := range c {
				sin, cos := fp.Sincos(float64(2*j+2) * xi)
				sinh, cosh := sinhCosh(float64(2*j+2) * eta)
				x, y = x+mul(c*sin, cosh), y+mul(c*cos, sinh)
			}
			return x, y
		}
	}
	radius := k * e.a / (1 + n) * (1 + mul(n*n, 1./4+mul(n*n, 1./64)))
	krueger := step{
		forward: series([4][4]float64{
			{1. / 2, -2. / 3, 5. / 16, 41. / 180},
			{0, 13. / 48, -3. / 5, 557. / 1440},
			{0, 0, 61. / 240, -103. / 140},
			{0, 0, 0, 49561. / 161280},
		}),
		inverse: series([4][4]float64{
			{-1. / 2, 2. / 3, -37. / 96, 1. / 360},
			{0, -1. / 48, -1. / 15, 437. / 1440},
			{0, 0, -17. / 480, 37. / 840},
			{0, 0, 0, -4397. / 161280},
		}),
	}
	return chain{e.isometric(), turn(0, math.Pi/2), krueger, {swap, swap}, linear(-radius, radius, 0, 0)}
}

func swap(x, y float64) (float64, float64) { return y, x }

func (e ellipsoid) conformalConic(n float64, p parameters) chain {
	return append(chain{e.isometric()}, cone(n, p.k*e.parallel(p.lat1)/n*fp.Exp(n*e.psi(p.lat1)))...)
}

func (e ellipsoid) albers(p parameters) chain {
	m1 := e.parallel(p.lat1) / e.a
	m2 := e.parallel(p.lat2) / e.a
	n := fp.Sin(p.lat1)
	q1 := e.q(n)
	if p.lat1 != p.lat2 {
		n = (m1 - m2) * (m1 + m2) / (e.q(fp.Sin(p.lat2)) - q1)
	}
	c := mul(m1, m1) + mul(n, q1)
	return chain{e.authalic(), ofLatitude(
		func(q float64) float64 { return e.a * math.Sqrt(c-mul(n, q)) / n },
		func(r float64) float64 { return (c - mul(r*n/e.a, r*n/e.a)) / n }), fan(n)}
}

func (e ellipsoid) azimuthalEqualArea(lat0 float64) chain {
	pole := e.q(1)
	radius := e.a * math.Sqrt(pole/2)
	lat := lat0
	stretch := 1.0
	if math.Abs(lat0) < 89.999999*degree {
		lat = fp.Asin(e.q(fp.Sin(lat0)) / pole)
		stretch = e.parallel(lat0) / (radius * fp.Cos(lat))
	}
	return chain{e.authalic(),
		ofLatitude(
			func(q float64) float64 { return atanh(q / pole) },
			func(psi float64) float64 {
				sinh, cosh := sinhCosh(psi)
				return pole * sinh / cosh
			},
		),
		turn(lat-math.Pi/2, 0),
		ofLatitude(
			func(psi float64) float64 { return 2 / math.Sqrt(1+fp.Exp(2*min(psi, 50))) },
			func(r float64) float64 { return fp.Log(4/(r*r)-1) / 2 },
		),
		fan(1), linear(radius*stretch, radius/stretch, 0, 0)}
}

// cassini is defined by a series, which is inverted by iteration.
func (e ellipsoid) cassini() chain {
	meridian := e.transverseMercator(1)
	forward := func(lon, lat float64) (float64, float64) {
		sin, cos := fp.Sincos(lat)
		_, arc := meridian.forward(0, lat)
		n := e.a / math.Sqrt(e.w2(sin))
		a := lon * cos
		t := sin * sin / (cos * cos)
		c := e.e * e.e * cos * cos / e.w2(1)
		x := n * a * (1 - mul(a*a*t, 1./6+(8-t+mul(8, c))*a*a/120))
		y := arc + mul(n*sin/cos*a*a, 0.5+(5-t+mul(6, c))*a*a/24)
		return x, y
	}
	return chain{{forward, func(x, y float64) (float64, float64) {
		if math.Abs(x) > e.a/4 { // The series diverges.
			return math.NaN(), math.NaN()
		}
		u, v := x, y // The transverse Mercator is nearly the same map.
		for range 8 {
			gotX, gotY := forward(meridian.inverse(u, v))
			u, v = u+x-gotX, v+y-gotY
		}
		return meridian.inverse(u, v)
	}}}
}
