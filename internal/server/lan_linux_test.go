package server

import (
	"errors"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// lan simulates the network between a test's nodes. Each node is reached through its own proxy,
// which can delay, lose and block traffic. It needs no support from the operating system, so tests
// with slow links need no privileges.
type lan struct {
	t testing.TB
	// delay is the latency of a packet.
	delay time.Duration
	// lossEvery makes one in every so many packets get lost. If it is 0, none is lost.
	lossEvery int64

	mu sync.Mutex
	// shut is the set of nodes that are cut off.
	shut map[string]bool
	// moved is closed and replaced when shut changes.
	moved chan struct{}
	// at maps the source address of a datagram to its node.
	at map[netip.AddrPort]string
	// carried counts all packets, and lost the lost ones among them. unknownDiallers counts the
	// streams whose dialling node is unknown.
	carried, lost, unknownDiallers atomic.Int64

	group sync.WaitGroup
	ended chan struct{}
}

const (
	// retransmitDelay is the retransmission delay of a stream's lost packet. Later packets wait
	// behind it.
	retransmitDelay = 40 * time.Millisecond
	// packet is the number of stream bytes per packet, and maxInFlight the maximum number of a
	// stream's packets in flight.
	packet, maxInFlight = 1460, 1024
)

func newLAN(t testing.TB, delay time.Duration, lossEvery int64) *lan {
	l := &lan{t: t, delay: delay, lossEvery: lossEvery, shut: map[string]bool{}, moved: make(chan struct{}), at: map[netip.AddrPort]string{}, ended: make(chan struct{})}
	t.Cleanup(func() {
		close(l.ended)
		l.group.Wait()
	})
	return l
}

// plug creates a node's proxy. The node listens behind the proxy and advertises the proxy's
// address.
func (l *lan) plug(c *Config) {
	l.t.Helper()
	var tcp *net.TCPListener
	var udp *net.UDPConn
	var err error
	for range 20 { // the port that is chosen for TCP may be taken for UDP
		if tcp, err = net.ListenTCP("tcp4", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}); err != nil {
			break
		}
		if udp, err = net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: tcp.Addr().(*net.TCPAddr).Port}); err == nil {
			break
		}
		_ = tcp.Close()
	}
	if err != nil {
		l.t.Fatal(err)
	}
	c.Advertise = tcp.Addr().String()
	// The node listens on the same port of another loopback address.
	behind := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 2}), udp.LocalAddr().(*net.UDPAddr).AddrPort().Port())
	c.Bind = behind.String()
	l.mu.Lock()
	l.at[behind] = c.Name
	l.mu.Unlock()
	l.group.Go(func() {
		<-l.ended
		_ = tcp.Close()
		_ = udp.Close()
	})
	l.group.Go(func() { l.streams(tcp, c.Name, behind) })
	l.group.Go(func() { l.packets(udp, c.Name, behind) })
}

// cut isolates nodes from all others until heal. Their streams stall and their datagrams are lost.
func (l *lan) cut(names ...string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.shut)
	for _, name := range names {
		l.shut[name] = true
	}
	close(l.moved)
	l.moved = make(chan struct{})
}

func (l *lan) heal() { l.cut() }

// passes reports whether traffic passes between two nodes, and returns a channel that is closed
// when that may change.
func (l *lan) passes(a, b string) (bool, <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return a == b || !l.shut[a] && !l.shut[b], l.moved
}

// loses counts a packet, and reports whether it is lost.
func (l *lan) loses() bool {
	n := l.carried.Add(1)
	if l.lossEvery > 0 && n%l.lossEvery == 0 {
		l.lost.Add(1)
		return true
	}
	return false
}

