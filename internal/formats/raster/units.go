package raster

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/formats/crs"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/raster/internal/geotiff"
)

// millimetre is in metres.
const millimetre = 0.001

// length is a unit of length.
type length struct {
	metres float64
	// code is that of EPSG, or 0.
	code float64
	// names are in lower case.
	names string
}

func lengths() []length {
	return []length{
		{1, 9001, "m metre metres meter meters"},
		{0.1, 0, "dm decimetre decimetres decimeter decimeters"},
		{0.01, 1033, "cm centimetre centimetres centimeter centimeters"},
		{millimetre, 1025, "mm millimetre millimetres millimeter millimeters"},
		{1000, 9036, "km kilometre kilometres kilometer kilometers"},
		{0.0254, 0, "in inch inches"},
		{crs.Foot, 9002, "ft foot feet"},
		{crs.SurveyFoot, 9003, ""},
		{0.3047972654, 9005, ""}, // Clarke's foot
		{0.3048007491, 9095, ""}, // the British foot of 1936
		{0.9144, 9096, "yd yard yards"},
		{1.8288, 9014, "fathom fathoms"},
	}
}

// lengthOf returns the metres in the unit of an EPSG code, or 0.
func lengthOf(code float64) float64 {
	for _, l := range lengths() {
		if code != 0 && l.code == code {
			return l.metres
		}
	}
	return 0
}

var (
	// surveyFeet matches the spellings of the US survey foot.
	surveyFeet = regexp.MustCompile(`(u\.?s|survey).*(foot|feet)|(foot|feet).*us|^us.?ft$|^ft.?us$`)
	// qualifier matches the words beside a unit that do not change its length.
	qualifier = regexp.MustCompile(
		`international|intl|above.*level|a\.?s\.?l\.?$|a?msl$|[\s_()]`)
)

// lengthCalled returns the metres in a unit such as "cm", "Foot_US" or "metres above sea level".
// It returns 0 for any other text.
func lengthCalled(unit string) float64 {
	unit = strings.ToLower(unit)
	if surveyFeet.MatchString(unit) {
		return crs.SurveyFoot
	}
	unit = qualifier.ReplaceAllString(unit, "")
	for _, l := range lengths() {
		if slices.Contains(strings.Fields(l.names), unit) {
			return l.metres
		}
	}
	return 0
}

// heightsOf returns the length in metres of the unit of an image's values, or 0 if the image names
// no unit. If the unit is not a known length, heightsOf returns its name instead.
func heightsOf(m *geotiff.Image) (metres float64, unknown string) {
	unitCode, system := m.Keys[keyVerticalUnit], m.Keys[keyVertical]
	switch {
	case m.Unit != "":
		metres, unknown = lengthCalled(m.Unit), m.Unit
	case unitCode != 0:
		metres, unknown = lengthOf(unitCode), fmt.Sprint("EPSG:", unitCode)
	// These are all of EPSG's vertical systems that are not in metres.
	case slices.Contains([]float64{5614, 5754, 6130, 6131, 6132, 8050, 8051, 8228, 8897}, system):
		metres = crs.Foot
	case slices.Contains([]float64{5702, 6358, 6359, 6360, 8052, 8053, 10919}, system):
		metres = crs.SurveyFoot
	case system != 0:
		metres = 1
	}
	if metres != 0 {
		return metres, ""
	}
	return 0, unknown
}

// doubtUnit returns a warning about the unit of the values, or nil. The values of a field may be
// something other than heights, such as temperatures, or rain in millimetres.
func (r *Reader) doubtUnit(format crs.Format) *flaw.Flaw {
	const fillIn = ", and replace " + units.Blank + " by the unit that the heights are in: m, ft, cm"
	switch {
	case r.unknownUnit == units.Blank:
		f := flaw.New("run gdal_edit -units "+units.Blank+" FILE again"+fillIn, "the values still have a blank for the unit")
		f.Refuses = true
		return f
	case r.System.Kind == crs.Feet && r.metres == 0 && r.unknownUnit == "" && !r.System.NamesHeights:
		return flaw.New("if they are heights, specify their unit, for example with: "+
			"gdal_translate FILE out.tif && gdal_edit -units "+units.Blank+" out.tif"+fillIn,
			"the coordinates are in feet, but the values have no unit, and are used as they are")
	case format == crs.Terrain && r.unknownUnit != "":
		return flaw.New("specify a unit of length, for example with: gdal_edit -units "+units.Blank+" FILE"+fillIn,
			"the height unit %s is unknown, so metres are assumed",
			flaw.Quote(r.unknownUnit))
	case format == crs.Raster && r.metres == millimetre:
		return flaw.New(`to keep the numbers, remove the unit, for example with: gdal_edit -units "" FILE`,
			"the values are converted from millimetres to metres")
	}
	return nil
}
