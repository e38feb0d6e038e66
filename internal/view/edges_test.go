package view

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// drawnFrame is a decoded frame.
type drawnFrame struct {
	FrameHeader
	// dots and edges hold the columns of numbers, in the order of FrameHeader.
	dots, edges [7][]float32
	flags       []byte
	// heights holds z and dz of the dots, and the heights of the links.
	heights []float32
}

func frameOf(b *bench, query string) (f drawnFrame) {
	b.t.Helper()
	all := must(b.Serve(b.t.Context(), Call{Name: FrameCall, Query: query}))(b.t)
	data := all[4:]
	next := func(n int) (part []byte) { part, data = data[:n], data[n:]; return part }
	columns := func(n int) (list [7][]float32) {
		for i := range list {
			list[i] = make([]float32, n)
			must(binary.Decode(next(4*n), binary.LittleEndian, list[i]))(b.t)
		}
		return list
	}
	if err := json.Unmarshal(next(int(binary.LittleEndian.Uint32(all))), &f.FrameHeader); err != nil {
		b.t.Fatal(err)
	}
	next(8 * f.Count)
	f.dots = columns(f.Count)
	if next(16 * f.Links); f.Heights {
		f.heights = make([]float32, 2*f.Count+2*f.Links)
		must(binary.Decode(next(4*len(f.heights)), binary.LittleEndian, f.heights))(b.t)
	}
	next(4*f.Width*f.Height + f.Count)
	if f.Edges != nil {
		next((len(data) - len(all)) & 3)
		total := 0
		for _, n := range f.Edges {
			total += n.Count
		}
		f.edges = columns(total)
		f.flags = next(total)
	}
	if len(data) > 0 {
		b.t.Fatalf("%d bytes are left over", len(data))
	}
	return f
}

func TestTheLineThatSplitsTheGridIsBrokenWhileItIsOpen(t *testing.T) {
	b := watch(t, example("grid-fault", shipped()["grid-fault"]), 3)
	if about := ask[About](b, "about", ""); !about.Space.OnNetwork || len(about.Networks) != 1 || about.Networks[0].Edges != 5 {
		t.Fatalf("%+v, %+v", about.Space, about.Networks)
	}
	first := frameOf(b, "edges=1")
	// The last two are replays.
	for _, ms := range []sim.Duration{5080, 5081, 3000, 5081} {
		b.goTo(sim.Time(ms * sim.Millisecond))
		want := make([]byte, 5)
		if ms > 5080 {
			want[1] = brokenForwards | brokenBackwards
		}
		f := frameOf(b, "edges=1")
		if !slices.Equal(f.flags, want) || !slices.Equal(f.dots[0], first.dots[0]) || !slices.Equal(f.dots[1], first.dots[1]) {
			t.Errorf("at %d ms: flags %v, and x %v after %v", ms, f.flags, f.dots[0], first.dots[0])
		}
		for i, bus := range []string{"north", "city"} {
			at := ask[Found](b, "search", "text="+bus).Entities[0].Position
			if float32(at[0]) != f.edges[2*i][1] || float32(at[1]) != f.edges[2*i+1][1] {
				t.Errorf("at %d ms: %s is at %v, but its line ends at %g, %g", ms, bus, at, f.edges[2*i][1], f.edges[2*i+1][1])
			}
		}
	}
}

// street has two networks on the same n nodes, which stand at x = 0, 1 and so on. The second has a
// style. Its edge i leads from node i to the next, and is one-way if i is a multiple of 3. Node 2
// has an entity of another kind.
func street(n int, value func(sim.Arc, *int) float64) setup {
	return custom(sim.Space{}, sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		spec := sim.NetworkSpec{Name: "plain", Edges: []sim.Edge{{From: "0", To: "1"}}}
		for i := range n {
			spec.Nodes, spec.Positions = append(spec.Nodes, strconv.Itoa(i)), append(spec.Positions, sim.Vec{X: float64(i)})
		}
		_, _ = sim.DefineNetwork(b, spec)
		spec.Name, spec.Edges = "street", nil
		for i := range n - 1 {
			spec.Edges = append(spec.Edges, sim.Edge{From: spec.Nodes[i], To: spec.Nodes[i+1], OneWay: i%3 == 0})
		}
		net, _ := sim.DefineNetwork(b, spec)
		houses, trees := sim.DefineKind[int](b, "house", ""), sim.DefineKind[int](b, "tree", "")
		for i := range min(n, 9) {
			net.Place(sim.Add(map[bool]sim.Kind[int]{false: houses, true: trees}[i == 2], sim.Vec{}, 10*i), i)
		}
		sim.DrawEdges(net, houses, sim.EdgeStyle[int]{Name: "sum", Value: value, Broken: func(a sim.Arc, _ *int) bool { return a.From == 5 }})
	})
}

