package node_test

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

// runCounting runs a cluster, and returns the bytes of one sort that member 0 has received.
func runCounting(c *testCluster, counted string) (out *node.Outcome, bytes int) {
	c.keep = func(sort string, data []byte) {
		if sort == counted {
			bytes += len(data)
		}
	}
	out = c.run()
	return out, bytes
}

func unitSquare() sim.Space {
	return sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: at(1, 1)}}
}

func TestFinalStatesInRangesOfIDsAreSentBareAndStoredOnce(t *testing.T) {
	const entities = 30_000
	program := func() *sim.Program {
		return steppedProgram(t, 1, func(b *sim.Builder) {
			k := sim.DefineKind[int64](b, "cell", "")
			for range entities {
				sim.Add(k, sim.Vec{}, 0)
			}
			withResults(b)
		})
	}
	c := newTestCluster(t, 1, 3, 2, program, &tape{})
	c.assembly = node.NewAssemblyIn(t.TempDir(), program(), 3)
	c.assembly.SpillAt(9000)
	defer c.assembly.Close()
	out, sent := runCounting(c, "result")
	file, err := c.assembly.SortedFile().Stat()
	c.must(err)
	if n := len(finalStates(out)); n != entities || max(sent, int(file.Size())) > entities*8*21/20 {
		t.Errorf("%d states of 8 bytes: %d bytes sent, %d stored", n, sent, file.Size())
	}
}

func TestLongSpansKeepWhatAPassHasChanged(t *testing.T) {
	type padded struct {
		Flag bool
		N    int32
	}
	checkLongSpans(t, func(s *int32) *int32 { return s })
	checkLongSpans(t, func(s *padded) *int32 { return &s.N })
}

func checkLongSpans[S any](t *testing.T, number func(*S) *int32) {
	var k sim.Kind[S]
	program := func() *sim.Program {
		return steppedProgram(t, 1, func(b *sim.Builder) {
			b.SetSpace(unitSquare())
			k = sim.DefineKind[S](b, "cell", "")
			empty := sim.DefineKind[sim.None](b, "empty", "")
			for i := range 3000 {
				var s S
				*number(&s) = int32(i)
				if sim.Add(k, at(float64(i*i/999%1000)/1000, 0), s); i%700 == 0 {
					sim.Add(empty, at(0, 0), sim.None{})
				}
			}
			withResults(b)
		})
	}
	read := func(out *node.Outcome) (seen []float64) {
		f := out.Final(nil)
		for range 2 {
			sim.Each(f, k, func(id sim.EntityID, s *S) {
				seen = append(seen, float64(id), float64(*number(s)), f.Position(id).X)
				if id%900 == 0 {
					*number(s) = -1
				}
			})
		}
		return seen
	}
	c := newTestCluster(t, 1, 5, 2, program, &tape{})
	c.assembly.SpillAt(5000)
	if !slices.Equal(read(c.run()), read(mustRun(t, program(), node.Options{}))) {
		t.Errorf("states of type %T differ from those of one process", *new(S))
	}
}

func TestOnlyFinalKindsTravelAndAreSeenInAnyLayout(t *testing.T) {
	var unread sim.Kind[[100]int64]
	var turns *sim.Total
	program := func() *sim.Program {
		return steppedProgram(t, 1, func(b *sim.Builder) {
			b.SetSpace(unitSquare())
			read := sim.DefineKind[int64](b, "read", "")
			unread, turns = sim.DefineKind[[100]int64](b, "bulk", ""), sim.DefineTotal(b, "turns", "", "")
			sim.OnPhase(read, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *int64) { turns.Add(c, 1) })
			for i := range 50 {
				sim.Add(read, at(float64(i)/50, 0), 0)
				sim.Add(unread, at(float64(i)/50, 0), [100]int64{})
			}
			b.SetFinalKinds(read.Set())
			withResults(b)
		})
	}
	check := func(out *node.Outcome) map[sim.EntityID]sim.Vec {
		f := out.Final(nil)
		if _, ok := f.Positions(2); ok || turns.Of(f).Count != 50 {
			t.Errorf("an unread entity has a position: %t; the total is %v", ok, turns.Of(f))
		}
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, "kind bulk are read") {
					t.Errorf("reading another kind: %s", got)
				}
			}()
			sim.Each(f, unread, func(sim.EntityID, *[100]int64) {})
		}()
		return finalPositions(t, out)
	}
	want := check(mustRun(t, program(), node.Options{}))
	out, sent := runCounting(newTestCluster(t, 1, 2, 1, program, &tape{}), "result")
	if got := check(out); len(got) != 50 || !maps.Equal(got, want) || sent > 8000 {
		t.Errorf("%d entities in %d bytes, and %d in one process", len(got), sent, len(want))
	}
}

