// Package compare runs a scenario in several layouts side by side, and finds the first event at
// which the runs differ. It is separate from package replicate so that a model's tests need not
// link package archive.
package compare

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// Difference describes where two runs first diverge. replicate.Difference documents the fields.
type Difference struct {
	Where, Kind, Event, Cause string
	Time                      sim.Time
	Entity, Source            sim.EntityID
	Runs                      [2]Side
}

// Side is one run's part of a Difference.
type Side struct {
	Regions  int
	Lines    []string
	Resumed  bool
	Repeated bool
}

func (d *Difference) Error() string {
	var b strings.Builder
	if d.Where == "event" {
		fmt.Fprintf(&b,
			"the runs first differ at %v, when entity %d of kind %s handles event %s from entity %d",
			d.Time, d.Entity, d.Kind, d.Event, d.Source)
	} else {
		fmt.Fprintf(&b, "the runs first differ in their %s", d.Where)
	}
	for _, side := range d.Runs {
		layout := fmt.Sprintf("with --regions %d", side.Regions)
		if side.Resumed {
			layout += ", after a checkpoint and a resume"
		}
		if side.Repeated {
			layout += ", after events were undone and repeated"
		}
		fmt.Fprintf(&b, "\n  %s:\n    %s", layout, strings.Join(side.Lines, "\n    "))
	}
	return b.String() + "\n" + d.Cause
}

// Result is the common outcome of runs that agree.
type Result struct {
	End            sim.Time
	Events, Digest uint64
	Results        json.RawMessage
	Warnings       []string
	// Unrepeatable says where speculation would go wrong. It is set only for a model that does not
	// allow speculation.
	Unrepeatable string
}

// Runs implements replicate.Compare.
func Runs(
	ctx context.Context, setup func() (*sim.Program, error), regions []int, progress func(node.Progress),
) (Result, error) {
	ctx, stop := footprint.Watch(ctx, footprint.NewGuard())
	defer stop()
	result, err := compareAlsoStretched(ctx, setup, regions, progress)
	if full := stop(); full != nil {
		return Result{}, tooLarge(full)
	}
	return result, err
}

func tooLarge(why error) error {
	return usage.Errorf("the comparison holds several runs at once, so %w; "+
		"compare a smaller or shorter scenario, for example with --set or --end", why)
}

func compareAll(
	ctx context.Context, setup func() (*sim.Program, error), regions []int, progress func(node.Progress),
) (Result, error) {
	switch len(regions) {
	case 0:
		regions = []int{1, 1}
	case 1:
		regions = []int{regions[0], regions[0]}
	}
	var layouts []Side
	for _, n := range regions {
		layouts = append(layouts, Side{Regions: n})
	}
	c := &comparison{
		setup:    setup,
		layouts:  append(layouts, Side{Regions: 1, Resumed: true}),
		progress: progress,
	}
	result, err := c.run(ctx)
	if err == nil && c.canSpeculate {
		result.Unrepeatable, err = c.compareRepeated(ctx)
		return result, err
	}
	d, ok := errors.AsType[*Difference](err)
	if !ok {
		return result, err
	}
	d = c.narrow(ctx, d)
	d.Cause = c.cause(ctx, d)
	if ctx.Err() != nil {
		return Result{}, ctx.Err()
	}
	return Result{}, d
}

// stateBudget is how many bytes of state are compared for each event, on average. To compare a
// growing state after every event would take time quadratic in the length of the run.
const stateBudget = 512

// comparison is a set of runs that should be equal.
type comparison struct {
	setup    func() (*sim.Program, error)
	layouts  []Side
	progress func(node.Progress)
	// unchecked maps each entity whose state was not compared after its latest events to the time
	// of the first such event.
	unchecked map[sim.EntityID]sim.Time
	// suspects holds the entities that were unchecked when an earlier attempt found a difference.
	// From the given times on, their stateBudget is multiplied by zoom.
	suspects map[sim.EntityID]sim.Time
	zoom     int
	// canSpeculate is set if the model has a lookahead, and so can have several regions.
	canSpeculate      bool
	allowsSpeculation bool
}

func (c *comparison) budget(id sim.EntityID, t sim.Time) int {
	if from, ok := c.suspects[id]; ok && t >= from {
		return stateBudget * c.zoom
	}
	return stateBudget
}

