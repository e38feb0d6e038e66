package sweep

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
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

// diceWith returns a model that has the name of dice, and other parameters.
func diceWith[P any]() []sim.Model {
	return []sim.Model{sim.Define(sim.Model{Name: "dice", Version: 1}, func(*sim.Builder, *P) error { return nil })}
}

func wantRefusal(t *testing.T, err error, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !usage.Is(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}

func TestResultsShowOnlyTheParametersThatTheirRunsHad(t *testing.T) {
	type reordered struct {
		Work  sim.Duration `default:"0 s"`
		Mark  string       `default:""`
		Fault string       `default:"none" enum:"none,panic,overflow,exit,goroutine,print,flaky,killed"`
		Mean  float64      `default:"20"`
	}
	type other struct {
		Mean  float64 `default:"10"`
		Extra float64 `default:"0.5"`
	}
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 2"), Options{Out: out, Workers: 1})
	attribute(t, out, "a")
	for _, dropped := range []string{"", outlineSuffix, originSuffix} { // as in ever earlier releases
		files, _ := filepath.Glob(filepath.Join(out, ledgerDir, "*"+dropped))
		if dropped != "" {
			check(t, os.Remove(files[0]))
		}
		w := watching(t, out, diceWith[other]())
		_, err := w.WriteResults(t.Context(), "", func(string) {})
		wantRefusal(t, err, "params.extra", "has lost params.work", "use the program that computed them")
		if st := statusOf(t, w); st.Runs != 2 {
			t.Errorf("without %q, the status is %+v", dropped, st)
		}
		to := t.TempDir()
		_, err = watching(t, out, diceWith[reordered]()).WriteResults(t.Context(), to, func(string) {})
		check(t, err)
		tidy := readCSV(t, filepath.Join(to, "tidy.csv"))
		if mean := tidy[1][slices.Index(tidy[0], "mean")]; mean != "10.0" {
			t.Errorf("without %q, the runs are shown with the mean %s", dropped, mean)
		}
	}
}

func TestAMergeWithOtherParametersMustPassTheSpotCheck(t *testing.T) {
	type earlier struct {
		Mean float64 `default:"10"`
	}
	// The workers have only the models of testModels, so the earlier model only packs the sweep.
	path := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(path, []byte("model: dice\nsweep: {replications: 2}"), 0o600))
	packed, err := Load(t.Context(), Spec{Name: path}, diceWith[earlier]())
	check(t, err)
	s, err := Open(packed.Spec, testModels())
	check(t, err)
	out := t.TempDir()
	ran(t, s, Options{Out: out, Part: Part{0, 1}, Workers: 1})
	attribute(t, out, "a")
	results := func(models []sim.Model) error {
		_, err := watching(t, out, models).WriteResults(t.Context(), "", func(string) {})
		return err
	}
	// No spot check has compared the program that started last with the one that began.
	wantRefusal(t, results(diceWith[earlier]()), "has gained params.work")

	t.Setenv("DICE_EDIT", "yes")
	parts, err := FindParts(t.Context(), []string{out}, testModels())
	check(t, err)
	defer parts.Close()
	_, err = parts.Merge(t.Context(), Options{Out: out, Workers: 1})
	wantRefusal(t, err, "has gained params.work", "use that program")
	wantRefusal(t, results(testModels()), "has gained params.work")

	t.Setenv("DICE_EDIT", "")
	if _, p := mergeIn(t, out); p.Reused != 2 {
		t.Errorf("with the same results: %+v", p)
	}
	check(t, results(testModels()))
	check(t, results(diceWith[earlier]()))
}
