package team

import "time"

// halfLife is the time after which an owner's use counts half.
const halfLife = 24 * time.Hour

// Usage holds how much each owner has recently used the nodes.
type Usage struct {
	// Owners holds the use in node-milliseconds. It lacks the owners who have none.
	Owners map[string]int64 `json:"owners,omitempty"`
	// Period numbers the half-life in which the last use was added.
	Period int64 `json:"period,omitempty"`
}

// With returns the usage after a further use at a wall time, in Unix milliseconds. A wrong clock
// makes all owners' use fade too early, and does no other harm.
func (u Usage) With(owner string, nodeMillis, at int64) Usage {
	next := Usage{Owners: map[string]int64{}, Period: at / halfLife.Milliseconds()}
	halvings := max(next.Period-u.Period, 0)
	for name, use := range u.Owners {
		if faded := use >> halvings; faded > 0 {
			next.Owners[name] = faded
		}
	}
	next.Owners[owner] += nodeMillis
	return next
}
