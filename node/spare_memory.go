package node

// SpareMemory holds emptied buffers between the runs of one goroutine, since allocating and clearing
// them is most of what a very short run costs. The zero value holds none, and nil keeps nothing.
type SpareMemory struct{ buffers any }

// Keep stores buffers in place of any earlier ones. They must not refer to the run that has used
// them.
func (m *SpareMemory) Keep(buffers any) {
	if m != nil {
		m.buffers = buffers
	}
}

// Take removes and returns what Keep has stored, or nil.
func (m *SpareMemory) Take() (buffers any) {
	if m != nil {
		buffers, m.buffers = m.buffers, nil
	}
	return buffers
}
