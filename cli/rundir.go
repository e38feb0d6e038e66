package cli

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"github.com/simnode/simnode/checkpoint"
)

// A run folder (--data) holds what a run needs to go on: the scenario with all that it reads, its settings, its
// checkpoints and, when it has ended, its end. Settings are written last when it is made and removed first when it
// is emptied: a folder without them holds no run.
const (
	settingsFile    = "settings"
	scenarioFile    = "scenario"
	endFile         = "end"
	checkpointsName = "checkpoints"
	resultsName     = "results"
	runLockFile     = "lock"
	unfinishedEnd   = ".tmp"
)

// settingsFormat is the version of the settings.
const settingsFormat = 1

// settings are how a run is done. Those that can change a result are never changed but for its end.
type settings struct {
	Format int `json:"format"`
	// ID tells this run from others: its checkpoints bear it.
	ID string `json:"id"`
	// Name of the scenario as the user gave it.
	Name         string `json:"name"`
	Model        string `json:"model"`
	ModelVersion int    `json:"model_version"`
	// Hash of the scenario with Seed, End and Set, and of the file that holds it.
	Hash   string   `json:"hash"`
	Bundle string   `json:"bundle"`
	Arch   string   `json:"arch"`
	Seed   string   `json:"seed,omitempty"`
	End    string   `json:"end,omitempty"`
	Set    []string `json:"set,omitempty"`
	Record string   `json:"record,omitempty"`
	Pace   string   `json:"pace,omitempty"`
	// Balance is the last --balance that was given.
	Balance string `json:"balance,omitempty"`
	// Out is the folder of the results: absolute, or relative to the run folder.
	Out     string `json:"out"`
	Regions int    `json:"regions,omitempty"`
	Workers int    `json:"workers,omitempty"`
	// Nodes is in how many node processes it began; 0 is none, but this one.
	Nodes int `json:"nodes,omitempty"`
	// Pending names a folder within the run folder in which node processes have left checkpoints; see takeOver.
	Pending string `json:"pending,omitempty"`
	// Saving are the flags of checkpoints.
	Saving savingFlags `json:"saving"`
	// After is the highest number of a checkpoint of this run that was used outside of this folder, in an archive or
	// by nodes: those taken from now on have higher ones.
	After uint64 `json:"after,omitempty"`
	// Dropped are the numbers of checkpoints that a resume from an older one gave up.
	Dropped []dropped `json:"dropped,omitempty"`
}

// dropped is a range of checkpoints, both ends included.
type dropped struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

// isDropped tells whether a checkpoint was given up.
func (s *settings) isDropped(n uint64) bool {
	return slices.ContainsFunc(s.Dropped, func(d dropped) bool { return d.First <= n && n <= d.Last })
}

// runFolderError says that a run folder cannot be used as asked.
type runFolderError struct {
	dir  string
	text string
}

func (e *runFolderError) Error() string { return fmt.Sprintf("run directory %s: %s", e.dir, e.text) }

func folderf(dir, format string, args ...any) error {
	return usageError{&runFolderError{dir, fmt.Sprintf(format, args...)}}
}

// runDir is a run folder.
type runDir struct {
	// dir is the folder as the user gave it.
	dir      string
	settings settings
	// savedOut is where the results of a run that is there are.
	savedOut string
	lock     *flock.Flock
	// disk is the zero value but in tests.
	disk checkpoint.Disk
}

func (d *runDir) path(name string) string { return filepath.Join(d.dir, name) }

// out is the folder of the results.
func (d *runDir) out() string {
	if filepath.IsAbs(d.settings.Out) {
		return d.settings.Out
	}
	return d.path(d.settings.Out)
}

// newRunDir makes a run folder for a new run, or takes one that is empty. With fresh a run that is in it is removed, if ready
// finds nothing else that is in the way.
func newRunDir(dir string, fresh bool, ready func() error) (*runDir, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, usagef("--data: %w: choose a writable directory", err)
	}
	d := &runDir{dir: dir}
	if _, err := d.unfinished(); err != nil { // Somebody else's folder is not locked either: that leaves a file.
		return nil, err
	}
	if err := d.take(); err != nil {
		return nil, err
	}
	if err := d.empty(fresh, ready); err != nil {
		return nil, errors.Join(err, d.release())
	}
	return d, nil
}

