package checkpoint

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// copiesIn makes the copies of a test go to an empty directory, and checks that none stays there.
func copiesIn(t *testing.T) {
	temp := t.TempDir()
	t.Setenv("TMPDIR", temp)
	t.Cleanup(func() {
		if left, _ := os.ReadDir(temp); len(left) > 0 {
			t.Errorf("%s was left behind", left[0].Name())
		}
	})
}

// Each pass over the files asks for the free space, which lets the writer act in the middle of it.
func TestCopyIsWholeThoughTheWriterCommitsPrunesAndCompacts(t *testing.T) {
	const regions = 2
	o := small(t.TempDir())
	copiesIn(t)
	s := mustOpen(t, o)
	defer mustClose(t, s)
	number := uint64(0)
	for disturbed := range tier.Pick(3, 8) {
		reader := o
		reader.Disk.Free = func(string) (uint64, uint64, error) {
			if disturbed > 0 {
				disturbed--
				number++
				mustStep(t, s, number, regions)
				if _, err := s.Prune(2, 0); err != nil {
					t.Error(err)
				}
			}
			return 1 << 40, 1 << 20, nil
		}
		c, err := OpenCopy(t.Context(), reader)
		if err != nil {
			t.Fatal(err)
		}
		want := numbers(s)
		for range 4 { // The writer prunes all that the copy has.
			number++
			mustStep(t, s, number, regions)
		}
		if err := checkAll(c, regions); err != nil || !slices.Equal(numbers(c), want) {
			t.Errorf("the copy has checkpoints %v, want %v: %v", numbers(c), want, err)
		}
		mustClose(t, c)
	}
	if err := checkAll(s, regions); err != nil {
		t.Error(err)
	}
}

func TestCopyFailsWithoutRoomOrOnDamage(t *testing.T) {
	o := small(t.TempDir())
	copiesIn(t)
	s := mustOpen(t, o)
	defer mustClose(t, s)
	mustStep(t, s, 1, 1)
	cramped := o
	cramped.Disk.Free = func(string) (uint64, uint64, error) { return defaultReserve, 1 << 20, nil }
	if _, err := OpenCopy(t.Context(), cramped); err == nil || !strings.Contains(err.Error(), "set TMPDIR") {
		t.Errorf("without room: %v", err)
	}
	if err := os.Remove(filepath.Join(o.Dir, headName)); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenCopy(t.Context(), o); !errors.As(err, new(*DamageError)) {
		t.Errorf("without the head: %v", err)
	}
}