func (c *comparison) run(ctx context.Context) (Result, error) {
	c.unchecked = map[sim.EntityID]sim.Time{}
	var runs []*audit
	for _, layout := range c.layouts {
		p, err := c.setup()
		if err == nil {
			err = node.Check(p, node.Options{Regions: layout.Regions})
		}
		if err != nil {
			return Result{}, err
		}
		if len(runs) == 0 {
			others := uint64(len(c.layouts)-1) * footprint.Of(p)
			if err := footprint.Check(footprint.Rest(p) + others); err != nil {
				return Result{}, tooLarge(err)
			}
		}
		runs = append(runs, &audit{
			Side:    layout,
			of:      c,
			prog:    p,
			batches: make(chan []sim.Observation, 1),
		})
		if d := compareSetups(runs[0], runs[len(runs)-1]); d != nil {
			return Result{}, d
		}
	}
	c.canSpeculate = !runs[0].prog.NeedsOneRegion()
	c.allowsSpeculation = runs[0].prog.AllowsSpeculation()
	var group sync.WaitGroup
	defer group.Wait()
	running, stop := context.WithCancel(ctx)
	defer stop()
	handlers := new(sync.Mutex)
	runs[0].progress = c.progress
	for _, r := range runs {
		r.ctx, r.handlers = running, handlers
		r.prog.AuditSparingly(handlers, c.budget)
		group.Go(r.run)
	}
	err := c.compareEvents(runs)
	if ctx.Err() != nil {
		return Result{}, ctx.Err()
	}
	for _, r := range runs[1:] {
		if err == nil {
			err = compareEnds(runs[0], r)
		}
	}
	if err != nil {
		return Result{}, err
	}
	return runs[0].result, runs[0].err
}

// narrow looks for a difference before d by repeating the runs with a larger state budget. Large
// states are not compared after every event, so they may have differed unnoticed.
func (c *comparison) narrow(ctx context.Context, d *Difference) *Difference {
	c.suspects = map[sim.EntityID]sim.Time{}
	for c.zoom = 64; len(c.unchecked) > 0 && d.Where != "results" && c.zoom <= 1<<18; c.zoom *= 64 {
		for id, t := range c.unchecked {
			c.suspects[id] = max(c.suspects[id], t) // An earlier attempt has checked up to t.
		}
		_, err := c.run(ctx)
		closer, ok := errors.AsType[*Difference](err)
		if !ok {
			break
		}
		d = closer
	}
	return d
}

func message(o *sim.Observation) *sim.Message {
	return &sim.Message{Time: o.Time, Key: o.Key, Seq: o.Seq}
}

func sameEvent(a, b *sim.Observation) bool {
	return a != nil && b != nil && *message(a) == *message(b) && a.Entity == b.Entity
}

func (c *comparison) compareEvents(runs []*audit) error {
	for {
		first := runs[0].next()
		checked := true
		for _, r := range runs[1:] {
			other := r.next()
			same := first == nil && other == nil
			withState := false
			if sameEvent(first, other) {
				same, withState = sim.SameAccounts(first.Row, other.Row)
			}
			if !same {
				return eventDifference([2]*audit{runs[0], r}, [2]*sim.Observation{first, other})
			}
			checked = checked && withState
		}
		if first == nil {
			return nil
		}
		if checked {
			delete(c.unchecked, first.Entity)
		} else if _, listed := c.unchecked[first.Entity]; !listed {
			c.unchecked[first.Entity] = first.Time
		}
	}
}

// eventDifference describes the earlier of two events; one of them is nil if its run has ended.
func eventDifference(runs [2]*audit, events [2]*sim.Observation) *Difference {
	for i, r := range runs { // a run that fails has no accounts of that instant
		if events[i] != nil {
			continue
		}
		if f, ok := errors.AsType[*node.Failure](r.err); ok && events[1-i].Time >= f.Time {
			lines := [2][]string{{"the handler does not fail"}, {"the handler does not fail"}}
			lines[i] = []string{f.Reason + " at " + f.Where}
			d := &Difference{
				Where:  "event",
				Time:   f.Time,
				Entity: f.Entity,
				Kind:   f.Kind,
				Event:  f.Event,
				Source: f.Source,
			}
			return d.between(runs, lines)
		}
	}
	o, p := events[0], runs[0].prog
	if o == nil || (events[1] != nil && message(events[1]).Before(message(o))) {
		o = events[1]
	}
	m := message(o)
	d := &Difference{
		Where:  "event",
		Time:   o.Time,
		Entity: o.Entity,
		Kind:   p.Kinds[o.Kind].Name,
		Event:  p.EventName(m.Event()),
		Source: m.Source(),
	}
	var lines [2][]string
	for i, r := range runs {
		switch {
		case sameEvent(events[i], o):
			lines[i] = r.prog.Account(events[i].Row)
		case events[i] == nil && r.err != nil:
			lines[i] = []string{"the run has failed: " + r.err.Error()}
		default:
			lines[i] = []string{"the handler is not called, or does not return"}
		}
	}
	return d.between(runs, lines)
}

