package node_test

import (
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// mayfly lives for a few steps, and leaves one child.
type mayfly struct {
	Age   int64
	Heard uint64
}

// mayflies is a model on a strip of cells, with a post at each end. In each step, a mayfly moves and
// greets those around it, some of which are removed in the same phase.
type mayflies struct {
	cells int
	// passesIDs makes the first post send the ID of a mayfly to the second, which greets the mayfly.
	passesIDs bool
	// born, if not nil, collects the IDs of the children.
	born *[]sim.EntityID
}

func (m mayflies) program(t *testing.T) *sim.Program {
	return loadProgram(t, 20*sim.Second, func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		cells := sim.Lattice{Width: m.cells, Height: 1}
		grid := sim.DefineGrid[sim.None](b, "pond", cells, sim.ManyPerCell)
		post, fly := sim.DefineKind[sim.None](b, "post", ""), sim.DefineKind[mayfly](b, "mayfly", "")
		hello := sim.DefineEvent[sim.None](b, "hello", sim.Interaction)
		news := sim.DefineEvent[sim.EntityID](b, "news", sim.Interaction)
		phase := sim.DefinePhase(b, "fly")
		first := sim.Add(post, cells.Centre(sim.Cell{}), sim.None{})
		second := sim.Add(post, cells.Centre(sim.Cell{X: m.cells - 1}), sim.None{})
		sim.OnPhase(post, phase, func(c *sim.Context, _ *sim.None) {
			if m.passesIDs && c.Self() == first && c.Step() == 10 {
				for _, o := range grid.Near(c, sim.Cell{}, sim.Moore(30), sim.AnyKind) {
					news.Send(c, second, sim.Second/4, o.ID)
				}
			}
		})
		sim.Handle(post, news, func(c *sim.Context, _ *sim.None, id sim.EntityID) { hello.Send(c, id, sim.Second/4, sim.None{}) })
		sim.Occupy(grid, fly, nil)
		sim.Handle(fly, hello, func(c *sim.Context, s *mayfly, _ sim.None) { s.Heard = s.Heard*31 + uint64(c.Source()) })
		sim.OnPhase(fly, phase, func(c *sim.Context, s *mayfly) {
			for _, o := range grid.Neighbours(c, sim.Moore(2), sim.AnyKind) {
				hello.Send(c, o.ID, sim.Second, sim.None{})
			}
			grid.Move(c, cells.RandomAround(c.Rand(), grid.Cell(c), sim.Moore(1)))
			s.Age++
			if s.Age < 3 {
				return
			}
			child := sim.Spawn(c, fly, c.Position(), mayfly{Heard: s.Heard})
			if m.born != nil {
				*m.born = append(*m.born, child)
			}
			c.Remove()
		})
		sim.Scatter(grid, fly, b.Stream("mayflies"), m.cells/4, func(i int) mayfly { return mayfly{Age: int64(i % 3)} })
	})
}

// cluster returns a cluster for the model, whose margins allow for jumps of hop.
func (m mayflies) cluster(t *testing.T, members int, hop float64) *testCluster {
	program := func() *sim.Program { return m.program(t) }
	return newTestClusterWith(t, 1, members, 1, program, &tape{}, func(_ int, o *node.PartOptions) {
		o.Trace = false
		o.Hop = hop
	})
}

func TestAMemberHearsNoMoreOfALongerGrid(t *testing.T) {
	bytesToFirst := func(members int) (n int) {
		c := mayflies{cells: 300 * members}.cluster(t, members, 0)
		c.keep = func(sort string, data []byte) {
			if sort == "events" || sort == "parcel" {
				n += len(data)
			}
		}
		c.run()
		return n
	}
	if few, many := bytesToFirst(5), bytesToFirst(15); many > few*5/4 {
		t.Errorf("the first member receives %d bytes as one of 5, and %d as one of 15; want about as many", few, many)
	}
}

func TestOnlyASendToAFarChildRollsAGridBack(t *testing.T) {
	for _, c := range []struct {
		name              string
		passesIDs, remaps bool
		rollbacks         int
	}{
		{"to neighbours, which may just have been removed", false, false, 0},
		{"the same with a new map", false, true, 0},
		{"to an ID from the far end", true, false, 1},
	} {
		model := mayflies{cells: 2400, passesIDs: c.passesIDs}
		want := mustRun(t, model.program(t), node.Options{})
		var got *node.Outcome
		rollbacks := -1
		for hop := 0.0; got == nil && rollbacks < 2; rollbacks++ {
			cluster := model.cluster(t, 8, hop)
			if c.remaps {
				cluster.before = cluster.remap
			}
			got = cluster.tryRun()
			hop = cluster.hop
		}
		if rollbacks != c.rollbacks || got.Digest != want.Digest || got.Dropped != want.Dropped {
			t.Errorf("%s: %d rollbacks and %+v; want %d and %+v", c.name, rollbacks, got, c.rollbacks, want)
		}
	}
}

func TestSharersForgetRemovedEntities(t *testing.T) {
	var born []sim.EntityID
	c := mayflies{cells: 1500, born: &born}.cluster(t, 5, 0)
	c.run()
	for _, id := range born[:len(born)/2] {
		for member, p := range c.parts {
			if p.Knows(id) {
				t.Fatalf("member %d still has entity %d, which was removed many steps ago", member, id)
			}
		}
	}
}
