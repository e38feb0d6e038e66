package streets

import "github.com/simnode/simnode/internal/geo/geodata"

// Correction is the entry in a model's Corrections without which a run has Options.Earlier. Stored
// bundles hold the text, so it must not change.
const Correction = "road networks and their trips"

// OSMCorrection is the entry for the areas and points of OpenStreetMap.
const OSMCorrection = geodata.OSMCorrection
