package node_test

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/sim"
)

// reachRecipe adds to a recipe the further ways in which entities reach one another: a network,
// groups, ranges by kind, lookups, distant sends, a spawn radius and payloads of variable length.
type reachRecipe struct {
	// Nodes is 0 without a network.
	Nodes int
	Edges []sim.Edge
	// Unplaced is the share of entities that are at no node.
	Unplaced  float64
	HasGroups bool
	// Ranges holds, by kind, its range as a multiple of Limits.Range, or 1 to leave it unset.
	Ranges []float64
	// Watchers, if not 0, is how many entities the first kind has. They stand still.
	Watchers int
	// Parents is what the kinds declare with SetParents: nothing, the truth, or a wrong guess.
	Parents string
	// Seen is nil unless the kinds say from how far they are seen.
	Seen *seenRecipe
}

// drawReachRecipe draws a model of drawRecipe or drawLayeredRecipe, and adds a reachRecipe.
func drawReachRecipe(seed uint64) *recipe {
	r, draw := new(sim.NewRand(seed, 97)), drawRecipe
	if r.Bernoulli(0.1) {
		draw = drawLayeredRecipe
	}
	p := draw(seed)
	x, l := &reachRecipe{HasGroups: r.Bernoulli(0.25)}, &p.Limits
	if p.Reach = x; p.Layers == nil && !p.Rush && r.Bernoulli(0.6) {
		p.Space, p.Entities, *l = sim.Space{}, p.Entities+10, sim.Limits{Lookahead: min(l.Lookahead, 30*sim.Millisecond)}
	}
	if p.Space.Kind == sim.NoSpace {
		x.drawNetwork(r, l)
	} else {
		x.drawRanges(r, p)
	}
	if l.LocalSends && r.Bernoulli(0.5) {
		l.Distant = max(l.Lookahead, 1) + oneOf(r, 0, 50*sim.Millisecond, 2*sim.Second)
	}
	if l.Speed > 0 && r.Bernoulli(0.5) {
		l.SpawnRadius = l.Range * oneOf(r, 0.1, 0.5, 2)
	}
	if p.Space.Kind != sim.NoSpace && p.Layers == nil && l.Lookahead > 0 && r.Bernoulli(0.4) {
		l.Visibility = l.Lookahead + oneOf(r, 0, 1, 100*sim.Millisecond, sim.Second)
	}
	if p.Space.Kind != sim.NoSpace && l.Speed > 0 && r.Bernoulli(0.6) {
		x.drawRovers(r, p)
	}
	return p
}

// drawRovers lets the watchers move and spawn, and children be born far away.
func (x *reachRecipe) drawRovers(r *sim.Rand, p *recipe) {
	x.Parents = oneOf(r, "", "all", "first", "first")
	p.Limits.LocalSends, p.Limits.Distant = false, 0
	if x.Watchers > 0 {
		p.Kinds[0] = p.Kinds[1]
		if r.Bernoulli(0.5) { // Limits.Range is then that of the watchers
			for i := range x.Ranges {
				x.Ranges[i] = 0.2
			}
			x.Ranges[0] = 1
		}
	}
	if r.Bernoulli(0.5) {
		p.Limits.SpawnRadius = 30 * p.Limits.Range
	}
}

// drawNetwork draws a chain or a ring with a few further edges, of which some are slow.
func (x *reachRecipe) drawNetwork(r *sim.Rand, l *sim.Limits) {
	x.Nodes, x.Unplaced, l.LocalSends = oneOf(r, 1, 5, 20, 40), oneOf(r, 0, 0, 0.1), r.Bernoulli(0.85)
	delays := []sim.Duration{oneOf(r, 0, 200*sim.Millisecond), oneOf(r, 200*sim.Millisecond, sim.Second), 3 * sim.Second}
	for i := range x.Nodes + int(r.IntN(4)) - 1 {
		from, to := i, i+1
		if i >= x.Nodes {
			from, to = int(r.IntN(int64(x.Nodes))), int(r.IntN(int64(x.Nodes)))
		}
		if r.Bernoulli(0.95) {
			x.Edges = append(x.Edges, sim.Edge{From: fmt.Sprint(from), To: fmt.Sprint(to % x.Nodes), Delay: oneOf(r, delays...), OneWay: r.Bernoulli(0.2)})
		}
	}
}

