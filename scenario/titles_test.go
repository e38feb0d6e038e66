package scenario

import (
	"io/fs"
	"regexp"
	"slices"
	"testing"

	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
)

func TestTitlesAreReadAndChangeNoIdentity(t *testing.T) {
	t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: shop"}))
	o := shopWith(new(struct{}), 1)
	plain := identityOf(t, "s.yaml", o)
	o.Set = []string{"titles={a: A, w.of(red).mean: {unit: s, doc: D.}}", "titles.b.max.rank=2",
		"titles.b.max.better=lower"}
	want := []sim.ResultTitle{
		{Result: "a", Title: "A"}, {Result: "w.of.red.mean", Unit: "s", Doc: "D."},
		{Result: "b.max", Rank: 2, Better: sim.LowerIsBetter},
	}
	if got := mustPack(t, "s.yaml", o).Scenario.Titles; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	titled := identityOf(t, "s.yaml", o)
	if _, err := Match(plain, titled, SameText); err != nil || plain.Hash != titled.Hash {
		t.Errorf("titles have changed the identity or the hash: %v", err)
	}
	for text, want := range map[string]string{
		"[a]":                      "expected a mapping",
		"{a: [b]}":                 "expected a title",
		"{a: {rank: first}}":       "not a rank",
		"{a: {better: less}}":      "lower, higher or neither",
		"{a: {titel: A}}":          `did you mean "title"`,
		"{a: {title: Wait, mean}}": "quotes",
	} {
		o.Set = []string{"titles=" + text}
		_, err := Load("s.yaml", o)
		wantMention(t, err, want)
	}
}

func TestTitlesStandLastInBuiltInScenarios(t *testing.T) {
	onlyTitles := regexp.MustCompile(`^(\ntitles:\n(  .*\n)+)?$`)
	for _, example := range scenarios.All() {
		text, err := fs.ReadFile(scenarios.Files(), example.Name+".yaml")
		if rest := text[len(withoutTitles(text)):]; err != nil || !onlyTitles.Match(rest) {
			t.Errorf("%s: stored runs would not notice a change in\n%s (%v)", example.Name, rest, err)
		}
	}
}

func TestATotalIsYearlyOnlyIfTheRunLastsAYear(t *testing.T) {
	t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: shop\ntitles: {a: {unit: h per run}}"}))
	o := shopWith(new(struct{}), 1)
	for end, want := range map[string]string{"8736 h": "h a year", "87360 h": "h per run"} {
		o.End = end
		if got := mustPack(t, "s.yaml", o).Scenario.Titles[0].Unit; got != want {
			t.Errorf("with the end %s, the unit is %q, want %q", end, got, want)
		}
	}
}
