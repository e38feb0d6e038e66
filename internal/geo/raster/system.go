package raster

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/reading/geotiff"
)

// The GeoKeys that describe a system, other than the parameters of its projection.
const (
	keyModel             = 1024
	keyCitation          = 1026
	keyProjectedCitation = 3073
	keyGeographic        = 2048
	keyDatum             = 2050
	keyAngularUnit       = 2054
	keyMeridian          = 2061
	keyShift             = 2062
	keySemiMajor         = 2057
	keySemiMinor         = 2058
	keyInverseFlattening = 2059
	keyProjected         = 3072
	keyProjection        = 3074
	keyMethod            = 3075
	keyUnit              = 3076
	keyUnitSize          = 3077
	keyVertical          = 4096
	keyVerticalUnit      = 4099
)

// Values of GeoKeys.
const (
	geographicModel       = 2
	userDefined           = 32767
	degreeUnit            = 9102
	equirectangularMethod = 17
)

// Lengths in metres.
const (
	foot       = 0.3048
	surveyFoot = 1200.0 / 3937
)

// lengthOf returns the metres in the unit of an EPSG code, or 0.
func lengthOf(code float64) float64 {
	return map[float64]float64{
		9001: 1,
		9002: foot,
		9003: surveyFoot,
		9036: 1000,
		1033: 0.01,
		1025: 0.001,
	}[code]
}

// systemOf returns the system that the keys of an image name or define.
func systemOf(m *geotiff.Image) crs.System {
	k := m.Keys
	code := k[keyProjected]
	unit := cmp.Or(lengthOf(k[keyUnit]), k[keyUnitSize])
	geographic := k[keyModel] == geographicModel || k[keyModel] == 0 && code == 0 && k[keyGeographic] != 0
	if geographic {
		code, unit = k[keyGeographic], 0
	}
	name := cmp.Or(m.Texts[keyCitation], m.Texts[keyProjectedCitation], "of the file")
	_, described, isDescribed := strings.Cut(m.Texts[keyProjectedCitation], "ESRI PE String = ")
	switch {
	case code != 0 && code != userDefined:
		s := crs.Coded(int(code))
		if unit != 0 && (unit != 1) != (s.Kind == crs.Feet) {
			return crs.System{Name: s.Name + " with another unit", Kind: crs.Unknown}
		}
		return s
	case isDescribed:
		return crs.Parse([]byte(described))
	case !geographic && code == 0 && cmp.Or(unit, 1) == 1:
		return crs.System{}
	case cmp.Or(k[keyAngularUnit], degreeUnit) != degreeUnit, !geographic && unit == 0 && k[keyUnit] != 0:
		return crs.System{Name: name, Kind: crs.Unknown}
	}
	d := datumOf(k)
	if !geographic {
		d.Unit = cmp.Or(unit, 1)
		d.Method, d.Parameters = projectionOf(k, d.Unit)
	}
	s := crs.Define(name, d)
	if s.Kind == crs.Stretched && k[keyMethod] == equirectangularMethod && d.Parameters["lat1"] != 0 {
		s.Kind = crs.Metres // The cylinder is made to fit the ground at that latitude.
	}
	return s
}

func datumOf(k map[int]float64) crs.Definition {
	d := crs.Definition{Datum: fmt.Sprint(k[keyGeographic])}
	if cmp.Or(k[keyGeographic], userDefined) == userDefined {
		d = crs.Definition{
			Datum:             fmt.Sprint("datum ", k[keyDatum]),
			SemiMajor:         k[keySemiMajor],
			InverseFlattening: k[keyInverseFlattening],
			Meridian:          k[keyMeridian],
		}
	}
	if minor := k[keySemiMinor]; minor != 0 && minor < d.SemiMajor {
		d.InverseFlattening = d.SemiMajor / (d.SemiMajor - minor)
	}
	if _, given := k[keyShift]; given {
		for i := range 7 {
			d.ToWGS84 = append(d.ToWGS84, k[keyShift+i])
		}
	}
	return d
}

