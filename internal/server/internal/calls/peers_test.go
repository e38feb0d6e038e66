package calls

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// wires carries payloads between peers in a test. It refuses them while full is set.
type wires struct {
	mu   sync.Mutex
	to   map[string]*Peers
	from string
	full bool
	lose bool
}

func (w *wires) Send(to string, payload []byte) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.full:
		return fmt.Errorf("test: %w", link.ErrFull)
	case w.lose:
		return nil
	case w.to[to] == nil:
		return errors.New("no such node")
	}
	return w.to[to].Receive(w.from, payload[0], payload[1:])
}

var (
	askEcho = Kind[string, string]{Name: "echo"}
	askWait = Kind[struct{}, struct{}]{Name: "wait", Class: View}
)

// twoPeers returns connected peers a and b, and the wires from a. Both peers answer askEcho with
// its request, and askWait when it is cancelled.
func twoPeers(ctx context.Context) (a, b *Peers, w *wires) {
	to := map[string]*Peers{}
	w = &wires{to: to, from: "a"}
	for _, from := range []*wires{w, {to: to, from: "b"}} {
		p := NewPeers(ctx, from.from, from.Send, slog.New(slog.DiscardHandler))
		askEcho.Serve(p, func(_ context.Context, job string) (string, error) {
			if job == "" {
				return "", api.Errorf(api.NotFound, "no job")
			}
			return job, nil
		})
		askWait.Serve(p, func(ctx context.Context, _ struct{}) (struct{}, error) {
			<-ctx.Done()
			return struct{}{}, ctx.Err()
		})
		to[from.from] = p
	}
	return to["a"], to["b"], w
}

//simnode:race
func TestPeersAnswer(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	a, b, _ := twoPeers(ctx)
	var group sync.WaitGroup
	for i := range 20 {
		group.Go(func() {
			job := fmt.Sprint("job-", i)
			if got, err := askEcho.Ask(ctx, a, "b", job); err != nil || got != job {
				t.Errorf("%v, %v", got, err)
			}
		})
	}
	group.Wait()
	var told *api.Error
	if _, err := askEcho.Ask(ctx, a, "b", ""); !errors.As(err, &told) || told.Kind != api.NotFound || told.Text != "no job" {
		t.Errorf("%v", err)
	}
	if _, err := askEcho.Ask(ctx, a, "c", ""); !errors.As(err, &told) || told.Kind != api.Unavailable {
		t.Errorf("%v", err)
	}
	cancel()
	a.Wait()
	b.Wait()
}

// A request times out if its response never comes or its link stays full.
func TestPeersTimeOut(t *testing.T) {
	for _, full := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			a, _, w := twoPeers(t.Context())
			w.full, w.lose = full, !full
			start := time.Now()
			var told *api.Error
			if _, err := askEcho.Ask(t.Context(), a, "b", ""); !errors.As(err, &told) || told.Kind != api.Unavailable {
				t.Errorf("%v", err)
			}
			if took := time.Since(start); took < Timeout || took > Timeout+time.Second {
				t.Errorf("it took %v", took)
			}
			if len(a.asked) > 0 {
				t.Error("the question is kept")
			}
		})
	}
}

// A response from one node is never matched with a request to another.
//
//simnode:race
func TestPeersIgnoreResponsesFromOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, _, w := twoPeers(t.Context())
		w.lose = true
		response := fmt.Appendf(nil, "{\"id\":%d}\n\"job-1\"", a.lastID+1)
		done := make(chan error, 1)
		go func() {
			_, err := askEcho.Ask(t.Context(), a, "b", "job-1")
			done <- err
		}()
		for _, from := range []string{"c", "b"} {
			if synctest.Wait(); len(done) > 0 {
				t.Fatalf("the call has ended before the response of %s", from)
			}
			if err := a.Receive(from, nodeloop.KindAnswer, response); err != nil {
				t.Error(err)
			}
		}
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// A view call has no short timeout, takes no slot from other requests, and is cancelled on the node
// that serves it.
//
//simnode:race
func TestCallsOfViewsWaitAndCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := twoPeers(t.Context())
		ctx, cancel := context.WithCancel(t.Context())
		var group sync.WaitGroup
		for range View.limit() {
			group.Go(func() { _, _ = askWait.Ask(ctx, a, "b", struct{}{}) })
		}
		time.Sleep(10 * Timeout)
		if _, err := askWait.Ask(ctx, a, "b", struct{}{}); err == nil || !strings.Contains(err.Error(), "busy") {
			t.Errorf("one call too many: %v", err)
		}
		if _, err := askEcho.Ask(ctx, a, "b", "job-1"); err != nil {
			t.Error(err)
		}
		cancel()
		group.Wait()
		if synctest.Wait(); len(b.cancels) > 0 {
			t.Errorf("%d calls go on", len(b.cancels))
		}
	})
}

func TestARequestThatIsTooLargeFailsAtOnce(t *testing.T) {
	a, _, _ := twoPeers(t.Context())
	_, err := askEcho.Ask(t.Context(), a, "b", strings.Repeat("x", MaxRequestBytes))
	if err == nil || !strings.Contains(err.Error(), "the request has") {
		t.Fatal(err)
	}
}

func TestANodeCallsItselfWithoutItsLinks(t *testing.T) {
	a, _, w := twoPeers(t.Context())
	w.full = true
	if got, err := askEcho.Ask(t.Context(), a, "a", "job-1"); err != nil || got != "job-1" {
		t.Errorf("got %q and %v, want job-1", got, err)
	}
}

func TestACallOfAnotherVersionIsRefused(t *testing.T) {
	a, b, _ := twoPeers(t.Context())
	defer b.Wait()
	_, err := Kind[string, string]{Name: "new"}.Ask(t.Context(), a, "b", "")
	const want = `node b does not support request "new": it may be running another version`
	if told, ok := errors.AsType[*api.Error](err); !ok || told.Kind != api.Invalid || told.Text != want {
		t.Errorf("got %v, want %s", err, want)
	}
	_, err = Kind[int, string]{Name: askEcho.Name}.Ask(t.Context(), a, "b", 1)
	if err == nil || !strings.Contains(err.Error(), "malformed request") {
		t.Errorf("a request of another type gives %v", err)
	}
}
