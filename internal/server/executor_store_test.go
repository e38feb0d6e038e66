package server

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
)

// The next job may start just as the checkpoints of the last are removed.
func TestCheckpointsAreRemovedAfterTheirStoreIsClosed(t *testing.T) {
	e := &executor{executorHost: executorHost{self: "a", store: store{dir: t.TempDir()}, log: slog.New(slog.DiscardHandler)}}
	first := e.replicaStoreFor(&control.Job{ID: "job-1", Epoch: 1})
	if _, err := first.Open(); err != nil {
		t.Fatal(err)
	}
	e.replicaStoreFor(&control.Job{ID: "job-2", Epoch: 2})
	e.replicaStoreFor(&control.Job{ID: "job-3", Epoch: 3})
	if err := e.discard("job-1", false); err != nil {
		t.Error(err)
	}
	select {
	case <-first.Closed():
	default:
		t.Error("the directory was removed while the store was closing")
	}
	if err := e.stop(t.Context()); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(filepath.Join(e.store.dir, checkpointsDir, "job-1")); err == nil {
		t.Error("the directory is still there")
	}
}
