package queues

import (
	"slices"

	"github.com/simnode/simnode/platform"
)

// This file has the errands with amount or newest. Payloads and states are part of released
// digests, so these errands have an event and a state that exist only where a script uses them.

// portion says what an errand moves.
type portion struct {
	Amount int
	Newest bool
}

func oneItem() portion { return portion{Amount: 1} }

// portionErrand is a put or a get of any other portion than oneItem. Such a put has no item.
type portionErrand struct {
	Errand  errand
	Portion portion
}

type portionsState struct {
	// Waiting holds the portion of each errand in bufferState.Waiting.
	Waiting [2][]portion
}

// definePortions is for Slot.Later.
func (b *buffer) definePortions() {
	usesPortions := func(o *porter) bool { return o.For == b.slot.Name() && o.usesPortions }
	if !slices.ContainsFunc(b.stocking.porters, usesPortions) {
		return
	}
	b.hasPortions = true
	b.portions = platform.DefineState[portionsState](b.slot)
	all := b.stocking
	if all.tooMuch != 0 {
		return
	}
	all.tooMuch = b.slot.World().Text("amount")
	all.portion = platform.DefineRequest(b.slot, "portion", func(p *platform.Platform, e portionErrand) {
		if b := all.porters[e.Errand.By.Porter].bufferIn(p.Template()); b != nil {
			b.receivePortion(p, e, 0)
		}
	})
}

// receivePortion is receive for an errand with a portion. It refuses an amount that can never fit,
// since that would hold up all other errands for ever. most is 0 unless the errand is a batch.
func (b *buffer) receivePortion(p *platform.Platform, e portionErrand, most int) {
	state := b.state.Of(p)
	greatest := float64(state.Capacity)
	if b.Capacity.Changes() {
		_, greatest = b.Capacity.Range()
	}
	if state.Endless || float64(e.Portion.Amount) <= max(greatest, 1) {
		b.receive(p, e.Errand, nil, e.Portion, most)
		return
	}
	b.refused.write(p, 1)
	by := e.Errand.By
	b.stocking.answer.Send(p, by.ID, errandEnd{Porter: by.Porter, Reason: b.stocking.tooMuch})
}

// firstPortion returns the portion of the first errand that waits in a direction.
func (b *buffer) firstPortion(p *platform.Platform, direction int) portion {
	if !b.hasPortions {
		return oneItem()
	}
	return b.portions.Of(p).Waiting[direction][0]
}
