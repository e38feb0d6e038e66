package dis

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestThePDUsOfOpenDISAreRead(t *testing.T) {
	list := openDIS(t)
	data := slices.Concat(list[1], list[0])
	for _, number := range []uint16{44, 42} {
		s, rest, err := decode(data)
		must(t, err)
		if s.Length != 0 || s.ID != (entityID{17, 23, number}) || s.Force != 2 || s.Type.String() != "1.2.222.1.0.0.0" || s.Marking != marking("Bandit") {
			t.Errorf("read %+v", s)
		}
		expectNear(t, "its position", s.Location, centred(monterey()), 0.001)
		data = rest
	}
}

func TestCoordinatesComeBack(t *testing.T) {
	expectNear(t, "the pole", geodetic(sim.Vec{Z: 6356752.3142}), sim.Vec{Y: 90}, 1e-4)
	expectNear(t, "a flat space", frame{origin: &sim.Vec{}}.toWorld(sim.Vec{X: 1, Y: 2, Z: 3}), sim.Vec{X: semiMajor + 3, Y: 1, Z: 2}, 1e-9)
	r := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		at := sim.Vec{X: 360*r.Float64() - 180, Y: 180*r.Float64() - 90, Z: math.Pow(4e7, r.Float64()) - 1e4}
		for _, f := range []frame{{}, {geoid: -32}, {origin: new(monterey())}} {
			expectNear(t, "a position", f.fromWorld(f.toWorld(at)), at, 1e-6)
		}
		h := horizon(at)
		b := body(orientation(h[0], h[2]).wide())
		expectNear(t, "the nose", b[0], h[0], 1e-6)
		expectNear(t, "the floor", b[2], h[2].Times(-1), 1e-6)
	}
	// Going east at 0° N, 0° E, the right wing points south.
	expectNear(t, "the angles", orientation(sim.Vec{Y: 1}, sim.Vec{X: 1}).wide(), sim.Vec{X: math.Pi / 2, Z: -math.Pi / 2}, 1e-6)
}

func TestEachAlgorithmReckonsItsOwnWay(t *testing.T) {
	// The body points along y, and turns right by half a circle of 100 m while it gains speed.
	s := entityState{Velocity: vec32{X: 100}, Acceleration: vec32{X: 2, Y: 100}, Spin: vec32{Z: 1}, Orientation: vec32{X: math.Pi / 2}}
	const pi = math.Pi
	line, parabola := sim.Vec{X: 100 * pi}, sim.Vec{X: 100*pi + pi*pi, Y: 50 * pi * pi}
	circle, spiral := sim.Vec{X: -200}, sim.Vec{X: -200 - 2*pi, Y: -4}
	for algorithm, want := range []sim.Vec{line, {}, line, line, parabola, parabola, circle, circle, spiral, spiral, line} {
		s.Algorithm = uint8(algorithm)
		at, v := s.reckon(pi)
		soon, _ := s.reckon(pi + 1e-6)
		expectNear(t, "the position", at, want, 1e-3)
		expectNear(t, "the velocity", v, minus(soon, at).Times(1e6), 1e-3)
	}
}

func TestABarePortIsOnLoopback(t *testing.T) {
	s, err := parseSpec("3000")
	must(t, err)
	if s.listen.String() != "127.0.0.1:3000" {
		t.Errorf("it would listen on %v", s.listen)
	}
}

func TestCountsOfOneAreSingular(t *testing.T) {
	if got := (Counts{Sent: 1, Entities: 1, Inputs: 1}).String(); got != "1 PDU sent; 0 received: 0 used, 0 bad; 1 entity seen; 1 input" {
		t.Error(got)
	}
}

func TestBadOptionsAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"": "one line", "here": "HOST:PORT", "0,origin=-17,179.8": "colon", "none": "to=", "to=127.0.0.1:1": "first", "0.0.0.0:0": "public=yes", ":99999": "port",
		":0,to=:1": "host", ":0,exercize=2": `"exercise"`, ":0,exercise=256": "255", ":0,threshold=NaN": "metres",
		":0,threshold=1km": "metres", ":0,origin=91:0": "LATITUDE", ":0,origin=1": "LATITUDE", ":0,heartbeat=0s": "at least",
		":0,type.a=1.256": "seven", ":0,type.a=1.1.1.1.1.1.1.1": "seven", ":0,force.a=red": "whole",
		":0,geoid=egm96": "-200 to 200", ":0,version=3": "4 to 7", ":0,destroyed=kep": `"keep"`,
	} {
		if _, err := parseSpec(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
