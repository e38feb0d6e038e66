// Package modeltest runs the shipped scenarios for the tests of their models.
package modeltest

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Open reads a shipped scenario once, for any number of runs. Each element of set is an override in
// the syntax of --set.
func Open(t testing.TB, m sim.Model, name string, set ...string) *scenario.Variant {
	t.Helper()
	o := scenario.Options{Models: []sim.Model{m}, Set: set}
	bundle, err := scenario.PackSweep(name, o)
	check(t, err)
	template, err := scenario.OpenTemplate(bundle, o)
	check(t, err)
	v, err := template.At(0)
	check(t, err)
	return v
}

// Run runs a scenario in memory and returns its results and its final state.
func Run(t testing.TB, v *scenario.Variant, seed, regions int) (map[string]any, *sim.Final) {
	t.Helper()
	results, final, _ := run(t, v, seed, regions, lbts.Conservative)
	return results, final
}

// Digest returns the digest of a run with the seed 1.
func Digest(t testing.TB, v *scenario.Variant) uint64 {
	t.Helper()
	_, _, digest := run(t, v, 1, 1, lbts.Conservative)
	return digest
}

// SameInRegions returns the results of a scenario. It fails the test if they or the digest depend
// on the number of regions or their synchronization.
func SameInRegions(t testing.TB, v *scenario.Variant) map[string]any {
	t.Helper()
	want, _, digest := run(t, v, 1, 1, lbts.Conservative)
	for i, sync := range []lbts.Sync{lbts.Speculative, lbts.Conservative} {
		regions := 2 + i
		if got, _, other := run(t, v, 1, regions, sync); other != digest || !reflect.DeepEqual(got, want) {
			t.Errorf("%d regions give %x and %v, but one gives %x and %v", regions, other, got, digest, want)
		}
	}
	return want
}

func run(t testing.TB, v *scenario.Variant, seed, regions int, sync lbts.Sync) (map[string]any, *sim.Final, uint64) {
	t.Helper()
	p, err := v.Program(uint64(seed), false)
	check(t, err)
	simulation, err := host.New(p)
	check(t, err)
	out, err := simulation.Complete(t.Context(), node.Options{Regions: regions, Workers: 1, Sync: sync})
	check(t, err)
	final := simulation.Final(out)
	results, err := p.Results(final)
	check(t, err)
	return results, final, out.Digest
}

// Table writes a table to a temporary file and returns the setting that gives it to a parameter.
func Table(t testing.TB, param, csv string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), param+".csv")
	check(t, os.WriteFile(path, []byte(csv), 0o600))
	return "params." + param + "=" + path
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// SameMean fails the test if two means differ by more than four standard errors.
func SameMean(t testing.TB, what string, got, want *stats.Moments) {
	t.Helper()
	if err := math.Hypot(got.StdErr(), want.StdErr()); got.N < 2 || !(math.Abs(got.Mean-want.Mean) <= 4*err) {
		t.Errorf("%s: the mean is %.6g, not %.6g +- %.2g", what, got.Mean, want.Mean, 4*err)
	}
}

// Stretched returns the setting for a table of inputs that holds the stretch at a factor.
func Stretched(t testing.TB, factor int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "stretch.csv")
	check(t, os.WriteFile(path, fmt.Appendf(nil, "time,input,factor\n0 s,stretch,%d\n", factor), 0o600))
	return "inputs=" + path
}
