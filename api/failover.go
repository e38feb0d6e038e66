package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/internal/base/wait"
)

// A client with several addresses probes a node before it sends a request. Sending first and
// failing over afterwards would not work: a node without a leader holds on to a submission, and the
// client cannot tell afterwards whether it became a job.

const (
	// probeTimeout is how long the client waits for a silent node before it tries the next one.
	probeTimeout = 3 * time.Second
	// probeInterval is the longest pause between rounds of probes while a write waits for a leader.
	probeInterval = 100 * time.Millisecond
)

// endpoint is one of a client's addresses.
type endpoint struct {
	// client is read through clientOf.
	client       any
	index        int
	address, url string
	// isRecent is set once the node has passed checkVersion.
	isRecent atomic.Bool
}

// clusterClient makes the calls of the protocol at one address.
type clusterClient = simnodev1connect.ClusterClient

// clientOf returns an endpoint's client. No field or method names that type, or each importer would
// compile its generic requests and responses again.
func clientOf(node *endpoint) clusterClient { return node.client.(clusterClient) }

// intent says whether a request reads or changes the cluster's state.
type intent int

const (
	reads  intent = iota // a node without a leader may serve it as a last resort
	writes               // only a node with a leader can serve it
)

// health is the result of a probe.
type health int

const (
	healthy    health = iota
	leaderless        // the node says that it is not ready
	unhealthy         // the node has a leader, but also a fault
	doubtful          // slow, lagging, or behind a proxy that does not pass the probe on
	down              // no connection
)

// each calls ask with one node after another, until a node serves the request or the error is not
// one to retry. While nodes have no leader, a write is retried for up to ClientOptions.Call. With
// one address, each calls ask just once, and the node itself waits for an election.
func (c *Client) each(ctx context.Context, why intent, ask func(*endpoint) error) error {
	if len(c.nodes) == 1 {
		_, err := c.try(ctx, c.nodes[0], why, ask)
		return err
	}
	deadline := time.Now().Add(c.options.Call)
	for pause := probeInterval / 32; ; pause = min(2*pause, probeInterval) {
		again, err := c.round(ctx, why, ask)
		if !again || time.Now().After(deadline) {
			return err
		}
		if err := wait.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// round probes the nodes, starting with the one that answered last, and tries the healthy ones. If
// none serves the request, it tries the others that are not down. But a write that finds a
// leaderless node returns with again set instead, so that the caller waits for a leader.
func (c *Client) round(ctx context.Context, why intent, ask func(*endpoint) error) (again bool, _ error) {
	reasons := make(failures, len(c.nodes))
	found := map[health][]*endpoint{}
	first := c.last.Load()
	for _, node := range slices.Concat(c.nodes[first:], c.nodes[:first]) {
		state, err := c.probe(ctx, node, why)
		if ctx.Err() != nil {
			return false, ctx.Err()
		}
		if state == healthy {
			var done bool
			if done, err = c.try(ctx, node, why, ask); done {
				return false, err
			}
		}
		found[state] = append(found[state], node)
		reasons.set(node, err)
	}
	if why == writes && len(found[leaderless]) > 0 {
		return true, reasons
	}
	for _, node := range slices.Concat(found[unhealthy], found[leaderless], found[doubtful]) {
		done, err := c.try(ctx, node, why, ask)
		if done {
			return false, err
		}
		reasons.set(node, err)
	}
	return false, reasons
}

// try sends a request to one node. done reports that no other node should be tried.
func (c *Client) try(ctx context.Context, node *endpoint, why intent, ask func(*endpoint) error) (done bool, _ error) {
	if why == writes {
		if err := c.checkVersion(ctx, node); err != nil {
			return true, err
		}
	}
	err := ask(node)
	if last, ok := errors.AsType[final](err); ok {
		return true, last.error
	}
	if err = c.convertError(ctx, node, err); isTransient(err) {
		return false, err
	}
	c.last.Store(int32(node.index))
	return true, err
}

// probe returns a node's health and, unless the node is healthy, an error that says why. It changes
// nothing in the cluster.
func (c *Client) probe(ctx context.Context, node *endpoint, why intent) (health, error) {
	callCtx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	answer, err := c.readiness(callCtx, node)
	code, text := answer.code, answer.text
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return doubtful, c.convertError(ctx, node, err)
	case err != nil:
		return down, c.convertError(ctx, node, err)
	case code == http.StatusServiceUnavailable && strings.HasPrefix(text, notReady) && printable(text):
		return leaderless, Errorf(Unavailable, "%s", text)
	case code == http.StatusServiceUnavailable && strings.HasPrefix(text, ErrUnhealthy.Error()) && printable(text):
		return unhealthy, Errorf(Unavailable, "%s", text)
	case code != http.StatusOK:
		return doubtful, c.unreachable(node, fmt.Errorf("%s returned HTTP status %d", pathReady, code))
	case why == reads:
		return healthy, nil
	}
	// A node that was cut off a moment ago still reports that it is ready. Status runs a read
	// barrier, which shows whether the node still reaches its leader.
	status, err := clientOf(node).Status(callCtx, connect.NewRequest(&pb.StatusRequest{}))
	if err == nil && status.Msg.Old != "" {
		return doubtful, Errorf(Unavailable, "%s", status.Msg.Old)
	}
	if err = c.convertError(ctx, node, err); isTransient(err) {
		return doubtful, err
	}
	return healthy, nil // The request itself reports any other error, such as a wrong token.
}

// readyAnswer is a response to /readyz.
type readyAnswer struct {
	code          int
	text, version string
}

// isOfNode reports whether a node has answered, and not a proxy in front of it.
func (a readyAnswer) isOfNode() bool {
	return a.text == isReady || strings.HasPrefix(a.text, notReady) ||
		strings.HasPrefix(a.text, ErrUnhealthy.Error())
}

// readiness returns a node's response to /readyz.
func (c *Client) readiness(ctx context.Context, node *endpoint) (readyAnswer, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, node.url+pathReady, nil)
	if err != nil {
		return readyAnswer{}, err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return readyAnswer{}, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, 4<<10))
	text := strings.TrimSpace(string(body))
	return readyAnswer{response.StatusCode, text, response.Header.Get(versionHeader)}, err
}

// cutOff reports whether a node has lost its leader or its health, while another node has both.
func (c *Client) cutOff(ctx context.Context, node *endpoint) bool {
	is := func(n *endpoint, want ...health) bool {
		state, _ := c.probe(ctx, n, reads)
		return slices.Contains(want, state)
	}
	return len(c.nodes) > 1 && is(node, leaderless, unhealthy) &&
		slices.ContainsFunc(c.nodes, func(n *endpoint) bool { return is(n, healthy) })
}

// failures holds the reason why each address did not serve a request, in the order the addresses
// were given.
type failures []error

func (f failures) set(node *endpoint, err error) {
	if !isUnreachable(err) { // an Unreachable names the address itself
		err = fmt.Errorf("%s: %w", node.address, err)
	}
	f[node.index] = err
}

func (f failures) Error() string {
	lines := []string{fmt.Sprintf("none of the %d addresses could serve the request:", len(f))}
	for _, err := range f {
		lines = append(lines, err.Error())
	}
	return strings.Join(lines, "\n  ")
}

func (f failures) Unwrap() []error { return f }
