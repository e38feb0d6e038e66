package archive

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/stored"
)

// A checkpoint that another version of the program wrote is refused as such, not called damaged, and nothing is removed.
func TestOtherFormatIsNoDamage(t *testing.T) {
	dir := t.TempDir()
	a := begun(t, dir)
	m := archived(t, a, newSource(t, 1), 1, 2)[1]
	c, err := a.Checkpoint(t.Context(), m.Number)
	must(t, err)
	c.Manifest.Format = 1
	data, err := seal(manifestKind, &committed{Format: Format, Manifest: c.Manifest, Files: c.Files})
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, filepath.FromSlash(manifestKey(m.Number))), data, 0o600))
	before := tree(t, dir)
	for name, do := range map[string]func() error{
		"one":    func() error { _, err := a.Checkpoint(t.Context(), m.Number); return err },
		"list":   func() error { _, err := a.Checkpoints(t.Context()); return err },
		"verify": func() error { return a.Verify(t.Context(), nil) },
		"prune":  func() error { return a.Prune(t.Context(), 1, 0) },
		"fetch": func() error {
			_, err := a.Fetch(t.Context(), m.Number, nil, checkpoint.Options{Dir: filepath.Join(t.TempDir(), "x")})
			return err
		},
	} {
		err := do()
		var other *stored.FormatError
		if !errors.As(err, &other) || isDamage(err) || !strings.Contains(err.Error(), "checkpoint 2 has format 1") || !strings.Contains(err.Error(), dir) {
			t.Errorf("%s: %v", name, err)
		}
	}
	sameTree(t, dir, before)
}
