package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/cluster/transport"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/request"
	"github.com/simnode/simnode/internal/protocol/link"
)

// Kinds of streams on the port.
const (
	kindRaft    byte = 2
	kindGossip  byte = 3
	kindRequest      = request.Stream
)

// network is a realNetwork in production, and an in-memory implementation in tests.
type network interface {
	// Layer returns a listener for incoming streams of one kind.
	Layer(kind byte) (net.Listener, error)
	// Dial opens a stream to the named node, or to any node at addr if name is empty.
	Dial(kind byte, name, addr string, timeout time.Duration) (net.Conn, error)
	// ReadPacket waits for a gossip packet. It returns an error after Close.
	ReadPacket(b []byte) (int, net.Addr, error)
	WritePacket(b []byte, addr string) error
	// Addr returns the address at which other nodes reach this node.
	Addr() netip.AddrPort
	// Links starts the links between nodes.
	Links(linkEvents) error
	Send(to string, message []byte) error
	SendWait(ctx context.Context, to string, message []byte) error
	Backlog(to string) int
	Boot(of string) string
	Drain(ctx context.Context) error
	Forget(name string)
	// Mismatch returns the error of a recent connection with a node of another protocol, or nil.
	Mismatch() error
	Close() error
}

// linkEvents holds the callbacks of the links.
type linkEvents struct {
	// resolve returns the address of a node.
	resolve func(name string) (addr string, known bool)
	// received is called with each incoming message.
	received func(from, boot string, message []byte)
	// replaced is called when a new process has taken the place of a peer.
	replaced func(peer, boot string)
	// refused is called when a peer's machine refuses connections to it.
	refused func(peer string)
}

// realNetwork implements network with sockets.
type realNetwork struct {
	*transport.Transport
	mesh *transport.Mesh
	o    transport.MeshOptions
	udp  *net.UDPConn
	addr netip.AddrPort
	log  logThrottle
	// refused is called when a peer's machine refuses connections to it. Links sets it before the
	// first link exists.
	refused func(peer string)
	// mismatch is the latest connection with a node of another protocol, or nil if there has been
	// none.
	mismatch atomic.Pointer[mismatch]
}

// mismatch is a connection, in either direction, with a node of another protocol.
type mismatch struct {
	err error
	at  time.Time
}

// mismatchLasts is how long a mismatch counts as recent. Nodes try to join each other several times
// within that period.
const mismatchLasts = 30 * time.Second

// listen opens TCP and UDP on one port.
func listen(c *Config) (*realNetwork, error) {
	o := transport.Options{
		Self: link.Identity{Cluster: c.Cluster, Name: c.Name, Boot: c.Boot, Version: uint32(c.Version)},
		Bind: c.Bind,
		TLS:  c.TLS,
		Key:  c.GossipKey,
	}
	_, port, err := net.SplitHostPort(c.Bind)
	if err != nil {
		return nil, fmt.Errorf("bind address %q: %w", c.Bind, err)
	}
	// With port 0, the system may choose a TCP port whose number is in use for UDP.
	attempts := 1
	if port == "0" {
		attempts = 20
	}
	for {
		w, err := listenOnce(o, c)
		if attempts--; err == nil || attempts == 0 {
			return w, err
		}
	}
}

func listenOnce(o transport.Options, c *Config) (*realNetwork, error) {
	w := &realNetwork{o: c.mesh(), log: logThrottle{log: c.Log}}
	o.Event = w.event
	t, err := transport.Listen(o)
	if err != nil {
		return nil, err
	}
	tcp := t.Addr().(*net.TCPAddr)
	udp, err := net.ListenUDP("udp", &net.UDPAddr{IP: tcp.IP, Port: tcp.Port, Zone: tcp.Zone})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("gossip cannot bind UDP port %d: %w", tcp.Port, err), t.Close())
	}
	_ = udp.SetReadBuffer(2 << 20) // a smaller buffer is slower but still correct
	addr, err := advertised(c, tcp)
	if err != nil {
		return nil, errors.Join(err, t.Close(), udp.Close())
	}
	w.Transport = t
	w.udp = udp
	w.addr = addr
	return w, nil
}

// event logs an event of the transport, and calls w.refused if a peer's machine refused a
// connection.
func (w *realNetwork) event(e transport.Event) {
	w.log.logEvent(e)
	if e.What == transport.Unreachable && oserror.IsRefused(e.Err) {
		w.refused(e.Peer)
	}
	if e.What == transport.Refused && errors.Is(e.Err, link.ErrVersion) {
		err := fmt.Errorf("refusing a connection from %s: %w", e.Addr, e.Err)
		w.mismatch.Store(&mismatch{err, time.Now()})
	}
}

func (w *realNetwork) Dial(kind byte, name, addr string, timeout time.Duration) (net.Conn, error) {
	conn, err := w.Transport.Dial(kind, name, addr, timeout)
	if errors.Is(err, link.ErrVersion) {
		w.mismatch.Store(&mismatch{err, time.Now()})
	}
	return conn, err
}

func (w *realNetwork) Mismatch() error {
	last := w.mismatch.Load()
	if last == nil || time.Since(last.at) > mismatchLasts {
		return nil
	}
	return last.err
}

// logThrottle remembers what was logged within the last minute, so that repetitions can be logged
// at debug level.
type logThrottle struct {
	log *slog.Logger

	mu         sync.Mutex
	lastLogged map[string]time.Time
}

