package session_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
)

func TestARunChoosesItsRegionsUnlessTheyAreGiven(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "thin.yaml")
	check(t, os.WriteFile(file, []byte("model: phold\nend: 200 s\nparams: {entities: 100, lookahead: 1 ns}\n"), 0o600))
	run := func(o session.Options) (*summary.Summary, string) {
		o.Models, o.Workers = models.All(), 2
		s, err := session.Start(t.Context(), o).Wait(t.Context())
		check(t, err)
		text, err := s.Text()
		check(t, err)
		return s, string(text)
	}
	given, text := run(session.Options{File: file, Out: filepath.Join(dir, "a"), Regions: 4})
	if given.Regions != 4 || given.Workers != 2 || strings.Contains(text, "layout") {
		t.Errorf("with 4 regions:\n%s", text)
	}
	chosen, text := run(session.Options{File: file, Out: filepath.Join(dir, "c")})
	said := strings.Contains(text, "chosen for 1 event per lookahead; override with --regions\n")
	if chosen.Digest != given.Digest || chosen.Regions != 1 || chosen.Workers != 1 || !said {
		t.Errorf("by default, want digest %s:\n%s", given.Digest, text)
	}
}
