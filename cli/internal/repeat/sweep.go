package repeat

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep"
)

// isSweep reports whether the folder has the results of a sweep, or had them before the command.
func (o *Original) isSweep() bool {
	if o == nil {
		return false
	}
	_, err := os.Stat(filepath.Join(o.dir, runsFile))
	if o.copies != nil {
		_, err = o.read(runsFile)
	}
	return !errors.Is(err, fs.ErrNotExist)
}

// CompareSweep compares a sweep with the stored one. It compares the runs that both have, so either
// may be partial or have more replications. If they have the same runs, it also compares the estimates
// and the records.
func (o *Original) CompareSweep(ctx context.Context, now *sweep.Summary, r Results) Verdict {
	switch {
	case !o.isSweep():
		return Verdict{}
	case o.change != "":
		return o.notCompared(o.change)
	case r.Where == "":
		return o.compareWithoutRuns(now, r)
	}
	c, err := o.compareTables(ctx, r)
	if err != nil {
		return o.notCompared(err)
	}
	if c.shared == 0 {
		return o.notCompared("the two sweeps have no run in common")
	}
	differences := c.differences()
	if c.unshared > 0 {
		return o.verdict(r, differences, fmt.Sprintf("the %s that both have, and leaves out %d that only one has",
			wording.Counted(c.shared, "run"), c.unshared)+o.uncompared(nil))
	}
	if len(differences) == 0 {
		// The runs agree, so a summary that is too large to read loses little.
		was, _ := o.read(summary.File)
		fresh, _ := r.read(ctx, summary.File)
		differences = compareEstimates(was, fresh)
	}
	var records []string
	if len(differences) == 0 {
		differences, records = o.compareRecords(ctx, r)
	}
	compared := append([]string{"all " + wording.Counted(c.shared, "run")}, records...)
	return o.verdict(r, differences, strings.Join(compared, ", in ")+o.uncompared(records))
}

// uncompared returns the end of a verdict that names the stored records which were not compared.
func (o *Original) uncompared(compared []string) string {
	left := slices.DeleteFunc(slices.Clone(o.records), func(name string) bool { return slices.Contains(compared, name) })
	if len(left) == 0 {
		return ""
	}
	return "; not compared: " + strings.Join(left, ", ")
}

// compareWithoutRuns compares a sweep of which only the summary has been fetched.
func (o *Original) compareWithoutRuns(now *sweep.Summary, r Results) Verdict {
	was, err := o.read(summary.File)
	var size struct{ Runs int }
	if err != nil || json.Unmarshal(was, &size) != nil || size.Runs != now.Runs || now.Partial {
		return o.notCompared("that needs the table of runs, so fetch the results")
	}
	fresh, err := json.Marshal(now)
	if err != nil {
		return o.notCompared(err)
	}
	return o.verdict(r, compareEstimates(was, fresh), "its estimates"+o.uncompared(nil))
}

// compareEstimates compares the figures that two summaries of the same runs both have.
func compareEstimates(was, now []byte) []difference {
	old, fresh := estimatesIn(was), estimatesIn(now)
	old.keepShared(fresh)
	return old.differences(fresh)
}

// estimatesIn returns the figures of a summary. Its texts name files and builds, or may be reworded.
func estimatesIn(text []byte) values {
	var sections map[string]any
	v := values{}
	if decode(text, &sections) != nil {
		return v
	}
	for _, key := range []string{"points", "comparison", "best", "unbeaten", "sensitivity", "fit", "choice", "samples"} {
		if section, exists := sections[key]; exists {
			v.add(key, section)
		}
	}
	maps.DeleteFunc(v, func(path, value string) bool {
		return strings.HasPrefix(value, `"`) || strings.Contains(path, "].warnings[")
	})
	return v
}

func (o *Original) compareTables(ctx context.Context, r Results) (*comparison, error) {
	was, err := newRunReader(o.open(runsFile))
	if err != nil {
		return nil, err
	}
	defer was.close()
	now, err := newRunReader(r.open(ctx, runsFile))
	if err != nil {
		return nil, err
	}
	defer now.close()
	c := newComparison(was.layout, now.layout)
	old, fresh := was.next(), now.next()
	for (old != nil || fresh != nil) && ctx.Err() == nil {
		switch {
		case fresh == nil || (old != nil && old.id.before(fresh.id)):
			c.unshared++
			old = was.next()
		case old == nil || fresh.id.before(old.id):
			c.unshared++
			fresh = now.next()
		default:
			c.add(old, fresh)
			old, fresh = was.next(), now.next()
		}
	}
	return c, cmp.Or(was.err, now.err, ctx.Err())
}

// CompareRow compares one run of a sweep with the stored one.
func (o *Original) CompareRow(row sweep.Row, seed uint64) Verdict {
	switch {
	case !o.isSweep():
		return Verdict{}
	case o.change != "":
		return o.notCompared(o.change)
	}
	was, err := newRunReader(o.open(runsFile))
	if err != nil {
		return o.notCompared(err)
	}
	defer was.close()
	id := runID{row.Point, row.Replication}
	old := was.next()
	for old != nil && old.id != id {
		old = was.next()
	}
	if old == nil {
		return o.notCompared(cmp.Or(was.err, fmt.Errorf("they have no run %v", id)))
	}
	now, fresh := asStored(row, seed, old, was.layout)
	c := newComparison(now, now)
	c.add(old.only(was.layout, now), fresh)
	return o.verdict(Results{}, c.differences(), "run "+id.String())
}

// asStored returns a row as a run of the stored table, and the columns that it has. A row lacks the
// values of its point, and has outputs that a table leaves out or gives a column of another name.
func asStored(row sweep.Row, seed uint64, old *run, stored layout) (layout, *run) {
	fresh := &run{id: old.id, cells: []any{int64(seed), int64(row.Events), row.Digest, nil}}
	now := layout{names: []string{"seed", "events", "digest", errorColumn}}
	claims := map[string][]string{}
	for path := range row.Outputs {
		column := strings.ToLower(resultpath.Column(path))
		claims[column] = append(claims[column], path)
	}
	for _, name := range stored.names[slices.Index(stored.names, errorColumn)+1:] {
		paths := claims[strings.ToLower(name)]
		if len(paths) != 1 || row.Infinite[paths[0]] != 0 {
			continue
		}
		now.names = append(now.names, name)
		fresh.cells = append(fresh.cells, row.Outputs[paths[0]])
	}
	return now, fresh
}
