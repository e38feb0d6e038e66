package saved

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

// Sealed settings can be read back, and any alteration is detected.
func TestSealedFiles(t *testing.T) {
	data, err := stored.Seal(header(settingsFile), Settings{Format: 1, Name: "x", Set: []string{"a=b"}})
	if err != nil {
		t.Fatal(err)
	}
	var s Settings
	if err := stored.Unseal(header(settingsFile), data, &s); err != nil || s.Name != "x" || s.Set[0] != "a=b" {
		t.Fatalf("%+v, %v", s, err)
	}
	for i := range data {
		for bit := range 8 {
			bad := slices.Clone(data)
			bad[i] ^= 1 << bit
			if stored.Unseal(header(settingsFile), bad, &s) == nil {
				t.Fatalf("bit %d of byte %d was flipped, and nobody noticed", bit, i)
			}
		}
		if stored.Unseal(header(settingsFile), data[:i], &s) == nil {
			t.Fatalf("%d bytes are taken for the whole", i)
		}
	}
	if stored.Unseal(header(endFile), data, &s) == nil {
		t.Error("one file is taken for another")
	}
}

func FuzzSettings(f *testing.F) {
	data, err := stored.Seal(header(settingsFile), Settings{Format: 1})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		var s Settings
		if err := stored.Unseal(header(settingsFile), data, &s); err != nil && err.Error() == "" {
			t.Error("an error without a word")
		}
	})
}
