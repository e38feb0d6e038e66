package schema

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// drawTypes draws a type, and what an edit without loss makes of it.
func drawTypes(r *rand.Rand, depth int) (was, now reflect.Type) {
	switch choice := r.IntN(6); {
	case depth == 0 || choice < 2:
		widenings := [][]any{
			{false}, {""}, {sim.Time(0)}, {complex64(0), complex128(0)},
			{int8(0), int16(0), int32(0), 0, int64(0)},
			{uint8(0), uint16(0), uint32(0), uint64(0)},
			{uint8(0), int16(0), float32(0), 0.0},
			{uint32(0), 0}, {uint16(0), int32(0), 0.0},
		}
		chain := widenings[r.IntN(len(widenings))]
		chain = chain[r.IntN(len(chain)):]
		return reflect.TypeOf(chain[0]), reflect.TypeOf(chain[r.IntN(len(chain))])
	case choice < 4:
		return drawStructs(r, depth)
	}
	was, now = drawTypes(r, depth-1)
	switch n := 1 + r.IntN(3); r.IntN(3) {
	case 0:
		return reflect.ArrayOf(n, was), reflect.ArrayOf(n+r.IntN(2), now)
	case 1:
		return reflect.ArrayOf(n, was), reflect.SliceOf(now)
	}
	return reflect.SliceOf(was), reflect.SliceOf(now)
}

// orZero lets the new parts of a field start from zero.
const orZero = `default:""`

func drawStructs(r *rand.Rand, depth int) (reflect.Type, reflect.Type) {
	var stored, edited []reflect.StructField
	for i := range 1 + r.IntN(5) {
		was, now := drawTypes(r, depth-1)
		name := fmt.Sprint("F", i)
		if i == 0 || r.IntN(4) > 0 {
			stored = append(stored, reflect.StructField{Name: name, Type: was})
		}
		edited = slices.Insert(edited, r.IntN(i+1), reflect.StructField{Name: name, Type: now, Tag: orZero})
	}
	return reflect.StructOf(stored), reflect.StructOf(edited)
}

// fillBoth gives was a random value, and now the same by Go's own conversions.
func fillBoth(r *rand.Rand, was, now reflect.Value) {
	switch was.Kind() {
	case reflect.Struct:
		for f, value := range was.Fields() {
			fillBoth(r, value, now.FieldByName(f.Name))
		}
		return
	case reflect.Slice, reflect.Array:
		if was.Kind() == reflect.Slice {
			was.Set(reflect.MakeSlice(was.Type(), r.IntN(4), 4))
		}
		if now.Kind() == reflect.Slice {
			now.Set(reflect.MakeSlice(now.Type(), was.Len(), 4))
		}
		for i := range was.Len() {
			fillBoth(r, was.Index(i), now.Index(i))
		}
		return
	case reflect.Bool:
		was.SetBool(r.IntN(2) == 0)
	case reflect.String:
		was.SetString("abcdef"[r.IntN(7):])
	case reflect.Complex64, reflect.Complex128:
		was.SetComplex(complex(r.NormFloat64(), r.NormFloat64()))
	default:
		was.Set(reflect.ValueOf(int64(r.Uint64())).Convert(was.Type()))
	}
	now.Set(was.Convert(now.Type()))
}

// stateOf returns a program whose only kind holds a type, and a store with one such value.
func stateOf(t testing.TB, of reflect.Type) (*Description, *sim.Store, reflect.Value) {
	state := reflect.StructOf([]reflect.StructField{
		{Name: "First", Type: reflect.TypeFor[bool]()}, {Name: "Value", Type: of, Tag: orZero},
	})
	p := programOf(t, func(b *sim.Builder) {
		sim.Add(sim.DefineKindOf[bool](b, "ward", "", state), sim.Vec{}, false)
	})
	store := p.Kinds[0].InitialStore()
	return Of(p), store, reflect.NewAt(state, store.At(0)).Elem().Field(1)
}

func TestRandomValuesConvertAsInGo(t *testing.T) {
	first, end := tier.Seeds(1500)
	for seed := first; seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		wasType, nowType := drawTypes(r, 3)
		stored, from, was := stateOf(t, wasType)
		edited, to, now := stateOf(t, nowType)
		fillBoth(r, was, now)
		m, err := Match(afterStoring(t, stored), edited)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		got, err := m.State(1, 0, from.Append(nil, 0))
		if want := to.Append(nil, 0); err != nil || !bytes.Equal(got, want) {
			t.Fatalf("seed %d, from %v to %v: %v\n%x, want\n%x", seed, wasType, nowType, err, got, want)
		}
		if stored.Equal(edited) != (len(m.changes) == 0) {
			t.Fatalf("seed %d, from %v to %v: changes %q", seed, wasType, nowType, m.changes)
		}
	}
}

// FuzzStoredDescription checks that no description or state causes a panic.
func FuzzStoredDescription(f *testing.F) {
	var programs []*Description
	for seed := range uint8(8) {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		wasType, nowType := drawStructs(r, 2)
		stored, from, was := stateOf(f, wasType)
		edited, _, now := stateOf(f, nowType)
		fillBoth(r, was, now)
		programs = append(programs, edited)
		f.Add(seed, stored.Encode(), from.Append(nil, 0))
	}
	f.Fuzz(func(t *testing.T, program uint8, description, state []byte) {
		stored, err := Decode(description)
		if err != nil || len(stored.Kinds) == 0 {
			return
		}
		now := programs[int(program)%len(programs)]
		m, err := Match(stored, now)
		if err != nil || m.states[0].convert == nil {
			return
		}
		converted, err := m.State(1, 0, state)
		if err != nil {
			return
		}
		if _, rest, err := now.Types.cut(now.Kinds[0].State, converted); err != nil || len(rest) > 0 {
			t.Errorf("the converted state has another type: %v, %d bytes left", err, len(rest))
		}
	})
}
