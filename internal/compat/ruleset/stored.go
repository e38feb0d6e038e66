package ruleset

// OfStored returns the rule version of stored work that names one, or 0 if it names none, as up to
// release 5e4d374. isMarked is set if the data has a field that this release has added: the model
// of a sample, or the arithmetic of a sweep's row.
func OfStored(named Version, isMarked bool) Version {
	switch {
	case named != 0:
		return named
	case isMarked:
		return RoadNetworks
	}
	return Original
}
