package models_test

import (
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

func TestEveryShippedScenarioHasTitledAnswers(t *testing.T) {
	for _, example := range scenarios.All() {
		t.Run(example.Name, func(t *testing.T) {
			loaded := loadSmall(t, example.Name)
			set := titles.Set{Model: loaded.Model.Titles, Scenario: loaded.Titles}
			for _, series := range loaded.Program.Series {
				if set.OfSeries(loaded.Program, series.Name) == "" {
					t.Errorf("the series %s has no title", series.Name)
				}
			}
			s := summarise(t, loaded)
			if answers := titles.Answers(s.Titles); len(answers) < 3 {
				t.Errorf("the answers are %q", answers)
			}
			if want, ok := directionsOfAnswers()[example.Name]; ok && directions(s) != want {
				t.Errorf("the answers %q are better %q, want %q", answerTitles(s), directions(s), want)
			}
			for _, title := range s.Titles {
				if title.Title == "" || title.Doc == "" {
					t.Errorf("%s lacks a title or a sentence", title.Result)
				}
			}
			for _, path := range resultPaths(t, s) {
				isOfPath := func(title sim.ResultTitle) bool { return title.Result == path }
				if !slices.ContainsFunc(s.Titles, isOfPath) {
					t.Errorf("%s has no title", path)
				}
			}
			if warnings := strings.Join(s.Warnings, "\n"); strings.Contains(warnings, "titles:") {
				t.Errorf("the run warns: %s", warnings)
			}
		})
	}
}

// directions has a sign for each answer: < if lower is better, > if higher is, and otherwise a dot.
func directions(s *summary.Summary) (signs string) {
	sign := map[sim.Better]string{sim.LowerIsBetter: "<", sim.HigherIsBetter: ">", "": "."}
	for _, path := range titles.Answers(s.Titles) {
		signs += sign[titles.Find(s.Titles, path).Better]
	}
	return signs
}

func directionsOfAnswers() map[string]string {
	return map[string]string{
		"city": "<<<>.", "dispatch": "><<<.<", "emergency": "><<<.", "job-shop": "<<<<<<",
		"epidemic-town": "<<<>.", "queue-mm1": "<<<<<.", "grid-rts79": "<<<<", "radar": ">>>><",
		"rescue": "><<<", "lanchester": "...",
	}
}

// loadSmall is like load, but also knows the built-in scenarios that shipped leaves out.
func loadSmall(t *testing.T, name string) *scenario.Scenario {
	t.Helper()
	if _, known := shipped()[name]; known {
		return load(t, name, 1)
	}
	options, known := map[string]scenario.Options{
		"city":          {Set: []string{"params.demand=0.02", "params.mornings=2"}},
		"epidemic-town": {},
		"queue-mm1":     {End: "15 min"},
		"traffic":       {End: "20 s", Set: []string{"params.cells=200", "params.warmup=0 s"}},
	}[name]
	if !known {
		t.Fatal("add the scenario to shipped, with options that make it small")
	}
	options.Models = models.All()
	loaded, err := scenario.Load(filepath.Join("..", "scenarios", name+".yaml"), options)
	if err != nil {
		t.Fatal(err)
	}
	return loaded
}

// summarise runs a scenario without writing files.
func summarise(t *testing.T, loaded *scenario.Scenario) *summary.Summary {
	t.Helper()
	rec, err := record.New(loaded.Program, record.Options{})
	if err != nil {
		t.Fatal(err)
	}
	options := node.Options{Regions: 1, Workers: 1, Sink: rec}
	out, err := node.Run(t.Context(), loaded.Program, options)
	if err != nil {
		t.Fatal(err)
	}
	if err := rec.Complete(out.Final(rec)); err != nil {
		t.Fatal(err)
	}
	s, err := summary.Run{Scenario: loaded, Recorder: rec, Outcome: out}.Write()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// resultPaths returns the path of every single value in the results.
func resultPaths(t *testing.T, s *summary.Summary) []string {
	t.Helper()
	encoded, err := json.Marshal(s.Results)
	if err != nil {
		t.Fatal(err)
	}
	var results map[string]any
	if err := json.Unmarshal(encoded, &results); err != nil {
		t.Fatal(err)
	}
	return leaves("", results)
}

func leaves(prefix string, group map[string]any) (paths []string) {
	for _, key := range slices.Sorted(maps.Keys(group)) {
		if members, isGroup := group[key].(map[string]any); isGroup {
			paths = append(paths, leaves(prefix+key+".", members)...)
		} else {
			paths = append(paths, prefix+key)
		}
	}
	return paths
}
