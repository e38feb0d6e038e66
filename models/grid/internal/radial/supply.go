package radial

func (c Control) stateOf(section int) disturbance {
	if d, found := c.Disturbed.bySection[section]; found {
		return d
	}
	return disturbance{Feed: int32(c.sections[section].up)}
}

// block changes the number of faults that block a dark section.
func (c Control) block(section int, change int32) {
	d := c.stateOf(section)
	d.Blocks += change
	c.Disturbed.set(section, d)
}

// fedBy returns the section whose feed is a link, or none.
func (c Control) fedBy(id int) int {
	for _, end := range []int{c.links[id].lower, c.links[id].upper} {
		if int(c.stateOf(end).Feed) == id {
			return end
		}
	}
	return none
}

// darken interrupts a section and all that it feeds, and returns those sections.
func (c Control) darken(first int, cause Fault) []int {
	queue := []int{first}
	for i := 0; i < len(queue); i++ {
		here := queue[i]
		feed := c.stateOf(here).Feed
		c.Disturbed.set(here, disturbance{Dark: true, Feed: feed, Since: cause.Start, Luck: cause.Luck})
		c.Listener.Interrupted(c.sections[here].buses, cause.Start)
		for _, id := range c.sections[here].links {
			next := c.links[id].across(here)
			if d := c.stateOf(next); !d.Dark && int(d.Feed) == id {
				queue = append(queue, next)
			}
		}
	}
	return queue
}

// restore supplies all that can be reached through some sections, in the normal way if possible.
func (c Control) restore(sections []int) {
	var normal []int
	for _, section := range sections {
		normal = c.returnToNormal(section, normal)
	}
	for _, section := range normal {
		c.spread(section)
	}
	for _, section := range sections {
		if !c.stateOf(section).Dark {
			continue
		}
		for _, id := range c.sections[section].links {
			if c.canFeed(id, section) {
				c.feed(id, section)
				c.spread(section)
			}
		}
	}
}

// returnToNormal gives a section and those downstream their normal supply, as far as they are free.
// It appends the sections that it has changed.
func (c Control) returnToNormal(first int, changed []int) []int {
	queue := []int{first}
	for i := 0; i < len(queue); i++ {
		here := queue[i]
		if !c.Disturbed.has(here) || c.stateOf(here).Blocks > 0 || c.Disturbed.has(c.parent(here)) {
			continue
		}
		c.feed(c.sections[here].up, here)
		delete(c.Disturbed.bySection, here)
		changed = append(changed, here)
		for _, id := range c.sections[here].links {
			if l := c.links[id]; l.device != Tie && l.upper == here {
				queue = append(queue, l.lower)
			}
		}
	}
	return changed
}

// spread passes the supply of a section on to all dark sections that can take it.
func (c Control) spread(first int) {
	queue := []int{first}
	// Ties wait until the closed lines have been followed, so that none closes without need.
	type offer struct{ link, section int }
	var ties []offer
	try := func(o offer) {
		if c.canFeed(o.link, o.section) {
			c.feed(o.link, o.section)
			queue = append(queue, o.section)
		}
	}
	for len(queue) > 0 || len(ties) > 0 {
		if len(queue) == 0 {
			try(ties[0])
			ties = ties[1:]
			continue
		}
		here := queue[0]
		queue = queue[1:]
		for _, id := range c.sections[here].links {
			o := offer{id, c.links[id].across(here)}
			if c.links[id].device == Tie {
				ties = append(ties, o)
			} else {
				try(o)
			}
		}
	}
}

// canFeed reports whether a section is dark, and a link can end that now.
func (c Control) canFeed(id, section int) bool {
	l := c.links[id]
	d := c.stateOf(section)
	switch {
	case !d.Dark || d.Blocks > 0 || c.stateOf(l.across(section)).Dark || c.BrokenTies.has(id):
		return false
	case l.device != Tie || int(d.Feed) == id:
		return true
	}
	return d.Since.Add(c.lines[l.line].Switching) <= c.Now && c.works(l, d.Luck)
}

// feed supplies a section through a link. A change of the link interrupts nobody.
func (c Control) feed(id, section int) {
	was := c.stateOf(section)
	if old := int(was.Feed); old != id {
		if old != none && c.links[old].device == Tie {
			c.Listener.Opened(c.links[old].line, Tie)
		}
		if c.links[id].device == Tie {
			c.Listener.Closed(c.links[id].line, Tie)
		}
	}
	c.Disturbed.set(section, disturbance{Feed: int32(id)})
	if was.Dark {
		c.Listener.Restored(c.sections[section].buses)
	}
}
