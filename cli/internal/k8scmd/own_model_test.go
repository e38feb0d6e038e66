//go:build !nok8s

package k8scmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// shop returns a program whose till takes a price at each sale, and the file of its scenario.
func shop(t *testing.T, price int64) (e *env, file string) {
	setUp := func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		tills := sim.DefineKind[int64](b, "till", "")
		sale := sim.DefineEvent[sim.None](b, "sale", sim.Planned)
		sim.Handle(tills, sale, func(_ *sim.Context, takings *int64, _ sim.None) { *takings += price })
		sale.Init(b, sim.Add(tills, sim.Vec{}, 0), 0, sim.None{})
		b.Results(func(*sim.Final) (map[string]any, error) { return map[string]any{"n": 1}, nil })
		return nil
	}
	e = &env{Env: &command.Env{Models: []sim.Model{sim.Define(sim.Model{Name: "shop", Version: 1}, setUp)}}}
	e.Stderr = io.Discard
	file = filepath.Join(t.TempDir(), "day.yaml")
	if err := os.WriteFile(file, []byte("model: shop\nend: 10 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return e, file
}

func runOfShop(t *testing.T, price int64) (*env, *session.Plan) {
	e, file := shop(t, price)
	p, err := session.PackOutline(t.Context(), session.Options{File: file, Models: e.Models})
	if err != nil {
		t.Fatal(err)
	}
	return e, p
}

func sweepOfShop(t *testing.T, price int64) (*env, *sweep.Sweep) {
	e, file := shop(t, price)
	s, err := sweep.Load(t.Context(), sweep.Spec{Name: file, Replications: 2}, e.Models)
	if err != nil {
		t.Fatal(err)
	}
	return e, s
}

// answering returns a pod that gives one answer.
func answering(v any) study.Ask {
	return func(answer any, _ ...string) error {
		data, _ := json.Marshal(v)
		return json.Unmarshal(data, answer)
	}
}

func TestTheClientRefusesAResumeThatThePodsWouldRefuse(t *testing.T) {
	ctx := t.Context()
	_, first := runOfShop(t, 2)
	if _, err := first.SpotCheck(ctx, nil, false); err != nil {
		t.Fatal(err)
	}
	run := storedRun{Sample: first.Sample(), Bundle: first.Bundle}
	run.Sample.Build = "0123"
	_, s := sweepOfShop(t, 2)
	rows := []sweep.Row{s.Replicate(ctx, 0, 1, 1)}

	for price, isRefused := range map[int64]bool{2: false, 3: true} {
		e, p := runOfShop(t, price)
		ofRun := e.modelOfRun(p).checkResume(ctx, answering(run), "", study.Program{})
		e, s := sweepOfShop(t, price)
		ofSweep := e.modelOfSweep(s).checkResume(ctx, answering(rows), "", study.Program{})
		for _, err := range []error{ofRun, ofSweep} {
			if (err != nil) != isRefused || usage.Is(err) != isRefused {
				t.Errorf("with a price of %d: %v", price, err)
			}
		}
	}
}

func TestResultsOfAnotherProgramSaySo(t *testing.T) {
	e, _ := shop(t, 2)
	e.builds = []string{"arm"}
	for want, author := range map[string]*study.Program{
		"":                   {Builds: []string{"mac", "arm"}},
		"program (build 01)": {Builds: []string{"01"}},
		"an earlier release": {},
	} {
		got := strings.Join(e.authorWarnings("shop", author), "")
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := e.authorWarnings("unknown", author); got != nil {
			t.Errorf("for a model that the client lacks: %q", got)
		}
	}
}

func TestOnlyALaterEndContinuesARun(t *testing.T) {
	e, p := runOfShop(t, 2)
	given := p.Identity(e.Models)
	given.Hash = ""
	for want, o := range map[string]scenario.Options{
		"<nil>": {End: "5s"},
		"differs, but only a later end continues a run": {End: "20s"},
		"differs": {End: "5s", Seed: "7"},
	} {
		stored := scenario.Identity{Bundle: p.Bundle, Options: o}
		if err := e.modelOfRun(p).allowLaterEnd(stored, given, errors.New("differs")); fmt.Sprint(err) != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
