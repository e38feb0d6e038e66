package node_test

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// edition numbers the versions of an edited model, from 1. All behave alike, but each has its
// declarations in another order, some more than the one before, and some renamed or dropped.
type edition uint64

// order returns the order in which this edition makes n declarations.
func (m *randomModel) order(n int) []int {
	m.shuffles++
	r := sim.NewRand(m.Seed, sim.EntityID(uint64(m.Edition)<<16|m.shuffles))
	order := make([]int, n)
	for i := range order {
		order[i] = i
		if m.Edition > 0 {
			j := r.IntN(int64(i + 1))
			order[i], order[j] = order[j], order[i]
		}
	}
	return order
}

func inRecipeOrder[T any](declared []T, order []int) []T {
	list := make([]T, len(declared))
	for i, x := range declared {
		list[order[i]] = x
	}
	return list
}

// inAnyOrder makes the declarations, and between them those that the editions have added.
func (m *randomModel) inAnyOrder(b *sim.Builder, declarations ...func()) {
	m.gaps++
	r := new(sim.NewRand(m.Seed, sim.EntityID(1000+m.gaps)))
	for e := edition(2); e <= m.Edition; e++ {
		name := fmt.Sprint("added", m.gaps, "_", e)
		declare := oneOf(r,
			addition{"event", func() { sim.DefineEvent[letter](b, name, sim.State) }},
			addition{"event", func() { sim.DefineEvent[string](b, name, sim.Planned) }},
			addition{"kind", func() { sim.DefineKind[core](b, name, "") }},
			addition{"series", func() { sim.DefineCounter(b, name, "1", "") }},
			addition{"", func() { sim.DefinePublic[[3]float32](b) }},
		)
		switch isGone := r.Bernoulli(0.5) && e < m.Edition && declare.sort != ""; {
		case !isGone:
			declarations = append(declarations, declare.call)
		case declare.sort != "event": // none of these is pending
			b.Dropped(declare.sort + " " + name)
		}
	}
	for _, i := range m.order(len(declarations)) {
		declarations[i]()
	}
}

// addition is a declaration that an edition adds. The next may drop it, unless its sort is empty.
type addition struct {
	sort string
	call func()
}

// addLayers puts new tiles before the others, unless a stencil draws from the stream of a tile's ID.
func (m *randomModel) addLayers(b *sim.Builder) {
	for e := m.Edition; e >= 2 && m.Layers.Radius < 0; e-- {
		sim.DefineTotal(b, fmt.Sprint("added_total", e), "1", "")
	}
}

func (m *randomModel) declarePlain(b *sim.Builder, i int) {
	k := m.definePlainKind(b, i)
	if m.Seed%4 == 1 {
		k.Reserve(3000, sim.Team{Workers: 2})
	}
	sight := setRange(m, k, i)
	handleAll(m, k, func(c *sim.Context, s *core) agent {
		if m.Seed%4 == 2 {
			s.visitMemo(c)
		}
		m.countEvent(i, s)
		return agent{m, s, c, c.Rand(), &m.Kinds[i], nil, nil, false, sight}
	})
	m.kinds = append(m.kinds, randomKind{
		add:   func(at sim.Vec) sim.EntityID { return m.addPlain(k, i, at) },
		spawn: func(c *sim.Context, at sim.Vec, s core, _ *rich) sim.EntityID { return sim.Spawn(c, k, at, s) },
	})
}

func (m *randomModel) definePlainKind(b *sim.Builder, i int) sim.Kind[core] {
	name := fmt.Sprint("plain", i)
	if m.Edition == 0 {
		return sim.DefineKind[core](b, name, "")
	}
	if name = m.renamed(b, "kind", name); m.counts(i) {
		return m.defineCountingKind(b, name)
	}
	fields := []reflect.StructField{{Name: "Core", Type: reflect.TypeFor[core]()}}
	added := []any{int8(0), []string{}, 0.0}
	for _, i := range m.order(int(m.Edition)) {
		fields = append(fields, reflect.StructField{
			Name: fmt.Sprint("Added", i), Type: reflect.TypeOf(added[i]), Tag: `default:""`})
	}
	return sim.DefineKindOf[core](b, name, "", reflect.StructOf(fields))
}

// kindName returns a number for a kind that is the same in all editions.
func (m *randomModel) kindName(kind uint16) uint64 {
	if m.Edition == 0 {
		return uint64(kind)
	}
	return uint64(slices.Index(m.sets, 1<<kind))
}

