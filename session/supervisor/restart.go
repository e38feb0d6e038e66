package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/summary"
)

const (
	// shortLife is the lifetime below which a node's exit counts towards a crash loop.
	shortLife = 10 * time.Second
	// maxShortLives is the number of such exits in a row at which the run fails.
	maxShortLives = 10
	// startTries is the number of attempts to restart a node. The second half use new ports, since
	// another process may have taken the old ones.
	startTries = 10
	// restartPause is the delay between attempts.
	restartPause = 200 * time.Millisecond
)

// Watch restarts each node process that exits, until ctx is done. It calls lost after each restart.
// If a node cannot be restarted or keeps exiting, it calls giveUp and returns.
func (p *Cluster) Watch(ctx context.Context, lost func(what string), giveUp func(error)) {
	short := make([]int, len(p.children))
	gone := make(chan int)
	await := func(i int, c *child) {
		if wait.For(ctx, c.ended) {
			wait.Send(ctx, gone, i)
		}
	}
	for i, c := range p.list() {
		go await(i, c)
	}
	for {
		var i int
		select {
		case i = <-gone:
		case <-ctx.Done():
			return
		}
		old := p.list()[i]
		short[i]++
		if time.Since(old.began) > shortLife {
			short[i] = 1
		}
		if short[i] >= maxShortLives {
			giveUp(fmt.Errorf("%w; it exited %d times shortly after starting", old.failure(), maxShortLives))
			return
		}
		c, err := p.replace(ctx, i)
		if err != nil {
			if ctx.Err() == nil {
				giveUp(fmt.Errorf("%w; it cannot be restarted: %w", old.failure(), err))
			}
			return
		}
		go await(i, c)
		lost(old.name + " " + old.end())
	}
}

// list returns the current node processes.
func (p *Cluster) list() []*child {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]*child(nil), p.children...)
}

// replace restarts node i with its data directory and, if possible, its old addresses. It waits
// until the node listens.
func (p *Cluster) replace(ctx context.Context, i int) (*child, error) {
	var err error
	for try := range startTries {
		if try > 0 && wait.Sleep(ctx, restartPause) != nil {
			return nil, ctx.Err()
		}
		var c *child
		if c, err = p.restart(i, try >= startTries/2); err != nil {
			continue
		}
		if err = p.awaitListening(ctx, c); err == nil {
			return c, nil
		}
		c.kill() // the process may be running despite the error
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return nil, err
}

// errStopping is returned for a restart after Stop.
var errStopping = errors.New("the run is ending")

// restart starts a new process for node i, on new ports if elsewhere is set.
func (p *Cluster) restart(i int, elsewhere bool) (*child, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return nil, errStopping
	}
	at := p.children[i].at
	if elsewhere {
		at = Address{Address: anyPort, API: anyPort}
	}
	c, err := p.startNode(i, len(p.children), at.Address, at.API)
	if err != nil {
		return nil, err
	}
	if !elsewhere {
		c.at = at // keep the addresses even if the process never reports them
	}
	p.children[i] = c
	p.order(c)
	return c, nil
}

// end describes briefly how a process ended.
func (c *child) end() string {
	var exit *exec.ExitError
	switch {
	case c.err == nil:
		return "ended"
	case errors.As(c.err, &exit) && !exit.Exited():
		return "was " + strings.TrimPrefix(exit.String(), "signal: ")
	}
	text := c.err.Error()
	if lastOutput := strings.TrimSpace(c.output.text()); lastOutput != "" {
		lines := strings.Split(lastOutput, "\n")
		text += ", " + lines[len(lines)-1]
	}
	return "exited (" + summary.OneLine(text) + ")"
}

// unresponsiveTimeout is how long all nodes may be unresponsive before Ask gives up.
const unresponsiveTimeout = 2 * time.Minute

// Ask calls question with a client of the nodes. It retries while the nodes are unreachable or have
// no leader.
func (p *Cluster) Ask(ctx context.Context, question func(*api.Client) error) error {
	var since time.Time
	for range wait.Poll(ctx, restartPause) {
		c, err := p.client()
		if err != nil {
			return err
		}
		asked := time.Now()
		err = question(c)
		c.Close()
		switch {
		case err == nil || !isTransient(err):
			return err
		case since.IsZero(), time.Since(asked) > unresponsiveTimeout/2:
			// A stream that lasted this long had a response.
			since = time.Now()
		case time.Since(since) > unresponsiveTimeout:
			// Not %w: the cause is no unreachable external cluster.
			return fmt.Errorf("the nodes have not responded for %v: %v", unresponsiveTimeout, err)
		}
	}
	return context.Cause(ctx)
}

// isTransient reports whether an error may be transient.
func isTransient(err error) bool {
	refusal, ok := errors.AsType[*api.Error](err)
	return errors.As(err, new(*api.Unreachable)) || (ok && refusal.Kind == api.Unavailable)
}
