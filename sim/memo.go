package sim

import "github.com/simnode/simnode/internal/base/timeheap"

// Memo returns the T that an owner keeps for the current entity. The owner is any comparable value,
// such as a pointer to a part. A memo holds what can be derived from the entity's state, such as an
// index. It may contain maps and pointers, and is in no digest or checkpoint.
//
// A memo is zero at first, and may be zero again at any later call: the engine drops it when the
// entity migrates, the run resumes, or an event is undone. So no result may depend on whether the
// memo was kept. An event that changes what the memo is derived from must call Memo and bring the
// memo up to date, or call ForgetMemo.
func Memo[T any](c *Context, owner any) *T {
	memos := c.shared.engine.Memos()
	memo, ok := memos[owner].(*T)
	if !ok {
		memo = new(T)
		memos[owner] = memo
	}
	return memo
}

// ForgetMemo drops an owner's memo for the current entity.
func ForgetMemo(c *Context, owner any) { delete(c.shared.engine.Memos(), owner) }

// Agenda is a memo that finds the keys of the items that are due in a long list. The list is part
// of the state, and holds the true times. When the time of an item changes, add the item again: its
// old entry is then stale. The zero Agenda is empty.
type Agenda[K any] struct{ entries timeheap.Heap[Time, K] }

// Len returns the number of entries, stale ones included.
func (a *Agenda[K]) Len() int { return len(a.entries) }

// Clear removes all entries.
func (a *Agenda[K]) Clear() { a.entries = a.entries[:0] }

// Add notes when an item is due.
func (a *Agenda[K]) Add(key K, at Time) { a.entries.Push(at, key) }

// TakeDue removes the entries up to a time, stale or not, and appends their keys to a slice. The
// order of entries with equal times depends on the agenda's past, so sort the keys before use.
func (a *Agenda[K]) TakeDue(keys []K, now Time) []K {
	for len(a.entries) > 0 && a.entries[0].At <= now {
		keys = append(keys, a.entries.Pop())
	}
	return keys
}

// Next returns the time of the first entry that is not stale, or Never.
func (a *Agenda[K]) Next(trueTime func(K) Time) Time {
	for len(a.entries) > 0 {
		if first := a.entries[0]; first.At == trueTime(first.Value) {
			return first.At
		}
		a.entries.Pop()
	}
	return Never
}

// Revision returns a number that grows whenever an entity of the given kinds appears or disappears,
// or changes the last 8 of the 32 bytes of its attributes. The number depends on the region, so it
// may serve only to tell whether a Memo is still valid.
func (c *Context) Revision(kinds KindSet) uint64 {
	return c.shared.engine.Revision(kinds)
}
