package platforms_test

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// battery returns a scenario in which guns with some parts each face marks.
func battery(t *testing.T, guns, parts, marks int, action, rules string) *platformtest.Case {
	var list []string
	for i := range parts {
		list = append(list, fmt.Sprintf("g%d: {is: effector, reach: 5 km, every: 1 s, takes: 10 s, targets: mark, %s}", i, action))
	}
	return platformtest.New(t, platforms.Model(), fmt.Sprintf(`
end: 3 min
templates:
  gun: {parts: {%s}, rules: [%s]}
  mark: {rules: [{on: removed, do: "observe(fell, now)"}]}
platforms:
  - {template: gun, count: %d}
  - {template: mark, name: first, at: [1 m, 0 m]}
  - {template: mark, count: %d, in: {centre: [2 km, 0 km], radius: 1 km}}
`, strings.Join(list, ", "), rules, guns, marks-1))
}

func TestEffectorsShareOutTheirTargets(t *testing.T) {
	for _, c := range []struct {
		guns, parts, marks int
		action             string
		last               float64
	}{
		{1, 1, 12, "removes: true", 120.9},
		{4, 1, 12, "removes: true", 30.9},
		{1, 4, 12, "removes: true", 30.9},
		{2, 2, 12, "removes: true, effect: hit", 30.9},
		{4, 1, 12, "damage: 0.5, exclusive: true", 60.9},
		{20, 1, 12, "removes: true", 10.9},
		{20, 1, 60, "removes: true", 30.9},
	} {
		s := battery(t, c.guns, c.parts, c.marks, c.action, "")
		r := s.Run(3)
		if n, last := r.Number("fell.count"), r.Number("fell.max"); n != float64(c.marks) || last != c.last || s.Load().Warnings != nil {
			t.Errorf("%+v: got %g fallen by %g s and warnings %q, want %v by %v s and no warning",
				c, n, last, s.Load().Warnings, c.marks, c.last)
		}
	}
}

func TestACommandedUseKeepsToItsTarget(t *testing.T) {
	r := battery(t, 2, 1, 2, "removes: true",
		`{at: 500 ms, do: g0.use(first)}, {on: g0.missed, if: it.target == first and it.reason == taken, do: "observe(taken, now)"}`).Run()
	r.Expect("taken.sum", 0.7, 0)
	r.Expect("fell.max", 10.9, 0)
}

func TestRemoversThatCannotShareAreRefused(t *testing.T) {
	battery(t, 2, 2, 12, "removes: true", "").Refused("gun.g0 and gun.g1 may spend their time on the same mark")
	const remover = "{is: effector, reach: 1 km, every: 1 s, targets: hostile, removes: true}"
	opposed := platformtest.New(t, platforms.Model(), `
end: 1 min
sides: {blue: {hostile: [red]}, red: {}}
templates: {tank: {side: blue, parts: {gun: `+remover+`}}, truck: {side: red, parts: {rocket: `+remover+`}}}
platforms: [{template: tank, count: 2}, {template: truck, count: 2}]`)
	if warnings := opposed.Load().Warnings; warnings != nil {
		t.Errorf("enemies get the warnings %q, want none", warnings)
	}
}

func TestPeerEngagementsEqualSimPy(t *testing.T) {
	python := tier.Peer(t, "python")
	first, end := tier.Seeds(200)
	out, err := exec.Command(python, "testdata/engagements.py", fmt.Sprint(first), fmt.Sprint(end)).Output()
	var cases []struct {
		Seed     int
		Scenario string
		Results  map[string]float64
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) < int(end-first)/2 {
		t.Fatalf("got %d cases and error %v, want at least %d cases",
			len(cases), err, (end-first)/2)
	}
	for _, c := range cases {
		t.Run(fmt.Sprint(c.Seed), func(t *testing.T) {
			r := platformtest.New(t, platforms.Model(), c.Scenario).Run()
			for name, want := range c.Results {
				r.Expect(name, want, 1e-8)
			}
			if t.Failed() {
				t.Log(c.Scenario)
			}
		})
	}
	t.Logf("%d engagements", len(cases))
}
