package session

import (
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/summary"
)

// repeatedDigest returns the digest that the run should end with: that of the finished run beside
// o.File, if that is an unedited as-run.yaml and there are no overrides. Otherwise it returns "".
func (o *Options) repeatedDigest() string {
	const maxSummary = 64 << 20 // that of a sweep can be gigabytes long
	if !o.isAsItRan() || o.Seed != "" || o.End != "" {
		return ""
	}
	f, err := os.Open(filepath.Join(filepath.Dir(o.File), summary.File))
	if err != nil {
		return ""
	}
	defer f.Close()
	data, _ := io.ReadAll(io.LimitReader(f, maxSummary)) // Parse rejects a part
	s, err := summary.Parse(data)
	if err != nil || s.Interrupted || !slices.ContainsFunc(s.Outputs, isAsRun) {
		return ""
	}
	return s.Digest
}

// isAsItRan reports whether o.File is an unedited as-run.yaml, without --set.
func (o *Options) isAsItRan() bool {
	return len(o.Set) == 0 && filepath.Base(o.File) == asrun.Scenario && asrun.IsSealed(o.File)
}

// digestError reports that a stored run was repeated with another digest.
type digestError struct{ error }
