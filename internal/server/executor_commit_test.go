package server

import (
	"log/slog"
	"runtime"
	"testing"
	"weak"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server/internal/replica"
)

func TestASlowCommitDoesNotKeepItsEpochInMemory(t *testing.T) {
	e := &executor{executorHost: executorHost{self: "a", store: store{dir: t.TempDir()}, log: slog.New(slog.DiscardHandler)}}
	e.storage = nodeStorage{e: e}
	// The commit waits until this store is closed.
	previous := replica.New(t.TempDir(), "job-1", checkpoint.Options{}, e.log, nil)
	e.stores.closing = map[string]*replica.Store{"job-2": previous}
	job := &control.Job{ID: "job-2", Epoch: 2}
	e.task = &task{job: job, run: new(saved.Run), replicaStore: e.replicaStoreFor(job)}
	e.task.ready.Store(true)
	e.Committed(1, []control.Checkpoint{{Number: 1}})

	old := weak.Make(e.task)
	e.task = nil
	if runtime.GC(); old.Value() != nil {
		t.Error("the task is still alive")
	}
	if err := previous.Close(); err != nil {
		t.Error(err)
	}
	if err := e.stop(t.Context()); err != nil {
		t.Error(err)
	}
}
