package repeat

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/tablediff"
)

// The records of a sweep are the results that do not follow from its table of runs.
const (
	bandsFile  = "over_time.parquet"
	linksFile  = "compare_links.csv"
	keptTables = "the kept tables"
)

// storedRecords names the records that the stored results have.
func (o *Original) storedRecords() (names []string) {
	for _, name := range []string{bandsFile, linksFile} {
		if _, err := os.Stat(filepath.Join(o.dir, name)); err == nil {
			names = append(names, name)
		}
	}
	if len(dataset.Keys(o.dir)) > 0 {
		names = append(names, keptTables)
	}
	return names
}

// compareRecords compares the records of two sweeps that have the same runs. It returns the first
// difference in each, and the names of those that it could compare.
func (o *Original) compareRecords(ctx context.Context, r Results) (differences []difference, compared []string) {
	for _, record := range o.records {
		names := []string{record}
		if record == keptTables {
			if archive.IsURL(r.Where) || o.copies != nil { // They are too many to download or hold.
				continue
			}
			names = dataset.Keys(o.dir)
		}
		found, err := o.compareFiles(ctx, r, names)
		if err == nil {
			differences = append(differences, found...)
			compared = append(compared, record)
		}
	}
	return differences, compared
}

// compareFiles returns the first difference in some tables, if they have one.
func (o *Original) compareFiles(ctx context.Context, r Results, names []string) ([]difference, error) {
	for _, name := range names {
		d, err := o.compareFile(ctx, r, name)
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		if d != nil {
			return []difference{{d.Column, d.Was, d.Now, fmt.Sprintf(" in row %d of %s", d.Row, name)}}, nil
		}
	}
	return nil, nil
}

func (o *Original) compareFile(ctx context.Context, r Results, name string) (*tablediff.Difference, error) {
	was, err := o.open(name)
	if err != nil {
		return nil, err
	}
	defer was.close()
	now, err := r.open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer now.close()
	switch {
	case sameBytes(was, now): // which is much faster to see
		return nil, nil
	case name == linksFile:
		return tablediff.CSV(was.SectionReader, now.SectionReader)
	}
	return tablediff.Parquet(was.SectionReader, now.SectionReader)
}

func sameBytes(a, b content) bool {
	if a.Size() != b.Size() {
		return false
	}
	size := min(a.Size(), 1<<20)
	first, second := make([]byte, size), make([]byte, size)
	for at := int64(0); at < a.Size(); at += size {
		n := min(size, a.Size()-at)
		_, errA := io.ReadFull(io.NewSectionReader(a, at, n), first[:n])
		_, errB := io.ReadFull(io.NewSectionReader(b, at, n), second[:n])
		if cmp.Or(errA, errB) != nil || !slices.Equal(first[:n], second[:n]) {
			return false
		}
	}
	return true
}
