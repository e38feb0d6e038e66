package command

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/tier"
)

// batchJob starts the processes of a job as a scheduler would, with a limit of two starts.
type batchJob struct {
	*testing.T
	dir, id string
}

func newBatchJob(t *testing.T) *batchJob {
	t.Parallel()
	return &batchJob{t, tempDirWith(t, map[string]string{"s.yaml": "model: probe\nend: 10 s\n"}), "first"}
}

func rankArgs(more ...string) []string {
	return append(strings.Fields("node --job s.yaml --name a --bind 127.0.0.1:0 --api 127.0.0.1:0 --data data --archive store"), more...)
}

func partArgs(more ...string) []string {
	return append(strings.Fields("sweep s.yaml --part 1/2 --workers 1 --out store"), more...)
}

func (j *batchJob) history() *attempts.History {
	j.Helper()
	h, err := attempts.Read(j.Context(), filepath.Join(j.dir, "store"))
	if err != nil {
		j.Fatal(err)
	}
	return h
}

// recordSince returns the record of an attempt that has started since a time, or nil.
func (j *batchJob) recordSince(began time.Time) *attempts.Record {
	if all := j.history().Latest(j.id); len(all) > 0 && all[0].Started.After(began) {
		return &all[0]
	}
	return nil
}

// start runs a process and returns its exit code and its record. Unless ready is nil, it sends a
// signal once ready returns true.
func (j *batchJob) start(args []string, signal syscall.Signal, ready func(r attempts.Record, log string) bool) (int, attempts.Record) {
	j.Helper()
	began := time.Now()
	cmd, _, _ := process(j, j.dir, []string{batchJobVariable + "=" + j.id, maxStartsVariable + "=2"}, args...)
	var log lockedBuffer
	cmd.Stderr = &log
	if err := cmd.Start(); err != nil {
		j.Fatal(err)
	}
	if ready != nil {
		eventually(j, func() bool {
			r := j.recordSince(began)
			return r != nil && (r.End != nil || ready(*r, log.String()))
		})
		_ = cmd.Process.Signal(signal) // if it has ended, the exit code shows that
	}
	code, r := exitCode(cmd.Wait()), j.recordSince(began)
	if r == nil {
		j.Fatalf("%q: exit %d, and no record: %s", args, code, log.String())
	}
	return code, *r
}

// evict runs a process until ready returns true, and checks that it asks to be started again.
func (j *batchJob) evict(args []string, ready func(r attempts.Record, log string) bool) attempts.Record {
	j.Helper()
	code, r := j.start(args, syscall.SIGTERM, ready)
	if code != Stopped || r.End == nil || r.End.Code != Stopped {
		j.Fatalf("exit %d, recorded as %s", code, r.Outcome())
	}
	return r
}

func (j *batchJob) givesUp(args []string, texts ...string) {
	j.Helper()
	code, r := j.start(args, 0, nil)
	for _, text := range append(texts, "started 2 times in a row", "more memory", maxStartsVariable) {
		if code != Failed || !strings.Contains(r.Outcome(), text) {
			j.Fatalf("exit %d, recorded as %s; want %q", code, r.Outcome(), text)
		}
	}
}

func hasStarted(attempts.Record, string) bool { return true }

func TestPartThatNeverStoresARunGivesUp(t *testing.T) {
	tier.Full(t)
	j := newBatchJob(t)
	endless := partArgs("--end", "10000d")
	j.evict(endless, hasStarted)
	j.evict(endless, hasStarted)
	j.id = "second"
	j.evict(endless, hasStarted)
	if _, r := j.start(endless, syscall.SIGKILL, hasStarted); r.End != nil {
		t.Errorf("a killed part: %s", r.Outcome())
	}
	j.givesUp(endless, "part-1", "1 x (killed without warning", "1 x (exit code 75: stopped")
	j.evict(endless, hasStarted) // whoever starts it after that has read the reason
}

func TestPartThatStoresRunsNeverGivesUp(t *testing.T) {
	tier.Slow(t)
	j := newBatchJob(t)
	stored := func() (text string) {
		files, _ := filepath.Glob(filepath.Join(j.dir, "store", "ledger", "*.rows"))
		for _, file := range files {
			text += read(t, file)
		}
		return text
	}
	for range 4 {
		before := stored()
		r := j.evict(partArgs("--replications", "10000000"), func(attempts.Record, string) bool { return stored() != before })
		if r.Fruitless != 0 {
			t.Errorf("%d fruitless starts", r.Fruitless)
		}
	}
}

func TestRankGivesUpOnlyIfItHasWorkAndNeverAdvances(t *testing.T) {
	tier.Slow(t)
	j := newBatchJob(t)
	for range 3 {
		j.evict(rankArgs("--expect", "2"), func(r attempts.Record, _ string) bool { return r.Waiting })
	}
	store, err := archive.Open(t.Context(), filepath.Join(j.dir, "store"))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	for range 3 {
		j.evict(rankArgs("--pace", "0.1", "--checkpoint-every", "200ms"), func(r attempts.Record, _ string) bool {
			progress, err := attempts.RunProgress(t.Context(), store)
			return err == nil && progress != r.Progress
		})
	}
	unsaved := rankArgs("--pace", "0.0001", "--checkpoint-every", "1000d")
	for killed := 0; killed < 2; {
		_, r := j.start(unsaved, syscall.SIGKILL, func(r attempts.Record, log string) bool {
			return strings.Contains(log, "run submitted") && !r.Waiting
		})
		if !r.Waiting { // the record may have lagged behind the log
			killed++
		}
	}
	j.givesUp(unsaved, "no newer checkpoint", "2 x (killed")
	_, finishing := j.start(rankArgs(), 0, nil)
	if code, late := j.start(rankArgs(), 0, nil); code != Done || late.Progress != "finished" {
		t.Errorf("exit %d after %s; the progress is %q", code, finishing.Outcome(), late.Progress)
	}
}

func TestFailuresAreRecordedInTheStore(t *testing.T) {
	tier.Full(t)
	for _, c := range []struct {
		args []string
		code int
		text string
	}{
		{rankArgs("--set", "params.mod=x"), BadUsage, "unknown key"},
		{rankArgs("--workers", "many"), BadUsage, "--workers"},
		{rankArgs("--checkpoint-every", "none"), BadUsage, "cannot be used with --job"},
		{rankArgs("--set", "params.mode=panic"), Failed, "panic"},
		{partArgs("--set", "params.mod=x"), BadUsage, "unknown key"},
		{partArgs("--set", "params.mode=panic"), Failed, "panic"},
	} {
		t.Run(fmt.Sprint(c.args[0], " ", c.args[len(c.args)-1]), func(t *testing.T) {
			j := newBatchJob(t)
			code, _ := j.start(c.args, 0, nil)
			if r := j.history().Cause(j.id); code != c.code || r == nil || r.End.Code != code || !strings.Contains(r.End.Message, c.text) {
				t.Errorf("exit %d, cause %+v", code, r)
			}
		})
	}
}
