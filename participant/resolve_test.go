package participant

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

const (
	second = sim.Time(sim.Second)
	end    = 100 * second
)

type values = map[string]any

// carts returns a program with a cart, which takes inputs, and two walls, which take none. The
// second wall, entity 3, has the name "1".
func carts(t *testing.T) *sim.Program {
	type steer struct {
		Speed float64      `unit:"m/s" min:"0" max:"100" default:"1"`
		Count int64        `default:"2"`
		Brake bool         `default:"false"`
		Note  string       `default:"none"`
		For   sim.Duration `default:"1 s"`
		After sim.EntityID `default:"0"`
	}
	type gear struct {
		To string `enum:"forward,reverse,neutral"`
	}
	type row struct {
		X    float32      `col:"x" unit:"m"`
		N    int16        `col:"n"`
		U    uint8        `col:"u"`
		On   bool         `col:"on"`
		Took sim.Duration `col:"took"`
		Who  sim.EntityID `col:"who"`
		Call [5]byte      `col:"call"`
	}
	model := sim.Define(sim.Model{Name: "carts"}, func(b *sim.Builder, _ *struct{}) error {
		cart := sim.DefineKind[struct{ Load int }](b, "cart", "")
		wall := sim.DefineKind[struct{ Height int }](b, "wall", "")
		sim.Handle(cart, sim.DefineInput[steer](b, "steer", ""), func(*sim.Context, *struct{ Load int }, steer) {})
		sim.CheckInput(b, sim.DefineInput[gear](b, "gear", ""), func(g gear) error {
			if g.To == "reverse" {
				return errors.New("the cart cannot reverse")
			}
			return nil
		})
		sim.DefineCounter(b, "pushes", "", "")
		sim.DefineTable[row](b, "track", "")
		b.SetName(sim.Add(cart, sim.Vec{}, struct{ Load int }{}), "cart")
		b.SetName(sim.Add(wall, sim.Vec{}, struct{ Height int }{}), "wall")
		b.SetName(sim.Add(wall, sim.Vec{}, struct{ Height int }{}), "1")
		return nil
	})
	p, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func steer(v values) Input { return Input{Entity: "cart", Name: "steer", Values: v} }

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got error %v, want %q", err, text)
	}
}

