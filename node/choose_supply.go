package node

import "github.com/simnode/simnode/internal/sizing/choice"

// This file adapts a single-process run to the processors that other programs leave to it.

// readSupply takes a reading. free is Options.FreeProcessors.
func (c *localRun) readSupply(free func() (float64, bool)) {
	if free == nil || (c.workers == 1 && c.chooser == nil) {
		return
	}
	processors, known := free()
	if !known {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pacing.starved = choice.IsStarved(c.workers, processors)
	if c.chooser != nil {
		c.chooser.supply.Note(processors)
	}
}

// followSupply changes the number of workers if a period calls for that. It reports whether
// the run must change its regions for it.
func (c *localRun) followSupply(p choice.Period) bool {
	ch := c.chooser
	s := &ch.supply
	if s.Review(p) {
		ch.Workers = s.Allowed
		ch.MostRegions = s.Regions(ch.quiet.MostRegions)
		ch.SpeculativeRegions = s.Regions(ch.quiet.SpeculativeRegions)
		ch.MaySpeculate = ch.quiet.MaySpeculate && s.Allowed > 1
	}
	if !p.Movable || c.workers == min(s.Allowed, p.Regions) {
		return false
	}
	ch.wanted = min(p.Regions, ch.MostRegions)
	if p.Speculative {
		ch.wanted = min(p.Regions, ch.SpeculativeRegions)
	}
	ch.wantedFor = max(p.Events/p.Windows, 1)
	return true
}
