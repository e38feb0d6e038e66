package scenario

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

func TestTablesThatDoNotFitABundleAreNamedByTheirHashes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s.yaml")
	table := filepath.Join(filepath.Dir(path), "trips.csv")
	noise := make([]byte, MaxPacked+1<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	files := map[string][]byte{"s.yaml": []byte("model: any\n"), "trips.csv": noise, "small.csv": []byte("a\n1\n")}
	for name, data := range files {
		if err := os.WriteFile(filepath.Join(filepath.Dir(path), name), data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	packed, err := packRead(path, Options{}, func(f *scenarioFile) error {
		for _, name := range []string{"trips.csv", "small.csv"} {
			if _, fault := readFile(f.files, name, maxTable); fault != nil {
				t.Fatal(fault.Text)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if large := LargeTables(packed); len(large) != 1 || large[0].SHA256 != stored.Hash(noise) {
		t.Fatalf("the bundle names %v", large)
	}
	bundle, err := unpack(packed, true)
	if err != nil {
		t.Fatal(err)
	}
	bundle.store = InPlace
	for _, name := range []string{"trips.csv", "small.csv"} {
		if data, fault := readFile(packedScenario{bundle}, name, maxTable); fault != nil || !bytes.Equal(data, files[name]) {
			t.Errorf("%s is read with %d bytes and the fault %v", name, len(data), fault)
		}
	}
	noise[len(noise)/2]++
	if err := os.WriteFile(table, noise, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, fault := readFile(bundle, "trips.csv", maxTable); fault == nil {
		t.Error("a table that has changed is read")
	}
}
