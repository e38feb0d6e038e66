package scenario

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/sim"
)

type firstShop struct {
	Tills int          `default:"2"`
	Wait  sim.Duration `default:"1 min"`
	Goods []struct {
		Name  string `col:"name"`
		Price int    `col:"price" default:"3"`
	} `table:"yes"`
}

// editedShop has a new parameter, a new column, another order and two other defaults.
type editedShop struct {
	Doors int `default:"7"`
	Goods []struct {
		Tax   int    `col:"tax" default:"19"`
		Price int    `col:"price" default:"4"`
		Name  string `col:"name"`
	} `table:"yes"`
	Wait  sim.Duration `default:"1 min"`
	Tills int          `default:"5"`
}

// shopWith returns the options for a model that copies its parameters to seen.
func shopWith[P any](seen *P, hours sim.Duration) Options {
	model := sim.Define(sim.Model{Name: "shop"}, func(b *sim.Builder, p *P) error {
		*seen = *p
		b.SetEnd(sim.Time(hours * sim.Hour))
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: float64(hours), Y: 1}}})
		sim.Add(sim.DefineKind[int](b, "till", ""), sim.Vec{}, 0)
		return nil
	})
	return Options{Models: []sim.Model{model}}
}

func identityOf(t *testing.T, path string, o Options) Identity {
	t.Helper()
	b := mustPack(t, path, o)
	return Identity{Bundle: b.Data, Options: o, Hash: fmt.Sprintf("%x", b.Scenario.Hash),
		Declarations: b.Scenario.Declarations}
}

// storedShop writes s.yaml to a new working directory, and returns its run with firstShop.
func storedShop(t *testing.T) Identity {
	t.Chdir(writeFiles(t, map[string]string{
		"s.yaml":    "model: shop\nparams: {wait: 2 min, goods: goods.csv}",
		"goods.csv": "name\ntea\n",
	}))
	return identityOf(t, "s.yaml", shopWith(new(firstShop), 1))
}

func wantMention(t *testing.T, got any, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("got %v, want it to contain %q", got, want)
		}
	}
}

func TestAStoredRunKeepsItsDefaultsAndGetsTheNewOnes(t *testing.T) {
	run := storedShop(t)
	var seen editedShop
	o := shopWith(&seen, 2)
	s, err := LoadBundle(run.Bundle, o)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.CheckStored(run); err != nil || s.Program.End != sim.Time(sim.Hour) || s.Space.Bounds.Max.X != 1 {
		t.Errorf("it ends at %v in %v, %v", s.Program.End, s.Space, err)
	}
	values := []string{"Doors:7", "Tax:19 Price:3", "Tills:2"}
	wantMention(t, fmt.Sprintf("%+v", seen), values...)
	wantMention(t, s.Warnings, `params.tills: the default is now "5", but the run keeps "2"`,
		"params.goods.price: the default", "end: the default", "space: the default")

	asRun, _ := BundleAsRun(run.Bundle, o)
	text, _ := asRun.render(nil)
	wantMention(t, string(text), "    params.tills: 2\n", "    params.goods.price: 3\n")
	if strings.Contains(string(text), "overridden") {
		t.Errorf("a default that is kept counts as given:\n%s", text)
	}

	o.Continues = run.Bundle
	mustPack(t, "s.yaml", o)
	wantMention(t, fmt.Sprintf("the fork has %+v", seen), values...)
}

func TestARunWithoutStoredDefaultsNamesThoseInUse(t *testing.T) {
	run := storedShop(t)
	s, err := LoadBundle(slices.Collect(EarlierForms(run.Bundle))[0], shopWith(new(editedShop), 1))
	if err != nil || s.CheckStored(Identity{Hash: run.Hash}) != nil {
		t.Fatalf("the run is refused: %v", err)
	}
	wantMention(t, s.Warnings, `params.tills "5"`, `params.goods.price "4"`)
}

func TestRemovedRetypedAndRequiredParametersAreRefusedByName(t *testing.T) {
	type params struct {
		Wait  string
		Staff int
	}
	_, err := LoadBundle(storedShop(t).Bundle, shopWith(new(params), 1))
	wantMention(t, err, "params.goods: the run started with this parameter", "--fresh",
		`params.wait: the run started with the type "duration", but model shop now declares "text"`,
		"params.staff: the run started before")
}

