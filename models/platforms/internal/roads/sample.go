package roads

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/fp"
)

// Sampled returns the options for a share of the real trips. Each vehicle then stands for several,
// and so takes more of a link's capacity and room.
func (o Options) Sampled(share float64) Options {
	if share == 1 {
		return o
	}
	o.Sample = share
	o.Spacing /= share
	o.Network = new(*o.Network) // other runs share the network
	o.Network.Links = slices.Clone(o.Network.Links)
	for i := range o.Network.Links {
		o.Network.Links[i].Capacity *= share
	}
	o.Changes = slices.Clone(o.Changes)
	for i := range o.Changes {
		o.Changes[i].Capacity *= share
	}
	return o
}

// scaledUp returns the number of real vehicles that some simulated vehicles stand for.
func (o *Options) scaledUp(vehicles float64) float64 {
	return fp.Unfused(vehicles / cmp.Or(o.Sample, 1))
}
