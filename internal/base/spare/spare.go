// Package spare hands memory from one run to the next, since allocating and clearing it is most of
// what a very short run costs.
package spare

// Memory holds emptied buffers between the runs of one goroutine. The zero value holds none, and a
// nil *Memory keeps nothing.
type Memory struct{ buffers any }

// Keep stores buffers in place of any earlier ones. They must not refer to the run that has used
// them.
func (m *Memory) Keep(buffers any) {
	if m != nil {
		m.buffers = buffers
	}
}

// Take removes and returns what Keep has stored, or nil.
func (m *Memory) Take() (buffers any) {
	if m != nil {
		buffers, m.buffers = m.buffers, nil
	}
	return buffers
}
