package sweep

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/resultstore"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep/internal/claims"
)

// shared reports whether other processes may work on the sweep in Out, now or after the results
// are complete: the execution is a part.
func (e *execution) shared() bool { return e.Part.Of > 0 }

// checkObjects is checkOutput for an object store. It must precede every change of the store.
func (e *execution) checkObjects(ctx context.Context) error {
	// A part relies on the part that has claimed Out, since the check reads all earlier results.
	if _, claimed := e.resultsMark(e.store.sizes); e.dir == e.Out || (claimed && e.Part.Of > 0) {
		return nil
	}
	_, err := resultstore.Check(ctx, e.store.Archive, e.Out, append(e.Files(), asrun.Scenario, asrun.Inputs))
	return storeError(err)
}

// claim prepares Out for this sweep before its first run. It writes the scenario, unless Out has
// results: those keep their own until new ones take their place.
func (e *execution) claim(ctx context.Context) error {
	names, err := e.store.List(ctx, ledgerDir)
	if err != nil {
		return err
	}
	mark, claimed := e.resultsMark(names)
	// Another part has claimed Out, and may have merged since.
	if claimed && e.Part.Of > 0 {
		return nil
	}
	earlier, err := e.earlierResults(ctx)
	if err == nil && earlier.Extent == written.NoSummary {
		err = e.putScenario(ctx)
	}
	if err != nil || claimed {
		return err
	}
	for name := range names {
		if suffix := filepath.Ext(name); suffix != resultsSuffix && suffix != claims.EndedSuffix {
			continue
		}
		if err := e.store.Delete(ctx, ledgerDir+"/"+name); err != nil {
			return err
		}
	}
	return e.store.Put(ctx, ledgerDir+"/"+mark, bytes.NewReader(nil), 0)
}

// earlierResults returns the results that Out has, and makes sure that its files are protected.
func (e *execution) earlierResults(ctx context.Context) (written.Results, error) {
	if e.dir != e.Out {
		results, err := resultstore.Read(ctx, e.store.Archive)
		return results, storeError(err)
	}
	if err := written.Guard(e.dir); err != nil {
		return written.Results{}, err
	}
	return written.ResultsIn(e.dir)
}

// resultsMark returns the name of this sweep's and program's .results file, and whether it is among
// names.
func (s *Sweep) resultsMark(names map[string]int64) (mark string, exists bool) {
	if s.isOwnModel() {
		mark = "-" + version.SharedBuild()
	}
	mark = s.rule + mark + resultsSuffix
	_, exists = names[mark]
	return mark, exists
}

// putScenario stores the scenario's files. It writes them to a temporary directory first, since
// several parts may replace them at the same moment.
func (e *execution) putScenario(ctx context.Context) error {
	if err := written.KeepInputs(e.dir, nil); err != nil { // They belong with the earlier scenario.
		return err
	}
	dir, err := os.MkdirTemp(e.dir, ".scenario-")
	if err != nil {
		return &record.DirError{Dir: e.dir, Err: err}
	}
	defer os.RemoveAll(dir)
	if err := e.writeScenario(dir, nil); err != nil {
		return err
	}
	names, err := e.scenarioFiles(ctx, dir)
	if err == nil && !slices.Contains(names, asrun.Inputs) {
		err = e.store.Delete(ctx, asrun.Inputs)
	}
	for _, name := range names {
		if err == nil && e.dir == e.Out {
			err = written.Move(dir, e.dir, name)
		} else if err == nil {
			err = putResult(ctx, e.store.Archive, dir, name)
		}
	}
	return cmp.Or(err, stored.SyncDir(e.dir))
}

// scenarioFiles prepares the files that writeScenario has put in dir for Out, and returns their names.
func (e *execution) scenarioFiles(ctx context.Context, dir string) ([]string, error) {
	names := asrun.Names(dir)
	if !slices.Contains(names, asrun.Inputs) {
		return names, nil
	}
	return names, e.leaveOutShared(ctx, filepath.Join(dir, asrun.Inputs))
}

