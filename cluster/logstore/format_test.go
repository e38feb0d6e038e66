package logstore

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

// renumber migrates a log of entries 1 to 3 to a version that counts from 101. It writes a new
// segment and switches the state over to it; Open then removes the old one.
func renumber(files logFiles) error {
	old := &Log{disk: files.disk, st: *files.state}
	defer old.closeFiles()
	if err := old.load(); err != nil {
		return err
	}
	c, err := read(old)
	if err != nil {
		return err
	}
	var records []byte
	for _, e := range c.Entries {
		e.Index += 100
		if records, err = appendRecord(records, &e); err != nil {
			return err
		}
	}
	f, err := files.disk.Open(segmentName(101))
	if err != nil {
		return err
	}
	_, err = f.WriteAt(records, 0)
	st := files.state
	st.first, st.last, st.segment, st.end = 101, 103, 101, int64(len(records))
	return errors.Join(err, f.Sync(), f.Close(), files.disk.Sync())
}

// The power fails at each disk operation of the upgrade in turn, with several outcomes for unsynced
// writes.
func TestMigration(t *testing.T) {
	next := logFormat()
	next.Migrations = append(next.Migrations, renumber)
	o, rnd := Options{Owner: owner}, rand.New(rand.NewPCG(1, 2))
	original := newMemDisk()
	l := open(t, original)
	var want content
	for _, step := range []op{{from: 1, sizes: []int{10, 700, 30}}, {kind: 2, from: 5}, {kind: 4, text: "b"}} {
		if err := step.do(l); err != nil {
			t.Fatal(err)
		}
		want = step.apply(want)
	}
	want.First, want.Last = 101, 103
	for i := range want.Entries {
		want.Entries[i].Index += 100
	}
	for crashAt, crashed := 1, true; crashed; crashAt++ {
		dying := original.restart(rnd)
		dying.crashAt = crashAt
		_, err := openLog(dying, o, next)
		crashed = errors.Is(err, errCrash)
		for range 20 {
			d := dying.restart(rnd)
			l, err := openLog(d, o, next)
			if err != nil {
				t.Fatalf("crash at operation %d: %v", crashAt, err)
			}
			if got, err := read(l); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("crash at operation %d: got %+v, %v; want %+v", crashAt, got, err, want)
			}
			before := d.ops
			_, err = Open(d, o)
			if !errors.As(err, new(*stored.FormatError)) || errors.As(err, new(*DamageError)) || d.ops != before {
				t.Fatalf("a newer log must be refused unchanged: %d writes, %v", d.ops-before, err)
			}
		}
	}
}
