package node_test

import (
	"fmt"
	"math"

	"github.com/simnode/simnode/sim"
)

// layerRecipe adds steps, a grid, fields, totals and claims to a recipe.
type layerRecipe struct {
	// Every is the length of a step, or 0 for a model without steps.
	Every      sim.Duration
	Activation sim.Activation
	Phases     int
	// Skips is the argument of AllowSkippedSteps. It is 0 but for the models of drawStretchRecipe.
	Skips int
	// Lattice is that of the fields and the grid; its Width is 0 if there are none.
	Lattice  sim.Lattice
	HasGrid  bool
	Capacity sim.Capacity
	// HasAbsent keeps the walkers that show absentBadge off the grid.
	HasAbsent bool
	// Walkers is the number of entities on the grid at the start.
	Walkers int
	Regrows bool
	// Radius is that of the stencil, or -1 for none. Diffuses adds a second stencil.
	Radius   int
	Diffuses bool
	// Box is the lattice of a field in three dimensions; its Width is 0 if there is none.
	Box sim.Lattice3
	// HasEdge gives the bounded fields a fixed value beyond their edges.
	HasEdge bool
	// Agents is the share of turns in which an entity also acts as a container of agents.
	Agents float64
	// Far is the share of actions on a cell that choose it from the whole lattice.
	Far float64
	// IsLong is true for the models of drawLongGridRecipe.
	IsLong bool
	// Weights holds the relative probability of each layerAction.
	Weights []float64
}

type layerAction int

const (
	moveOnGrid layerAction = iota
	claimCell
	lookAround
	findEmpty
	spawnWalker
	changeValue
	readField
	writeField
	takeAmount
	addToTotal
	readTotal
	claimEntity
	misuse
	layerActions
)

// drawLayeredRecipe draws a model of drawRecipe that also has layers.
func drawLayeredRecipe(seed uint64) *recipe {
	p, r := drawRecipe(seed), new(sim.NewRand(seed, 98))
	l := &layerRecipe{Radius: -1, Far: oneOf(r, 0, 0, 0.02, 0.5), Regrows: r.Bernoulli(0.3)}
	p.Layers, p.End = l, min(p.End, sim.Time(oneOf[sim.Duration](r, 6, 10, 10, 20)*sim.Second))
	if r.Bernoulli(0.7) {
		l.Every, l.Phases = oneOf(r, sim.Second, 700*sim.Millisecond, 300*sim.Millisecond), 1+int(r.IntN(3))
		l.Activation, p.Limits.Lookahead = sim.AllAtOnce, min(max(p.Limits.Lookahead, 1), (l.Every-1)/sim.Duration(4*l.Phases))
		if r.Bernoulli(0.3) {
			l.Activation, p.Limits.Lookahead = sim.OneAfterAnother, 0
		}
	}
	if p.Space.Kind != sim.NoSpace {
		l.drawLattice(r, p.Space)
		if l.HasGrid = r.Bernoulli(0.6); l.HasGrid {
			p.Limits.Speed, p.Limits.Hop = 0, 0
			l.Capacity = oneOf(r, sim.ManyPerCell, sim.OnePerCell)
			l.Walkers = min(int(r.IntN(60)), l.Lattice.Width*l.Lattice.Height)
		}
		if l.Every > 0 && r.Bernoulli(0.5) {
			l.Radius, l.Diffuses = oneOf(r, 0, 1, 2, sim.MaxStencilRadius), l.Phases > 1 && r.Bernoulli(0.5)
		}
	}
	for range misuse {
		l.Weights = append(l.Weights, oneOf(r, 0, 1, 1, 5.0))
	}
	l.Weights = append(l.Weights, oneOf(r, 0, 0, 0, 0, 0, 0, 0, 0.02))
	l.HasEdge, l.Agents = r.Bernoulli(0.5), oneOf(r, 0, 0.02, 0.1)
	if p.Space.Dims == 3 && p.Space.Kind != sim.Earth {
		l.drawBox(r, p.Space)
	}
	l.HasAbsent = l.HasGrid && r.Bernoulli(0.4)
	if l.Activation == sim.AllAtOnce && r.Bernoulli(0.3) {
		l.Activation = sim.InBatches
		p.Limits.Lookahead = min(p.Limits.Lookahead, (l.Every-1)/sim.Duration(4*16*l.Phases))
	}
	return p
}