func TestARegionSendsATotalOnceInAPhaseOfManyTimeSlices(t *testing.T) {
	program := func() *sim.Program {
		return steppedProgram(t, 3, func(b *sim.Builder) {
			k, sum := sim.DefineKind[float64](b, "cell", ""), sim.DefineStepTotal(b, "sum", "", "")
			sim.OnPhase(k, sim.DefinePhase(b, "act"), func(c *sim.Context, s *float64) {
				*s += sum.Previous(c).Sum
				sum.Add(c, c.Rand().Float64())
			})
			for range 600 {
				sim.Add(k, sim.Vec{}, 0)
			}
		})
	}
	want := mustRun(t, program(), node.Options{}).Digest
	sent := func(sliceEvents uint64) int {
		adjust := func(_ int, o *node.PartOptions) { o.TurnEvents = sliceEvents }
		out, bytes := runCounting(newTestClusterWith(t, 1, 3, 2, program, &tape{}, adjust), "events")
		if out.Digest != want {
			t.Errorf("slices of %d events: digest %x, want %x", sliceEvents, out.Digest, want)
		}
		return bytes
	}
	if many, one := sent(1), sent(1000); many > one+one/10 {
		t.Errorf("%d bytes with many time slices in a phase, and %d with one", many, one)
	}
}

func TestAMapFromASampleDividesTheWeightEvenly(t *testing.T) {
	const entities, regions = 600_000, 4
	p := steppedProgram(t, 1, func(b *sim.Builder) {
		b.SetSpace(unitSquare())
		k, r := sim.DefineKind[sim.None](b, "cell", ""), b.Stream("places")
		for range entities {
			sim.Add(k, at(r.Float64(), r.Float64()), sim.None{})
		}
		for range 1000 { // as heavy as all others
			b.SetWeight(sim.Add(k, at(r.Float64()/9, r.Float64()), sim.None{}), entities/1000)
		}
	})
	for _, total := range []float64{2 * entities, entities} {
		owner, err := node.RegionsOfEntities(t.Context(), p, regions, 0, sim.Team{})
		if err != nil {
			t.Fatal(err)
		}
		var shares [regions]float64
		for i, region := range owner {
			shares[region] += float64(max(p.EntityWeight[i], 1)) * regions / total
		}
		if slices.ContainsFunc(shares[:], func(x float64) bool { return math.Abs(x-1) > 0.02 }) {
			t.Errorf("the regions have %.3f of an even share of %g", shares, total)
		}
		clear(p.EntityWeight) // then all count as equal
	}
}

func TestASwarmThatMergesSendsOneAgentForEachBlock(t *testing.T) {
	const agents = 20_000
	type agent = swarm.Agent[float64]
	var s *swarm.Swarm[float64]
	program := func() *sim.Program {
		return steppedProgram(t, 1, func(b *sim.Builder) {
			b.SetSpace(unitSquare())
			start := func(_ *swarm.Turn[float64], a *agent) { a.State = float64(a.ID()) }
			var err error
			s, err = swarm.Define(b, swarm.Spec[float64]{
				Name: "dots", Sight: 0.01, Kinds: []swarm.Kind[float64]{{Name: "dot", Count: agents, Start: start}},
				Merge: func(into *agent, other agent) { into.State += other.State },
			})
			if err != nil {
				t.Fatal(err)
			}
			withResults(b)
		})
	}
	out, sent := runCounting(newTestCluster(t, 1, 3, 1, program, &tape{}), "result")
	got, sum := slices.Collect(s.All(out.Final(nil))), 0.0
	for _, a := range got {
		sum += a.State
	}
	alone := mustRun(t, program(), node.Options{})
	if !slices.Equal(got, slices.Collect(s.All(alone.Final(nil)))) || sum != agents*(agents+1)/2 || sent > agents {
		t.Errorf("%d bytes sent for %v", sent, got)
	}
}
