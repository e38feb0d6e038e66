package sweep

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/internal/run/tablestore"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/summary"
)

// shared reports whether other processes may work on the sweep in Out, now or after the results
// are complete: the execution is a part, or the merge that follows one.
func (e *execution) shared() bool { return e.Part.Of > 0 || e.Merge }

// claim prepares Out for this sweep before its first run: it removes existing results and writes
// the scenario. However the sweep ends, older results cannot then be mistaken for its own.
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
	if err := asrun.Check(e.dir); err != nil {
		return err
	}
	if !claimed || !e.shared() {
		if err := e.removeResults(ctx, names, mark); err != nil {
			return err
		}
	}
	if err := e.putScenario(ctx); err != nil || claimed {
		return err
	}
	return e.store.Put(ctx, ledgerDir+"/"+mark, bytes.NewReader(nil), 0)
}

// resultsMark returns the name of this sweep's and program's .results file, and whether it is among
// names.
func (e *execution) resultsMark(names map[string]int64) (mark string, exists bool) {
	if e.isOwnModel() {
		mark = "-" + version.SharedBuild()
	}
	mark = e.rule + mark + resultsSuffix
	_, exists = names[mark]
	return mark, exists
}

// removeResults removes the result files, and the .results files other than mark among names, the
// files of the ledger.
func (e *execution) removeResults(ctx context.Context, names map[string]int64, mark string) error {
	// A summary lists its files. Without one at hand, an earlier sweep may have left any. Otherwise
	// a file with such a name is the user's.
	keys := e.Files()
	isMark := func(name string) bool { return filepath.Ext(name) == resultsSuffix }
	swept := slices.ContainsFunc(slices.Collect(maps.Keys(names)), isMark)
	if e.dir != e.Out || (swept && !saved.HasResults(e.dir)) {
		keys = append(e.leftOver(), keys...)
	}
	if err := saved.RemoveResults(e.dir); err != nil { // they may be of a single run
		return err
	}
	for name := range names {
		if isMark(name) && name != mark {
			keys = append(keys, ledgerDir+"/"+name)
		}
	}
	if _, exists := names[usedFile]; exists { // it goes last
		keys = slices.Insert(keys, 0, ledgerDir+"/"+usedFile)
	}
	for _, key := range slices.Backward(keys) {
		if err := e.store.Delete(ctx, key); err != nil {
			return err
		}
	}
	if e.dir != e.Out {
		return removeDataSets(ctx, e.store.Archive, nil)
	}
	return nil
}

// leftOver lists the results that only other sweeps write, apart from names that are inputs here.
func (e *execution) leftOver() []string {
	return slices.DeleteFunc(possibleFiles(), func(name string) bool {
		return slices.Contains(e.Files(), name) || e.checkFiles(e.Out, true, []string{name}) != nil
	})
}

// putScenario stores the scenario's files. It writes them to a temporary directory first, since
// several parts may replace them at the same moment.
func (e *execution) putScenario(ctx context.Context) error {
	dir, err := os.MkdirTemp(e.dir, ".scenario-")
	if err != nil {
		return &record.DirError{Dir: e.dir, Err: err}
	}
	defer os.RemoveAll(dir)
	names, err := e.writeScenario(dir)
	if err == nil && !slices.Contains(names, asrun.Inputs) {
		err = e.store.Delete(ctx, asrun.Inputs)
	} else if err == nil {
		err = e.leaveOutShared(ctx, filepath.Join(dir, asrun.Inputs))
	}
	if err != nil {
		return err
	}
	return e.publish(ctx, dir, names)
}

// leaveOutShared takes the tables that a store on Kubernetes already has out of a file of inputs.
func (e *execution) leaveOutShared(ctx context.Context, inputs string) error {
	f, err := os.OpenFile(inputs, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(tablestore.LeaveOutShared(ctx, e.Out, f), f.Sync(), f.Close())
}

// publish moves files from a temporary directory to Out, each atomically.
func (e *execution) publish(ctx context.Context, dir string, names []string) (err error) {
	for _, name := range names {
		if e.dir == e.Out {
			err = os.Rename(filepath.Join(dir, name), filepath.Join(e.dir, name))
		} else {
			err = e.store.putFile(ctx, name, filepath.Join(dir, name))
		}
		if err != nil {
			return err
		}
	}
	return stored.SyncDir(e.dir)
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
	}
	return s, ended
}

// writeResults writes the result files, unless there are no runs.
func (e *execution) writeResults(ctx context.Context, d *Drive) (*Summary, error) {
	if err := d.recordUnfinished(ctx); err != nil || d.runs == 0 {
		return nil, err
	}
	if e.counted != nil {
		if err := e.store.write(ctx, usedFile, e.counted.Turn); err != nil {
			return nil, err
		}
	}
	if err := e.publishTables(ctx, d); err != nil {
		return nil, err
	}
	dir := e.dir
	// Several parts may merge at once, and tables have fixed names while they are written.
	if e.shared() && e.dir == e.Out {
		var err error
		if dir, err = os.MkdirTemp(e.ledger.dir, "merge-"); err != nil {
			return nil, &record.DirError{Dir: e.dir, Err: err}
		}
		defer os.RemoveAll(dir)
	}
	s, err := d.write(ctx, dir)
	if err == nil && dir != e.Out {
		err = e.publish(ctx, dir, s.Files())
	}
	if err == nil && e.JSON != nil {
		err = copyFile(e.JSON, filepath.Join(e.dir, summary.File))
	}
	if err != nil {
		return nil, err
	}
	return s, nil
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