func TestMatchComparesWhatTheUserWrote(t *testing.T) {
	run := storedShop(t)
	match := func(set string) error {
		o := shopWith(new(editedShop), 2)
		o.Set = []string{set}
		_, err := Match(run, identityOf(t, "s.yaml", o), SameResults)
		return err
	}
	for _, set := range []string{"title=x", "params.wait=120 s", "params.tills=2", "params.doors=7", "end=1 h"} {
		if err := match(set); err != nil {
			t.Errorf("%s: %v", set, err)
		}
	}
	wantMention(t, match("params.tills=5"), "params.tills was 2 and is now 5")
	wantMention(t, match("seed=2"), "seed was 1 and is now 2")
	wantMention(t, match("end=2 h"), "end was not set and is now 2 h")
	if err := os.WriteFile("goods.csv", []byte("name\nrum\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantMention(t, match("title=x"), `input file "goods.csv" has changed`)
}

func TestAChangedBuiltInScenarioContinuesFromItsStoredCopy(t *testing.T) {
	o := shopWith(new(struct{}), 1)
	o.Set = []string{"model=shop", "params={}"}
	given := identityOf(t, "phold", o)
	earlier, _ := unpack(given.Bundle, true)
	earlier.scenario = []byte("seed: 99")
	bundle, _ := earlier.pack()
	note, err := Match(Identity{Bundle: bundle, Options: o}, given, SameResults)
	s, unloaded := LoadBundle(bundle, o)
	if err != nil || unloaded != nil {
		t.Fatal(err, unloaded)
	}
	wantMention(t, s.Warnings, note)
	wantMention(t, note, "built-in scenario phold has changed")
	if continued, err := Continued(bundle, given.Bundle); !bytes.Equal(continued, bundle) {
		t.Errorf("a sweep would not get the stored copy: %v", err)
	}

	t.Chdir(writeFiles(t, map[string]string{"phold": "seed: 99"}))
	_, err = Match(identityOf(t, "phold", o), given, SameResults)
	wantMention(t, err, "seed was 99")
}

func TestStoredWorkLacksTheFilesThatItsBuiltInScenarioHasGained(t *testing.T) {
	o := shopWith(new(struct{}), 1)
	o.Set = []string{"model=shop", "params={}"}
	pack := func(text []byte, files ...string) []byte {
		u, _ := unpack(identityOf(t, "phold", o).Bundle, true)
		u.index.Scenario = "city"
		u.index.Defaults = nil
		u.scenario = text
		for _, name := range files {
			u.files[name], _ = fs.ReadFile(scenarios.Files(), name)
		}
		bundle, _ := u.pack()
		return bundle
	}
	text, _ := fs.ReadFile(scenarios.Files(), "city.yaml")
	now := pack(text, "data/city/trips.csv", "data/city/signals.csv")
	text, _ = released.ReadFile("released/city.txt")
	was := pack(text, "data/city/trips.csv")
	if continued, err := Continued(was, now); !bytes.Equal(continued, was) {
		t.Errorf("a sweep would not get the stored bundle: %v", err)
	}
	if !slices.ContainsFunc(slices.Collect(EarlierForms(now)), func(form []byte) bool { return bytes.Equal(form, was) }) {
		t.Error("the released bundle is not among the earlier forms")
	}
}

func TestAReleasedSweepContinuesWithTheReleasedTextOfItsScenario(t *testing.T) {
	o := shopWith(new(struct{}), 1)
	o.Set = []string{"model=shop", "params={}"}
	pack := func(path string) []byte {
		u, _ := unpack(identityOf(t, "phold", o).Bundle, true)
		u.index.Scenario = path
		u.scenario, _ = fs.ReadFile(scenarios.Files(), "emergency.yaml")
		bundle, _ := u.pack()
		return bundle
	}
	continued, err := Continued(pack("as-run.yaml"), pack("emergency"))
	if err != nil {
		t.Fatal(err)
	}
	u, _ := unpack(continued, true)
	text := string(u.scenario)
	if !strings.Contains(text, "doctors") || strings.Contains(text, "lookahead") {
		t.Errorf("want the released emergency, which sets no lookahead, got\n%s", text)
	}
}

// versionedHarbour has a part of some version, and a correction that changes the default end.
func versionedHarbour(part string, corrections ...string) Options {
	about := sim.Model{Name: "harbour", Corrections: corrections}
	model := sim.Define(about, func(b *sim.Builder, p *askingParams) error {
		sim.Add(sim.DefineKind[int](b, "tug", ""), sim.Vec{}, 0)
		p.doc.DependsOn(part)
		end := sim.Hour
		if slices.ContainsFunc(corrections, p.doc.Corrected) {
			end = sim.Day
		}
		b.SetEnd(sim.Time(end))
		return nil
	})
	return Options{Models: []sim.Model{model}}
}

func TestACorrectionKeepsARunButAnotherVersionOfAPartDoesNot(t *testing.T) {
	t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: harbour"}))
	run := identityOf(t, "s.yaml", versionedHarbour("tug 1"))
	given := identityOf(t, "s.yaml", versionedHarbour("tug 1", "tides"))
	for _, stored := range []Identity{run, {Hash: run.Hash}} {
		if _, err := Match(stored, given, SameResults); err != nil || given.Hash == run.Hash {
			t.Errorf("with a bundle of %d bytes: %v", len(stored.Bundle), err)
		}
	}
	_, err := LoadBundle(run.Bundle, versionedHarbour("tug 2"))
	wantMention(t, err, `version "tug 1", but this program has "tug 2"`)
}
