package node_test

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestSparseLookaheadOfManyRegionsKeepsTheDigest(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	want := mustRun(t, towns(t, 200, 1, 5*sim.Second), node.Options{})
	for _, o := range []node.Options{{Regions: 150}, {Regions: 150, Balance: erraticPolicy(1)}} {
		if out := mustRun(t, towns(t, 200, 1, 5*sim.Second), o); out.Digest != want.Digest {
			t.Errorf("%+v: digest %x, want %x", o, out.Digest, want.Digest)
		}
	}
}