func (x *reachRecipe) drawRanges(r *sim.Rand, p *recipe) {
	longest := 8.0
	if p.Space.Kind == sim.Torus && p.Limits.Range > 0 {
		size := p.Space.Bounds.Max
		for axis, period := range []float64{size.X, size.Y, size.Z} {
			if p.Space.Periodic[axis] {
				longest = min(longest, period/2/p.Limits.Range*0.999)
			}
		}
	}
	if r.Bernoulli(0.7) {
		x.Watchers, p.Kinds = 1+int(r.IntN(3)), append(p.Kinds[:1:1], p.Kinds...)
		still := make([]float64, actions)
		still[lookNear], still[lookNearest], still[tell] = 2, 1, 1
		p.Kinds[0].Weights, p.Kinds[0].Shy, x.Ranges = still, 1, []float64{longest}
	}
	for len(x.Ranges) < len(p.Kinds) {
		x.Ranges = append(x.Ranges, oneOf(r, 1, 1, 1, 1, 1, 1, 0.5, min(2, longest)))
	}
}

// story is a payload of variable length.
type story struct {
	Small uint8 // padding after it
	Text  string
	Lists [][]int16
}

// reach holds what a randomModel declares for its reachRecipe.
type reach struct {
	net    *sim.Network
	routes *sim.Routes
	groups []*sim.Group
	story  sim.Event[story]
}

// setRange gives a kind the range of behaviour i, and returns it.
func setRange[S any](m *randomModel, k sim.Kind[S], i int) float64 {
	if m.Reach != nil && m.Reach.Parents != "" {
		parents := map[string]sim.KindSet{"all": sim.AnyKind, "first": 1}[m.Reach.Parents]
		k.SetParents(parents, parents)
	}
	if x := m.seenRecipe(); x != nil {
		k.ExpectSeenWithin(x.Within[i] * m.Limits.Range)
	}
	if m.Reach == nil || i >= len(m.Reach.Ranges) || m.Reach.Ranges[i] == 1 {
		return m.Limits.Range
	}
	k.SetRange(m.Limits.Range * m.Reach.Ranges[i])
	return m.Limits.Range * m.Reach.Ranges[i]
}

// someKind returns the kind of a new entity. Few are watchers, since each may cause a rollback.
func (m *randomModel) someKind(r *sim.Rand, number int) randomKind {
	switch {
	case m.Reach == nil || m.Reach.Watchers == 0:
		return oneOf(r, m.kinds...)
	case number < m.Reach.Watchers || r.Bernoulli(0.002):
		return m.kinds[0]
	}
	return oneOf(r, m.kinds[1:]...)
}

// declareReach runs after the entities have been added.
func (m *randomModel) declareReach(b *sim.Builder) (err error) {
	x, r := m.Reach, b.Stream("reach")
	if x.HasGroups {
		m.groups = make([]*sim.Group, 2)
		m.inAnyOrder(b,
			func() { m.groups[0] = sim.DefineGroup(b, "club", 0) },
			func() { m.groups[1] = sim.DefineGroup(b, "kin", oneOf(r, m.sets...)) },
		)
		m.groups[0].Add(1)
		if m.hasClosedGroups() {
			m.groups[0].Close()
			m.groups[1].Close()
		}
	}
	if x.Nodes == 0 {
		return nil
	}
	spec := sim.NetworkSpec{Name: "net", Edges: x.Edges, NodesFrom: "nodes", EdgesFrom: "edges"}
	for node := range x.Nodes {
		spec.Nodes = append(spec.Nodes, fmt.Sprint(node))
	}
	if m.net, err = sim.DefineNetwork(b, spec); err != nil {
		return err
	}
	m.routes = m.net.Routes(sim.ByDelay)
	for i, shift := 0, int(r.IntN(40)); i < m.Entities; i++ {
		if i == 0 || !r.Bernoulli(x.Unplaced) {
			m.net.Place(sim.EntityID(i+1), (7*i+shift)%x.Nodes)
		}
	}
	return nil
}

