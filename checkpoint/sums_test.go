package checkpoint

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Close hashes a large table again only if it was written to. Other damage shows at the next Open.
func TestDamageToALargeTableOfAnOpenStoreIsFound(t *testing.T) {
	for _, isSilent := range []bool{false, true} {
		dir := t.TempDir()
		s := mustOpen(t, small(dir))
		if err := writeChunks(s, make([]byte, chunkSize), 6<<20); err != nil {
			t.Fatal(err)
		}
		path, was := "", os.FileInfo(nil)
		for name, info := range s.sums.summed {
			if info != nil {
				path, was = filepath.Join(dir, dbName, name), info
			}
		}
		if was == nil {
			t.Skip("the disk was too slow for a table to be ready at the commit")
		}
		flip(t, path, 8*was.Size()/2)
		modified := was.ModTime()
		if !isSilent {
			modified = modified.Add(time.Second) // as a clock of any resolution would show
		}
		if err := os.Chtimes(path, modified, modified); err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); errors.As(err, new(*DamageError)) == isSilent {
			t.Errorf("silent: %t: Close returns %v", isSilent, err)
		}
		if _, err := Open(small(dir)); !errors.As(err, new(*DamageError)) {
			t.Errorf("silent: %t: Open returns %v", isSilent, err)
		}
	}
}
