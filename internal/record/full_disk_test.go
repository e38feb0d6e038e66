package record

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// smallFile cannot grow beyond a size.
type smallFile struct {
	disk
	size int64
}

func (f *smallFile) WriteAt(p []byte, at int64) (int, error) {
	if at+int64(len(p)) > f.size {
		return 0, syscall.ENOSPC
	}
	return f.file.WriteAt(p, at)
}

// fillUp records numbered events until a file has no more room.
func fillUp(t *testing.T, o Options, room int) *Recorder {
	t.Helper()
	r, err := New(program(t, 1e9), o)
	if err != nil {
		t.Fatal(err)
	}
	r.prog.Kinds[0].Name = "two\n\"lines\""
	for _, f := range r.growing() {
		f.out.file = &smallFile{disk{file: f.out.file, room: room, err: syscall.ENOSPC}, int64(room)}
	}
	for i := uint64(0); err == nil; i++ {
		err = r.Observe([]sim.Observation{{Seq: i << 16, Entity: sim.EntityID(i * i % 1021), Series: sim.TraceSeries}})
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	return r
}

// keptEvents counts the events of a partial Parquet file, and checks that they are the first ones.
func keptEvents(t *testing.T, dir string) int {
	t.Helper()
	rows, err := parquet.ReadFile[struct {
		Sequence uint64 `parquet:"sequence"`
	}](filepath.Join(dir, "events.parquet"+partial))
	if err != nil {
		t.Fatal(err)
	}
	for i, row := range rows {
		if row.Sequence != uint64(i) {
			t.Fatalf("row %d is event %d", i, row.Sequence)
		}
	}
	return len(rows)
}

func TestFullDiskKeepsWholeCSVRows(t *testing.T) {
	for room := 70_000; room < 70_060; room += 3 {
		dir := t.TempDir()
		err := fillUp(t, Options{Level: Raw, Dir: dir}, room).Finish(1)
		if err == nil || !strings.Contains(err.Error(), "so far are in events.csv.partial") {
			t.Fatalf("error %v", err)
		}
		data, err := os.ReadFile(filepath.Join(dir, "events.csv"+partial))
		if err != nil || len(data) < room-60 || !bytes.HasSuffix(data, []byte(",scan\n")) {
			t.Fatalf("room for %d bytes: %d are kept, ending in %q (%v)", room, len(data), data[max(len(data)-20, 0):], err)
		}
	}
}

func TestFullDiskKeepsParquetReadable(t *testing.T) {
	tier.Full(t)
	room := 1_000_000
	for _, groups := range []int{2, 1} {
		dir := t.TempDir()
		if err := fillUp(t, Options{Level: Raw, Parquet: true, Dir: dir}, room).Finish(1); !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("error %v", err)
		}
		if n := keptEvents(t, dir); n != groups*groupRows {
			t.Errorf("room for %d bytes: %d rows, want %d", room, n, groups*groupRows)
		}
		info, err := os.Stat(filepath.Join(dir, "events.parquet"+partial))
		if err != nil {
			t.Fatal(err)
		}
		room = int(info.Size()) - 1 // the row groups fit, but their footer does not
	}
}

func TestSalvagerTurnsATornSpoolIntoParquet(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	o := Options{Level: Raw, Parquet: true, Resumable: true, Dir: from}
	r := fillUp(t, o, 200_000)
	if err := r.Close(); err != nil {
		t.Fatal(err)
	}
	o.Dir = to
	if files, err := NewSalvager(r.prog, o).Take(from); err != nil || files != 2 {
		t.Fatalf("%d files, %v", files, err)
	}
	if n := keptEvents(t, to); n < 15_000 {
		t.Errorf("%d rows", n)
	}
}
