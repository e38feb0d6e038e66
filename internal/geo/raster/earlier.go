package raster

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/geo/crs"
	"github.com/simnode/simnode/internal/geo/raster/internal/geotiff"
)

// This file holds the rules before ruleset.MapUnits. Stored runs depend on them.

func earlierLengthOf(code float64) float64 {
	if slices.Contains([]float64{9001, 9002, 9003, 9036, 1033, 1025}, code) {
		return lengthOf(code)
	}
	return 0
}

func earlierHeightsOf(m *geotiff.Image) float64 {
	unit := strings.ToLower(m.Unit)
	namesFeet := strings.Contains(unit, "foot") || strings.Contains(unit, "feet")
	switch {
	case namesFeet && strings.Contains(unit, "us"), unit == "us-ft", unit == "ftus":
		return surveyFoot
	case unit != "":
		return map[string]float64{
			"m": 1, "metre": 1, "meter": 1, "metres": 1, "meters": 1,
			"ft": crs.Foot, "foot": crs.Foot, "feet": crs.Foot, "cm": 0.01,
		}[unit]
	case m.Keys[keyVerticalUnit] != 0:
		return earlierLengthOf(m.Keys[keyVerticalUnit])
	}
	metres, _ := heightsOf(m)
	return metres
}

func earlierMeridianOf(k map[int]float64) float64 {
	if code := k[keyGeographic]; code != 0 && code != userDefined {
		return 0
	}
	return k[keyMeridian]
}
