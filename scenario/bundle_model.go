package scenario

import (
	"slices"

	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// BundleModel returns the model among o.Models that a bundle names, after the overrides in o.Set.
// It runs none of the model's code. If it reports false, LoadBundle fails before it runs any.
func BundleModel(data []byte, o Options) (sim.Model, bool) {
	b, err := unpack(data, true)
	if err != nil {
		return sim.Model{}, false
	}
	// Without models, loading stops once it has applied the overrides.
	l := newLoader(b, b.path, Options{Set: o.Set})
	_ = l.load(b.scenario)
	if l.root == nil || l.root.Kind != yamltree.Mapping || l.root.Get("model") == nil {
		return sim.Model{}, false
	}
	name, _ := l.text(l.root.Get("model"), "model")
	i := slices.IndexFunc(o.Models, func(m sim.Model) bool { return m.Name == name })
	if i < 0 {
		return sim.Model{}, false
	}
	return o.Models[i], true
}
