package control

// Envelope carries messages between a coordinator and members by way of a relay. Package nodeloop
// packs and unpacks it, so neither a Coordinator nor an Agent sees one. Its Term is 0.
type Envelope struct {
	Header
	// Coordinator is the node that the letters are for or from.
	Coordinator string
	Letters     []Letter
}

// Letter is a message in an Envelope. It is from Member if ForCoordinator says so, and otherwise
// for Member.
type Letter struct {
	Member  int
	Message Message
}

// Relayed reports whether a message takes the way through a member's relay, if it has one. Those
// are all whose order matters between a coordinator and a member. Signs of life and Broken must not
// depend on another node, and a relay is known to have the epoch only after Assume and Frozen.
func Relayed(m Message) bool { return relayed(m.kind()) }

func relayed(kind byte) bool {
	switch kind {
	case kindPing, kindPong, kindBroken, kindAssume, kindFrozen:
		return false
	case kindBatch, kindParcel, kindObserved, kindFinal, kindRestored, kindRollCall, kindEnvelope:
		return false
	}
	return true
}

func appendEnvelope(dst []byte, m *Envelope) []byte {
	dst = number(text(dst, m.Coordinator), uint64(len(m.Letters)))
	for _, l := range m.Letters {
		dst = Append(number(dst, uint64(l.Member)), l.Message)
	}
	return dst
}

func (r *reader) envelope(h Header) *Envelope {
	m := &Envelope{Header: h, Coordinator: r.text("coordinator")}
	m.Letters = readList(r, "letters", r.Len(), 4, func() Letter {
		member, kind := r.index("member", MaxMembers), r.byte("kind")
		if !relayed(kind) {
			r.fail("%s is in an envelope", kindName(kind))
		}
		return Letter{member, r.message(kind)}
	})
	return m
}
