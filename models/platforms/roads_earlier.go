package platforms

import (
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/platform"
)

// hasEarlierRoads reports whether the run was started by a program that numbered links and trips
// by earlier rules. Such a run keeps those rules, because its stored states hold the numbers.
func hasEarlierRoads(slot *platform.Slot) bool { return !slot.World().Corrected(streets.Correction) }
