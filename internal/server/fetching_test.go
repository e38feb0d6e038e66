package server

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/models"
)

// notes is a log buffer that is safe for concurrent use.
type notes struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (n *notes) Write(p []byte) (int, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.text.Write(p)
}

func (n *notes) String() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.text.String()
}

// A hung call keeps writing after the task has ended. Its data is removed when it returns.
func TestLastWriterRemovesFetchedData(t *testing.T) {
	told := &notes{}
	f := newFetched(t.TempDir(), 7, slog.New(slog.NewTextHandler(told, nil)))
	err := f.write("0", func(path string) error {
		if err := os.MkdirAll(path, 0o700); err != nil {
			return err
		}
		f.close()
		return os.WriteFile(filepath.Join(path, "late"), nil, 0o600)
	})
	if err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(f.dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s is still there: %v", f.dir, err)
	}
	if err := f.write("1", func(string) error { return nil }); !errors.Is(err, errDropped) {
		t.Error(err)
	}
	if text := told.String(); text != "" {
		t.Error(text)
	}
}

// An epoch ends while parts are fetched from the archive. Nothing is removed while a fetch uses it,
// and nothing stays on disk.
//
//simnode:race
func TestEpochEndsWhilePartsAreFetched(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	where := t.TempDir()
	n := testNode(t, "a", func(c *Config) { c.Archive = where })
	c := client(t, n)
	path := file(t, slowly)
	id := submit(t, c, path, slower(4000))
	archived(t, c, id, 2)
	if err := c.Move(t.Context(), id, control.Stopping); err != nil {
		t.Fatal(err)
	}
	waitForEnd(t, c, id)
	was := n.machine.state.Load().Job(id)
	var from *control.Checkpoint
	for i := range was.Checkpoints {
		if x := &was.Checkpoints[i]; x.Parts[0].Archived {
			from = x
		}
	}
	told, inputs := &notes{}, make(chan control.Input, 1000)
	data := packed(t, path)
	e := &executor{executorHost: executorHost{
		models: append(models.All(), probe()), self: "a", workers: 1, store: store{dir: t.TempDir()}, log: slog.New(slog.NewTextHandler(told, &slog.HandlerOptions{Level: slog.LevelWarn})),
		input: func(in control.Input) { inputs <- in }, wake: func() {}, full: func() bool { return false },
		room:    func(ctx context.Context, _ string) error { return ctx.Err() },
		runName: n.exec.runName, archive: newLazyArchive(where, ArchiveTiming{}),
	}, bundle: func(string) []byte { return data }}
	e.storage = nodeStorage{e: e}
	for epoch := uint64(100); epoch < 120; epoch++ {
		job := *was
		job.Epoch, job.Members, job.Boots, job.Owner, job.Recorder = epoch, []string{"a", "b"}, []string{was.Boots[0], "y"}, []int{0, 1}, 1
		job.Restore = &control.Restore{Number: from.Number, At: from.At, Sources: []control.Source{{Part: 0, Node: "a", Archive: true}}}
		dropWhileFetching(t, e, &job, inputs)
	}
	if err := e.stop(t.Context()); err != nil {
		t.Error(err)
	}
	// A slow fetch may have been abandoned, and cleans up only when it returns.
	if !poll(func() bool { return len(onDisk(t, e, "*")) == 0 }) {
		t.Fatalf("left on the disk: %v", onDisk(t, e, "*"))
	}
	if err := e.archive.close(); err != nil {
		t.Error(err)
	}
	if text := told.String(); text != "" {
		t.Errorf("told:\n%s", text)
	}
}

// dropWhileFetching makes an executor start to fetch a job's checkpoint, and then drops the job.
func dropWhileFetching(t *testing.T, e *executor, job *control.Job, inputs <-chan control.Input) {
	t.Helper()
	e.Prepare(job, 0)
	if p, ok := (<-inputs).(control.Prepared); !ok || p.Err != "" {
		t.Fatalf("%+v", p)
	}
	e.Retrieve()
	for len(onDisk(t, e, "*/*/*")) == 0 && len(inputs) == 0 {
		time.Sleep(50 * time.Microsecond) // poll would be too slow to catch the fetch under way
	}
	e.Drop("the epoch is over")
	e.group.Wait()
	for len(inputs) > 0 {
		<-inputs
	}
}

// onDisk lists an executor's fetched files that match a pattern.
func onDisk(t *testing.T, e *executor, pattern string) []string {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(e.store.dir, fetchedDir, pattern))
	if err != nil {
		t.Fatal(err)
	}
	return list
}
