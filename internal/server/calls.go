package server

import (
	"context"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/server/internal/calls"
)

// serveCalls registers the calls that other nodes may make. Each kind of call is declared beside
// its handler.
func (n *Node) serveCalls() {
	n.progressSource.serveCalls(n.peers)
	n.logLines.serveCalls(n.peers)
	n.bundleFiles.serveCalls(n.peers)
	n.stuckReport.serveCalls(n.peers)
	n.sweepWorkers.ServeCalls(n.peers)
	n.exec.serveCalls(n.peers)
	n.exec.copies.serveCalls(n.peers)

	askResult.Serve(n.peers, n.serveResult)
	askFile.Serve(n.peers, n.serveFile)
	askKeptResults.Serve(n.peers, n.exec.results.serveKept)
	askDrain.Serve(n.peers, n.drainSelf)
	askKnows.Serve(n.peers, n.knows)
	askSpace.Serve(n.peers, n.space)
	askStored.Serve(n.peers, n.storedBytes)
	askUsage.Serve(n.peers, serveUsage)

	// Only the leader is asked these.
	askTrend.Serve(n.peers, n.serveTrend)
	askPolicy.Serve(n.peers, n.servePolicy)
	askView.Serve(n.peers, n.serveView)
	askSteer.Serve(n.peers, n.serveSteer)
	askExchange.Serve(n.peers, n.serveExchange)
	askRelay.Serve(n.peers, n.serveRelay)
}

// askLeader calls the leader, without retries. It gives up if the leader changes.
func askLeader[Q, A any](ctx context.Context, n *Node, call calls.Kind[Q, A], q Q) (a A, err error) {
	leader, term := n.cluster.Leader()
	if leader == "" {
		return a, errNoViewer
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for wait.Sleep(ctx, watchEvery) == nil {
			// A leader that was restarted at once has its old name, but not the request.
			if now, nowTerm := n.cluster.Leader(); now != leader || nowTerm != term {
				cancel()
			}
		}
	}()
	a, err = call.Ask(ctx, n.peers, leader, q)
	if err != nil && ctx.Err() != nil {
		return a, errNoViewer
	}
	return a, err
}
