package sweep

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// WriteResults writes the results of the stored runs to the directory out, and returns their brief
// summary. They are partial unless the sweep has all its runs. If out is "", it keeps no file.
// notify gets messages for the user.
func (w *Watcher) WriteResults(ctx context.Context, out string, notify func(string)) (*Summary, error) {
	d, err := w.driveForResults(ctx, out == "")
	if err != nil {
		return nil, err
	}
	temporary, err := os.MkdirTemp("", "simnode-results-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary)
	var s *Summary
	if out == "" {
		s, err = d.write(ctx, temporary)
	} else {
		s, err = w.deliver(ctx, d, out, dataset.Store(temporary))
	}
	if err != nil {
		return nil, err
	}
	if len(d.uncheckedRuns()) > 0 {
		notify("these results are not checked for values that a package variable carries from run to run: " +
			"the sweep checks that at its end")
	}
	if s.KeptIn != "" {
		notify(out + " keeps its earlier results, which are complete; the partial ones are in " + s.KeptIn)
	}
	return s, nil
}

// driveForResults returns a drive that has counted the stored rows. Its summary is brief unless
// that is all that is kept.
func (w *Watcher) driveForResults(ctx context.Context, isWhole bool) (*Drive, error) {
	if !w.fetchesTables && w.watched != nil && w.lacksModel != nil {
		w.watched = nil
	}
	w.fetchesTables = true
	if err := w.refresh(ctx); err != nil {
		return nil, err
	}
	if w.lacksModel != nil {
		return nil, usage.Errorf("%s: cannot write the results, since %s; status works without that, and "+
			"the sweep writes its results so far when it is stopped", w.store, w.whyNoModel())
	}
	if err := w.checkParameters(); err != nil {
		return nil, err
	}
	d := w.newDrive()
	d.Brief = !isWhole
	if w.isOwnModel {
		d.Requester = new(spotcheck.ThisBuild())
	}
	err := w.replay(ctx, d, func(int, *tally) error { return nil })
	if err == nil {
		err = cmp.Or(d.recordUnfinished(ctx), w.recallChecks(ctx, d))
	}
	if err == nil && d.runs == 0 {
		err = usage.Errorf("%s has no finished run that counts: %s status says more", w.store, w.sweep.Program)
	}
	return d, err
}

// checkParameters refuses results that might show other parameters than their runs had. A Watcher
// computes no run, so it relies on the spot check of the build that has started last.
func (w *Watcher) checkParameters() error {
	builds := buildsOf(w.store.rowFiles(w.sweep.id, Part{}))
	if !slices.ContainsFunc(builds, func(build string) bool { return build != version.Build() }) {
		return nil
	}
	_, isChecked := w.store.sizes[w.sweep.id+"-"+w.starter+checkSuffix]
	changes := w.changed
	switch {
	case isChecked && w.starter == version.Build():
		return nil
	case len(changes) == 0 && !isChecked:
		changes = w.changedForStarter
	}
	if len(changes) == 0 {
		return nil
	}
	return usage.Errorf("%s: cannot write the results, since runs there had other parameters than this program "+
		"would show (%s): use the program that computed them, or first complete the sweep with --resume or "+
		"sweep merge, which make a spot check", w.store, strings.Join(changes, "; "))
}

// recallChecks tells a drive what the spot checks of the sweep have found.
func (w *Watcher) recallChecks(ctx context.Context, d *Drive) error {
	for _, stem := range w.store.stems(checkSuffix) {
		var passed passedChecks
		if !strings.HasPrefix(stem, w.sweep.id) {
			continue
		}
		if err := w.store.read(ctx, stem+checkSuffix, &passed); isStoreFailure(err) {
			return err
		}
		d.differs = d.differs || passed.Differs
		for _, name := range passed.Networks {
			d.addNetwork(name)
		}
	}
	return nil
}

// deliver writes the results of a drive to a directory. tables is an empty place for the tables of
// its runs, which are copied: a link would change the ledger's files along with those in out.
func (w *Watcher) deliver(ctx context.Context, d *Drive, out string, tables dataset.Store) (*Summary, error) {
	if archive.IsURL(out) {
		return nil, usage.Errorf("--out %s: expected a directory on this machine", archive.Shown(out))
	}
	if _, err := os.Stat(filepath.Join(out, ledgerDir)); err == nil {
		return nil, usage.Errorf("--out %s has the ledger of a sweep, whose files stay as they are: choose another directory", out)
	}
	if err := d.Sweep.checkOutput(out, true); err != nil {
		return nil, err
	}
	held, err := saved.LockOutput(out)
	if err != nil {
		return nil, err
	}
	defer held.Close()
	if err := written.Guard(out); err != nil {
		return nil, err
	}
	dir, err := written.Scratch(out)
	if err != nil {
		return nil, &record.DirError{Dir: out, Err: err}
	}
	defer os.RemoveAll(dir)
	s, err := d.write(ctx, dir)
	if err == nil && len(d.Sweep.KeepTables) > 0 {
		err = d.eachTable(ctx, func(key string, f TableFile) error {
			if err := w.store.downloadTable(ctx, f, tables); err != nil {
				return err
			}
			defer os.Remove(tables.Path(f))
			return tables.Export(f, dir, key)
		})
	}
	if err != nil {
		return nil, err
	}
	place, err := written.Deliver(dir, out)
	if place != out {
		s.KeptIn = place
	}
	return s, cmp.Or(err, stored.SyncDir(out))
}

// WriteUsage writes a CSV file with the RunUsage of each run that Status counts.
func (w *Watcher) WriteUsage(ctx context.Context, file string) (err error) {
	if err := w.refresh(ctx); err != nil {
		return err
	}
	d := w.newDrive()
	if err := w.replay(ctx, d, func(int, *tally) error { return nil }); err != nil {
		return err
	}
	claim, err := written.ClaimFile(file)
	if err != nil {
		return err
	}
	defer claim.Done()
	columns := columnsLike(0, "point", "replication")
	columns = append(columns, columnsLike("", "host")...)
	columns = append(columns, columnsLike(0.0, "wall_s", "processor_s")...)
	columns = append(columns, columnsLike(0, "worker_peak_bytes", "worker_runs")...)
	table, err := record.NewTable(filepath.Dir(file), filepath.Base(file), columns)
	if err != nil {
		return err
	}
	for point := 0; point < len(d.counts) && err == nil; point++ {
		err = d.eachRow(ctx, point, cmp.Or(int(d.counts[point]), w.sweep.Most), func(r Row) error {
			u := r.Usage
			return table.Write([]any{r.Point, r.Replication, u.Host, secondsCell(u.Wall), secondsCell(u.Processor),
				countCell(int(u.PeakMemory)), countCell(u.WorkerRuns)})
		})
	}
	return table.Close(err)
}

// secondsCell and countCell leave an unknown value empty.
func secondsCell(t time.Duration) any {
	if t == 0 {
		return nil
	}
	return float64(t.Microseconds()) / 1e6
}

func countCell(n int) any {
	if n == 0 {
		return nil
	}
	return n
}