func TestResolveFillsInTimeAndDefaults(t *testing.T) {
	in := steer(values{"speed": nil})
	got, err := in.Resolve(carts(t), 5*second)
	want := sim.Input{Time: 5 * second, Entity: 1, Name: "steer", Values: []sim.InputValue{{Number: 1}, {Whole: 2}, {}, {Text: "none"}, {Whole: 1e9}, {}}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
}

func TestResolveConvertsValues(t *testing.T) {
	p := carts(t)
	index := map[string]int{"speed": 0, "count": 1, "brake": 2, "note": 3, "for": 4, "after": 5}
	for _, c := range []struct {
		field string
		given any
		want  sim.InputValue
	}{
		{"speed", 100, sim.InputValue{Number: 100}},
		{"speed", float32(0.5), sim.InputValue{Number: 0.5}},
		{"speed", "0.0625 km/s", sim.InputValue{Number: 62.5}},
		{"count", json.Number("9007199254740993"), sim.InputValue{Whole: 1<<53 + 1}},
		{"count", uint8(7), sim.InputValue{Whole: 7}},
		{"count", 3.0, sim.InputValue{Whole: 3}},
		{"brake", true, sim.InputValue{Whole: 1}},
		{"note", " 12 ", sim.InputValue{Text: " 12 "}},
		{"for", 1.5, sim.InputValue{Whole: 15e8}},
		{"for", "1 min", sim.InputValue{Whole: 60e9}},
		{"after", "wall", sim.InputValue{Whole: 2}},
		{"after", "1", sim.InputValue{Whole: 3}},
		{"after", 1, sim.InputValue{Whole: 1}},
	} {
		in := steer(values{c.field: c.given})
		if got, err := in.Resolve(p, 0); err != nil || got.Values[index[c.field]] != c.want {
			t.Errorf("%s: %#v gives %+v, %v; want %+v", c.field, c.given, got.Values, err, c.want)
		}
	}
}

func TestResolveSaysWhatIsWrong(t *testing.T) {
	p := carts(t)
	for _, c := range []struct {
		in   Input
		want string
	}{
		{Input{Entity: "cart", Name: "stear"}, `unknown input "stear": did you mean`},
		{Input{Entity: "carts", Name: "steer"}, `unknown entity "carts": did you mean`},
		{Input{Name: "steer"}, `unknown entity ""`},
		{Input{Entity: "cart", Name: "gear"}, `input gear for "cart": to is missing`},
		{Input{ID: 1, Name: "gear", Values: values{"to": "up"}}, `input gear for "1": to: "up" is not allowed`},
		{Input{ID: 1, Name: "gear", Values: values{"to": "reverse"}}, "the cart cannot reverse"},
		{steer(values{"z": 1, "sped": 1}), `unknown field "sped": did you mean`},
		{steer(values{"speed": math.Nextafter(100, 101)}), "too large"},
		{steer(values{"speed": math.NaN()}), "not a finite number"},
		{steer(values{"speed": "3 kg"}), "speed: "},
		{steer(values{"speed": true}), "speed: wrong type"},
		{steer(values{"speed": []any{1}}), "speed: wrong type"},
		{steer(values{"count": 1.5}), "count: "},
		{steer(values{"count": math.Inf(1)}), "count: wrong type"},
		{steer(values{"count": uint64(math.MaxUint64)}), "count: "},
		{steer(values{"note": 12}), "note: wrong type"},
		{steer(values{"note": "a\xff"}), "UTF-8"},
		{steer(values{"note": strings.Repeat("x", sim.MaxInputText+1)}), "too large"},
		{steer(values{"for": -1}), "for: "},
		{steer(values{"after": -1}), "not the ID of an entity"},
	} {
		_, err := c.in.Resolve(p, 0)
		wantError(t, err, c.want)
	}
}

func TestInputsLieFromTheBoundUntilBeforeTheEnd(t *testing.T) {
	p, in := carts(t), steer(nil)
	for at, want := range map[sim.Time]string{-1: "in the past", second - 1: "in the past", second: "", end - 1: "", end: "not before the end", sim.Never: "not before the end"} {
		in.Time = &at
		if got, err := in.Resolve(p, second); want != "" {
			wantError(t, err, want)
		} else if err != nil || got.Time != at {
			t.Errorf("at %v: got %+v and error %v, want that time", at, got, err)
		}
	}
}

func TestReceiverMustExistAndTakeTheInput(t *testing.T) {
	p, in := carts(t), steer(nil)
	if err := in.CheckReceiver(p, 0, true); err != nil {
		t.Error(err)
	}
	wantError(t, in.CheckReceiver(p, 0, false), "it has been removed")
	wantError(t, in.CheckReceiver(p, 1, true), "entities of kind wall do not accept this input")
}

func TestNumberInJSONIsAnIDAndTextIsAName(t *testing.T) {
	p := carts(t)
	for receiver, want := range map[string]sim.EntityID{
		`"entity": 1`: 1, `"entity": "1"`: 3, `"entity": "2"`: 2, `"id": 1`: 1, `"id": 1, "entity": "wall"`: 2,
		`"entity": 1152921504606846977`: 1<<60 + 1, `"entity": 0`: 0, `"entity": 1.5`: 0, `"entity": -1`: 0, `"entity": 1, "tme_ns": 5`: 0,
	} {
		var in Input
		var got sim.Input
		err := json.Unmarshal([]byte(`{"input": "steer", `+receiver+`}`), &in)
		if err == nil {
			got, err = in.Resolve(p, 0)
		}
		if got.Entity != want || (err == nil) != (want != 0) {
			t.Errorf("%s: entity %d, %v; want %d", receiver, got.Entity, err, want)
		}
	}
}

// A participant gets the same result from a run in its own process and from one behind the API.
func TestALargeWholeFloatIsAnID(t *testing.T) {
	in := steer(values{"after": float64(1 << 20)})
	if got, err := in.Resolve(carts(t), 0); err != nil || got.Values[5].Whole != 1<<20 {
		t.Errorf("got %+v and error %v, want 1<<20 as value 5", got, err)
	}
}

func TestInputsMeanTheSameAfterJSON(t *testing.T) {
	p := carts(t)
	anything := rapid.OneOf(
		rapid.Float64().AsAny(), rapid.Float64Range(0, 100).AsAny(), rapid.Int64().AsAny(), rapid.Uint64().AsAny(), rapid.Bool().AsAny(), rapid.String().AsAny(),
		rapid.SampledFrom([]any{nil, math.NaN(), math.Inf(-1), "12 kt", "wall", "true", sim.Minute, second, time.Millisecond, []any{}, values{}}),
	)
	fields := rapid.SampledFrom([]string{"speed", "count", "brake", "note", "for", "after"})
	rapid.Check(t, func(t *rapid.T) {
		in := steer(rapid.MapOfN(fields, anything, 1, 2).Draw(t, "values")).portable()
		var sent Input
		text, err := json.Marshal(in)
		if err := errors.Join(err, json.Unmarshal(text, &sent)); err != nil {
			t.Fatal(err)
		}
		want, refused := in.Resolve(p, 0)
		if got, err := sent.Resolve(p, 0); !reflect.DeepEqual(got, want) || (err == nil) != (refused == nil) {
			t.Fatalf("%s: got %+v and error %v, want %+v and %v, as without JSON",
				text, got, err, want, refused)
		}
	})
}

func TestDurationsKeepTheirUnit(t *testing.T) {
	p := carts(t)
	for _, d := range []any{sim.Second + 1, second + 1, time.Second + 1} {
		given := values{"for": d}
		in := steer(given).portable()
		if got, err := in.Resolve(p, 0); err != nil || got.Values[4].Whole != 1e9+1 || given["for"] != d {
			t.Errorf("%T: got %+v, error %v and the caller's map %v, "+
				"want 1e9+1 ns and an unchanged map",
				d, got, err, given)
		}
	}
}

func TestDescriptionListsWhatCanBeSentAndRead(t *testing.T) {
	d := Describe(carts(t))
	want := "[{track [{x m float 4} {n  int 2} {u  uint 1} {on  bool 1} {took  time 8} {who  entity 8} {call  text 5}]}] [steer] []"
	if got := fmt.Sprint(d.Tables, d.Kinds[0].Inputs, d.Kinds[1].Inputs); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if q, err := d.Question([]string{"wall"}, []string{"height"}); err != nil || q.Kinds != 2 {
		t.Errorf("one kind: got %+v and error %v, want Kinds = 2", q, err)
	}
	if q, err := d.Question(nil, []string{"LOAD", "height"}); err != nil || q.Kinds != 3 {
		t.Errorf("all kinds: got %+v and error %v, want Kinds = 3", q, err)
	}
	_, err := d.Question([]string{"wall"}, []string{"load"})
	wantError(t, err, `unknown attribute "load"`)
	_, err = d.Question(nil, []string{"region"}) // depends on the layout
	wantError(t, err, `unknown attribute "region"`)
	_, err = d.Question([]string{"walls"}, nil)
	wantError(t, err, `unknown kind "walls": did you mean`)
}
