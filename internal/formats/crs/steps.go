package crs

import (
	"math"
	"slices"

	"github.com/simnode/simnode/fp"
)

// This file has the steps of which projections are made. A position on a sphere is its longitude
// and its isometric latitude psi, which is the northing of Mercator's map of the unit sphere.

const degree = math.Pi / 180

// step maps pairs of coordinates one to one.
type step struct {
	forward, inverse func(x, y float64) (float64, float64)
}

type chain []step

func (c chain) forward(x, y float64) (float64, float64) {
	for _, s := range c {
		x, y = s.forward(x, y)
	}
	return x, y
}

func (c chain) inverse(x, y float64) (float64, float64) {
	for _, s := range slices.Backward(c) {
		x, y = s.inverse(x, y)
	}
	return x, y
}

func (c chain) reversed() step { return step{c.inverse, c.forward} }

// mul returns a*b, and keeps the compiler from fusing the product with a later addition.
func mul(a, b float64) float64 { return fp.Unfused(a * b) }

func atanh(x float64) float64 { return mul(0.5, fp.Log((1+x)/(1-x))) }

// asinhOf returns asinh(y/x) for a point of the unit circle, and is precise near the poles.
func asinhOf(y, x float64) float64 { return math.Copysign(fp.Log((1+math.Abs(y))/x), y) }

func sinhCosh(x float64) (sinh, cosh float64) {
	const pole = 50
	e := fp.Exp(min(max(x, -pole), pole))
	return mul(0.5, e-1/e), mul(0.5, e+1/e)
}

// rotate returns the coordinates of a point on axes that are turned to the left.
func rotate(x, y, angle float64) (float64, float64) {
	if angle == 0 {
		return x, y
	}
	sin, cos := fp.Sincos(angle)
	return mul(x, cos) + mul(y, sin), mul(y, cos) - mul(x, sin)
}

// linear multiplies the coordinates by kx and ky, and then adds dx and dy.
func linear(kx, ky, dx, dy float64) step {
	return step{
		func(x, y float64) (float64, float64) { return mul(x, kx) + dx, mul(y, ky) + dy },
		func(x, y float64) (float64, float64) { return (x - dx) / kx, (y - dy) / ky },
	}
}

func rotation(angle float64) step {
	return step{
		func(x, y float64) (float64, float64) { return rotate(x, y, angle) },
		func(x, y float64) (float64, float64) { return rotate(x, y, -angle) },
	}
}

// ofLatitude changes the second coordinate alone.
func ofLatitude(forward, inverse func(float64) float64) step {
	return step{
		func(x, y float64) (float64, float64) { return x, forward(y) },
		func(x, y float64) (float64, float64) { return x, inverse(y) },
	}
}

// turn rotates a sphere twice. The first rotation takes the point at longitude 0 and latitude tilt
// to the equator. The second is about that point, and lays the course 90° - roll along the equator.
func turn(tilt, roll float64) step {
	by := func(before, roll, after float64) func(lon, psi float64) (float64, float64) {
		return func(lon, psi float64) (float64, float64) {
			sin, cos := fp.Sincos(lon)
			sinh, cosh := sinhCosh(psi)
			x, z := rotate(cos/cosh, sinh/cosh, before)
			y, z := rotate(sin/cosh, z, roll)
			x, z = rotate(x, z, after)
			return fp.Atan2(y, x), asinhOf(z, fp.Norm(x, y))
		}
	}
	return step{by(tilt, roll, 0), by(0, -roll, -tilt)}
}

// fan unrolls a cone whose angles are n times the longitudes. The second coordinate is the distance
// from the apex, with the sign of n.
func fan(n float64) step {
	sign := math.Copysign(1, n)
	return step{
		func(lon, r float64) (float64, float64) {
			sin, cos := fp.Sincos(n * lon)
			return r * sin, -r * cos
		},
		func(x, y float64) (float64, float64) {
			return fp.Atan2(sign*x, -sign*y) / n, sign * fp.Norm(x, y)
		},
	}
}

// cone is the conformal cone on which the equator has the radius r.
func cone(n, r float64) chain {
	return chain{ofLatitude(
		func(psi float64) float64 { return r * fp.Exp(-n*psi) },
		func(radius float64) float64 { return fp.Log(r/radius) / n }), fan(n)}
}

// ellipsoid has a semi-major axis in metres, and an eccentricity.
type ellipsoid struct{ a, e float64 }

func flattened(a, inverseFlattening float64) ellipsoid {
	if inverseFlattening == 0 {
		return ellipsoid{a, 0}
	}
	return ellipsoid{a, math.Sqrt((2 - 1/inverseFlattening) / inverseFlattening)}
}

