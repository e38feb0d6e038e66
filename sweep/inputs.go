package sweep

import (
	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/saved"
	"github.com/simnode/simnode/scenario"
)

// CheckOutput returns a usage error if writing the results to out would replace or remove the
// sweep's scenario or one of its input files.
func (s *Sweep) CheckOutput(out string) error { return s.checkOutput(out, false) }

// checkOutput also recognizes the input files by their content if the sweep was stored.
func (s *Sweep) checkOutput(out string, stored bool) error {
	names := append(s.Files(), saved.EarlierResults(out)...)
	if s.Baseline != nil {
		names = append(names, linksMapFile, linksFile)
	}
	return s.checkFiles(out, stored, names)
}

// checkFiles returns an error if one of the named files in out is an input.
func (s *Sweep) checkFiles(out string, stored bool, names []string) error {
	if out == "" || archive.IsURL(out) {
		return nil
	}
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