// Each edition resumes from a checkpoint of the one before, in a random layout. From there on it
// must do what the reference does, which runs that edition from the start.
func TestRandomModelsResumeAfterEdits(t *testing.T) {
	t.Parallel()
	withInputs := func(seed uint64) *recipe { return drawInputRecipe(t, seed) }
	stretched := func(seed uint64) *recipe { return drawStretchRecipe(t, seed) }
	draws := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe, drawLayeredRecipe, withInputs, stretched}
	first, end := tier.CostlySeeds(60)
	met := map[string]int{}
	for seed := first; seed < end; seed++ {
		p := draws[seed%uint64(len(draws))](seed)
		p.Faults = nil
		p.Shares = seed%4 == 2
		x := &trial{t: t, recipe: p, rand: new(sim.NewRand(seed, 7)), met: met, got: &tape{}}
		for p.Edition = 1; p.Edition <= 3; p.Edition++ {
			x.sync = oneOf(x.rand, lbts.Conservative, lbts.Speculative)
			from := x.from
			if x.refusesShares() {
				met["refusals"]++
				break
			}
			got := x.next()
			if err := x.compareSince(from, got); err != nil {
				t.Errorf("SIMNODE_SEEDS=%d-%d, edition %d, %s: %v", seed, seed+1, p.Edition, got.layout, err)
				break
			}
			if len(x.shelf.taken) == 0 {
				break
			}
			x.from = oneOf(x.rand, x.shelf.taken[:(len(x.shelf.taken)+1)/2]...)
		}
	}
	if t.Log(met); end-first >= 8 && met["resumes"] < int(end-first)/2 {
		t.Errorf("only %d resumes", met["resumes"])
	}
}

// refusesShares reports whether the next resume is refused, since setup has values for a new field,
// but none for an entity that was spawned.
func (x *trial) refusesShares() bool {
	if x.from == nil || !x.recipe.Shares {
		return false
	}
	p := x.recipe.program(x.t)
	return slices.ContainsFunc(x.from.regions, func(region node.CapturedRegion) bool {
		_, err := node.ReadSaved(x.t.Context(), p, x.from.at, x.shelf.read(x.from, region), nil, nil)
		return err != nil && strings.Contains(err.Error(), "field Share of kind")
	})
}

// compareSince compares the observations since a checkpoint and the final states with those of the
// reference. The digest differs, since it covers the earlier numbers of the events.
func (x *trial) compareSince(from *memoryCheckpoint, got ending) error {
	if from == nil {
		return nil
	}
	p := x.recipe.program(x.t)
	want := runReference(p)
	wanted := slices.DeleteFunc(want.tape.lines, func(line string) bool {
		text, _, _ := strings.Cut(line, " ")
		at, _ := strconv.ParseInt(text, 10, 64)
		return sim.Time(at) < from.at
	})
	lines := x.got.lines[from.lines:]
	if i := firstDifference(lines, wanted); i >= 0 {
		return fmt.Errorf("observation %d is\n%s\nin the reference\n%s\nfailure: %q; the reference ends at %v with %v",
			i, lineAt(lines, i), lineAt(wanted, i), got.failure, want.end, want.failure)
	}
	if (got.failure != "") != (want.failure != nil) {
		return fmt.Errorf("it fails with %q, the reference with %v", got.failure, want.failure)
	}
	if got.failure != "" {
		return nil
	}
	states, projections := comparedStates(got.out, p), p.Declared().Project
	for _, e := range want.births {
		if e.gone || p.Kinds[e.kind].Tiles {
			continue
		}
		state := e.state.At(0)
		if project := projections[e.kind]; project != nil {
			state = project(state)
		}
		if right := comparedState(p, e.kind, state); states[e.id] != right {
			return fmt.Errorf("entity %d ends as %+v\nwant %+v", e.id, states[e.id], right)
		}
	}
	return nil
}

func comparedStates(out *node.Outcome, p *sim.Program) map[sim.EntityID]any {
	states := map[sim.EntityID]any{}
	out.Final(nil).Sent(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
		if !p.Kinds[kind].Tiles {
			states[id] = comparedState(p, kind, state)
		}
		return true
	})
	return states
}

// comparedState returns the core of a state, or all of one whose fields are edited.
func comparedState(p *sim.Program, kind uint16, state unsafe.Pointer) any {
	switch p.Declared().States[kind] {
	case reflect.TypeFor[counting2]():
		return *(*counting2)(state)
	case reflect.TypeFor[counting3]():
		return *(*counting3)(state)
	case reflect.TypeFor[bystander]():
		return *(*bystander)(state)
	}
	return *(*core)(state)
}
