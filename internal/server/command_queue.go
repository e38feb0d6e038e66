package server

import (
	"context"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
)

// commandQueue is a queue of commands to append to the Raft log. It drops a command whose key is
// already queued.
type commandQueue struct {
	mu   sync.Mutex
	list []control.Command
	more chan struct{}
}

func (o *commandQueue) put(cmd control.Command) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if slices.ContainsFunc(o.list, func(c control.Command) bool { return c.Key == cmd.Key }) {
		return
	}
	o.list = append(o.list, cmd)
	wait.Signal(o.more)
}

func (o *commandQueue) next(ctx context.Context) (cmd control.Command, ok bool) {
	for {
		o.mu.Lock()
		if len(o.list) > 0 {
			cmd, o.list = o.list[0], o.list[1:]
			o.mu.Unlock()
			return cmd, true
		}
		o.mu.Unlock()
		if !wait.For(ctx, o.more) {
			return cmd, false
		}
	}
}
