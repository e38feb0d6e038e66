// Package models lists the models that ship with simnode.
package models

import (
	"github.com/simnode/simnode/models/airspace"
	"github.com/simnode/simnode/models/boids"
	"github.com/simnode/simnode/models/cartpole"
	"github.com/simnode/simnode/models/crowd"
	"github.com/simnode/simnode/models/epidemic"
	"github.com/simnode/simnode/models/grid"
	"github.com/simnode/simnode/models/ising"
	"github.com/simnode/simnode/models/life"
	"github.com/simnode/simnode/models/phold"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/models/queue"
	"github.com/simnode/simnode/models/schelling"
	"github.com/simnode/simnode/models/traffic"
	"github.com/simnode/simnode/models/vicsek"
	"github.com/simnode/simnode/models/wildfire"
	"github.com/simnode/simnode/models/wolfsheep"
	"github.com/simnode/simnode/sim"
)

// All returns the built-in models, sorted by name.
func All() []sim.Model {
	return []sim.Model{
		airspace.Model(), boids.Model(), cartpole.Model(), crowd.Model(), epidemic.Model(), grid.Model(), ising.Model(), life.Model(),
		phold.Model(), platforms.Model(), queue.Model(), schelling.Model(), traffic.Model(), vicsek.Model(),
		wildfire.Model(), wolfsheep.Model(),
	}
}
