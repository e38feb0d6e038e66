package crs

import (
	"cmp"
	"regexp"
	"strconv"
)

var earlierVerticalUnit = regexp.MustCompile(
	`(?is)VERT_?CR?S.*UNIT\s*\[\s*"[^"]*"\s*,\s*([\d.]+)`)

// earlierHeightUnit is heightUnit before ruleset.MapUnits, which knew a few units by their names.
func earlierHeightUnit(prj []byte) (metres float64) {
	if !wktFeet.Match(wktVertical.Find(prj)) {
		return 0
	}
	if unit := earlierVerticalUnit.FindSubmatch(prj); unit != nil {
		metres, _ = strconv.ParseFloat(string(unit[1]), 64)
	}
	return cmp.Or(metres, Foot)
}
