package replicate

import (
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Program returns a new program of the replication, as Run executes it. That of a fork must start
// from Snapshot.Start.
func (o Options) Program(setup Setup) (*sim.Program, error) {
	if o.From != nil {
		setup = o.From.withInputs(setup)
	}
	simulation, image, err := o.open(setup, o.Seed, func(*sim.Program) {})
	if err != nil {
		return nil, err
	}
	o.branch(simulation, image, o.Seed)
	return simulation.Program, nil
}

// Start returns the regions with which a fork begins, and the state for record.Fork.
func (s *Snapshot) Start() (regions *node.Restore, recording []byte) {
	return s.regions.Fork(), s.image.Recording
}
