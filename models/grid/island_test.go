package grid

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// A network that is often short of power splits and rejoins. The digest is that of a model which
// searched the whole network, and balanced every island, after each event.
func TestIslandsFollowFaults(t *testing.T) {
	const n = 30
	buses, lines := "name,share\n", "name,from,to\n"
	units, faults := "bus,mw,mttf_h,mttr_h\n", "at_h,kind,name,duration_h\n"
	for i := range n {
		buses += fmt.Sprintf("b%d,0.%d\n", i, i*37%100)
		lines += fmt.Sprintf("l%d,b%d,b%d\n", i, i, (i+1+i*i%7)%n)
		units += fmt.Sprintf("b%d,10,50,10\n", i)
	}
	for i := range 200 {
		faults += fmt.Sprintf("%d,line,l%d,%d\n", i*13%150, i*7%n, 1+i%9)
	}
	v := modeltest.Open(t, Model(), "grid-fault", "end=160 h", "params.peak=240 MW", "params.heartbeat=0 s",
		modeltest.Table(t, "buses", buses), modeltest.Table(t, "lines", lines), modeltest.Table(t, "units", units),
		modeltest.Table(t, "faults", faults), modeltest.Table(t, "load", "factor\n1\n1\n0.5\n0\n0.9"))
	p, err := v.Program(1, false)
	if err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), p, node.Options{Regions: 2, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	if want := uint64(0x1bbed312eaa85ed7); out.Digest != want {
		t.Errorf("digest %#x, want %#x", out.Digest, want)
	}
}

// The cost of a failure must not grow with the network: while the deficit stays the same, no bus
// is visited, so the buses can be taken away.
func TestBalancingUsesTheSums(t *testing.T) {
	p := &Params{Peak: 15, Units: []Unit{{MW: 10, Count: 2, Bus: "a"}},
		Buses: []Bus{{Name: "a", Share: 1}, {Name: "b", Share: 1}},
		Lines: []Line{{Name: "l", From: "a", To: "b"}}}
	m := &model{Params: p, load: newLoadCurve(p)}
	spy := sim.Define(Model(), func(b *sim.Builder, _ *Params) (err error) {
		m.network, err = newNetwork(b, p)
		sim.Add(sim.DefineKind[sim.None](b, "anything", ""), sim.Vec{}, sim.None{})
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		return err
	})
	if _, err := sim.NewProgram(spy, p, sim.Space{}, 1, sim.Time(sim.Hour)); err != nil {
		t.Fatal(err)
	}
	s := m.newOperator()
	is := m.islandsByBus(&s)[0]
	s.Open.load = p.Peak
	m.balanceIsland(nil, &s, is)
	s.Buses = nil
	is.capacity -= fromMW(5)
	if deficit := m.balanceIsland(nil, &s, is); deficit != 0 {
		t.Errorf("a deficit of %v MW", deficit.mw())
	}
}

func TestBreakersAreSavedAsBooleans(t *testing.T) {
	saved := (&breakers{open: []bool{true, false, true}}).AppendState(nil)
	var loaded sim.StateCodec = &breakers{islandOf: make([]*island, 1)}
	if err := loaded.LoadState(saved); err != nil || string(saved) != "\x01\x00\x01" {
		t.Fatalf("saved as %q: %v", saved, err)
	}
	if b := loaded.(*breakers); b.islandOf != nil || !strings.Contains(b.String(), "true false true") {
		t.Errorf("loaded %v with islands %v", b, b.islandOf)
	}
}
