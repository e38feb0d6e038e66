package sim

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"unsafe"
)

type everyInput struct {
	Speed  float64 `unit:"m/s" min:"0" max:"30"`
	Small  int8
	Count  uint16 `default:"3"`
	On     bool
	Wait   Duration `max:"1 min"`
	Target EntityID
	Mode   string `col:"task" enum:"idle, patrol"`
	At     Vec    `unit:"m" default:"0"`
	Share  float32
}

func programWith(setup func(b *Builder, k Kind[None])) (*Program, error) {
	return NewProgram(Define(Model{Name: "test"}, func(b *Builder, _ *None) error {
		k := DefineKind[None](b, "thing", "")
		Add(k, Vec{}, None{})
		setup(b, k)
		return nil
	}), new(None), Space{}, 1, Time(Second))
}

func TestInputsAreCheckedFieldByField(t *testing.T) {
	p, err := programWith(func(b *Builder, _ Kind[None]) {
		e := DefineInput[everyInput](b, "order", "")
		CheckInput(b, e, func(in everyInput) error {
			if in.At.Z == 13 {
				panic("unlucky")
			}
			if in.Mode == "patrol" && in.Speed == 0 {
				return errors.New("a patrol needs a speed")
			}
			return nil
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	info := p.Inputs[0]
	good := []InputValue{{Number: 30}, {Whole: -128}, {Whole: 65535}, {Whole: 1}, {Whole: int64(Minute)}, {Whole: 1 << 60}, {Text: "patrol"},
		{Number: math.Copysign(0, -1)}, {Number: 2}, {Number: 3}, {Number: 0.5}}
	var got everyInput
	info.fill(unsafe.Pointer(&got), good)
	if want := (everyInput{30, -128, 65535, true, Minute, 1 << 60, "patrol", Vec{0, 2, 3}, 0.5}); info.Check(good) != nil || got != want || math.Signbit(got.At.X) {
		t.Errorf("the payload is %+v (%v), want %+v", got, info.Check(good), want)
	}
	for _, c := range []struct {
		field int
		value InputValue
		want  string
	}{
		{0, InputValue{Number: 31}, "speed: 31 m/s is too large: expected at most 30 m/s"},
		{0, InputValue{Number: math.NaN()}, "not a finite number"},
		{0, InputValue{Text: "fast"}, "speed: wrong type: expected number"},
		{0, InputValue{}, "a patrol needs a speed"},
		{1, InputValue{Whole: -129}, "small: -129 is too small"},
		{2, InputValue{Whole: 65536}, "count: 65536 is too large"},
		{3, InputValue{Whole: 2}, "on: wrong type"},
		{4, InputValue{Whole: -1}, "wait: -1e-09 s is out of range"},
		{4, InputValue{Whole: int64(Hour)}, "at most 60 s"},
		{5, InputValue{Whole: -1}, "not the ID of an entity"},
		{6, InputValue{Text: "patrl"}, `task: "patrl" is not allowed: did you mean "patrol"?`},
		{6, InputValue{Text: strings.Repeat("x", MaxInputText+1)}, "too large"},
		{6, InputValue{Text: "\xff"}, "UTF-8"},
		{9, InputValue{Number: 13}, "check panicked: unlucky"},
		{10, InputValue{Number: 1e39}, "share: 1e+39 is too large"},
	} {
		values := slices.Clone(good)
		values[c.field] = c.value
		if err := info.Check(values); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s = %+.20v: %v, want %q", info.Fields[c.field].Name, c.value, err, c.want)
		}
	}
	if f := info.Fields[9]; f.Name != "at.z" || f.Unit != "m" || f.Default == nil {
		t.Errorf("a nested field is %+v", f)
	}
}

func declareInput[P any](b *Builder, _ Kind[None]) { DefineInput[P](b, "in", "") }

func TestFaultyInputsAndAgentsFailTheSetup(t *testing.T) {
	for want, setup := range map[string]func(*Builder, Kind[None]){
		"use a struct":     declareInput[float64],
		"type []int":       declareInput[struct{ List []int }],
		`is called "time"`: declareInput[struct{ Time Time }],
		"tag max: n: 300": declareInput[struct {
			N uint8 `max:"300"`
		}],
		"the default of n": declareInput[struct {
			N int `min:"1" default:"0"`
		}],
		"allowed only on a string": declareInput[struct {
			N int `enum:"a"`
		}],
		"is not an input": func(b *Builder, _ Kind[None]) {
			DefineAgent[struct{ X int }](b, "agent", "", DefineEvent[None](b, "tick", Planned))
		},
		"only numbers": func(b *Builder, _ Kind[None]) {
			DefineAgent[struct{ X string }](b, "agent", "", DefineInput[None](b, "in", ""))
		},
		"both called": func(b *Builder, k Kind[None]) {
			b.SetName(1, "a")
			b.SetName(Add(k, Vec{}, None{}), "a")
		},
	} {
		if _, err := programWith(setup); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestJournalOrderIsIndependentOfArrival(t *testing.T) {
	for seed := range uint64(200) {
		r := NewRand(seed, 0)
		var all []Input
		for i := range uint64(r.IntN(40)) {
			all = append(all, Input{Time: Time(r.IntN(10)), Participant: string(rune('a' + r.IntN(3))), Sequence: i, Entity: 1})
		}
		listed := int(r.IntN(int64(len(all) + 1)))
		left := slices.Clone(all[listed:])
		j := NewJournal(slices.Clone(all[:listed])).Open(0)
		slices.SortFunc(all, compareInputs)
		for fence := Time(0); fence < 10; {
			fence += Time(r.IntN(3))
			var due []Input
			left = slices.DeleteFunc(left, func(in Input) bool {
				send := in.Time < fence || r.Bernoulli(0.2)
				if send {
					due = slices.Insert(due, int(r.IntN(int64(len(due)+1))), in)
				}
				return send
			})
			before, copied := j.All(), j.Open(j.Fence())
			j.Extend(due, fence)
			if final, at := j.Final(); at != fence || !slices.EqualFunc(final, all[:countBefore(all, fence)], sameInput) {
				t.Fatalf("seed %d: before %v there are %v, want those of %v", seed, fence, final, all)
			}
			if !slices.EqualFunc(copied.All(), before, sameInput) {
				t.Fatalf("seed %d: a copy has changed with its original", seed)
			}
		}
		// A fork may be given both the journal of its run and what its checkpoint holds.
		if both := NewJournal(j.All()).With(j.Sent()); len(j.Sent()) != len(all)-listed || !slices.EqualFunc(both.All(), all, sameInput) {
			t.Fatalf("seed %d: %d were sent, and with the table there are %v", seed, len(j.Sent()), both.All())
		}
	}
}
