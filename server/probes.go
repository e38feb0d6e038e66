package server

import (
	"errors"
	"sync/atomic"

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
		return backend{n}.Ready()
	}
	if p.removed.Load() {
		return errors.New("the node was removed from its cluster; use simnode rejoin to add it back")
	}
	return errors.New("the node is starting or stopping")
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
