package platforms_test

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/rules/platformtest"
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
	o := scenario.Options{Models: []sim.Model{platforms.Model()}}
	open := func(south ...string) *scenario.Template {
		c := platformtest.New(t, platforms.Model(), text, "north", "name\na\n", "south", "name\n"+strings.Join(south, "\n"))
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
	before, after := open("b"), open("b", "c")
	if before.PointHash(0) != after.PointHash(0) || before.PointHash(1) == after.PointHash(1) || before.Hash == after.Hash {
		t.Error("want another hash for the sweep, and only for the point whose table has changed")
	}
}
