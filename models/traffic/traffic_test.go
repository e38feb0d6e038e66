package traffic

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// params turns "a=1 b=2" into overrides.
func params(format string, args ...any) (set []string) {
	for word := range strings.FieldsSeq(fmt.Sprintf(format, args...)) {
		set = append(set, "params."+word)
	}
	return set
}

func run(t *testing.T, steps int, set ...string) (map[string]any, []*junction) {
	t.Helper()
	set = append([]string{"params.warmup=0s", modeltest.Steps(steps)}, set...)
	results, f := modeltest.Run(t, modeltest.Open(t, Model(), "traffic", set...), 1, 1)
	var junctions []*junction
	f.States(func(_ sim.EntityID, _ uint16, state unsafe.Pointer) bool {
		junctions = append(junctions, (*junction)(state))
		return true
	})
	return results, junctions
}

func wantFlow(t *testing.T, want, tolerance float64, steps int, set []string) {
	t.Helper()
	if results, _ := run(t, steps, set...); !(math.Abs(results["flow"].(float64)-want) <= tolerance) {
		t.Errorf("%s: the flow is %v, not %.5g", set, results["flow"], want)
	}
}

func TestShippedRingHasAFlowOfAQuarter(t *testing.T) {
	results, _ := modeltest.Run(t, modeltest.Open(t, Model(), "traffic"), 1, 1)
	if flow := results["flow"].(float64); math.Abs(flow-0.25) > 0.001 {
		t.Errorf("the flow is %v", flow)
	}
}

// A random-sequential update would give (1 - slowdown) density (1 - density), and so would fail.
// With a junction after every cell, all moves are made by events.
func TestTopSpeedOneHasTheExactFlow(t *testing.T) {
	for _, c := range []struct {
		density, slowdown float64
		cells, stretches  int
	}{{0.2, 0.5, 2000, 1}, {0.5, 0.75, 2000, 7}, {0.8, 0.1, 2000, 50}, {0.5, 0.25, 300, 300}} {
		want := (1 - math.Sqrt(1-4*(1-c.slowdown)*c.density*(1-c.density))) / 2
		wantFlow(t, want, 0.002, 2500, params("density=%v slowdown=%v cells=%d stretches=%d warmup=500s", c.density, c.slowdown, c.cells, c.stretches))
	}
}

func TestWithoutSlowdownTheFlowIsThatOfFreeTrafficOrOfAJam(t *testing.T) {
	for _, top := range []float64{1, 2, 5} {
		for _, density := range []float64{0, 0.1, 0.25, 0.6, 1} {
			wantFlow(t, min(density*top, 1-density), 1e-12, 500, params("top_speed=%v density=%v slowdown=0 cells=200 stretches=9 warmup=400s", top, density))
		}
	}
}

func TestTopSpeedFiveHasThePublishedMaximum(t *testing.T) {
	tier.Full(t)
	const ring = "top_speed=5 slowdown=0.5 cells=10000 stretches=4 warmup=3000s density=%v"
	wantFlow(t, 0.318, 0.003, 10000, params(ring, 0.086))
	for _, density := range []float64{0.06, 0.14} {
		if results, _ := run(t, 4000, params(ring, density)...); results["flow"].(float64) > 0.315 {
			t.Errorf("at a density of %v the flow is %v", density, results["flow"])
		}
	}
}

// onRing returns the vehicles of a ring in order, with cells that count from its first junction.
func onRing(junctions []*junction, cells int) (all []vehicle) {
	for lane := range junctions {
		for _, v := range slices.Backward(junctions[(lane+1)%len(junctions)].Approaches[0].Vehicles) {
			all = append(all, vehicle{Cell: v.Cell + int32(cells*lane/len(junctions)), Speed: v.Speed})
		}
	}
	return all
}

func TestRingEqualsPlainLoopsHoweverItIsCut(t *testing.T) {
	const cells, steps, ring = 203, 25, "top_speed=5 slowdown=0 density=0.19 cells=203 stretches=%d"
	_, junctions := run(t, 1, params(ring, 1)...)
	want := onRing(junctions, cells)
	for range steps - 1 {
		for i := range want {
			gap := (want[(i+1)%len(want)].Cell - want[i].Cell - 1 + cells) % cells
			want[i].Speed = min(want[i].Speed+1, 5, gap)
		}
		for i := range want {
			want[i].Cell = (want[i].Cell + want[i].Speed) % cells
		}
	}
	slices.SortFunc(want, func(a, b vehicle) int { return int(a.Cell - b.Cell) })
	for _, stretches := range []int{1, 2, 3, 17, 40, 203} {
		if _, junctions := run(t, steps, params(ring, stretches)...); !slices.Equal(onRing(junctions, cells), want) {
			t.Errorf("in %d stretches: %v, not %v", stretches, onRing(junctions, cells), want)
		}
	}
}