// drawBox draws levels above the start of the lattice, as far as the space has room for them.
func (l *layerRecipe) drawBox(r *sim.Rand, s sim.Space) {
	flat := l.Lattice
	box := sim.Lattice3{Width: min(flat.Width, 130), Height: min(flat.Height, 17), Depth: oneOf(r, 1, 3, 17)}
	box.Size, box.Origin, box.Periodic = flat.Size, flat.Origin, flat.Periodic
	if s.Periodic[2] {
		box.Depth = min(box.Depth, int((s.Bounds.Max.Z-s.Bounds.Min.Z)/box.Size))
	}
	if box.Depth > 0 {
		l.Box = box
	}
}

// drawLattice draws a lattice within the space: a few cells that entities compete for, or a strip
// of more tiles than a region holds.
func (l *layerRecipe) drawLattice(r *sim.Rand, s sim.Space) {
	box := s.Bounds
	if box.Max.X < box.Min.X {
		box.Max.X = 180
	}
	width := oneOf(r, 1, 3, 8, 66, 129, 500, 700)
	size := (box.Max.X - box.Min.X) / float64(width)
	height := oneOf(r, 1, 2, 5)
	if width < 100 && r.Bernoulli(0.3) {
		height = 65
	}
	size = min(size, (box.Max.Y-box.Min.Y)/float64(height)*oneOf(r, 1, 1.9/(2-1/float64(height))))
	l.Lattice = sim.Lattice{Width: width, Height: height, Size: size, Origin: box.Min, Periodic: r.Bernoulli(0.5)}
}

// badge is what a walker shows on the grid.
type badge struct {
	Flag bool // padding after it
	Kin  int32
}

var absentBadge = badge{Flag: true}

// layers holds what a randomModel declares for its layerRecipe.
type layers struct {
	*layerRecipe
	phases  []sim.Phase
	grid    *sim.Grid[badge]
	walkers []sim.Kind[core]
	fields  []*sim.CellField
	totals  []*sim.Total
	claims  []*sim.Claim
	// air is the field in three dimensions, or nil. It is the last of fields.
	air *sim.CellField
	// agentClaims has an entry for the number of each kind of walkers.
	agentClaims map[uint16]*sim.AgentClaims
}

func (m *randomModel) declareLayers(b *sim.Builder) {
	l := &layers{layerRecipe: m.Layers, agentClaims: map[uint16]*sim.AgentClaims{}}
	m.layers = l
	l.claims = []*sim.Claim{sim.DefineClaim(b, "hire"), sim.DefineClaim(b, "eat"), sim.DefineClaim(b, "unanswered")}
	m.addLayers(b)
	l.totals = []*sim.Total{sim.DefineTotal(b, "total", "1", "")}
	if l.Every > 0 {
		b.SetSteps(l.Every, l.Activation)
		b.AllowSkippedSteps(max(l.Skips, 1))
		l.totals = append(l.totals, sim.DefineStepTotal(b, "step-total", "1", ""))
	} else if m.Limits.Lookahead > 0 {
		l.claims[0].SetDelay(sim.Duration(m.Seed%3) * 200 * sim.Millisecond)
	}
	for i := range l.Phases {
		l.phases = append(l.phases, sim.DefinePhase(b, fmt.Sprint("phase", i)))
	}
	if l.Lattice.Width > 0 && !l.IsLong { // so many tiles of fields would take long
		l.declareFields(b)
	}
	if l.HasGrid {
		l.grid = sim.DefineGrid[badge](b, "grid", l.Lattice, l.Capacity)
	}
	if l.HasAbsent {
		l.grid.SetAbsent(absentBadge)
	}
}

func (l *layers) declareFields(b *sim.Builder) {
	l.fields = []*sim.CellField{sim.DefineField(b, "food", "", l.Lattice), sim.DefineField(b, "heat", "", l.Lattice)}
	food, heat := l.fields[0], l.fields[1]
	food.Fill(func(c sim.Cell) float64 { return float64((c.X + c.Y) % 3) })
	if l.Regrows {
		food.Regrow(0.7, 2)
	}
	if r := l.Radius; r >= 0 {
		food.Stencil(l.phases[0], r, func(c *sim.Context, w *sim.Window) float64 {
			if w.Cell.X%200 >= 130 {
				return w.At(0, 0) // a tile that may stay as it is
			}
			if w.Cell.X%50 == 0 {
				l.totals[0].Add(c, c.Rand().Float64()+heat.At(c, w.Cell))
			}
			return (w.At(-r, 0) + w.At(0, 0) + w.At(r, -r)) / 3
		})
	}
	if l.Diffuses {
		heat.Diffuse(l.phases[1], l.diffusingShare())
	}
	if l.Box.Width > 0 {
		l.declareAir(b)
	}
	for _, f := range l.fields {
		if l.HasEdge && !f.Periodic {
			f.SetEdge(0.5)
		}
	}
}

