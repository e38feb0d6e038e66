package hla

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/dis"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// rpr is the run's part in the classes of RPR FOM 2. A dis.Bridge knows what they mean. Orders and
// frozen entities must pass while a pause holds up a step, so attend works beside the steps.
type rpr struct {
	host  *feed.Host
	run   *participant.Client
	tally *tally
	shots *exchange.ShotLog

	// These belong to the steps. seen is the time of the last reading, and sent holds the Time of
	// each input of this step.
	reader *exchange.Reader
	seen   sim.Time
	sent   map[*sim.Time]bool

	mu sync.Mutex
	// bridge is nil with rpr=no. calls then has no classes.
	bridge *dis.Bridge
	calls  *rprCalls
	// counts is added to the tally at the end.
	counts Counts
}

func newRPR(f *federate, shots *exchange.ShotLog) (_ *rpr, err error) {
	d := f.run.Description
	x := &rpr{host: &f.host, run: f.run, tally: f.tally, shots: shots, seen: -1}
	x.calls = newRPRCalls(f, &x.counts)
	if f.rprOptions == nil {
		return x, nil
	}
	x.reader = exchange.NewReader(d)
	x.reader.AskWhatEntitiesNotice(d)
	if x.bridge, err = dis.NewBridge(f.rprOptions, x.host, d, f.receiver.connected, x.calls); err != nil {
		return nil, usage.Wrap(err)
	}
	x.declare()
	return x, nil
}

// declare publishes and subscribes to the classes that the federation has gained.
func (x *rpr) declare() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.bridge == nil {
		return
	}
	hadAny := len(x.calls.classes) > 0
	hadEntities := x.calls.hasEntities
	for _, c := range x.bridge.Classes() {
		x.calls.declare(c, !x.bridge.RealTime)
	}
	switch {
	case hadAny || len(x.calls.classes) == 0:
	case x.bridge.Unplaced != nil:
		x.host.Say("the federation uses the RPR FOM, but no platforms can pass: %v", x.bridge.Unplaced)
	case !x.bridge.RealTime:
		x.host.Say("the run takes part in the RPR FOM by logical time: " +
			"if the federates follow the wall clock, add --pace 1")
	default:
		x.host.Say("the run takes part in the RPR FOM, in real time")
	}
	if x.calls.hasEntities && !hadEntities {
		x.bridge.SayAssumptions(x.run.Description)
	}
	wait.Signal(x.calls.link.box.questioned)
}

// look reads the entities at the run's time, unless that is done or nobody can need them. It returns
// the refusals of any inputs that were still queued.
func (x *rpr) look(ctx context.Context, stepLength sim.Duration) ([]participant.Refused, error) {
	now := x.run.Now()
	x.mu.Lock()
	// The first RPR federate may join during a pause, when the run cannot be read.
	isNeeded := x.calls.hasEntities || (x.bridge != nil && x.bridge.Steers() && x.bridge.Unplaced == nil)
	x.mu.Unlock()
	if !isNeeded || x.seen == now {
		return nil, nil
	}
	x.reader.Question.Shown = now > 0 // as in objects.question
	step, err := x.run.AdvanceTo(ctx, now, x.reader.Question)
	if err != nil {
		return nil, err
	}
	entities, err := x.reader.Entities(step.Read)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.seen = now
	x.bridge.See(now, stepLength, entities)
	return step.Refused, err
}

// send sends the outcome of a step, after look.
func (x *rpr) send(c clock) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if !x.calls.hasEntities || x.seen < 0 {
		x.shots.Take()
		return
	}
	if !x.bridge.RealTime {
		x.calls.stamp = c.encode(x.run.Now())
	}
	x.bridge.Send(x.shots)
	x.calls.stamp = nil
}