// w2 returns (a/N)² for the sine of a latitude, where a is the semi-major axis and N the prime
// vertical radius.
func (e ellipsoid) w2(sin float64) float64 { return 1 - mul(e.e*sin, e.e*sin) }

// parallel returns the radius of a parallel.
func (e ellipsoid) parallel(lat float64) float64 {
	sin, cos := fp.Sincos(lat)
	return e.a * cos / math.Sqrt(e.w2(sin))
}

func (e ellipsoid) psi(lat float64) float64 {
	sin, cos := fp.Sincos(lat)
	return asinhOf(sin, math.Abs(cos)) - mul(e.e, atanh(mul(e.e, sin)))
}

func (e ellipsoid) isometric() step {
	return ofLatitude(e.psi, func(psi float64) float64 {
		sinh, cosh := sinhCosh(psi)
		for range 5 { // Each round gains two digits.
			sinh, cosh = sinhCosh(psi + mul(e.e, atanh(e.e*sinh/cosh)))
		}
		return fp.Atan2(sinh, 1)
	})
}

// q returns the area between the equator and a latitude, given by its sine, in units of πa².
func (e ellipsoid) q(sin float64) float64 {
	if e.e == 0 {
		return mul(2, sin)
	}
	return mul(e.w2(1), sin/e.w2(sin)+atanh(mul(e.e, sin))/e.e)
}

func (e ellipsoid) authalic() step {
	return ofLatitude(func(lat float64) float64 { return e.q(fp.Sin(lat)) }, func(q float64) float64 {
		sin := q / e.q(1)
		for range 3 { // Newton's method
			sin += (q - e.q(sin)) * e.w2(sin) * e.w2(sin) / (2 * e.w2(1))
		}
		if math.Abs(sin) < 1+1e-12 {
			sin = min(max(sin, -1), 1)
		}
		return fp.Asin(sin)
	})
}

// gauss returns the conformal map onto the sphere that fits best at the latitude lat. It also
// returns the latitude on the sphere that corresponds to lat, and the sphere's radius.
func (e ellipsoid) gauss(lat float64) (c chain, onSphere, radius float64) {
	sin, cos := fp.Sincos(lat)
	b := math.Sqrt(1 + e.e*e.e*cos*cos*cos*cos/e.w2(1))
	c = chain{e.isometric(), linear(b, b, 0, atanh(sin/b)-mul(b, e.psi(lat)))}
	radius = e.a * math.Sqrt(e.w2(1)) / e.w2(sin)
	return c, fp.Asin(sin / b), radius
}

// helmert is a datum shift by the position vector convention: three translations in metres, three
// rotations in arc-seconds, and a difference of scale in millionths.
type helmert [7]float64

// between returns a step that shifts positions in degrees from the first ellipsoid to the second,
// at height 0.
func (h helmert) between(from, to ellipsoid) step {
	by := func(from, to ellipsoid, sign float64) func(lon, lat float64) (float64, float64) {
		const second = degree / 3600
		k := 1 + mul(sign*h[6], 1e-6)
		rx := sign * h[3] * second
		ry := sign * h[4] * second
		rz := sign * h[5] * second
		// The inverse shift translates before it rotates. The forward shift translates after it
		// rotates.
		before := min(sign, 0)
		after := max(sign, 0)
		return func(lon, lat float64) (float64, float64) {
			sinLon, cosLon := fp.Sincos(lon * degree)
			sin, cos := fp.Sincos(lat * degree)
			n := from.a / math.Sqrt(from.w2(sin))
			x := mul(n*cos, cosLon) + mul(before, h[0])
			y := mul(n*cos, sinLon) + mul(before, h[1])
			z := mul(n*from.w2(1), sin) + mul(before, h[2])
			turnedX := x - mul(rz, y) + mul(ry, z)
			turnedY := y + mul(rz, x) - mul(rx, z)
			turnedZ := z - mul(ry, x) + mul(rx, y)
			x = mul(k, turnedX) + mul(after, h[0])
			y = mul(k, turnedY) + mul(after, h[1])
			z = mul(k, turnedZ) + mul(after, h[2])
			// Bowring's formula
			p := fp.Norm(x, y)
			ratio := math.Sqrt(to.w2(1))
			evolute := to.a * to.e * to.e
			sin, cos = fp.Sincos(fp.Atan2(z, p*ratio))
			lat = fp.Atan2(z+mul(evolute/ratio, sin*sin*sin), p-mul(evolute, cos*cos*cos))
			return lon + math.Remainder(fp.Atan2(y, x)/degree-lon, 360), lat / degree
		}
	}
	return step{by(from, to, 1), by(to, from, -1)}
}
