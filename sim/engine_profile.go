package sim

import "github.com/simnode/simnode/internal/base/profile"

// Timer returns the timer of the region that handles the event, or nil unless the run is profiled.
// Package platform uses it for parts and rules. c may be nil.
func (c *Context) Timer() *profile.Timer {
	if c == nil {
		return nil
	}
	return c.shared.engine.Timer()
}
