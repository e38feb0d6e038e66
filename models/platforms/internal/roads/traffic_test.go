package roads

import (
	"math/rand/v2"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestJunctionsAndLinksFillTheirCacheLines(t *testing.T) {
	if size := unsafe.Sizeof(link{}); unsafe.Sizeof(uintptr(0)) == 8 && size != 64 {
		t.Errorf("a link has %d bytes, want 64", size)
	}
	if s := (junction{}); unsafe.Sizeof(uintptr(0)) == 8 && (unsafe.Sizeof(s) != 192 || unsafe.Sizeof(s.Ports) != 64) {
		t.Errorf("a junction has %d bytes, and its ports %d; want 192 and 64",
			unsafe.Sizeof(s), unsafe.Sizeof(s.Ports))
	}
}

// crowdedRun runs far too many trips on a random network of short links, some with lights.
func crowdedRun(t *testing.T, seed uint64, regions int) (*Traffic, *sim.Final, *node.Outcome) {
	r := rand.New(rand.NewPCG(seed, 4))
	net := randomNetwork(r)
	o := Options{Name: "t", Network: net, Spacing: 7.5, Patience: 5 * sim.Second, Interval: 7 * sim.Minute, Iterations: 1 + r.IntN(3), Period: 5 * sim.Minute}
	for i := range net.Links {
		if seed%2 == 1 { // with spare room
			net.Links[i].Length = 150 * r.Float64()
			net.Links[i].Lanes = 1
		}
		o.Signals = append(o.Signals, Signal{Cycle: sim.Duration(r.IntN(2)) * 20 * sim.Second, Start: sim.Duration(r.Int64N(1e11)), Green: 9 * sim.Second})
	}
	for j := range net.Junctions {
		net.Junctions[j].At = sim.Vec{X: r.Float64(), Y: r.Float64()}
	}
	d := &Demand{Scale: 1}
	n := int32(len(net.Junctions))
	for range 600 {
		d.Add([]int32{r.Int32N(n)}, []int32{r.Int32N(n)}, 1, sim.Time(r.IntN(100))*sim.Time(sim.Second))
	}
	traffic := New(o, d.Trips, nil)
	model := sim.Define(sim.Model{Name: "t"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: Reaction})
		traffic.Add(b, Reaction)
		return nil
	})
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}, seed, sim.Time(300*sim.Hour))
	if err != nil {
		t.Fatal(err)
	}
	recorder, err := record.New(p, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), p, node.Options{Regions: regions, Workers: 1, Sink: recorder})
	if err == nil {
		err = recorder.Finish(out.End)
	}
	if err != nil {
		t.Fatalf("seed %d: %v", seed, err)
	}
	return traffic, out.Final(recorder), out
}

func TestEveryTripEndsAndLeavesItsRoomFree(t *testing.T) {
	gridlocks, owing := 0.0, 0
	for seed, end := tier.Seeds(40); seed < end; seed++ {
		traffic, f, out := crowdedRun(t, seed, 1)
		arrived, unrouted := traffic.tripTime.Of(f).Count, traffic.unrouted.Of(f).Sum
		if int(arrived)+int(unrouted) != len(traffic.trips) || traffic.driving.Of(f).Last != 0 {
			t.Errorf("seed %d: of %d trips, %d have arrived and %g have no route; "+
				"want none left over",
				seed, len(traffic.trips), arrived, unrouted)
		}
		free := make([]int32, len(traffic.links))
		out.States(func(id sim.EntityID, _ uint16, state unsafe.Pointer) bool {
			if int(traffic.junctionOf(id)) == len(traffic.Network.Junctions) {
				return false
			}
			s := (*junction)(state)
			for k, link := range traffic.router.exits[traffic.junctionOf(id)] {
				free[link] += s.port(int32(k)).Room
			}
			for k, link := range traffic.router.entries[traffic.junctionOf(id)] {
				owed := int32(s.port(int32(k)).Owed)
				if spare := traffic.links[link].spare; owed > spare/2 {
					t.Errorf("seed %d: link %d owes %d of its spare room of %d", seed, link, owed, spare)
				}
				free[link] += owed
				owing += int(owed)
			}
			return true
		})
		for link := range traffic.links {
			if want := traffic.links[link].room; free[link] != want {
				t.Errorf("seed %d: link %d has room for %d, not %d", seed, link, free[link], want)
			}
			tallies := traffic.tallies(f).ofLink(nil, int32(link))
			if longest, room := sum(tallies).Longest, traffic.links[link].room; longest > room+5 {
				t.Errorf("seed %d: %d vehicles have waited on link %d, which has room for %d", seed, longest, link, room)
			}
		}
		gridlocks += traffic.gridlocks.Of(f).Sum
		if seed%8 == 0 {
			if _, _, other := crowdedRun(t, seed, 3); other.Digest != out.Digest {
				t.Errorf("seed %d: the digest is %x in three regions, and %x in one; "+
					"want equal digests",
					seed, other.Digest, out.Digest)
			}
		}
	}
	if gridlocks == 0 || owing == 0 {
		t.Errorf("the networks had %g gridlocks, and owe room for %d; want some of each", gridlocks, owing)
	}
}
