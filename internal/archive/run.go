package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/base/stored"
)

const (
	runObject    = "run"
	bundleObject = "scenario"
	// maxSealed and maxBundle are the maximum sizes in bytes of a JSON object and of the bundle.
	maxSealed = 64 << 20
	maxBundle = 1 << 30
)

// Run identifies the run that an archive belongs to.
type Run struct {
	Format int `json:"format"`
	// ID identifies the run. An archive refuses any other run.
	ID string `json:"id"`
	// Settings are opaque to this package.
	Settings json.RawMessage `json:"settings,omitempty"`
	// Bundle is the SHA-256 of the bundle, in hex.
	Bundle string `json:"bundle"`
}

// Begin initializes an empty location as the archive of a run, and stores its bundle. If the
// location already holds the same run, Begin only updates the settings. Another run's archive is
// refused with an *OtherRunError, and a store is checked with CheckWrites. run.Format and
// run.Bundle may be left empty.
func (a *Archive) Begin(ctx context.Context, run Run, bundle []byte) error {
	if run.ID == "" {
		return errors.New("an archive needs the ID of the run")
	}
	hash, version := stored.Hash(bundle), a.format.Version()
	run.Format = cmp.Or(run.Format, version)
	run.Bundle = cmp.Or(run.Bundle, hash)
	if run.Format != version {
		return fmt.Errorf("archive %s: the run has format %d, but this program writes %d", a.where, run.Format, version)
	}
	if run.Bundle != hash {
		return fmt.Errorf("archive %s: the packed scenario is not the one that the run names", a.where)
	}
	data, err := seal(runObject, run)
	if err != nil {
		return a.failed("write", runObject, err)
	}
	have, err := a.Run(ctx)
	switch {
	case errors.Is(err, ErrNone):
		if err := a.checkNoCheckpoints(ctx); err != nil {
			return err
		}
	case err != nil:
		return err
	case have.ID != run.ID || have.Bundle != run.Bundle:
		return &OtherRunError{a.where, have.ID, run.ID}
	}
	if err := a.CheckWrites(ctx); err != nil {
		return err
	}
	if err := a.putBundle(ctx, hash, bundle); err != nil {
		return err
	}
	if have != nil {
		was, err := seal(runObject, have)
		if err != nil || bytes.Equal(was, data) {
			return err
		}
	}
	_, err = a.put(ctx, runObject, int64(len(data)), true, writeBytes(data))
	return err
}

// CheckWrites checks that the store refuses to create an object twice, which keeps runs from
// overwriting each other's checkpoints. The error wraps ErrOverwrites if it does not. Once a store
// has passed, further calls do nothing.
func (a *Archive) CheckWrites(ctx context.Context) (err error) {
	if a.trusted.Load() {
		return nil
	}
	key, exists := ".probe-"+rand.Text(), false // others may be checking at the same time
	for range 2 {
		if exists, err = a.put(ctx, key, 1, false, writeBytes([]byte{'\n'})); err != nil {
			return err
		}
	}
	_ = a.Delete(ctx, key) // a run can do without the right to delete
	if !exists {
		return fmt.Errorf("archive %s: %w, so two runs could overwrite each other's checkpoints: for Google Cloud Storage use "+
			"gs://; otherwise upgrade the store, or add allow_overwrites=true to the URL if only one run will ever write there", a.where, ErrOverwrites)
	}
	a.trusted.Store(true)
	return nil
}

// checkNoCheckpoints reports damage if a location without a run object holds checkpoints or
// increments.
func (a *Archive) checkNoCheckpoints(ctx context.Context) error {
	for _, subdir := range []string{"checkpoints", "parts"} {
		all, err := a.list(ctx, subdir)
		if err != nil {
			return err
		}
		if len(all) > 0 {
			return a.damage(0, runObject, fmt.Errorf("it is missing, although %s exists", all[0].key))
		}
	}
	return nil
}

func (a *Archive) putBundle(ctx context.Context, hash string, bundle []byte) error {
	there, err := a.exists(ctx, bundleObject)
	if err == nil && !there {
		there, err = a.put(ctx, bundleObject, int64(len(bundle)), false, writeBytes(bundle))
	}
	if err != nil || !there {
		return err
	}
	have, err := a.readAll(ctx, bundleObject, maxBundle)
	if err == nil && stored.Hash(have) != hash {
		err = a.damage(0, bundleObject, errors.New("its SHA-256 is not that of the run's scenario"))
	}
	return err
}

// Run returns the run that the archive belongs to. The error wraps ErrNone if there is none.
func (a *Archive) Run(ctx context.Context) (*Run, error) {
	there, err := a.exists(ctx, runObject)
	if err != nil {
		return nil, err
	}
	if !there {
		if err := a.checkBucket(ctx); err != nil {
			return nil, err
		}
		return nil, fmt.Errorf("%w in %s", ErrNone, a.where)
	}
	data, err := a.readAll(ctx, runObject, maxSealed)
	if err != nil {
		return nil, err
	}
	r := new(Run)
	err = a.decode(runObject, "its run object", data, r)
	if other, ok := errors.AsType[*stored.FormatError](err); ok {
		return nil, fmt.Errorf("archive %s has format %d, but this program supports format %d: use the version that wrote it", a.where, other.Have, other.Want)
	}
	if err == nil && r.ID == "" {
		err = errors.New("it contains no run ID")
	}
	if err != nil {
		return nil, a.damage(0, runObject, err)
	}
	r.Format = a.format.Version()
	return r, nil
}

// Bundle returns the run's bundle, the scenario packed with its input files.
func (a *Archive) Bundle(ctx context.Context) ([]byte, error) {
	run, err := a.Run(ctx)
	if err != nil {
		return nil, err
	}
	data, err := a.readAll(ctx, bundleObject, maxBundle)
	if err != nil {
		return nil, err
	}
	if stored.Hash(data) != run.Bundle {
		return nil, a.damage(0, bundleObject, errors.New("its content does not match the SHA-256 in the run object"))
	}
	return data, nil
}