func (t *logThrottle) logEvent(e transport.Event) {
	level := slog.LevelWarn
	if e.What == transport.LinkUp || e.What == transport.LinkDown {
		level = slog.LevelInfo
	}
	args := []any{"peer", e.Peer, "addr", e.Addr}
	if e.Err != nil {
		args = append(args, "error", e.Err)
	}
	if t.recentlyLogged(fmt.Sprint(e.What, e.Peer, e.Err)) {
		level = slog.LevelDebug
	}
	t.log.Log(context.Background(), level, string(e.What), args...)
}

// recentlyLogged reports whether text was logged within the last minute. If not, it records text as
// logged now.
func (t *logThrottle) recentlyLogged(text string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := time.Now()
	if last, ok := t.lastLogged[text]; ok && now.Sub(last) < time.Minute {
		return true
	}
	if t.lastLogged == nil || len(t.lastLogged) > 1000 {
		t.lastLogged = map[string]time.Time{}
	}
	t.lastLogged[text] = now
	return false
}

// advertised returns the address at which other nodes reach a node that listens on tcp.
func advertised(c *Config, tcp *net.TCPAddr) (netip.AddrPort, error) {
	host, port := "", ""
	if c.Advertise != "" {
		var err error
		if host, port, err = net.SplitHostPort(c.Advertise); err != nil {
			return netip.AddrPort{}, fmt.Errorf("advertise address %q: %w", c.Advertise, err)
		}
	}
	n := tcp.Port
	if port != "" && port != "0" {
		v, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return netip.AddrPort{}, fmt.Errorf("advertise address %q: port: %w", c.Advertise, err)
		}
		n = int(v)
	}
	ip := tcp.IP
	switch {
	case host != "":
		addrs, err := net.DefaultResolver.LookupNetIP(context.Background(), "ip", host)
		if err != nil {
			return netip.AddrPort{}, fmt.Errorf("advertise address %q: %w", c.Advertise, err)
		}
		return netip.AddrPortFrom(addrs[0].Unmap(), uint16(n)), nil
	case ip.IsUnspecified():
		ip = outboundIP(c.Join)
	}
	a, ok := netip.AddrFromSlice(ip)
	if !ok {
		return netip.AddrPort{}, fmt.Errorf("no address to advertise for %q; %w", c.Bind,
			diagnosis.AdvertiseAddress.As("set --advertise"))
	}
	return netip.AddrPortFrom(a.Unmap(), uint16(n)), nil
}

// reachable replaces a wildcard host, such as 0.0.0.0, with the address that other nodes use.
func reachable(address string, own netip.Addr) string {
	host, port, err := net.SplitHostPort(address)
	if err != nil || (host != "" && !net.ParseIP(host).IsUnspecified()) {
		return address
	}
	return net.JoinHostPort(own.String(), port)
}

// outboundIP returns this machine's source address on the route to a join address, without sending
// a packet there. If there is no such address other than loopback, it returns that of an
// interface; see globalIP.
func outboundIP(join []string) net.IP {
	for _, j := range join {
		host, _, err := net.SplitHostPort(j)
		if err != nil {
			host = j
		}
		conn, err := net.Dial("udp", net.JoinHostPort(host, "9"))
		if err != nil {
			continue
		}
		ip := conn.LocalAddr().(*net.UDPAddr).IP
		_ = conn.Close()
		if !ip.IsLoopback() {
			return ip
		}
	}
	addrs, _ := net.InterfaceAddrs()
	return globalIP(addrs)
}

// globalIP returns the first global IPv4 address, or else the first global IPv6 address, or else
// 127.0.0.1.
func globalIP(addrs []net.Addr) net.IP {
	best := net.IPv4(127, 0, 0, 1)
	for _, a := range addrs {
		switch ipn, ok := a.(*net.IPNet); {
		case !ok || !ipn.IP.IsGlobalUnicast():
		case ipn.IP.To4() != nil:
			return ipn.IP
		case best.IsLoopback():
			best = ipn.IP
		}
	}
	return best
}

func (w *realNetwork) Addr() netip.AddrPort { return w.addr }

func (w *realNetwork) ReadPacket(b []byte) (int, net.Addr, error) { return w.udp.ReadFrom(b) }

func (w *realNetwork) WritePacket(b []byte, addr string) error {
	to, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		return err
	}
	_, err = w.udp.WriteTo(b, to)
	return err
}

func (w *realNetwork) Links(e linkEvents) error {
	w.o.Resolve = e.resolve
	w.o.Received = e.received
	w.o.Replaced = e.replaced
	w.refused = e.refused
	mesh, err := w.Transport.Mesh(w.o)
	w.mesh = mesh
	return err
}

func (w *realNetwork) Send(to string, message []byte) error { return w.mesh.Send(to, message) }

func (w *realNetwork) SendWait(ctx context.Context, to string, message []byte) error {
	return w.mesh.SendWait(ctx, to, message)
}

func (w *realNetwork) Backlog(to string) int { return w.mesh.Backlog(to) }

func (w *realNetwork) Boot(of string) string { return w.mesh.Boot(of) }

func (w *realNetwork) Drain(ctx context.Context) error { return w.mesh.Drain(ctx) }

func (w *realNetwork) Forget(name string) { w.mesh.Forget(name) }

func (w *realNetwork) Close() error { return errors.Join(w.udp.Close(), w.Transport.Close()) }
