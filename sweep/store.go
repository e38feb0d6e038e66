package sweep

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/usage"
)

// An output store is a directory or object store that holds the results of a sweep and, below
// ledgerDir, these files:
//
//	RULE.sweep                     the Spec
//	RULE.outline                   what a Watcher needs to follow that sweep; see outline
//	inputs/tables/SHA256           a large table or checkpoint that a Spec names; see Parcel
//	IofN.part                      which sweep part I of N has last worked on
//	RULE-IofN[-BUILD].done         empty; that part has stored all its rows; 0of1 for a crew
//	RULE[-BUILD].results           empty; any results in the store are of that sweep
//	results.of                     the name of the .results mark whose sweep has written the results
//	results.used                   whose rows the results have used, as a turns.Turn; see Prune
//	BUILD.turn                     whose rows that executable has last counted; see turns.Turn
//	ID-BUILD.check                 which other builds that executable has checked; see passedChecks
//	ID-BUILD-IofN-RANDOM.rows      rows of the sweeps with that id, computed by that executable
//	ID.origin                      how the first sweep with that id was written; see origin
//	HASH.kept                      the results from before a correction have been kept; see keeper
//	FAMILY-ID.family               the varied paths; sweeps of one family differ only in their points
//	ID-IofN[-BUILD].memory         the runs that were filling the memory of that part; see suspects
//	ID-POINT-REPLICATION-….checkpoint  a run in progress; see runCheckpoint
//	tables/HASH.table              a table of a run, which rows name; see dataset.Store
//	ID.scattered                   empty; the fixed shares of that sweep are scattered; see Drive.owns
//	crew/                          heartbeats, and the claims of parts that merge; see package claims
//
// Only a user's own model has turns, results.used, and the builds in brackets.
//
// Parts can share a store. Rows of other sweeps are kept, and are reused if those sweeps are run
// again, or by a sweep of their family that has a point with the same values and seeds.
const (
	ledgerDir       = "ledger"
	sealHeader      = "simnode sweep, sha256 "
	resultsSuffix   = ".results"
	usedFile        = "results.used"
	originSuffix    = ".origin"
	familySuffix    = ".family"
	doneSuffix      = ".done"
	keptSuffix      = ".kept"
	checkSuffix     = ".check"
	suspectsSuffix  = ".memory"
	scatteredSuffix = ".scattered"
	// releasedBeats has the heartbeats of the releases up to 1.4.
	releasedBeats = "alive/"
)

// rowsPattern matches the name of a file of rows, with its id, build, I and N.
func rowsPattern() *regexp.Regexp {
	return regexp.MustCompile(`^([0-9a-f]{16})-([0-9a-f]{16})-(\d+)of(\d+)-[a-z0-9]+\.rows$`)
}

// ledgerFormat is the format of specs and markers. To change it, append a migration. Rows in
// another format need another id.
func ledgerFormat() stored.Format[*envelope] { return stored.Format[*envelope]{Oldest: 1} }

type envelope struct {
	Format  int             `json:"format"`
	Content json.RawMessage `json:"content"`
}

// marker is the content of a .part file.
type marker struct {
	Part    Part      `json:"part"`
	Rule    string    `json:"rule"`
	Started time.Time `json:"started"`
	// Builds is turns.Turn.Builds, so the first one has started the part. It is nil for a built-in
	// model, and in the releases up to 1.1.
	Builds []string `json:"builds,omitempty"`
	// Claims is set if the part has claimed its runs, and so has no share of its own.
	Claims bool `json:"claims,omitempty"`
}

type outputStore struct {
	*archive.Archive
	// sizes are those of the files in the ledger when the store was opened.
	sizes map[string]int64
}

// StoreError reports that the directory or object store of a sweep has failed. The same sweep can
// continue once it works again.
type StoreError struct{ Err error }

func (e *StoreError) Error() string { return e.Err.Error() }
func (e *StoreError) Unwrap() error { return e.Err }

// storeError wraps an error of package archive, unless trying again cannot help.
func storeError(err error) error {
	if err == nil || usage.Is(err) || errors.As(err, new(*archive.DamageError)) {
		return err
	}
	return &StoreError{err}
}

// isStoreFailure reports whether the store has failed, as opposed to lacking a file or having a
// damaged one. Such an error says nothing about the file.
func isStoreFailure(err error) bool { return errors.As(err, new(*StoreError)) }

