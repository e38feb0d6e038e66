// Package crs recognises the coordinate reference system that a file names, and converts its
// coordinates to those of a run.
package crs

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/asciigrid"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/textfile"
)

// Kind is what the coordinates of a system measure.
type Kind string

const (
	// Unnamed is the kind of a file that names no system.
	Unnamed Kind = ""
	Unknown Kind = "unknown"
	Degrees Kind = "degrees"
	// Metres are meant to be within 1 % of metres on the ground. A description does not name the
	// area for which that holds, so System.Into measures the stretch at a file's position.
	Metres Kind = "metres"
	// Stretched are map metres that can differ from metres on the ground by more than 1 %, as in
	// Web Mercator.
	Stretched Kind = "stretched"
	// Feet includes the rare yards, links, chains and kilometres.
	Feet Kind = "feet"
)

// System is a coordinate reference system.
type System struct {
	Name string
	Kind Kind
	// WGS84 is set for degrees on WGS 84, or on a datum within two metres of it.
	WGS84 bool
	// HeightUnit is the length in metres of the unit of heights. It is 0 if the system names no
	// such unit, or the metre.
	HeightUnit  float64
	webMercator bool
	// continental is set for a described projection of a kind that also serves whole continents.
	continental bool
	// cylinder is nil unless the projection is equidistant cylindrical.
	cylinder *cylinder
	// unit is in metres or degrees, and 0 if it is not known.
	unit float64
	// geodesy is nil if the system's place on the earth is not known.
	geodesy *geodesy
}

// codes has a line for each kind, with the ranges of its codes. testdata/systems.py writes it from
// PROJ's copy of the EPSG Dataset, which belongs to the International Association of Oil & Gas
// Producers.
//
//go:embed codes.txt
var codes string

var (
	codePattern = regexp.MustCompile(`\b\d{4,6}\b`)
	wgs84Name   = regexp.MustCompile(`(?i)(CRS:?8[34]h?|WGS ?84)$`)

	// The patterns below read WKT 1, as ESRI and GDAL write it, WKT 2, and the keys of ArcInfo.
	wktName     = regexp.MustCompile(`(?i)"([^"]*)"|^projection\s+(\w+)`)
	wktVertical = regexp.MustCompile(`(?is)VERT_?C(R?S)\s*\[.*|zunits\s+\w+`)
	wktFeet     = regexp.MustCompile(`(?i)units?\s*(\[\s*"[^"]*)?(foot|feet|yard|link|chain|(milli|centi|kilo)met)`)
	wktPlane    = regexp.MustCompile(`(?i)(?:PROJECTION|METHOD)\s*\[\s*"[^"]*|^projection\s+\w+`)
	wktDegrees  = regexp.MustCompile(`(?i)GEO[GD]CR?S|^projection\s+geographic`)
	wktModern   = regexp.MustCompile(`(?i)(WGS|GRS)[ _]?(19)?8[04]|NAD83|CGCS2000`)
	wktWeb      = regexp.MustCompile(`(?i)(web|pseudo)[ _-]mercator|auxiliary_sphere|\+b=6378137\b`)
	// wktAxes matches the axes of WKT 2, whose parameters may have other units.
	wktAxes = regexp.MustCompile(`(?s)\bCS\s*\[.*`)
	// wktRegional matches the projections that are made for a region, and fit the ground there.
	wktRegional = regexp.MustCompile(`(?i)transverse|gauss|utm|stateplane|oblique|hotine|skew|laborde|lambert$|albers|conic|stereographic|azimuthal|krovak|cassini|zealand|local|urban|igac`)
	// wktContinental matches those regional projections that also serve whole continents.
	wktContinental = regexp.MustCompile(`(?i)lambert|albers|conic|stereographic|azimuthal`)
	wktHeightUnit  = regexp.MustCompile(`(?is)VERT_?CR?S.*UNIT\s*\[\s*"[^"]*"\s*,\s*([\d.e+-]+)`)
	// wktFitted matches a cylinder that is made to fit the ground at a latitude other than 0.
	wktFitted = regexp.MustCompile(`(?is)(mercator|equidistant.cylindrical|equirectangular).*standard.parallel[^,]*,\s*-?[0.]*[1-9]`)
)

// Coded returns the system of a code of EPSG or ESRI.
func Coded(code int) System { return coded(fmt.Sprint("EPSG:", code)) }

