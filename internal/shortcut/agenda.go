package shortcut

import "github.com/simnode/simnode/sim"

// Agenda is a memo that finds the items of a long list that are due, by their keys. The list has the
// true times: an item whose time changes is added again, and its old entry lapses.
type Agenda[K any] struct {
	// entries is a binary heap, with the earliest first.
	entries []entry[K]
}

type entry[K any] struct {
	at  sim.Time
	key K
}

// Len returns the number of entries, lapsed ones included.
func (a *Agenda[K]) Len() int { return len(a.entries) }

// Clear removes all entries.
func (a *Agenda[K]) Clear() { a.entries = a.entries[:0] }

// Add notes when an item is due.
func (a *Agenda[K]) Add(key K, at sim.Time) {
	i := len(a.entries)
	a.entries = append(a.entries, entry[K]{})
	for i > 0 && at < a.entries[(i-1)/2].at {
		a.entries[i] = a.entries[(i-1)/2]
		i = (i - 1) / 2
	}
	a.entries[i] = entry[K]{at, key}
}

// TakeDue removes the entries up to a time, lapsed or not, and appends their keys.
func (a *Agenda[K]) TakeDue(keys []K, now sim.Time) []K {
	for len(a.entries) > 0 && a.entries[0].at <= now {
		keys = append(keys, a.entries[0].key)
		a.removeFirst()
	}
	return keys
}

// Next returns the time of the first entry that has not lapsed, or sim.Never.
func (a *Agenda[K]) Next(trueTime func(K) sim.Time) sim.Time {
	for len(a.entries) > 0 {
		if first := a.entries[0]; first.at == trueTime(first.key) {
			return first.at
		}
		a.removeFirst()
	}
	return sim.Never
}

func (a *Agenda[K]) removeFirst() {
	n := len(a.entries) - 1
	last, i := a.entries[n], 0
	for child := 1; child < n; child = 2*i + 1 {
		if child+1 < n && a.entries[child+1].at < a.entries[child].at {
			child++
		}
		if last.at <= a.entries[child].at {
			break
		}
		a.entries[i] = a.entries[child]
		i = child
	}
	a.entries[i] = last
	a.entries = a.entries[:n]
}
