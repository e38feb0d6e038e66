package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/version"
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
	if err != nil || found.rule != first.rule || !strings.Contains(said, `keeps "10"`) || strings.Contains(said, "--fresh") {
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

func TestAnExtendedDesignKeepsTheDefaultsOfTheRunsThatItAdopts(t *testing.T) {
	type before struct {
		Sides int     `default:"6"`
		Mean  float64 `default:"10"`
	}
	type after struct {
		Sides int     `default:"8"`
		Mean  float64 `default:"10"`
	}
	m := sim.Model{Name: "dice", Version: 1}
	first := sim.Define(m, func(*sim.Builder, *before) error { return nil })
	edited := sim.Define(m, func(*sim.Builder, *after) error { return nil })
	later := edited
	later.Version++
	path := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(path, []byte("model: dice\nsweep: {replications: 2}"), 0o600))
	open := func(m sim.Model, means string) *Sweep {
		s, err := Load(t.Context(), Spec{Name: path, Vary: []string{"params.mean=" + means}}, []sim.Model{m})
		check(t, err)
		return s
	}
	// The workers have only the models of testModels, so the ledger is written here.
	out := t.TempDir()
	e := open(first, "1,2").newExecution(Options{Out: out}.withDefaults())
	var err error
	e.store, err = openForWriting(t.Context(), out)
	check(t, err)
	defer e.store.Close()
	row, err := encodeLine(diceSweep(t, "replications: 1").Replicate(t.Context(), 0, 0, 1))
	check(t, err)
	check(t, e.putOrigin(t.Context()))
	check(t, os.WriteFile(filepath.Join(out, ledgerDir, e.id+"-"+version.Build()+"-0of0-x.rows"), row, 0o600))
	check(t, os.WriteFile(filepath.Join(out, ledgerDir, e.familyMark(e.Template.Family())(e.id)), nil, 0o600))
	attribute(t, out, "a")

	start := func(m sim.Model) (found *Sweep, said string) {
		o := Options{Out: out, Resume: true, Notify: func(text string) { said += text }}
		found, _, err := open(m, "1,2,3").asStored(t.Context(), o.withDefaults())
		check(t, err)
		return found, said
	}
	if found, said := start(edited); found.Template.Family() != e.Template.Family() ||
		!strings.Contains(said, "will adopt") || !strings.Contains(said, `keeps "6"`) {
		t.Errorf("the new default is used, or it says %q", said)
	}
	if _, said := start(later); strings.Contains(said, "will adopt") || !strings.Contains(said, "no run of build") {
		t.Errorf("with another version, it says %q", said)
	}
}
