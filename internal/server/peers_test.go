package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
)

// wires carries payloads between peers in a test. It refuses them while full is set.
type wires struct {
	mu   sync.Mutex
	to   map[string]*peers
	from string
	full bool
	lose bool
}

// Boot implements links.
func (w *wires) Boot(string) string { return "" }

// Send implements links.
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
	return w.to[to].receive(w.from, payload[0], payload[1:])
}

// twoPeers returns connected peers a and b, which answer requests with serve.
func twoPeers(ctx context.Context, serve func(context.Context, *request) (*response, error)) (a, b *peers, w *wires) {
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	a, b = newPeers(ctx, log, serve), newPeers(ctx, log, serve)
	to := map[string]*peers{"a": a, "b": b}
	w = &wires{to: to, from: "a"}
	a.links, b.links = w, &wires{to: to, from: "b"}
	return a, b, w
}

//simnode:race
func TestPeersAnswer(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	a, b, _ := twoPeers(ctx, func(_ context.Context, q *request) (*response, error) {
		if q.Job == "" {
			return nil, api.Errorf(api.NotFound, "no job")
		}
		return &response{Data: []byte(q.Job)}, nil
	})
	var group sync.WaitGroup
	for i := range 20 {
		group.Go(func() {
			job := fmt.Sprint("job-", i)
			if got, err := a.ask(ctx, "b", request{Ask: askFile, Job: job}); err != nil || string(got.Data) != job {
				t.Errorf("%v, %v", got, err)
			}
		})
	}
	group.Wait()
	var told *api.Error
	if _, err := a.ask(ctx, "b", request{}); !errors.As(err, &told) || told.Kind != api.NotFound || told.Text != "no job" {
		t.Errorf("%v", err)
	}
	if _, err := a.ask(ctx, "c", request{}); !errors.As(err, &told) || told.Kind != api.Unavailable {
		t.Errorf("%v", err)
	}
	cancel()
	a.wait()
	b.wait()
}

// A request times out if its response never comes or its link stays full.
func TestPeersTimeOut(t *testing.T) {
	for _, full := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			a, _, w := twoPeers(t.Context(), nil)
			w.full, w.lose = full, !full
			start := time.Now()
			var told *api.Error
			if _, err := a.ask(t.Context(), "b", request{}); !errors.As(err, &told) || told.Kind != api.Unavailable {
				t.Errorf("%v", err)
			}
			if took := time.Since(start); took < requestTimeout || took > requestTimeout+time.Second {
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
	a, _, w := twoPeers(t.Context(), nil)
	w.lose = true
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() {
		_, err := a.ask(ctx, "b", request{})
		done <- err
	}()
	eventually(t, "the request", func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return len(a.asked) > 0
	})
	if err := a.receive("c", nodeloop.KindAnswer, []byte(`{"id":1}`)); err != nil {
		t.Error(err)
	}
	cancel()
	if err := <-done; err == nil {
		t.Error("the answer of another node was taken")
	}
}

func FuzzPeersHear(f *testing.F) {
	f.Add(true, []byte(`{"id":1,"ask":"file","job":"job-1","file":"../x","offset":-1}`))
	f.Add(false, []byte(`{"id":1,"data":"AAAA"}`))
	f.Add(true, []byte(strings.Repeat("[", 5000)))
	f.Fuzz(func(t *testing.T, asks bool, data []byte) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		n := &Node{logLines: newLogBuffer(), store: store{t.TempDir()}, config: Config{Name: "a"}}
		log := slog.New(slog.NewTextHandler(io.Discard, nil))
		p := newPeers(ctx, log, func(ctx context.Context, q *request) (*response, error) {
			if q.Ask == askProgress {
				return &response{}, nil
			}
			return n.serve(ctx, q)
		})
		p.links = &wires{lose: true}
		kind := nodeloop.KindAnswer
		if asks {
			kind = nodeloop.KindQuestion
		}
		_ = p.receive("b", kind, data)
		p.wait()
	})
}

// The log buffer returns every line that it still keeps, once and in order.
func TestLogBuffer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := newLogBuffer()
		n := rapid.IntRange(0, 3*keptLines/2).Draw(t, "lines")
		for i := range n {
			b.add(api.LogLine{Text: fmt.Sprint(i)})
		}
		last := rapid.IntRange(0, keptLines).Draw(t, "last")
		at := b.before(last)
		first := n - min(last, n)
		for i := first; i < n; {
			lines, next, _ := b.after(at, rapid.IntRange(1, 5000).Draw(t, "most"))
			if len(lines) == 0 || next <= at {
				t.Fatalf("nothing after %d of %d", at, n)
			}
			for _, l := range lines {
				if l.Text != fmt.Sprint(i) {
					t.Fatalf("line %s, not %d", l.Text, i)
				}
				i++
			}
			at = next
		}
		if lines, _, _ := b.after(at, 10); len(lines) > 0 {
			t.Fatalf("%d lines too many", len(lines))
		}
		if lines, _, _ := b.after(0, 1); n > keptLines && lines[0].Text != fmt.Sprint(n-keptLines) {
			t.Fatalf("the oldest line is %s", lines[0].Text)
		}
	})
}

func TestLogFieldsOfGroups(t *testing.T) {
	b := newLogBuffer()
	log := slog.New(&bufferHandler{logLines: b}).With("a", 1).WithGroup("g").With("b", 2)
	log.Info("hello", "c", 3, slog.Group("h", "d", 4))
	lines, _, _ := b.after(0, 1)
	if got := fmt.Sprint(lines[0].Fields); got != "[{a 1} {g.b 2} {g.c 3} {g.h.d 4}]" {
		t.Error(got)
	}
}

// A view call has no short timeout, takes no slot from other requests, and is cancelled on the node
// that serves it.
//
//simnode:race
func TestCallsOfViewsWaitAndCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, _ := twoPeers(t.Context(), func(ctx context.Context, q *request) (*response, error) {
			if q.Ask == askView {
				<-ctx.Done()
			}
			return &response{}, ctx.Err()
		})
		ctx, cancel := context.WithCancel(t.Context())
		var group sync.WaitGroup
		for range maxCalls {
			group.Go(func() { _, _ = a.ask(ctx, "b", request{Ask: askView}) })
		}
		time.Sleep(10 * requestTimeout)
		if _, err := a.ask(ctx, "b", request{Ask: askView}); err == nil || !strings.Contains(err.Error(), "busy") {
			t.Errorf("one call too many: %v", err)
		}
		if _, err := a.ask(ctx, "b", request{Ask: askFile}); err != nil {
			t.Error(err)
		}
		cancel()
		group.Wait()
		if synctest.Wait(); len(b.calls) > 0 {
			t.Errorf("%d calls go on", len(b.calls))
		}
	})
}
