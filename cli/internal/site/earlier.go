package site

// This file knows the pages of earlier manuals, which old messages and users' notes still name.

import (
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// mergedPages gives, for each page that is now a section of another page, that page and its anchor.
func mergedPages() map[string]string {
	return map[string]string{
		"docs/internals/guarantees.md":          "docs/ARCHITECTURE.md#guarantees",
		"docs/internals/hot-path.md":            "docs/internals/synchronization.md#the-hot-path",
		"docs/internals/paging.md":              "docs/internals/checkpoints.md#paging",
		"docs/internals/steps.md":               "docs/internals/partition.md#steps-and-layers",
		"docs/reference/agent-files.md":         "docs/reference/tracks.md#agents-in-parquet",
		"docs/reference/agents.md":              "docs/reference/live-view.md#the-agents-of-a-swarm",
		"docs/reference/apart.md":               "docs/reference/regions.md#keeping-entities-apart",
		"docs/reference/architectures.md":       "docs/reference/model-rules.md#amd64-and-arm64",
		"docs/reference/check.md":               "docs/reference/model-rules.md#how-check-tests-determinism",
		"docs/reference/columns.md":             "docs/reference/lockstep.md#columns",
		"docs/reference/editor.md":              "docs/guides/editor.md#save-and-undo",
		"docs/reference/embedding.md":           "docs/reference/model-rules.md#embedding-simnode-in-a-go-program",
		"docs/reference/feeders.md":             "docs/guides/feeders.md#faults-and-repairs-in-a-distribution-network",
		"docs/reference/fom-modules.md":         "docs/reference/hla.md#fom-modules-of-federates",
		"docs/reference/gymnasium.md":           "docs/reference/lockstep.md#gymnasium-and-pettingzoo",
		"docs/reference/hla-sessions.md":        "docs/reference/hla-services.md#hla-sessions",
		"docs/reference/hla-time.md":            "docs/reference/hla-services.md#time-in-a-federation",
		"docs/reference/input-tables.md":        "docs/reference/inputs.md#tables-of-inputs",
		"docs/reference/journal.md":             "docs/reference/inputs.md#the-journal-of-a-run-that-stays-up",
		"docs/reference/kubernetes-programs.md": "docs/reference/kubernetes-stores.md#your-program-on-kubernetes",
		"docs/reference/large-tables.md":        "docs/reference/table-mappings.md#large-tables",
		"docs/reference/lookup-tables.md":       "docs/reference/scripts.md#lookup-tables-rotas-and-empirical-distributions",
		"docs/reference/many-nodes.md":          "docs/reference/model-limits.md#models-on-many-nodes",
		"docs/reference/model-drawing.md":       "docs/reference/model-results.md#drawing-a-go-model",
		"docs/reference/networks.md":            "docs/reference/steps.md#networks-in-go-models",
		"docs/reference/paging.md":              "docs/reference/memory.md#paging-states-to-disk",
		"docs/reference/part-rules.md":          "docs/guides/own-parts.md#rules-for-parts-written-in-go",
		"docs/reference/profiling.md":           "docs/reference/plan.md#profiles-and-estimates-of-scaling",
		"docs/reference/python-results.md":      "docs/reference/python.md#loading-and-reading-results",
		"docs/reference/rasters.md":             "docs/reference/geography.md#rasters",
		"docs/reference/recorded-tracks.md":     "docs/reference/road-files.md#recorded-tracks-as-input",
		"docs/reference/road-changes.md":        "docs/reference/road-trips.md#changes-flows-and-counts-on-roads",
		"docs/reference/sharing.md":             "docs/reference/jobs.md#sharing-a-cluster",
		"docs/reference/speculation.md":         "docs/reference/regions.md#synchronization-and-speculation",
		"docs/reference/stuck-runs.md":          "docs/reference/cluster-failures.md#stuck-models-and-jobs-without-enough-memory",
		"docs/reference/summary.md":             "docs/reference/json-output.md#the-summary-of-a-run",
		"docs/reference/tracking.md":            "docs/reference/sensors.md#the-kalman-tracker",
	}
}

// PackageOf returns the import path of the Go package whose page had a name such as go/swarm or
// docs/reference/go/swarm.md. Only package sim still has a page.
func PackageOf(name string) (importPath string, ok bool) {
	dir, base := path.Split(strings.ToLower(path.Clean(filepath.ToSlash(name))))
	if !slices.Contains([]string{"go/", "reference/go/", "docs/reference/go/"}, dir) {
		return "", false
	}
	const packages = `api cli cli/light design fp geo models participant picture platform record
		replicate scenario scenarios session simtest spatial stats summary swarm sweep textfile usage`
	for p := range strings.FieldsSeq(packages) {
		if path.Base(p) == strings.TrimSuffix(base, ".md") {
			return "github.com/simnode/simnode/" + p, true
		}
	}
	return "", false
}
