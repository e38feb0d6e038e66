package command

import (
	"context"
	"errors"
	"os"

	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// Each pod compares its program with the one that has started its Job, before it computes or hands
// out anything. Asking one pod would not do, since nodes may keep different images under one tag.

const imageRemedy = "add --build DIR to k8s run, or give it an --image with the client's program " +
	"under a new tag, because nodes keep an image that they have pulled"

// clientOfPod returns the client of this pod's Job, or nil if it is not known.
func (e *Env) clientOfPod() (*spotcheck.Client, error) {
	client, err := session.DecodeSubmitter(os.Getenv(spotcheck.Variable))
	if err != nil {
		return nil, usage.Errorf("%s: %w; unset it", spotcheck.Variable, err)
	}
	if client == nil {
		return nil, nil
	}
	return client, explainToClient(client, client.CheckVersion(e.Models))
}

// explainToClient rewrites an error that is due to the program in the image. client may be nil.
func explainToClient(client *spotcheck.Client, err error) error {
	if d, ok := errors.AsType[*spotcheck.Difference](err); ok {
		return usage.Errorf("%s: %s", d.Between("the image", "the client"), imageRemedy)
	}
	if client != nil && !client.Sample.IsOwn() && errors.As(err, new(scenario.Problems)) {
		return usage.Errorf("%v\nthe client (%v) accepts this scenario, but the image has %v: %s",
			err, client.Build(), spotcheck.ThisBuild(), imageRemedy)
	}
	return err
}

// checkClientOfRank returns a usage error if the client has another model. It leaves any other
// error to the rank, which knows whether another pod may succeed.
func (e *Env) checkClientOfRank(ctx context.Context, o session.Options) error {
	client, err := e.clientOfPod()
	if err != nil || client == nil || client.Sample.IsOwn() {
		return err
	}
	o.Internal.MayContinue = true
	p, err := session.PackOutline(ctx, o)
	if err == nil {
		err = p.CheckClient(ctx, client)
	}
	if errors.As(err, new(*spotcheck.Difference)) || errors.As(err, new(scenario.Problems)) {
		return explainToClient(client, err)
	}
	return nil
}

// checkClientOfPart returns a usage error if the client of this pod has another model. Otherwise it
// returns unloaded, which is the error from loading the part's sweep s, or nil.
func (e *Env) checkClientOfPart(ctx context.Context, s *sweep.Sweep, unloaded error) error {
	client, err := e.clientOfPod()
	if err != nil {
		return err
	}
	if unloaded != nil {
		return explainToClient(client, unloaded)
	}
	return explainToClient(client, session.CheckSweepClient(ctx, s, client))
}
