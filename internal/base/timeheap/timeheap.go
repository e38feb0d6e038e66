// Package timeheap orders values by time. Unlike container/heap, it does not allocate at each push.
package timeheap

// Entry is a value with its time.
type Entry[Time ~int64, V any] struct {
	At    Time
	Value V
}

// Heap is a binary heap, whose first entry is the earliest. The zero value is empty.
type Heap[Time ~int64, V any] []Entry[Time, V]

// Push adds a value.
func (h *Heap[Time, V]) Push(at Time, value V) {
	added := Entry[Time, V]{at, value}
	*h = append(*h, added)
	entries := *h
	i := len(entries) - 1
	for i > 0 {
		parent := (i - 1) / 2
		if entries[parent].At <= at {
			break
		}
		entries[i] = entries[parent]
		i = parent
	}
	entries[i] = added
}

// Pop removes the earliest entry and returns its value. The heap must not be empty.
func (h *Heap[Time, V]) Pop() V {
	entries := *h
	n := len(entries) - 1
	first, last := entries[0], entries[n]
	i := 0
	for child := 1; child < n; child = 2*i + 1 {
		if child+1 < n && entries[child+1].At < entries[child].At {
			child++
		}
		if last.At <= entries[child].At {
			break
		}
		entries[i] = entries[child]
		i = child
	}
	entries[i] = last
	*h = entries[:n]
	return first.Value
}