// openOutputStore opens a store and lists its ledger.
func openOutputStore(ctx context.Context, where string) (*outputStore, error) {
	a, err := archive.OpenResults(ctx, where)
	if err != nil {
		return nil, usage.Wrap(err)
	}
	p := &outputStore{Archive: a}
	if p.sizes, err = p.List(ctx, ledgerDir); err != nil {
		return nil, errors.Join(err, a.Close())
	}
	return p, nil
}

// openIfUsed is openOutputStore, but returns nil for a directory without a ledger.
func openIfUsed(ctx context.Context, where string) (*outputStore, error) {
	if archive.IsURL(where) {
		return openOutputStore(ctx, where)
	}
	switch _, err := os.Stat(filepath.Join(where, ledgerDir)); {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		return nil, nil
	case err != nil:
		return nil, &record.DirError{Dir: where, Err: err}
	}
	return openOutputStore(ctx, where)
}

// openForWriting opens a store without listing it, and creates it if it is a directory.
func openForWriting(ctx context.Context, where string) (*outputStore, error) {
	if !archive.IsURL(where) {
		if err := os.MkdirAll(filepath.Join(where, crewDir), 0o777); err != nil {
			return nil, &record.DirError{Dir: where, Err: err}
		}
	}
	a, err := archive.OpenResults(ctx, where)
	return &outputStore{Archive: a}, usage.Wrap(err)
}

func (p *outputStore) List(ctx context.Context, dir string) (map[string]int64, error) {
	sizes, err := p.Archive.List(ctx, dir)
	return sizes, storeError(err)
}

func (p *outputStore) Get(ctx context.Context, key string, w io.Writer) error {
	return storeError(p.Archive.Get(ctx, key, w))
}

func (p *outputStore) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	return storeError(p.Archive.Put(ctx, key, content, size))
}

func (p *outputStore) Delete(ctx context.Context, key string) error {
	return storeError(p.Archive.Delete(ctx, key))
}

func (p *outputStore) write(ctx context.Context, name string, v any) error {
	data, err := sealed(v)
	if err != nil {
		return err
	}
	return p.Put(ctx, ledgerDir+"/"+name, bytes.NewReader(data), int64(len(data)))
}

// writeSpec is write for a value that holds the sweep's Spec, and so a copy of the user's files.
func (e *execution) writeSpec(ctx context.Context, name string, v any, hasFork bool) error {
	if archive.IsURL(e.Out) {
		return e.store.write(ctx, name, v)
	}
	mode, err := e.modeOfSpec()
	if err != nil {
		return err
	}
	data, err := sealed(v)
	if err != nil {
		return err
	}
	// Several parts may write the file at the same moment.
	o := atomicfile.Options{Suffix: "." + rand.Text() + ".tmp", Mode: mode, Sync: (*os.File).Sync}
	if hasFork {
		o.Mode = secret.Private
	}
	dir := filepath.Join(e.Out, ledgerDir)
	if err := atomicfile.WriteBytes(filepath.Join(dir, name), o, data); err != nil {
		return storeError(err)
	}
	return storeError(stored.SyncDir(dir))
}

// narrowSpecs makes the stored Specs no easier to read than the user's files are now.
func (e *execution) narrowSpecs() error {
	if archive.IsURL(e.Out) {
		return nil
	}
	mode, err := e.modeOfSpec()
	if err != nil {
		return err
	}
	for name := range e.store.sizes {
		if !slices.Contains([]string{originSuffix, outlineSuffix, ".sweep"}, filepath.Ext(name)) {
			continue
		}
		path := filepath.Join(e.Out, ledgerDir, name)
		if info, err := os.Stat(path); err == nil && info.Mode()&^mode != 0 {
			_ = os.Chmod(path, info.Mode()&mode) // The file of another user is that user's to protect.
		}
	}
	return nil
}

func (e *execution) modeOfSpec() (fs.FileMode, error) {
	copies, err := scenario.BundleAsRun(e.Spec.Bundle, scenario.Options{})
	if err != nil {
		return 0, err
	}
	modes := copies.Modes(e.Out)
	return modes.Scenario & modes.Inputs, nil
}

// sealed returns the content of a file of the ledger.
func sealed(v any) ([]byte, error) {
	data, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	return stored.Seal(sealHeader, envelope{ledgerFormat().Version(), data})
}

