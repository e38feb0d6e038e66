package claims

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"
)

// lingering is how long the claim of finished runs stays. A part whose listing is older than their
// mark would otherwise succeed in claiming them.
const lingering = 30 * time.Second

// settle ends the claims of the batches that are complete, or were due before a time. The rows go
// first, then the marks, and then the claims, so that no listing shows finished runs as free. After
// an error, the next call goes on.
func (c *Crew) settle(ctx context.Context, h *hand, dueBefore time.Time) error {
	c.unsettled = append(c.unsettled, h.detach(dueBefore)...)
	if len(c.unsettled) == 0 {
		return nil
	}
	isLast := c.line != nil && c.line.IsLast && h.ctx.Err() == nil && len(h.held()) == 0
	if err := h.worker.Publish(ctx, isLast && !c.givesBack() && len(c.offers()) == 0); err != nil {
		return err
	}
	for ; len(c.unsettled) > 0; c.unsettled = c.unsettled[1:] {
		if err := c.settleOne(ctx, c.unsettled[0]); err != nil {
			return err
		}
	}
	c.idleSince = time.Now()
	return c.removeSpent(ctx)
}

// givesBack reports whether the unsettled batches will leave runs free.
func (c *Crew) givesBack() bool {
	return slices.ContainsFunc(c.unsettled, func(s settlement) bool { return !s.finished.covers(s.stretch) })
}

func (c *Crew) settleOne(ctx context.Context, s settlement) error {
	name := c.claimFile(s.line, s.stretch)
	if s.isInterrupted && !c.hasEnded() {
		if err := c.tellFreed(ctx); err != nil {
			return err
		}
	}
	if s.line != c.line {
		return c.Store.Delete(ctx, name)
	}
	for _, runs := range s.finished {
		if err := c.putMark(ctx, mark{runs, s.cost()}); err != nil {
			return err
		}
	}
	// What has the name of the whole claim comes last, since it replaces that.
	slices.SortFunc(s.kept, func(a, b stretch) int { return b.from - a.from })
	for _, runs := range s.kept {
		if err := c.putClaim(ctx, runs); err != nil {
			return err
		}
		c.board.claims[c.claimFile(s.line, runs)] = runs
		if runs.from == s.from {
			return nil
		}
	}
	if len(s.finished) == 0 || s.finished[0].from != s.from {
		return c.remove(ctx, name)
	}
	if s.finished[0] != s.stretch {
		if err := c.putClaim(ctx, s.finished[0]); err != nil {
			return err
		}
	}
	delete(c.board.claims, name)
	c.spent[name] = time.Now()
	return nil
}

func (c *Crew) putClaim(ctx context.Context, runs stretch) error {
	return c.Store.Put(ctx, c.claimFile(c.line, runs), claimContent(c.name, runs.size()))
}

// removeSpent removes the claims of finished runs that have lingered for long enough.
func (c *Crew) removeSpent(ctx context.Context) error {
	for name, since := range c.spent {
		if time.Since(since) < lingering {
			continue
		}
		if err := c.remove(ctx, name); err != nil {
			return err
		}
		delete(c.spent, name)
	}
	return nil
}

// putMark marks runs. It joins the marks that touch them in their section, to keep listings short.
func (c *Crew) putMark(ctx context.Context, m mark) error {
	within := c.line.sectionAt(m.from)
	joined := m
	var replaced []string
	for name, other := range c.board.marks {
		if !other.touches(m.stretch) || c.line.sectionAt(other.from) != within {
			continue
		}
		replaced = append(replaced, name)
		joined.from = min(joined.from, other.from)
		if other.to > joined.to {
			joined.to, joined.cost = other.to, other.cost
		}
	}
	name := c.markFile(c.line, joined)
	if err := c.Store.Put(ctx, name, nil); err != nil {
		return err
	}
	c.board.marks[name] = joined
	c.board.sizes[name] = 0
	c.line.ran = union(c.line.ran, []stretch{joined.stretch})
	within.cost = cmp.Or(within.cost, joined.cost)
	return c.remove(ctx, slices.DeleteFunc(replaced, func(other string) bool { return other == name })...)
}

// remove deletes files from the store and the board.
func (c *Crew) remove(ctx context.Context, names ...string) error {
	if err := forEach(ctx, names, c.Store.Delete); err != nil {
		return err
	}
	for _, name := range names {
		delete(c.board.sizes, name)
		delete(c.board.claims, name)
		delete(c.board.marks, name)
	}
	return nil
}

