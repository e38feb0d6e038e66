package node

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// A model without a space whose entities are placed on a network is partitioned along a line. Each
// node has a point on the line, near those of its neighbours, and the map divides the line as it
// would a space. So balancing, logging and restoring a map need nothing new. The line depends on
// the number of regions, and no handler or checkpoint sees it. A model without a network gets a
// line too, with the scenario's entities in the order of their IDs.

// line holds the points of a network's nodes.
type line struct {
	// net is nil if no entities are placed on a network.
	net   *sim.Network
	space *spatial.Space
	// at holds the coordinate of each node, between 0 and 1.
	at []float64
	// sheets holds, by node, a bit for each sheet that has an entity there.
	sheets []uint64
	// entities is the number of scenario entities.
	entities int
	// starts is nil unless the first map gives each region a range of IDs and an equal part of the
	// line. It holds the index of each region's first entity, followed by the total.
	starts []uint64
}

// lineWidth is the width of the strip as which a report draws the line.
const lineWidth = 0.25

// newLine arranges the network on which the entities are placed. They must still be present.
func (w *world) newLine() (*line, error) {
	space, err := spatial.New(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: lineWidth}}})
	net := w.prog.Placed
	l := &line{net: net, space: space, entities: w.scenarioEntities}
	if net == nil {
		return l, err
	}
	l.sheets = make([]uint64, net.Nodes())
	weights, links := make([]float64, net.Nodes()), make([]partition.Link, len(net.Edges()))
	for i := range w.scenarioEntities {
		if node, ok := net.NodeOf(sim.EntityID(i + 1)); ok {
			weights[node] += w.weight(i)
			l.sheets[node] |= 1 << w.sheets.of(sim.EntityID(i+1), 0)
		}
	}
	for i, e := range net.Edges() {
		if links[i] = (partition.Link{A: e.From, B: e.To}); w.localSends {
			links[i].Delay = max(e.Delay, w.lookahead)
		}
	}
	l.at = partition.Line(weights, links, w.regions)
	return l, err
}

// place returns the point of an entity. Those that are at no node are spread evenly by their IDs.
func (l *line) place(id sim.EntityID) sim.Vec {
	if l.net != nil {
		if node, ok := l.net.NodeOf(id); ok {
			return l.point(node)
		}
	} else if id <= sim.EntityID(l.entities) && l.starts != nil {
		next, _ := slices.BinarySearch(l.starts, uint64(id))
		first := l.starts[next-1]
		within := (float64(uint64(id)-first) - 0.5) / float64(l.starts[next]-first)
		return sim.Vec{X: (float64(next-1) + within) / float64(len(l.starts)-1), Y: lineWidth / 2}
	} else if id <= sim.EntityID(l.entities) {
		return sim.Vec{X: (float64(id) - 0.5) / float64(l.entities), Y: lineWidth / 2}
	}
	const golden = 0x9e3779b97f4a7c15
	return sim.Vec{X: float64(uint64(id)*golden>>11) / (1 << 53), Y: lineWidth / 2}
}

// divideByID sets l.starts from the regions of the scenario's entities, and returns their map.
func (l *line) divideByID(owner []uint16, regions int) (*partition.Map, error) {
	l.starts = make([]uint64, regions+1)
	middles := make([]partition.Point, regions)
	for r := range regions {
		end, _ := slices.BinarySearch(owner, uint16(r+1))
		l.starts[r+1] = uint64(end)
		middles[r].Pos = sim.Vec{X: (float64(r) + 0.5) / float64(regions), Y: lineWidth / 2}
	}
	return partition.Build(l.space, middles, regions)
}

// shownMap returns the first map, or nil if it divides only IDs, which makes no picture.
func (w *world) shownMap() *partition.Map {
	if w.line != nil && w.line.starts != nil {
		return nil
	}
	return w.firstMap
}

func (l *line) point(node int) sim.Vec { return sim.Vec{X: l.at[node], Y: lineWidth / 2} }

// regionsAt appends to out the regions of the entities at a node. A node without any counts as in
// the first sheet.
func (w *world) regionsAt(node int, out []int) []int {
	for set := max(w.line.sheets[node], 1); set != 0; set &= set - 1 {
		out = append(out, w.pmap.RegionIn(bits.TrailingZeros64(set), w.line.point(node)))
	}
	return out
}

// eachCutEdge calls f for each way by which a region can send to another: an arc, or a node at
// which both have entities.
func (w *world) eachCutEdge(f func(from, to int, delay sim.Duration)) {
	net := w.line.net
	var owners []int
	first := make([]int, net.Nodes()+1)
	for node := range net.Nodes() {
		owners = w.regionsAt(node, owners)
		first[node+1] = len(owners)
	}
	join := func(a, b int, delay sim.Duration) {
		for _, from := range owners[first[a]:first[a+1]] {
			for _, to := range owners[first[b]:first[b+1]] {
				if to != from {
					f(from, to, max(delay, w.lookahead))
				}
			}
		}
	}
	for node := range net.Nodes() {
		join(node, node, 0)
		for _, a := range net.Arcs(node) {
			join(node, a.To, a.Delay)
		}
	}
}

