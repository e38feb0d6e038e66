package scenario

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

type askingParams struct{ doc *Document }

func (*askingParams) Sections() []string     { return []string{"tugs"} }
func (*askingParams) Schema() map[string]any { return nil }
func (p *askingParams) Read(doc *Document)   { p.doc = doc }

// askingOptions has a model with some corrections. Its setup notes those that apply.
func askingOptions(corrections ...string) Options {
	about := sim.Model{Name: "harbour", Summary: "tugs", Version: 1, Corrections: corrections}
	model := sim.Define(about, func(b *sim.Builder, p *askingParams) error {
		sim.Add(sim.DefineKind[int](b, "tug", ""), sim.Vec{}, 0)
		for _, entry := range corrections {
			if p.doc.Corrected(entry) {
				p.doc.Note("%s", entry)
			}
		}
		return nil
	})
	return Options{Models: []sim.Model{model}}
}

func packHarbour(t *testing.T, o Options) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte("model: harbour\nend: 1 s"), 0o600); err != nil {
		t.Fatal(err)
	}
	b, err := Pack(path, o)
	if err != nil {
		t.Fatal(err)
	}
	return b.Data
}

func TestABundleKeepsTheCorrectionsThatItWasPackedWith(t *testing.T) {
	now := askingOptions("tugs", "tides")
	earlier := packHarbour(t, askingOptions("tugs"))
	fork := now
	fork.Continues = earlier
	for name, c := range map[string]struct {
		bundle  []byte
		applied []string
		lacking string
	}{
		"none":    {packHarbour(t, askingOptions()), nil, "tides; tugs"},
		"earlier": {earlier, []string{"tugs"}, "earlier tides"},
		"fork":    {packHarbour(t, fork), []string{"tugs"}, "earlier tides"},
		"all":     {packHarbour(t, now), []string{"tugs", "tides"}, ""},
	} {
		s, err := LoadBundle(c.bundle, now)
		if err != nil {
			t.Fatal(err)
		}
		warned := slices.Contains(s.Warnings, s.Uncorrected)
		if !slices.Equal(s.Notes, c.applied) || warned != (c.lacking != "") ||
			!strings.Contains(s.Uncorrected, c.lacking) {
			t.Errorf("%s: %q apply, with the warnings %q", name, s.Notes, s.Warnings)
		}
	}
}

func TestAPackedScenarioStartsARunWithAllCorrections(t *testing.T) {
	o := askingOptions("tugs")
	o.Packed = packHarbour(t, askingOptions())
	if s, err := Load("packed", o); err != nil || len(s.Notes) != 1 {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestProgramsWithoutACorrectionRefuseItsBundle(t *testing.T) {
	corrected := packHarbour(t, askingOptions("tugs"))
	if c, _ := contentsOf(corrected); c.Format != correctedFormat {
		t.Errorf("released programs accept format %d", c.Format)
	}
	if c, _ := contentsOf(packHarbour(t, askingOptions())); c.Format != bundleFormat {
		t.Errorf("a bundle without corrections has format %d", c.Format)
	}
	_, err := LoadBundle(corrected, askingOptions())
	if err == nil || !strings.Contains(err.Error(), `this program does not have: "tugs"`) {
		t.Errorf("got %v", err)
	}
}
