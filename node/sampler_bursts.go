package node

import "github.com/simnode/simnode/sim"

// When a fleet starts, all of it has an event in one instant, and perhaps in the next few
// lookaheads. Such a burst says nothing about the rest of the run. But a model whose entities all
// tick together consists of such instants. The difference is whether they recur.

const (
	// crowdProbes is the number of probes of one type from which an instant is crowded with it.
	crowdProbes = 16
	// Crowds of one type recur if there are recurringCrowds of them, or if they are more than
	// burstLookaheads apart.
	recurringCrowds, burstLookaheads = 3, 8
)

// crowds finds the instants that are crowded with one type of event.
type crowds struct {
	// probes counts those of the instant now.
	now    sim.Time
	probes int
	// count is the number of crowded instants, from first to last.
	count       int
	first, last sim.Time
	// inPeriod counts their probes by the index of the period.
	inPeriod map[int]int
}

func (c *crowds) note(now sim.Time, period int) {
	if now != c.now {
		c.now, c.probes = now, 0
	}
	switch c.probes++; {
	case c.probes > crowdProbes:
		c.inPeriod[period]++
	case c.probes == crowdProbes:
		if c.count == 0 {
			c.first, c.inPeriod = now, map[int]int{}
		}
		c.count, c.last = c.count+1, now
		c.inPeriod[period] += crowdProbes
	}
}

// markBursts sets forecast.Period.IsBurst by all probes so far. A model with steps has none, since
// its phases are known to recur.
func (s *Sampler) markBursts() {
	if s.prog.Steps.Every > 0 {
		return
	}
	probes := make([]int, len(s.sample.Periods))
	for _, h := range s.habits {
		c := &h.crowds
		if c.count >= recurringCrowds || c.last.Sub(c.first) > s.prog.Limits.Lookahead.Mul(burstLookaheads) {
			continue
		}
		for i := range probes {
			probes[i] += c.inPeriod[i]
		}
	}
	for i := range probes {
		p := &s.sample.Periods[i]
		p.IsBurst = 2*probes[i] > p.Probes
	}
}
