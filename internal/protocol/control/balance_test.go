package control

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

func TestRebalanceIsAppliedOnce(t *testing.T) {
	space, err := spatial.New(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}})
	if err != nil {
		t.Fatal(err)
	}
	s := &State{LastEpoch: 2, Jobs: []*Job{{ID: "job-1", Phase: Running, Epoch: 2, Members: []string{"a"}, Boots: []string{"1"}, Owner: []int{0, 0}}}}
	for i, c := range []struct {
		epoch, number uint64
		regions       int
		taken         bool
	}{{2, 1, 2, true}, {2, 1, 2, false}, {2, 3, 2, false}, {1, 2, 2, false}, {2, 2, 3, false}, {2, 2, 2, true}} {
		m, err := partition.Build(space, nil, c.regions)
		if err != nil {
			t.Fatal(err)
		}
		encoded, _ := m.WithVersion(c.number + 1).MarshalBinary()
		var answer Answered
		s, answer = s.Apply(Command{Key: fmt.Sprint(i), Rebalance: &Rebalance{Job: "job-1", Epoch: c.epoch, Number: c.number, Regions: c.regions, Map: encoded}})
		if (answer.Error == "") != c.taken {
			t.Errorf("%+v: %q", c, answer.Error)
		}
	}
	snapshot, _ := MarshalState(s)
	read, err := UnmarshalState(snapshot)
	if err != nil || read.Jobs[0].changes() != 2 || !bytes.Equal(read.Jobs[0].Map(), s.Jobs[0].Balance.Map) {
		t.Fatalf("the snapshot loses the map: %v", err)
	}
	if read.Jobs[0].Owner = []int{0, 0, 0}; read.Jobs[0].Map() != nil {
		t.Error("a job with more regions keeps the map")
	}
}
