package sim

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
)

// lookouts is a setup with two kinds, two events and three entities.
type lookouts struct {
	*Builder
	post, ship Kind[clock]
	look, turn Event[None]
}

func lookoutProgram(space SpaceKind, declare func(lookouts)) (*Program, error) {
	m := Define(Model{Name: "trial"}, func(b *Builder, _ *params) error {
		l := lookouts{
			b, DefineKind[clock](b, "post", ""), DefineKind[clock](b, "ship", ""),
			DefineEvent[None](b, "look", State), DefineEvent[None](b, "turn", Planned),
		}
		b.SetLimits(Limits{Lookahead: Second, Speed: 1})
		for range 3 {
			Add(l.post, Vec{}, clock{})
		}
		declare(l)
		return nil
	})
	if space == NoSpace {
		return NewProgram(m, m.NewParams(), Space{}, 1, Time(Day))
	}
	return NewProgram(m, m.NewParams(), Space{Kind: space, Dims: 2}, 1, Time(Day))
}

func seatInARow(index int) Vec { return Vec{X: float64(index), Y: 2, Z: 3} }

func TestBadDeclarationsOfPlacingHaveTheirMessages(t *testing.T) {
	var foreign Event[None]
	if _, err := lookoutProgram(Plane, func(l lookouts) { foreign = DefineEvent[None](l.Builder, "third", State) }); err != nil {
		t.Fatal(err)
	}
	const noEvent, shared = "SetWatching of kind post needs events that DefineEvent", "kind ship has events that only watch, but"
	for i, c := range []struct {
		want    string
		declare func(lookouts)
	}{
		{noEvent, func(l lookouts) { l.post.SetWatching(nil) }},
		{noEvent, func(l lookouts) { l.post.SetWatching(l.look, nil) }},
		{noEvent, func(l lookouts) { l.post.SetWatching(foreign) }},
		{noEvent, func(l lookouts) { l.post.SetWatching(l.look, l.turn, foreign) }},
		{shared, func(l lookouts) { l.ship.SetWatching(l.look); DefineTotal(l.Builder, "catch", "", "") }},
		{shared, func(l lookouts) { DefineGroup(l.Builder, "fleet", l.ship.Set()); l.ship.SetWatching(l.look) }},
		{shared, func(l lookouts) { l.ship.SetWatching(l.look); DefineClaim(l.Builder, "berth") }},
		{shared, func(l lookouts) { l.ship.SetWatching(l.look); l.SetSteps(Minute, AllAtOnce) }},
		{"distance of -1 m for nearby sends", func(l lookouts) { l.ExpectNearbySends(-1) }},
		{"distance of NaN m for nearby sends", func(l lookouts) { l.ExpectNearbySends(math.NaN()) }},
		{"distance of +Inf m for nearby sends", func(l lookouts) { l.ExpectNearbySends(math.Inf(1)) }},
		{"distance of -Inf m for nearby sends", func(l lookouts) { l.ExpectNearbySends(math.Inf(-1)); l.ExpectNearbySends(1) }},
		{"of the hub is not finite", func(l lookouts) { l.ExpectHub(Vec{Y: math.NaN()}) }},
		{"give their entities one position", func(l lookouts) { l.ExpectHub(Vec{}); l.ExpectHub(Vec{X: 1}) }},
		{"got -1 agents of 8 bytes", func(l lookouts) { l.ExpectAgents(-1, 8) }},
		{"SetSeats needs a function", func(l lookouts) { l.SetSeats(1, 3, nil) }},
		{"got 1 from entity 0 on, of 3", func(l lookouts) { l.SetSeats(0, 1, seatInARow) }},
		{"got -1 from entity 2 on, of 3", func(l lookouts) { l.SetSeats(2, -1, seatInARow) }},
		{"got 4 from entity 1 on, of 3", func(l lookouts) { l.SetSeats(1, 4, seatInARow) }},
		{"got 1 from entity 4 on, of 3", func(l lookouts) { l.SetSeats(4, 1, seatInARow) }},
		{"from entity 2 on, of 3", func(l lookouts) { l.SetSeats(2, math.MaxInt, seatInARow) }},
		{"got 2 from entity 18446744073709551615 on", func(l lookouts) { l.SetSeats(math.MaxUint64, 2, seatInARow) }},
		{"entity 2 has two seats", func(l lookouts) {
			l.SetSeats(2, 2, seatInARow)
			l.SetSeats(1, 2, seatInARow)
		}},
		{"entity 3: seat {0 NaN 0} is not finite", func(l lookouts) {
			l.SetSeats(2, 2, func(i int) Vec { return []Vec{{}, {Y: math.NaN()}}[i] })
		}},
		{"entity 1: seat {0 0 -Inf} is not finite", func(l lookouts) { l.SetSeats(1, 3, func(int) Vec { return Vec{Z: math.Inf(-1)} }) }},
	} {
		if _, err := lookoutProgram(Plane, c.declare); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("case %d: %v does not say %q", i, err, c.want)
		}
	}
	_, err := lookoutProgram(NoSpace, func(l lookouts) { l.ship.SetWatching(l.look) })
	if want := "kind ship has events that only watch, which needs a space"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v does not say %q", err, want)
	}
}

