package rename_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/renametest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenarios"
)

// shorter has the overrides that make long scenarios quick.
var shorter = map[string][]string{
	"city":          {"params.mornings=1", "params.demand=0.1"},
	"dispatch":      {"end=2 d"},
	"emergency":     {"end=2 d", "warm_up=1 d"},
	"harbour":       {"end=10 min"},
	"harbour-surge": {"end=150 s", "params.boats=5", "params.surge=10"},
	"job-shop":      {"end=30 h", "warm_up=2 h"},
	"radar":         {"end=5 min"},
}

// small names the scenarios of the usual tier. Each name in a scenario takes a compilation.
var small = []string{"dispatch", "pursuit"}

// large names the scenarios that only the slow tier takes.
var large = []string{"city", "grid-chain", "harbour"}

func TestEveryNameInEveryShippedScenarioCanBeRenamed(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, scenarios.Files()); err != nil {
		t.Fatal(err)
	}
	for _, example := range scenarios.All() {
		if example.Model == "platforms" {
			path := filepath.Join(dir, example.Name+".yaml")
			t.Run(example.Name, func(t *testing.T) {
				if slices.Contains(large, example.Name) {
					tier.Slow(t)
				} else if !slices.Contains(small, example.Name) {
					tier.Full(t)
				}
				count := renametest.All(t, platforms.Model(), path, shorter[example.Name]...)
				if count < 10 {
					t.Errorf("the scenario has %d names, want at least 10", count)
				}
			})
		}
	}
}
