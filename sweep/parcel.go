package sweep

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/run/tablestore"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/usage"
)

const (
	// referencePrefix starts a Spec.Fork that has only the SHA-256 and the size of the checkpoint.
	referencePrefix = "simnode fork by hash "
	// largeFork is the size in bytes above which a ledger holds a checkpoint beside its Spec.
	largeFork = 4 << 20
	// parcelDir is the store of large tables within a ledger.
	parcelDir = "inputs"
)

// Parcel is what another machine needs in order to open a sweep.
type Parcel struct {
	Spec Spec
	// Tables lists what travels beside Spec, by its hash.
	Tables []scenario.LargeTable
	// From has the content of Tables.
	From scenario.TableStore
}

// Parcel prepares the sweep for another machine. A checkpoint of more than maxFork bytes travels
// like a large table.
func (s *Sweep) Parcel(maxFork int) Parcel {
	p := Parcel{s.Spec, scenario.LargeTables(s.Spec.Bundle), s.Spec.LargeTables.Open}
	if s.fork == nil {
		return p
	}
	for _, t := range scenario.LargeTables(s.fork.Bundle()) {
		same := func(other scenario.LargeTable) bool { return other.SHA256 == t.SHA256 }
		if !slices.ContainsFunc(p.Tables, same) {
			p.Tables = append(p.Tables, t)
		}
	}
	if len(s.Spec.Fork) <= maxFork {
		return p
	}
	fork := scenario.LargeTable{SHA256: stored.Hash(s.Spec.Fork), Bytes: int64(len(s.Spec.Fork))}
	p.Spec.Fork = fmt.Appendf(nil, "%s%s %d", referencePrefix, fork.SHA256, fork.Bytes)
	p.Tables = append(p.Tables, fork)
	p.From = func(t scenario.LargeTable) (io.ReaderAt, error) {
		if t == fork {
			return bytes.NewReader(s.Spec.Fork), nil
		}
		return s.Spec.LargeTables.Open(t)
	}
	return p
}

// resolveFork replaces a reference to a checkpoint by the checkpoint.
func (s *Spec) resolveFork() error {
	reference, ok := bytes.CutPrefix(s.Fork, []byte(referencePrefix))
	if !ok {
		return nil
	}
	data, err := readReferenced(string(reference), s.LargeTables)
	if err != nil {
		return usage.Errorf("the sweep's checkpoint %s cannot be read: %w; start the sweep again",
			s.From, err)
	}
	s.Fork = data
	return nil
}

func readReferenced(reference string, from tablestore.Places) ([]byte, error) {
	var t scenario.LargeTable
	if _, err := fmt.Sscan(reference, &t.SHA256, &t.Bytes); err != nil {
		return nil, err
	}
	content, err := from.Open(t)
	if err != nil {
		return nil, err
	}
	// Only a size that the file really has is allocated.
	if n, _ := content.ReadAt(make([]byte, 1), t.Bytes-1); n == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	data := make([]byte, t.Bytes)
	_, err = io.ReadFull(io.NewSectionReader(content, 0, t.Bytes), data)
	return data, err
}

// parcelStore returns the store of large tables in the output of a part.
func parcelStore(out string) string { return archive.Join(out, ledgerDir+"/"+parcelDir) }

// putParcel stores all that a merge on another machine needs in order to open the sweep.
func (e *execution) putParcel(ctx context.Context) error {
	p := e.Parcel(largeFork)
	if err := tablestore.Put(ctx, parcelStore(e.Out), p.Tables, p.From); err != nil {
		return storeError(err)
	}
	return e.store.write(ctx, e.rule+".sweep", p.Spec)
}

// warnOfMissingFiles names the large tables that a fork has taken from its run.
func (s *Sweep) warnOfMissingFiles() {
	if s.Spec.LargeTables.OnlyStores {
		return
	}
	for _, t := range scenario.LargeTables(s.Spec.Bundle) {
		if _, err := scenario.InPlace(t); err != nil {
			line := warning.Markf(warning.ForkStart, t.Shown,
				"there is no file %q, so the forks use their run's copy", t.Shown)
			s.Template.Warnings = append(s.Template.Warnings, line)
		}
	}
}
