package disksort

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

type item struct {
	key    Key
	record string
}

// draw returns n items with many equal keys, and some empty and some long records.
func draw(seed uint64, n int) (items []item) {
	r := rand.New(rand.NewPCG(seed, 0))
	for i := range n {
		key := Key{r.Uint64N(3), r.Uint64() >> r.UintN(65), r.Uint64N(2)}
		items = append(items, item{key, strings.Repeat(fmt.Sprint(i, " "), []int{0, 1, 1, 2, 100}[r.IntN(5)])})
	}
	return items
}

func inMemory(items []item) []item {
	return slices.SortedStableFunc(slices.Values(items), func(a, b item) int { return slices.Compare(a.key[:], b.key[:]) })
}

func newSorter(dir string, limit int) *Sorter {
	return &Sorter{Limit: limit, Create: func() (*os.File, error) { return os.CreateTemp(dir, "") }}
}

func addAll(s *Sorter, items []item) error {
	for _, it := range items {
		if err := s.Add(it.key, []byte(it.record)); err != nil {
			return err
		}
	}
	return nil
}

func readAll(s *Sorter) (items []item) {
	for key, record := range s.All() {
		items = append(items, item{key, string(record)})
	}
	return items
}

func checkEmpty(t *testing.T, dir string) {
	t.Helper()
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("got files %v and error %v, want an empty directory", left, err)
	}
}

func TestTheOrderIsThatOfAStableSortInMemory(t *testing.T) {
	dir := t.TempDir()
	for seed := range uint64(30) {
		items := draw(seed, int(seed*seed))
		for _, limit := range []int{1, 500, 20_000, 200_000, 1 << 30} {
			s := newSorter(dir, limit)
			err := addAll(s, items)
			if held := len(s.data) + entrySize*len(s.entries); held >= limit {
				t.Errorf("seed %d: %d bytes are in memory, with a limit of %d", seed, held, limit)
			}
			if runtime.GOOS != "windows" {
				checkEmpty(t, dir) // as after a kill
			}
			if !slices.Equal(readAll(s), inMemory(items)) {
				t.Errorf("seed %d, limit %d: the order differs from a sort in memory", seed, limit)
			}
			if err := errors.Join(err, s.Err(), s.Close()); err != nil {
				t.Fatal(err)
			}
			checkEmpty(t, dir)
		}
	}
}

func TestWithoutAFileAllRecordsStayInMemory(t *testing.T) {
	s := &Sorter{Limit: 1}
	items := draw(1, 100)
	if err := addAll(s, items); err != nil || !slices.Equal(readAll(s), inMemory(items)) || s.Close() != nil {
		t.Errorf("got error %v, want the order of a sort in memory and a clean Close", err)
	}
}

func TestRecordsThatArriveInOrderMakeOneList(t *testing.T) {
	s := newSorter(t.TempDir(), 500)
	items := inMemory(draw(1, 500))
	defer s.Close()
	if err := addAll(s, items); err != nil || !slices.Equal(readAll(s), items) || len(s.lists) != 1 {
		t.Errorf("got %d lists and error %v, want 1 list in the original order", len(s.lists), err)
	}
}

func TestAFailedWriteIsReported(t *testing.T) {
	s := newSorter(filepath.Join(t.TempDir(), "missing"), 500)
	if err := addAll(s, draw(1, 100)); !errors.Is(err, fs.ErrNotExist) || len(readAll(s)) > 0 || s.Err() != err || s.Close() != nil {
		t.Errorf("without a directory: got errors %v and %v, "+
			"want fs.ErrNotExist twice and no records",
			err, s.Err())
	}
	for _, more := range []int{1, 100} { // the write fails in All, or in Add
		s := newSorter(t.TempDir(), 500)
		if err := errors.Join(s.Add(Key{}, make([]byte, 500)), s.scratch.file.Close()); err != nil {
			t.Fatal(err)
		}
		err := addAll(s, make([]item, more))
		if (err != nil) != (more > 1) || len(readAll(s)) > 0 || !errors.Is(s.Err(), os.ErrClosed) {
			t.Errorf("with %d more records: got errors %v and %v, want os.ErrClosed and no records",
				more, err, s.Err())
		}
	}
}

func TestDamageAnywhereIsReportedAndGivesNoWrongRecord(t *testing.T) {
	dir := t.TempDir()
	items := draw(1, 25)
	want := inMemory(items)
	for wantErr, harm := range map[error]func(f *os.File, at int64) error{
		io.EOF: (*os.File).Truncate,
		errDamaged: func(f *os.File, at int64) error {
			var b [1]byte
			_, unread := f.ReadAt(b[:], at)
			_, err := f.WriteAt([]byte{b[0] ^ 0x41}, at)
			return errors.Join(unread, err)
		},
	} {
		for at, size := int64(0), int64(1); at < size; at += 3 {
			s := newSorter(dir, 300)
			if err := errors.Join(addAll(s, items), s.spill(), harm(s.scratch.file, at)); err != nil {
				t.Fatal(err)
			}
			size = s.scratch.size
			if got := readAll(s); !errors.Is(s.Err(), wantErr) || !slices.Equal(got, want[:len(got)]) {
				t.Errorf("harm at %d: %d records and %v, want %v", at, len(got), s.Err(), wantErr)
			}
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	checkEmpty(t, dir)
}
