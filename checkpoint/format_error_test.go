package checkpoint

import (
	"errors"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

func TestRefusedFormatIsAFormatError(t *testing.T) {
	dir := t.TempDir()
	if err := new(Disk).writeSealed(dir, identityName, &identity{Format: Format + 1}); err != nil {
		t.Fatal(err)
	}
	_, opened := Open(small(dir))
	for name, err := range map[string]error{
		"Open":           opened,
		"CheckFormat":    CheckFormat(dir),
		"Manifest.Check": (&Manifest{Format: Format + 1}).Check(),
	} {
		var got *stored.FormatError
		if !errors.As(err, &got) || got.Have != Format+1 || got.Want != Format {
			t.Errorf("%s: got %v, want a *FormatError for format %d", name, err, Format+1)
		}
	}
}