// tangle draws a table of short roads with loops and parallel roads. Every junction has a way out.
func tangle(r *sim.Rand) (csv string, cells []int32) {
	csv, n := "from,to,length (m),one_way,limit (m/s)\n", 1+r.IntN(8)
	for i := range n + r.IntN(8) {
		cells = append(cells, int32(1+r.IntN(9)))
		csv += fmt.Sprintf("j%d,j%d,%v,%t,%s\n", i%n, r.IntN(n), float64(cells[i])*cellLength, r.Bernoulli(0.5),
			[]string{"", "10", "20", "30"}[r.IntN(4)])
	}
	return csv, cells
}

func TestVehiclesAreNeitherLostNorInOneCell(t *testing.T) {
	r := new(sim.NewRand(1, 1))
	for range 80 {
		csv, cells := tangle(r)
		set := append(params("top_speed=4 patience=3s density=%.2f", r.Float64()), modeltest.Table(t, "roads", csv))
		results, junctions := run(t, int(1+r.IntN(40)), set...)
		count, room, believed := 0, map[int32]int32{}, map[int32]int32{}
		for _, j := range junctions {
			count += j.vehicles()
			for _, a := range j.Approaches {
				ahead := cells[a.Lane/2]
				for _, v := range a.Vehicles {
					if v.Cell < 0 || v.Cell >= ahead {
						t.Fatalf("lane %d of\n%s has %+v", a.Lane, csv, a.Vehicles)
					}
					ahead = v.Cell
				}
				room[a.Lane] = min(ahead, 4)
			}
			for _, e := range j.Exits {
				believed[e.Lane] = e.Room
			}
		}
		if int64(count) != results["vehicles"] || !maps.Equal(room, believed) {
			t.Fatalf("%s has %d of %d vehicles; the lanes have room for %v, not %v", csv, count, results["vehicles"], room, believed)
		}
	}
}

// Between a and b, the longer road is quicker in one direction and closed in the other.
func TestALoneVehicleTakesTheQuickestWay(t *testing.T) {
	roads := modeltest.Table(t, "roads", "from,to,length (m),one_way,limit (km/h)\na,b,300,no,27\na,b,600,yes,\n")
	results, _ := run(t, 5000, append(params("top_speed=5 slowdown=0 density=0.006 warmup=200s"), roads)...)
	// The 80 cells take 18 steps at 2, 3, 4, 5, 5, ... cells, which end 4 cells into the way back.
	if want := (18 + 36) / 2.0; results["vehicles"] != int64(1) || math.Abs(results["trip_s"].(float64)-want) > 0.1 || results["unreachable"] != 0.0 {
		t.Errorf("a trip should take about %v s: %v", want, results)
	}
}

func TestDestinationsWithoutAWayAreCounted(t *testing.T) {
	roads := modeltest.Table(t, "roads", "from,to,length (m)\na,b,75\nb,c,75\nx,y,75\n")
	if results, _ := run(t, 300, "params.density=0.1", roads); results["unreachable"].(float64) == 0 || results["trips"].(int64) == 0 {
		t.Errorf("got %v", results)
	}
}

