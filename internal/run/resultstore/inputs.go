package resultstore

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/summary"
)

// This file keeps the recorded inputs of a run whose results are about to be replaced.

// keepInputs keeps each table of inputs that is outdated, or has the name of a new result.
func (s *Store) keepInputs(ctx context.Context, names []string) error {
	for _, name := range asrun.JournalNames() {
		if !slices.Contains(names, name) && !slices.Contains(s.outdated, name) {
			continue
		}
		if err := s.keepTable(ctx, name); err != nil {
			return fmt.Errorf("the recorded inputs in %s cannot be kept, so no result is changed: %w", name, err)
		}
	}
	return nil
}

// keepTable copies a table that has inputs, with its scenario and summary, to a folder that is named
// after the table's hash. The table comes last, so that a folder which has it is complete.
func (s *Store) keepTable(ctx context.Context, name string) error {
	return s.withCopy(ctx, name, func(table *os.File) error {
		if hasInputs, err := asrun.HasInputs(table.Name()); err != nil || !hasInputs {
			return err
		}
		hash := xxhash.New()
		if _, err := io.Copy(hash, table); err != nil {
			return err
		}
		folder := fmt.Sprintf("%s/%016x/", written.EarlierInputs, hash.Sum64())
		if isKept, err := s.Has(ctx, folder+name); err != nil || isKept {
			return err
		}
		for _, other := range []string{asrun.Scenario, asrun.Inputs, summary.File} {
			err := s.withCopy(ctx, other, func(file *os.File) error { return Put(ctx, s.Archive, folder+other, file) })
			if err != nil {
				return err
			}
		}
		return Put(ctx, s.Archive, folder+name, table)
	})
}

// withCopy calls use with a temporary copy of an object, if the object exists.
func (s *Store) withCopy(ctx context.Context, name string, use func(*os.File) error) error {
	file, err := os.CreateTemp("", "simnode-result-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	if err := s.Get(ctx, name, file); archive.IsMissing(err) {
		return nil
	} else if err != nil {
		return err
	}
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	return use(file)
}
