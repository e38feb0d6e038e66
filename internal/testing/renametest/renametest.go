// Package renametest checks that the names in a scenario can be renamed, with equal results.
package renametest

import (
	"encoding/json"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/rename"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Analyser returns a rename.Analyser that caches its results, since each rename starts from the
// text that the previous rename produced.
func Analyser(model sim.Model, path string) rename.Analyser {
	o := scenario.Options{Models: []sim.Model{model}}
	known := map[string]*analysis.Analysis{}
	return func(text string) *analysis.Analysis {
		if known[text] == nil {
			known[text] = scenario.Analyse(path, o, analysis.Request{Text: []byte(text), WithReferences: true})
			known[text].Program = nil // it takes much memory
		}
		return known[text]
	}
}

// Must applies a request, and ends the test if the request is refused.
func Must(t *testing.T, text string, r rename.Request, analyse rename.Analyser) string {
	t.Helper()
	renamed, err := rename.Apply(text, r, analyse)
	if err != nil {
		t.Fatalf("%+v is refused: %v", r, err)
	}
	return renamed
}

// Each name gets one of these prefixes, so that the alphabetical order of the names changes too.
func prefixes() []string { return []string{"zq_", "aq_", "mq_"} }

// All renames every name in a scenario, whose file it overwrites, and returns the number of names.
// The usual tier renames one name after another, and runs the scenario at the end, with the
// overrides in set. The slow tier also renames and runs each name alone.
func All(t *testing.T, model sim.Model, path string, set ...string) int {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	original := string(data)
	analyse := Analyser(model, path)
	want := resultsOf(t, model, path, original, set)
	text, count := original, 0
	for ; ; count++ {
		references := analyse(text).References
		i := slices.IndexFunc(references, func(r analysis.Reference) bool {
			return r.Declares && r.Symbol.Name == withoutPrefixes(r.Symbol.Name)
		})
		if i < 0 {
			break
		}
		name := references[i].Symbol.Name
		request := rename.Request{Field: references[i].At.Field, From: name, To: prefixes()[count%3] + name}
		text = Must(t, text, request, analyse)
		if tier.IsSlow() {
			request.Field = withoutPrefixes(request.Field)
			alone := Must(t, original, request, analyse)
			if got := resultsOf(t, model, path, alone, set); !reflect.DeepEqual(got, want) {
				t.Errorf("after %+v, the results are %v, want %v", request, got, want)
			}
		}
	}
	t.Logf("%d names", count)
	if got := resultsOf(t, model, path, text, set); !reflect.DeepEqual(got, want) {
		t.Errorf("the results are %v, want %v; the scenario:\n%s", got, want, text)
	}
	return count
}

func withoutPrefixes(text string) string {
	for _, prefix := range prefixes() {
		text = strings.ReplaceAll(text, prefix, "")
	}
	return text
}

// resultsOf runs a text, and returns its results under their original names.
func resultsOf(t *testing.T, model sim.Model, path, text string, set []string) (results any) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	c := platformtest.Open(t, model, path)
	for _, override := range set {
		c.Set = append(c.Set, withRenamedParam(override, text))
	}
	data, err := json.Marshal(c.Run().Results)
	if err == nil {
		err = json.Unmarshal([]byte(withoutPrefixes(string(data))), &results)
	}
	if err != nil {
		t.Fatal(err)
	}
	return results
}

// withRenamedParam renames the param in override to match text, by adding the prefix that the param
// has in text.
func withRenamedParam(override, text string) string {
	for _, prefix := range prefixes() {
		renamed := strings.Replace(override, "params.", "params."+prefix, 1)
		if path, _, _ := strings.Cut(renamed, "="); strings.Contains(text, path) {
			return renamed
		}
	}
	return override
}
