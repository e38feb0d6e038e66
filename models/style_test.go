package models_test

import (
	"encoding/xml"
	"strings"
	"testing"
	"unsafe"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/picture"
	"github.com/simnode/simnode/sim"
)

// TestEveryModelCanBeShown calls all labels and attributes at the end of a run, and checks the
// style of the pictures.
func TestEveryModelCanBeShown(t *testing.T) {
	for name := range sample() {
		p := load(t, name, 1).Program
		rec, err := record.New(p, record.Options{})
		if err != nil {
			t.Fatal(err)
		}
		out, err := node.Run(t.Context(), p, node.Options{Regions: 2, Workers: 1, Sink: rec})
		if err != nil || rec.Complete(out.Final(rec)) != nil {
			t.Fatal(name, err)
		}
		final, labels := out.Final(rec), 0
		final.States(func(id sim.EntityID, kind uint16, state unsafe.Pointer) bool {
			if p.Kinds[kind].Label(id, state) != "" {
				labels++
			}
			if len(p.Kinds[kind].Fields(state)) == 0 {
				t.Errorf("%s: entity %d has no fields", name, id)
			}
			return true
		})
		if labels == 0 && name != "phold" && name != "ising" {
			t.Errorf("%s: no entity has a label", name)
		}
		pictures, err := p.Pictures(final)
		if err != nil {
			t.Fatal(name, err)
		}
		for _, drawn := range pictures {
			if err := xml.Unmarshal(drawn.SVG, new(struct{})); err != nil || strings.Count(string(drawn.SVG), "font-family") != 1 || !strings.Contains(string(drawn.SVG), picture.Typeface) {
				t.Errorf("%s: picture %s is not in the common style: %v", name, drawn.Name, err)
			}
		}
	}
}
