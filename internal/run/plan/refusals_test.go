package plan_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// faultParams says where the model finds its fault.
type faultParams struct {
	Where string `param:"where" default:"nowhere"`
}

func (p *faultParams) Warnings() []sim.ParamError {
	if p.Where != "params" {
		return nil
	}
	return []sim.ParamError{{Path: "params.where", Reason: warning.Mark(warning.Refused, "", "a fault")}}
}

func requestWithFault(t *testing.T, where string) plan.Request {
	model := sim.Define(sim.Model{Name: "faulty", Version: 1}, func(b *sim.Builder, p *faultParams) error {
		sim.Add(sim.DefineKind[sim.None](b, "thing", ""), sim.Vec{}, sim.None{})
		if p.Where == "setup" {
			b.Warn(warning.Refused, "", "a fault")
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			if p.Where == "results" {
				f.Warn(warning.Refused, "", "a fault")
			}
			return map[string]any{"answer": 1}, nil
		})
		return nil
	})
	file := filepath.Join(t.TempDir(), "s.yaml")
	text := "model: faulty\nend: 1 s\naccept_warnings: refused\nparams: {where: " + where + "}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return plan.Request{File: file, Models: []sim.Model{model}}
}

func TestARefusalOfTheInputSparesOnlyStoredWork(t *testing.T) {
	for _, where := range []string{"params", "setup"} {
		r := requestWithFault(t, where)
		_, err := r.Pack(t.Context(), nil)
		if !scenario.RefusesOnlyNewWork(err) || !strings.HasSuffix(err.Error(), ": a fault") {
			t.Fatalf("%s: a new run gets %v", where, err)
		}
		r.MayContinue = true
		p, later := r.Pack(t.Context(), nil)
		if later != nil || p.Refusal == nil || p.Refusal.Error() != err.Error() {
			t.Fatalf("%s: a run that may be stored gets %v and %+v", where, later, p)
		}
		shown := warning.Refusals(append(p.Warnings, p.Program.Warnings...))
		if len(shown) != 1 {
			t.Errorf("%s: a stored run warns of %q", where, shown)
		}
	}
}

func TestARefusalAtAPointOfASweepFailsItsRuns(t *testing.T) {
	r := requestWithFault(t, "nowhere")
	o := scenario.Options{Models: r.Models, Vary: []string{"params.where=nowhere,setup"}}
	bundle, err := scenario.PackSweep(r.File, o)
	if err != nil {
		t.Fatal(err)
	}
	template, err := scenario.OpenTemplate(bundle, o)
	if err != nil {
		t.Fatal(err)
	}
	for point, isRefused := range []bool{false, true} {
		v, err := template.At(point)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := v.Program(1, false); scenario.RefusesOnlyNewWork(err) != isRefused {
			t.Errorf("point %d: %v", point, err)
		}
	}
}

func TestARefusalAtTheEndSparesOnlyStoredWork(t *testing.T) {
	for _, rules := range []ruleset.Version{0, ruleset.Spared} {
		r := requestWithFault(t, "results")
		r.Spec.Rules = rules
		p, err := r.Load(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		simulation, err := host.New(p.Program)
		if err != nil {
			t.Fatal(err)
		}
		out, err := simulation.Complete(t.Context(), node.Options{})
		if err != nil {
			t.Fatal(err)
		}
		results, err := p.Program.Results(simulation.Final(out))
		if rules == 0 && (!usage.Is(err) || err.Error() != "a fault" || results != nil) {
			t.Errorf("a new run gets %v and %v", results, err)
		}
		if rules == ruleset.Spared && (err != nil || results["answer"] != 1) {
			t.Errorf("a stored run gets %v and %v", results, err)
		}
	}
}
