package crs

import (
	"cmp"
	"compress/gzip"
	_ "embed"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Definition describes a system by its parts.
type Definition struct {
	// Datum is a name, the EPSG code of a system of degrees, or a code such as "datum 6326".
	Datum string
	// SemiMajor is in metres. If it is 0, the ellipsoid and the meridian are those of Datum.
	SemiMajor float64
	// InverseFlattening is 0 for a sphere.
	InverseFlattening float64
	// Meridian is the prime meridian, in degrees east of Greenwich.
	Meridian float64
	// ToWGS84 has the three or seven numbers of WKT's TOWGS84. They replace the shifts of Datum.
	ToWGS84 []float64
	// Method is the projection as any form of WKT names it, or "" for longitudes and latitudes.
	Method string
	// Parameters are in degrees and metres, by their names in any form of WKT.
	Parameters map[string]float64
	// Unit is the unit of the coordinates in metres, or without a Method in degrees. 0 means 1.
	Unit float64
	// axes is "westsouth" or "southwest" if the axes point that way. East and north need no entry:
	// files put the easting first, whatever order the system lists.
	axes string
}

// shift converts from a datum to WGS 84. It is meant for the box from west to north, in degrees.
type shift struct {
	helmert
	// accuracy is in metres.
	accuracy                 float64
	west, south, east, north float64
}

// geodesy is what a conversion needs to know of a system.
type geodesy struct {
	ellipsoid
	// shifts is ordered from the most accurate to the least.
	shifts []shift
	// fromDegrees leads from degrees on the datum, east of Greenwich, to the coordinates.
	fromDegrees chain
}

// packedTable is written by testdata/table.py, which describes its lines, from PROJ's copy of the
// EPSG Dataset.
//
//go:embed table.txt.gz
var packedTable string

var table = sync.OnceValue(func() string {
	r, err := gzip.NewReader(strings.NewReader(packedTable))
	if err != nil {
		panic(err)
	}
	text, _ := io.ReadAll(r)
	return string(text)
})

// lookUp finds a key in the table, and returns the rest of its line.
func lookUp(key string) (string, bool) {
	_, rest, found := strings.Cut(table(), key)
	line, _, _ := strings.Cut(rest, "\n")
	return line, found
}

func numbers(text string) (list []float64) {
	for word := range strings.FieldsSeq(text) {
		x, _ := strconv.ParseFloat(word, 64)
		list = append(list, x)
	}
	return list
}

func definitionOf(code int) (Definition, bool) {
	line, found := lookUp("\n" + strconv.Itoa(code) + " ")
	if !found {
		return Definition{}, false
	}
	words := strings.Split(line, " ")
	d := Definition{
		Datum:      words[0],
		Unit:       numbers(words[1])[0],
		axes:       words[2],
		Method:     words[3],
		Parameters: map[string]float64{},
	}
	for pair := range slices.Chunk(words[4:], 2) {
		d.Parameters[pair[0]] = numbers(pair[1])[0]
	}
	return d, true
}

// Define returns the system of a definition. The name is for messages.
func Define(name string, d Definition) System {
	s := System{Name: name, Kind: Stretched, webMercator: shortName(methodNames, d.Method) == "webmerc"}
	switch {
	case d.Method == "":
		s.Kind = Degrees
	case math.Abs(cmp.Or(d.Unit, 1)-1) > 0.01:
		s.Kind = Feet
	case wktRegional.MatchString(d.Method):
		s.Kind = Metres
	}
	return s.defined(d)
}

// defined adds to a system what its definition says.
func (s System) defined(d Definition) System {
	if s.webMercator { // Older descriptions make do with a Mercator on a sphere.
		d.Datum = "4326"
		d.Method = "webmerc"
		d.SemiMajor = 0
		d.ToWGS84 = nil
	}
	s.unit = cmp.Or(d.Unit, 1)
	g := d.datum()
	if !(g.a > 6.3e6 && g.a < 6.4e6 && g.e < 0.1 && s.unit > 0) {
		return s
	}
	if d.Method == "" {
		g.fromDegrees = chain{chain{linear(s.unit, s.unit, d.Meridian, 0)}.reversed()}
		far := func(s shift) bool {
			return max(math.Abs(s.helmert[0]), math.Abs(s.helmert[1]), math.Abs(s.helmert[2])) > 2
		}
		s.WGS84 = s.unit == 1 && d.Meridian == 0 && g.isModern() && !slices.ContainsFunc(g.shifts, far)
	} else if g.fromDegrees = d.projection(g.ellipsoid); g.fromDegrees == nil {
		return s
	}
	s.geodesy = g
	return s
}

// isModern reports whether the ellipsoid is that of the datums that satellites have measured.
func (e ellipsoid) isModern() bool { return e.a == 6378137 && math.Abs(e.e-wgs84().e) < 1e-6 }

func wgs84() ellipsoid { return flattened(6378137, 298.257223563) }

// datum returns the ellipsoid and the shifts, and fills in the meridian.
func (d *Definition) datum() *geodesy {
	g := &geodesy{ellipsoid: flattened(d.SemiMajor, d.InverseFlattening)}
	if line, found := lookUp("@" + squeeze(strings.TrimPrefix(d.Datum, "D_")) + "@"); found {
		fields := strings.Split(line, "|")
		if n := numbers(fields[1]); d.SemiMajor == 0 {
			g.ellipsoid = flattened(n[0], n[1])
			d.Meridian = n[2]
		}
		for _, field := range fields[2:] {
			n := numbers(field)
			g.shifts = append(g.shifts, shift{helmert(n[5:]), n[0], n[1], n[2], n[3], n[4]})
		}
	}
	if len(d.ToWGS84) > 0 {
		g.shifts = []shift{{west: -180, south: -90, east: 180, north: 90}}
		copy(g.shifts[0].helmert[:], d.ToWGS84)
	}
	return g
}

// projection returns nil if the method or one of its parameters is not known.
func (d *Definition) projection(e ellipsoid) chain {
	given := map[string]float64{}
	for _, name := range slices.Sorted(maps.Keys(d.Parameters)) {
		given[shortName(parameterNames, name)] = d.Parameters[name]
	}
	if _, unknown := given[""]; unknown || given["auxiliaryspheretype"] != 0 {
		return nil
	}
	angle := func(names ...string) float64 {
		for _, name := range names {
			if x, ok := given[name]; ok {
				return mul(x, degree)
			}
		}
		return 0
	}
	p := parameters{
		lat0:    angle("lat0"),
		lon0:    angle("lon0"),
		lat1:    angle("lat1", "lat0"),
		lat2:    angle("lat2", "lat1", "lat0"),
		k:       cmp.Or(given["k"], 1),
		x0:      given["x0"],
		y0:      given["y0"],
		azimuth: angle("azimuth"),
		skew:    angle("skew", "azimuth"),
	}
	projection := e.project(shortName(methodNames, d.Method), p)
	if projection == nil {
		return nil
	}
	centre := given["lon0"] + d.Meridian
	unit := cmp.Or(d.Unit, 1)
	c := append(chain{{
		func(lon, lat float64) (float64, float64) {
			return math.Remainder(lon-centre, 360) * degree, lat * degree
		},
		func(lon, lat float64) (float64, float64) { return centre + lon/degree, lat / degree },
	}}, projection...)
	switch {
	case d.axes == "southwest" || given["xscale"] == 1: // ESRI marks Krovak's axes with xscale
		c = append(c, step{swap, swap}, linear(-1, -1, 0, 0))
	case d.axes == "westsouth" || strings.HasSuffix(squeeze(d.Method), "southorientated"):
		c = append(c, linear(-1, -1, 0, 0))
	}
	return append(c, linear(1/unit, 1/unit, p.x0/unit, p.y0/unit))
}
