package sweep

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/results/timeshares"
)

// lineOf returns a sweep of a production line, whose machines work 3 minutes in 4.
func lineOf(t *testing.T, machines int, outputs string) *Sweep {
	t.Helper()
	text := `
model: platforms
end: 8 min
lookahead: 0
messages: {piece: {}}
templates:
  station:
    parts:
      stock: {is: buffer, item: piece, capacity: 1, level: inf}
      hand: {is: porter, for: stock}
      tool: tool
    rules:
      - {every: 4 min, do: hand.get()}
      - {on: hand.got, do: tool.work(3 min)}
sweep: {replications: 2` + outputs + `}
platforms:
`
	for i := range machines {
		text += fmt.Sprintf("  - {template: station, name: m%d}\n", i)
	}
	file := filepath.Join(t.TempDir(), "line.yaml")
	check(t, os.WriteFile(file, []byte(text), 0o600))
	s, err := Load(t.Context(), Spec{Name: file}, testModels())
	check(t, err)
	return s
}

func TestSharesAreOutputsOnlyIfNamed(t *testing.T) {
	out := t.TempDir() // Later sweeps find the rows of earlier ones.
	for _, c := range []struct {
		outputs string
		shares  int
	}{
		{", outputs: [time_shares.of.m1.working]", 1}, {", outputs: [time_shares]", 7 * (3 + 1)}, {"", 0},
	} {
		got, _ := ran(t, lineOf(t, 3, c.outputs), Options{Out: out, Workers: 1})
		shares := slices.DeleteFunc(slices.Clone(got.Outputs), func(name string) bool {
			return !strings.HasPrefix(name, timeshares.Result)
		})
		if len(shares) != c.shares || (c.shares > 0 && len(got.Outputs) != c.shares) {
			t.Errorf("%q: got the outputs %q, want %d shares", c.outputs, got.Outputs, c.shares)
		}
		if c.shares == 1 {
			wantInOrder(t, pageWith(t, got), "<h1>Sweep of line<")
			wantInOrder(t, openingOf(t, got), "Share of time working (m1)", " %")
		}
	}
}

func TestUnnamedSharesAreNotStored(t *testing.T) {
	for name := range lineOf(t, 3, "").Replicate(t.Context(), 0, 0, 1).Outputs {
		if strings.HasPrefix(name, timeshares.Result) && !standsForAnyLabel(name) {
			t.Errorf("the row has %s, unlike that of a release", name)
		}
	}
}

func TestSharesAreMeasuredForWhateverReadsThem(t *testing.T) {
	plain := lineOf(t, 3, "").Replicate(t.Context(), 0, 0, 1)
	for keys, output := range map[string]string{
		", outputs: [time_shares.working]":          "time_shares.working",
		", outputs: [series.machines.working.mean]": "series.machines.working.mean",
		"}\nresults: {used: time_shares.working":    "used",
	} {
		row := lineOf(t, 3, keys).Replicate(t.Context(), 0, 0, 1)
		if x := number(row.Outputs[output]); !(x > 0) || row.Digest != plain.Digest {
			t.Errorf("%s is %v, and the digest is %s for %s: %s", output, x, row.Digest, plain.Digest, row.Error)
		}
	}
}

func TestTooManyOutputsAreToldOneOfThem(t *testing.T) {
	outputs := map[string]bool{"stay.of.red.count": true, "stay.of.red.mean": true}
	for i := range maxOutputs {
		outputs[fmt.Sprint("a", i)] = true
	}
	mentions(t, checkCount(outputs), "sweep.outputs=[stay.of.red.mean]")
}
