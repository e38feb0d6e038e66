package command

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/summary"
)

// hangingDisk is a disk whose syncs block from a call of hang until they are released.
type hangingDisk struct {
	mu       sync.Mutex
	released chan struct{} // nil while the disk responds
}

func (d *hangingDisk) sync(*os.File) error {
	d.mu.Lock()
	released := d.released
	d.mu.Unlock()
	if released != nil {
		<-released
	}
	return nil
}

// hang blocks syncs until the returned function is called.
func (d *hangingDisk) hang() (release func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.released = make(chan struct{})
	return sync.OnceFunc(func() { close(d.released) })
}

// When the disk of a run with a checkpoint hangs, the run ends and prints how to resume. The
// resumed run gives the same results as an uninterrupted one.
//
//simnode:race
func TestHangingDiskEndsTheRun(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	dir := scenarioDir(t, endless)
	data, out := filepath.Join(dir, "d"), filepath.Join(dir, "o")
	disk := &hangingDisk{}
	released := make(chan func(), 1)
	go func() {
		if !poll(hasCheckpoint(data)) {
			t.Error("there is no checkpoint")
		}
		released <- disk.hang()
	}()
	var said bytes.Buffer
	e := &Env{
		Console: Console{Stdout: io.Discard, Stderr: &said},
		hooks:   testHooks{disk: checkpoint.Disk{Sync: disk.sync}, hungAfter: time.Second},
		Models:  testModels(),
	}
	code := e.execute(t.Context(), []string{"simnode", "run", filepath.Join(dir, "s.yaml"), "--data", data, "--out", out, "--checkpoint-every", "50ms", "--no-progress"})
	r := result{code: code, stderr: said.String()}
	release := <-released
	defer release()
	for _, want := range []string{"the disk holding " + data + " is unresponsive", "within 1s", "simnode resume " + data} {
		if r.code != DiskHangs || !strings.Contains(r.stderr, want) {
			t.Fatalf("exit %d, without %q: %s", r.code, want, r.stderr)
		}
	}
	release()
	eventually(t, func() bool { // the abandoned run releases the directory
		r = simnode(t.Context(), "checkpoint", "verify", data)
		if r.code != Done && !strings.Contains(r.stderr, "in use by another process") {
			t.Fatalf("exit %d: %s", r.code, r.stderr)
		}
		return r.code == Done
	})
	list := listed(t, data)
	end := fmt.Sprintf("%v s", list[len(list)-1].At+100)
	r = simnode(t.Context(), "resume", data, "--end", end, "--no-progress", "-o", "json")
	var got, want summary.Summary
	plain := simnode(t.Context(), "run", filepath.Join(dir, "s.yaml"), "--out", filepath.Join(dir, "plain"), "--end", end, "--no-progress", "-o", "json")
	if err := json.Unmarshal([]byte(r.stdout), &got); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(plain.stdout), &want); err != nil || got.Digest != want.Digest || got.Events != want.Events {
		t.Errorf("digest %s of %d events, undisturbed %s of %d; %v", got.Digest, got.Events, want.Digest, want.Events, err)
	}
}
