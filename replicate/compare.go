package replicate

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Difference is where two runs of one scenario part.
type Difference struct {
	// Where is "setup", "event", "end" or "results".
	Where string `json:"where"`
	// Time, Entity, Kind, Event and Source name the event; Entity and Kind may also name an entity of the setup.
	Time   sim.Time     `json:"time_ns"`
	Entity sim.EntityID `json:"entity,omitempty"`
	Kind   string       `json:"kind,omitempty"`
	Event  string       `json:"event,omitempty"`
	Source sim.EntityID `json:"source,omitempty"`
	// Runs says what happens there in each of the two, as far as it differs.
	Runs [2]Side `json:"runs"`
}

// Side is one run's part of a Difference.
type Side struct {
	Regions int      `json:"regions"`
	Lines   []string `json:"lines"`
}

func (d *Difference) Error() string {
	var b strings.Builder
	if d.Where == "event" {
		fmt.Fprintf(&b, "the runs first differ at %v, when entity %d of kind %s handles event %s from entity %d", d.Time, d.Entity, d.Kind, d.Event, d.Source)
	} else {
		fmt.Fprintf(&b, "the runs first differ in their %s", d.Where)
	}
	for _, side := range d.Runs {
		fmt.Fprintf(&b, "\n  with --regions %d:\n    %s", side.Regions, strings.Join(side.Lines, "\n    "))
	}
	b.WriteString("\nlook there for map iteration, the wall clock, random numbers that are not the engine's, or a variable that handlers share")
	return b.String()
}

