// Package idmap is a hash table for keys that are hashes already, such as the IDs of spawned
// entities. It is several times as fast as a Go map when entries come and go.
package idmap

import "unsafe"

// Map maps keys other than 0 to values, by linear probing from the key's low bits. The zero Map is
// empty.
type Map struct {
	// entries has a power of two of elements, at most half of them in use.
	entries []entry
	n       int
}

type entry struct{ key, value uint64 }

// Get returns the value of a key, and whether the key is present.
func (m *Map) Get(key uint64) (value uint64, ok bool) {
	if m.n == 0 {
		return 0, false
	}
	e := &m.entries[m.probe(key)]
	return e.value, e.key != 0
}

// Address returns where the search for a key starts, for prefetching.
func (m *Map) Address(key uint64) uintptr {
	return uintptr(unsafe.Pointer(unsafe.SliceData(m.entries))) + uintptr(key&uint64(len(m.entries)-1))*unsafe.Sizeof(entry{})
}

// probe returns the index of key, or of the free entry where it belongs.
func (m *Map) probe(key uint64) uint64 {
	mask := uint64(len(m.entries) - 1)
	i := key & mask
	for m.entries[i].key != key && m.entries[i].key != 0 {
		i = (i + 1) & mask
	}
	return i
}

// Set sets the value of a key, and reports whether the key is new.
func (m *Map) Set(key, value uint64) (added bool) {
	if 2*m.n >= len(m.entries) {
		m.grow()
	}
	e := &m.entries[m.probe(key)]
	if added = e.key == 0; added {
		m.n++
	}
	*e = entry{key, value}
	return added
}

func (m *Map) grow() {
	old := m.entries
	m.entries = make([]entry, max(2*len(old), 16))
	for _, e := range old {
		if e.key != 0 {
			m.entries[m.probe(e.key)] = e
		}
	}
}

// Delete removes a key if it is present.
func (m *Map) Delete(key uint64) {
	if m.n == 0 {
		return
	}
	hole, mask := m.probe(key), uint64(len(m.entries)-1)
	if m.entries[hole].key == 0 {
		return
	}
	// Move later entries of the run back, unless that would put them before their home.
	for i := (hole + 1) & mask; m.entries[i].key != 0; i = (i + 1) & mask {
		if (i-m.entries[i].key)&mask >= (i-hole)&mask {
			m.entries[hole], hole = m.entries[i], i
		}
	}
	m.entries[hole] = entry{}
	m.n--
}

// Clear removes all keys, in time proportional to their number.
func (m *Map) Clear() {
	switch {
	case m.n == 0:
	case len(m.entries) > 16*m.n:
		*m = Map{}
	default:
		clear(m.entries)
		m.n = 0
	}
}
