package control

import "time"

// clock is time as a machine lives it. A stretch in which the machine was not stepped (the process was
// stopped, the computer slept) counts for no more than most, and a clock that is set back for nothing: a
// machine that wakes up must not take everybody for silent before it has looked at what they sent.
type clock struct {
	most  time.Duration
	seen  time.Duration
	now   time.Duration
	begun bool
}

func (c *clock) step(now time.Duration) {
	if c.begun {
		c.now += min(max(now-c.seen, 0), c.most)
	}
	c.seen, c.begun = now, true
}
