package main

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// member is a real node.Part that runs on the benchmark's goroutine.
type member struct {
	*node.Part
	b      *testing.B
	owner  []int
	me     int
	frames []control.Outgoing // sent in the last step
	events uint64
	// flushEvery is how often a busy member of that cluster reports.
	flushEvery time.Duration
}

func check[T any](b *testing.B, x T, err error) T {
	if err != nil {
		b.Fatal(err)
	}
	return x
}

// evenMap divides the torus of a flock as birds that are spread evenly would. It also returns the
// few points that stand for those birds.
func evenMap(b *testing.B, p params, nodes, regions int) (*partition.Map, []partition.Point) {
	space, err := spatial.New(sim.Space{Kind: sim.Torus, Dims: 2, Periodic: [3]bool{true, true}, Bounds: sim.Box{Max: sim.Vec{X: p.Side, Y: p.Side}}})
	check(b, space, err)
	across := 2 * int(math.Ceil(math.Sqrt(float64(nodes))))
	points, cell := make([]partition.Point, across*across), p.Side/float64(across)
	for i := range points {
		points[i] = partition.Point{Pos: sim.Vec{X: cell * (float64(i%across) + 0.5), Y: cell * (float64(i/across) + 0.5)}, Weight: 1}
	}
	m, err := partition.Build(space, points, regions)
	return check(b, m, err), points
}

// cutOut returns member 0 of a flock with the given birds on each node, and one member that stands
// for all its neighbours, if any. Only the birds of member 0 exist, and those that it may have
// ghosts of, but the regions and members are as many as in the whole flock.
func cutOut(b *testing.B, birds, nodes, perNode int) (own, around *member) {
	p := flockOf(birds*nodes, 10)
	pmap, points := evenMap(b, p, nodes, nodes*perNode)
	box, rim := sim.Box{Min: pmap.Box(0).Min, Max: pmap.Box(perNode - 1).Max}, 2*p.Sight+p.Side/math.Sqrt(float64(nodes))/25
	box.Min = sim.Vec{X: box.Min.X - rim, Y: box.Min.Y - rim}
	wide, high := min(box.Max.X+rim-box.Min.X, p.Side), min(box.Max.Y+rim-box.Min.Y, p.Side)
	p.Birds = len(points) + int(float64(p.Birds)*wide*high/(p.Side*p.Side))

	owner := make([]int, pmap.Len())
	for i := range owner {
		owner[i] = i / perNode
	}
	for i := range perNode {
		for _, j := range pmap.Neighbours(i) {
			owner[j] = min(owner[j], 1)
		}
	}
	part := func(me int) *member {
		prog, err := sim.NewProgram(model(), &p, sim.Space{}, 1, sim.Time(sim.Hour))
		check(b, prog, err).EntityWeight = make([]float32, p.Birds)
		random := rand.New(rand.NewPCG(1, 2))
		for i := range prog.EntityPos {
			prog.EntityPos[i] = pmap.Space().Wrap(sim.Vec{X: box.Min.X + wide*random.Float64(), Y: box.Min.Y + high*random.Float64()})
		}
		for i, point := range points {
			prog.EntityPos[i], prog.EntityWeight[i] = point.Pos, 1
		}
		encoded, _ := pmap.MarshalBinary()
		made, err := node.NewPart(context.Background(), prog, node.PartOptions{Owner: owner, Me: me, Workers: 1, Map: encoded})
		return &member{Part: check(b, made, err), b: b, owner: owner, me: me, flushEvery: control.ReportEvery(nodes)}
	}
	if nodes == 1 {
		return part(0), &member{}
	}
	return part(0), part(1)
}

// step takes the frames of another member, runs up to bound, and returns the time that it took.
func (m *member) step(frames []control.Outgoing, bound sim.Time) time.Duration {
	if m.Part == nil {
		return 0
	}
	begun := time.Now()
	m.receive(frames)
	var grants []lbts.Grant
	for region, owner := range m.owner {
		if owner == m.me {
			grants = append(grants, lbts.Grant{Region: region, Bound: bound})
		}
	}
	check(m.b, 0, m.Grant(grants))
	m.frames = nil
	for more, flushed := true, begun; more; {
		if more = m.Turn(); !more || time.Since(flushed) > m.flushEvery {
			c := m.Collect()
			m.frames, m.events, flushed = append(m.frames, c.Batches...), check(m.b, c.Events, c.Fault), time.Now()
		}
	}
	return time.Since(begun)
}

func (m *member) receive(frames []control.Outgoing) {
	for _, f := range frames {
		if f.To == m.me {
			check(m.b, 0, m.Receive(1-m.me, f.Number, f.Data))
		}
	}
}

// cut returns the time that m takes for a cut with its neighbours.
func (m *member) cut(around *member, t sim.Time) time.Duration {
	m.receive(around.frames)
	around.receive(m.frames)
	parcels, err := around.Cut(t)
	check(m.b, parcels, err)
	begun := time.Now()
	_, err = m.Cut(t)
	check(m.b, 0, err)
	check(m.b, 0, m.TakeParcel(1, parcels[0]))
	_, err = m.EndCut()
	return check(m.b, time.Since(begun), err)
}

// BenchmarkMember measures what the engine of one member of many takes for a million birds, with its
// ghosts and all that grows with the regions. It alternates with a flock of that size in one region.
func BenchmarkMember(b *testing.B) {
	birds, sizes := 1_000_000, []int{1, 2, 64, 1024, 4096}
	if testing.Short() {
		birds, sizes = 2000, []int{2, 64}
	}
	for _, nodes := range sizes {
		b.Run(fmt.Sprintf("nodes=%d", nodes), func(b *testing.B) {
			defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
			for b.Loop() {
				measureMember(b, birds, nodes)
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

func measureMember(b *testing.B, birds, nodes int) {
	const lookahead, settingOff, steps = sim.Time(100 * sim.Millisecond), 30, 20
	alone, _ := cutOut(b, birds, 1, 1)
	own, around := cutOut(b, birds, nodes, min(2, control.MaxRegions/nodes))
	var alones, ratios []float64
	var sum, squares, bytes float64
	for k := range sim.Time(settingOff + steps) {
		bound, out, in, before, others := (k+1)*lookahead, own.frames, around.frames, own.events, alone.events
		one := float64(alone.step(nil, bound)) / float64(alone.events-others)
		each := float64(own.step(in, bound)) / float64(own.events-before)
		if around.step(out, bound); k < settingOff {
			continue
		}
		alones, ratios = append(alones, one), append(ratios, each/one)
		sum, squares = sum+each, squares+each*each
		for _, f := range own.frames {
			bytes += float64(len(f.Data)) / float64(own.events-before) / steps
		}
	}
	slices.Sort(alones)
	slices.Sort(ratios)
	b.ReportMetric(alones[steps/2], "alone-ns/event")
	b.ReportMetric(ratios[steps/2], "member/alone")
	b.ReportMetric(math.Sqrt(steps*squares/(sum*sum)-1), "deviation/step")
	b.ReportMetric(bytes, "B/event")
	b.ReportMetric(own.Shape().CutEvery.Seconds(), "s-between-cuts")
	if nodes > 1 {
		b.ReportMetric(own.cut(around, (settingOff+steps)*lookahead).Seconds(), "s/cut")
	}
}
