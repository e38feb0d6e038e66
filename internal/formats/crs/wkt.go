package crs

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// MaxDescription is the size in bytes of the largest .prj file.
const MaxDescription = 1 << 16

// element is a keyword of WKT with the content of its brackets.
type element struct {
	keyword string
	// words are the texts and numbers.
	words    []string
	children []*element
}

var wktToken = regexp.MustCompile(`"(?:[^"]|"")*"|\w+\s*[\[(]|[\])]|[^\s,"\[\]()]+`)

// parseWKT returns a root whose children are the text's elements, or nil if brackets do not match.
func parseWKT(text string) *element {
	const maxDepth = 16
	open := []*element{{}}
	for _, token := range wktToken.FindAllString(text, -1) {
		switch top, last := open[len(open)-1], token[len(token)-1]; {
		case last == '[' || last == '(':
			child := &element{keyword: strings.ToUpper(strings.TrimSpace(token[:len(token)-1]))}
			top.children = append(top.children, child)
			open = append(open, child)
		case last == ']' || last == ')':
			open = open[:len(open)-1]
		default:
			top.words = append(top.words, strings.Trim(token, `"`))
		}
		if len(open) == 0 || len(open) > maxDepth {
			return nil
		}
	}
	if len(open) > 1 {
		return nil
	}
	return open[0]
}

// all returns the children that have any of the given keywords. As in the other methods, e may be
// nil.
func (e *element) all(keywords ...string) []*element {
	if e == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.children), func(c *element) bool {
		return !slices.Contains(keywords, c.keyword)
	})
}

// find returns the first element within e, at any depth, that has any of the given keywords. It
// returns nil if there is no such element.
func (e *element) find(keywords ...string) *element {
	if e == nil || slices.Contains(keywords, e.keyword) {
		return e
	}
	for _, c := range e.children {
		if found := c.find(keywords...); found != nil {
			return found
		}
	}
	return nil
}

func (e *element) word(i int) string {
	if e == nil || i >= len(e.words) {
		return ""
	}
	return e.words[i]
}

// number returns 0 if the word is missing, and NaN if it is no number.
func (e *element) number(i int) float64 {
	x, err := strconv.ParseFloat(cmp.Or(e.word(i), "0"), 64)
	if err != nil {
		return math.NaN()
	}
	return x
}

// unit returns the unit of e or of its axes, in metres or radians, or else a default.
func (e *element) unit(otherwise float64) float64 {
	for _, holder := range append([]*element{e}, e.all("AXIS")...) {
		if units := holder.all("UNIT", "LENGTHUNIT", "ANGLEUNIT", "SCALEUNIT"); len(units) > 0 {
			return units[0].number(1)
		}
	}
	return otherwise
}

// inDegrees converts the size of an angular unit from radians to degrees. A size close to one
// degree becomes exactly 1, because files round the size of a degree.
func inDegrees(radians float64) float64 {
	if math.Abs(radians/degree-1) < 1e-3 {
		return 1
	}
	return radians / degree
}

// readWKT reads WKT 1 as ESRI and GDAL write it, and WKT 2.
func readWKT(text string) (d Definition, ok bool) {
	root := parseWKT(text)
	system := root.find("PROJCS", "PROJCRS", "PROJECTEDCRS", "GEOGCS", "GEOGCRS", "GEODCRS",
		"GEOGRAPHICCRS", "GEODETICCRS")
	if system == nil || root.find("DERIVINGCONVERSION") != nil {
		return d, false
	}
	shape := system.find("SPHEROID", "ELLIPSOID")
	meridian := system.find("PRIMEM")
	angular := cmp.Or(system.find("GEOGCS"), system.find("BASEGEOGCRS", "BASEGEODCRS"), system).unit(degree)
	d = Definition{
		Datum:             system.find("DATUM", "ENSEMBLE").word(0),
		SemiMajor:         shape.number(1) * shape.unit(1),
		InverseFlattening: shape.number(2),
		Meridian:          mul(meridian.number(1), inDegrees(meridian.unit(degree))),
		ToWGS84:           readShift(root),
		Unit:              inDegrees(angular),
	}
	// GDAL and ESRI give the meridian of Paris in degrees, and GeoTools in the system's grads.
	const parisInGrads = 2.5969213
	if math.Abs(d.Meridian-parisInGrads) < 1e-6 {
		d.Meridian = mul(d.Meridian, 0.9)
	}
	if !strings.HasPrefix(system.keyword, "PROJ") {
		return d, true
	}
	d.Method = cmp.Or(system.find("PROJECTION", "METHOD").word(0), "?")
	d.Unit = system.unit(1)
	d.Parameters = map[string]float64{}
	for _, p := range cmp.Or(system.find("CONVERSION"), system).all("PARAMETER") {
		unit := inDegrees(p.unit(angular))
		switch shortName(parameterNames, p.word(0)) {
		case "x0", "y0":
			unit = p.unit(d.Unit)
		case "k", "xscale", "semimajor", "semiminor":
			unit = p.unit(1)
		}
		d.Parameters[p.word(0)] = p.number(1) * unit
	}
	for _, axis := range system.all("AXIS") {
		d.axes += strings.ToLower(axis.word(1))
	}
	// WKT 1 may omit unusual axes, and names a method without its variant. The system's code
	// identifies both the axes and the variant.
	d.code = codeOf(system)
	if own, ok := definitionOf(d.code); ok {
		d.axes = cmp.Or(d.axes, own.axes)
		if own.Method == "?" || own.Method == "laeasphere" {
			d.Method = own.Method
		}
	}
	return d, true
}

// codeOf returns the code of a projected system in WKT 1, or 0. ESRI's form has no codes, so the
// systems that it cannot describe in full are known by their names.
func codeOf(system *element) int {
	if authority := system.all("AUTHORITY"); len(authority) > 0 {
		code, _ := strconv.Atoi(authority[0].word(1))
		return code
	}
	return map[string]int{
		"gusterberggridferro":           8044,
		"ststephengridferro":            8045,
		"nad27usnationalatlasequalarea": 9311,
	}[squeeze(system.word(0))]
}

// readShift returns the shift to WGS 84 that a description includes, if any.
func readShift(root *element) (shift []float64) {
	if given := root.find("TOWGS84"); given != nil {
		for i := range given.words {
			shift = append(shift, given.number(i))
		}
	}
	bound := root.find("ABRIDGEDTRANSFORMATION")
	method := squeeze(bound.find("METHOD").word(0))
	if strings.HasPrefix(method, "positionvector") ||
		strings.HasPrefix(method, "geocentrictranslations") {
		for _, p := range bound.all("PARAMETER") {
			shift = append(shift, p.number(1))
		}
		if len(shift) == 7 {
			shift[6] = (shift[6] - 1) * 1e6
		}
	}
	return shift
}
