package queues

import (
	"math"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// This file warns of queues that keep growing: those of requests, tasks, items and porters.

// keepsGrowing reports whether more are waiting in one of several queues than chance explains. A
// slight overload leaves a small share waiting however long the run is. But chance alone moves a
// queue by only about the square root of the number of arrivals, and the longest of many by more.
func keepsGrowing(waiting, came float64, queues int) bool {
	allowance := 2 + math.Sqrt(2*fp.Log(float64(queues)))
	return waiting > allowance*math.Sqrt(came)
}

// pile is a queue at one platform.
type pile struct {
	owner         sim.EntityID
	waiting, came int
}

// growingPile returns the longest of the part's queues that keep growing, if any do. all is the
// gauge of their total.
func growingPile(
	f *sim.Final, slot *platform.Slot, all lineSeries, of func(*platform.Platform) (waiting, came int),
) (longest pile, found bool) {
	total := all.stats(f)
	if total.Last == 0 {
		return pile{}, false
	}
	queues := 0
	slot.Each(f, func(*platform.Platform) { queues++ })
	slot.Each(f, func(p *platform.Platform) {
		waiting, came := of(p)
		if waiting > longest.waiting && keepsGrowing(float64(waiting), float64(came), queues) {
			longest = pile{p.ID(), waiting, came}
		}
	})
	return longest, longest.owner != 0 && !isLevel(f, total, float64(longest.waiting))
}

// isLevel reports whether a gauge has much the same mean in both halves of the run, as a stock that
// is refilled by large deliveries has. If a queue grows steadily to length, the two means differ by
// half of length.
func isLevel(f *sim.Final, gauge sim.Stats, length float64) bool {
	reached := float64(len(gauge.Bins)) * min(f.End.Seconds()/f.Program.End.Seconds(), 1)
	half := int(reached) / 2
	if half == 0 {
		return false
	}
	rise := 0.0
	for i := range half {
		rise += gauge.Bins[half+i] - gauge.Bins[i]
	}
	return math.Abs(rise)/float64(half) < length/4
}

// warnOfGrowth warns of one platform's queue, which the totals of many would hide.
func (l *line[T]) warnOfGrowth(f *sim.Final) {
	queue, grows := growingPile(f, l.slot, l.series.waiting, func(p *platform.Platform) (int, int) {
		return l.waiting(p), int(l.state.Of(p).Arrivals)
	})
	if grows {
		warnOfWaiting(f, l.slot, partOf(f, l.slot, queue.owner), float64(queue.waiting), float64(queue.came))
	}
}

// warnOfGrowth warns of items that pile up in a buffer. It does not warn if the buffer has been
// full, since its capacity then limits the growth, or if nobody takes from it.
func (b *buffer) warnOfGrowth(f *sim.Final) {
	levels := b.level.byPlatform(f)
	items, grows := growingPile(f, b.slot, b.level, func(p *platform.Platform) (int, int) {
		state := b.state.Of(p)
		if state.Passed == 0 || levels.of(p.ID()).Max >= float64(state.Capacity) {
			return 0, 0
		}
		initial, _ := b.Level.At(p, p.Since())
		if !(initial < float64(state.Level)) {
			return 0, 0
		}
		added := state.Level - int(initial)
		return added, state.Passed + added
	})
	if grows {
		f.Warn(warning.StillWaiting, b.slot.String(),
			"%s: %d of %d items are still in the buffer at the end, so times through it depend on the "+
				"length of the run: if it keeps growing, take items faster or give it a capacity that "+
				"holds its suppliers up; otherwise run for longer",
			partOf(f, b.slot, items.owner), items.waiting, items.came)
	}
	b.warnOfPorters(f, putting, "suppliers are still waiting for room", "take")
	b.warnOfPorters(f, getting, "consumers are still waiting for an item", "supply")
}

// warnOfPorters warns if ever more porters wait in one direction. It counts only spawned platforms
// without a patience, since others cannot pile up.
func (b *buffer) warnOfPorters(f *sim.Final, direction int, who, remedy string) {
	porters, grows := growingPile(f, b.slot, b.waiting[direction],
		func(p *platform.Platform) (waiting, came int) {
			state := b.state.Of(p)
			for i := range state.Waiting[direction] {
				w := &state.Waiting[direction][i]
				if w.isEndless() && b.stocking.porters[w.Errand.By.Porter].slot.Spawned() {
					waiting++
				}
			}
			return waiting, state.Passed + state.Level + waiting
		})
	if grows {
		f.Warn(warning.StillWaiting, b.slot.String(),
			"%s: %d of %d %s at the end: if their queue keeps growing, %s items faster or set a "+
				"patience; otherwise run for longer",
			partOf(f, b.slot, porters.owner), porters.waiting, porters.came, who, remedy)
	}
}
