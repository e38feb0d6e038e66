package command

import (
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestEditPrintsItsAddressAndWritesNothingUnasked(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	v := startView(t, time.Hour, "edit", filepath.Join(dir, "new.yaml"), "--listen=127.0.0.1:0")
	if code := v.end(); code != Done || !strings.Contains(v.url, "/#edit&token=") || len(names(t, dir)) > 0 {
		t.Errorf("got exit %d, address %s and files %v, want success, /#edit and no files: %s",
			code, v.url, names(t, dir), v.stderr.String())
	}
	if r := simnode(t.Context(), "edit", dir, "--listen=127.0.0.1:0"); r.code != BadUsage || !strings.Contains(r.stderr, "is a directory") {
		t.Errorf("got exit %d and %q, want the directory to be refused", r.code, r.stderr)
	}
}
