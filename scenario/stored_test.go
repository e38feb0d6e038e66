package scenario

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// storedTable returns the large table that the stored scenario refers to by its hash.
func storedTable() string {
	var b strings.Builder
	b.WriteString("id,_notes\n")
	for i := range 1000 {
		fmt.Fprintf(&b, "%d,%s\n", i, strings.Repeat("x", 4200))
	}
	return b.String()
}

type courierRow struct {
	ID int `col:"id"`
}

type courierParams struct {
	Parcels sim.Rows[courierRow] `param:"parcels" table:"yes"`
	Vans    []courierRow         `param:"vans" table:"yes"`
}

// courier returns the options for the model of the stored scenario, which collects the IDs of the
// rows of its tables.
func courier(parcels, vans *[]int) Options {
	return Options{Models: []sim.Model{sim.Define(sim.Model{Name: "courier"}, func(b *sim.Builder, p *courierParams) error {
		*parcels, *vans = nil, nil
		for _, row := range p.Parcels.All() {
			*parcels = append(*parcels, row.ID)
		}
		for _, row := range p.Vans {
			*vans = append(*vans, row.ID)
		}
		sim.Add(sim.DefineKind[sim.None](b, "courier", ""), sim.Vec{}, sim.None{})
		return nil
	})}}
}

func TestAStoredScenarioWithALargeTableLoads(t *testing.T) {
	data, err := os.ReadFile("testdata/stored/20e847e/packed-2.tar.zst")
	if err != nil {
		t.Fatal(err)
	}
	if c, err := contentsOf(data); err != nil || c.Format != 2 || len(c.Large) != 1 || c.Large[0].Name != "parcels.csv" {
		t.Fatalf("got the index %+v, %v; want format 2 with the large table parcels.csv", c, err)
	}
	var parcels, vans []int
	o := courier(&parcels, &vans)
	o.Tables = func(LargeTable) (io.ReaderAt, error) { return strings.NewReader(storedTable()), nil }
	s, err := LoadBundle(data, o)
	if err != nil {
		t.Fatal(err)
	}
	if len(parcels) != 1000 || parcels[999] != 999 || !slices.Equal(vans, []int{7, 8}) {
		t.Errorf("got %d parcels and the vans %v, want parcels 0 to 999 and the vans 7 and 8", len(parcels), vans)
	}
	// This is the hash that the release computed.
	const want = "c20c14baaa4d3e1d638b390457b2ba3f630154367a04d2d79627d3f541ea9bee"
	if got := fmt.Sprintf("%x", s.Hash); got != want {
		t.Errorf("got the hash %s, want %s", got, want)
	}
}
