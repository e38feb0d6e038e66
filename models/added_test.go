package models_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// hashWith returns the hash of a scenario for a model with the parameters P.
func hashWith[P any](t *testing.T, rows string, set ...string) [32]byte {
	t.Helper()
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *P) error {
		sim.Add(sim.DefineKind[struct{ N int }](b, "thing", ""), sim.Vec{}, struct{ N int }{})
		return nil
	})
	file := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(file, []byte("{model: m, end: 1 s}"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Load(file, scenario.Options{Models: []sim.Model{m}, Set: append(set, modeltest.Table(t, "rows", rows))})
	if err != nil {
		t.Fatal(err)
	}
	return s.Hash
}

func TestAnAddedParameterChangesTheHashOnlyIfUsed(t *testing.T) {
	type before struct {
		Rows []struct {
			A int `col:"a"`
		} `table:"yes"`
	}
	type after struct {
		New  int `default:"0" added:"yes"`
		Rows []struct {
			A int `col:"a"`
			B int `col:"b" default:"0" added:"yes"`
		} `table:"yes"`
	}
	old := hashWith[before](t, "a\n1")
	if hashWith[after](t, "a\n1") != old {
		t.Error("unused additions change the hash")
	}
	if hashWith[after](t, "a,b\n1,1") == old || hashWith[after](t, "a\n1", "params.new=1") == old {
		t.Error("a used addition does not change the hash")
	}
}

func TestAnAdditionThatNeedsAnotherLeavesEarlierScenariosAlone(t *testing.T) {
	type before struct {
		Rows []struct {
			A int `col:"a"`
		} `table:"yes"`
	}
	type after struct {
		On   bool `default:"false" added:"yes"`
		Size int  `default:"5" added:"yes" needs:"on"`
		Rows []struct {
			A      int `col:"a"`
			Length int `col:"length" default:"0" added:"yes" needs:"on"`
		} `table:"yes"`
	}
	const rows = "a,line_length\n1,2"
	if hashWith[after](t, rows) != hashWith[before](t, rows) {
		t.Error("an unused default changes the hash")
	}
	if hashWith[after](t, "a,length\n1,long") != hashWith[before](t, rows) {
		t.Error("notes under the heading of an added column change the hash")
	}
	const clean = "a,length\n1,2"
	if hashWith[after](t, clean, "params.on=true") == hashWith[after](t, clean, "params.on=true", "params.size=0") {
		t.Error("a used default does not change the hash")
	}
}
