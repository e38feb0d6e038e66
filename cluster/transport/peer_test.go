package transport

import (
	"testing"
	"time"
)

func TestLinkHasATimerOnlyWhileSomethingIsDue(t *testing.T) {
	noKeepalives := func(_ *Options, m *MeshOptions) {
		m.Keepalive = time.Hour
		m.DeadAfter = 2 * time.Hour
		m.Link.HelloEvery = 50 * time.Millisecond
	}
	n := newNetwork()
	a := start(t, n, "a", "1", noKeepalives)
	b := start(t, n, "b", "1", noKeepalives)
	for i := range 3 {
		if err := a.mesh.Send("b", message(i, 1)); err != nil {
			t.Fatal(err)
		}
		// Nothing but a timer makes b acknowledge so small a message.
		eventually(t, "the acknowledgement", func() bool { return a.mesh.Backlog("b") == 0 })
		for _, p := range append(a.mesh.all(), b.mesh.all()...) {
			eventually(t, "the link to rest", func() bool {
				p.mu.Lock()
				defer p.mu.Unlock()
				return p.timerAt == 0
			})
		}
	}
}
