package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// The name of a directory of parts often has no extension, and so declares a text.
func TestSweepFollowsTheContentOfTablesWithoutAnExtension(t *testing.T) {
	const text = `end: 1 s
params: {vans: north}
templates: {van: {rules: [{on: start, do: count(vans_started)}]}}
platforms: [{template: van, table: params.vans}]
sweep: {replications: 1, vary: {params.vans: [north, south]}}
`
	wantOnlyTheSecondPointToChange(t, text, "south", "name\nb\n", "name\nb\nc\n", "north", "name\na\n")
}

func TestSweepFollowsTheTablesOfAVariedLibrary(t *testing.T) {
	const text = `end: 1 s
params: {lib: a.yaml}
include: [params.lib]
templates: {bus: {rules: [{on: start, do: "count(all_seats, seats(0))"}]}}
platforms: [{template: bus}]
sweep: {replications: 1, vary: {params.lib: [a.yaml, b.yaml]}}
`
	const library, seats = "tables: {seats: {file: X.csv, columns: {x: number, y: number}}}", "x,y\n0,1\n1,"
	wantOnlyTheSecondPointToChange(t, text, "b.csv", seats+"2", seats+"3", "a.csv", seats+"2",
		"a.yaml", strings.Replace(library, "X", "a", 1), "b.yaml", strings.Replace(library, "X", "b", 1))
}

// wantOnlyTheSecondPointToChange edits one file of a sweep. others holds names and contents.
func wantOnlyTheSecondPointToChange(t *testing.T, text, file, was, now string, others ...string) {
	o := scenario.Options{Models: []sim.Model{platforms.Model()}}
	open := func(content string) *scenario.Template {
		c := platformtest.New(t, platforms.Model(), text, append(others, file, content)...)
		bundle, err := scenario.PackSweep(c.Path, o)
		if err != nil {
			t.Fatal(err)
		}
		template, err := scenario.OpenTemplate(bundle, o)
		if err != nil {
			t.Fatal(err)
		}
		return template
	}
	before, after := open(was), open(now)
	paths := before.Axes()[0]
	isSame := func(point int) bool { return before.PointHash(point, paths) == after.PointHash(point, paths) }
	if !isSame(0) || isSame(1) || before.Hash == after.Hash {
		t.Error("want another hash for the sweep, and only for the point whose table has changed")
	}
}