// coded returns the system for a name that contains a code. For a compound system, it uses the
// first code.
func coded(name string) System {
	s := System{Name: name, Kind: Unknown}
	code, _ := strconv.Atoi(codePattern.FindString(name))
	switch {
	case name == "":
		return System{}
	case wgs84Name.MatchString(name) || slices.Contains([]int{4326, 4979, 4258, 4269}, code):
		return System{Name: name, Kind: Degrees, WGS84: true, geodesy: &geodesy{ellipsoid: wgs84()}}
	}
	s.webMercator = slices.Contains([]int{3857, 3785, 900913, 102100, 102113}, code)
	for line := range strings.Lines(codes) {
		kind, ranges, _ := strings.Cut(line, " ")
		for r := range strings.FieldsSeq(ranges) {
			from, to, _ := strings.Cut(r, "-")
			first, _ := strconv.Atoi(from)
			if last, _ := strconv.Atoi(to); first <= code && code <= max(first, last) {
				s.Kind = Kind(kind)
			}
		}
	}
	if d, ok := definitionOf(code); ok || s.webMercator {
		if s.Kind == Unknown { // PROJ could not tell the stretch.
			s.Kind = Stretched
		}
		return s.defined(d)
	}
	return s
}

// Parse returns the system of a name such as EPSG:3857, which may be a URN or an address, or the
// system that the content of a .prj file describes.
func Parse(prj []byte) System {
	// Only ASCII describes a system. Other letters, in whatever encoding, are part of its title.
	prj = bytes.ReplaceAll(prj[:min(len(prj), MaxDescription)], []byte{0}, nil)
	prj, _ = textfile.Decode(bytes.ToValidUTF8(prj, nil)) // What is not text names no system.
	name := wktName.FindStringSubmatch(string(prj))
	if name == nil {
		return coded(strings.TrimSpace(string(prj)))
	}
	text := wktVertical.ReplaceAllString(string(prj), "")
	s := System{
		Name:        name[1] + name[2],
		Kind:        Unknown,
		HeightUnit:  heightUnit(prj),
		continental: wktContinental.MatchString(wktPlane.FindString(text)),
		webMercator: wktWeb.MatchString(text),
	}
	switch projection := wktPlane.FindString(text); {
	case wktDegrees.MatchString(projection), projection == "" && wktDegrees.MatchString(text):
		s.Kind = Degrees
		s.WGS84 = wktModern.MatchString(text)
	case wktFeet.MatchString(cmp.Or(wktAxes.FindString(text), text)):
		s.Kind = Feet
	case wktRegional.MatchString(projection), wktFitted.MatchString(text):
		s.Kind = Metres
	case projection != "":
		s.Kind = Stretched
	}
	d, ok := readWKT(string(prj))
	kindsAgree := (s.Kind == Degrees) == (d.Method == "")
	if ok && s.Kind != Unknown && kindsAgree {
		if s.Kind != Degrees && math.Abs(d.Unit-1) > MaxStretch {
			s.Kind = Feet
		}
		return s.defined(d)
	}
	return s
}

// Foot is the international foot in metres.
const Foot = 0.3048

// heightUnit returns System.HeightUnit for a .prj file.
func heightUnit(prj []byte) float64 {
	vertical := wktVertical.Find(prj)
	if unit := wktHeightUnit.FindSubmatch(vertical); unit != nil {
		metres, err := strconv.ParseFloat(string(unit[1]), 64)
		if err == nil && metres > 0 && metres != 1 {
			return metres
		}
	}
	if wktFeet.Match(vertical) { // ArcInfo's files give no factor, and know only feet.
		return Foot
	}
	return 0
}

// Beside returns the names that the .prj file of a grid may have.
func Beside(grid string) []string {
	if strings.EqualFold(path.Ext(grid), ".gz") {
		grid = grid[:len(grid)-len(".gz")]
	}
	stem := strings.TrimSuffix(grid, path.Ext(grid))
	return []string{stem + ".prj", stem + ".PRJ"}
}

// FitsDegrees reports whether the centres of a grid's cells can be longitudes and latitudes.
func FitsDegrees(x, y asciigrid.Axis) bool {
	const rounding = 1e-3
	width := fp.Unfused(float64(x.Cells-1) * x.Side)
	north := y.Centre + fp.Unfused(float64(y.Cells-1)*y.Side)
	return math.Abs(x.Centre) <= 360 && width <= 360+rounding && y.Centre >= -90-rounding &&
		north <= 90+rounding
}

