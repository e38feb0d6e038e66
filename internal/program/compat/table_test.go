package compat_test

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models/platforms"
)

// reportable returns the features that some setup can report.
func reportable(t *testing.T) map[string]bool {
	known := map[string]bool{}
	source, err := os.ReadFile("../../base/feature/feature.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, constant := range regexp.MustCompile(`= "(.*)"`).FindAllSubmatch(source, -1) {
		known[string(constant[1])] = true
	}
	for _, topic := range platforms.Model().NewParams().(interface{ Manual() []manual.Topic }).Manual() {
		known[topic.Name] = true
		names := slices.Concat(topic.Settings, topic.Attributes, topic.Functions, topic.Commands, topic.Events)
		if topic.Kind == manual.Part || topic.Kind == manual.Service {
			names = append(names, manual.Entry{Name: "fail"}) // Every part has that command.
		}
		for _, entry := range names {
			known[topic.Name+"."+entry.Name] = true
			known[entry.Name+"()"] = true
		}
	}
	return known
}

// A misspelt or renamed feature would let stored work continue under other rules.
func TestTheTableNamesOnlyFeaturesThatSetupCanReport(t *testing.T) {
	known := reportable(t)
	for _, name := range compat.Features() {
		if !known[name] {
			t.Errorf("no scenario has the feature %q", name)
		}
	}
}

func TestCorrectionsHaveNamesOfTheirOwn(t *testing.T) {
	names := compat.Names()
	if distinct := slices.Compact(slices.Sorted(slices.Values(names))); len(distinct) != len(names) {
		t.Errorf("a name is used twice in %q", names)
	}
}