func stateAndEnd(a sim.Arc, s *int) float64 { return float64(*s + a.To) }

func TestEachDirectionHasTheStateOfItsEntity(t *testing.T) {
	b := watch(t, street(7, stateAndEnd), 3)
	f := frameOf(b, "edges=1")
	got := fmt.Sprint(f.Edges, f.edges[0], f.edges[5], f.edges[6], f.flags)
	if want := "[{1 false} {6 false}] [0 0 1 2 3 4 5] [NaN 1 12 NaN 34 45 56] [NaN NaN NaN 32 NaN 54 65] [0 1 0 0 1 4 2]"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	f = frameOf(b, "edges=1&box=4.2,-1,4.8,1")
	if got := fmt.Sprint(f.Edges, f.edges[5], f.edges[6]); got != "[{0 false} {1 false}] [45] [54]" {
		t.Errorf("in a box that holds neither end: %s", got)
	}
	if f := frameOf(b, ""); f.Edges != nil {
		t.Errorf("edges that were not asked for: %v", f.Edges)
	}
}

func TestTooManyEdgesAreLeftOutUntilTheBoxIsSmall(t *testing.T) {
	b := watch(t, street(maxEdges+1, stateAndEnd), 1)
	for query, want := range map[string]string{"": "[{1 false} {0 true}]", "&box=100.5,-1,200.5,1": "[{0 false} {101 false}]"} {
		if got := fmt.Sprint(frameOf(b, "edges=1"+query).Edges); got != want {
			t.Errorf("%q: %s, want %s", query, got, want)
		}
	}
}

func TestAnEdgeStyleThatPanicsIsAnError(t *testing.T) {
	b := watch(t, street(3, func(sim.Arc, *int) float64 { panic("not today") }), 2)
	if _, err := b.Serve(t.Context(), Call{Name: FrameCall, Query: "edges=1"}); err == nil || !strings.Contains(err.Error(), "not today") {
		t.Errorf("got %v", err)
	}
}

func TestArcsOfSeveralNodesSurviveJSONAndAreMerged(t *testing.T) {
	var all node.Answer
	for i, value := range []float64{math.NaN(), 2} {
		var answer node.Answer
		text := must(json.Marshal(node.Answer{Frame: &node.Frame{Arcs: node.ArcStates{{Index: uint32(i), Value: float32(value), Broken: 1}}}}))(t)
		if err := json.Unmarshal(text, &answer); err != nil {
			t.Fatal(err)
		}
		all.Merge("node", &answer)
	}
	if got := fmt.Sprint(all.Frame.Arcs); got != "[{0 NaN 1} {1 2 1}]" {
		t.Error(got)
	}
}

func TestALargeFieldIsShownInBlocks(t *testing.T) {
	const width, height = 900, 500
	b := watch(t, custom(sim.Space{}, sim.Second, func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		f := sim.DefineField(b, "number", "", sim.Lattice{Width: width, Height: height, Size: 2})
		f.Fill(func(c sim.Cell) float64 { return float64(1 + c.X + width*c.Y) })
		sim.Add(sim.DefineKind[int](b, "walker", ""), sim.Vec{}, 0)
	}), 3)
	for query, want := range map[string]struct{ stride, count int }{
		"":                       {3, 300 * 167},
		"&box=121,121,139,135":   {1, 10 * 8},
		"&box=-1e9,-1e9,1e9,1e9": {3, 300 * 167},
	} {
		f := frameOf(b, "kinds=number"+query)
		if f.Strides[0] != want.stride || f.Count != want.count {
			t.Fatalf("%q: %d blocks of side %d, want %+v", query, f.Count, f.Strides[0], want)
		}
		for i, value := range f.dots[5] {
			if x, y := (int(f.dots[0][i])-want.stride)/2, (int(f.dots[1][i])-want.stride)/2; int(value) != 1+x+width*y {
				t.Fatalf("%q: the block that starts at cell %d, %d has the value %g", query, x, y, value)
			}
		}
	}
}
