package scenario

import (
	"fmt"
	"path/filepath"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// modelOf returns the options for a model m whose setup passes its parameters to see.
func modelOf[P any](see func(*P)) Options {
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, p *P) error {
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		see(p)
		return nil
	})
	return Options{Models: []sim.Model{m}}
}

// setUpSweep sets up each point of a sweep twice.
func setUpSweep(t *testing.T, path string, o Options) {
	t.Helper()
	bundle, err := PackSweep(path, o)
	if err != nil {
		t.Fatal(err)
	}
	template, err := OpenTemplate(bundle, o)
	if err != nil {
		t.Fatal(err)
	}
	for run := range 2 * template.Points {
		v, err := template.At(run / 2)
		if err == nil {
			_, err = v.Program(uint64(run), false)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

//simnode:race
func TestASweepAndItsOriginalRunParseEachTableOnce(t *testing.T) {
	type params struct {
		Streamed sim.Rows[shop]
		Fixed    []shop `table:"yes"`
		Varied   []shop `table:"yes"`
		Rent     int    `default:"1"`
	}
	files := map[string]string{
		"s.yaml": "model: m\nend: 1 s\nparams: {streamed: a, fixed: a, varied: b}\n" +
			"sweep: {vary: {params.varied: [b, c], params.rent: [1, 2]}}",
		"a": "id,reach (m)\nfirst,5\n", "b": "id\nsecond\n", "c": "id\nthird\n",
	}
	parses := map[any]bool{} // Each parse makes a new source, or new strings.
	o := modelOf(func(p *params) {
		parses[p.Streamed.Source()] = true
		parses[unsafe.StringData(p.Fixed[0].ID)] = true
		parses[unsafe.StringData(p.Varied[0].ID)] = true
		if p.Fixed[0].Reach != 5 {
			t.Error("a setup sees what another has changed")
		}
		p.Fixed[0].Reach++
	})
	path := filepath.Join(writeFiles(t, files), "s.yaml")
	setUpSweep(t, path, o)
	if len(parses) != 4 {
		t.Errorf("%d parses of 4 tables", len(parses))
	}

	elsewhere := filepath.Join(writeFiles(t, files), "s.yaml")
	want := mustPack(t, elsewhere, o).Scenario
	clear(parses)
	o.Cache = new(TableCache)
	mustPack(t, path, o)
	setUpSweep(t, path, o)
	got := mustPack(t, elsewhere, o).Scenario
	if len(parses) != 4 || len(o.Cache.tables) != 4 {
		t.Errorf("%d parses of 4 tables, of which setups saw %d", len(o.Cache.tables), len(parses))
	}
	if got.Hash != want.Hash || fmt.Sprint(got.Warnings) != fmt.Sprint(want.Warnings) {
		t.Errorf("got %x %v, want %x %v", got.Hash, got.Warnings, want.Hash, want.Warnings)
	}
}

func TestACachedTableFollowsTheSpellingsAndDatesOfEarlierTables(t *testing.T) {
	type visit struct {
		Town string       `col:"town"`
		At   sim.Duration `col:"at" time:"point"`
	}
	type params struct {
		First, Second []visit `table:"yes"`
	}
	dir := writeFiles(t, map[string]string{
		"s.yaml": "model: m\nend: 9 d\nparams: {second: a}",
		"a":      "town,at\nK\u00f6ln,2024-01-03\n",
		"b":      "town,at\nKo\u0308ln,2024-01-03\n",
		"c":      "town,at\nUlm,2024-01-01\n",
	})
	var got visit
	o := modelOf(func(p *params) { got = p.Second[0] }).withCache()
	for i, want := range []visit{{"K\u00f6ln", 0}, {"Ko\u0308ln", 0}, {"K\u00f6ln", 2 * sim.Day}} {
		o.Set = []string{fmt.Sprintf("params.first=%c", 'a'+i)}
		mustPack(t, filepath.Join(dir, "s.yaml"), o)
		if got != want {
			t.Errorf("%v: got %+q, want %+q", o.Set, got, want)
		}
	}
}
