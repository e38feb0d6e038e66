package checkpoint

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStrayFilesAreNoDamage(t *testing.T) {
	t.Parallel()
	crashed, closed := storeToDamage(t)
	for _, dir := range []string{crashed, closed} {
		// An older version has listed a stray file that is gone by now.
		var listed sums
		if err := readSealed(dir, sumsName, &listed); err != nil {
			t.Fatal(err)
		}
		listed.Files = append([]fileSum{{Name: ".nfs0002"}}, listed.Files...)
		if err := new(Disk).writeSealed(dir, sumsName, listed); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{
			".DS_Store", "Thumbs.db", ".nfs0001", "._000001.sst", "._000001.vlog", "._00001.mem",
		} {
			if err := os.WriteFile(filepath.Join(dir, dbName, name), []byte("x"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if damage, err := intactOrDamaged(dir); damage || err != nil {
			t.Errorf("%s: got damage %v, %v", dir, damage, err)
		}
	}
}
