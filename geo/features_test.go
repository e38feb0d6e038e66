package geo_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type surveyParams struct {
	Land sim.File `geo:"yes"`
}

func survey(setup func(b *sim.Builder, land sim.File) error) scenario.Options {
	m := sim.Define(sim.Model{Name: "survey"}, func(b *sim.Builder, p *surveyParams) error {
		sim.Add(sim.DefineKind[struct{ N int }](b, "post", ""), sim.Vec{}, struct{ N int }{})
		return setup(b, p.Land)
	})
	return scenario.Options{Models: []sim.Model{m}}
}

// The Shapefile is in the Dutch national grid, and the scenario's space is the earth.
func ExampleReadFeatures() {
	_, err := scenario.Load("testdata/land.yaml", survey(func(b *sim.Builder, land sim.File) error {
		water := geo.Where{Key: "natural", Values: []string{"water"}}
		lakes, err := geo.ReadFeatures(b, land, water)
		if err != nil {
			return err
		}
		for _, lake := range lakes {
			corner := lake.Polygons[0][0][0]
			fmt.Printf("%s is %s m deep, and begins at %.7f, %.7f\n",
				lake.Name, lake.Properties["depth"], corner.X, corner.Y)
		}
		wet, err := geo.ReadArea(b, land, water)
		fmt.Println("lake:", wet.Contains(sim.Vec{X: 4.815, Y: 52.365}), "island:",
			wet.Contains(sim.Vec{X: 4.807, Y: 52.363}))
		return err
	}))
	fmt.Println(err)
	// Output:
	// Große Plas is 12.5 m deep, and begins at 4.8000000, 52.3600000
	// lake: true island: false
	// <nil>
}

func TestSideFilesTravelAndCountInTheHash(t *testing.T) {
	dir, seen := t.TempDir(), ""
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.CopyFS(dir, os.DirFS("testdata")))
	must(os.Rename(filepath.Join(dir, "land.dbf"), filepath.Join(dir, "land.DBF")))
	path := filepath.Join(dir, "land.yaml")
	o := survey(func(b *sim.Builder, land sim.File) error {
		features, err := geo.ReadFeatures(b, land)
		seen = fmt.Sprint(features)
		return err
	})
	bundle, err := scenario.Pack(path, o)
	must(err)
	want, out := seen, t.TempDir()
	_, asRun, err := scenario.LoadAsRun(path, o)
	must(err)
	_, err = asRun.Write(out)
	must(err)

	must(os.Remove(filepath.Join(dir, "land.DBF")))
	bare, err := scenario.Load(path, o)
	must(err)
	if warnings := fmt.Sprint(bare.Program.Warnings); bare.Hash == bundle.Scenario.Hash ||
		!strings.Contains(warnings, "land.shp: there is no .dbf file") {
		t.Errorf("without its table, the hash is the same, or the warning is missing: %s", warnings)
	}
	must(os.RemoveAll(dir))
	for name, load := range map[string]func() (*scenario.Scenario, error){
		"bundle": func() (*scenario.Scenario, error) { return scenario.LoadBundle(bundle.Data, o) },
		"as run": func() (*scenario.Scenario, error) {
			return scenario.Load(filepath.Join(out, "as-run.yaml"),
				o)
		},
	} {
		if s, err := load(); err != nil || s.Hash != bundle.Scenario.Hash || seen != want ||
			!strings.Contains(seen, "Große") {
			t.Errorf("%s: %v, %s, want the bundle's hash and %s", name, err, seen, want)
		}
	}
}

func TestAChoiceOfNothingIsAnError(t *testing.T) {
	_, err := scenario.Load("testdata/land.yaml", survey(func(b *sim.Builder, land sim.File) error {
		_, err := geo.ReadArea(b, land, geo.Where{Key: "natural"}, geo.Where{Key: "building"})
		return err
	}))
	if err == nil || !strings.Contains(err.Error(), "land.shp: no feature has the properties") {
		t.Error(err)
	}
}

func TestAFileThatIsReadBeforeTheSpaceIsSetGetsAWarning(t *testing.T) {
	o := survey(func(b *sim.Builder, _ sim.File) error {
		const grid = "ncols 2\nnrows 2\nxllcorner 5000\nyllcorner 5000\ncellsize 100\n1 2\n3 4\n"
		_, err := geo.ReadHeights(b, sim.File{Name: "hill.asc", Data: []byte(grid)})
		return err
	})
	m := o.Models[0]
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, 1)
	if err != nil || !strings.Contains(strings.Join(p.Warnings, ""), "call SetSpace before") {
		t.Errorf("got %q and %v", p.Warnings, err)
	}
}
