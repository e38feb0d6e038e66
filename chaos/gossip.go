package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// gossip models a membership protocol. Nodes hear from each other directly or through a third node,
// and consider a node dead once it has been silent for a while.
type gossip struct {
	w *world
	r *stream
	// heard[i][j] is the time at which node i last heard from node j.
	heard [][]time.Duration
	// boot[i][j] is the boot ID that node i last heard from node j, or empty if none.
	boot [][]string
	// leaving[i][j] and draining[i][j] are the flags that node i last heard from node j.
	leaving, draining [][]bool
	// health[i][j] is the health that node i last heard from node j.
	health   [][]control.Health
	lastView [][]control.Node
}

func newGossip(w *world, seed uint64) *gossip {
	n := len(w.hosts)
	return &gossip{
		w: w, r: newStream(seed, streamGossip), lastView: make([][]control.Node, n),
		heard: square[time.Duration](n), boot: square[string](n), leaving: square[bool](n), draining: square[bool](n),
		health: square[control.Health](n),
	}
}

// round runs one round of gossip on every running node, and schedules the next round.
func (g *gossip) round() {
	for i, h := range g.w.hosts {
		if !h.running() {
			continue
		}
		for j := range g.w.hosts {
			if g.reaches(i, j) {
				p := g.w.hosts[j].p
				g.heard[i][j] = g.w.now
				g.boot[i][j] = p.boot
				g.leaving[i][j] = p.leaving
				g.draining[i][j] = p.draining
				g.health[i][j] = p.health()
			}
		}
		if h.role == control.Works {
			continue
		}
		nodes := g.view(i)
		if g.lastView[i] == nil || !slices.Equal(nodes, g.lastView[i]) || g.r.Bernoulli(0.05) {
			g.lastView[i] = nodes
			h.input(control.Members{Nodes: nodes})
		}
	}
	g.w.after(g.w.settings.gossipEvery, g.round)
}

func (g *gossip) reaches(i, j int) bool {
	if i == j || g.w.net.connected(i, j) {
		return true
	}
	for k := range g.w.hosts {
		if g.w.net.connected(i, k) && g.w.net.connected(k, j) {
			return true
		}
	}
	return false
}

// view returns the nodes that node i's current process has heard from, sorted by name.
func (g *gossip) view(i int) (nodes []control.Node) {
	for j, h := range g.w.hosts {
		if g.boot[i][j] == "" {
			continue
		}
		nodes = append(nodes, control.Node{
			Name: h.name, Boot: g.boot[i][j], Role: h.role, Workers: h.workers, Alive: g.w.now-g.heard[i][j] <= g.w.settings.suspect, Leaving: g.leaving[i][j],
			Draining: g.draining[i][j], Capacity: g.w.settings.capacities[j], Labels: g.w.settings.labels[j],
			Health: g.health[i][j],
		})
	}
	return nodes
}

// forget clears node i's view when its process dies.
func (g *gossip) forget(i int) {
	clear(g.boot[i])
	g.lastView[i] = nil
}
