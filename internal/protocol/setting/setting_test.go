package setting

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestDeclarationsAreComplete(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range All() {
		if seen[s.Name] {
			t.Errorf("%s is declared twice, want once", s.Name)
		}
		seen[s.Name] = true
		if slices.Contains([]string{s.Name, s.Placeholder, s.Help, s.Example}, "") {
			t.Errorf("got %+v, want a name, a placeholder, help and an example", s)
		}
		if !s.Has(OverridesScenario) && (s.Check == nil || s.Expected == "" || s.Default == "") {
			t.Errorf("got %+v, want a check, what it expects and a default", s)
		}
		if err := (Values{}).With(s.Name, s.Example).Check(); err != nil {
			t.Errorf("got %v, want a valid example", err)
		}
	}
}

func TestCheckNamesTheFirstBadSetting(t *testing.T) {
	for want, values := range map[string]Values{
		"sync: ":          {Sync: "often", Balance: "off"},
		"balance: ":       {Sync: "often", Balance: "often"},
		`"snyc": unknown`: {Extra: map[string]string{"snyc": "auto"}},
		`"": unknown`:     {Extra: map[string]string{"": "auto"}},
	} {
		if err := values.Check(); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v: got %v, want an error that starts with %q", values, err, want)
		}
	}
}

func TestOverAndWithoutLeaveTheirOperandsAlone(t *testing.T) {
	given := Values{Seed: "2", Sync: "auto", Extra: map[string]string{"unknown": "x"}}
	stored := Values{Seed: "1", Sync: "speculative"}
	got := given.Without(ChangesOutput).Over(stored).ByName()
	if want := (map[string]string{Seed: "1", Sync: "auto", "unknown": "x"}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if len(given.ByName()) != 3 || len(stored.ByName()) != 2 {
		t.Errorf("the operands are now %v and %v, want them unchanged", given, stored)
	}
}
