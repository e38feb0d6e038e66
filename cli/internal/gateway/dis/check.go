package dis

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/participant"
)

// This file finds the options that do not suit a run, before that has touched any file.

// Check returns the error with which Play would refuse to take part in the run.
func (g *Gateway) Check(run feed.Planned) error {
	_, err := g.mappingFor(run.Description, exchange.Inlets(run.Description))
	return err
}

// mappingFor refuses a run with which the gateway can exchange nothing.
func (g *Gateway) mappingFor(d *participant.Description, inlets []*exchange.Inlet) (*mapping, error) {
	m, err := newMapping(g.spec, d, inlets)
	if err = cmp.Or(g.spec.checkPlace(d), err); err != nil {
		return nil, err
	}
	if len(inlets)+len(m.shotInlets) == 0 && g.spec.to == nil && !g.spec.steers {
		return nil, fmt.Errorf("the scenario accepts no external entities, and none are sent: "+
			"add to=HOST:PORT, or %s", exchange.NoInletHelp)
	}
	return m, nil
}

// Check returns the error with which NewBridge would refuse a run.
func (o *Options) Check(d *participant.Description) error {
	_, err := o.mappingFor(d, nil)
	return err
}

// mappingFor accepts a run without a place on the earth, unless the options give it one.
func (o *Options) mappingFor(d *participant.Description, inlets []*exchange.Inlet) (*mapping, error) {
	m, err := newMapping(o.spec, d, inlets)
	if o.spec.origin != nil {
		err = cmp.Or(err, o.spec.checkPlace(d))
	}
	return m, err
}
