package claims

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/fp"
)

const (
	leadName      = "lead"
	standbyPrefix = "standby-"
)

// board is what the last listing has shown of the crew, with what this part has changed since.
type board struct {
	// sizes is the listing, which has the files of other crews too.
	sizes map[string]int64
	// claims has the batches of the present round that are claimed and not finished, by file.
	claims map[string]stretch
	// marks has the marks of that round, by file.
	marks map[string]mark
}

// mark says that runs have rows.
type mark struct {
	stretch
	cost time.Duration
}

// pulse is what an observer knows of a heartbeat.
type pulse struct {
	size int64
	// hasBeaten is set once the observer has seen the size change.
	hasBeaten bool
	// silent is for how long the observer has seen the same size.
	silent time.Duration
}

func (c *Crew) file(stem, suffix string) string { return c.Crew + "-" + stem + suffix }

func (c *Crew) leadFile() string { return c.file(leadName, claimSuffix) }

func (c *Crew) claimFile(l *line, s stretch) string {
	return c.file(fmt.Sprint(l.id, "-", s.from), claimSuffix)
}

func (c *Crew) markFile(l *line, m mark) string {
	return c.file(fmt.Sprintf("%s-%d-%d-%d", l.id, m.from, m.to, m.cost), ranSuffix)
}

func (c *Crew) isListed(name string) bool {
	_, is := c.board.sizes[name]
	return is
}

// listed returns the sorted files of the crew whose names go on with a prefix and end with a suffix.
func (c *Crew) listed(prefix, suffix string) (names []string) {
	prefix = c.file(prefix, "")
	for name := range c.board.sizes {
		if strings.HasSuffix(name, suffix) && strings.HasPrefix(name, prefix) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// look lists the store.
func (c *Crew) look(ctx context.Context) error {
	sizes, err := c.Store.List(ctx)
	if err != nil {
		return err
	}
	c.board = board{sizes: sizes, claims: map[string]stretch{}, marks: map[string]mark{}}
	if hasStranger := c.observePulses(); hasStranger {
		if err := c.OnStranger(ctx); err != nil {
			return err
		}
	}
	if err := c.readRound(ctx); err != nil || c.line == nil {
		return err
	}
	c.readPositions()
	return nil
}

// readRound sets c.line to the present round. Of two, which two leaders may publish, all parts take
// the same.
func (c *Crew) readRound(ctx context.Context) error {
	names := slices.DeleteFunc(c.listed("", roundSuffix), func(name string) bool { return name == c.abandoned })
	if len(names) > 0 && c.line != nil && names[0] == c.file(c.line.id, roundSuffix) {
		return nil
	}
	c.line = nil
	if len(names) == 0 {
		return nil
	}
	text, err := c.Store.Get(ctx, names[0])
	if err != nil {
		return err
	}
	var r Round
	isEmpty := func(s Span) bool { return s.From >= s.To }
	if json.Unmarshal(text, &r) != nil || slices.ContainsFunc(r.Runs, isEmpty) {
		c.abandoned = names[0] // It is gone, or damaged.
		return nil
	}
	c.line = newLine(strings.TrimSuffix(strings.TrimPrefix(names[0], c.Crew+"-"), roundSuffix), r)
	return nil
}

// readPositions reads the claims and marks of the present round from their names and sizes.
func (c *Crew) readPositions() {
	l, b := c.line, &c.board
	prefix := c.file(l.id, "-")
	for name, size := range b.sizes {
		rest, isOfRound := strings.CutPrefix(name, prefix)
		if !isOfRound {
			continue
		}
		if n := numbersBefore(rest, claimSuffix); len(n) == 1 {
			if s := (stretch{n[0], n[0] + int(size) - holderSize}); l.has(s) {
				b.claims[name] = s
			}
		}
		if n := numbersBefore(rest, ranSuffix); len(n) == 3 && l.has(stretch{n[0], n[1]}) {
			b.marks[name] = mark{stretch{n[0], n[1]}, time.Duration(n[2])}
		}
	}
	var ran []stretch
	type sum struct{ runs, wall float64 }
	sums := map[*group]sum{}
	for _, m := range b.marks {
		ran = append(ran, m.stretch)
		g := l.sectionAt(m.from).group
		sums[g] = sum{sums[g].runs + float64(m.size()), sums[g].wall + fp.Unfused(float64(m.size())*float64(m.cost))}
	}
	for g, s := range sums {
		g.cost = time.Duration(s.wall / s.runs)
	}
	l.ran = union(l.ran, ran)
	maps.DeleteFunc(b.claims, func(_ string, s stretch) bool { return l.ran.covers(s) })
}

// numbersBefore returns the numbers in a name such as 3-7.ran, or nil if it has another form.
func numbersBefore(name, suffix string) (numbers []int) {
	stem, has := strings.CutSuffix(name, suffix)
	if !has {
		return nil
	}
	for field := range strings.SplitSeq(stem, "-") {
		n, err := strconv.Atoi(field)
		if err != nil {
			return nil
		}
		numbers = append(numbers, n)
	}
	return numbers
}

// observePulses updates the pulses. One look adds at most half of LostAfter to a silence, so that
// neither an outage of the store nor a suspension of all parts makes one of them seem lost. It reports
// whether a process outside the crew has beaten.
func (c *Crew) observePulses() (hasStranger bool) {
	now, pulses := time.Now(), map[string]pulse{}
	for name, size := range c.board.sizes {
		member, isBeat := strings.CutSuffix(name, BeatSuffix)
		if !isBeat || member == c.name {
			continue
		}
		p, isKnown := c.pulses[member]
		switch {
		case !isKnown:
		case size != p.size:
			p.hasBeaten = true
			p.silent = 0
			hasStranger = hasStranger || !c.isOfCrew(member)
		default:
			p.silent += min(now.Sub(c.looked), c.LostAfter/2)
		}
		p.size = size
		pulses[member] = p
	}
	c.pulses, c.looked = pulses, now
	return hasStranger
}

func (c *Crew) isOfCrew(member string) bool { return strings.HasPrefix(member, c.Crew+"-") }

// Size returns the number of parts that had a heartbeat at the last look.
func (c *Crew) Size() int {
	n := 1
	for member := range c.pulses {
		if c.isOfCrew(member) {
			n++
		}
	}
	return n
}
