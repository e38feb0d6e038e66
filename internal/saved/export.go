package saved

import (
	"archive/zip"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// An exported run is a ZIP file with the settings, the scenario and its large tables, one
// checkpoint and the recorded files.
const (
	checkpointEntry = "checkpoint"
	recordingEntry  = "recording/"
	tableEntry      = "tables/"
	maxSettings     = 16 << 20
)

// Export writes a checkpoint, with the run's settings, bundle and recorded files, to a new file.
// The file appears under its name only when it is complete.
func (d *Dir) Export(m *checkpoint.Manifest, file string) error {
	switch _, err := os.Lstat(file); {
	case d.Finished():
		return d.nothingToExport()
	case d.Settings.isAbandoned(m.Number):
		return d.Errorf("checkpoint %d was abandoned when the run resumed from an older one: its recording is gone", m.Number)
	case !errors.Is(err, fs.ErrNotExist):
		return usage.Errorf("%s already exists: choose another name", file)
	}
	o := atomicfile.Options{Suffix: stored.TempSuffix, Mode: secret.Private, Sync: (*os.File).Sync}
	out, err := atomicfile.Create(file, o)
	if err != nil {
		return usage.Wrap(err)
	}
	defer out.Discard()
	if err := d.writeExport(m, zip.NewWriter(out)); err != nil {
		if d.Finished() { // The run has ended meanwhile, and put its recorded files away.
			return d.nothingToExport()
		}
		return err
	}
	if err := out.Commit(); err != nil {
		return err
	}
	return stored.SyncDir(filepath.Dir(file))
}

func (d *Dir) nothingToExport() error {
	return d.Errorf("the run has finished, so there is nothing to resume: to continue it elsewhere with a later --end, " +
		"copy this directory and its output directory")
}

func (d *Dir) writeExport(m *checkpoint.Manifest, z *zip.Writer) error {
	settings, unsealed := stored.Seal(header(settingsFile), d.Settings.portable())
	bundle, unread := d.Bundle()
	r, err := recordingOf(d.store, m)
	err = cmp.Or(unsealed, unread, err)
	add := func(name string, method uint16, write func(io.Writer) error) {
		var w io.Writer
		if err == nil {
			w, err = z.CreateHeader(&zip.FileHeader{Name: name, Method: method})
		}
		if err == nil {
			err = write(w)
		}
	}
	add(settingsFile, zip.Store, func(w io.Writer) error { _, err := w.Write(settings); return err })
	add(scenarioFile, zip.Store, func(w io.Writer) error { _, err := w.Write(bundle); return err })
	for _, t := range distinct(scenario.LargeTables(bundle)) {
		add(tableEntry+t.SHA256, zip.Deflate, func(w io.Writer) error { return t.Copy(w, d.Tables()) })
	}
	add(checkpointEntry, zip.Store, func(w io.Writer) error { return d.store.Export(m.Number, w) })
	for _, f := range r.Files {
		add(recordingEntry+f.Name, zip.Deflate, func(w io.Writer) error { return readRecorded(d.RecordingDir(), f, w) })
	}
	return cmp.Or(err, z.Close())
}

// Import creates a run directory from an exported file. A failed import leaves nothing behind.
func Import(file, path string) (*checkpoint.Manifest, error) {
	return importAs(runFormat(), file, path)
}

func importAs(f format, file, path string) (*checkpoint.Manifest, error) {
	z, err := zip.OpenReader(file)
	if err != nil {
		if _, e := os.Stat(file); e != nil {
			return nil, usage.Wrap(e)
		}
		return nil, usage.Errorf("%s is not an exported checkpoint, or is truncated: %w", file, err)
	}
	defer z.Close()
	entries, err := stray.ReadDirWithout(path)
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case err != nil && !missing:
		return nil, usage.Wrap(err)
	case len(entries) > 0:
		return nil, usage.Errorf("directory %s is not empty: import the checkpoint into a new directory", path)
	}
	d, run := &Dir{Path: path}, &oldRun{export: z}
	var m *checkpoint.Manifest
	if err = d.importScenario(f, run); err == nil {
		m, err = d.importCheckpoint(run.export)
	}
	if err = cmp.Or(err, d.Close()); err == nil {
		err = d.SaveSettings()
	}
	if err != nil {
		return nil, errors.Join(usage.Errorf("%s cannot be imported: %w", file, err), d.discard(missing, false))
	}
	return m, nil
}

func (d *Dir) importScenario(f format, run *oldRun) error {
	sealed, err := readEntry(run.export, settingsFile, maxSettings)
	if err != nil {
		return err
	}
	var data json.RawMessage
	if err := stored.Unseal(header(settingsFile), sealed, &data); err != nil {
		return fmt.Errorf("its %s are damaged: %w", settingsFile, err)
	}
	settings, err := run.upgrade(f, "it", data)
	if err != nil {
		return err
	}
	d.Settings = settings.portable()
	bundle, err := readEntry(run.export, scenarioFile, scenario.MaxPacked)
	if err != nil {
		return err
	}
	if stored.Hash(bundle) != settings.Bundle {
		return errors.New("its scenario does not match its settings")
	}
	if err := os.MkdirAll(d.Path, 0o777); err != nil {
		return err
	}
	if err := d.writeTables(bundle, run.importTable); err != nil {
		return err
	}
	return stored.WriteFile(d.file(scenarioFile), bundle)
}

func (r *oldRun) importTable(t scenario.LargeTable, w io.Writer) error {
	in, err := r.export.Open(tableEntry + t.SHA256)
	if err != nil {
		return fmt.Errorf("the table %q is missing", t.Name)
	}
	defer in.Close()
	sum := sha256.New()
	if _, err = io.Copy(io.MultiWriter(w, sum), io.LimitReader(in, t.Bytes)); err == nil && hex.EncodeToString(sum.Sum(nil)) != t.SHA256 {
		err = fmt.Errorf("its table %q does not match its scenario", t.Name)
	}
	return err
}

func (d *Dir) importCheckpoint(export fs.FS) (*checkpoint.Manifest, error) {
	in, err := export.Open(checkpointEntry)
	if err != nil {
		return nil, fmt.Errorf("it has no %s", checkpointEntry)
	}
	defer in.Close()
	m, err := checkpoint.Import(in, d.storeOptions(false))
	if err != nil {
		return nil, err
	}
	if err := d.OpenStore(true); err != nil {
		return nil, err
	}
	return m, d.createRecorded(func(f record.FileState, w io.Writer) error {
		in, err := export.Open(recordingEntry + f.Name)
		if err != nil {
			return fmt.Errorf("the recorded file %s is missing", f.Name)
		}
		defer in.Close()
		_, err = io.Copy(w, io.LimitReader(in, f.Length))
		return err
	})
}

func readEntry(export fs.FS, name string, limit int64) ([]byte, error) {
	in, err := export.Open(name)
	if err != nil {
		return nil, fmt.Errorf("it has no %s", name)
	}
	defer in.Close()
	data, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err == nil && int64(len(data)) > limit {
		err = fmt.Errorf("its %s has more than %d bytes", name, limit)
	}
	return data, err
}
