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
	HeightUnit float64
	// NamesHeights is set if the system says what its heights are in, be it the metre.
	NamesHeights bool
	webMercator  bool
	// local is set for the system of a site or a drawing, which has no place on the earth.
	local bool
	// mayDistort is set for a described projection that may serve a continent or the world. Its
	// lengths can be trusted only once they have been measured.
	mayDistort bool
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
	wktWeb      = regexp.MustCompile(`(?i)(web|pseudo)[ _-]mercator|auxiliary_sphere|google|mapinfo.datum.157|\+b=6378137\b|"(3857|900913|102100)"`)
	wktLocal    = regexp.MustCompile(`(?i)^\s*(COMPD_CS[^,]*,\s*)?(LOCAL_CS|ENGCRS|ENGINEERINGCRS)\b`)
	// projString matches a projection in PROJ's own notation, whose numbers are no codes.
	projString      = regexp.MustCompile(`\+proj=(?:[^l]|l[^oa]|la[^t]|lo[^n])`)
	wktMercator     = regexp.MustCompile(`(?i)("|projection\s+|pseudo.)mercator`)
	wktNamesHeights = regexp.MustCompile(`(?i)VERT_?CR?S|zunits\s+(met|feet)`)
	arcInfoFeet     = regexp.MustCompile(`(?im)^units\s+feet`)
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
	case projString.MatchString(name):
		return s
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
	projection := wktPlane.FindString(text)
	isMercator := projection == "" || wktMercator.MatchString(projection)
	s := System{
		Name:         name[1] + name[2],
		Kind:         Unknown,
		HeightUnit:   heightUnit(prj),
		NamesHeights: wktNamesHeights.Match(prj),
		webMercator:  isMercator && wktWeb.MatchString(text),
	}
	if wktLocal.MatchString(text) {
		return s.ofSite(parseWKT(string(prj)).find("LOCAL_CS", "ENGCRS", "ENGINEERINGCRS"))
	}
	isRegional := wktRegional.MatchString(projection) || wktFitted.MatchString(text)
	s.mayDistort = !isRegional || wktContinental.MatchString(projection)
	switch {
	case wktDegrees.MatchString(projection), projection == "" && wktDegrees.MatchString(text):
		s.Kind = Degrees
		s.WGS84 = wktModern.MatchString(text)
		s.webMercator = false
	case wktFeet.MatchString(cmp.Or(wktAxes.FindString(text), text)):
		s.Kind = Feet
		if arcInfoFeet.MatchString(text) {
			s.unit = SurveyFoot
		}
	case isRegional:
		s.Kind = Metres
	case projection != "":
		s.Kind = Stretched
	}
	d, ok := readWKT(string(prj))
	kindsAgree := (s.Kind == Degrees) == (d.Method == "")
	if !ok || s.Kind == Unknown || !kindsAgree {
		return s
	}
	if s.Kind != Degrees && math.Abs(d.Unit-1) > MaxStretch {
		s.Kind = Feet
	}
	s = s.defined(d)
	// A program may have its own words for a system that its code names all the same.
	if byCode := Coded(d.code); s.geodesy == nil && byCode.geodesy != nil && math.Abs(byCode.unit/s.unit-1) < 1e-9 {
		s.geodesy = byCode.geodesy
	}
	return s
}

// ofSite completes s with the element of a local system, which may be nil.
func (s System) ofSite(site *element) System {
	unit := site.unit(1)
	switch isAngle := strings.HasPrefix(squeeze(site.find("UNIT", "ANGLEUNIT").word(0)), "deg"); {
	case s.webMercator: // GDAL keeps only the name of a system that it cannot look up.
		s.Kind = Stretched
		return s.defined(Definition{})
	case site == nil || isAngle || !(unit > 0 && unit < math.Inf(1)):
		return s
	}
	local := Local(s.Name, unit)
	local.HeightUnit, local.NamesHeights = s.HeightUnit, s.NamesHeights
	return local
}

// Local returns the system of a site, whose unit is a length on the ground, in metres.
func Local(name string, unit float64) System {
	s := System{Name: name, Kind: Metres, local: true, unit: unit}
	if unit != 1 {
		s.Kind = Feet
	}
	return s
}

// The international foot and the US survey foot, in metres.
const (
	Foot       = 0.3048
	SurveyFoot = 1200.0 / 3937
)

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

// DeclareMetres returns advice that tells the user to give a file a local system in metres.
func (f Format) DeclareMetres() string {
	const advice = `if they are metres on the ground, say so, for example with: `
	const option = `-a_srs 'LOCAL_CS["site",UNIT["metre",1]]'`
	if f == Features {
		return advice + "ogr2ogr " + option + " out.shp FILE"
	}
	return advice + "gdal_translate " + option + " FILE out.tif"
}

// ConvertDegrees returns advice for a file without a system whose middle is at a longitude and a
// latitude.
func (f Format) ConvertDegrees(lon, lat float64) string {
	return f.Convert("-s_srs EPSG:4326 " + f.target(lon, lat))
}

// asMetres is for a system that cannot be converted. It refuses the coordinates near x, y, unless
// they are known to be lengths on the ground.
func (s System) asMetres(x, y float64, format Format) *flaw.Flaw {
	name := flaw.Quote(s.Name)
	switch {
	case s.Kind == Degrees:
		return flaw.New(format.Convert(format.target(x, y)),
			"the coordinates are in degrees (%s), but are read as metres", name).Refusing()
	case s.Kind == Unknown, s.Kind == Feet && s.unit == 0:
		return flaw.New(format.Convert("-s_srs EPSG:CODE -t_srs EPSG:4326")+
			", with the code of the file's coordinate system; or, "+format.DeclareMetres(),
			"the coordinate system %s is unknown", name).Refusing()
	case s.Kind == Stretched, s.mayDistort, s.cylinder.stretch(y*s.unit) > MaxStretch:
		return flaw.New(format.Convert("-t_srs EPSG:4326")+"; or, "+format.DeclareMetres(),
			"the projection of the coordinate system %s cannot be converted, and may distort lengths",
			name).Refusing()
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
