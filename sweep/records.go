package sweep

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"math"
	"os"
	"slices"

	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/tablediff"
	"github.com/simnode/simnode/sim"
)

// The records of a row are what it brings into the results besides its outputs: curves, traffic,
// margins and tables. Two rows of one run are compared in the records that both have, since another
// command may have asked for others. Only values count, since another release may store them in
// another form.

// differingRecords names the records that differ between two rows, apart from tables.
func differingRecords(a, b Row) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(a.Curves)) {
		if other, inBoth := b.Curves[name]; inBoth && a.Curves[name].differsFrom(other) {
			names = append(names, "the series "+name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(a.Margins)) {
		if other, inBoth := b.Margins[name]; inBoth && a.Margins[name].Size != other.Size {
			names = append(names, "the margin of "+name)
		}
	}
	for _, f := range a.Flows {
		if slices.ContainsFunc(b.Flows, f.differsFrom) {
			return append(names, "the traffic of links")
		}
	}
	return names
}

// differsFrom reports whether two curves of one series have the same times, but other values.
func (c Curve) differsFrom(other Curve) bool {
	if c.End != other.End || c.Step != other.Step {
		return false
	}
	sameLabel := func(a, b LabelCurve) bool { return a.Label == b.Label && sameValues(a.Values, b.Values) }
	bothHaveLabels := len(c.Labels) > 0 && len(other.Labels) > 0
	return !sameValues(c.Values, other.Values) || (bothHaveLabels && !slices.EqualFunc(c.Labels, other.Labels, sameLabel))
}

// sameValues compares the Values of two curves. The bits of a NaN depend on the architecture.
func sameValues(first, second []byte) bool {
	a, b := Curve{Values: first}, Curve{Values: second}
	if a.intervals() != b.intervals() {
		return false
	}
	for i := range a.intervals() {
		x, y := a.value(i), b.value(i)
		if x != y && (!math.IsNaN(x) || !math.IsNaN(y)) {
			return false
		}
	}
	return true
}

// differsFrom reports whether other is the same network, with other traffic.
func (f RunFlows) differsFrom(other RunFlows) bool {
	if f.Network != other.Network {
		return false
	}
	differ := func(a, b []float64) bool { return a != nil && b != nil && !slices.Equal(a, b) }
	sizeOf := func(m *sim.Margin) []float64 {
		if m == nil {
			return nil
		}
		return []float64{m.Size}
	}
	return f.Links != other.Links ||
		(f.Keys != "" && other.Keys != "" && f.Keys != other.Keys) ||
		(f.Trips.Arrived > 0 && other.Trips.Arrived > 0 && f.Trips != other.Trips) ||
		differ(f.totals(), other.totals()) ||
		differ(sizeOf(f.Margin), sizeOf(other.Margin)) ||
		differ(f.unpackLinks(f.LinkMargins, 1), other.unpackLinks(other.LinkMargins, 1))
}

// otherFiles returns the files of now for whose table was has only other files.
func otherFiles(was, now Row) (files []TableFile) {
	for _, f := range now.Tables {
		inBoth := slices.ContainsFunc(was.Tables, func(old TableFile) bool { return old.Table == f.Table })
		if inBoth && !slices.Contains(was.Tables, f) {
			files = append(files, f)
		}
	}
	return files
}

// sameTables reports whether the tables that two rows both have hold the same values. A file that
// is lost or damaged shows nothing, so it counts as different unless its hash agrees.
func (t *ledgerTables) sameTables(ctx context.Context, was, now Row) (bool, error) {
	for _, f := range otherFiles(was, now) {
		old := was.Tables[slices.IndexFunc(was.Tables, func(old TableFile) bool { return old.Table == f.Table })]
		if same, err := t.sameTable(ctx, old, f); !same {
			return false, err
		}
	}
	return true, nil
}

func (t *ledgerTables) sameTable(ctx context.Context, was, now TableFile) (bool, error) {
	scratch, err := t.local.NewScratch()
	if err != nil {
		return false, err
	}
	defer os.RemoveAll(scratch)
	var tables []*io.SectionReader
	for _, f := range []TableFile{was, now} {
		file, err := t.open(ctx, f, dataset.Store(scratch))
		if file == nil {
			return false, err
		}
		defer file.Close()
		tables = append(tables, io.NewSectionReader(file, 0, f.Size))
	}
	difference, damage := tablediff.Parquet(tables[0], tables[1])
	return difference == nil && damage == nil, nil
}

// open opens a file of the ledger, after a download to scratch if need be. It returns nil if the
// file is lost.
func (t *ledgerTables) open(ctx context.Context, f TableFile, scratch dataset.Store) (*os.File, error) {
	if file, err := os.Open(t.local.Path(f)); err == nil {
		return file, nil
	}
	_, isSent := t.sent.Load(f.Name())
	for _, store := range append([]*outputStore{t.out}, t.sources...) {
		if !store.hasTable(f) && (store != t.out || !isSent) {
			continue
		}
		if err := store.downloadTable(ctx, f, scratch); err == nil {
			return os.Open(scratch.Path(f))
		} else if !errors.Is(err, dataset.ErrDamaged) {
			return nil, cmp.Or(ctx.Err(), err)
		}
	}
	return nil, nil
}
