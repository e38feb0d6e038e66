package geodata

// OSMCorrection is an entry in a model's Corrections. Stored bundles hold the text, so it must not
// change.
const OSMCorrection = "areas, centres and versions in OpenStreetMap"

// NeedsOSMCorrection reports whether earlier programs found no place for a feature. Their stored
// runs have no entities there.
func NeedsOSMCorrection(f *Feature) bool { return f.fromOverpass }