func (a agent) onStory(s story) {
	a.fold(sim.DigestBytes(uint64(s.Small), []byte(s.Text)))
	for _, list := range s.Lists {
		for i := range list {
			a.fold(uint64(list[i]))
			list[i]++ // no other receiver may see that
		}
	}
	if a.r.Bernoulli(0.2) {
		a.c.Again(oneOf(a.r, 0, a.Step))
	}
}

func (a agent) someStory() story {
	n := int(a.r.IntN(3))
	return story{uint8(n), strings.Repeat("ab", n*int(a.r.IntN(50))), [][]int16{{int16(a.Hash)}, nil, {1, 2}}[:n]}
}

func (a agent) useReach() {
	if a.Reach == nil {
		return
	}
	switch c, r, which := a.c, a.r, a.r.IntN(5); {
	case which == 0 && !a.slips():
		a.lookUp()
	case which == 0 && a.space != nil:
		if seen, ok := c.See(oneOf(r, a.Known[0], a.Known[1], c.Self(), sim.EntityID(r.IntN(int64(a.Entities+2))))); ok {
			other, _ := c.See(a.Known[2])
			a.fold(uint64(other.ID))
			a.foldFloats(c.Offset(c.Position(), seen.Position).Length())
			if circle, err := a.space.Circle(c.Position(), a.sight); err == nil && a.Space.Kind != sim.Torus {
				a.fold(uint64(circle.NextLeave(*seen.Motion, c.Now())))
			}
			a.see([]sim.Seen{seen})
		}
	case which == 1 && a.groups != nil:
		a.useGroup(oneOf(r, a.groups...))
	case which == 2 && a.Limits.Distant > 0:
		if to := oneOf(r, a.Known[0], sim.EntityID(1+r.IntN(int64(a.Entities)))); to != 0 {
			oneOf(r, a.notes...).Send(c, to, a.Limits.Distant+oneOf(r, 0, a.Step), letter{a.Hash, 3, oneOf(r, c.Self(), a.Known[1])})
		}
	case which == 3:
		if to, d, ok := a.route(); ok {
			a.story.Send(c, to, d, a.someStory())
		} else {
			a.Timers[0] = a.story.Schedule(c, r.ExpDuration(a.Step), a.someStory())
		}
	case a.net != nil:
		a.do(tell)
	}
}

func (m *randomModel) hasClosedGroups() bool { return m.Seed%3 == 0 }

func (a agent) useGroup(g *sim.Group) {
	switch c := a.c; a.r.IntN(4) {
	case 0:
		if !a.hasClosedGroups() || (len(a.Faults) > 0 && c.Now() >= a.FaultsFrom) {
			g.Join(c)
		}
	case 1:
		g.Leave(c)
	case 2:
		for _, id := range g.Members(c) {
			a.fold(uint64(id))
		}
		a.fold(map[bool]uint64{true: 3}[g.Has(c, a.Known[0])])
	case 3:
		if !a.Limits.LocalSends || a.Limits.Distant > 0 {
			a.story.Broadcast(c, g, max(a.Limits.Lookahead, a.Limits.Distant), a.someStory())
		}
	}
}

// route returns an entity that may be sent to, and a delay that is allowed for it.
func (a agent) route() (sim.EntityID, sim.Duration, bool) {
	if a.net == nil || !a.Limits.LocalSends {
		to, ok := a.receiver()
		if !ok {
			return 0, 0, false
		}
		return to, a.delay(), true
	}
	node, ok := a.net.NodeOf(a.c.Self())
	if !ok {
		return 0, 0, false
	}
	arc := oneOf(a.r, append([]sim.Arc{{To: node}}, a.net.Arcs(node)...)...)
	if next, ok := a.routes.Next(node, int(a.Hash%uint64(a.net.Nodes()))); ok && a.r.Bernoulli(0.3) {
		arc = next
	}
	to := a.net.Entity(arc.To)
	if len(a.Faults) > 0 && a.c.Now() >= a.FaultsFrom && a.r.Bernoulli(0.01) {
		arc.Delay--
	}
	return to, max(a.delay(), arc.Delay), to != 0
}

// nearby returns a position within the spawn radius, or at if there is none.
func (a agent) nearby(at sim.Vec) sim.Vec {
	if radius := a.Limits.SpawnRadius; radius > 0 && at == a.c.Position() {
		return a.shift(at, radius*oneOf(a.r, 0, a.r.Float64(), 1, 1))
	}
	return at
}
