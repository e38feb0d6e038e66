package rename_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/edit/rename"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenarios"
)

// shorter has the overrides that make long scenarios quick.
var shorter = map[string][]string{
	"city":     {"params.mornings=1", "params.demand=0.1"},
	"dispatch": {"end=2 d"},
	"harbour":  {"end=10 min"},
	"radar":    {"end=5 min"},
}

// withLargeData names the scenarios whose files make each compilation slow.
var withLargeData = []string{"city", "harbour"}

// Each name gets one of these prefixes, so that the alphabetical order of the names changes too.
var prefixes = []string{"zq_", "aq_", "mq_"}

// The usual tier renames one name after another, and runs the scenario at the end. The slow tier
// also renames and runs each name alone.
func TestEveryNameInEveryShippedScenarioCanBeRenamed(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, scenarios.Files()); err != nil {
		t.Fatal(err)
	}
	for _, example := range scenarios.All() {
		if example.Model == "platforms" {
			path := filepath.Join(dir, example.Name+".yaml")
			t.Run(example.Name, func(t *testing.T) {
				if slices.Contains(withLargeData, example.Name) {
					tier.Slow(t)
				}
				renameAll(t, path, shorter[example.Name])
			})
		}
	}
}

func renameAll(t *testing.T, path string, set []string) {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	original := string(data)
	analyse := analyser(path)
	want := resultsOf(t, path, original, set)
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
		request := rename.Request{Field: references[i].At.Field, From: name, To: prefixes[count%3] + name}
		text = mustRename(t, text, request, analyse)
		if tier.IsSlow() {
			request.Field = withoutPrefixes(request.Field)
			alone := mustRename(t, original, request, analyse)
			if got := resultsOf(t, path, alone, set); !reflect.DeepEqual(got, want) {
				t.Errorf("after %+v, the results are %v, want %v", request, got, want)
			}
		}
	}
	t.Logf("%d names", count)
	if count < 10 {
		t.Errorf("the scenario has %d names, want at least 10", count)
	}
	if got := resultsOf(t, path, text, set); !reflect.DeepEqual(got, want) {
		t.Errorf("the results are %v, want %v; the scenario:\n%s", got, want, text)
	}
}

func withoutPrefixes(text string) string {
	for _, prefix := range prefixes {
		text = strings.ReplaceAll(text, prefix, "")
	}
	return text
}

// resultsOf runs a text, and returns its results under their original names.
func resultsOf(t *testing.T, path, text string, set []string) (results any) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	c := platformtest.Open(t, platforms.Model(), path)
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

// withRenamedParam gives the param in an override the prefix that the param has in a text.
func withRenamedParam(override, text string) string {
	for _, prefix := range prefixes {
		renamed := strings.Replace(override, "params.", "params."+prefix, 1)
		if path, _, _ := strings.Cut(renamed, "="); strings.Contains(text, path) {
			return renamed
		}
	}
	return override
}
