package titles

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTitlesAreMergedInheritedAndRanked(t *testing.T) {
	set := Set{
		Model: []sim.ResultTitle{
			{Result: "lole", Title: "Loss", Unit: "hours", Doc: "Short.", Rank: 1},
			{Result: "absent", Title: "Absent", Rank: 2},
			{Result: "*.busy", Title: "Busy"},
		},
		Scenario: []sim.ResultTitle{
			{Result: "lole", Unit: "hours a year"},
			{Result: "wait", Title: "Wait", Unit: "min", Rank: 7},
			{Result: "wait.max", Title: "Longest wait"},
		},
		Own:   []string{"own"},
		Units: map[string]string{"wait.max": "s"},
	}
	paths := strings.Fields("desk.busy lole own wait.count wait.max wait.mean wait.of.red.mean waiting")
	want := []sim.ResultTitle{
		{Result: "wait.mean", Title: "Wait, mean", Unit: "min", Rank: 1},
		{Result: "own", Rank: 2},
		{Result: "lole", Title: "Loss", Unit: "hours a year", Doc: "Short.", Rank: 3},
		{Result: "desk.busy", Title: "Busy (desk)"},
		{Result: "wait.count", Title: "Wait, count"},
		{Result: "wait.max", Title: "Longest wait", Unit: "s"},
		{Result: "wait.of.red.mean", Title: "Wait, red, mean", Unit: "min"},
	}
	if got := set.Apply(paths); !slices.Equal(got, want) {
		t.Errorf("got\n%v\nwant\n%v", got, want)
	}
	if got := set.Apply([]string{"own", "waiting", ""}); got != nil {
		t.Errorf("results without titles got %v", got)
	}
}

func TestATitleOrUnitWithoutEffectIsNamed(t *testing.T) {
	for title, want := range map[sim.ResultTitle]string{
		{Result: "wait.maen"}:         `did you mean "wait.mean"`,
		{Result: ""}:                  `no result ""`,
		{Result: "wait", Unit: "min"}: "wait.mean is in s",
		{Result: "wait", Unit: "s"}:   "",
		{Result: "wait.of.rare.mean"}: "",
		{Result: "optional"}:          "",
	} {
		set := Set{
			Model:    []sim.ResultTitle{{Result: "optional"}},
			Scenario: []sim.ResultTitle{title},
			Units:    map[string]string{"wait.mean": "s"},
		}
		got := ""
		if f := set.Check(title, []string{"wait.mean"}); f != nil {
			got = f.Text + "; " + f.Help
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%v: got %q, want %q", title, got, want)
		}
	}
}

func TestATitleCannotGiveAResultAnotherUnit(t *testing.T) {
	set := Set{Model: []sim.ResultTitle{
		{Result: "wait", Unit: "s"}, {Result: "lost", Unit: "MWh"}, {Result: "served", Unit: "customers"},
	}}
	for title, isWrong := range map[sim.ResultTitle]bool{
		{Result: "wait", Unit: "min"}:          true,
		{Result: "wait.mean", Unit: "minutes"}: true,
		{Result: "lost", Unit: "kWh a year"}:   true,
		{Result: "lost", Unit: "MWh a year"}:   false,
		{Result: "wait", Unit: "seconds"}:      false,
		{Result: "wait"}:                       false,
		{Result: "served", Unit: "ships"}:      false,
		{Result: "other", Unit: "min"}:         false,
	} {
		if f := set.WrongUnit(title); (f != nil) != isWrong {
			t.Errorf("%v: got %v", title, f)
		}
	}
}
