package command

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

func TestCheckAgreesWithRun(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, args := range [][]string{
		{"airspace-us", "--end", "10m"}, {"crowd", "--end", "2s", "--set", "params.people=300"}, {"epidemic-town"}, {"grid-fault"},
		{"queue-network", "--end", "10m"}, {"phold", "--end", "2s", "--set", "params.entities=100"},
	} {
		var checked, ran struct{ Digest string }
		r := simnode(t.Context(), append([]string{"check", "-o", "json"}, args...)...)
		if err := json.Unmarshal([]byte(r.stdout), &checked); err != nil || r.code != Done {
			t.Fatalf("%v: %+v", args, r)
		}
		r = simnode(t.Context(), append([]string{"run", "-o", "json", "--record", "off", "--out", t.TempDir()}, args...)...)
		if err := json.Unmarshal([]byte(r.stdout), &ran); err != nil || ran != checked {
			t.Errorf("%v: check gives %v, and run %+v", args, checked, r)
		}
	}
	for list, text := range map[string]string{"1,,2": "as in 1,4,8", "0": "from 1 to 4096", "": "must not be empty"} {
		if r := simnode(t.Context(), "check", "grid-fault", "--regions", list); r.code != BadUsage || !strings.Contains(r.stderr, text) {
			t.Errorf("--regions %q: %+v", list, r)
		}
	}
}

func TestCheckFindsAVariableThatHandlersShare(t *testing.T) {
	t.Parallel()
	tickets := int64(0)
	model := sim.Define(sim.Model{Name: "desk", Summary: "hands out tickets", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1},
		func(b *sim.Builder, _ *struct{}) error {
			b.SetEnd(sim.Time(sim.Second))
			k := sim.DefineKind[probeState](b, "customer", "takes a ticket")
			sim.OnStart(k, func(_ *sim.Context, s *probeState) { tickets++; s.N = tickets })
			sim.Add(k, sim.Vec{}, probeState{})
			return nil
		})
	file := filepath.Join(tempDirWith(t, map[string]string{"s.yaml": "model: desk\n"}), "s.yaml")
	var stdout, stderr bytes.Buffer
	var out checkJSON
	code := Run(t.Context(), []string{"desk", "check", file, "-o", "json"}, &stdout, &stderr, model)
	if err := json.Unmarshal(stdout.Bytes(), &out); err != nil || code != Failed || out.OK || out.Difference.Entity != 1 ||
		!strings.Contains(stderr.String(), "entity 1 of kind customer handles event start") {
		t.Errorf("exit %d: %s%s", code, &stdout, &stderr)
	}
}

func TestCheckWithoutLookaheadComparesTwoRunsInOneRegion(t *testing.T) {
	t.Parallel()
	r := simnode(t.Context(), "check", "emergency", "--end", "1d", "--set", "warm_up=0s")
	if r.code != Done || !strings.Contains(r.stdout, "the same in two runs in one region") {
		t.Errorf("%+v", r)
	}
}

func TestCheckOfARunThatStopsAtOnceDoesNotSpeculate(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "stop.yaml")
	const text = `model: platforms
end: 10 h
templates: {clock: {rules: [{every: 1 s, do: count(ticks)}, {at: 3 s, do: stop()}]}}
platforms: [{template: clock, count: 3}]
`
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	r := simnode(t.Context(), "check", path)
	if r.code != Done || !strings.Contains(r.stdout, "the same in two runs in one region") {
		t.Errorf("%+v", r)
	}
}