// leaveOutShared takes the tables that a store on Kubernetes already has out of a file of inputs.
func (e *execution) leaveOutShared(ctx context.Context, inputs string) error {
	f, err := os.OpenFile(inputs, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(tablestore.LeaveOutShared(ctx, e.Out, f), f.Sync(), f.Close())
}

// writeFinalResults writes the results of a drive. ended is the error that the drive returned, if
// any.
func (e *execution) writeFinalResults(ctx context.Context, d *Drive, ended error) (*Summary, error) {
	early := ctx.Err() != nil || errors.As(ended, new(*Failure))
	// Partial results must not replace the results that another part has merged.
	if ended != nil && (!early || e.shared()) {
		return nil, ended
	}
	if !e.shared() {
		ctx = context.WithoutCancel(ctx)
	}
	s, err := e.writeResults(ctx, d)
	switch {
	case ended == nil:
		return s, err
	case err != nil:
		e.Notify(fmt.Sprintf("the results so far cannot be written: %v", err))
	case s != nil && len(d.uncheckedRuns()) > 0:
		e.Notify("the results so far are not checked for values that a package variable carries from run " +
			"to run: the same command checks them when it completes the sweep")
	}
	return s, ended
}

// writeResults writes the result files, unless there are no runs. They are made apart from the
// earlier results, and from those of other parts that merge at the same moment.
func (e *execution) writeResults(ctx context.Context, d *Drive) (*Summary, error) {
	if err := d.recordUnfinished(ctx); err != nil || d.runs == 0 {
		return nil, err
	}
	if err := e.old.keep(ctx); err != nil {
		return nil, err
	}
	dir, err := e.newScratch()
	if err != nil {
		return nil, &record.DirError{Dir: e.dir, Err: err}
	}
	defer os.RemoveAll(dir)
	s, err := d.write(ctx, dir)
	if err != nil {
		return nil, err
	}
	scenario, err := e.scenarioFiles(ctx, dir)
	if err != nil {
		return nil, err
	}
	var place string
	if e.dir == e.Out {
		place, err = e.deliver(ctx, d, dir)
		dir = place
	} else {
		place, err = e.upload(ctx, d, dir, append(scenario, s.Files()...))
	}
	if err != nil {
		return nil, err
	}
	if place != e.Out {
		s.KeptIn = place
		e.Notify(fmt.Sprintf("%s keeps its earlier results; those of this sweep are in %s",
			e.shownOut(), archive.Shown(place)))
	} else if err := e.noteUsed(ctx); err != nil {
		return nil, err
	}
	if e.JSON == nil {
		return s, nil
	}
	return s, copyFile(e.JSON, filepath.Join(dir, summary.File))
}

// newScratch returns an empty directory on the disk of the results.
func (e *execution) newScratch() (string, error) {
	if e.shared() {
		return os.MkdirTemp(e.ledger.dir, "merge-")
	}
	return written.Scratch(e.dir) // The next sweep removes what a kill has left there.
}

// deliver completes the results in dir, moves them to the directory Out, and returns their place.
func (e *execution) deliver(ctx context.Context, d *Drive, dir string) (string, error) {
	if err := e.exportTables(ctx, d, dir); err != nil {
		return "", err
	}
	place, err := written.Deliver(dir, e.Out)
	return place, cmp.Or(err, stored.SyncDir(e.Out))
}

// upload is deliver for an object store. The last of the names is the summary.
func (e *execution) upload(ctx context.Context, d *Drive, dir string, names []string) (string, error) {
	results, err := written.ResultsIn(dir)
	if err != nil {
		return "", err
	}
	to, err := resultstore.Open(ctx, e.Out, results.Extent, names)
	if err != nil {
		return "", storeError(err)
	}
	defer to.Close()
	folder := ""
	if to.Where != e.Out {
		folder = written.Aside + "/"
	}
	tables, err := e.tables.publishObjects(ctx, d, folder)
	if err != nil {
		return "", err
	}
	for _, name := range names {
		if name == summary.File {
			if err := to.RemoveEarlier(ctx, tables); err != nil {
				return "", storeError(err)
			}
		}
		if err := putResult(ctx, to.Archive, dir, name); err != nil {
			return "", err
		}
	}
	return to.Where, nil
}

// putResult copies a file of results from a directory to an object store.
func putResult(ctx context.Context, to *archive.Archive, dir, name string) error {
	file, err := os.Open(filepath.Join(dir, name))
	if err != nil {
		return err
	}
	defer file.Close()
	return storeError(resultstore.Put(ctx, to, name, file))
}

// noteUsed records which sweep and whose rows are behind the results in Out.
func (e *execution) noteUsed(ctx context.Context) error {
	mark, _ := e.resultsMark(nil)
	if err := e.store.write(ctx, writtenFile, mark); err != nil {
		return err
	}
	if e.counted != nil {
		return e.store.write(ctx, usedFile, e.counted.Turn)
	}
	if _, exists := e.store.sizes[usedFile]; !exists {
		return nil
	}
	return e.store.Delete(ctx, ledgerDir+"/"+usedFile)
}

func copyFile(to io.Writer, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(to, f)
	return err
}
