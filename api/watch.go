package api

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/base/wait"
)

// errSilent ends the stream of a node that keeps its connection open but does not respond, as when
// its process is stopped or the network drops packets.
var errSilent = errors.New("has stopped responding")

// Watch calls see with a job's progress until the job has ended; the last phase is Done or Failed.
// If a node stops responding or is cut off, Watch continues on another. If none responds for a few
// seconds, it repeats the last progress with that as the Reason. If see returns an error, Watch
// stops and returns it.
func (c *Client) Watch(ctx context.Context, job string, see func(Progress) error) error {
	var lost time.Time
	var last Progress
	told := false
	for range wait.Poll(ctx, 300*time.Millisecond) {
		heard := false
		err := c.each(ctx, reads, func(node *endpoint) error {
			return c.watchAt(ctx, node, job, func(p Progress) error {
				heard = true
				told = false
				last = p
				return see(p)
			})
		})
		if heard {
			lost = time.Now()
		}
		// If no node has ever responded, retrying would hide a wrong address.
		if err == nil || !isTransient(err) || lost.IsZero() || time.Since(lost) > c.options.Patience {
			return err
		}
		if !told && (errors.Is(err, errSilent) || time.Since(lost) > min(c.options.Patience/10, 3*time.Second)) {
			told, last.Reason = true, "lost contact with the cluster; retrying: "+strings.Join(strings.Fields(err.Error()), " ")
			last.Cause = ""
			if err := see(last); err != nil {
				return err
			}
		}
	}
	return ctx.Err()
}

// watchAt follows a job at one node. It returns nil only if the job has ended.
func (c *Client) watchAt(ctx context.Context, node *endpoint, job string, see func(Progress) error) error {
	var ended bool
	var probed time.Time
	var messages atomic.Uint64
	var group sync.WaitGroup
	defer group.Wait()
	streaming, end := context.WithCancelCause(ctx)
	defer end(nil)
	group.Go(func() {
		if c.untilSilent(streaming, node, &messages) {
			end(errSilent)
		}
	})
	stream, err := clientOf(node).Watch(streaming, connect.NewRequest(&pb.WatchRequest{Job: job}))
	err = receive(stream, err, func(m *pb.WatchResponse) error {
		messages.Add(1)
		p := fromProgress(m.GetProgress())
		ended = p.Phase.Ended()
		if err := see(p); err != nil {
			return err
		}
		// A job that seems to be waiting may be running, if this node is cut off.
		if !ended && p.Reason != "" && time.Since(probed) > probeTimeout {
			if c.cutOff(ctx, node) {
				return Errorf(Unavailable, "the node at %s is cut off from the coordinator", node.address)
			}
			probed = time.Now()
		}
		return nil
	})
	switch {
	case errors.As(err, new(final)):
		return err
	case ended:
		return nil
	case context.Cause(streaming) == errSilent:
		return errSilent
	case err == nil:
		return errors.New("the stream ended before the job finished")
	}
	return err
}

// untilSilent returns when ctx is done, or with true when a node has sent no message for a while
// and then does not answer a probe. A paused or queued job causes no messages.
func (c *Client) untilSilent(ctx context.Context, node *endpoint, messages *atomic.Uint64) bool {
	for {
		before := messages.Load()
		if wait.Sleep(ctx, c.options.Call/10) != nil {
			return false
		}
		if messages.Load() != before {
			continue
		}
		probing, cancel := context.WithTimeout(ctx, c.options.Call/3)
		_, err := c.readiness(probing, node)
		cancel()
		if err != nil && ctx.Err() == nil && messages.Load() == before {
			return true
		}
	}
}
