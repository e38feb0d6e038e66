package server

import (
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// maxLinesPerResponse is the maximum number of log lines in one response.
const maxLinesPerResponse = 500

// askLogs reads the log lines of a node.
var askLogs = calls.Kind[logsRequest, logsResponse]{Name: "logs"}

type logsRequest struct {
	// After requests the lines after this line number.
	After uint64
	// Last, if positive, requests that many of the most recent lines, and After is ignored.
	Last int
}

type logsResponse struct {
	Lines []api.LogLine
	// After is the number of the last line in Lines, to pass as After in the next request.
	After uint64
}

func (b *logBuffer) serveCalls(p *calls.Peers) {
	askLogs.Serve(p, func(_ context.Context, q logsRequest) (logsResponse, error) {
		if q.Last > 0 {
			q.After = b.before(q.Last)
		}
		lines, last, _ := b.after(q.After, maxLinesPerResponse)
		return logsResponse{Lines: lines, After: last}, nil
	})
}

// Logs implements api.Backend.
func (b backend) Logs(ctx context.Context, q api.LogQuery) (<-chan api.LogLine, error) {
	const backlog = 64
	if q.Node == "" || q.Node == b.config.Name {
		return stream(ctx, b.Node, backlog, func(ctx context.Context, out chan<- api.LogLine) { b.ownLogs(ctx, q, out) }), nil
	}
	first, err := askLogs.Ask(ctx, b.peers, q.Node, logsRequest{Last: q.Lines})
	if err != nil {
		return nil, err
	}
	return stream(ctx, b.Node, backlog, func(ctx context.Context, out chan<- api.LogLine) { b.otherLogs(ctx, q, first, out) }), nil
}

func (b backend) ownLogs(ctx context.Context, q api.LogQuery, out chan<- api.LogLine) {
	at := b.logLines.before(q.Lines)
	for {
		lines, next, updated := b.logLines.after(at, maxLinesPerResponse)
		if !passLines(ctx, lines, out) {
			return
		}
		at = next
		if len(lines) == 0 && !(q.Follow && wait.For(ctx, updated)) {
			return
		}
	}
}

func passLines(ctx context.Context, lines []api.LogLine, out chan<- api.LogLine) bool {
	for _, line := range lines {
		if !wait.Send(ctx, out, line) {
			return false
		}
	}
	return true
}

// otherLogs streams the log lines of another node, starting with the lines in response a. It
// returns after the last line, or keeps polling if q.Follow is set. A failed request ends the
// stream without an error.
func (b backend) otherLogs(ctx context.Context, q api.LogQuery, a logsResponse, out chan<- api.LogLine) {
	for {
		if !passLines(ctx, a.Lines, out) || (len(a.Lines) == 0 && !q.Follow) {
			return
		}
		if len(a.Lines) == 0 && wait.Sleep(ctx, watchEvery) != nil {
			return
		}
		next, err := askLogs.Ask(ctx, b.peers, q.Node, logsRequest{After: a.After})
		if err != nil {
			return
		}
		a = next
	}
}
