package dis

import (
	"fmt"
	"hash/fnv"
	"time"
)

// A network or a relay may deliver a shot twice. Its event number alone does not tell that: numbers
// wrap, a simulator that starts again reuses them, and the parts of a cluster munition share one.
// So a repeat must have the same content too, and must follow soon.

const (
	repeatWindow = 5 * time.Second
	// maxRecent is how many shots are remembered at least. Twice as many are at most.
	maxRecent = 1 << 15
)

// recentShots holds when shots were heard, by their identities.
type recentShots struct{ newer, older map[uint64]time.Time }

func (r *recentShots) has(identity uint64, now time.Time) bool {
	heard, found := r.newer[identity]
	if !found {
		heard, found = r.older[identity]
	}
	return found && now.Sub(heard).Abs() < repeatWindow
}

func (r *recentShots) add(identity uint64, now time.Time) {
	if identity == 0 {
		return
	}
	if r.newer == nil || len(r.newer) == maxRecent {
		r.older, r.newer = r.newer, map[uint64]time.Time{}
	}
	r.newer[identity] = now
}

// identity returns heardShot.identity for the PDU of a shot. A relay may change the timestamp, so
// that counts only if the sender does not number its events.
func (e *event) identity(pdu []byte) uint64 {
	var stamp uint32
	if e.shot.event == 0 {
		if stamp = e.Timestamp; stamp>>1 == 0 {
			return 0
		}
	}
	h := fnv.New64a()
	h.Write(pack(e.PDUType, stamp))
	h.Write(pdu[headerSize:])
	return h.Sum64()
}

// identity returns heardShot.identity for the interaction of a shot with an event number.
func (m *Message) identity(event uint16) uint64 {
	if event == 0 {
		return 0
	}
	h := fnv.New64a()
	fmt.Fprintf(h, "%s %x", m.Class, m.Values) // which sorts the names
	return h.Sum64()
}