// openRunDir opens the folder of a run that exists; with lock it keeps others out.
func openRunDir(dir string, lock bool) (*runDir, error) {
	d := &runDir{dir: dir}
	if _, err := os.Stat(d.path(settingsFile)); errors.Is(err, fs.ErrNotExist) {
		if isArchive(dir) {
			return nil, usagef("%s is an archive: create a run directory from it with checkpoint import", dir)
		}
		return nil, folderf(dir, "it contains no run: specify the directory passed to run --data")
	}
	if lock {
		if err := d.take(); err != nil {
			return nil, err
		}
	}
	if err := d.read(settingsFile, &d.settings); err != nil {
		return nil, errors.Join(err, d.release())
	}
	if f := d.settings.Format; f != settingsFormat {
		return nil, errors.Join(folderf(dir, "it has format %d, but this version of simnode reads format %d: use the version that wrote it", f, settingsFormat), d.release())
	}
	d.savedOut = d.out()
	return d, nil
}

// take locks the folder. The system lets go of the lock however the process ends.
func (d *runDir) take() error {
	lock := flock.New(d.path(runLockFile))
	switch mine, err := lock.TryLock(); {
	case err != nil:
		return usagef("run directory %s cannot be locked: %w", d.dir, err)
	case !mine:
		return folderf(d.dir, "it is in use by another run: wait for it to finish, or stop it with Ctrl-C or SIGTERM")
	}
	d.lock = lock
	return nil
}

func (d *runDir) release() error {
	if d.lock == nil {
		return nil
	}
	return d.lock.Close()
}

// runDirFiles are the names in a run folder, the one that makes it one first.
func runDirFiles() []string {
	return []string{settingsFile, endFile, scenarioFile, checkpointsName}
}

// unfinished returns what processes that were killed have left in the folder. Anything that is not part of a run is an
// error.
func (d *runDir) unfinished() (unfinished []string, err error) {
	entries, err := os.ReadDir(d.dir)
	if err != nil {
		return nil, usagef("--data: %w", err)
	}
	known := append(runDirFiles(), runLockFile, resultsName)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), checkpointsName+".") || strings.HasPrefix(e.Name(), nodesPrefix) { // of a process that was killed
			unfinished = append(unfinished, e.Name())
			continue
		}
		if !slices.Contains(known, strings.TrimSuffix(e.Name(), unfinishedEnd)) {
			return nil, folderf(d.dir, "it contains %s, which is not part of a run: choose a new or empty directory", e.Name())
		}
	}
	return unfinished, nil
}

// empty makes sure that the folder holds no run and nothing else.
func (d *runDir) empty(fresh bool, ready func() error) error {
	unfinished, err := d.unfinished()
	if err != nil {
		return err
	}
	if _, err := os.Stat(d.path(settingsFile)); err == nil && !fresh {
		return d.occupied()
	}
	if err := ready(); err != nil {
		return err
	}
	var all []string // the settings come first
	for _, name := range runDirFiles() {
		all = append(all, name, name+unfinishedEnd)
	}
	for _, name := range append(all, unfinished...) {
		if err := os.RemoveAll(d.path(name)); err != nil {
			return usagef("--data: %w", err)
		}
	}
	return nil
}

// occupied says which run is in the folder, and how to go on.
func (d *runDir) occupied() error {
	what := "a run that cannot be read"
	if err := d.read(settingsFile, &d.settings); err == nil {
		what = fmt.Sprintf("a run of %s (model %s)", d.settings.Name, d.settings.Model)
		if _, err := os.Stat(d.path(endFile)); err == nil {
			what += " that has finished"
		}
	}
	return folderf(d.dir, "it contains %s: continue it with \"resume %s\", start over with --fresh, or choose another directory", what, shown(d.dir))
}

// runID is the id of a run: that of a scenario with the values that were given, and the file that holds it.
func runID(hash, bundle string) string { return hashOf([]byte(hash + " " + bundle)) }

