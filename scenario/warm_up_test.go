package scenario

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// warmOptions offer a model that ends after a day, unless the scenario has an end.
func warmOptions() Options {
	model := sim.Define(sim.Model{Name: "idle"}, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(sim.Time(sim.Day))
		sim.Add(sim.DefineKind[int](b, "idler", ""), sim.Vec{}, 0)
		return nil
	})
	return Options{Models: []sim.Model{model}}
}

func loadWarm(keys string) (*Scenario, error) {
	return LoadText("s.yaml", []byte("{model: idle, "+keys+"}"), warmOptions())
}

func TestWarmUpIsReadLikeTheEndAndHashed(t *testing.T) {
	hashes := map[[32]byte]sim.Duration{}
	for keys, want := range map[string]sim.Duration{
		"":                 0,
		"warm_up: 0 s":     0,
		"warm_up: 2 h":     2 * sim.Hour,
		"warm_up: 120 min": 2 * sim.Hour,
		"start: 2024-01-31 06:00, warm_up: 2024-01-31 09:00": 3 * sim.Hour,
		"start: 2024-01-31 06:00, warm_up: 9:00 am":          3 * sim.Hour,
	} {
		s, err := loadWarm(keys)
		if err != nil {
			t.Fatal(err)
		}
		if s.Program.WarmUp != sim.Time(want) {
			t.Errorf("%s: got %v, want %v", keys, s.Program.WarmUp, want)
		}
		hashes[s.Hash] = want
	}
	if len(hashes) != 3 {
		t.Errorf("got hashes for %v, want one for each of three warm-ups", hashes)
	}
}

func TestBadWarmUpsAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"warm_up: 1 d":           "warm_up: 1d is not before the end",
		"warm_up: 2 h, end: 1 h": "warm_up: 2h is not before the end",
		"warm_up: -1 h":          "before the start",
		"warm_up: 2024-01-31":    "the scenario has no start",
		"warm_up: 5":             "unit",
		"warm_up: [1 h]":         "warm_up",
	} {
		_, err := loadWarm(keys)
		if problems, _ := err.(Problems); len(problems) != 1 || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want one problem with %q", keys, err, want)
		}
	}
}

func TestASweepVariesTheWarmUp(t *testing.T) {
	open := func(keys string) (*Template, error) {
		files := &bundleSource{tolerant: true}
		return openTemplate(files, "s.yaml", []byte("{model: idle, "+keys+"}"), warmOptions())
	}
	template, err := open("sweep: {vary: {warm_up: [1 h, 0 s, 3 h]}}")
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []sim.Duration{sim.Hour, 0, 3 * sim.Hour} {
		v, err := template.At(i)
		if err != nil {
			t.Fatal(err)
		}
		if p, err := v.Program(1, false); err != nil || p.WarmUp != sim.Time(want) {
			t.Fatalf("point %d: got the error %v or another warm-up, want %v", i, err, want)
		}
	}
	other, err := open("sweep: {vary: {warm_up: [3 h]}}")
	if err != nil || other.Family() != template.Family() || other.WarmUp != 0 {
		t.Errorf("other values: got the error %v, another family or a fixed warm-up", err)
	}
	for _, keys := range []string{
		"end: 2 h, sweep: {vary: {warm_up: [1 h, 3 h]}}",
		"warm_up: 2 h, sweep: {vary: {end: [3 h, 1 h]}}",
	} {
		if _, err := open(keys); err == nil || !strings.Contains(err.Error(), "not before the end") {
			t.Errorf("%s: got %v, want a refusal before the first run", keys, err)
		}
	}
}
