package tablestore

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/sharing"
	"github.com/simnode/simnode/internal/formats/asrun"
)

// This file decides which executables a study still needs. After an edit of the source, the one in
// the store may be the only program that can repeat the results, or continue the stored work.

// The directories of a study's place.
const (
	resultsDir     = "results"
	checkpointsDir = "checkpoints"
)

// unneededPrograms returns the notes of the executables that the study at a place can give up after
// a pruning, which may be empty. A study keeps the program that it has asked for last, whose Job may
// be yet to come, each program with results or work at the place, and those that isKept selects.
// After an error it returns no notes.
func unneededPrograms(
	ctx context.Context, where string, after turns.Pruning, isKept func(hash string, note sharing.Note) bool,
) (notes, error) {
	programs, err := readNotes(ctx, where)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(programs, func(_ string, note sharing.Note) bool { return !note.Program })
	// The builds of one program are recognized by their common time, and stay together.
	var kept []time.Time
	var last time.Time
	for hash, note := range programs {
		if isKept(hash, note) {
			kept = append(kept, note.Written)
		}
		if note.Written.After(last) {
			last = note.Written
		}
	}
	kept = append(kept, last)
	stays := func(_ string, note sharing.Note) bool { return slices.ContainsFunc(kept, note.Written.Equal) }
	if maps.DeleteFunc(programs, stays); len(programs) == 0 {
		return nil, nil
	}
	needed, err := readAuthors(ctx, where, after)
	if err != nil {
		return nil, fmt.Errorf("looking for the programs behind the stored work: %w", err)
	}
	for hash, note := range programs {
		build, err := buildOf(ctx, where, hash, note)
		if err != nil {
			return nil, fmt.Errorf("identifying an earlier executable: %w", err)
		}
		if needed.has(build) {
			kept = append(kept, note.Written)
		}
	}
	maps.DeleteFunc(programs, stays)
	return programs, nil
}

// authors tells which builds have computed what a study stores.
type authors struct {
	ofWork []string
	// asRun is the scenario of the results, which lists their builds. It is empty if there is none.
	asRun []byte
}

func (a authors) has(build string) bool {
	return build != "" && (slices.Contains(a.ofWork, build) || bytes.Contains(a.asRun, []byte(build)))
}

// readAuthors returns the authors of what the study at a place stores after a pruning. A program
// stores its turn before any work, and a pruning removes that turn last.
func readAuthors(ctx context.Context, where string, after turns.Pruning) (a authors, _ error) {
	place, err := archive.Open(ctx, where)
	if err != nil {
		return a, err
	}
	defer place.Close()
	for _, dir := range []string{resultsDir + "/" + attempts.LedgerDir, checkpointsDir + "/" + turns.RanksDir} {
		files, err := place.List(ctx, dir)
		if err != nil {
			return a, err
		}
		for name := range files {
			if build, isTurn := strings.CutSuffix(name, turns.Suffix); isTurn {
				a.ofWork = append(a.ofWork, build)
			}
		}
	}
	a.ofWork = slices.DeleteFunc(a.ofWork, func(build string) bool { return slices.Contains(after.Builds, build) })
	for _, program := range after.Kept { // Releases up to 1.2 store no turns.
		a.ofWork = append(a.ofWork, program.Build)
		a.ofWork = append(a.ofWork, program.Continues...)
	}
	var text bytes.Buffer
	if err := place.Get(ctx, resultsDir+"/"+asrun.Scenario, &text); err != nil && !archive.IsMissing(err) {
		return a, err
	}
	a.asRun = text.Bytes()
	return a, nil
}

// buildOf returns the build of a study's executable. If the note lacks that, buildOf reads the file,
// and returns "" if the store does not have it.
func buildOf(ctx context.Context, where, hash string, note sharing.Note) (string, error) {
	location, _ := note.Locate(where)
	if note.Build != "" || IsMissingDir(location) {
		return note.Build, nil
	}
	shared, err := archive.Open(ctx, location)
	if err != nil {
		return "", err
	}
	defer shared.Close()
	sum := xxhash.New() // as in version.BuildOf, for which a transfer pod may lack the memory
	switch err := shared.Get(ctx, tablesDir+"/"+hash, sum); {
	case archive.IsMissing(err):
		return "", nil
	case err != nil:
		return "", err
	}
	return fmt.Sprintf("%016x", sum.Sum64()), nil
}
