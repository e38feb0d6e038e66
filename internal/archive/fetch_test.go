package archive

import (
	"bytes"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/checkpoint"
)

// Successive checkpoints fetched into one store accumulate there.
//
//simnode:race stores
func TestFetchInto(t *testing.T) {
	a := openWithRun(t, "mem://")
	list := archived(t, a, newSource(t, 2), 1, 7)
	to, err := checkpoint.Open(checkpoint.Options{Dir: filepath.Join(t.TempDir(), "to"), Job: "run", Reserve: 1 << 20, KeepLast: 100})
	must(t, err)
	defer to.Close()
	for _, m := range list[1:] {
		must(t, a.FetchInto(t.Context(), m.Number, to))
		must(t, a.FetchInto(t.Context(), m.Number, to)) // changes nothing
	}
	must(t, to.Verify(nil))
	if n := len(to.Manifests()); n != 6 || to.Latest().Number != 7 {
		t.Errorf("%d checkpoints, the newest %v", n, to.Latest())
	}
}

func TestReadFile(t *testing.T) {
	a := openWithRun(t, "mem://")
	archived(t, a, newSource(t, 1), 1, 3)
	const name = "rows.csv.partial"
	for from := range int64(301) {
		var b bytes.Buffer
		must(t, a.ReadFile(t.Context(), 3, name, from, &b))
		if !bytes.Equal(b.Bytes(), recorded(name, 300)[from:]) {
			t.Fatalf("from byte %d on %d bytes are read, or others", from, b.Len())
		}
	}
	if err := a.ReadFile(t.Context(), 3, "none", 0, &bytes.Buffer{}); !isDamage(err) {
		t.Errorf("a file that is not there: %v", err)
	}
}