// tellFreed makes all parts look for checkpoints before their next batch.
func (c *Crew) tellFreed(ctx context.Context) error {
	name := c.Crew + freedSuffix
	size := 1 + (c.board.sizes[name]+rand.Int64N(sizes-1))%sizes
	if err := c.Store.Put(ctx, name, padded(nil, int(size))); err != nil {
		return err
	}
	c.board.sizes[name] = size
	return nil
}

// free removes the claims of other parts, and has this part take their runs first.
func (c *Crew) free(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	if err := c.tellFreed(ctx); err != nil {
		return err
	}
	for _, name := range names {
		if runs, isBatch := c.board.claims[name]; isBatch {
			c.line.sectionAt(runs.from).isPreferred = true
		}
	}
	return c.remove(ctx, names...)
}

// freeLost frees the claims of the parts that have gone silent. A part that has long had no work also
// searches for claims that nobody knows to hold, as after a request whose answer was lost.
func (c *Crew) freeLost(ctx context.Context, h *hand) error {
	var lost []string
	for member, p := range c.pulses {
		if p.silent >= c.LostAfter && c.isOfCrew(member) {
			lost = append(lost, member)
		}
	}
	held := h.held()
	isSearchDue := len(held) == 0 && min(time.Since(c.idleSince), time.Since(c.searched)) >= c.LostAfter
	if len(lost) == 0 && !isSearchDue {
		return nil
	}
	for _, s := range c.unsettled {
		held = append(held, s.batch)
	}
	names, err := c.orphans(ctx, lost, held)
	if err == nil {
		err = c.free(ctx, names)
	}
	if err != nil {
		return err
	}
	c.searched = time.Now()
	slices.Sort(lost)
	for _, member := range lost {
		if err := c.remove(ctx, member+BeatSuffix); err != nil {
			return err
		}
		delete(c.pulses, member)
		c.Notify(fmt.Sprintf("part %s has been silent for %v: its runs are free again", partIn(member), c.LostAfter))
	}
	return nil
}

// orphans returns the claims whose holder is lost, has no heartbeat, or has the name of this part
// although that does not hold them.
func (c *Crew) orphans(ctx context.Context, lost []string, held []*batch) (names []string, _ error) {
	own := append(slices.Collect(maps.Keys(c.spent)), c.standby)
	if c.isLeader {
		own = append(own, c.leadFile())
	}
	for _, b := range held {
		own = append(own, c.claimFile(b.line, b.stretch))
	}
	others := slices.DeleteFunc(c.listed("", claimSuffix), func(name string) bool { return slices.Contains(own, name) })
	var mu sync.Mutex
	err := forEach(ctx, others, func(ctx context.Context, name string) error {
		claim, err := c.Store.Get(ctx, name)
		if err != nil || len(claim) == 0 {
			return err
		}
		holder := holderOf(claim)
		isOrphan := holder == c.name || slices.Contains(lost, holder) || !c.isMemberName(holder)
		if _, isListed := c.pulses[holder]; !isOrphan && !isListed { // It may have joined since.
			var beat []byte
			beat, err = c.Store.Get(ctx, holder+BeatSuffix)
			isOrphan = len(beat) == 0
		}
		if isOrphan {
			mu.Lock()
			defer mu.Unlock()
			names = append(names, name)
		}
		return err
	})
	return names, err
}

// isMemberName reports whether the holder of a claim, which may be damaged, can name a heartbeat.
func (c *Crew) isMemberName(holder string) bool {
	return c.isOfCrew(holder) && strings.Trim(holder, "-0123456789abcdefghijklmnopqrstuvwxyz") == ""
}

// freeOverdue is for a part without work. It frees a batch for which it has waited twice as long as
// it would take to compute, since the holder may be slow or stuck. But the batch itself may be what is
// slow. So all parts together free each batch only about once whenever their wait has doubled.
func (c *Crew) freeOverdue(ctx context.Context) error {
	idle, freed := time.Since(c.idleSince), c.board.sizes[c.Crew+freedSuffix]
	if freed != c.overdueFreed {
		c.overdueFreed = freed
		c.overdueAfter = time.Now().Add(idle / time.Duration(max(len(c.board.claims), 1)))
	}
	if idle < c.LostAfter || time.Now().Before(c.overdueAfter) {
		return nil
	}
	var overdue []string
	for _, name := range slices.Sorted(maps.Keys(c.board.claims)) {
		runs := c.board.claims[name]
		turns := time.Duration((runs.size() + c.Workers - 1) / c.Workers)
		if cost := c.line.sectionAt(runs.from).cost; cost > 0 && idle > 2*turns*cost {
			overdue = append(overdue, name)
		}
	}
	if len(overdue) == 0 {
		return nil
	}
	c.Notify("another part is taking much longer than expected: repeating some of its runs")
	return c.free(ctx, []string{overdue[rand.N(len(overdue))]})
}