// GridAsMetres is asMetres for a grid. Without a known system, small cells at small coordinates
// are a sign of degrees.
func (s System) GridAsMetres(x, y asciigrid.Axis, format Format) *flaw.Flaw {
	if (s.Kind == Unnamed || s.Kind == Unknown) && FitsDegrees(x, y) && x.Side < 0.1 {
		s = System{Kind: Degrees}
	}
	middle := func(a asciigrid.Axis) float64 { return a.Edge + fp.Unfused(float64(a.Cells)*a.Side/2) }
	return s.asMetres(middle(x), middle(y), format)
}

// Format is the format of a file, which decides how it is converted.
type Format int

const (
	Features Format = iota
	Terrain
	// Raster is a grid that must have no holes, so that it has to stay a rectangle.
	Raster
)

// Convert returns advice that tells the user to convert the file with the given GDAL options.
func (f Format) Convert(options string) string {
	if f == Features {
		return "convert it, for example with: ogr2ogr " + options + " out.geojson FILE"
	}
	return "convert it, for example with: gdalwarp " + options + " -r bilinear -dstnodata -9999 FILE out.tif"
}

// asMetres says why coordinates near x, y are not metres on the ground, or returns nil.
func (s System) asMetres(x, y float64, format Format) *flaw.Flaw {
	const radius = 6378137
	name := flaw.Quote(s.Name)
	help := format.Convert("-t_srs EPSG:326NN") +
		", with the UTM zone for NN, and 327NN south of the equator"
	switch {
	case s.Kind == Degrees && s.Name == "":
		return flaw.New(format.Convert("-s_srs EPSG:4326 "+format.target(x, y)),
			"the coordinates look like degrees, but are read as metres").Refusing()
	case s.Kind == Degrees:
		return flaw.New(format.Convert(format.target(x, y)),
			"the coordinates are in degrees (%s), but are read as metres", name).Refusing()
	case s.webMercator:
		lat := fp.Unfused(2*fp.Atan2(fp.Exp(y/radius), 1)) - math.Pi/2
		return flaw.New(format.Convert(format.target(x/radius/degree, lat/degree)),
			"the coordinates are in Web Mercator (%s), whose unit is %.3f m on the ground here, "+
				"but are read as metres",
			name, fp.Cos(lat))
	case s.Kind == Feet:
		return flaw.New(help,
			"the coordinates are in feet or a similar unit (%s), but are read as metres", name)
	case s.Kind == Stretched, s.Kind == Metres && s.cylinder.stretch(y) > MaxStretch:
		return flaw.New(help,
			"the coordinate system %s distorts lengths by more than 1 %% in places, "+
				"but its coordinates are read as metres on the ground",
			name)
	case s.Kind == Metres && s.continental && s.geodesy == nil:
		return flaw.New("if the map covers more than a small country, "+help,
			"the projection of the coordinate system %s is unknown and may distort lengths, "+
				"but its coordinates are read as metres on the ground",
			name)
	case s.Kind == Unknown:
		return flaw.New("if they are something else, "+help,
			"the coordinate system %s is unknown, and its coordinates are read as metres on the ground", name)
	}
	return nil
}

// target returns the option of GDAL that selects a system with true metres at a place.
func (f Format) target(lon, lat float64) string {
	lon = math.Remainder(lon, 360)
	if f == Raster {
		return fmt.Sprintf(`-t_srs "+proj=eqc +lat_ts=%.2f +lon_0=%.2f +datum=WGS84"`, lat, lon)
	}
	code, _ := utmZone(lon, lat)
	return fmt.Sprint("-t_srs EPSG:", code)
}

// AsHeights says why the values of a grid are not heights in metres, or returns nil.
func (s System) AsHeights() *flaw.Flaw {
	if s.HeightUnit == 0 {
		return nil
	}
	help := fmt.Sprintf("convert them, for example with: gdal_translate -ot Float32 -scale 0 1 0 %.4g -of "+
		"AAIGrid FILE out.asc, and remove the vertical system from out.prj", s.HeightUnit)
	return flaw.New(help,
		"the .prj file gives heights in feet or a similar unit, but they are read as metres")
}
