package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestAStoredSweepIsFoundAfterTheParametersOfItsModelHaveChanged(t *testing.T) {
	type params struct {
		Sides int     `default:"6"`
		Mean  float64 `default:"20"`
	}
	edited := sim.Define(sim.Model{Name: "dice", Version: 1}, func(*sim.Builder, *params) error { return nil })
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte("model: dice\nsweep: {replications: 2}"), 0o600); err != nil {
		t.Fatal(err)
	}
	open := func(m sim.Model, vary ...string) *Sweep {
		s, err := Load(t.Context(), Spec{Name: path, Vary: vary}, []sim.Model{m})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	said := ""
	o := Options{Out: t.TempDir(), Workers: 1, Part: Part{0, 1}, Notify: func(text string) { said += text }}
	first := open(dice())
	if _, err := first.Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	attribute(t, o.Out, "a")
	anew := open(edited)
	if found, _, err := anew.asStored(t.Context(), o.withDefaults()); found != anew || !strings.Contains(said, "--resume") {
		t.Errorf("without a request, the new default is not used: %v; it says %q", err, said)
	}
	o.Resume = true
	found, _, err := open(edited).asStored(t.Context(), o.withDefaults())
	if err != nil || found.rule != first.rule || !strings.Contains(said, `keeps "10"`) {
		t.Errorf("the same command does not continue: %v; it says %q", err, said)
	}
	parts, err := FindParts(t.Context(), []string{o.Out}, []sim.Model{edited})
	if err != nil {
		t.Fatal(err)
	}
	parts.Close()
	later := edited
	later.Version++
	for _, other := range []*Sweep{open(edited, "params.mean=10,20"), open(later)} {
		if found, _, err := other.asStored(t.Context(), o.withDefaults()); found != other {
			t.Errorf("another sweep continues the stored one: %v", err)
		}
	}
}
