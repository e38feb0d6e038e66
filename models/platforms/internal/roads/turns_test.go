package roads

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/sim"
)

// routerWithForks has links with from one to 300 next links.
func routerWithForks(r *rand.Rand) *Router {
	net := &streets.Network{Junctions: make([]streets.Junction, 5), Links: make([]streets.Link, 300)}
	for j := range net.Junctions {
		net.Junctions[j].At = sim.Vec{X: r.Float64(), Y: r.Float64()}
	}
	for i := range net.Links {
		l := streets.Link{From: r.Int32N(5), To: r.Int32N(5), Length: 100 * r.Float64()}
		turns := []int{1, 2, 3, 3, 4, 5, 9, len(net.Links)}[r.IntN(8)]
		for _, next := range r.Perm(len(net.Links))[:turns] {
			l.Next = append(l.Next, int32(next))
		}
		slices.Sort(l.Next)
		net.Links[i] = l
	}
	return routerOfTurns(net)
}

func routerOfTurns(net *streets.Network) *Router {
	return NewRouter(sim.Team{}, net, func(int) float64 { return 1 })
}

// walk returns a route whose runs may be anything from 0 to more than longestRun.
func walk(r *rand.Rand, router *Router) []int32 {
	route := []int32{r.Int32N(int32(len(router.net.Links)))}
	meanRun := 1 << r.IntN(12)
	for range r.IntN(1 << r.IntN(13)) {
		last := route[len(route)-1]
		link := router.forkOf(last).straight
		if next := router.net.Links[last].Next; r.IntN(meanRun) == 0 {
			link = next[r.IntN(len(next))]
		}
		route = append(route, link)
	}
	return route
}

func TestJourneysKeepTheirRoutesAndDistances(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	router := routerWithForks(r)
	for range 3000 {
		planned := walk(r, router)
		j := router.pack(planned)
		j.Vehicle.Trip = 7
		if got := router.unpack(nil, j); !slices.Equal(got, planned) || !j.hasRoute() {
			t.Fatalf("packed %v and unpacked %v, want the same route", planned, got)
		}
		driven := planned[:r.IntN(len(planned))]
		for i, link := range driven {
			router.advance(&j, new(router.forkOf(link)))
			if v := j.Vehicle; v.Link != link || v.Next != planned[i+1] {
				t.Fatalf("the vehicle goes from %d to %d, want link %d of %v", v.Link, v.Next, i, planned)
			}
		}
		detour := walk(r, router)
		diverted := router.divert(j, detour)
		v := diverted.Vehicle
		if got := router.unpack(nil, diverted); !slices.Equal(got, detour) || v.Trip != 7 || v.Link != j.Vehicle.Link {
			t.Fatalf("%+v follows %v, want trip 7 on link %d, and %v", v, got, j.Vehicle.Link, detour)
		}
		if want := router.lengthOf(driven) + router.lengthOf(detour); math.Abs(v.metres()-want) > 0.1 {
			t.Fatalf("a diverted trip is %g m long, want %g", v.metres(), want)
		}
	}
	if (&journey{}).hasRoute() {
		t.Error("the zero journey has a route")
	}
}

func TestOnlyTheStartOfAWindingRouteNeedsLongEvents(t *testing.T) {
	// As in a grid, each link has three next links.
	net := &streets.Network{Junctions: make([]streets.Junction, 1)}
	for range 3 {
		net.Links = append(net.Links, streets.Link{Next: []int32{0, 1, 2}})
	}
	router := routerOfTurns(net)
	for _, c := range []struct{ run, short int }{{0, 60}, {1, 60}, {2, 90}, {14, 220}} {
		route := make([]int32, 500)
		for i := c.run; i < len(route); i += c.run + 1 {
			route[i] = 2
		}
		short := 0
		for j := router.pack(route); j.Vehicle.Next != noLink; {
			router.advance(&j, new(router.forkOf(j.Vehicle.Next)))
			if len(j.Rest) == 0 {
				short++
			}
		}
		if short < c.short-c.run {
			t.Errorf("with runs of %d, %d links need no long event, want about %d", c.run, short, c.short)
		}
	}
}
