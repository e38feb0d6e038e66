package sweep

import (
	"context"
	"io"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
)

// parcelDir is the store of large tables within a ledger.
const parcelDir = "inputs"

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
	fork, content := s.Spec.forkContent()
	p.Spec.forkFile = nil
	if fork.Bytes <= int64(maxFork) {
		// After an error, the copying of the parcel meets that error again, and reports it.
		if data, err := readAll(content, fork.Bytes); err == nil {
			p.Spec.Fork = data
			return p
		}
	}
	p.Spec.Fork = referenceTo(fork)
	p.Tables = append(p.Tables, fork)
	p.From = func(t scenario.LargeTable) (io.ReaderAt, error) {
		if t == fork {
			return content, nil
		}
		return s.Spec.LargeTables.Open(t)
	}
	return p
}

// parcelStore returns the store of large tables in the output of a part.
func parcelStore(out string) string { return archive.Join(out, ledgerDir+"/"+parcelDir) }

// putParcel stores all that a merge on another machine needs in order to open the sweep.
func (e *execution) putParcel(ctx context.Context) error {
	p := e.Parcel(largeFork)
	if err := tablestore.Put(ctx, parcelStore(e.Out), p.Tables, p.From); err != nil {
		return storeError(err)
	}
	return e.writeSpec(ctx, e.rule+".sweep", p.Spec, p.Spec.Fork != nil)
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
