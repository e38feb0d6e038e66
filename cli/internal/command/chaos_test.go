package command

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
)

func TestChaosCommand(t *testing.T) {
	t.Parallel()
	r := simnode(t.Context(), "chaos", "--seeds", "3", "--seed", "7")
	if r.code != Done || r.stderr != "" || !strings.HasPrefix(r.stdout, "3 seeds starting at 7 (1 run twice), 0 failed\n") {
		t.Errorf("got %+v, want a quiet success of 3 seeds starting at 7", r)
	}
	r = simnode(t.Context(), "chaos", "--seeds", "2", "-o", "json")
	var out struct {
		Seeds, Steps uint64
		Counts       struct {
			Bounds uint64 `json:"bounds_checked"`
		}
		Findings []any
	}
	if err := json.Unmarshal([]byte(r.stdout), &out); err != nil || r.code != Done {
		t.Fatalf("got %+v (%v), want success and JSON", r, err)
	}
	if out.Seeds != 2 || out.Steps == 0 || out.Counts.Bounds == 0 || out.Findings == nil || len(out.Findings) != 0 {
		t.Errorf("got %+v, want 2 seeds with steps and bounds, and an empty list of findings", out)
	}
}

func TestChaosRefuses(t *testing.T) {
	for _, x := range []struct {
		args []string
		want string
	}{
		{[]string{"--seeds", "0"}, "whole number from 1 to"},
		{[]string{"--seed", "-1"}, "--seed"},
		{[]string{"--seed", "18446744073709551615"}, "overflow the seed range"},
		{[]string{"x"}, "takes no arguments"},
		{[]string{"-o", "xml"}, "allowed: text, json"},
	} {
		r := simnode(t.Context(), append([]string{"chaos"}, x.args...)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, x.want) || r.stdout != "" {
			t.Errorf("%v: %+v, want code %d and %q", x.args, r, BadUsage, x.want)
		}
	}
}

func TestChaosIsInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r := simnode(ctx, "chaos", "--seeds", "100000")
	if r.code != Interrupted || !strings.Contains(r.stdout, "0 seeds starting at 0") {
		t.Errorf("got %+v, want exit %d after 0 seeds", r, Interrupted)
	}
}
