package server

import (
	"cmp"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/simnode/simnode/api"
)

// Probes answers health checks for the node whose Config refers to it. It also answers while no
// node is running: a rank loads its scenario before it starts a node, and may start several nodes
// in turn.
type Probes struct {
	*api.Probes
	node atomic.Pointer[Node]
	// removed is set while the process stays out of the cluster that it was removed from.
	removed atomic.Bool
	// shortSince is when a probe first found that the node's run lacks ranks, or nil if it has all.
	shortSince atomic.Pointer[time.Time]
}

// ServeProbes listens on address until Close.
func ServeProbes(address string) (p *Probes, err error) {
	p = &Probes{}
	if p.Probes, err = api.ServeProbes(address, p.ready, p); err != nil {
		return nil, err
	}
	return p, nil
}

func (p *Probes) ready() error {
	if n := p.node.Load(); n != nil {
		return cmp.Or(backend{n}.Ready(), p.checkRanks(n))
	}
	if p.removed.Load() {
		return errors.New("the node was removed from its cluster; use simnode rejoin to add it back")
	}
	return errors.New("the node is starting or stopping")
}

// checkRanks returns an error if n is a rank whose run has lacked others for as long as ranks wait
// for each other. On Kubernetes, the disruption budget can count only against all ranks, and would
// block every drain until the missing ones arrive. It does not protect pods that are not ready.
func (p *Probes) checkRanks(n *Node) error {
	working := n.nodes.working()
	if n.config.disposable == nil || working >= n.config.JobNodes {
		p.shortSince.Store(nil)
		return nil
	}
	p.shortSince.CompareAndSwap(nil, new(time.Now()))
	since := p.shortSince.Load()
	if since == nil || time.Since(*since) < cmp.Or(n.config.RankWait, defaultRankWait) {
		return nil
	}
	return fmt.Errorf("the run has only %d of its %d ranks, so this one may be evicted at any time",
		working, n.config.JobNodes)
}

// Gather implements prometheus.Gatherer.
func (p *Probes) Gather() ([]*dto.MetricFamily, error) {
	if n := p.node.Load(); n != nil {
		return n.metrics.Gather()
	}
	return nil, nil
}

// show sets the node that the probes check. Both p and n may be nil.
func (p *Probes) show(n *Node) {
	if p != nil {
		p.node.Store(n)
	}
}
