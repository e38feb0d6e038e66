package fedpb

import "encoding/binary"

// NewHandle returns the handle with this number. Numbers start at 1.
func NewHandle(id uint32) *Handle {
	return &Handle{Data: binary.BigEndian.AppendUint32(nil, id)}
}

// ID undoes NewHandle. It returns 0 for a missing or malformed handle.
func (h *Handle) ID() uint32 {
	if len(h.GetData()) != 4 {
		return 0
	}
	return binary.BigEndian.Uint32(h.Data)
}

// NewUint64 returns a handle of 8 bytes: a time or interval of either standard type, given as its
// bits, or a number that could outgrow 32 bits.
func NewUint64(bits uint64) *Handle {
	return &Handle{Data: binary.BigEndian.AppendUint64(nil, bits)}
}

// Uint64 undoes NewUint64, and reports whether h has 8 bytes.
func (h *Handle) Uint64() (uint64, bool) {
	if len(h.GetData()) != 8 {
		return 0, false
	}
	return binary.BigEndian.Uint64(h.Data), true
}

// NewHandleSet returns the handles with these numbers.
func NewHandleSet(ids ...uint32) *HandleSet {
	set := &HandleSet{Handles: make([]*Handle, len(ids))}
	for i, id := range ids {
		set.Handles[i] = NewHandle(id)
	}
	return set
}

// IDs returns the ID of each handle in the sender's order, repeats included.
func (s *HandleSet) IDs() []uint32 {
	ids := make([]uint32, len(s.GetHandles()))
	for i, h := range s.GetHandles() {
		ids[i] = h.ID()
	}
	return ids
}
