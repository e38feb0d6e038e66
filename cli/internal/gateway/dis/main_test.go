package dis

import (
	"context"
	"encoding/hex"
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func TestMain(m *testing.M) {
	session.Init()
	os.Exit(m.Run())
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expectNear(t testing.TB, what string, got, want sim.Vec, within float64) {
	t.Helper()
	if !(minus(got, want).Length() <= within) {
		t.Errorf("%s is %v, not within %g of %v", what, got, within, want)
	}
}

// openDIS returns the PDUs that npm's open-dis 1.3.6 has made in testdata/open-dis.js.
func openDIS(t testing.TB) (list [][]byte) {
	text, err := os.ReadFile("testdata/open-dis.hex")
	must(t, err)
	for line := range strings.FieldsSeq(string(text)) {
		data, err := hex.DecodeString(line)
		must(t, err)
		list = append(list, data)
	}
	return list
}

func monterey() sim.Vec { return sim.Vec{X: -121.9, Y: 36.6, Z: 3000} }

// bandit is a red aircraft that flies east at 200 m/s, and climbs at 10.
func bandit(number uint16) entityState {
	return entityState{Version: 7, Exercise: 1, ID: entityID{2, 3, number}, Force: 2, Type: entityType{Kind: 1, Domain: 2},
		Algorithm: fpw, Location: centred(monterey()), Velocity: narrow(horizon(monterey()).toWorld(sim.Vec{X: 200, Z: 10}))}
}

func peer(port uint16) netip.AddrPort { return netip.AddrPortFrom(netip.IPv6Loopback(), port) }

// wire is a socket in memory, with which the clock of synctest can go on.
type wire struct {
	incoming chan []byte
	mu       sync.Mutex
	written  []written
}

type written struct {
	entityState
	data []byte
	at   time.Time
}

func (w *wire) ReadFromUDPAddrPort(buffer []byte) (int, netip.AddrPort, error) {
	if data, ok := <-w.incoming; ok {
		return copy(buffer, data), peer(1), nil
	}
	return 0, peer(0), net.ErrClosed
}

func (w *wire) WriteTo(data []byte, _ net.Addr) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s, _, err := decode(data)
	if errors.Is(err, errUnknown) { // a shot or an acknowledgement
		err = nil
	}
	w.written = append(w.written, written{s, data, time.Now()})
	return len(data), err
}

func (w *wire) LocalAddr() net.Addr { return net.UDPAddrFromAddrPort(peer(2)) }
func (w *wire) Close() error        { close(w.incoming); return nil }

// wired returns a gateway without sockets.
func wired(t *testing.T, options string) (*Gateway, *wire) {
	s, err := parseSpec("127.0.0.1:0" + options)
	must(t, err)
	w := &wire{incoming: make(chan []byte)}
	return &Gateway{s, w, w}, w
}

func exercise(t *testing.T, end string) session.Options {
	return session.Options{Models: []sim.Model{platforms.Model()}, File: "exercise", End: end, Out: t.TempDir(),
		Regions: 1, Workers: 1, Participants: []participant.Terms{{Name: "dis"}}}
}

// judged returns the options for a scenario that a second participant reads.
func judged(t *testing.T, scenario string, end sim.Duration) session.Options {
	o := exercise(t, end.String())
	o.File = filepath.Join(t.TempDir(), "s.yaml")
	o.Participants = append(o.Participants, participant.Terms{Name: "judge"})
	must(t, os.WriteFile(o.File, []byte(scenario), 0o600))
	return o
}

// trial is a run with a gateway. counts and err are set once wait has returned.
type trial struct {
	session.Run
	playing sync.WaitGroup
	counts  Counts
	err     error

	mu   sync.Mutex
	said string
}

func start(t *testing.T, o session.Options, g *Gateway, pace string) *trial {
	o.Pace = pace
	x := &trial{Run: session.Start(context.Background(), o)}
	factor, _ := number(pace, 0, 1e9)
	h := feed.Host{Run: x.Run.(participant.Run), Name: "dis", Pace: func() float64 { return factor }, Notify: func(text string) {
		t.Log(text)
		x.mu.Lock()
		defer x.mu.Unlock()
		x.said += text + "\n"
	}}
	x.playing.Go(func() {
		if x.counts, x.err = g.Play(t.Context(), h); x.err != nil {
			_ = x.Stop(context.Background())
		}
	})
	t.Cleanup(x.stop)
	return x
}

func (x *trial) stop() {
	_ = x.Stop(context.Background())
	_, _ = x.Wait(context.Background())
	x.playing.Wait()
}

func (x *trial) wait(t *testing.T) *summary.Summary {
	t.Helper()
	s, err := x.Wait(t.Context())
	must(t, err)
	x.playing.Wait()
	must(t, x.err)
	return s
}
