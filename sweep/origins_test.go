package sweep

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/summary"
)

func TestResultsDoNotShowWhichBuildOfAProgramHasComputedThem(t *testing.T) {
	s := diceSweep(t, "replications: 2")
	mixed, alone := t.TempDir(), t.TempDir()
	ran(t, s, Options{Out: mixed, Part: Part{0, 2}})
	attribute(t, mixed, "a")
	t.Setenv(version.BuildsVariable, buildNamed("a")+","+version.Build())
	ran(t, s, Options{Out: mixed})
	ran(t, s, Options{Out: alone})
	for _, name := range []string{asrun.Scenario, summary.File, summary.Page} {
		if got, want := content(t, mixed, name), content(t, alone, name); !bytes.Equal(got, want) {
			t.Errorf("%s differs:\n%.2000s\nwant\n%.2000s", name, got, want)
		}
	}
}

func TestAMergeNamesTheProgramThatComputedTheRows(t *testing.T) {
	out := t.TempDir()
	ran(t, diceSweep(t, "replications: 2"), Options{Out: out, Part: Part{0, 1}})
	attribute(t, out, "a")
	store, err := openOutputStore(t.Context(), out)
	check(t, err)
	defer store.Close()
	var turn turns.Turn
	check(t, store.read(t.Context(), buildNamed("a")+turns.Suffix, &turn))
	turn.Origins[0].Revision = "an earlier one"
	check(t, store.write(t.Context(), buildNamed("a")+turns.Suffix, turn))

	merged := t.TempDir()
	wantNamed := func() {
		t.Helper()
		var s struct{ Programs []version.Origin }
		check(t, json.Unmarshal(content(t, merged, summary.File), &s))
		text := string(content(t, merged, asrun.Scenario))
		if !reflect.DeepEqual(s.Programs, turn.Origins) || !strings.Contains(text, `revision: "an earlier one"`) ||
			strings.Contains(text, version.Build()) {
			t.Fatalf("the summary has %+v, and the scenario is\n%s", s.Programs, text)
		}
	}
	parts, err := FindParts(t.Context(), []string{out}, testModels())
	check(t, err)
	defer parts.Close()
	_, err = parts.Merge(t.Context(), Options{Out: merged, Workers: 1})
	check(t, err)
	wantNamed()
	// The merge has copied the rows, but not the turn of their program.
	ran(t, diceSweep(t, "replications: 1"), Options{Out: merged, Resume: true})
	wantNamed()
}