// between fills in the two sides of d, omitting their common leading and trailing lines.
func (d *Difference) between(runs [2]*audit, lines [2][]string) *Difference {
	a, b := slices.Clone(lines[0]), slices.Clone(lines[1])
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] && !slices.Equal(a, b) {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] && !slices.Equal(a, b) {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	for i, own := range [2][]string{a, b} {
		const most = 10
		if len(own) == 0 {
			own = []string{"does none of these"}
		}
		own = wording.Abridge(own, most)
		for k, line := range own {
			own[k] = excerpt(line, lines[1-i])
		}
		d.Runs[i] = Side{runs[i].Regions, own, runs[i].Resumed, runs[i].Repeated}
	}
	return d
}

// excerpt shortens a long line to its start and the place where it departs from the most similar of
// the other run's lines.
func excerpt(line string, others []string) string {
	const context = 100
	if len(line) <= 5*context {
		return line
	}
	common := 0
	for _, other := range others {
		n := 0
		for n < min(len(line), len(other)) && line[n] == other[n] {
			n++
		}
		common = max(common, n)
	}
	text := line[:min(common+context, len(line))]
	if len(text) < len(line) {
		text += " ..."
	}
	if common > 3*context {
		text = text[:context] + " ... " + text[common-context:]
	}
	return strings.ToValidUTF8(text, "")
}

func compareSetups(a, b *audit) *Difference {
	runs := [2]*audit{a, b}
	d := &Difference{Where: "setup"}
	differs := func(describe func(p *sim.Program) string) *Difference {
		return d.between(runs, [2][]string{{describe(a.prog)}, {describe(b.prog)}})
	}
	shape := func(p *sim.Program) string {
		return fmt.Sprintf("%d entities and %d initial events, until %v, with limits %+v",
			len(p.EntityKind), len(p.Initial), p.End, p.Limits)
	}
	if shape(a.prog) != shape(b.prog) || len(a.prog.EntityPos) != len(b.prog.EntityPos) {
		return differs(shape)
	}
	var x, y []byte
	for i, kind := range a.prog.EntityKind {
		x = a.prog.Kinds[kind].InitialStore().Append(x[:0], a.prog.EntityState[i])
		y = b.prog.Kinds[b.prog.EntityKind[i]].InitialStore().Append(y[:0], b.prog.EntityState[i])
		moved := len(a.prog.EntityPos) > 0 && a.prog.EntityPos[i] != b.prog.EntityPos[i]
		if kind != b.prog.EntityKind[i] || !bytes.Equal(x, y) || moved {
			d.Entity = sim.EntityID(i + 1)
			d.Kind = a.prog.Kinds[kind].Name
			return differs(func(p *sim.Program) string {
				k := p.Kinds[p.EntityKind[i]]
				text := fmt.Sprintf("entity %d is a %s with state %s",
					i+1, k.Name, k.InitialStore().Text(p.EntityState[i]))
				if len(p.EntityPos) > 0 {
					text += fmt.Sprintf(" at %+v", p.EntityPos[i])
				}
				return text
			})
		}
	}
	for i := range a.prog.Initial {
		if a.prog.Initial[i] != b.prog.Initial[i] {
			return differs(func(p *sim.Program) string {
				e := p.Initial[i]
				return fmt.Sprintf("initial event %d is %s for entity %d at %v, with payload %x",
					i+1, p.EventName(e.Event), e.Entity, e.At, e.Body)
			})
		}
	}
	return nil
}

// compareEnds compares runs whose events were the same.
func compareEnds(a, b *audit) error {
	fa, _ := errors.AsType[*node.Failure](a.err)
	fb, _ := errors.AsType[*node.Failure](b.err)
	if fa != nil && fb != nil && b.Resumed && fa.Time == fb.Time {
		// A Stepper stops at the first failure that it meets in an instant, which need not be the
		// first in event order.
		return nil
	}
	var ends, results [2][]string
	for i, r := range [2]*audit{a, b} {
		ends[i] = []string{fmt.Sprintf("it ends at %v with digest %016x",
			r.result.End, r.result.Digest)}
		if r.err != nil {
			ends[i] = []string{"it fails: " + r.err.Error()}
		}
		var text bytes.Buffer
		_ = json.Indent(&text, r.result.Results, "", "") // none after a failure
		results[i] = strings.Split(text.String(), "\n")
	}
	switch {
	case ends[0][0] != ends[1][0]:
		return (&Difference{Where: "end", Time: a.result.End}).between([2]*audit{a, b}, ends)
	case !slices.Equal(results[0], results[1]):
		return (&Difference{Where: "results", Time: a.result.End}).between([2]*audit{a, b}, results)
	}
	return nil
}