// begin writes what a new run needs, and opens its checkpoints. The settings come last: a run without a store has lost it.
func (d *runDir) begin(s settings, bundle []byte) (*checkpoint.Store, error) {
	s.Format = settingsFormat
	s.Bundle = hashOf(bundle)
	s.ID = runID(s.Hash, s.Bundle)
	d.settings = s
	if err := writeDurably(d.dir, scenarioFile, bundle); err != nil {
		return nil, err
	}
	store, err := d.store(false)
	if err != nil {
		return nil, err
	}
	if err := d.write(settingsFile, &d.settings); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

// bundle reads the scenario.
func (d *runDir) bundle() ([]byte, error) {
	data, err := os.ReadFile(d.path(scenarioFile))
	if err != nil {
		return nil, folderf(d.dir, "the scenario cannot be read: %v", err)
	}
	if hashOf(data) != d.settings.Bundle {
		return nil, folderf(d.dir, "file %s has been modified: restore it from a backup", scenarioFile)
	}
	return data, nil
}

func (d *runDir) storeOptions(readOnly bool) checkpoint.Options {
	return checkpoint.Options{
		Dir: d.path(checkpointsName), Job: d.settings.ID, ReadOnly: readOnly,
		KeepLast: d.settings.Saving.Keep, KeepEvery: d.settings.Saving.KeepEvery, Disk: d.disk,
	}
}

// store opens the checkpoints.
func (d *runDir) store(readOnly bool) (*checkpoint.Store, error) {
	o := d.storeOptions(readOnly)
	if _, err := os.Stat(o.Dir); readOnly && errors.Is(err, fs.ErrNotExist) {
		return nil, folderf(d.dir, "its checkpoints are missing from %s: restore them from a backup, or start over with run --fresh", checkpointsName)
	}
	s, err := checkpoint.Open(o)
	for try := 0; errors.Is(err, checkpoint.ErrInUse) && d.lock != nil && try < storeTries; try++ {
		// No run is in the folder. A process that a killed one has left may be about to end.
		time.Sleep(storePause)
		s, err = checkpoint.Open(o)
	}
	if err != nil {
		return nil, usageError{err} // nothing has run
	}
	return s, nil
}

const (
	storeTries = 50
	storePause = 100 * time.Millisecond
)

func hashOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// sealedLine begins a file of JSON: its kind and the SHA-256 of the rest.
func sealedLine(name string) string { return "simnode run, " + name + ", sha256 " }

// write writes v as a sealed file.
func (d *runDir) write(name string, v any) error {
	data, err := sealFile(name, v)
	if err != nil {
		return err
	}
	return writeDurably(d.dir, name, data)
}

func sealFile(name string, v any) ([]byte, error) {
	body, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		return nil, err
	}
	body = append(body, '\n')
	return append([]byte(sealedLine(name)+hashOf(body)+"\n"), body...), nil
}

// read reads a sealed file.
func (d *runDir) read(name string, v any) error {
	data, err := os.ReadFile(d.path(name))
	if err != nil {
		return usagef("run directory %s: %w", d.dir, err)
	}
	if err := unsealFile(name, data, v); err != nil {
		return folderf(d.dir, "file %s is damaged: %v: restore it from a backup", name, err)
	}
	return nil
}

func unsealFile(name string, data []byte, v any) error {
	line, body, _ := bytes.Cut(data, []byte{'\n'})
	sum, ok := strings.CutPrefix(string(line), sealedLine(name))
	switch {
	case !ok:
		return errors.New("its first line is not a valid header")
	case sum != hashOf(body):
		return errors.New("its content does not match the SHA-256 in its first line")
	}
	return json.Unmarshal(body, v)
}

// writeDurably replaces a file so that a crash leaves the old one or the new one.
func writeDurably(dir, name string, data []byte) error {
	path := filepath.Join(dir, name)
	f, err := os.OpenFile(path+unfinishedEnd, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("writing %s: %w", path, err)
	}
	_, err = f.Write(data)
	if err == nil {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())
	if err == nil {
		err = os.Rename(path+unfinishedEnd, path)
	}
	if err != nil {
		_ = os.Remove(path + unfinishedEnd)
		return fmt.Errorf("writing %s: %w", path, err)
	}
	return syncFolder(dir)
}

// syncFolder makes the names in a folder durable where the system can.
func syncFolder(dir string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// shown is a path as it can be typed.
func shown(path string) string {
	if strings.ContainsAny(path, " \t\n'\"$&;()*?[]<>|\\`") {
		return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
	}
	return path
}
