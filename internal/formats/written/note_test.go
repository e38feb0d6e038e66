package written

import (
	"path/filepath"
	"testing"
)

// A record that is missing cannot be appended to, like any record on a mounted cloud drive.
func TestLineIsAddedWithoutAppending(t *testing.T) {
	dir := t.TempDir()
	if err := note(dir, "a.csv", content{size: 1}, false); err != nil {
		t.Fatal(err)
	}
	if r, err := readRecord(filepath.Join(dir, Record)); err != nil || r.files["a.csv"] == nil {
		t.Errorf("the record has %q: %v", r.names(), err)
	}
}
