// Package duty says how a large job makes room for coordinating and recording it. Both take time in
// proportion to the number of members, and all members wait for the nodes that do them.
//
// In a large job, the leader is member 0, which also starts as the recorder, and region 0 of the
// first map is smaller than the others. Load balancing then follows the time that the duties take.
package duty

import "time"

// Time is the wall time that a node has spent on coordinating and recording.
type Time time.Duration

// Share is a part of the work of one region.
type Share float64

// OfMessages returns the time for sending or receiving messages, and for acting on them.
func OfMessages(n uint64) Time { return Time(n) * Time(20*time.Microsecond) }

const (
	// largeFrom is the number of members from which a job is large.
	largeFrom = 8
	// sparedForEach is the share that region 0 is spared for each member. That adds as much to each
	// other region, so a job loses at most this fraction of its speed if the duties are light.
	sparedForEach = 1.0 / 64
	// mostSpared leaves the region some entities, and so a place among the others.
	mostSpared = 15.0 / 16
)

// Rule says which jobs are large. The zero value is that of a real cluster.
type Rule struct {
	// Phantoms is added to the number of members, so that tests need few nodes.
	Phantoms int
}

// IsLarge reports whether a job with so many members makes room for the duties.
func (r Rule) IsLarge(members int) bool {
	return members > 1 && members+r.Phantoms >= largeFrom
}

// Spared returns the share of its work that region 0 of the first map leaves to the others.
func (r Rule) Spared(members int) Share {
	if !r.IsLarge(members) {
		return 0
	}
	return Share(min(float64(members+r.Phantoms)*sparedForEach, mostSpared))
}
