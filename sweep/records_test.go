package sweep

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

func TestRecordsCountByTheirValues(t *testing.T) {
	bits := func(x uint32) []byte { return binary.LittleEndian.AppendUint32(nil, x) }
	row := func(change func(*Row, *Curve, *RunFlows)) Row {
		c := Curve{Step: 1, End: 1, Sample: true, Values: bits(0x7fc00000), Labels: []LabelCurve{{"a", bits(1)}}}
		f := RunFlows{Network: "roads", Links: 2, Keys: "k", Trips: replicate.Trips{Arrived: 1, Seconds: 2}, Margin: &sim.Margin{Size: 1}}
		f.setTotals([]float64{3, 4})
		f.setLinkMargins([]float64{1, 1})
		r := Row{Outputs: map[string]any{"x": nil}, Infinite: map[string]int{"x": 1}, Margins: map[string]sim.Margin{"x": {Size: 1}}}
		change(&r, &c, &f)
		r.setCurve("c", c)
		r.Flows = []RunFlows{f}
		return r
	}
	var stored bytes.Buffer
	w, _ := flate.NewWriter(&stored, flate.NoCompression)
	_, _ = w.Write([]byte{3, 4})
	check(t, w.Close())
	now := row(func(*Row, *Curve, *RunFlows) {})
	for name, change := range map[string]func(*Row, *Curve, *RunFlows){
		"same: another NaN":    func(_ *Row, c *Curve, _ *RunFlows) { c.Values = bits(0xffc00000) },
		"same: an older curve": func(_ *Row, c *Curve, _ *RunFlows) { *c = Curve{Step: 1, End: 1, Values: c.Values} },
		"same: older flows":    func(_ *Row, _ *Curve, f *RunFlows) { *f = RunFlows{Network: "roads", Links: 2} },
		"same: other packing":  func(_ *Row, _ *Curve, f *RunFlows) { f.Totals = stored.Bytes() },
		"same: an older row":   func(r *Row, _ *Curve, _ *RunFlows) { *r = Row{Outputs: r.Outputs} },
		"curve":                func(_ *Row, c *Curve, _ *RunFlows) { c.Values = bits(0) },
		"label":                func(_ *Row, c *Curve, _ *RunFlows) { c.Labels[0].Values = bits(2) },
		"totals":               func(_ *Row, _ *Curve, f *RunFlows) { f.setTotals([]float64{4, 3}) },
		"keys":                 func(_ *Row, _ *Curve, f *RunFlows) { f.Keys = "other" },
		"trips":                func(_ *Row, _ *Curve, f *RunFlows) { f.Trips.Seconds++ },
		"margin of trips":      func(_ *Row, _ *Curve, f *RunFlows) { f.Margin.Size++ },
		"margins of links":     func(_ *Row, _ *Curve, f *RunFlows) { f.setLinkMargins(nil) },
		"margin":               func(r *Row, _ *Curve, _ *RunFlows) { r.Margins["x"] = sim.Margin{Size: 2} },
		"infinity":             func(r *Row, _ *Curve, _ *RunFlows) { r.Infinite["x"] = -1 },
	} {
		if err := new(Sweep).CheckRepetition(row(change), now); (err == nil) != strings.HasPrefix(name, "same") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTablesInAnotherFormAreTheSame(t *testing.T) {
	type entry struct{ X float64 }
	tables := &ledgerTables{local: dataset.Store(t.TempDir()), out: new(outputStore)}
	row := func(x float64, options ...parquet.WriterOption) Row {
		path := filepath.Join(string(tables.local), "new")
		check(t, parquet.WriteFile(path, []entry{{x}}, options...))
		f, err := tables.local.Add("entries", path)
		check(t, err)
		return Row{Tables: []TableFile{f}}
	}
	was, now := row(1), row(1, parquet.Compression(&parquet.Snappy))
	if same, err := tables.sameTables(t.Context(), was, now); !same || was.Tables[0] == now.Tables[0] {
		t.Errorf("%v and %v: %t, %v", was.Tables, now.Tables, same, err)
	}
	check(t, os.Remove(tables.local.Path(was.Tables[0])))
	if same, err := tables.sameTables(t.Context(), was, now); same || err != nil {
		t.Errorf("a lost table: %t, %v", same, err)
	}
}

// Neither a check that has passed without the table, nor an earlier row without it, vouches for it.
func TestSpotCheckComparesKeptTables(t *testing.T) {
	out := t.TempDir()
	without := diceSweep(t, "on_error: skip, replications: 3", "model=diary")
	with := diarySweep(t, "replications: 3")
	ran(t, without, Options{Out: out})
	ran(t, with, Options{Out: out})
	attribute(t, out, "a")
	t.Setenv("DIARY_EDIT", "yes")
	ran(t, without, Options{Out: out, Resume: true})
	_, err := with.Run(t.Context(), Options{Out: out, Resume: true, Workers: 1})
	if !usage.Is(err) || !strings.Contains(err.Error(), "different results") {
		t.Errorf("got %v, want a refusal", err)
	}
}
