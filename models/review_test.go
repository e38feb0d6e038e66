package models_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/run/compare"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestBuiltInModelsKeepTheirPromises(t *testing.T) {
	tier.Slow(t)
	for _, name := range slices.Sorted(maps.Keys(shipped())) {
		t.Run(name, func(t *testing.T) {
			setup := func() (*sim.Program, error) { return load(t, name, 1).Program, nil }
			p := load(t, name, 1).Program
			out, err := host.Unrecorded(p, nil).Complete(t.Context(), node.Options{Regions: 1})
			if err != nil {
				t.Fatal(err)
			}
			for _, line := range compare.Review(t.Context(), setup, compare.Result{Digest: out.Digest}) {
				t.Error(line)
			}
		})
	}
}
