package supervisor

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/summary"
)

const (
	// shortLife is how soon after its start a node process ends that may end again and again. After mostShort such
	// ends in a row the run is given up.
	shortLife = 10 * time.Second
	mostShort = 10
	// startTries is how often the start of a process in the place of one that ended is tried, restartPause the time
	// between. The last half of them take other ports, since somebody may have taken the old ones.
	startTries   = 10
	restartPause = 200 * time.Millisecond
)

// Watch starts a new process in the place of each that ends, until ctx is done. lost is told of each that ended and was
// replaced. When that does not help it gives up.
func (p *Cluster) Watch(ctx context.Context, lost func(what string), giveUp func(error)) {
	short := make([]int, len(p.children))
	gone := make(chan int)
	await := func(i int, c *child) {
		select {
		case <-c.ended:
		case <-ctx.Done():
			return
		}
		select {
		case gone <- i:
		case <-ctx.Done():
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
		if short[i]++; time.Since(old.began) > shortLife {
			short[i] = 1
		}
		if short[i] >= mostShort {
			giveUp(fmt.Errorf("%w; it exited %d times shortly after starting", old.failure(), mostShort))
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

// list is the processes that are there now.
func (p *Cluster) list() []*child {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]*child(nil), p.children...)
}

// replace starts the process of node i anew, with its data, where others know it to be.
func (p *Cluster) replace(ctx context.Context, i int) (*child, error) {
	var err error
	for try := range startTries {
		if try > 0 {
			select {
			case <-time.After(restartPause):
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		var c *child
		if c, err = p.restart(i, try >= startTries/2); err != nil {
			continue
		}
		if err = p.started(ctx, c); err == nil {
			return c, nil
		}
		c.kill() // it may be there all the same
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	return nil, err
}

// errStopping says that no process is started any more.
var errStopping = errors.New("the run is ending")

// restart puts a new process in the place of node i.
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
		c.at = at // also if it says nothing
	}
	p.children[i] = c
	return c, nil
}

// end tells in a few words how a process came to its end.
func (c *child) end() string {
	var exit *exec.ExitError
	switch {
	case c.err == nil:
		return "ended"
	case errors.As(c.err, &exit) && !exit.Exited():
		return "was " + strings.TrimPrefix(exit.String(), "signal: ")
	}
	text := c.err.Error()
	if said := strings.TrimSpace(c.output.text()); said != "" {
		lines := strings.Split(said, "\n")
		text += ", " + lines[len(lines)-1]
	}
	return "exited (" + summary.OneLine(text) + ")"
}

// silentFor is how long no node of a run may answer until it is given up.
const silentFor = 2 * time.Minute

// Ask asks the nodes, again where one that was asked is lost, or they do not agree yet on who leads.
func (p *Cluster) Ask(ctx context.Context, question func(*api.Client) error) error {
	var since time.Time
	for {
		c, err := p.client()
		if err != nil {
			return err
		}
		asked := time.Now()
		err = question(c)
		c.Close()
		switch {
		case err == nil || !mayPass(err):
			return err
		case since.IsZero(), time.Since(asked) > silentFor/2: // a stream that has lasted so long was answered
			since = time.Now()
		case time.Since(since) > silentFor:
			return fmt.Errorf("the nodes have not responded for %v: %v", silentFor, err) // no cluster of others
		}
		select {
		case <-time.After(restartPause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// mayPass tells whether the nodes may answer if they are asked again.
func mayPass(err error) bool {
	var none *api.Unreachable
	var told *api.Error
	return errors.As(err, &none) || errors.As(err, &told) && told.Kind == api.Unavailable
}
