package sim

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf8"
	"unsafe"
)

type ship struct {
	Speed  float32 `unit:"m/s"`
	Docked bool
	Hold   struct{ Tons, crew int16 }
	Since  Time
	Pilot  EntityID
	Call   [8]byte
	_      int
}

func mustProgram(t *testing.T, setup func(b *Builder)) *Program {
	t.Helper()
	p, err := program(func(b *Builder) { setup(b); addOneEntity(b) })
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// shown puts fields into one line, after checking that they can be sent as JSON.
func shown(t *testing.T, fields []Field) string {
	t.Helper()
	if _, err := json.Marshal(fields); err != nil {
		t.Error(err)
	}
	var list []string
	for _, f := range fields {
		text := f.Name + "=" + f.Value + f.Unit
		if f.Number != nil {
			text += fmt.Sprintf("(%g)", *f.Number)
		}
		if f.Entity {
			text += "(entity)"
		}
		if !utf8.ValidString(text) {
			t.Errorf("%q is not UTF-8", text)
		}
		list = append(list, text)
	}
	return strings.Join(list, " ")
}

func shownState[S any](t *testing.T, state S) string {
	t.Helper()
	p := mustProgram(t, func(b *Builder) { DefineKind[S](b, "kind", "") })
	for _, a := range p.Attributes(0) {
		if !a.Public {
			a.Read(unsafe.Pointer(&state))
		}
	}
	return shown(t, p.Kinds[0].Fields(unsafe.Pointer(&state)))
}

func TestStyleGivesLabelsAndAttributes(t *testing.T) {
	p := mustProgram(t, func(b *Builder) {
		Draw(DefineKind[ship](b, "ship", ""), Style[ship]{
			Label:   func(id EntityID, s *ship) string { return fmt.Sprint(id, " at ", s.Speed, "\xff") },
			Derived: map[string]func(*ship) float64{"twice": func(s *ship) float64 { return 2 * float64(s.Speed) }, "lost": func(*ship) float64 { return math.NaN() }},
			Colour:  "hold.tons", Size: "Flag",
		})
		DefinePublic[struct{ Flag, Speed uint8 }](b)
	})
	s := ship{Speed: 1.5, Docked: true, Since: Time(Minute), Pilot: 7, Call: [8]byte{'S', 'O', 'S'}}
	s.Hold.Tons, s.Hold.crew = -3, 4
	state, public := unsafe.Pointer(&s), Body{A: 9<<8 | 8}
	var got []string
	for _, a := range p.Attributes(0) {
		from := state
		if a.Public {
			from = unsafe.Pointer(&public)
		}
		got = append(got, fmt.Sprint(a.Name, "=", a.Read(from)))
	}
	for got, want := range map[string]string{
		strings.Join(got, " "):             "lost=NaN twice=3 Speed=1.5 Docked=1 Hold.Tons=-3 Hold.crew=4 Since=60 public.Flag=8 public.Speed=9",
		shown(t, p.Kinds[0].Fields(state)): "Speed=1.5m/s(1.5) Docked=true(1) Hold.Tons=-3(-3) Hold.crew=4(4) Since=1m(60) Pilot=7(entity) Call=SOS lost=NaN twice=3(3)",
		shown(t, p.PublicFields(&public)):  "Flag=8(8) Speed=9(9)",
		p.Kinds[0].Label(5, state):         "5 at 1.5\uFFFD",
		p.Kinds[1].Label(5, state):         "",
	} {
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	for name, want := range map[string]string{"speed": "Speed", "flag": "public.Flag", "PUBLIC.speed": "public.Speed", "Pilot": "", "Call": ""} {
		if a, ok := p.Attribute(0, name); a.Name != want || ok != (want != "") {
			t.Errorf("attribute %s is %q", name, a.Name)
		}
	}
}

func TestFaultsOfStylesPlotsAndWallClockEvents(t *testing.T) {
	draw := func(s Style[ship]) func(*Builder) {
		return func(b *Builder) { Draw(DefineKind[ship](b, "ship", ""), s) }
	}
	for want, setup := range map[string]func(*Builder){
		`no attribute "Knots"`:      draw(Style[ship]{Colour: "Knots"}),
		`no attribute "Pilot"`:      draw(Style[ship]{Size: "Pilot"}),
		`no attribute "_"`:          draw(Style[ship]{Size: "_"}),
		"side -1 m":                 draw(Style[ship]{Side: -1}),
		"ring NaN m":                draw(Style[ship]{Ring: math.NaN()}),
		`"x" has no function`:       draw(Style[ship]{Derived: map[string]func(*ship) float64{"x": nil}}),
		"DrawIn needs":              func(b *Builder) { b.DrawIn(Space{Kind: Plane}, nil) },
		`"Empty" has no series`:     func(b *Builder) { b.Plot("Empty") },
		`series "y" is not`:         func(b *Builder) { b.Plot("Early", "x", "y"); DefineCounter(b, "x", "", "") },
		"must be at least 1ms":      func(b *Builder) { b.OnWallClock(0, func(Clock) {}) },
		"every 1s: it has no funct": func(b *Builder) { b.OnWallClock(time.Second, nil) },
		"kind odd: state": func(b *Builder) {
			Draw(DefineKind[map[int]int](b, "odd", ""), Style[map[int]int]{Colour: "x"})
		},
	} {
		if _, err := program(func(b *Builder) { setup(b); addOneEntity(b) }); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("got %v, want only %s", err, want)
		}
	}
}

// tangle is a state with a hook, which may hold anything.
type tangle struct {
	Next *tangle
	Any  any
	Loop []any
}

func (*tangle) AppendState(dst []byte) []byte { return dst }
func (*tangle) LoadState([]byte) error        { return nil }

type panickingStringer int

func (panickingStringer) String() string { panic("not today") }

func TestFieldsOfOddStates(t *testing.T) {
	knot := tangle{Loop: make([]any, 1)}
	knot.Next, knot.Loop[0] = &knot, knot.Loop
	knot.Any = map[string]any{"self": nil}
	knot.Any.(map[string]any)["self"] = knot.Any
	type row struct{ Cells []int }
	for _, c := range [][2]string{
		{shownState(t, None{}), ""},
		{shownState(t, int8(-5)), "value=-5(-5)"},
		{shownState(t, math.Inf(1)), "value=+Inf"},
		{shownState(t, struct{ X float64 }{math.NaN()}), "X=NaN"},
		{shownState(t, "a\xffb"), "value=a\uFFFDb"},
		{shownState(t, []byte{1, 2}), "value=[1 2]"},
		{shownState(t, [2]byte{}), "value="},
		{shownState(t, []Duration{Second}), "value=[1s]"},
		{shownState(t, struct{ rows []row }{[]row{{[]int{1}}, {}}}), "rows=[{Cells:[1]} {Cells:[]}]"},
		{shownState(t, counts{map[uint16]int64{2: 3, 1: 4}}), "m=map[1:4 2:3]"},
		{shownState(t, make([]int, 1000)), "value=[" + strings.Repeat("0 ", 32) + "and 968 more]"},
		{shownState(t, strings.Repeat("a", 999)+"éé"), "value=" + strings.Repeat("a", 999) + "…"},
		{shownState(t, tangle{}), "Next=<nil> Any=<nil> Loop=[]"},
	} {
		if c[0] != c[1] {
			t.Errorf("got  %s\nwant %s", c[0], c[1])
		}
	}
	for _, text := range []string{shownState(t, knot), shownState(t, panickingStringer(1)), shownState(t, []row{{make([]int, 1e6)}})} {
		if text == "" || len(text) > 4*shownText {
			t.Errorf("%d bytes: %.100s", len(text), text)
		}
	}
}

func TestRowFields(t *testing.T) {
	type row struct {
		Kind     [4]byte  `col:"kind"`
		Distance float64  `col:"distance" unit:"m"`
		Other    EntityID `col:"other"`
	}
	var table Table[row]
	p, e := mustProgram(t, func(b *Builder) { table = DefineTable[row](b, "rows", "") }), &rowKeeper{}
	table.Write(NewContext(e), row{[4]byte{'a'}, 2.5, 3})
	if got := shown(t, p.Series[0].RowFields(e.row)); got != "kind=a distance=2.5m(2.5) other=3(entity)" {
		t.Error(got)
	}
}

func TestPayloadLine(t *testing.T) {
	type odd struct {
		X     [3]float64
		Z     complex64
		Empty None
		Raw   [2]byte
		ship  ship
	}
	p := mustProgram(t, func(b *Builder) {
		DefineEvent[odd](b, "odd", Planned)
		DefineEvent[None](b, "none", Planned)
	})
	v := odd{X: [3]float64{1e30, math.NaN(), math.Inf(-1)}, Z: 1i, Raw: [2]byte{'\n', 255}, ship: ship{Speed: 0.1, Pilot: 1 << 60, Call: [8]byte{'"', 'x'}}}
	line := p.PayloadLine(0, unsafe.Pointer(&v))
	want := `{"X":[1e+30,"NaN","-Inf"],"Z":"(0+1i)","Empty":{},"Raw":[10,255],` +
		`"ship":{"Speed":0.1,"Docked":false,"Hold":{"Tons":0,"crew":0},"Since":0,"Pilot":1152921504606846976,"Call":"\"x"}}`
	payload, log := (&Observation{Row: AppendLog(AppendLog(line, "one"), "tw\xff")}).Details()
	if string(payload) != want || !json.Valid(payload) || string(log) != "one\ntw\uFFFD" {
		t.Errorf("payload %s, log %q", payload, log)
	}
	for _, event := range []uint16{1, StartEvent} {
		if line, fields := p.PayloadLine(event, unsafe.Pointer(&v)), p.PayloadFields(event, unsafe.Pointer(&v)); len(line)+len(fields) > 0 {
			t.Errorf("event %d has the payload %s, %v", event, line, fields)
		}
	}
}

// rowKeeper is an engine that keeps the last row.
type rowKeeper struct {
	Engine
	row []byte
}

func (e *rowKeeper) Send(EntityID, Duration, uint16, Priority, Body) {}

func (e *rowKeeper) ObserveRow(_ uint16, size int) []byte {
	e.row = make([]byte, size)
	return e.row
}

type silentLogger struct{ Engine }

func (silentLogger) Logging() bool { return false }
func (silentLogger) Log(string)    { panic("the event is not traced") }

type formatted struct{ times *int }

func (f formatted) String() string { *f.times++; return "" }

func TestLogfFormatsNothingUnlessTraced(t *testing.T) {
	times := 0
	NewContext(silentLogger{}).Logf("%v", formatted{&times})
	if times > 0 {
		t.Errorf("formatted %d times", times)
	}
}

func TestAccountIsReadBackAsHandling(t *testing.T) {
	type note struct{ N int16 }
	p := mustProgram(t, func(b *Builder) {
		e := DefineEvent[note](b, "note", Planned)
		Handle(DefineKind[counts](b, "counter", ""), e, func(c *Context, s *counts, n note) {
			s.m = map[uint16]int64{1: int64(n.N)}
			c.Logf("got %d\xff", n.N)
			e.Send(c, 2, Second, note{n.N + 1})
			c.Logf("sent")
		})
	})
	p.Audit(0, new(sync.Mutex))
	e, m := &rowKeeper{}, Message{Body: Body{A: 5}}
	c, rng := NewContext(e), p.Stream(1)
	c.Begin(0, 1, &rng, &m)
	p.Kinds[0].Handlers[0](c, unsafe.Pointer(&counts{}), &m)
	h := p.Handling(e.row)
	if shown(t, h.Payload) != "N=5(5)" || shown(t, h.State) != "m=map[1:5]" ||
		!slices.Equal(h.Log, []string{"got 5\uFFFD", "sent"}) || !slices.Equal(h.Effects, []string{"sends note{N:6} to entity 2 after 1s"}) {
		t.Errorf("%+v", h)
	}
	if text, _ := json.Marshal(p.Handling(nil)); strings.Contains(string(text), "null") {
		t.Errorf("a list is null: %s", text)
	}
}
