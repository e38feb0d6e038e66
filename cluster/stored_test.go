package cluster

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestStoredSnapshotsRestore(t *testing.T) {
	for name, shrunk := range map[string]bool{"9c528e1/snapshot-1": false, "20e847e/snapshot-2": true} {
		file, err := os.Open(filepath.Join("testdata", "stored", name))
		if err != nil {
			t.Fatal(err)
		}
		fsm := &listFSM{}
		m := &machine{fsm: fsm, changed: func() {}}
		if err := m.Restore(file); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if m.formation != 0x0102030405060708 || !m.bootstrapped || m.shrunk != shrunk || m.applied != 9 {
			t.Errorf("%s: got formation %#x, bootstrapped %v, shrunk %v and %d commands applied",
				name, m.formation, m.bootstrapped, m.shrunk, m.applied)
		}
		if want := []string{"a", "b"}; !slices.Equal(fsm.List, want) {
			t.Errorf("%s: got the state %q, want %q", name, fsm.List, want)
		}
	}
}
