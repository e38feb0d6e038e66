package archive

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/stored"
)

// A checkpoint in another format is refused with a format error, not as damage, and nothing is
// removed.
func TestOtherFormatIsNoDamage(t *testing.T) {
	dir := t.TempDir()
	a := openWithRun(t, dir)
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

func TestFormatMatchesMigrations(t *testing.T) {
	if got := archiveFormat().Version(); got != Format {
		t.Errorf("Format is %d, but migrations lead to %d", Format, got)
	}
}

// The test's migration nests the settings, and sets the architecture of checkpoints that had none.
func TestMigration(t *testing.T) {
	ctx, dir, source := t.Context(), t.TempDir(), newSource(t, 1)
	current := openWithRun(t, dir)
	m := archived(t, current, source, 1, 2)[1]
	before := tree(t, dir)

	next := openAt(t, dir)
	next.format.Migrations = append(next.format.Migrations, func(d stored.Document) error {
		switch d.Kind {
		case runObject:
			d.Fields["settings"] = fmt.Appendf(nil, `{"run":%s}`, d.Fields["settings"])
		case manifestKind:
			d.Fields["manifest"] = bytes.Replace(d.Fields["manifest"], []byte(`"arch":""`), []byte(`"arch":"any"`), 1)
		}
		return nil
	})
	if run, err := next.Run(ctx); err != nil || run.Format != Format+1 || string(run.Settings) != `{"run":{"x":1}}` {
		t.Fatalf("got %+v, %v", run, err)
	}
	fetch(t, next, m, []int{0})
	sameTree(t, dir, before)

	must(t, next.Begin(ctx, Run{ID: "run"}, bundle))
	archived(t, next, source, 3, 3)
	must(t, next.Verify(ctx, nil))
	list, err := next.Checkpoints(ctx)
	if err != nil || len(list) != 3 || list[1].Manifest.Arch != "any" || list[2].Manifest.Arch != "" {
		t.Fatalf("only the old checkpoints should be migrated: %+v, %v", list, err)
	}

	before = tree(t, dir)
	for _, err := range []error{current.Begin(ctx, Run{ID: "run"}, bundle), current.Prune(ctx, 1, 0)} {
		if err == nil || isDamage(err) || !strings.Contains(err.Error(), fmt.Sprintf("has format %d", Format+1)) {
			t.Errorf("a newer archive: %v", err)
		}
	}
	sameTree(t, dir, before)
}