// take reports whether a message has one of the RPR classes, and if so takes and counts it.
func (x *rpr) take(m *message, at sim.Time) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	out := dis.Message{Federate: m.from, Deletes: m.removes, Time: at, Values: dis.Values{}}
	c := x.calls.subscribed[publication{m.subject, false}]
	if m.guest != nil {
		c = x.calls.subscribed[publication{m.guest.class, true}]
		out.Object = m.guest.name
	}
	if c == nil {
		return false
	}
	out.Class = c.name
	if !m.isOrdered {
		out.Arrived = m.arrived
	}
	for _, v := range m.values {
		if i := slices.Index(c.handles, v.Handle.ID()); i >= 0 {
			out.Values[c.members[i]] = v.Value
		}
	}
	switch err := x.bridge.Take(out); {
	case err == nil:
		x.counts.Applied++
	case errors.Is(err, dis.ErrUnused):
		x.counts.Ignored++
	default:
		x.counts.Bad++
		x.tally.name("bad messages", "a message of class %s from federate %.70q is invalid: %v",
			c.name, m.from, err)
	}
	return true
}

// deliver queues the inputs that follow from the messages so far.
func (x *rpr) deliver() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.seen < 0 {
		return
	}
	inputs, missed := x.bridge.Inputs()
	x.counts.Applied -= missed
	x.counts.Ignored += missed
	x.sent = map[*sim.Time]bool{}
	for _, in := range inputs {
		x.sent[in.Time] = true
		x.run.Send(in)
	}
}

// noteRefused reports whether a refusal is that of an input from deliver.
func (x *rpr) noteRefused(r participant.Refused) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.sent[r.Input.Time] {
		x.bridge.NoteRefused([]participant.Refused{r})
	}
	return x.sent[r.Input.Time]
}

// attend serves the federation between the steps, until ctx is done.
func (x *rpr) attend(ctx context.Context) {
	if x.bridge == nil {
		return
	}
	defer wait.Beside(ctx, x.bridge.Steer)()
	box := x.calls.link.box
	ticker := time.NewTicker(feed.StepWall)
	defer ticker.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-box.urgent:
		case <-ticker.C:
		}
		for _, m := range box.takeOrders() {
			m.from = x.calls.link.federateName(m.sender)
			x.take(&m, 0)
			x.counts.Received++ // which no other goroutine counts here
		}
		if x.bridge.RealTime {
			x.answer()
		}
	}
}

// answer sends the entities of a run that stands still, and the objects that federates have asked
// for. In real time it also asks for the attributes of new objects, as RPR federates expect.
func (x *rpr) answer() {
	x.mu.Lock()
	defer x.mu.Unlock()
	box := x.calls.link.box
	if x.calls.hasEntities {
		x.bridge.SendStill()
	}
	for _, handle := range slices.Sorted(maps.Keys(box.take(&box.askedOfRPR))) {
		if name, isOwn := x.calls.names[handle]; isOwn {
			attributes, tag := x.bridge.Attributes(name)
			x.calls.sendUpdate(name, attributes, tag)
		}
	}
	for handle, class := range box.takeDiscovered() {
		if c := x.calls.subscribed[publication{class, true}]; c != nil && x.bridge.RealTime {
			x.calls.requestUpdate(handle, c)
		}
	}
}

func (x *rpr) holdForStart(ctx context.Context) error {
	if x.bridge == nil || x.run.Over() {
		return nil
	}
	return x.bridge.HoldForStart(ctx)
}

// taken returns the full names of the classes that the run subscribes to.
func (x *rpr) taken() []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.calls.taken
}

// finish ends the run's part, and adds its counts to the tally and to unused.
func (x *rpr) finish(unused exchange.ByType) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.calls.hasEntities && x.bridge.RealTime {
		x.bridge.Withdraw()
	}
	x.tally.Received += x.counts.Received
	x.tally.Applied += x.counts.Applied
	x.tally.Ignored += x.counts.Ignored
	x.tally.Bad += x.counts.Bad
	x.tally.Updates += x.counts.Updates
	x.tally.Interactions += x.counts.Interactions
	x.tally.Unsent += x.counts.Unsent
	if x.bridge != nil {
		maps.Copy(unused, x.bridge.Unused())
	}
}