func (l *layerRecipe) diffusingShare() float64 { return 0.5 / float64(max(l.Skips, 1)) }

// maySkip reports whether a recipe, which may be nil, allows skipped steps.
func (l *layerRecipe) maySkip() bool { return l != nil && l.Skips > 1 }

func (l *layers) declareAir(b *sim.Builder) {
	l.air = sim.DefineField3(b, "air", "", l.Box)
	l.fields = append(l.fields, l.air)
	l.air.Fill3(func(c sim.Cell3) float64 { return float64((c.X + c.Y + c.Z) % 3) })
	if l.Regrows {
		l.air.Regrow(0.7, 2)
	}
	if r := min(l.Radius, 8); r >= 0 {
		l.air.Stencil3(l.phases[0], r, func(_ *sim.Context, w *sim.Window3) float64 {
			return (w.At(-r, 0, r) + w.At(0, 0, 0) + w.At(r, -r, -r)) / 3
		})
	}
	if l.Phases > 1 {
		l.air.DiffuseAndDecay(l.phases[1], l.diffusingShare(), 0.1)
	}
}

// declareWalkers declares two kinds on the grid, of which one shows a value, and adds entities.
func (m *randomModel) declareWalkers(b *sim.Builder) {
	l := m.layers
	for i, show := range []func(*core) badge{nil, func(s *core) badge { return badge{s.Flag, s.Kin} }} {
		k := sim.DefineKind[core](b, fmt.Sprint("walker", i), "")
		l.agentClaims[k.Number()] = sim.DefineAgentClaims(k, fmt.Sprint("agents", i), foldAnswers)
		handleAll(m, k, func(c *sim.Context, s *core) agent {
			return agent{randomModel: m, core: s, c: c, r: c.Rand(), habits: &m.Kinds[i%len(m.Kinds)], isWalker: true, sight: m.Limits.Range}
		})
		sim.Occupy(l.grid, k, show)
		l.walkers = append(l.walkers, k)
	}
	r := b.Stream("walkers")
	for _, cell := range l.Lattice.Shuffled(r)[:l.Walkers] {
		sim.Add(oneOf(r, l.walkers...), l.Lattice.Centre(cell), core{})
	}
}

func handleLayers[S any](l *layers, k sim.Kind[S], e edition, as func(*sim.Context, *S) agent) {
	for i, phase := range l.phases {
		if i == 0 || e > 0 || (int(k.Number())+i)%3 != 0 {
			sim.OnPhase(k, phase, func(c *sim.Context, s *S) {
				a := as(c, s)
				a.actForAgents(l.agentClaims[k.Number()])
				a.onPhase()
			})
		}
	}
	for i, claim := range l.claims {
		if i < 2 {
			sim.OnAnswer(k, claim, func(c *sim.Context, s *S, a sim.Answer) { as(c, s).onAnswer(a) })
		}
		sim.OnClaim(k, claim, func(c *sim.Context, s *S) bool {
			as(c, s).fold(uint64(c.Source()))
			if i > 0 && c.Rand().Bernoulli(0.3) {
				c.Remove()
			}
			return c.Rand().Bernoulli(0.7)
		})
	}
	for _, f := range l.fields {
		sim.OnAnswer(k, f, func(c *sim.Context, s *S, a sim.Answer) { as(c, s).onAnswer(a) })
	}
	if l.HasGrid {
		sim.OnAnswer(k, l.grid, func(c *sim.Context, s *S, a sim.Answer) { as(c, s).onCell(a) })
	}
}

