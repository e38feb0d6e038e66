package cluster

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
)

func TestSnapshotMigration(t *testing.T) {
	next := snapshotFormat()
	next.Migrations = append(next.Migrations, func(s *snapshotContent) error {
		s.formation <<= 8
		return nil
	})
	data := fullSnapshot(t, "a", "b")
	want := &snapshotContent{formation: 5 << 8, bootstrapped: true, applied: 9, data: []byte(`["a","b"]`)}
	if got, err := readSnapshot(bytes.NewReader(data), next); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}

	data[len(snapshotMagic)]++
	fsm := &listFSM{}
	m := &machine{fsm: fsm, changed: func() {}}
	err := m.Restore(io.NopCloser(bytes.NewReader(data)))
	if !errors.As(err, new(*stored.FormatError)) || m.formation != 0 || fsm.List != nil {
		t.Errorf("a newer snapshot: restored %q, %v", fsm.List, err)
	}
}
