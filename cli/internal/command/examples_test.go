package command

import (
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/examples"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/summary"
)

// shortRun runs the first seconds of a scenario and returns the summary.
func shortRun(t *testing.T, name string, more ...string) *summary.Summary {
	t.Helper()
	if strings.HasPrefix(name, "life") {
		more = append(more, "--set", "params.report=[]")
	}
	if name == "emergency" || name == "job-shop" {
		more = append(more, "--set", "warm_up=0s")
	}
	end := "20 s"
	if name == "crowd" || name == "ising" || name == "phold" || strings.HasPrefix(name, "life") { // these have many entities
		end = "3 s"
	}
	r := simnode(t.Context(), append([]string{"run", name, "--end", end, "--record", "off", "-o", "json"}, more...)...)
	s, err := summary.Parse([]byte(r.stdout))
	if r.code != Done || err != nil {
		t.Fatalf("%s: exit %d, %v: %s", name, r.code, err, r.stderr)
	}
	return s
}

func TestExamplesRunInAnEmptyDirectory(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	t.Chdir(t.TempDir())
	list := simnode(t.Context(), "examples").stdout
	for _, x := range scenarios.All() {
		builtin := shortRun(t, x.Name)
		if r := simnode(t.Context(), "examples", x.Name); r.code != Done || !strings.Contains(list, x.Name) {
			t.Fatalf("%s: exit %d: %s\n%s", x.Name, r.code, r.stderr, list)
		}
		own := shortRun(t, x.Name)
		if r := simnode(t.Context(), "validate", x.Name+"/"); r.code != Done {
			t.Error(r.stderr)
		}
		if own.Scenario != x.Name+"/"+x.Name+".yaml" || own.Digest != builtin.Digest || own.Model != x.Model {
			t.Errorf("the copy gives %+v, the example %+v", own, builtin)
		}
	}
}

func TestExampleModelIsAModule(t *testing.T) {
	t.Setenv("GOWORK", "off")
	t.Chdir(t.TempDir())
	for _, args := range []string{"flock --checkout .", "phold --checkout .", "--checkout ."} {
		r := simnode(t.Context(), strings.Fields("examples "+args)...)
		if r.code != BadUsage || len(names(t, ".")) > 0 {
			t.Errorf("%s: got %+v and the files %q, want bad usage", args, r, names(t, "."))
		}
	}
	want := []string{"flock.yaml", "go.mod", "go.sum", "main.go", "model_test.go", "small.yaml"}
	for range 2 {
		r := simnode(t.Context(), "examples", "flock", "--out", "my own")
		if r.code != Done || !strings.Contains(r.stdout, ": cd 'my own' && go run . run flock.yaml\n") {
			t.Fatalf("%+v", r)
		}
		if got := names(t, "my own"); !slices.Equal(got, want) {
			t.Errorf("got the files %q, want %q", got, want)
		}
	}
}

func TestExampleModelsPassTheirTestsWithoutANetwork(t *testing.T) {
	tier.Full(t)
	skipIfShort(t)
	// Each model is linked again here, and its own folder runs the same tests.
	all := examples.Models()
	for _, m := range all[:tier.Sizes(1, 1, len(all))] {
		dir := t.TempDir()
		if r := simnode(t.Context(), "examples", m.Name, "--out", dir); r.code != Done {
			t.Fatalf("%s: %+v", m.Name, r)
		}
		test := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-short", "-v", "./...")
		test.Dir = dir
		test.Env = append(test.Environ(), "GOPROXY=off", "GOWORK=off")
		if out, err := test.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS") {
			t.Errorf("%s: %v\n%s", m.Name, err, out)
		}
	}
}

func TestEveryShippedFileBelongsToAnExample(t *testing.T) {
	var listed []string
	for _, x := range scenarios.All() {
		listed = append(append(listed, x.Name+".yaml"), x.Data...)
	}
	err := fs.WalkDir(scenarios.Files(), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !slices.Contains(listed, name) {
			t.Errorf("scenarios.All lacks %s", name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestLocalFilesWinOverExamples(t *testing.T) {
	const mine = "model: probe\n"
	t.Chdir(tempDirWith(t, map[string]string{"phold.yaml": mine}))
	if s := shortRun(t, "phold"); s.Model != "probe" {
		t.Errorf("ran model %s", s.Model)
	}
	r := simnode(t.Context(), "examples", "phold", "--out", ".")
	if data, _ := os.ReadFile("phold.yaml"); r.code != BadUsage || string(data) != mine {
		t.Errorf("exit %d, and the file holds %q", r.code, data)
	}
}

func TestBuiltinTablesStandInForDefaultsOnly(t *testing.T) {
	t.Chdir(tempDirWith(t, map[string]string{
		"default.yaml": "model: airspace\n", "named.yaml": "model: airspace\nparams: {airports: data/us-air/airports.csv}\n",
	}))
	if got, want := shortRun(t, "default.yaml"), shortRun(t, "airspace-us", "--data", "saved"); got.Digest != want.Digest {
		t.Errorf("digest %s, want %s", got.Digest, want.Digest)
	}
	for name, want := range map[string]string{"named.yaml": "airports.csv", "airspace": `"airspace-us"`, "scenarios/phold.yaml": `"phold"`} {
		if r := simnode(t.Context(), "validate", name); r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: exit %d: %s", name, r.code, r.stderr)
		}
	}
}

func TestValidateTakesOverrides(t *testing.T) {
	if r := simnode(t.Context(), "validate", "phold", "--set", "params.entities=77", "--end", "3 s"); r.code != Done || !strings.Contains(r.stdout, "77 entities, end 3s") {
		t.Errorf("%+v", r)
	}
	if r := simnode(t.Context(), "validate", "phold", "--set", "params.remote=2"); r.code != BadUsage || !strings.Contains(r.stderr, "params.remote") {
		t.Errorf("%+v", r)
	}
}

func TestModelsShowTheirLimits(t *testing.T) {
	for name, want := range map[string]string{"life": "50000000 cells", "phold": "100000000 events", "airspace": "1000000 aircraft"} {
		for _, format := range []string{"text", "json"} {
			if r := simnode(t.Context(), "models", name, "-o", format); !strings.Contains(r.stdout, want) {
				t.Errorf("no %q in\n%s", want, r.stdout)
			}
		}
	}
}
