// Package platformtest runs scenarios of platforms from texts, for the tests of parts and rules.
package platformtest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Case is a scenario in a temporary directory.
type Case struct {
	t     testing.TB
	Model sim.Model
	Path  string
	// Set holds overrides, such as "seed=2".
	Set []string
	// Inputs, unless nil, is the journal of its runs.
	Inputs []sim.Input
	// Rules is the rule version of a stored run, or 0.
	Rules ruleset.Version
}

// New writes a scenario, without the line that names the model. Files are pairs of a name and a
// content.
func New(t testing.TB, m sim.Model, text string, files ...string) *Case {
	t.Helper()
	dir := t.TempDir()
	files = append(files, "s.yaml", "model: "+m.Name+"\n"+strings.TrimPrefix(text, "\n"))
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755),
			os.WriteFile(path, []byte(files[i+1]), 0o644))
		if err != nil {
			t.Fatal(err)
		}
	}
	return &Case{t: t, Model: m, Path: filepath.Join(dir, "s.yaml")}
}

// Open returns the case of a scenario file.
func Open(t testing.TB, m sim.Model, path string, set ...string) *Case {
	return &Case{t: t, Model: m, Path: path, Set: set}
}

func (c *Case) load() (*scenario.Scenario, error) {
	return scenario.Load(c.Path, scenario.Options{Models: []sim.Model{c.Model}, Set: c.Set, Rules: c.Rules})
}

// Load returns the scenario, which must be valid.
func (c *Case) Load() *scenario.Scenario {
	c.t.Helper()
	s, err := c.load()
	if err != nil {
		c.t.Fatal(err)
	}
	if c.Inputs != nil {
		s.Program.Journal = sim.NewJournal(c.Inputs)
	}
	return s
}

// Refused checks that the scenario has one problem for each of the texts, which contains it.
func (c *Case) Refused(texts ...string) {
	c.t.Helper()
	_, err := c.load()
	problems, _ := errors.AsType[scenario.Problems](err)
	ok := len(problems) == len(texts)
	for i := 0; ok && i < len(texts); i++ {
		ok = strings.Contains(problems[i].String(), texts[i])
	}
	if !ok {
		c.t.Errorf("expected problems with %q, got:\n%v", texts, err)
	}
}

// Result is the end of a run.
type Result struct {
	t       testing.TB
	Final   *sim.Final
	Digest  uint64
	Results map[string]any
}

// Try runs the scenario, which must be valid, and returns the error of a run that fails.
func (c *Case) Try(o node.Options) (*Result, error) {
	c.t.Helper()
	return c.TryProgram(c.Load().Program, o)
}

// TryProgram is like Try for a program that the test has prepared.
func (c *Case) TryProgram(p *sim.Program, o node.Options) (*Result, error) {
	c.t.Helper()
	simulation, err := host.New(p)
	if err != nil {
		c.t.Fatal(err)
	}
	simulation.From = o.Restore
	o.Restore = nil
	o.Reducer = simulation.Recorder
	out, err := simulation.Complete(c.t.Context(), o)
	if err != nil {
		return nil, err
	}
	r := &Result{t: c.t, Final: simulation.Final(out), Digest: out.Digest}
	r.Results, err = p.Results(r.Final)
	return r, err
}

// Run runs the scenario in one region, and checks that it has the same digest in each of the given
// numbers of regions.
func (c *Case) Run(regions ...int) *Result {
	c.t.Helper()
	var first *Result
	for _, n := range append([]int{1}, regions...) {
		r, err := c.Try(node.Options{Regions: n, Workers: min(n, 2)})
		switch {
		case err != nil:
			c.t.Fatalf("in %d regions: %v", n, err)
		case first == nil:
			first = r
		case r.Digest != first.Digest:
			c.t.Errorf("the digest is %x in %d regions, and %x in one", r.Digest, n, first.Digest)
		}
	}
	return first
}

// Number returns a result, such as "found" or "delay.mean".
func (r *Result) Number(path string) float64 {
	r.t.Helper()
	var value any = r.Results
	for key := range strings.SplitSeq(path, ".") {
		section, _ := value.(map[string]any)
		value = section[key]
	}
	switch value := value.(type) {
	case float64:
		return value
	case int:
		return float64(value)
	}
	r.t.Fatalf("%s is %v, not a number, in %v", path, value, r.Results)
	return 0
}

// Expect checks that a result is within a tolerance of a value.
func (r *Result) Expect(path string, want, tolerance float64) {
	r.t.Helper()
	if got := r.Number(path); !(got >= want-tolerance && got <= want+tolerance) {
		r.t.Errorf("%s is %.12g, not %.12g ± %g", path, got, want, tolerance)
	}
}