// actForAgents may make enough additions to fill lists, and claims for agents unless claims is nil.
func (a agent) actForAgents(claims *sim.AgentClaims) {
	if a.fields == nil || !a.r.Bernoulli(a.Agents) {
		return
	}
	var batch sim.ClaimBatch
	c, f := a.c.Restricted("it is an agent"), oneOf(a.r, a.fields...)
	places := []sim.Vec{a.somePlace(f), a.somePlace(f)}
	for key := range oneOf[uint64](a.r, 3, 40, 300) {
		switch at, which := oneOf(a.r, places...), a.r.IntN(100); {
		case which == 0:
			f.SetAtPosition(c, at, 2)
		case which < 20 && claims != nil:
			claims.TakeAt(c, &batch, uint64(c.Self())<<10+key, f, at, 1)
		default:
			f.AddAtPosition(c, at, a.r.Uniform(-0.1, 0.2))
		}
	}
	if claims != nil {
		claims.Await(a.c, &batch)
	}
}

func foldAnswers(_ *sim.Context, s *core, answers []sim.AgentAnswer, _ bool) {
	for _, a := range answers {
		s.fold(a.Key ^ map[bool]uint64{true: 5}[a.Won] ^ uint64(a.Cell.X)<<8 ^ uint64(a.Z)<<20)
	}
}

// somePlace returns a position in a field, above someCell.
func (a agent) somePlace(f *sim.CellField) sim.Vec {
	cell := a.someCell()
	if f != a.air {
		return a.Lattice.Centre(cell)
	}
	box := a.Box
	return box.Centre(sim.Cell3{X: cell.X % box.Width, Y: cell.Y % box.Height, Z: int(a.r.IntN(int64(box.Depth)))})
}

func (a agent) onPhase() {
	a.fold(uint64(a.c.Step()) ^ uint64(a.c.Source()))
	if a.Layers.maySkip() {
		a.fold(uint64(a.c.SinceLastStep()))
	}
	a.useLayers()
	if a.r.Bernoulli(0.3) {
		a.do(action(a.r.Pick(a.habits.Weights)))
		a.do(cancelTimer)
	}
}

func (a agent) onAnswer(answer sim.Answer) {
	a.fold(map[bool]uint64{true: 5}[answer.Won] ^ uint64(answer.Target) ^ uint64(answer.Cell.X)<<8)
	// A phase has no room for the claims of many answers in a row.
	if a.counter.Add(a.c, 1); a.Retried != a.c.Now()/sim.Time(max(a.Every, 1))+1 && a.r.Bernoulli(0.2) || a.r.Bernoulli(0.002) {
		a.Retried = a.c.Now()/sim.Time(max(a.Every, 1)) + 1
		a.useLayers()
	}
}

func (a agent) onCell(answer sim.Answer) {
	switch {
	case !answer.Won || a.r.Bernoulli(0.1):
	case a.isWalker && a.r.Bernoulli(0.8):
		left := a.grid.Cell(a.c)
		if a.HasAbsent {
			a.Flag = a.r.Bernoulli(0.2) // the way back to a grid with one entity per cell
		}
		if a.grid.Move(a.c, answer.Cell); a.r.Bernoulli(0.05) {
			a.spawnWalker(left)
		}
	default:
		a.spawnWalker(answer.Cell)
	}
	a.onAnswer(answer)
}

func (a agent) useLayers() {
	if a.layers == nil {
		return
	}
	c, r := a.c, a.r
	switch what := layerAction(r.Pick(a.layers.Weights)); {
	case what == addToTotal:
		oneOf(r, a.totals...).Add(c, oneOf(r, 1, -1e300, 1e300, r.Normal(0, 1), math.Copysign(0, -1)))
	case what == readTotal:
		t := oneOf(r, a.totals...).Read(c)
		if a.Every > 0 && r.Bernoulli(0.3) {
			t = a.totals[1].Previous(c)
		}
		a.foldFloats(float64(t.Count), t.Sum, t.Min, t.Max)
	case what == claimEntity:
		if to := oneOf(r, a.Known[0], sim.EntityID(1+r.IntN(int64(min(a.Entities, 4))))); to != 0 {
			oneOf(r, a.claims...).On(c, to)
		}
	case what == misuse:
		a.misuse()
	case what >= readField && a.fields != nil:
		a.useField(what, oneOf(r, a.fields...), a.someCell())
	case what >= moveOnGrid && what < readField && a.HasGrid:
		a.useGrid(what, a.someCell())
	}
}