func TestPlacingIsDeclaredOnlyInSetup(t *testing.T) {
	var l lookouts
	if _, err := lookoutProgram(Plane, func(during lookouts) { l = during }); err != nil {
		t.Fatal(err)
	}
	for name, call := range map[string]func(){
		"SetWatching":       func() { l.post.SetWatching(l.look) },
		"ExpectWatching":    l.post.ExpectWatching,
		"ExpectNearbySends": func() { l.ExpectNearbySends(1) },
		"ExpectHub":         func() { l.ExpectHub(Vec{}) },
		"ExpectRead":        func() { ExpectRead(l.Builder, l.look, []int{}, nil) },
		"ExpectDivision":    l.ExpectDivision,
		"ExpectAgents":      func() { l.ExpectAgents(1, 1) },
		"SetSeats":          func() { l.SetSeats(1, 1, seatInARow) },
	} {
		func() {
			defer func() {
				if got, ok := recover().(*Breach); !ok || !strings.Contains(got.Error(), name+" may only be called in setup") {
					t.Errorf("%s after setup: got the breach %v", name, got)
				}
			}()
			call()
		}()
	}
}

func TestWatchingIsAPromiseAHintOrIgnored(t *testing.T) {
	for _, c := range []struct {
		name    string
		space   SpaceKind
		declare func(lookouts)
		// want is declared.Program.Watching, and whether that is a hint.
		want string
	}{
		{"nothing", Plane, func(lookouts) {}, "[] false"},
		{"one event", Plane, func(l lookouts) { l.ship.SetWatching(l.look) }, "[[false false] [true false]] false"},
		{"several calls", Plane, func(l lookouts) {
			l.post.SetWatching(l.turn)
			l.post.SetWatching(l.look, l.look)
		}, "[[true true] [false false]] false"},
		{"a promise without a speed", Plane, func(l lookouts) {
			l.post.SetWatching(l.turn)
			l.SetLimits(Limits{Lookahead: Second})
		}, "[[false true] [false false]] false"},
		{"a hint, and a later event", Plane, func(l lookouts) {
			l.post.ExpectWatching()
			DefineEvent[None](l.Builder, "third", State)
		}, "[[true true true] [false false false]] true"},
		{"a hint beside a promise", Plane, func(l lookouts) {
			l.post.ExpectWatching()
			l.ship.SetWatching(l.turn)
		}, "[[false false] [false true]] false"},
		{"a hint without a space", NoSpace, func(l lookouts) { l.post.ExpectWatching() }, "[] false"},
		{"a hint without a speed", Plane, func(l lookouts) { l.post.ExpectWatching(); l.SetLimits(Limits{Lookahead: Second}) }, "[] false"},
		{"a hint with a total", Plane, func(l lookouts) { l.post.ExpectWatching(); DefineTotal(l.Builder, "catch", "", "") }, "[] false"},
		{"a hint with a claim", Plane, func(l lookouts) { l.post.ExpectWatching(); DefineClaim(l.Builder, "berth") }, "[] false"},
	} {
		p, err := lookoutProgram(c.space, c.declare)
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
		} else if d := p.Declared(); fmt.Sprint(d.Watching, d.WatchingIsHint) != c.want {
			t.Errorf("%s: got %v %v, want %s", c.name, d.Watching, d.WatchingIsHint, c.want)
		}
	}
}

func TestNearbySendsAndSeatsReachTheEngine(t *testing.T) {
	for _, want := range []*float64{nil, new(0.0), new(math.MaxFloat64)} {
		p, err := lookoutProgram(Plane, func(l lookouts) {
			if want != nil {
				l.ExpectNearbySends(*want)
			}
			l.SetSeats(2, 2, seatInARow)
			l.SetSeats(4, 0, seatInARow)
		})
		if err != nil {
			t.Fatal(err)
		}
		d := p.Declared()
		if !reflect.DeepEqual(d.NearbySends, want) {
			t.Errorf("got nearby sends %v, want %v", d.NearbySends, want)
		}
		if s := d.Seats[0]; s.First != 2 || s.Count != 2 || s.At(1) != [3]float64{1, 2, 3} {
			t.Errorf("got %d seats from entity %d on, the second at %v", s.Count, s.First, s.At(1))
		}
	}
}
