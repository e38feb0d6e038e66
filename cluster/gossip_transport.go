package cluster

import (
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/simnode/simnode/internal/base/wait"
)

// packets is a memberlist.Transport on the node's port.
type packets struct {
	net     network
	layer   net.Listener
	packets chan *memberlist.Packet
	streams chan net.Conn
	done    chan struct{}
	once    sync.Once
	wait    sync.WaitGroup
}

func newPackets(n network) (*packets, error) {
	l, err := n.Layer(kindGossip)
	if err != nil {
		return nil, err
	}
	return &packets{net: n, layer: l, packets: make(chan *memberlist.Packet, 256), streams: make(chan net.Conn), done: make(chan struct{})}, nil
}

// listen starts receiving. It must be called after memberlist.Create, which listens before it has
// registered this node. If packets arrived earlier, this node could adopt the metadata of its
// previous process from gossip, and no node would learn of the restart.
func (p *packets) listen() {
	go p.read() // ends when the network is closed
	p.wait.Go(p.accept)
}

// maxPacket is the maximum size of a UDP packet, in bytes.
const maxPacket = 65536

func (p *packets) read() {
	buf := make([]byte, maxPacket)
	for {
		n, from, err := p.net.ReadPacket(buf)
		if wait.IsClosed(p.done) || errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil || n == 0 {
			continue // an error caused by an earlier packet, such as a refusal; not fatal
		}
		select {
		case p.packets <- &memberlist.Packet{Buf: slices.Clone(buf[:n]), From: from, Timestamp: time.Now()}:
		case <-p.done:
			return
		}
	}
}

func (p *packets) accept() {
	for {
		conn, err := p.layer.Accept()
		if err != nil {
			return
		}
		select {
		case p.streams <- conn:
		case <-p.done:
			_ = conn.Close()
			return
		}
	}
}

func (p *packets) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	a := p.net.Addr()
	return a.Addr().AsSlice(), int(a.Port()), nil
}

func (p *packets) WriteTo(b []byte, addr string) (time.Time, error) {
	return time.Now(), p.net.WritePacket(b, addr)
}

func (p *packets) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	return p.WriteTo(b, a.Addr)
}

func (p *packets) PacketCh() <-chan *memberlist.Packet { return p.packets }

func (p *packets) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return p.net.Dial(kindGossip, "", addr, timeout)
}

func (p *packets) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return p.net.Dial(kindGossip, a.Name, a.Addr, timeout)
}

func (p *packets) StreamCh() <-chan net.Conn { return p.streams }

func (p *packets) Shutdown() error {
	p.once.Do(func() { close(p.done) })
	err := p.layer.Close()
	p.wait.Wait()
	return err
}
