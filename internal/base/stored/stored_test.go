package stored

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestSeal(t *testing.T) {
	const header = "test, sha256 "
	for body, seal := range map[string]func(string, any) ([]byte, error){"[\n 7\n]\n": Seal, "[7]": SealCompact} {
		data, err := seal(header, []int{7})
		if want := header + Hash([]byte(body)) + "\n" + body; err != nil || string(data) != want {
			t.Fatalf("got %q, %v; want %q", data, err, want)
		}
		var got []int
		if err := Unseal(header, data, &got); err != nil || !slices.Equal(got, []int{7}) {
			t.Errorf("unsealed %v, %v", got, err)
		}
		for i := range data {
			want := ErrChecksum
			if i < len(header) {
				want = ErrHeader
			}
			flipped := bytes.Clone(data)
			flipped[i] ^= 1
			for _, bad := range [][]byte{flipped, data[:i]} {
				if err := Unseal(header, bad, &got); !errors.Is(err, want) {
					t.Errorf("%q: got %v, want %v", bad, err, want)
				}
			}
		}
	}
}

func TestFailedWriteKeepsOldContent(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	if err := WriteFile(path, []byte("old")); err != nil {
		t.Fatal(err)
	}
	broken := errors.New("broken disk")
	if err := Syncer(func(*os.File) error { return broken }).WriteFile(path, []byte("new")); !errors.Is(err, broken) {
		t.Errorf("got %v, want %v", err, broken)
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != "old" {
		t.Errorf("the file holds %q, %v", got, err)
	}
	if _, err := os.Stat(path + TempSuffix); err == nil {
		t.Error("the temporary file was left behind")
	}
}

func appending(text string) func(*string) error {
	return func(s *string) error { *s += text; return nil }
}

func TestUpgrade(t *testing.T) {
	f := Format[*string]{Oldest: 2, Migrations: []func(*string) error{appending("3"), appending("4")}}
	for have, want := range map[int]string{2: "34", 3: "4", 4: ""} {
		var got string
		if err := f.Upgrade("x", have, &got); err != nil || got != want {
			t.Errorf("from %d: got %q, %v; want %q", have, got, err, want)
		}
	}
	for _, have := range []int{-1, 1, 5} {
		var got string
		err := f.Upgrade("x", have, &got)
		if e, ok := errors.AsType[*FormatError](err); !ok || *e != (FormatError{"x", have, 4}) || got != "" {
			t.Errorf("from %d: got %q, %v", have, got, err)
		}
	}
}

func TestUpgradeInPlaceMarksOnlyFinishedMigrations(t *testing.T) {
	crash := errors.New("crash")
	f := Format[*string]{Oldest: 1, Migrations: []func(*string) error{appending("2"), func(*string) error { return crash }}}
	var marks []int
	err := f.UpgradeInPlace("x", 1, new(string), func(v int) error { marks = append(marks, v); return nil })
	if !errors.Is(err, crash) || !slices.Equal(marks, []int{2}) {
		t.Errorf("marked %v, %v", marks, err)
	}
}
