package models_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func expectSameRun(t *testing.T, name string, copied, fresh *sim.Program) {
	t.Helper()
	run := func(p *sim.Program) []any {
		r, err := replicate.Run(t.Context(), func(uint64, bool) (*sim.Program, error) { return p, nil },
			replicate.Options{})
		if err != nil {
			t.Fatal(name, err)
		}
		return []any{r.Digest, string(r.Results), r.Warnings, p.Space}
	}
	if got, want := run(copied), run(fresh); !reflect.DeepEqual(got, want) {
		t.Errorf("%s: a reused setup gives %v, and a new one %v", name, got, want)
	}
}

func TestAReusedSetupEqualsANewOne(t *testing.T) {
	mustReuse := []string{
		"dispatch", "emergency", "epidemic-town", "grid-rbts2", "grid-rts79", "grid-fault",
		"queue-mm1", "queue-network", "rescue",
	}
	for name := range sample() {
		pattern := load(t, name, 1).Program
		for seed := uint64(2); seed <= tier.Pick[uint64](2, 3); seed++ {
			if copied := pattern.Reseeded(seed, false); copied != nil {
				expectSameRun(t, name, copied, load(t, name, seed).Program)
			} else if slices.Contains(mustReuse, name) {
				t.Errorf("the setup of %s is not reused", name)
			}
		}
	}
}

func TestPlatformsAreReusedUnlessADrawOrAPartForbidsIt(t *testing.T) {
	install := func(*platform.Slot, *struct{}) {}
	model := platforms.Model(
		platform.DefineService(platform.About{Name: "table", Reusable: true}, install),
		platform.DefineService(platform.About{Name: "counter"}, install),
	)
	const common = `end: 1 s
areas: {pond: {centre: [500 m, 500 m], radius: 100 m}}
templates: {duck: {vars: {age: 1}}}
`
	const space = "\nspace: {kind: torus, size: [1 km, 1 km]}"
	for text, want := range map[string]bool{
		`platforms: [{template: duck, count: 5, in: pond, vars: {age: "uniform(0, 9)"}}]` + space: true,
		`platforms: [{template: duck, name: ada, vars: {age: "uniform(0, 9)"}}]`:                  true,
		"platforms: [{template: duck, name: ada, in: pond}]" + space:                              false,
		`platforms: [{template: duck, at: "point(uniform(0 km, 9 km), 0 km)"}]`:                   false,
		"platforms: [{template: duck}]\nservices: {a: {is: table}}":                               true,
		"platforms: [{template: duck}]\nservices: {a: {is: counter}}":                             false,
	} {
		copied := platformtest.New(t, model, common+text).Load().Program.Reseeded(7, false)
		if (copied != nil) != want {
			t.Errorf("%s\nis reused: %t, want %t", text, !want, want)
		} else if want {
			expectSameRun(t, text, copied, platformtest.New(t, model, common+text+"\nseed: 7").Load().Program)
		}
	}
}
