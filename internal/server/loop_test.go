package server

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// shutLink is a link that is full until it is opened.
type shutLink struct{ open bool }

func (*shutLink) Boot(string) string { return "" }

func (g *shutLink) Send(string, []byte) error {
	if !g.open {
		return link.ErrFull
	}
	return nil
}

func quietLoop(l links) *loop {
	loop := newLoop("a", "boot", control.Config{}, &executor{}, slog.New(slog.NewTextHandler(io.Discard, nil)))
	loop.links = l
	return loop
}

// A link that stays full slows the run down. The run continues when the link has room again.
func TestLoopBacklog(t *testing.T) {
	l := &shutLink{}
	loop := quietLoop(l)
	loop.core.Outbox().Send("b", "", make([]byte, maxOutboxBytes+1))
	if !loop.full() {
		t.Fatal("the links are not full")
	}
	loop.woken.Store(false)
	loop.handleInputs()
	if loop.woken.Load() {
		t.Error("the backlog has not ended, and the run continues")
	}
	l.open = true
	loop.handleInputs()
	if loop.full() || !loop.woken.Load() {
		t.Error("the backlog has ended, and the run does not go on")
	}
	// Queued messages of a run that has ended are dropped.
	l.open = false
	loop.core.Outbox().Send("b", "", make([]byte, 100))
	loop.put(control.Applied{State: &control.State{Jobs: []*control.Job{{ID: "job-2", Phase: control.Running, Epoch: 2}}}})
	loop.take()
	loop.handleInputs()
	if loop.core.Outbox().Bytes() != 0 {
		t.Error("messages of an earlier run are kept")
	}
}

// Senders of result pieces and of other nodes' messages block until the loop has emptied a full
// inbox.
//
//simnode:race
func TestLoopHoldsBackInputs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		loop := quietLoop(&shutLink{})
		for range maxInboxResultPieces {
			if err := loop.room(t.Context(), "b"); err != nil {
				t.Fatal(err)
			}
			loop.put(control.FinalPart{})
		}
		loop.receive(control.Heard{From: "b", Message: &control.Batch{}}, maxInboxBytes+1)
		passed := make(chan string, 2)
		go func() {
			_ = loop.room(t.Context(), "b")
			passed <- "piece"
		}()
		go func() {
			loop.receive(control.Heard{From: "b", Message: &control.Batch{}}, 1)
			passed <- "message"
		}()
		synctest.Wait()
		if len(passed) > 0 {
			t.Errorf("a %s did not wait", <-passed)
		}
		loop.take()
		synctest.Wait()
		if len(passed) != 2 {
			t.Errorf("%d go on, not 2", len(passed))
		}
		// Cancelling the context ends the wait.
		ctx, cancel := context.WithCancel(t.Context())
		for range maxInboxResultPieces {
			loop.put(control.RestorePiece{})
		}
		done := make(chan error)
		go func() { done <- loop.room(ctx, "b") }()
		synctest.Wait()
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

// A recording that falls behind slows the run down until its queue is nearly empty.
func TestRecordingBacklog(t *testing.T) {
	woken := 0
	r := &recording{executorHost: executorHost{wake: func() { woken++ }}}
	r.more = sync.NewCond(&r.mu)
	r.put(work{kind: frameWork, data: make([]byte, queueHighWater)})
	if r.full() {
		t.Error("full too early")
	}
	r.put(work{kind: frameWork, data: make([]byte, 1)})
	if !r.full() {
		t.Error("not full")
	}
	r.done(queueHighWater - queueLowWater)
	if !r.full() || woken > 0 {
		t.Error("goes on too early")
	}
	r.done(queueLowWater)
	if r.full() || woken != 1 {
		t.Errorf("full %v, woken %d times", r.full(), woken)
	}
	r.close()
	r.put(work{kind: frameWork, data: make([]byte, queueHighWater+1)})
	if r.full() || !r.isOver() {
		t.Error("a recording that has ended takes more")
	}
}

// Malformed messages are refused and counted.
func TestMalformedMessagesAreRefused(t *testing.T) {
	loop := quietLoop(&shutLink{})
	n := &Node{loop: loop, log: loop.log, peers: calls.NewPeers(t.Context(), "a", nil, loop.log)}
	for i, payload := range [][]byte{nil, {0}, {9, 1, 2}, {nodeloop.KindControl}, {nodeloop.KindControl, 255, 255}, {nodeloop.KindQuestion, '{'}, {nodeloop.KindAnswer, '['}, append([]byte{nodeloop.KindQuestion}, make([]byte, calls.MaxRequestBytes+1)...)} {
		n.received("b", "boot", payload)
		if got := n.refused.total(); got != uint64(i+1) {
			t.Fatalf("payload %d: %d were refused", i, got)
		}
	}
	if loop.take() {
		t.Errorf("%v was taken", loop.taken)
	}
}

func TestSamplerRate(t *testing.T) {
	var s sampler
	at := time.Unix(0, 0)
	for i := range 100 {
		rate := s.rate("job-1", uint64(100*i), at)
		if i > 0 && (rate < 999 || rate > 1001) {
			t.Fatalf("%v a second, not 1000", rate)
		}
		at = at.Add(100 * time.Millisecond)
	}
	if rate := s.rate("job-2", 5, at); rate != 0 {
		t.Errorf("another job begins with %v", rate)
	}
}
