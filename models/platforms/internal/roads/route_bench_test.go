package roads

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// gridNetwork returns a square of two-way roads of 200 m at 50 km/h, without U-turns. In a mixed
// grid, the junctions are shifted by up to 60 m, and every tenth road has 80 km/h.
func gridNetwork(side int, isMixed bool) *streets.Network {
	r := rand.New(rand.NewPCG(1, 1))
	net := &streets.Network{Junctions: make([]streets.Junction, side*side)}
	for j := range net.Junctions {
		at := &net.Junctions[j].At
		at.X, at.Y = float64(j%side*200), float64(j/side*200)
		if isMixed {
			at.X += float64(r.IntN(121) - 60)
			at.Y += float64(r.IntN(121) - 60)
		}
	}
	join := func(from, to, road int) {
		speed := 50 / 3.6
		if isMixed && road%10 == 0 {
			speed = 80 / 3.6
		}
		a, b := net.Junctions[from].At, net.Junctions[to].At
		seconds := math.Hypot(a.X-b.X, a.Y-b.Y) / speed
		net.Links = append(net.Links,
			streets.Link{From: int32(from), To: int32(to), FreeTime: seconds},
			streets.Link{From: int32(to), To: int32(from), FreeTime: seconds})
	}
	for j := range net.Junctions {
		if j%side+1 < side {
			join(j, j+1, j/side)
		}
		if j/side+1 < side {
			join(j, j+side, j%side)
		}
	}
	exits := streets.Exits(net)
	for i := range net.Links {
		l := &net.Links[i]
		for _, next := range exits[l.To] {
			if net.Links[next].To != l.From {
				l.Next = append(l.Next, next)
			}
		}
	}
	return net
}

func freeFlowRouter(net *streets.Network) *Router {
	return NewRouter(sim.Team{}, net, func(link int) float64 { return net.Links[link].FreeTime })
}

// guidedRouter returns a router with a hierarchy or with landmarks, whichever suits the network.
func guidedRouter(net *streets.Network, hasHierarchy bool) *Router {
	r := newRouterWithoutGuide(sim.Team{}, net, func(link int) float64 { return net.Links[link].FreeTime })
	if hasHierarchy {
		r.buildHierarchy(sim.Team{Workers: 2}, len(net.Junctions))
	} else {
		r.takeBearings(sim.Team{})
	}
	return r
}

// randomDelays returns delays of up to longest milliseconds in a third of the queues. The delays
// fall more slowly than time passes, so that no vehicle gains by arriving later.
func randomDelays(r *rand.Rand, links int, longest int32) *delays {
	d := &delays{
		Rows:      make([]int32, 2*links),
		Values:    []int32{0},
		Interval:  int64(longest),
		Intervals: 8,
	}
	for queue := range d.Rows {
		if r.IntN(3) == 0 {
			d.Rows[queue] = int32(len(d.Values))
			for range d.Intervals {
				d.Values = append(d.Values, r.Int32N(longest))
			}
		}
	}
	return d
}

// BenchmarkFindRoute finds and packs routes on grids of 100,488 links. Trips go up to reach links
// along each axis. With delays, a third of the queues hold a vehicle up for 5 s on average.
func BenchmarkFindRoute(b *testing.B) {
	const side = 159
	for _, c := range []struct {
		grid  string
		reach int
	}{{"plain", 30}, {"mixed", 30}, {"mixed", side}, {"delays", 30}} {
		b.Run(fmt.Sprintf("%s-%d", c.grid, c.reach), func(b *testing.B) {
			net := gridNetwork(side, c.grid != "plain")
			router := freeFlowRouter(net)
			r := rand.New(rand.NewPCG(1, 2))
			q := query{onto: noLink}
			if c.grid == "delays" {
				q.delays = randomDelays(r, len(net.Links), 10_000)
			}
			ends := func() (from, to int) {
				for {
					from = r.IntN(side)
					to = from + r.IntN(2*c.reach+1) - c.reach
					if to >= 0 && to < side {
						return from, to
					}
				}
			}
			for b.Loop() {
				fromX, toX := ends()
				fromY, toY := ends()
				q.from = int32(fromY*side + fromX)
				q.to = int32(toY*side + toX)
				q.salt = r.Uint32()
				if !router.find(q, func(route []int32, _ int64) { router.pack(route) }) {
					b.Fatal("got no route, want one")
				}
			}
		})
	}
}

func BenchmarkNewRouter(b *testing.B) {
	net := gridNetwork(159, false)
	for b.Loop() {
		freeFlowRouter(net)
	}
}
