package main

import (
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

func TestTheScenariosGiveNoWarningThatCanBias(t *testing.T) {
	written := simtest.Scenario{Params: simtest.Params{"people": town(1000)}}.File(t, model())
	tables, err := filepath.Glob(filepath.Join(filepath.Dir(written), "*.csv"))
	if len(tables) != 1 {
		t.Fatalf("got the tables %q (%v), want that of the people", tables, err)
	}
	o := scenario.Options{Models: []sim.Model{model()}, Set: []string{"params.people=" + tables[0]}}
	for _, file := range []string{"study.yaml", "policies.yaml"} {
		shippedtest.Check(t, file, o)
	}
}
