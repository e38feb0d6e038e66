package cluster

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/hashicorp/raft"
)

func TestNothingIsAddedToTheLogBeforeAnUpgradeIsCommitted(t *testing.T) {
	failure := errors.New("the format cannot be written")
	c := &Config{
		Cluster: "test", Name: "a", Dir: t.TempDir(), Timing: LAN(), Log: slog.New(slog.DiscardHandler),
		CommitUpgrade: func() error { return failure },
	}
	store, err := (&disk{c: c, syncs: &latency{}}).open()
	if err != nil {
		t.Fatal(err)
	}
	defer store.close()
	entry := &raft.Log{Index: 1, Term: 1}
	_, creating := store.snaps.Create(raft.SnapshotVersionMax, 1, 1, raft.Configuration{}, 1, nil)
	for what, err := range map[string]error{
		"an entry":   store.logs.StoreLog(entry),
		"entries":    store.logs.StoreLogs([]*raft.Log{entry}),
		"a snapshot": creating,
	} {
		if !errors.Is(err, failure) {
			t.Errorf("storing %s: got %v, want %v", what, err, failure)
		}
	}
	if has, err := raft.HasExistingState(store.logs, store.stable, store.snaps); has || err != nil {
		t.Errorf("the log has a state: %t, %v", has, err)
	}
}