// someCell returns a cell that is usually near the entity, and often one that others choose too.
func (a agent) someCell() sim.Cell {
	l := a.Lattice
	if a.r.Bernoulli(a.Far) {
		return l.Random(a.r)
	}
	c := l.CellAt(a.c.Position())
	if !l.Contains(c) {
		c = sim.Cell{X: min(max(c.X, 0), l.Width-1), Y: min(max(c.Y, 0), l.Height-1)}
	}
	if a.r.Bernoulli(0.4) {
		return sim.Cell{X: c.X &^ 31}
	}
	return l.RandomAround(a.r, c, oneOf(a.r, sim.Moore(1), sim.VonNeumann(2), sim.Moore(20)))
}

func (a agent) useField(what layerAction, f *sim.CellField, cell sim.Cell) {
	switch {
	case f == a.air || a.r.Bernoulli(0.2):
		a.useFieldAt(what, f, a.somePlace(f))
	case what == readField:
		a.foldFloats(f.At(a.c, cell))
	case what == takeAmount:
		f.Take(a.c, cell, oneOf(a.r, 0, 1, 1, 2.0))
	case a.r.Bernoulli(0.3):
		f.Set(a.c, cell, a.r.Uniform(0, 3))
	default:
		f.Add(a.c, cell, a.r.Float64())
	}
}

func (a agent) useFieldAt(what layerAction, f *sim.CellField, at sim.Vec) {
	switch {
	case what == readField:
		rise := f.Gradient(a.c, at)
		a.foldFloats(f.AtPosition(a.c, at), rise.X, rise.Y, rise.Z)
	case what == takeAmount:
		f.TakeAtPosition(a.c, at, oneOf(a.r, 0, 1, 1, 2.0))
	case a.r.Bernoulli(0.3):
		f.SetAtPosition(a.c, at, a.r.Uniform(0, 3))
	default:
		f.AddAtPosition(a.c, at, a.r.Uniform(-1, 1))
	}
}

func (a agent) useGrid(what layerAction, cell sim.Cell) {
	c, g := a.c, a.grid
	switch {
	case what == lookAround:
		for _, o := range g.Near(c, cell, oneOf(a.r, sim.Moore(0), sim.Moore(2), sim.Disc(3), sim.VonNeumann(40)), a.someKinds()) {
			a.fold(uint64(o.ID) ^ uint64(o.Cell.X)<<32 ^ a.kindName(o.Kind)<<20 ^ uint64(o.Value.Kin) ^ map[bool]uint64{true: 64}[o.Value.Flag])
			a.learn(o.ID)
			if a.IsLong {
				a.greet(o.ID)
			}
		}
		if a.isWalker {
			n := oneOf(a.r, sim.Moore(1), sim.VonNeumann(3), sim.Disc(7))
			drawn, _ := g.RandomNeighbour(c, n, a.someKinds(), badge{})
			a.fold(uint64(g.Count(c, n, a.someKinds(), badge{})) ^ uint64(drawn.ID))
		}
	case what == findEmpty:
		if a.isWalker {
			cell, _ = g.RandomEmptyNear(c, oneOf(a.r, sim.Moore(1), sim.Disc(5)))
			a.fold(uint64(cell.X))
		}
		if a.Far > 0 {
			cell, _ = g.RandomEmpty(c)
			a.fold(uint64(cell.X))
		}
	case what == changeValue:
		a.Flag = !a.Flag || (a.HasAbsent && a.Capacity == sim.OnePerCell)
	case a.Capacity == sim.OnePerCell && a.isWalker && a.r.Bernoulli(0.3):
		g.MoveIfEmpty(c, cell)
	case a.Capacity == sim.OnePerCell:
		g.Claim(c, cell)
	case what == spawnWalker:
		a.spawnWalker(cell)
	case a.isWalker:
		g.Move(c, cell)
	}
}

func (a agent) spawnWalker(cell sim.Cell) {
	if a.Kin < 3 {
		a.Kin++
		a.learn(sim.Spawn(a.c, oneOf(a.r, a.walkers...), a.Lattice.Centre(cell), core{Hash: a.Hash, Kin: a.Kin + 1}))
	}
}

// misuse does what may break a rule of steps or layers.
func (a agent) misuse() {
	switch which := a.r.IntN(6); {
	case which == 0:
		a.c.Again(sim.Second)
	case which == 1:
		a.totals[0].Add(a.c, math.NaN())
	case which == 2 && a.fields != nil:
		a.fields[0].Add(a.c, sim.Cell{X: -1}, 1)
	case which == 3 && a.isWalker:
		a.c.Publish(sim.At(a.c.Position()))
	case a.HasGrid:
		a.grid.Move(a.c, a.someCell())
	}
}
