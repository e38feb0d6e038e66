package radial

import "github.com/simnode/simnode/sim"

// Fault is a short circuit on a line.
type Fault struct {
	Line int
	// Start is when the protection acts. It is in the past for a fault with which a run begins.
	Start sim.Time
	// Repair is the time until the line works again. It is 0 for a transient fault, which vanishes
	// as soon as the line is dead.
	Repair sim.Duration
	// Luck is a random number that decides which devices fail.
	Luck uint64
}

// planner works out the steps of the response to a fault.
type planner struct {
	Control
	fault Fault
	// guard is the link that clears the fault.
	guard int
	// earliest is the time before which nothing is switched, because a recloser is still to try.
	earliest sim.Time
	// end is when the fault blocks nothing any more.
	end   sim.Time
	steps []step
}

// Clear interrupts the supply of a fault, and begins to isolate it.
func (c Control) Clear(f Fault) {
	p := planner{Control: c, fault: f, earliest: f.Start, end: f.Start.Add(f.Repair)}
	section := c.sectionOf[f.Line]
	tie, onTie := c.tieOf[f.Line]
	if onTie {
		section = c.fedBy(tie)
	}
	live := section != none && !c.stateOf(section).Dark
	switch {
	case f.Repair > 0:
		p.add(p.end, repairLine, f.Line)
	case !live:
		return
	}
	if section != none {
		p.guard = p.findGuard(section, live)
	}
	if live {
		p.trip()
	}
	isolated := p.end
	if onTie {
		isolated = min(p.end, p.switched(c.links[tie]))
		c.BrokenTies.add(tie)
		p.add(p.end, freeTieLink, tie)
		if isolated < p.end {
			p.add(isolated, openLink, tie)
		}
	}
	if section != none {
		p.blockAround(section, isolated)
	}
	c.begin(p.steps)
}

func (p *planner) add(at sim.Time, do action, on int) { p.steps = append(p.steps, step{at, do, on}) }

// findGuard returns the nearest link that clears the fault, on the way by which a section has
// supply or, if it has none, on the normal way. The link at the source always does.
func (p *planner) findGuard(section int, live bool) int {
	for {
		id := p.sections[section].up
		if live {
			id = int(p.stateOf(section).Feed)
		}
		l := p.links[id]
		section = l.across(section)
		if section == sourceSection || (l.device.clearsFaults() && p.works(l, p.fault.Luck)) {
			return id
		}
	}
}

// trip interrupts all that the guard feeds, and decides when the guard can close again.
func (p *planner) trip() {
	guard := p.links[p.guard]
	locksOut := false
	switch {
	case guard.device == Recloser:
		p.earliest = p.fault.Start.Add(p.lines[guard.line].DeadTime)
		if locksOut = p.end > p.earliest; locksOut {
			p.add(p.earliest, lockOutLine, guard.line)
		}
		p.end = max(p.end, p.earliest)
	case p.fault.Repair == 0:
		p.end = p.switched(guard)
	}
	for _, section := range p.darken(p.fedBy(p.guard), p.fault) {
		if locksOut {
			p.Listener.WillRetry(p.sections[section].buses, p.fault.Start, p.lines[guard.line].DeadTime)
		}
		for _, id := range p.sections[section].links {
			if l := p.links[id]; l.device == Tie {
				p.add(p.switched(l), retrySection, section)
			}
		}
	}
}

// switched returns the time by which a device can have been operated.
func (p *planner) switched(l link) sim.Time {
	if l.device == Switch && !p.works(l, p.fault.Luck) {
		return sim.Never
	}
	return max(p.earliest, p.fault.Start.Add(p.lines[l.line].Switching))
}

// blockAround blocks the fault's section until a given time, and each dark section that is joined
// to it until the first device between them has opened.
func (p *planner) blockAround(first int, until sim.Time) {
	released := map[int]sim.Time{first: until}
	queue := []int{first}
	for i := 0; i < len(queue); i++ {
		here := queue[i]
		until := released[here]
		p.block(here, 1)
		p.add(until, releaseSection, here)
		for _, id := range p.sections[here].links {
			l := p.links[id]
			next := l.across(here)
			_, seen := released[next]
			switch {
			case seen, l.device == Tie && p.fedBy(id) == none:
			case id == p.guard || p.Open.has(id) || !p.stateOf(next).Dark:
				p.keepOpen(id, p.fault.Start, until)
			default:
				released[next] = min(until, p.switched(l))
				queue = append(queue, next)
				// Nobody pulls the fuse of a lateral that has no other supply.
				if l.device == Switch || next == l.upper || p.sections[next].leadsToTie {
					p.keepOpen(id, released[next], until)
				}
			}
		}
	}
}

// keepOpen opens a link for a time. A tie closes again only when a section needs it.
func (p *planner) keepOpen(id int, from, until sim.Time) {
	if from >= until {
		return
	}
	p.add(from, openLink, id)
	if p.links[id].device != Tie {
		p.add(until, closeLink, id)
	}
}
