package orbit

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

// vectors is a set of Vallado's elements, with the lines that say what to expect of it.
type vectors struct {
	Elements
	expected []string
}

func vallado(t testing.TB) (all []vectors) {
	data, err := os.ReadFile("testdata/vallado.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, block := range strings.Split(strings.TrimSpace(string(data)), "\n\n")[1:] {
		lines := strings.Split(block, "\n")
		all = append(all, vectors{parsed(t, lines[0]+"\n"+lines[1]), lines[2:]})
	}
	return all
}

func parsed(t testing.TB, text string) Elements {
	t.Helper()
	f, err := Read([]byte(text))
	if err != nil {
		t.Fatalf("reading %q: %v", text, err)
	}
	return f.Sets[0]
}

func apart(a, b sim.Vec) float64 { return a.Plus(b.Times(-1)).Length() }

func TestValladosVectorsComeOutWithinACentimetre(t *testing.T) {
	worst := 0.0
	positions := 0
	failures := 0
	for _, v := range vallado(t) {
		s := New(v.Elements, v.Epoch)
		for _, line := range v.expected {
			var minutes float64
			var want sim.Vec
			n, _ := fmt.Sscan(line, &minutes, &want.X, &want.Y, &want.Z)
			got, err := s.TEME(minutes * 60)
			switch miss := apart(got, want.Times(1000)); {
			case n == 1 && err != nil:
				failures++
			case n == 1 || !(miss < 0.01):
				t.Errorf("%s: want %s within 0.01 m, got %v and error %v", v.Number, line, got, err)
			default:
				worst = max(worst, miss)
				positions++
			}
		}
	}
	t.Logf("%d positions within %.2g m, and %d failures", positions, worst, failures)
	if positions != 666 || failures != 7 {
		t.Error("expected 666 and 7")
	}
}

func TestAPositionDependsNeitherOnTheStartNorOnEarlierCalls(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	for _, v := range vallado(t) {
		for _, days := range []int{-40, 9, 100} {
			shifted := New(v.Elements, v.Epoch.AddDate(0, 0, days))
			for range 20 {
				seconds := float64(r.IntN(200*86400) - 60*86400)
				got, _ := shifted.TEME(seconds - float64(days*86400))
				if want, _ := New(v.Elements, v.Epoch).TEME(seconds); got != want {
					t.Fatalf("%s at %g s from a start %d days later: %v, not %v", v.Number, seconds, days, got, want)
				}
			}
		}
	}
}

func TestADecayedSatelliteDoesNotComeBack(t *testing.T) {
	for _, v := range vallado(t) {
		for days := 1; v.Number == "29141" && days < 400; days++ {
			if at, err := New(v.Elements, v.Epoch).TEME(float64(days * 86400)); err == nil {
				t.Fatalf("after %d days it is at %v, want an error for a decayed satellite",
					days, at)
			}
		}
	}
}

func TestGeodeticPositionsAreThoseOfTheFixedAxes(t *testing.T) {
	polar := Walker{Altitude: 500e3, Inclination: 90, Satellites: 1, Planes: 1}.Elements("polar", time.Unix(1e9, 0))[0]
	for _, v := range append(vallado(t), vectors{Elements: polar}) {
		s := New(v.Elements, v.Epoch)
		for at := sim.Time(0); at < sim.Time(2*sim.Hour); at += sim.Time(47 * sim.Second) {
			want, err := s.Fixed(at)
			position, _ := s.Position(at)
			if got, _ := Cartesian(position); err == nil && !(apart(got, want) < 1e-4) {
				t.Fatalf("%s at %v: %v is %g m off, want less than 0.1 mm",
					v.Number, at, position, apart(got, want))
			}
		}
	}
	if pole, _ := Cartesian(sim.Vec{Y: 90}); math.Abs(pole.Z-6356752.3142) > 1e-3 {
		t.Errorf("the pole is at %v, want z = 6356752.3142", pole)
	}
}

func TestAWalkerConstellationHasItsPlanesAndPhases(t *testing.T) {
	date := time.Date(2031, 5, 6, 7, 8, 9, 0, time.UTC)
	all := Walker{Altitude: 1000e3, Inclination: 90, Satellites: 24, Planes: 3, Phasing: 1, Spread: 180}.Elements("w", date)
	for i, want := range map[int]sim.Vec{0: {}, 1: {Y: 45}, 8: {X: 60, Y: 15}, 17: {X: 120, Y: 75}} {
		got, _ := New(all[i], date).Position(0)
		if math.Abs(got.X-want.X) > 1e-3 || math.Abs(got.Y-want.Y) > 0.4 || math.Abs(got.Z-1005e3) > 15e3 {
			t.Errorf("%s is at %v, not %v", all[i].Name, got, want)
		}
	}
	if len(all) != 24 || all[17].Name != "w_3_2" {
		t.Errorf("got %v, want 24 satellites with w_3_2 at index 17", all)
	}
}

func BenchmarkFixed(b *testing.B) {
	s := New(vallado(b)[2].Elements, vallado(b)[2].Epoch)
	for i := sim.Time(0); b.Loop(); i++ {
		_, _ = s.Fixed(i * Tick)
	}
}
