package orbit

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// site stands still, with its limits.
type site struct {
	at                  sim.Vec
	Elevation, OffNadir float64
}

func siteAt(at sim.Vec, elevation, offNadir float64) site { return site{at, elevation, offNadir} }

func (o site) Follow(s *Satellite, from, limit sim.Time) Stretch {
	return NewSight(s, func(sim.Time) (sim.Vec, sim.Vec) { return Cartesian(o.at) }, o.Elevation, o.OffNadir).Follow(from, limit)
}

func stretches(o site, s *Satellite, end sim.Time) (all []Stretch) {
	for t := sim.Time(0); t < end; t = all[len(all)-1].Until {
		all = append(all, o.Follow(s, t, end))
	}
	return all
}

// angles returns the elevation and the angle off nadir by another way than the search does.
func angles(o site, s *Satellite, t sim.Time) (elevation, offNadir float64) {
	at, err := s.Fixed(t)
	if err != nil {
		return -100, 200
	}
	here, up := Cartesian(o.at)
	line := at.Plus(here.Times(-1)).Unit()
	return 90 - math.Acos(dot(line, up))/degree, math.Acos(dot(line, at.Unit())) / degree
}

func TestStretchesAgreeWithLookingEveryFewSeconds(t *testing.T) {
	// 33333 is a test of errors, and is far faster than any satellite.
	sets := slices.DeleteFunc(vallado(t), func(v vectors) bool { return v.Number == "33333" })
	passes := 0
	for seed, end := tier.Seeds(66); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		v := sets[seed%uint64(len(sets))]
		s := New(v.Elements, v.Epoch)
		at := sim.Vec{X: r.Float64() * 360, Y: r.Float64()*180 - 90, Z: r.Float64() * 9000}
		site := siteAt(at, r.Float64()*30-10, []float64{180, r.Float64() * 80}[r.IntN(2)])
		inView := func(t sim.Time) bool {
			elevation, offNadir := angles(site, s, t)
			return elevation >= site.Elevation && offNadir <= site.OffNadir
		}
		alive := sim.Time(0)
		for _, err := s.Fixed(0); err == nil && alive < sim.Time(12*sim.Hour); _, err = s.Fixed(alive) {
			alive += sim.Time(sim.Minute)
		}
		for _, x := range stretches(site, s, alive) {
			highest := -90.0
			for at := x.From; at < x.Until; at = min(at+sim.Time(11*sim.Second), max(x.Until-Tick, at+Tick)) {
				elevation, _ := angles(site, s, at)
				highest = max(highest, elevation)
				if inView(at) != x.InView {
					t.Fatalf("seed %d: got stretch %+v, want the opposite InView at %v",
						seed, x, at)
				}
			}
			if x.InView {
				passes++
				if x.Highest < highest-1e-4 || x.Highest > highest+5 {
					t.Errorf("seed %d: %+v, but the highest is %g", seed, x, highest)
				}
			}
		}
	}
	if passes == 0 {
		t.Error("there is no pass")
	}
}

func TestAPassOfAFewMillisecondsIsFound(t *testing.T) {
	el := parsed(t, station)
	s := New(el, el.Epoch)
	end := sim.Time(24 * sim.Hour)
	found := 0
	for lat := -60.0; lat < 60; lat += 7 {
		for _, x := range stretches(siteAt(sim.Vec{Y: lat}, 0, 180), s, end) {
			if !x.InView || x.From == 0 || x.Until == end {
				continue
			}
			grazing := siteAt(sim.Vec{Y: lat}, x.Highest-1e-7, 180).Follow(s, max(x.From-sim.Time(40*sim.Minute), 0), x.Until)
			short := siteAt(sim.Vec{Y: lat}, x.Highest-1e-7, 180).Follow(s, grazing.Until, x.Until)
			found++
			if !short.InView || short.Until-short.From > 200*Tick {
				t.Errorf("at %g°, the top of %+v is %+v; want a pass of at most 200 ticks",
					lat, x, short)
			}
		}
	}
	if found < 50 {
		t.Errorf("got %d passes, want at least 50", found)
	}
}

// peerCase is what testdata/peer.py says of some random elements. Times are seconds since Start.
type peerCase struct {
	Lines     string
	Start     time.Time
	Site      sim.Vec
	Elevation float64
	Positions []struct {
		Time           float64
		Failed         bool
		TEME, Geodetic sim.Vec
	}
	Passes []struct{ Rise, Set, Highest float64 }
}

func TestPeerPositionsAndPassesEqualThoseOfSkyfield(t *testing.T) {
	first, end := tier.Seeds(100)
	cmd := exec.CommandContext(t.Context(), tier.Peer(t, "python"), "testdata/peer.py", fmt.Sprint(first), fmt.Sprint(end))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	var cases []peerCase
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) == 0 {
		t.Fatalf("got error %v and output %.200s, want cases in JSON", err, out)
	}
	var teme, ground, seconds, degrees float64
	passes := 0
	for _, c := range cases {
		s := New(parsed(t, c.Lines), c.Start)
		for _, want := range c.Positions {
			got, err := s.TEME(want.Time)
			if (err != nil) != want.Failed {
				t.Errorf("%s\nat %g s: got error %v, want failure: %t",
					c.Lines, want.Time, err, want.Failed)
			} else if err == nil {
				at, _ := s.Fixed(sim.Time(sim.FromSeconds(want.Time)))
				fixed, _ := Cartesian(want.Geodetic)
				teme = max(teme, apart(got, want.TEME))
				ground = max(ground, apart(at, fixed))
			}
		}
		day, n := sim.Time(24*sim.Hour), 0
		for _, x := range stretches(siteAt(c.Site, c.Elevation, 180), s, day) {
			if !x.InView || x.From == 0 || x.Until == day {
				continue
			}
			n++
			if n <= len(c.Passes) {
				want := c.Passes[n-1]
				seconds = max(seconds, math.Abs(x.From.Seconds()-want.Rise), math.Abs(x.Until.Seconds()-want.Set))
				degrees = max(degrees, math.Abs(x.Highest-want.Highest))
			}
		}
		passes += n
		if n != len(c.Passes) {
			t.Errorf("%s\nhas %d passes, not %d", c.Lines, n, len(c.Passes))
		}
	}
	t.Logf("%d sets: TEME within %.2g m, geodetic within %.2g m; %d passes within %.2g s and %.2g°", len(cases), teme, ground, passes, seconds, degrees)
	if !(teme < 0.1 && ground < 1 && seconds < 0.01 && degrees < 0.01) {
		t.Errorf("off by %g m in TEME, %g m over the ground, %g s and %g°, "+
			"want below 0.1, 1, 0.01 and 0.01",
			teme, ground, seconds, degrees)
	}
}
