package hla

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// receiver turns the federation's messages into inputs.
type receiver struct {
	link  *link
	run   *participant.Client
	tally *tally
	clock clock
	// inputs and inlets hold the classes that the run subscribes to, by their handles.
	inputs map[uint32]*class
	inlets map[uint32]inlet
	// connected lists the inlets in the order of the inputs.
	connected []*exchange.Inlet
	rpr       *rpr
	// taken holds the full names of the interaction classes that the run or the RTI handles.
	taken []string
	// held holds the messages that belong to a later step.
	held []message
	// sent holds the messages of this step by the Time of their inputs, which a refusal has too.
	sent map[*sim.Time]message
	// lastKey is that of the newest guest. Keys count down.
	lastKey int64
}

func newReceiver(l *link, m *model, run *participant.Client, t *tally, c clock) *receiver {
	r := &receiver{link: l, run: run, tally: t, clock: c, inputs: map[uint32]*class{}, inlets: map[uint32]inlet{},
		taken: []string{fom.InteractionRoot + "." + fom.Manager}}
	for _, c := range m.inputs {
		l.findInteractionClass(c)
		l.call(&fedpb.CallRequest_SubscribeInteractionClass{SubscribeInteractionClass: subject(c.handle)})
		r.inputs[c.handle] = c
		r.taken = append(r.taken, fom.InteractionRoot+"."+c.name)
	}
	return r
}

// collect moves the messages of the mailbox to held.
func (r *receiver) collect(now sim.Time) {
	messages, dropped := r.link.box.takeMessages()
	r.tally.Received += int64(len(messages)) + dropped
	if dropped > 0 {
		r.tally.Dropped += dropped
		r.tally.name("floods", "%d messages were dropped at %v: a step accepts at most %d MiB per federate and %d in total; "+
			"send less, or shorten the step with every=T",
			dropped, now, maxFromOne>>20, maxFromAll>>20)
	}
	senders := map[uint32]string{}
	for _, m := range messages {
		if _, ok := senders[m.sender]; !ok {
			// A sender that the RTI has forgotten comes first.
			senders[m.sender] = r.link.federateName(m.sender)
		}
		m.from, m.stamp = senders[m.sender], max(m.stamp, r.clock.stamp(now))
		r.held = append(r.held, m)
	}
}

// compare orders time-stamped messages by nothing that depends on when they or their senders came.
// The others follow those of their time, and keep the order that the RTI gave them.
func compare(a, b message) int {
	switch {
	case a.stamp != b.stamp:
		return cmp.Compare(a.stamp, b.stamp)
	case a.isOrdered && b.isOrdered:
		return strings.Compare(a.from, b.from)
	case a.isOrdered:
		return -1
	case b.isOrdered:
		return 1
	}
	return 0
}

// deliver queues the inputs of a step, after collect. More may come for its very end, so those wait
// for the next.
func (r *receiver) deliver(now, until sim.Time) {
	slices.SortStableFunc(r.held, compare)
	r.sent = map[*sim.Time]message{}
	n := 0
	for ; n < len(r.held); n++ {
		m := &r.held[n]
		at, isDue := r.clock.due(m.stamp, now, until)
		if !isDue {
			break
		}
		if r.rpr.take(m, at) {
			continue
		}
		in, err := r.decode(m, at)
		if err != nil {
			r.tally.bad("a message from federate %.70q for %v is invalid: %v", m.from, at, err)
			continue
		}
		r.tally.Applied++
		if in != nil {
			in.Time, r.sent[&at] = &at, *m
			r.run.Send(*in)
		}
	}
	r.held = slices.Delete(r.held, 0, n)
	r.rpr.deliver()
}

// decode returns nil for a message that needs no input.
func (r *receiver) decode(m *message, at sim.Time) (*participant.Input, error) {
	if m.guest != nil {
		return r.follow(m, at)
	}
	c := r.inputs[m.subject]
	if c == nil {
		return nil, errors.New("its class is not an input")
	}
	d := r.run.Description
	info := d.Inputs[c.index]
	in := &participant.Input{Name: info.Name, Values: map[string]any{}}
	for _, v := range m.values {
		var err error
		i := slices.Index(c.handles, v.Handle.ID())
		if i == 0 {
			in.Entity, err = decodeText(v.Value)
		} else if i > 0 { // another module may have added parameters
			field := &info.Fields[i-1]
			in.Values[field.Name], err = decodeField(field.Type, v.Value)
		}
		if err != nil {
			return nil, fmt.Errorf("parameter %s of %s: %w", c.members[i], c.name, err)
		}
	}
	if in.Entity == "" && len(d.Names) != 1 {
		return nil, fmt.Errorf("%s lacks the parameter Entity: specify the name or ID of its receiver", c.name)
	} else if in.Entity == "" {
		for in.Entity = range d.Names {
		}
	}
	return in, nil
}

func (r *receiver) noteRefused(list []participant.Refused) {
	for _, x := range list {
		if r.rpr.noteRefused(x) {
			continue
		}
		m, ok := r.sent[x.Input.Time]
		if !ok {
			r.tally.name("leftover entities", "an entity from an earlier federation could not be removed: %.400s", x.Reason)
			continue
		}
		r.tally.Applied--
		if m.guest != nil {
			x.Reason = fmt.Sprintf("object %.70q: %s", m.guest.name, x.Reason)
		}
		r.tally.bad("a message from federate %.70q for %v was rejected: %.400s", m.from, *x.Input.Time, x.Reason)
	}
}

// nameUnused tells of published classes that the run does not take. Other federates may.
func (r *receiver) nameUnused(list []publication) {
	for _, p := range list {
		help := "it accepts subclasses of " + inputClass
		if p.isObject {
			help = r.inletHelp()
		}
		if len(r.rpr.taken()) > 0 {
			help = "its messages are only counted"
		}
		if name := r.link.className(p); r.isUnused(name) {
			r.tally.Unused++
			r.tally.name("unused classes", "a federate publishes %.200q, which the run does not use: %s", name, help)
		}
	}
}

func (r *receiver) isUnused(class string) bool {
	covers := func(taken string) bool { return strings.HasPrefix(class+".", taken+".") }
	return class != "" && !slices.ContainsFunc(r.taken, covers) && !slices.ContainsFunc(r.rpr.taken(), covers)
}

// finish counts what the run has not come to, and what it has not used of all that was sent.
func (r *receiver) finish(sent map[publication]int64) {
	r.collect(r.run.Now())
	r.tally.Unreached = int64(len(r.held))
	unused := exchange.ByType{}
	r.rpr.finish(unused)
	for p, n := range sent {
		if name := r.link.className(p); r.isUnused(name) {
			_, belowRoot, _ := strings.Cut(name, ".")
			unused[fmt.Sprintf("%.200s", cmp.Or(belowRoot, name))] += n
		}
	}
	r.tally.NotUsed = unused.Snapshot()
}