// packets forwards datagrams to a node after the delay.
func (l *lan) packets(proxy *net.UDPConn, name string, behind netip.AddrPort) {
	buffer := make([]byte, 1<<16)
	for {
		n, source, err := proxy.ReadFromUDPAddrPort(buffer)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		l.mu.Lock()
		from := l.at[source]
		l.mu.Unlock()
		if open, _ := l.passes(from, name); err != nil || !open || l.loses() {
			continue
		}
		data := append([]byte(nil), buffer[:n]...)
		// Either socket may be closed by then.
		time.AfterFunc(l.delay, func() { _, _ = proxy.WriteToUDPAddrPort(data, behind) })
	}
}

// streams accepts and forwards connections to a node.
func (l *lan) streams(proxy *net.TCPListener, name string, behind netip.AddrPort) {
	for {
		from, err := proxy.AcceptTCP()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			continue
		}
		to, err := net.DialTCP("tcp4", nil, net.TCPAddrFromAddrPort(behind))
		if err != nil {
			_ = from.Close()
			continue
		}
		s := &proxyStream{lan: l, to: name, over: make(chan struct{})}
		l.group.Go(func() { s.carry(from, to, true) })
		l.group.Go(func() { s.carry(to, from, false) })
		l.group.Go(func() {
			select {
			case <-l.ended:
			case <-s.over:
			}
			_ = from.Close()
			_ = to.Close()
		})
	}
}

// proxyStream is a connection through a proxy.
type proxyStream struct {
	lan *lan
	to  string

	mu sync.Mutex
	// from is the node that dialled, according to the stream's first bytes.
	from string
	once sync.Once
	over chan struct{}
}

type delayed struct {
	due  time.Time
	data []byte
}

// carry forwards one direction of a connection until either end is closed.
func (s *proxyStream) carry(from, to *net.TCPConn, begins bool) {
	defer s.end()
	way := make(chan delayed, maxInFlight)
	defer close(way)
	s.lan.group.Go(func() { s.deliver(to, way) })
	buffer := make([]byte, packet)
	var due time.Time
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		if begins {
			s.mu.Lock()
			if s.from = dialler(buffer[:n]); s.from == "" {
				s.lan.unknownDiallers.Add(1)
			}
			s.mu.Unlock()
			begins = false
		}
		at := time.Now().Add(s.lan.delay)
		if s.lan.loses() {
			at = at.Add(retransmitDelay)
		}
		if at.After(due) {
			due = at
		}
		select {
		case way <- delayed{due, append([]byte(nil), buffer[:n]...)}:
		case <-s.over:
			return
		}
	}
}

// deliver writes packets in order when they are due, and waits while either node is cut off.
func (s *proxyStream) deliver(to *net.TCPConn, way <-chan delayed) {
	defer s.end()
	for d := range way {
		time.Sleep(time.Until(d.due))
		for {
			s.mu.Lock()
			from := s.from
			s.mu.Unlock()
			open, moved := s.lan.passes(from, s.to)
			if open {
				break
			}
			select {
			case <-moved:
			case <-s.over:
				return
			case <-s.lan.ended:
				return
			}
		}
		if _, err := to.Write(d.data); err != nil {
			return
		}
	}
}

func (s *proxyStream) end() { s.once.Do(func() { close(s.over) }) }

// dialler returns the name of the dialling node from the header of an unencrypted stream. The
// header has four letters, a four-byte version, one more byte, and length-prefixed strings, of
// which the second is the name.
func dialler(head []byte) string {
	const texts = 9
	if len(head) < texts {
		return ""
	}
	var name []byte
	for rest, i := head[texts:], 0; i < 2; i++ {
		if len(rest) == 0 || len(rest) < 1+int(rest[0]) {
			return ""
		}
		name, rest = rest[1:1+rest[0]], rest[1+rest[0]:]
	}
	return string(name)
}

// lanCluster starts n nodes on a network.
func lanCluster(t testing.TB, l *lan, n int, change func(*Config)) []*Node {
	t.Helper()
	return testCluster(t, n, func(c *Config) {
		l.plug(c)
		// A busy machine must not cause a node to count as lost.
		c.Control.LostAfter, c.Control.GoneAfter = patience, patience
		if change != nil {
			change(c)
		}
	})
}
