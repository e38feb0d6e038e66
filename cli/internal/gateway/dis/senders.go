package dis

import (
	"errors"
	"net/netip"
	"time"

	"github.com/simnode/simnode/internal/base/peeruser"
)

// senderMemory is how long the user of a sender is not looked up again.
const senderMemory = time.Second

// senders keeps the simulators of the machine's other users out of a run. UDP has no connection,
// so a sender whose socket is gone has no user. It is let in, or the last PDUs of the user's own
// simulators would be lost.
type senders struct {
	// local is the address of the gateway.
	local netip.AddrPort
	// checked holds the result of peeruser.CheckUDP for each sender since the time since.
	checked map[netip.AddrPort]error
	since   time.Time
}

// check returns an error if a sender is known to belong to another user.
func (s *senders) check(from netip.AddrPort, now time.Time) error {
	if now.Sub(s.since) > senderMemory {
		s.checked = map[netip.AddrPort]error{}
		s.since = now
	}
	err, known := s.checked[from]
	if !known {
		err = peeruser.CheckUDP(s.local, from)
		s.checked[from] = err
	}
	if errors.Is(err, peeruser.ErrOtherUser) {
		return err
	}
	return nil
}
