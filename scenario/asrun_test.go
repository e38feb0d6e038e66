package scenario

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/asrun"
)

// writeAsRun writes the files into a new directory, and returns the path and text of the scenario.
func writeAsRun(t testing.TB, a *AsRun) (path, text string) {
	t.Helper()
	dir := t.TempDir()
	if _, err := a.Write(dir); err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(dir, asrun.Scenario)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return path, string(data)
}

func mustLoadAsRun(t testing.TB, path string, o Options) (*Scenario, *AsRun) {
	t.Helper()
	s, a, err := LoadAsRun(path, o)
	if err != nil {
		t.Fatal(err)
	}
	return s, a
}

func TestAsRunRepeatsTheScenarioWithoutItsFiles(t *testing.T) {
	dir := bundledFiles(t)
	plain := Options{Models: testModels()}
	o := Options{Models: testModels(), Seed: "9", End: "90 s", Pace: "2", Set: []string{
		"params.radars=5", "params.airports=" + filepath.Join(dir, "data", "b.csv"), `title="a: #b\n'c'"`}}
	want, a := mustLoadAsRun(t, filepath.Join(dir, "s.yaml"), o)
	packed, err := BundleAsRun(mustPack(t, filepath.Join(dir, "s.yaml"), o).Data, o)
	if err != nil || !reflect.DeepEqual(packed.files, a.files) {
		t.Errorf("a bundle gives other inputs: %v", err)
	}
	a.Level = "raw"
	path, text := writeAsRun(t, a)
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"radars: 5  # overridden\n", "plain: 1\n", "seed: 9 ", "program: ",
		"\n    params.", stored.Hash([]byte("bob$"))} {
		if !strings.Contains(text, line) {
			t.Errorf("no %q in\n%s", line, text)
		}
	}
	got, _ := mustLoadAsRun(t, Locate(filepath.Dir(path)), plain)
	again, err := LoadBundle(mustPack(t, path, plain).Data, plain)
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*Scenario{got, again} {
		if s.Hash != want.Hash || s.Title != want.Title || s.Record.Level != "raw" || s.Pace != 0 {
			t.Errorf("got %+v\nwant %+v", s, want)
		}
	}
}

func TestAsRunRefusesAnotherRunsInputs(t *testing.T) {
	dir, o := bundledFiles(t), Options{Models: testModels()}
	_, first := mustLoadAsRun(t, filepath.Join(dir, "s.yaml"), o)
	if err := os.WriteFile(filepath.Join(dir, "deep", "p.rle"), []byte("obo$"), 0o666); err != nil {
		t.Fatal(err)
	}
	_, second := mustLoadAsRun(t, filepath.Join(dir, "s.yaml"), o)
	path, _ := writeAsRun(t, first)
	other, _ := writeAsRun(t, second)
	inputs := filepath.Join(filepath.Dir(path), asrun.Inputs)
	if err := os.Rename(filepath.Join(filepath.Dir(other), asrun.Inputs), inputs); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path, o); err == nil || !strings.Contains(err.Error(), "does not match the hash") {
		t.Errorf("with other inputs: %v", err)
	}
	if err := os.Remove(inputs); err != nil {
		t.Fatal(err)
	}
	if _, err := Load(path, o); err == nil || !strings.Contains(err.Error(), asrun.Inputs) {
		t.Errorf("without inputs: %v", err)
	}
}

func TestAsRunRepeatsASweep(t *testing.T) {
	const section = "sweep:\n  until: [{output: x, relative: 0.1}]\n  most: 50\n"
	dir := bundledFiles(t)
	path := filepath.Join(dir, "s.yaml")
	if err := os.WriteFile(path, []byte(bundled+section), 0o666); err != nil {
		t.Fatal(err)
	}
	open := func(path string, o Options) (*Template, []byte) {
		bundle, err := PackSweep(path, o)
		if err != nil {
			t.Fatal(err)
		}
		template, err := OpenTemplate(bundle, o)
		if err != nil {
			t.Fatal(err)
		}
		return template, bundle
	}
	for _, replications := range []int{0, 7} {
		o := Options{Models: testModels(), Replications: replications, End: "9 s",
			Vary: []string{"params.radars=1:5:2", "params.airports=a.csv,data/b.csv"}}
		want, bundle := open(path, o)
		a, err := BundleAsRun(bundle, o)
		if err != nil {
			t.Fatal(err)
		}
		saved, text := writeAsRun(t, a)
		got, _ := open(saved, Options{Models: testModels()})
		if got.Hash != want.Hash || !reflect.DeepEqual(got.Sweep, want.Sweep) {
			t.Errorf("got %+v\nwant %+v\nfrom %s", got.Sweep, want.Sweep, text)
		}
	}
}

func TestAsRunKeepsFilesOfTheUser(t *testing.T) {
	_, a := mustLoadAsRun(t, filepath.Join(bundledFiles(t), "s.yaml"), Options{Models: testModels()})
	_, text := writeAsRun(t, a)
	for _, file := range [][2]string{{asrun.Scenario, "model: mine\n"}, {asrun.Inputs, "mine"},
		{asrun.Scenario, text + "# my note\n"}, {asrun.Scenario, strings.Replace(text, "1", "2", 1)}} {
		dir := writeFiles(t, map[string]string{file[0]: file[1]})
		if _, err := a.Write(dir); err == nil || asrun.Remove(dir) == nil {
			t.Errorf("%q was not protected", file)
		}
		if data, _ := os.ReadFile(filepath.Join(dir, file[0])); string(data) != file[1] {
			t.Errorf("%q became %q", file, data)
		}
	}
}

func FuzzAsRunSection(f *testing.F) {
	_, a := mustLoadAsRun(f, filepath.Join(bundledFiles(f), "s.yaml"), Options{Models: testModels()})
	path, text := writeAsRun(f, a)
	f.Add(text)
	f.Add(strings.ReplaceAll(text, "\n", "\r\n"))
	f.Add("as_run: [1]\nmodel: tower\n")
	f.Fuzz(func(t *testing.T, text string) {
		opened, err := openAsRun(&scenarioFile{path, []byte(text), diskSource{path}}, "")
		if err == nil {
			_, err = loadFrom(opened.files, path, opened.text, Options{Models: testModels()})
		}
		if _, ok := err.(Problems); err != nil && !ok {
			t.Errorf("error of type %T: %v", err, err)
		}
	})
}
