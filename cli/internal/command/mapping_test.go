package command

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const surgery = `model: platforms
end: 2 h
lookahead: 0
record: {report: false}
params: {staff: staff.csv}
inputs: calls.csv
messages: {call: {far: m, urgent: bool}}
tables:
  demand: {file: demand.csv, columns: {hour: h, calls: 1/h}, repeat: 1 d}
templates:
  nurse:
    accepts: [call]
    vars: {reach: 1 km}
    rules:
      - {rate: demand(now), do: "observe(reaches, reach)"}
      - {on: outside.call, if: it.urgent, do: "observe(ways, it.far)"}
platforms: [{template: nurse, table: params.staff}]
`

func TestMappedTablesGiveTheResultsOfCleanOnes(t *testing.T) {
	t.Parallel()
	clean := tempDirWith(t, map[string]string{"s.yaml": surgery,
		"staff.csv":  "name,reach (km)\nAda,2\nBen,3\n",
		"demand.csv": "hour,calls (1/h)\n0,20\n1,40\n",
		"calls.csv":  "time (min),entity,far (km),urgent\n5,Ada,2,yes\n9,Ben,3,no\n"})
	own := tempDirWith(t, map[string]string{"s.yaml": surgery,
		"staff.csv":  "ID,Range (km)\nAda,2\nBen,3\n",
		"demand.csv": "When (h),calls (1/h)\n0,20\n1,40\n",
		"calls.csv":  "When (min),Receiver,far (km),urgent\n5,Ada,2,x\n9,Ben,3,nein\n"})
	file, out := filepath.Join(own, "s.yaml"), filepath.Join(own, "o")
	text := surgery + "mappings:\n"
	proposal := regexp.MustCompile(`section "mappings": (.*\})`)
	for range 3 { // The table of inputs is read only after the others.
		for _, found := range proposal.FindAllStringSubmatch(simnode(t.Context(), "validate", file).stderr, -1) {
			text += "  " + found[1] + "\n"
		}
		if err := os.WriteFile(file, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want := digestOfRun(t, filepath.Join(clean, "s.yaml"))
	for _, args := range [][]string{{file, "--out", out}, {out}} {
		if got := digestOfRun(t, append(args, "--strict")...); got != want {
			t.Errorf("%v: digest %s, not %s, with\n%s", args, got, want, text)
		}
	}

	data := filepath.Join(own, "data")
	succeeds(t, "run", file, "--out", out+"2", "--data", data, "--end", "1h")
	r := simnode(t.Context(), "resume", data, "--end", "2h", "--set", "mappings.params.staff.values.reach.2=5")
	if r.code == Done || !strings.Contains(r.stderr, "mappings") {
		t.Errorf("a resume with another mapping: exit code %d: %s", r.code, r.stderr)
	}
}
