package view

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// maxLinks is how many events a search for causes remembers, in 14 MB. A cause that lies further
// back takes another scan.
const maxLinks = 1 << 18

// link is what connects an event with its cause and its consequences.
type link struct {
	at     position
	stamp  node.Stamp
	entity sim.EntityID
	// first is the first serial that the handler gave out. It exceeds last if there was none.
	first, last uint64
}

func linkOf(e *visit) link {
	return link{e.at, node.StampOf(e.Message), e.Entity, e.serial + 1, e.Serial()}
}

// made reports whether the event is the cause of the one with a stamp.
func (l *link) made(s node.Stamp) bool {
	if s.Serial != 0 {
		return l.entity == s.Sender && l.first <= s.Serial && s.Serial <= l.last
	}
	for serial := l.first; serial <= l.last; serial++ {
		if sim.ChildID(l.entity, serial) == s.Sender {
			return true
		}
	}
	return false
}

func stampText(s node.Stamp) string { return fmt.Sprintf("%d.%d", s.Sender, s.Serial) }

// rootOf returns the Causes.Root of a stamp that no event can have made, and otherwise "".
func (d *description) rootOf(s node.Stamp) string {
	switch {
	case s == node.Stamp{}:
		return "phase"
	case s.Sender == 0:
		return "input"
	case s.Serial == 0 && s.Sender <= sim.EntityID(d.entities):
		return "start"
	}
	return ""
}

// finder is the visitor that seeks one event, and remembers those before it that may be its causes.
type finder struct {
	sought func(*link) bool
	found  bool
	links  recent[link]
	// current is a field so that it is not allocated for each event.
	current link
}

func (*finder) begin(*visit) bool { return true }

func (f *finder) end(e *visit) bool {
	f.current = linkOf(e)
	if f.found = f.sought(&f.current); f.found || f.current.first <= f.current.last {
		f.links.add(f.current)
	}
	return f.found
}

// chase follows a chain of causes backwards.
type chase struct {
	finder
	limit int
	// chain holds the events found, latest first.
	chain []position
	// stamp is that of the event whose cause is sought.
	stamp node.Stamp
	// before is the position up to which that cause may lie.
	before position
}

func (v *Viewer) causes(ctx context.Context, d *description, q url.Values, links int) (_ *Causes, err error) {
	c := &chase{finder: finder{links: recent[link]{most: links}}}
	if c.limit, err = limitOf(q, 100, maxListed); err != nil {
		return nil, err
	}
	if c.before, err = v.positionOf(ctx, d, q); err != nil {
		return nil, err
	}
	if text := q.Get("stamp"); text != "" {
		if _, err := fmt.Sscanf(text, "%d.%d", &c.stamp.Sender, &c.stamp.Serial); err != nil || stampText(c.stamp) != text {
			return nil, errorf(Invalid, "stamp %q: expected the stamp of a pending event, such as 17.4", clip(text))
		}
	} else if err := c.findEvent(ctx, v); err != nil {
		return nil, err
	}
	answer := new(Causes)
	if answer.Root, err = c.findCauses(ctx, v, d); err != nil {
		return nil, err
	}
	slices.Reverse(c.chain)
	answer.Occurrences, err = v.occurrences(ctx, d, c.chain[max(0, len(c.chain)-c.limit):])
	if len(answer.Events) < len(c.chain) {
		answer.Root = "more"
	}
	return answer, err
}

// findEvent begins the chain with the event at c.before.
func (c *chase) findEvent(ctx context.Context, v *Viewer) error {
	at := c.before
	if at.done == 0 {
		return errorf(Invalid, "the causes call needs an event: pass its time and done values from the events call, or step to it")
	}
	c.sought = func(l *link) bool { return l.at == at }
	if _, err := v.scan(ctx, v.library.origins(ctx, at.time), at, c); err != nil {
		return err
	}
	if !c.found {
		return errorf(NotFound, "there is no event number %d at %v: the events call lists the events that have run", at.done, at.time)
	}
	c.takeLinks()
	return nil
}

// findCauses extends the chain to its root, or to one event more than the limit.
func (c *chase) findCauses(ctx context.Context, v *Viewer, d *description) (root string, _ error) {
	c.sought = func(l *link) bool { return l.made(c.stamp) }
	for d.rootOf(c.stamp) == "" && len(c.chain) <= c.limit {
		c.found = false
		from, err := v.scanBack(ctx, c.before, func() visitor {
			if c.found {
				return nil
			}
			c.links.ring, c.links.count = c.links.ring[:0], 0
			return c
		})
		switch {
		case err != nil:
			return "", err
		case !c.found && from > 0:
			return "fork", nil
		case !c.found:
			return "setup", nil
		}
		c.takeLinks()
	}
	return d.rootOf(c.stamp), nil
}

// takeLinks adds the event that was found to the chain, and those of its causes that are
// remembered.
func (c *chase) takeLinks() {
	for n := 0; n < len(c.links.ring) && len(c.chain) <= c.limit; n++ {
		l := c.links.back(n)
		c.before = (position{l.at.time, l.at.done - 1})
		if n == 0 || l.made(c.stamp) {
			c.chain, c.stamp = append(c.chain, l.at), l.stamp
		}
	}
}
