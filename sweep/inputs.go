package sweep

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/dataset"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// CheckOutput returns a usage error if writing the results to out would replace a user's file, or
// remove the sweep's scenario, one of its input files or a file that a stopped run needs.
func (s *Sweep) CheckOutput(out string) error { return s.checkOutput(out, false) }

// checkOutput also recognizes the input files by their content if the sweep was stored.
func (s *Sweep) checkOutput(out string, stored bool) error {
	if out == "" || archive.IsURL(out) {
		return nil
	}
	names := s.Files()
	if s.Baseline != nil {
		names = append(names, linksMapFile, linksFile)
	}
	earlier, err := written.Earlier(out)
	aside, unread := written.EarlierAside(out)
	if err := cmp.Or(err, unread); err != nil {
		return usage.Wrap(err)
	}
	if err := s.checkInputs(out, stored, slices.Concat(earlier, aside, names)); err != nil {
		return err
	}
	if err := saved.CheckClaim(out, saved.Claimant{}); err != nil {
		return err
	}
	if err := adoptHalfWritten(out); err != nil {
		return err
	}
	kept := slices.Collect(maps.Values(dataset.Dirs(s.KeepTables)))
	for _, key := range dataset.Keys(out) {
		if slices.Contains(kept, dataset.DirOf(key)) {
			names = append(names, key)
		}
	}
	return written.Check(out, append(names, asrun.Scenario, asrun.Inputs))
}

// adoptHalfWritten gives a record to a directory in which a release that kept none was killed while
// it wrote the results of a sweep. It began with the summary, and completed that last.
func adoptHalfWritten(out string) error {
	for _, name := range []string{ledgerDir, summary.File + ".partial"} {
		if _, err := os.Lstat(filepath.Join(out, name)); err != nil {
			return nil
		}
	}
	return written.Guard(out, possibleFiles()...)
}

// checkInputs returns an error if one of the named files in out is an input.
func (s *Sweep) checkInputs(out string, stored bool, names []string) error {
	a, err := scenario.BundleAsRun(s.Spec.Bundle, scenario.Options{})
	if err != nil {
		return err
	}
	set := a.Inputs()
	if !stored {
		set.Contents = nil
	}
	return set.Check(out, names)
}
