package server

import (
	"time"

	"github.com/simnode/simnode/internal/sizing/footprint"
)

// crowding tells whether the memory of this node could hold all parts of a job. Only the loop uses it.
type crowding struct {
	// growth measures this member's part.
	growth    *footprint.Guard
	readAt    time.Time
	isCrowded bool
}

// check reports whether parts like this one from all other members would leave too little memory for
// their restore and their garbage. It reads the memory at most once in a second.
func (c *crowding) check(members int, free func() uint64) bool {
	if members > 1 && time.Since(c.readAt) >= time.Second {
		others := c.growth.Grown() * uint64(members-1)
		c.readAt, c.isCrowded = time.Now(), others+others/3 > free()
	}
	return c.isCrowded
}