func projectionOf(k map[int]float64, unit float64) (method string, parameters map[string]float64) {
	// The code of a UTM projection is 100 times its group, plus its zone.
	const northernUTM, southernUTM = 160, 161
	group, zone := int(k[keyProjection])/100, int(k[keyProjection])%100
	if (group == northernUTM || group == southernUTM) && zone >= 1 && zone <= 60 {
		return "Transverse Mercator", map[string]float64{
			"lon0": float64(6*zone - 183),
			"k":    0.9996,
			"x0":   5e5,
			"y0":   float64(group-northernUTM) * 1e7,
		}
	}
	names := map[int]string{
		3078: "lat1", 3079: "lat2",
		3080: "lon0", 3081: "lat0", 3082: "x0", 3083: "y0",
		3084: "lon0", 3085: "lat0", 3086: "x0", 3087: "y0",
		3088: "lon0", 3089: "lat0", 3090: "x0", 3091: "y0",
		3092: "k", 3093: "k", 3094: "azimuth", 3095: "lon0", 3096: "skew",
	}
	parameters = map[string]float64{}
	for _, key := range slices.Sorted(maps.Keys(names)) {
		if x, given := k[key]; given {
			parameters[names[key]] = cmp.Or(parameters[names[key]], x)
		}
	}
	parameters["x0"] = fp.Unfused(parameters["x0"] * unit)
	parameters["y0"] = fp.Unfused(parameters["y0"] * unit)
	methods := map[float64]string{
		1:    "Transverse Mercator",
		3:    "Hotine Oblique Mercator",
		7:    "Mercator",
		8:    "Lambert Conformal Conic",
		9:    "Lambert Conformal Conic",
		10:   "Lambert Azimuthal Equal Area",
		11:   "Albers",
		14:   "Stereographic",
		15:   "Polar Stereographic",
		16:   "Oblique Stereographic",
		18:   "Cassini",
		27:   "Transverse Mercator South Orientated",
		9815: "Oblique Mercator",
	}
	return cmp.Or(methods[k[keyMethod]], "?"), parameters
}

// heightsOf returns the length in metres of the unit of an image's values, or 0 if the unit is not
// a known unit of length.
func heightsOf(m *geotiff.Image) float64 {
	unit := strings.ToLower(m.Unit)
	namesFeet := strings.Contains(unit, "foot") || strings.Contains(unit, "feet")
	switch {
	case namesFeet && strings.Contains(unit, "us"), unit == "us-ft", unit == "ftus":
		return surveyFoot
	case unit != "":
		metres := map[string]float64{
			"m": 1, "metre": 1, "meter": 1, "metres": 1, "meters": 1,
			"ft": foot, "foot": foot, "feet": foot, "cm": 0.01,
		}
		return metres[unit]
	case m.Keys[keyVerticalUnit] != 0:
		return lengthOf(m.Keys[keyVerticalUnit])
	// These are all of EPSG's vertical systems that are not in metres.
	case slices.Contains([]float64{5614, 5754, 6130, 6131, 6132, 8050, 8051, 8228, 8897},
		m.Keys[keyVertical]):
		return foot
	case slices.Contains([]float64{5702, 6358, 6359, 6360, 8052, 8053, 10919}, m.Keys[keyVertical]):
		return surveyFoot
	case m.Keys[keyVertical] != 0:
		return 1
	}
	return 0
}

var verticalUnit = regexp.MustCompile(`(?is)VERT_?CR?S.*UNIT\s*\[\s*"[^"]*"\s*,\s*([\d.]+)`)

// describedHeights is heightsOf for a .prj file whose heights are not in metres. ArcInfo's files
// give no factor, and know only feet.
func describedHeights(prj []byte) (metres float64) {
	if unit := verticalUnit.FindSubmatch(prj); unit != nil {
		metres, _ = strconv.ParseFloat(string(unit[1]), 64)
	}
	return cmp.Or(metres, foot)
}
