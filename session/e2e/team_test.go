package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

type documentParams struct{ doc *scenario.Document }

func (*documentParams) Sections() []string            { return nil }
func (*documentParams) Schema() map[string]any        { return nil }
func (p *documentParams) Read(doc *scenario.Document) { p.doc = doc }

func TestSetupAndResultsKeepToTheWorkerLimit(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.yaml")
	if err := os.WriteFile(path, []byte("{model: idle, end: 1 s}"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		session.Options
		want int
	}{
		"default":    {session.Options{}, limits.Processors()},
		"one worker": {session.Options{Workers: 1}, 1},
		"one region": {session.Options{Regions: 1}, 1},
		"scaling":    {session.Options{Scaling: 16}, 16},
	} {
		var inSetup, inResults, inLaterSetup int
		c.Models = []sim.Model{sim.Define(sim.Model{Name: "idle"}, func(b *sim.Builder, p *documentParams) error {
			inSetup = p.doc.Team().Size()
			sim.Add(sim.DefineKind[int](b, "idler", ""), sim.Vec{}, 0)
			b.Results(func(f *sim.Final) (map[string]any, error) {
				inResults, inLaterSetup = f.Team.Size(), p.doc.Team().Size()
				return nil, nil
			})
			return nil
		})}
		c.File, c.Out = path, t.TempDir()
		if _, err := session.Start(t.Context(), c.Options).Wait(t.Context()); err != nil {
			t.Fatal(err)
		}
		if inSetup != c.want || inResults != c.want || inLaterSetup != 1 {
			t.Errorf("%s: got teams of %d, %d and %d, want %d, %[5]d and 1", name, inSetup, inResults, inLaterSetup, c.want)
		}
	}
}
