package models_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/summary"
)

func TestEveryShippedScenarioHasTitledAnswers(t *testing.T) {
	for name := range shipped() {
		loaded := load(t, name, 1)
		rec, err := record.New(loaded.Program, record.Options{})
		if err != nil {
			t.Fatal(err)
		}
		out, err := node.Run(t.Context(), loaded.Program, node.Options{Regions: 1, Workers: 1, Sink: rec})
		if err != nil || rec.Finish(out.End) != nil {
			t.Fatal(name, err)
		}
		s, err := summary.Run{Scenario: loaded, Recorder: rec, Outcome: out}.Write()
		if err != nil {
			t.Fatal(name, err)
		}
		if answers := titles.Answers(s.Titles); len(answers) < 3 {
			t.Errorf("%s has the answers %q", name, answers)
		}
		for _, title := range s.Titles {
			if title.Title == "" || title.Rank > 0 && title.Doc == "" {
				t.Errorf("%s: %s lacks a title or a sentence", name, title.Result)
			}
		}
		if warnings := strings.Join(s.Warnings, "\n"); strings.Contains(warnings, "titles:") {
			t.Errorf("%s warns: %s", name, warnings)
		}
	}
}
