package roads

// schedule holds the states through which links pass, where a scenario changes them for a time.
type schedule struct{}

// extraCost returns by how many milliseconds a link is dearer than the router assumes, for a
// vehicle that reaches its start at the given millisecond of an iteration. It is never negative.
func (s *schedule) extraCost(link int32, enter int64) int64 { return 0 }
