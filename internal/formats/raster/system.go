package raster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/raster/internal/geotiff"
)

// The GeoKeys that describe a system, other than the parameters of its projection.
const (
	keyModel             = 1024
	keyCitation          = 1026
	keyProjectedCitation = 3073
	keyGeographic        = 2048
	keyDatum             = 2050
	keyMeridianCode      = 2051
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
	geographicModel = 2
	userDefined     = 32767
	degreeUnit      = 9102
)

// systemOf returns the system that the keys of an image name or define.
func systemOf(m *geotiff.Image) crs.System {
	k := m.Keys
	code := k[keyProjected]
	unit := cmp.Or(lengthOf(k[keyUnit]), k[keyUnitSize])
	geographic := k[keyModel] == geographicModel || (k[keyModel] == 0 && code == 0 && k[keyGeographic] != 0)
	if geographic {
		code, unit = k[keyGeographic], 0
	}
	name := cmp.Or(m.Texts[keyCitation], m.Texts[keyProjectedCitation], "of the file")
	_, described, isDescribed := strings.Cut(m.Texts[keyProjectedCitation], "ESRI PE String = ")
	meridian, meridianKnown := meridianOf(k)
	switch {
	case code != 0 && code != userDefined:
		s := crs.Coded(int(code))
		if unit != 0 && (unit != 1) != (s.Kind == crs.Feet) {
			return crs.System{Name: s.Name + " with another unit", Kind: crs.Unknown}
		}
		return s
	case isDescribed:
		return crs.Parse([]byte(described))
	case k[keyModel] == 0 && !geographic && code == 0 && unit != 0:
		return crs.Local(name, unit) // GDAL writes a local system as a unit without a model.
	case !geographic && code == 0 && cmp.Or(unit, 1) == 1:
		return crs.System{}
	case cmp.Or(k[keyAngularUnit], degreeUnit) != degreeUnit,
		!geographic && unit == 0 && k[keyUnit] != 0,
		!meridianKnown:
		return crs.System{Name: name, Kind: crs.Unknown}
	}
	d := datumOf(k)
	d.Meridian = meridian
	if !geographic {
		d.Unit = cmp.Or(unit, 1)
		d.Method, d.Parameters = projectionOf(k, d.Unit)
	}
	return crs.Define(name, d)
}

// meridianOf returns the prime meridian that the keys give as a code of EPSG or as a longitude, in
// degrees east of Greenwich. It returns 0 if they give none.
func meridianOf(k map[int]float64) (east float64, known bool) {
	east, known = map[float64]float64{
		1026: 12.57775,       // Copenhagen
		8901: 0,              // Greenwich
		8902: -9.1319061111,  // Lisbon
		8903: 2.33722917,     // Paris
		8904: -74.0809166667, // Bogotá
		8905: -3.687375,      // Madrid
		8906: 12.4523333333,  // Rome
		8907: 7.4395833333,   // Bern
		8908: 106.8077194444, // Jakarta
		8909: -17.6666666667, // Ferro
		8910: 4.367975,       // Brussels
		8911: 18.0582777778,  // Stockholm
		8912: 23.7163375,     // Athens
		8913: 10.7229166667,  // Oslo
		8914: 2.3372083333,   // Paris, as the Royal Geographical Society had it
	}[k[keyMeridianCode]]
	if known {
		return east, true
	}
	east, given := k[keyMeridian]
	return east, given || cmp.Or(k[keyMeridianCode], userDefined) == userDefined
}

func datumOf(k map[int]float64) crs.Definition {
	d := crs.Definition{Datum: fmt.Sprint(k[keyGeographic])}
	if cmp.Or(k[keyGeographic], userDefined) == userDefined {
		d = crs.Definition{
			Datum:             fmt.Sprint("datum ", k[keyDatum]),
			SemiMajor:         k[keySemiMajor],
			InverseFlattening: k[keyInverseFlattening],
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
		17:   "Equirectangular",
		18:   "Cassini",
		27:   "Transverse Mercator South Orientated",
		9815: "Oblique Mercator",
	}
	return cmp.Or(methods[k[keyMethod]], "?"), parameters
}
