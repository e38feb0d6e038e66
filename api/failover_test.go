package api

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// electing is a backend that may or may not have a leader.
type electing struct {
	*fake
	hasLeader func() bool
}

func (e electing) Ready() error {
	if !e.hasLeader() {
		return errors.New("no coordinator")
	}
	return nil
}

func never() bool  { return false }
func always() bool { return true }

func serveNode(t *testing.T, f *fake, hasLeader func() bool) string {
	_, address := serve(t, Config{Backend: electing{f, hasLeader}, Access: Access{UserToken: userToken}})
	return address
}

func serveTLS(t *testing.T, ca *authority) string {
	config := openConfig(newFake())
	config.TLS = &tls.Config{Certificates: []tls.Certificate{ca.issue(t)}, ClientCAs: ca.pool, ClientAuth: tls.VerifyClientCertIfGiven}
	_, address := serve(t, config)
	return address
}

func (f *fake) submissions() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.got)
}

func mustSay(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("got %v, want an error with %q", err, part)
		}
	}
}

func TestEveryCallSkipsANodeWithoutLeader(t *testing.T) {
	bad, good := newFake(), newFake()
	bad.jobs, bad.err = nil, Errorf(Conflict, "the wrong node was asked")
	good.progress <- Progress{Phase: control.Done}
	close(good.lines)
	addresses := serveNode(t, bad, never) + "," + serveNode(t, good, always)
	ctx := t.Context()
	for name, call := range map[string]func(*Client) error{
		"submit":   func(c *Client) error { _, err := c.Submit(ctx, Submission{From: "run"}); return err },
		"status":   func(c *Client) error { _, _, err := c.Status(ctx, "job-1"); return err },
		"results":  func(c *Client) error { _, err := c.Results(ctx, "job-1"); return err },
		"archives": func(c *Client) error { _, _, err := c.Archives(ctx); return err },
		"stop":     func(c *Client) error { return c.Move(ctx, "job-2", control.Stopping) },
		"watch":    func(c *Client) error { return c.Watch(ctx, "job-2", func(Progress) error { return nil }) },
		"logs":     func(c *Client) error { return c.Logs(ctx, LogQuery{}, nil) },
		"file":     func(c *Client) error { return c.File(ctx, "job-1", "rows.csv", io.Discard) },
	} {
		if err := call(newTestClient(t, ClientOptions{Address: addresses})); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

//simnode:race
func TestSubmitFindsTheOneNodeThatGetsALeader(t *testing.T) {
	bad, good := newFake(), newFake()
	bad.fresh = func(context.Context) error { return errors.New("the leader is silent") }
	var probes atomic.Int32
	c := newTestClient(t, ClientOptions{Address: strings.Join([]string{
		serveNode(t, bad, never), serveNode(t, bad, always), serveTLS(t, newAuthority(t)),
		serveNode(t, good, func() bool { return probes.Add(1) > 2 }),
	}, ",")})
	if _, err := c.Submit(t.Context(), Submission{From: "run"}); err != nil || bad.submissions() != 0 || good.submissions() != 1 {
		t.Errorf("%d and %d submissions, want 0 and 1: %v", bad.submissions(), good.submissions(), err)
	}
}

//simnode:race
func TestSubmitSkipsASilentNode(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	c := newTestClient(t, ClientOptions{Address: silent.Addr().String() + "," + serveNode(t, newFake(), always)})
	if _, err := c.Submit(t.Context(), Submission{From: "run"}); err != nil {
		t.Error(err)
	}
}

func TestSubmitWithUnknownOutcomeIsNotRepeated(t *testing.T) {
	f := newFake()
	f.err = Errorf(Unavailable, "the leader was lost")
	c := newTestClient(t, ClientOptions{Address: serveNode(t, f, never) + "," + serveNode(t, f, always) + "," + serveNode(t, f, always)})
	_, err := c.Submit(t.Context(), Submission{From: "run"})
	mustSay(t, err, "the leader was lost", "may have accepted the job")
	if n := f.submissions(); n != 1 {
		t.Errorf("%d submissions", n)
	}
}

func TestEveryAddressGivesItsReason(t *testing.T) {
	secure, alone := serveTLS(t, newAuthority(t)), serveNode(t, newFake(), never)
	options := ClientOptions{Address: secure + "," + alone}
	if _, err := newTestClient(t, options).Nodes(t.Context()); err != nil {
		t.Errorf("a node without a leader still lists nodes: %v", err)
	}
	options.Call = time.Millisecond
	options.Token = userToken // a challenge would have to be answered within Call
	_, err := newTestClient(t, options).Submit(t.Context(), Submission{From: "run"})
	mustSay(t, err, secure+" requires TLS: pass the cluster's CA certificate with --ca", alone+": not ready: no coordinator")
	if !isUnreachable(err) {
		t.Errorf("%T hides its causes", err)
	}
}

//simnode:race
func TestWatchLeavesANodeThatIsCutOff(t *testing.T) {
	first, second := newFake(), newFake()
	first.progress <- Progress{Phase: control.Running, Reason: "no coordinator"}
	second.progress <- Progress{Phase: control.Done}
	var seen atomic.Int32
	c := newTestClient(t, ClientOptions{Address: serveNode(t, first, func() bool { return seen.Load() == 0 }) + "," + serveNode(t, second, always)})
	if err := c.Watch(t.Context(), "job-2", func(Progress) error { seen.Add(1); return nil }); err != nil || seen.Load() != 2 {
		t.Errorf("%d updates: %v", seen.Load(), err)
	}
}

func TestTLSFailuresAreNamed(t *testing.T) {
	ca, other := newAuthority(t), newAuthority(t)
	secure := serveTLS(t, ca)
	tomorrow := func() time.Time { return time.Now().Add(24 * time.Hour) }
	for want, options := range map[string]ClientOptions{
		"does not use TLS":                {Address: serveNode(t, newFake(), always), TLS: &tls.Config{RootCAs: ca.pool}},
		"certificate for another host":    {Address: secure, TLS: &tls.Config{RootCAs: ca.pool, ServerName: "elsewhere"}},
		"is not trusted":                  {Address: secure, TLS: &tls.Config{RootCAs: other.pool}},
		"has expired":                     {Address: secure, TLS: &tls.Config{RootCAs: ca.pool, Time: tomorrow}},
		"client certificate is not valid": {Address: secure, TLS: &tls.Config{RootCAs: ca.pool, Certificates: []tls.Certificate{other.issue(t)}}},
	} {
		_, err := newTestClient(t, options).Nodes(t.Context())
		mustSay(t, err, want)
	}
}

// ailing is a backend that has a leader and a fault.
type ailing struct{ *fake }

func (ailing) Ready() error { return fmt.Errorf("%w: its disk is full", ErrUnhealthy) }

func TestUnhealthyNodesServeWritesOnlyAsALastResort(t *testing.T) {
	ill := newFake()
	_, first := serve(t, Config{Backend: ailing{ill}, Access: Access{UserToken: userToken}})
	_, second := serve(t, Config{Backend: ailing{ill}, Access: Access{UserToken: userToken}})
	if code, text, _ := ask(t, "GET", "http://"+first+pathReady, ""); code != 503 || text != "unhealthy: its disk is full\n" {
		t.Errorf("%s answers %d %s", pathReady, code, text)
	}
	for want, other := range []string{serveNode(t, newFake(), always), second} {
		c, err := NewClient(ClientOptions{Address: first + "," + other})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if _, err := c.Submit(t.Context(), Submission{From: "run"}); err != nil || ill.submissions() != want {
			t.Errorf("unhealthy nodes got %d submissions, want %d: %v", ill.submissions(), want, err)
		}
	}
}
