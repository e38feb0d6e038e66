package forecast

// Population is what exists at the end of a period.
type Population struct {
	// Agents counts the agents that entities hold, and Holders the entities of their kinds.
	Agents, Holders int
	// StateKilobytes is the mean size of a state with its slices, in whole kilobytes.
	StateKilobytes int
}

// Growing describes a quantity that was still growing when a sample ended.
type Growing struct {
	// What is "agents", "entities" or "kilobytes of state".
	What string
	// From is the number in the middle period, and To that in the last.
	From, To int
}

// StillGrowing returns the first quantity that has grown by over a tenth in the second half of the
// periods, and also in their last quarter. It ignores changes so small that they may be chance.
func (s *Sample) StillGrowing() (Growing, bool) {
	const leastChange = 100
	last := len(s.Periods) - 1
	for _, q := range []struct {
		what string
		of   func(*Period) int
	}{
		{"agents", func(p *Period) int { return p.Agents }},
		{"entities", func(p *Period) int { return p.Entities }},
		{"kilobytes of state", func(p *Period) int { return p.StateKilobytes * p.Entities }},
	} {
		g := Growing{q.what, q.of(&s.Periods[last/2]), q.of(&s.Periods[last])}
		if g.To > g.From+max(g.From/10, leastChange) && g.To > q.of(&s.Periods[3*last/4]) {
			return g, true
		}
	}
	return Growing{}, false
}

// Unstarted is the error of a sample that has met a limit before its first instant had ended.
type Unstarted struct {
	// Reason names the limit.
	Reason error
	// InStart is set if the handlers of OnStart were still running.
	InStart bool
	// Share is the share of these handlers that had begun, among those of the kind that ran last.
	// It is 1 if that is unknown.
	Share float64
	// Spawned is the number of entities that had been added.
	Spawned int
}

func (u *Unstarted) Error() string { return u.Reason.Error() }

func (u *Unstarted) Unwrap() error { return u.Reason }
