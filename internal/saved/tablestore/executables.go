package tablestore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/formats/asrun"
)

// Executables describes the programs that a study keeps in its store.
type Executables struct {
	// Stored is sorted by time, the newest first.
	Stored []Executable `json:"stored"`
	// OfResults lists the builds that have computed the results, whether or not they are stored.
	OfResults []string `json:"of_results"`
}

// Executable is one stored build.
type Executable struct {
	SHA256 string `json:"sha256"`
	Build  string `json:"build"`
	// Program lists the builds that the results count as one program with this one, if they name it.
	Program []string `json:"program"`
	// Asked is when the study last asked for the executable. The builds of a program share that time.
	Asked time.Time `json:"asked"`
}

// ListExecutables describes the programs of the study at a place.
func ListExecutables(ctx context.Context, where string) (found Executables, _ error) {
	all, err := readNotes(ctx, where)
	if err != nil || IsMissingDir(where) {
		return found, err
	}
	by, err := readAuthors(ctx, where, turns.Pruning{})
	if err != nil {
		return found, err
	}
	builds, programs := asrun.ListedBuilds(by.asRun)
	found.OfResults = builds
	for hash, note := range all {
		if !note.Program {
			continue
		}
		x := Executable{SHA256: hash, Asked: note.Written}
		if x.Build, err = buildOf(ctx, where, hash, note); err != nil {
			return found, err
		}
		for _, program := range programs {
			if slices.Contains(program, x.Build) {
				x.Program = program
			}
		}
		if x.Build != "" {
			found.Stored = append(found.Stored, x)
		}
	}
	slices.SortFunc(found.Stored, func(a, b Executable) int {
		return cmp.Or(b.Asked.Compare(a.Asked), cmp.Compare(a.Build, b.Build))
	})
	return found, nil
}

// SendExecutable writes a program of the study at a place to w, and fails if it lacks its hash.
func SendExecutable(ctx context.Context, where, hash string, w io.Writer) error {
	all, err := readNotes(ctx, where)
	if err != nil {
		return err
	}
	if !all[hash].Program {
		return fmt.Errorf("the study has no program with the SHA-256 %.64q", hash)
	}
	location, _ := all[hash].Locate(where)
	shared, err := archive.Open(ctx, location)
	if err != nil {
		return err
	}
	defer shared.Close()
	return shared.GetTable(ctx, hash, w)
}
