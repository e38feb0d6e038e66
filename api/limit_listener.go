package api

import (
	"net"
	"sync"
)

// limitListener is a listener that limits the number of connections, in total and per remote host.
// It closes excess connections at once, so that a flood neither blocks other clients nor exhausts
// file descriptors.
type limitListener struct {
	net.Listener
	maxTotal, maxPerHost int

	mu      sync.Mutex
	total   int
	perHost map[string]int
}

func newLimitListener(l net.Listener, maxTotal int) *limitListener {
	return &limitListener{Listener: l, maxTotal: maxTotal, maxPerHost: max(1, maxTotal/4), perHost: map[string]int{}}
}

// Accept returns the next connection that is within the limits.
func (c *limitListener) Accept() (net.Conn, error) {
	for {
		conn, err := c.Listener.Accept()
		if err != nil {
			return nil, err
		}
		host, _, err := net.SplitHostPort(conn.RemoteAddr().String())
		if err != nil {
			host = conn.RemoteAddr().String()
		}
		if !c.acquire(host) {
			_ = conn.Close()
			continue
		}
		return &limitedConn{Conn: conn, release: sync.OnceFunc(func() { c.release(host) })}, nil
	}
}

func (c *limitListener) acquire(host string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.total >= c.maxTotal || c.perHost[host] >= c.maxPerHost {
		return false
	}
	c.total++
	c.perHost[host]++
	return true
}

func (c *limitListener) release(host string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.total--
	if c.perHost[host]--; c.perHost[host] == 0 {
		delete(c.perHost, host)
	}
}

// limitedConn is a connection that releases its slot in the listener when it is closed.
type limitedConn struct {
	net.Conn
	release func()
}

func (g *limitedConn) Close() error {
	g.release()
	return g.Conn.Close()
}