func (p *outputStore) read(ctx context.Context, name string, v any) error {
	var data bytes.Buffer
	var e envelope
	key := ledgerDir + "/" + name
	if err := p.Get(ctx, key, &data); err != nil {
		return err
	}
	if err := stored.Unseal(sealHeader, data.Bytes(), &e); err != nil {
		return usage.Errorf("%s in %s is damaged: %w; run that part again, which repeats no finished run", key, p, err)
	}
	if err := ledgerFormat().Upgrade(fmt.Sprintf("%s in %s", key, p), e.Format, &e); err != nil {
		return usage.Wrap(err)
	}
	return json.Unmarshal(e.Content, v)
}

func markerName(part Part) string { return fmt.Sprintf("%dof%d.part", part.Index, part.Of) }

// finishers returns the builds with which each part of a sweep had finished when the store was
// opened. A mark without a build gives "".
func (p *outputStore) finishers(rule string) map[Part][]string {
	builds := map[Part][]string{}
	for _, stem := range p.stems(doneSuffix) {
		rest, ours := strings.CutPrefix(stem, rule+"-")
		share, build, _ := strings.Cut(rest, "-")
		var part Part
		if _, err := fmt.Sscanf(share, "%dof%d", &part.Index, &part.Of); ours && err == nil {
			builds[part] = append(builds[part], build)
		}
	}
	return builds
}

// finish records that a part has finished. It does not replace an existing .done file, because a
// concurrent listing could then miss the file.
func (p *outputStore) finish(ctx context.Context, s *Sweep, part Part) error {
	name := fmt.Sprintf("%s-%dof%d%s%s", s.rule, part.Index, part.Of, s.buildSuffix(), doneSuffix)
	if _, done := p.sizes[name]; done {
		return nil
	}
	return p.Put(ctx, ledgerDir+"/"+name, bytes.NewReader(nil), 0)
}

// clear removes the ledgers of all sweeps.
func (p *outputStore) clear(ctx context.Context) error {
	suffixes := []string{".rows", ".sweep", ".part", doneSuffix, resultsSuffix, familySuffix, originSuffix,
		turns.Suffix, keptSuffix, checkSuffix, suspectsSuffix, scatteredSuffix, dataset.Suffix,
		checkpointSuffix, unfinishedSuffix, outlineSuffix}
	var names []string
	for name := range p.sizes {
		isInFolder := isOfCrew(name) || strings.HasPrefix(name, parcelDir+"/") || strings.HasPrefix(name, releasedBeats)
		if name == usedFile || name == writtenFile || isInFolder || slices.Contains(suffixes, filepath.Ext(name)) {
			names = append(names, name)
		}
	}
	if err := p.remove(ctx, names); err != nil {
		return err
	}
	p.sizes = nil
	return nil
}

// rowFiles lists the files that may have rows for a part of a sweep.
func (p *outputStore) rowFiles(id string, part Part) (names []string) {
	rowsName := rowsPattern()
	for name := range p.sizes {
		if m := rowsName.FindStringSubmatch(name); m != nil && m[1] == id && (m[4] != strconv.Itoa(part.Of) || m[3] == strconv.Itoa(part.Index)) {
			names = append(names, name)
		}
	}
	return names
}

// download copies files of rows to a local ledger, except those whose local copy is at least as long.
func (p *outputStore) download(ctx context.Context, names []string, dir string) error {
	return inParallel(ctx, len(names), func(ctx context.Context, i int) error {
		path := filepath.Join(dir, names[i])
		if info, err := os.Stat(path); err == nil && info.Size() >= p.sizes[names[i]] {
			return nil
		}
		f, err := os.Create(path)
		if err != nil {
			return err
		}
		return errors.Join(p.Get(ctx, ledgerDir+"/"+names[i], f), f.Close())
	})
}

// remove deletes files of the ledger, in any order.
func (p *outputStore) remove(ctx context.Context, names []string) error {
	return inParallel(ctx, len(names), func(ctx context.Context, i int) error {
		return p.Delete(ctx, ledgerDir+"/"+names[i])
	})
}

// inParallel makes the requests 0 to n-1 to a store, several at once, until one fails.
func inParallel(ctx context.Context, n int, request func(ctx context.Context, i int) error) error {
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(parallelCopies)
	for i := range n {
		if inner.Err() != nil {
			return cmp.Or(group.Wait(), ctx.Err())
		}
		group.Go(func() error { return request(inner, i) })
	}
	return group.Wait()
}

// putFile copies a local file to the store.
func (p *outputStore) putFile(ctx context.Context, key, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	return p.Put(ctx, key, f, size)
}
