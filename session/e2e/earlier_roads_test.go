package e2e

import (
	"encoding/json"
	"math"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

const (
	earlierTown = "testdata/earlier-roads/town.yaml"
	keepsRoads  = "keeps the earlier road networks"
)

// importEarlierTown returns a run directory with the stored run of earlierTown.
func importEarlierTown(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "run")
	_, err := saved.Import("testdata/earlier-roads/run.zip", dir)
	check(t, err)
	return dir
}

// runTown returns the results and the warnings of a run.
func runTown(t *testing.T, o session.Options) (results map[string]map[string]any, warnings string) {
	t.Helper()
	o.Models = models.All()
	o.Pace = "none"
	s, err := session.Start(t.Context(), o).Wait(t.Context())
	check(t, err)
	check(t, json.Unmarshal(s.Results, &results))
	return results, strings.Join(s.Warnings, "\n")
}

func TestAStoredRunOfRoadsEndsAsTheEarlierProgramWouldEndIt(t *testing.T) {
	want := map[string]float64{
		"city.trips":         60,
		"city.arrived":       60,
		"city.under_way":     0,
		"city.without_route": 0,
		"city.trip_time":     70.96853894016667,
		"city.distance":      45442.09939324668,
		"arrival.count":      9,
		"arrival.sum":        26374.116937086,
	}
	for _, file := range []string{"", earlierTown} {
		o := session.Options{File: file, Resume: file != "", Data: importEarlierTown(t)}
		results, warnings := runTown(t, o)
		for path, value := range want {
			group, name, _ := strings.Cut(path, ".")
			if got, ok := results[group][name].(float64); !ok || math.Abs(got-value) > 1e-6 {
				t.Errorf("with the file %q: %s is %v, want %v", file, path, got, value)
			}
		}
		if !strings.Contains(warnings, keepsRoads) || !strings.Contains(warnings, "--fresh") {
			t.Errorf("with the file %q: the warnings lack the correction: %s", file, warnings)
		}
	}
}

func TestStartingOverGivesTheCorrectedRoads(t *testing.T) {
	o := session.Options{File: earlierTown, Fresh: true, Data: importEarlierTown(t), Out: t.TempDir()}
	results, warnings := runTown(t, o)
	if strings.Contains(warnings, keepsRoads) {
		t.Errorf("warnings: %s", warnings)
	}
	const downTheSteps = 998 // seconds
	if first := results["arrival"]["min"].(float64); first <= downTheSteps {
		t.Errorf("a van arrives after %v s, so it took the steps", first)
	}
}

func TestForksKeepTheRoadsOfTheirRun(t *testing.T) {
	for _, from := range []string{"", importEarlierTown(t)} {
		s, err := sweep.Load(t.Context(), sweep.Spec{Name: earlierTown, From: from}, models.All())
		check(t, err)
		warnings := strings.Join(s.Template.Warnings, "\n")
		if strings.Contains(warnings, keepsRoads) != (from != "") {
			t.Errorf("from %q: warnings: %s", from, warnings)
		}
	}
}
