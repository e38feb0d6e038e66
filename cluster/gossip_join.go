package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/wait"
)

// joinLoop periodically tries the join addresses that have no live node, because memberlist does
// not heal a network partition by itself.
func (g *gossip) joinLoop(ctx context.Context) {
	for {
		pause := g.c.Timing.Rejoin
		if !g.joinOnce(ctx) {
			pause = min(pause, 250*time.Millisecond)
		} else if len(g.all()) < g.c.Expected {
			// Nodes that start together appear in DNS one by one.
			pause = min(pause, 500*time.Millisecond)
		}
		pause += rand.N(pause/4 + 1)
		if wait.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// joinOnce tries once to join each configured or saved address that has no live node. It reports
// whether any address has been reached so far, which counts as true if Config.Join is empty.
func (g *gossip) joinOnce(ctx context.Context) bool {
	own := g.net.Addr().String()
	there := map[string]bool{own: true}
	for _, p := range g.all() {
		if p.alive {
			there[p.addr] = true
		}
	}
	reached := len(g.c.Join) == 0
	var missing []string
	for _, addr := range g.seeds(ctx) {
		if there[addr] {
			reached = true
			continue
		}
		missing = append(missing, addr)
	}
	for _, addr := range missing {
		if ctx.Err() != nil {
			return reached
		}
		if _, err := g.ml.Join([]string{addr}); err != nil {
			g.logJoinError("cannot join", addr, err)
			continue
		}
		reached = true
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if reached && !g.contacted {
		g.contacted = true
		wait.Signal(g.wake)
	}
	return g.contacted
}

// logJoinError logs why an address could not be joined. Until the first contact the operator needs
// to know, so each distinct error is logged at info level once a minute. Repetitions and later
// errors are logged at debug level.
func (g *gossip) logJoinError(what, addr string, err error) {
	_, contacted := g.settled()
	reason := err
	var joined interface{ WrappedErrors() []error }
	if errors.As(err, &joined) && len(joined.WrappedErrors()) == 1 {
		reason = joined.WrappedErrors()[0] // memberlist wraps it in several lines
	}
	if !contacted {
		g.mu.Lock()
		g.joinError = reason.Error()
		g.mu.Unlock()
	}
	same := strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' {
			return -1 // ports change with every attempt
		}
		return r
	}, reason.Error())
	level := slog.LevelInfo
	if contacted || g.failed.recentlyLogged(fmt.Sprint(what, addr, same)) {
		level = slog.LevelDebug
	}
	g.c.Log.Log(context.Background(), level, what, "addr", addr, "error", reason)
}

// why returns the last join error, or "" if an address was reached or none was tried.
func (g *gossip) why() string {
	g.mu.RLock()
	defer g.mu.RUnlock()
	if g.contacted {
		return ""
	}
	return g.joinError
}

// seeds returns the addresses in Config.Join, in the peers file and from Cluster.Seek, resolved to
// ip:port. A host that cannot be resolved is logged and skipped.
func (g *gossip) seeds(ctx context.Context) []string {
	var addrs []string
	port := strconv.Itoa(int(g.net.Addr().Port()))
	given := append(slices.Clone(g.c.Join), g.remembered()...)
	if sought := g.sought.Load(); sought != nil {
		given = append(given, *sought)
	}
	for _, j := range given {
		host, p, err := net.SplitHostPort(j)
		if err != nil {
			host, p = strings.Trim(j, "[]"), port
		}
		if ip, err := netip.ParseAddr(host); err == nil {
			addrs = append(addrs, net.JoinHostPort(ip.Unmap().String(), p))
			continue
		}
		short, cancel := context.WithTimeout(ctx, g.c.Timing.Request)
		ips, err := net.DefaultResolver.LookupNetIP(short, "ip", host)
		cancel()
		if err != nil {
			g.logJoinError("cannot resolve join address", host, err)
			continue
		}
		for _, ip := range ips {
			addrs = append(addrs, net.JoinHostPort(ip.Unmap().String(), p))
		}
	}
	slices.Sort(addrs)
	return slices.Compact(addrs)
}

// maxRemembered is the maximum number of addresses saved for the next start.
const maxRemembered = 32

func (g *gossip) peersFile() string { return filepath.Join(g.c.Dir, "peers") }

// remembered returns the addresses that save last stored, in this process or an earlier one, or nil
// if there are none. They are needed because, after a restart of all nodes, the addresses in
// Config.Join may no longer exist.
func (g *gossip) remembered() []string {
	f, err := os.Open(g.peersFile())
	if err != nil {
		return nil
	}
	defer f.Close()
	b, _ := io.ReadAll(io.LimitReader(f, 1<<16))
	return parsePeers(b)
}

// parsePeers parses one address per line, up to maxRemembered, and skips invalid lines.
func parsePeers(b []byte) []string {
	var addrs []string
	for line := range strings.Lines(string(b)) {
		if a, err := netip.ParseAddrPort(strings.TrimSpace(line)); err == nil && len(addrs) < maxRemembered {
			addrs = append(addrs, a.String())
		}
	}
	return addrs
}

// save stores the addresses of up to maxRemembered other live nodes that may coordinate, for the
// next start. This is best effort, so errors are only logged.
func (g *gossip) save() {
	var b strings.Builder
	n := 0
	for _, p := range g.all() {
		if p.alive && p.name != g.c.Name && mayVote(p.meta.role) && n < maxRemembered {
			fmt.Fprintln(&b, p.addr)
			n++
		}
	}
	if b.Len() == 0 || b.String() == g.saved {
		return
	}
	g.saved = b.String()
	o := atomicfile.Options{Suffix: ".new", Mode: 0o600}
	if err := atomicfile.WriteBytes(g.peersFile(), o, []byte(g.saved)); err != nil {
		g.c.Log.Warn("cannot save peer addresses for the next start", "error", err)
	}
}
