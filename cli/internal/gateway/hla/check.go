package hla

import (
	"context"

	"github.com/simnode/simnode/cli/internal/feed"
)

// Check returns the error with which Play would refuse to take part in the run. It tries the names
// and the modules on an RTI that nobody else can reach.
func (g *Gateway) Check(run feed.Planned) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	f := newFederate(ctx, g, feed.Host{Notify: func(string) {}})
	defer f.link.client.Close()
	if err := f.createFederation(run.Description); err != nil || g.rprOptions == nil {
		return err
	}
	return g.rprOptions.Check(run.Description)
}