// Compare runs a scenario side by side in several numbers of regions, and checks that every handler does the same in each: what it
// sends, publishes and records, and the state that it leaves. It returns the common Result without its Series, or the first
// *Difference, or the failure that all runs share. A single number is compared with itself. progress may be nil.
func Compare(ctx context.Context, setup func() (*sim.Program, error), regions []int, progress func(node.Progress)) (Result, error) {
	switch len(regions) {
	case 0:
		regions = []int{1, 1}
	case 1:
		regions = []int{regions[0], regions[0]}
	}
	var runs []*audit
	for _, n := range regions {
		p, err := setup()
		if err == nil {
			err = node.Check(p, node.Options{Regions: n})
		}
		if err != nil {
			return Result{}, err
		}
		runs = append(runs, &audit{prog: p, regions: n, batches: make(chan []sim.Observation, 1)})
		if d := compareSetups(runs[0], runs[len(runs)-1]); d != nil {
			return Result{}, d
		}
	}
	var group sync.WaitGroup
	defer group.Wait()
	running, stop := context.WithCancel(ctx)
	defer stop()
	var handlers sync.Mutex
	for _, r := range runs {
		r.prog.Audit(0, &handlers)
		r.ctx, r.progress, progress = running, progress, nil
		group.Go(r.run)
	}
	err := compareEvents(runs)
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

// audit is one of the runs. It is the sink that passes accounts on, and all else to its recorder.
type audit struct {
	ctx      context.Context
	prog     *sim.Program
	regions  int
	progress func(node.Progress)
	recorder *record.Recorder
	batches  chan []sim.Observation
	// result and err are set when batches is closed.
	result Result
	err    error
	// batch is the rest of the one that next reads.
	batch []sim.Observation
}

func (a *audit) run() {
	defer close(a.batches)
	if a.recorder, a.err = record.New(a.prog, record.Options{}); a.err != nil {
		return
	}
	out, err := node.Run(a.ctx, a.prog, node.Options{Regions: a.regions, Workers: 1, Sink: a, Progress: a.progress})
	if a.err = cmp.Or(err, a.ctx.Err()); a.err != nil {
		return
	}
	a.result = Result{End: out.End, Events: out.Events, Digest: out.Digest}
	if a.err = a.recorder.Finish(out.End); a.err == nil {
		a.result.Results, _, a.err = summary.Results(out.Final(a.recorder))
	}
}

// Observe implements sim.Sink.
func (a *audit) Observe(obs []sim.Observation) error {
	var accounts, others []sim.Observation
	for _, o := range obs {
		if o.Series == sim.TraceSeries {
			o.Row = bytes.Clone(o.Row)
			accounts = append(accounts, o)
		} else {
			others = append(others, o)
		}
	}
	select {
	case a.batches <- accounts:
		return a.recorder.Observe(others)
	case <-a.ctx.Done():
		return a.ctx.Err()
	}
}

// next returns the account of the next event, or nil when the run has ended.
func (a *audit) next() *sim.Observation {
	for open := true; len(a.batch) == 0; {
		if a.batch, open = <-a.batches; !open {
			return nil
		}
	}
	o := &a.batch[0]
	a.batch = a.batch[1:]
	return o
}

func message(o *sim.Observation) *sim.Message {
	return &sim.Message{Time: o.Time, Key: o.Key, Seq: o.Seq}
}

func sameEvent(a, b *sim.Observation) bool {
	return a != nil && b != nil && *message(a) == *message(b) && a.Entity == b.Entity
}

func compareEvents(runs []*audit) error {
	for {
		first := runs[0].next()
		for _, r := range runs[1:] {
			other := r.next()
			if (first != nil || other != nil) && !(sameEvent(first, other) && bytes.Equal(first.Row, other.Row)) {
				return eventDifference([2]*audit{runs[0], r}, [2]*sim.Observation{first, other})
			}
		}
		if first == nil {
			return nil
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
			return (&Difference{Where: "event", Time: f.Time, Entity: f.Entity, Kind: f.Kind, Event: f.Event, Source: f.Source}).between(runs, lines)
		}
	}
	o, p := events[0], runs[0].prog
	if o == nil || events[1] != nil && message(events[1]).Before(message(o)) {
		o = events[1]
	}
	m := message(o)
	d := &Difference{Where: "event", Time: o.Time, Entity: o.Entity, Kind: p.Kinds[o.Kind].Name, Event: p.EventName(m.Event()), Source: m.Source()}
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

// between fills in the sides, without the lines that both start or end with.
func (d *Difference) between(runs [2]*audit, lines [2][]string) *Difference {
	a, b := lines[0], lines[1]
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] && !slices.Equal(a, b) {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] && !slices.Equal(a, b) {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	for i, own := range [2][]string{a, b} {
		const most = 10
		switch {
		case len(own) == 0:
			own = []string{"does none of that"}
		case len(own) > most:
			own = append(own[:most:most], fmt.Sprintf("and %d more", len(own)-most))
		}
		d.Runs[i] = Side{runs[i].regions, own}
	}
	return d
}

func compareSetups(a, b *audit) *Difference {
	runs, d := [2]*audit{a, b}, &Difference{Where: "setup"}
	differs := func(describe func(p *sim.Program) string) *Difference {
		return d.between(runs, [2][]string{{describe(a.prog)}, {describe(b.prog)}})
	}
	shape := func(p *sim.Program) string {
		return fmt.Sprintf("%d entities and %d initial events, until %v, with limits %+v", len(p.EntityKind), len(p.Initial), p.End, p.Limits)
	}
	if shape(a.prog) != shape(b.prog) || len(a.prog.EntityPos) != len(b.prog.EntityPos) {
		return differs(shape)
	}
	var x, y []byte
	for i, kind := range a.prog.EntityKind {
		x = a.prog.Kinds[kind].InitialStore().Append(x[:0], a.prog.EntityState[i])
		y = b.prog.Kinds[b.prog.EntityKind[i]].InitialStore().Append(y[:0], b.prog.EntityState[i])
		if kind != b.prog.EntityKind[i] || !bytes.Equal(x, y) || len(a.prog.EntityPos) > 0 && a.prog.EntityPos[i] != b.prog.EntityPos[i] {
			d.Entity, d.Kind = sim.EntityID(i+1), a.prog.Kinds[kind].Name
			return differs(func(p *sim.Program) string {
				k := p.Kinds[p.EntityKind[i]]
				text := fmt.Sprintf("entity %d is a %s with state %s", i+1, k.Name, k.InitialStore().Text(p.EntityState[i]))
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
				return fmt.Sprintf("initial event %d is %s for entity %d at %v, with payload %x", i+1, p.EventName(e.Event), e.Entity, e.At, e.Body)
			})
		}
	}
	return nil
}

// compareEnds compares runs whose events were the same.
func compareEnds(a, b *audit) error {
	var ends, results [2][]string
	for i, r := range [2]*audit{a, b} {
		ends[i] = []string{fmt.Sprintf("it ends at %v with digest %016x", r.result.End, r.result.Digest)}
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
