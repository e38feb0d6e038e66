package crs

import (
	"math"
	"strings"

	"github.com/simnode/simnode/fp"
)

// cylinder is an equidistant cylindrical projection. Programs disagree on its form on an ellipsoid,
// so its coordinates are not converted. A sphere is enough to measure the stretch.
type cylinder struct {
	// parallel is the latitude at which lengths are true, in radians.
	parallel float64
	// equator is the northing of the equator, in metres.
	equator float64
}

const meanRadius = 6371009

// cylinder returns nil for any other projection.
func (d *Definition) cylinder() *cylinder {
	method := squeeze(d.Method)
	if method != "equirectangular" && !strings.HasPrefix(method, "equidistantcylindrical") {
		return nil
	}
	given := d.shortParameters()
	return &cylinder{
		parallel: given["lat1"] * degree,
		equator:  given["y0"] - mul(given["lat0"]*degree, meanRadius),
	}
}

// stretch returns the fraction by which lengths at a northing are off. It is 0 if c is nil.
func (c *cylinder) stretch(northing float64) float64 {
	if c == nil {
		return 0
	}
	return math.Abs(fp.Cos(c.parallel)/fp.Cos((northing-c.equator)/meanRadius) - 1)
}
