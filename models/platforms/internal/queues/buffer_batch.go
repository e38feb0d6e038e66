package queues

import (
	"slices"

	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file has the batches, which are the gets with up_to. A batch waits until its amount is
// there, as any get does, and then takes all that is there, up to up_to. The buffer's review serves
// it after the puts of the same instant, so that its size does not depend on the order of the
// platforms.
//
// Payloads and states are part of released digests, so the events and states of this file exist
// only where a script uses them. For the same reason, the record of got has no number of items.

type batchErrand struct {
	Least portionErrand
	Most  int
}

type batchesState struct {
	// Most holds the up_to of each get in bufferState.Waiting, or 0 for a get that is no batch.
	Most []batchLimit
}

type batchLimit int

// countedItems replaces givenItem for a porter whose attribute taken is read; see porter.counts.
type countedItems struct {
	Given givenItem
	Items int
}

type takenState struct{ Items int }

// defineBatches is for Slot.Later, and must follow defineReview.
func (b *buffer) defineBatches() {
	b.reviewsAll = b.review != nil
	usesBatches := func(o *porter) bool { return o.For == b.slot.Name() && o.usesBatches }
	all := b.stocking
	if !slices.ContainsFunc(all.porters, usesBatches) {
		return
	}
	b.hasBatches = true
	b.batches = platform.DefineState[batchesState](b.slot)
	if b.review == nil {
		b.review = new(platform.DefineEvent(b.slot, "review", sim.Statistics,
			func(p *platform.Platform, _ sim.None) { b.serve(p) }))
	}
	if all.batch != nil {
		return
	}
	all.batch = new(platform.DefineRequest(b.slot, "batch", func(p *platform.Platform, e batchErrand) {
		if b := all.porters[e.Least.Errand.By.Porter].bufferIn(p.Template()); b != nil {
			b.receivePortion(p, e.Least, e.Most)
		}
	}))
}

// firstMost returns the up_to of the first get that waits, or 0 if that get is no batch.
func (b *buffer) firstMost(p *platform.Platform) int {
	if !b.hasBatches || len(b.batches.Of(p).Most) == 0 {
		return 0
	}
	return int(b.batches.Of(p).Most[0])
}

// serveBatch serves the first waiting get, which must be a batch whose least amount is there. The
// get also takes the items of blocked suppliers, in their order, as long as all the items of the
// next supplier fit within up_to.
func (b *buffer) serveBatch(p *platform.Platform, n portion) {
	state := b.state.Of(p)
	before := state.Level
	n.Amount = b.firstMost(p)
	w := b.dequeue(p, getting, 0)
	if !state.Endless {
		for len(state.Waiting[putting]) > 0 && state.Level+b.firstPortion(p, putting).Amount <= n.Amount {
			b.moveFirst(p, putting)
		}
		n.Amount = min(n.Amount, state.Level)
	}
	b.move(p, w.Errand, &w.Item, n, p.Now().Sub(w.Since))
	b.level.change(p, state.Level-before)
}

func (o *porter) declareTaken() {
	taken := platform.Attribute(o.slot, "taken", "",
		"how many items its latest get has taken; 0 while that get waits, and if it was refused",
		func(p *platform.Platform) int {
			if !o.counts {
				return 0
			}
			return o.taken.Of(p).Items
		}).OnDemand()
	o.slot.Later(func() {
		if taken.Used() {
			o.defineCounting()
		}
	})
}

func (o *porter) defineCounting() {
	o.counts = true
	o.taken = platform.DefineState[takenState](o.slot)
	all := o.stocking
	if all.giveCounted != nil {
		return
	}
	all.giveCounted = new(platform.DefineAnswer(o.slot, "give_counted",
		func(p *platform.Platform, counted countedItems) {
			o := all.porters[counted.Given.End.Porter]
			o.taken.Of(p).Items = counted.Items
			o.accept(p, &counted.Given)
		}))
}