func TestMergingVehiclesDrawLots(t *testing.T) {
	const draws = 2000
	r := &roads{lanes: []lane{{cells: 1, limit: 1}, {cells: 1, limit: 1, approach: 1}, {cells: 9, limit: 1}}}
	var wins [2]float64
	m := sim.Define(sim.Model{Name: "traffic"}, func(b *sim.Builder, p *Params) (err error) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		r.net, err = sim.DefineNetwork(b, sim.NetworkSpec{Nodes: []string{"merge"}})
		x := &traffic{
			Params: p, roads: r, junctions: sim.DefineKind[junction](b, "junction", ""), moved: sim.DefineCounter(b, "moved", "1", ""),
			enter: sim.DefineEvent[vehicle](b, "enter", sim.Planned), room: sim.DefineEvent[roomNews](b, "room", sim.Planned),
		}
		r.net.Place(sim.Add(x.junctions, sim.Vec{}, junction{}), 0)
		sim.OnPhase(x.junctions, sim.DefinePhase(b, "drive"), func(c *sim.Context, _ *junction) {
			x.drive(c, &junction{
				Approaches: []approach{{Lane: 0, Vehicles: []vehicle{{Next: 2}}}, {Lane: 1, Vehicles: []vehicle{{Next: 2, Destination: 1}}}},
				Exits:      []exit{{Lane: 2, Room: 1, Entered: -1}},
			})
		})
		sim.Handle(x.junctions, x.enter, func(_ *sim.Context, _ *junction, v vehicle) { wins[v.Destination]++ })
		sim.Handle(x.junctions, x.room, func(*sim.Context, *junction, roomNews) {})
		return err
	})
	modeltest.Run(t, modeltest.Open(t, m, "traffic", "params.slowdown=0", modeltest.Steps(draws)), 1, 1)
	if wins[0]+wins[1] != draws || math.Abs(wins[0]-draws/2) > 2*math.Sqrt(draws) {
		t.Errorf("the lanes win %v of %d times", wins, draws)
	}
}

func TestTownKeepsMovingAndHasOneDigest(t *testing.T) {
	v := modeltest.Open(t, Model(), "traffic-town", "params.density=0.3", "params.warmup=25 min", "end=30 min")
	if results, _ := modeltest.Run(t, v, 1, 1); results["trips"].(int64) < 50 || results["unreachable"] != 0.0 {
		t.Errorf("got %v", results)
	}
	for _, name := range []string{"traffic", "traffic-town"} {
		v := modeltest.Open(t, Model(), name, "params.warmup=0s", "end=100 s")
		_, want := modeltest.Elapsed(t, v, 1, 1, 1)
		for _, regions := range []int{2, 5, 16} {
			if _, got := modeltest.Elapsed(t, v, 1, regions, 2); got != want {
				t.Errorf("%s: digest %x in %d regions, %x in one", name, got, regions, want)
			}
		}
	}
}

func TestBadRoadsAreNamed(t *testing.T) {
	for rows, want := range map[string]string{
		"market,mill,,no\nmill,markt,,no": `roads.csv:3:1: params.roads: unknown junction "markt": use a name from params.junctions; did you mean "market"?`,
		"market,mill,,no\nmill,quay,,yes": `roads.csv:3:1: params.roads: the road from "mill" to "quay" is one-way to a dead end`,
		"market,mill,,no\nmill,mill,,no":  `roads.csv:3:1: params.roads: the road from "mill" to "mill" has no length`,
		"market,mill,1e300,no":            "roads.csv:2:1: params.roads: the lanes up to this road have more than",
		"market,mill,,no\nmill,quay,10,no": "roads.csv:3:1: params.roads: " +
			"a road of 10 m is shorter than the distance per step of 22.5 m",
	} {
		roads := modeltest.Table(t, "roads", "from,to,length (m),one_way\n"+rows)
		s, err := scenario.Load("traffic-town", scenario.Options{Models: []sim.Model{Model()}, Set: []string{roads}})
		got := fmt.Sprint(err)
		if err == nil {
			got = strings.Join(s.Warnings, "\n")
		}
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestDrawnDensitiesAddUpToAllVehicles(t *testing.T) {
	results, f := modeltest.Run(t, modeltest.Open(t, Model(), "traffic-town", "params.warmup=0s", "end=1 min"), 1, 1)
	net, drawn := f.Program.DrawnNetworks()[0], 0.0
	f.States(func(id sim.EntityID, _ uint16, state unsafe.Pointer) bool {
		for node := range net.Nodes() {
			for _, a := range net.Arcs(node) {
				if net.Holder(a) != id {
					continue
				}
				if density, _ := net.Style.Read(a, state); !math.IsNaN(density) {
					drawn += density * math.Round(a.Length/cellLength)
				}
			}
		}
		return true
	})
	if int64(math.Round(drawn)) != results["vehicles"] {
		t.Errorf("%v of %v vehicles are drawn", drawn, results["vehicles"])
	}
	if net.Style.Max != 1 {
		t.Errorf("the scale of the live view ends at %v, and that of the report at 1", net.Style.Max)
	}
}
