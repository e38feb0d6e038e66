package cluster

import (
	"net/netip"
	"testing"
	"time"
)

// hookedNet calls a function whenever its address is requested, which memberlist does just before
// it registers its own node.
type hookedNet struct {
	network
	asked func()
}

func (n hookedNet) Addr() netip.AddrPort {
	n.asked()
	return n.network.Addr()
}

// See packets.listen. The race itself is too narrow to provoke.
//
//simnode:race
func TestGossipIsNotReadBeforeTheNodeIsRegistered(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		w := newMemNet().node("a", "a-2", netip.AddrPort{})
		defer w.Close()
		w.packets <- memPacket{[]byte("early"), w.addr}
		c := &Config{Name: "a", Cluster: "test", Timing: LAN(), Log: logged("a", nil)}
		g, err := startGossip(c, hookedNet{w, func() {
			if time.Sleep(time.Millisecond); len(w.packets) == 0 {
				t.Error("a packet was read too early")
			}
		}}, meta{boot: "a-2"}, func() {})
		if err != nil {
			t.Fatal(err)
		}
		defer g.stop()
		eventually(t, "the packet to be read", func() bool { return len(w.packets) == 0 })
	})
}
