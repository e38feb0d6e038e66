package scenario_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
)

func TestSweepFlagsRepeatTheOverridesThatChangeAResult(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.yaml")
	const text = "model: queue\nend: 1 h\nparams: {arrival_rate: 1/min, service: 30 s}\n" +
		"sweep: {vary: {params.servers: [1, 2]}}\n"
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Load(path, scenario.Options{Models: models.All(), Seed: "5", End: "2 h",
		Set: []string{"params.service=20 s", "record.report=false", "params.servers=3"}})
	if err != nil {
		t.Fatal(err)
	}
	const want = "--set|params.service=20 s|--set|params.servers=3|--end|2 h|--set|sweep={}"
	if got := strings.Join(s.SweepFlags, "|"); got != want {
		t.Errorf("the flags are %s, want %s", got, want)
	}
}