// cutEdges returns the shortest delay of the arcs from each region to each other.
func (w *world) cutEdges() *lbts.Matrix {
	m := w.distantMatrix()
	w.eachCutEdge(func(from, to int, delay sim.Duration) { m.Set(from, to, min(m.At(from, to), delay)) })
	return m
}

// migrateAlongLine moves the entities to the regions that a new map gives them, and returns their
// number.
func (w *world) migrateAlongLine(out []*parcel) (migrated int) {
	leaving := make([][]migrant, w.regions)
	clear(w.sheets.strays)
	w.dir.storePlaces(w)
	w.eachRegion(func(_ int, r *region) {
		r.direct = idRange{}
		r.ents.each(func(slot uint32, e *entity) {
			if to := r.regionFor(slot, w.line.place(e.id)); to != r.id {
				leaving[r.id] = append(leaving[r.id], migrant{slot, to})
			}
		})
	})
	// The last region of a removed entity may now be too far away to send to; see route. So mark
	// all that the map moves as removed. Migration then enters the live ones again.
	removed := makePlace(w.local()[0].id, maxSlots, 1)
	for id := sim.EntityID(1); int(id) <= w.scenarioEntities; id++ {
		if w.dir.find(id).region() != w.regionAt(id, 0, w.line.place(id)) {
			w.dir.set(id, removed)
		}
	}
	return w.migrate(leaving, out)
}

// neighbour is a node that an arc leads to, with the arc's delay.
type neighbour struct {
	node  int
	delay sim.Duration
}

// neighboursOf returns the neighbours of each node of a network, by number and then by delay.
func neighboursOf(net *sim.Network) [][]neighbour {
	all := make([][]neighbour, net.Nodes())
	for node := range all {
		for _, a := range net.Arcs(node) {
			all[node] = append(all[node], neighbour{a.To, a.Delay})
		}
		slices.SortFunc(all[node], func(a, b neighbour) int { return cmp.Or(a.node-b.node, cmp.Compare(a.delay, b.delay)) })
	}
	return all
}

// checkEdge rejects a send that neither stays at a node nor takes the time of an arc.
func (r *region) checkEdge(to sim.EntityID, d sim.Duration, event uint16) {
	w, net := r.world, r.world.prog.Placed
	from, there := r.nodeOf(r.self.id, to, event), r.nodeOf(to, to, event)
	if from == there {
		return
	}
	list := w.neighbours[from]
	i, ok := slices.BinarySearchFunc(list, there, func(n neighbour, node int) int { return n.node - node })
	if !ok {
		remedy := "add one"
		if slices.ContainsFunc(w.neighbours[there], func(n neighbour) bool { return n.node == from }) {
			remedy = "make the one-way edge between them two-way"
		}
		r.breach("event %s sent to entity %d, but no edge leads from node %s to its node %s: %s, or %s",
			w.prog.EventName(event), to, net.Name(from), net.Name(there), remedy, w.otherWays())
	}
	if d < list[i].delay {
		r.breach("event %s sent to entity %d after %v, sooner than the edge from node %s to node %s allows: send it after at least %v",
			w.prog.EventName(event), to, d, net.Name(from), net.Name(there), list[i].delay)
	}
}

// nodeOf returns the node of the sender or the receiver of an event, and rejects one without.
func (r *region) nodeOf(id, to sim.EntityID, event uint16) int {
	w := r.world
	node, ok := w.prog.Placed.NodeOf(id)
	if ok {
		return node
	}
	remedy := "place it with Network.Place in setup, or " + w.otherWays()
	switch {
	case id == 0:
		remedy = "0 is not an entity; it is what Network.Entity returns for a node without entities"
	case id > sim.EntityID(w.scenarioEntities):
		remedy = "only the scenario's entities can be placed, so " + w.otherWays()
	}
	r.breach("event %s sent to entity %d with Limits.LocalSends, but entity %d is not placed at a node: %s",
		w.prog.EventName(event), to, id, remedy)
	return 0
}

// otherWays says how to make a send that Limits.LocalSends forbids.
func (w *world) otherWays() string {
	if d := w.limits.Distant; d > 0 {
		return "send it after at least " + d.String() + ", which is Limits.Distant"
	}
	return "declare a delay for such sends as Limits.Distant, or turn LocalSends off"
}

// storePlaces ends the computing of places, so that the scenario's entities can migrate.
func (d *directory) storePlaces(w *world) {
	if d.starts == nil {
		return
	}
	stored := newDirectory(w.scenarioEntities, w.hasOtherMembers())
	stored.shards = d.shards
	for i := range uint64(w.scenarioEntities) {
		stored.set(sim.EntityID(i+1), d.computed(i))
	}
	*d = *stored
}
