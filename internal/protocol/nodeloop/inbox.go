package nodeloop

import "github.com/simnode/simnode/internal/protocol/control"

// Inbox collects the inputs for one Loop.Turn. The zero value is empty. It is not safe for
// concurrent use.
//
// Turn handles the newest replicated state first, then the other inputs in order, and then at most
// one wake-up and one tick.
type Inbox struct {
	state         *control.State
	inputs        []control.Input
	woken, ticked bool
}

// Add adds an input.
func (b *Inbox) Add(in control.Input) {
	switch v := in.(type) {
	case control.Applied:
		b.state = v.State
	case control.Tick:
		b.ticked = true
	default:
		b.inputs = append(b.inputs, in)
	}
}

// Wake records that the executor has output to collect.
func (b *Inbox) Wake() { b.woken = true }

// Len returns the number of inputs, not counting states, wake-ups and ticks.
func (b *Inbox) Len() int { return len(b.inputs) }

// Empty reports whether the inbox holds nothing at all.
func (b *Inbox) Empty() bool { return len(b.inputs) == 0 && b.state == nil && !b.woken && !b.ticked }

func (b *Inbox) reset() {
	clear(b.inputs)
	*b = Inbox{inputs: b.inputs[:0]}
}
