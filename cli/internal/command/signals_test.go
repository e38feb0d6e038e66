package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/summary"
)

// closedPipe returns the write end of a pipe whose read end is closed.
func closedPipe(t *testing.T) *os.File {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	r.Close()
	t.Cleanup(func() { w.Close() })
	return w
}

func TestHangUpWithClosedOutput(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	// If the tests run under nohup, the program must not inherit that.
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, syscall.SIGHUP)
	defer signal.Stop(caught)
	for want, more := range map[int][]string{Interrupted: nil, Stopped: {"--data", "d"}} {
		dir := tempDirWith(t, map[string]string{"s.yaml": endless})
		cmd, _, _ := process(t, dir, nil, append([]string{"run", "s.yaml", "--out", "o"}, more...)...)
		cmd.Stdout, cmd.Stderr = closedPipe(t), closedPipe(t)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		waitForRows(t, dir, 1000)
		_ = cmd.Process.Signal(syscall.SIGHUP)
		if code := exitCode(cmd.Wait()); code != want {
			t.Fatalf("%q: exit %d, want %d", more, code, want)
		}
		if want == Interrupted {
			data, _ := os.ReadFile(filepath.Join(dir, "o", summary.File))
			checkInterrupted(t, filepath.Join(dir, "o"), data)
		} else if r := simnode(t.Context(), "checkpoint", "show", filepath.Join(dir, "d"), "1"); r.code != Done {
			t.Errorf("no last checkpoint: %s", r.stderr)
		}
	}
}

// waitForRows waits until the run in dir has written at least size bytes of rows, and returns the
// actual size.
func waitForRows(t *testing.T, dir string, size int64) int64 {
	t.Helper()
	rows := filepath.Join(dir, "o", "rows.csv.partial")
	if !poll(func() bool { return sizeOf(rows) >= size }) {
		t.Fatalf("the rows do not reach %d bytes", size)
	}
	return sizeOf(rows)
}

func TestNohupKeepsTheRunGoing(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": endless})
	cmd, _, errs := process(t, dir, nil, "run", "s.yaml", "--out", "o", "--no-progress")
	cmd.Path, cmd.Err = exec.LookPath("nohup")
	cmd.Args = append([]string{"nohup"}, cmd.Args...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	size := waitForRows(t, dir, 1)
	_ = cmd.Process.Signal(syscall.SIGHUP)
	waitForRows(t, dir, size+1)
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
	if errs.Len() > 0 {
		t.Errorf("the run noticed: %s", errs)
	}
}

//simnode:race
func TestHangUpIsNeverTheSecondSignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signals, stops := make(chan os.Signal), 0
		go func() {
			for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGHUP, syscall.SIGINT} {
				time.Sleep(time.Second)
				signals <- s
			}
		}()
		start := time.Now()
		awaitSecondSignal(signals, func() { stops++ })
		if stops != 1 || time.Since(start) != 3*time.Second {
			t.Errorf("%d stops, quit after %v", stops, time.Since(start))
		}
	})
}

func TestClosedOutputKeepsTheExitCode(t *testing.T) {
	for want, args := range map[int][]string{Done: {"simnode", "models"}, BadUsage: {"simnode", "validate", "missing.yaml", "-o", "json"}} {
		var errs bytes.Buffer
		if code := Run(t.Context(), args, closedPipe(t), &errs, testModels()...); code != want || errs.Len() > 0 {
			t.Errorf("%q: exit %d, want %d: %s", args, code, want, &errs)
		}
	}
}

func TestCancelledCommandsExitAsInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	e, err := &Env{Console: Console{Stderr: io.Discard, running: new(cobra.Command)}}, fmt.Errorf("checkpoint 1, region 0: %w", context.Canceled)
	if code := e.exit(replaceCanceled(ctx, err)); code != Failed {
		t.Errorf("exit %d without a signal", code)
	}
	cancel()
	if e.exit(replaceCanceled(ctx, err)) != Interrupted {
		t.Errorf("not exit %d after a signal", Interrupted)
	}
}

// TestRandomInterrupts interrupts built-in models in 1, 2 and 5 regions. The long test does so 200
// times and requires each run to end within a second, which needs an idle machine.
func TestRandomInterrupts(t *testing.T) {
	runs := 12
	switch {
	case longTests():
		runs = 200
	default:
		tier.Slow(t)
		t.Parallel()
	}
	models := [][]string{{"airspace-us", "--end", "30 d"}, {"phold", "--end", "1 d"}, {"crowd", "--end", "1 d"},
		{"life-r-pentomino", "--set", "params.generations=1000000"}}
	random, slowest := rand.New(rand.NewPCG(1, 2)), time.Duration(0)
	for i := range runs {
		dir := t.TempDir()
		cmd, out, errs := process(t, dir, nil, slices.Concat([]string{"run"}, models[i%4],
			[]string{"--regions", fmt.Sprint([]int{1, 2, 5}[i/4%3]), "--out", "o", "-o", "json"})...)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		eventually(t, func() bool { return len(names(t, dir)) > 0 }) // it handles signals by now
		time.Sleep(time.Duration(random.IntN(1000)) * time.Millisecond)
		sent := time.Now()
		_ = cmd.Process.Signal([]os.Signal{syscall.SIGINT, syscall.SIGTERM}[random.IntN(2)])
		if code := exitCode(cmd.Wait()); code != Interrupted {
			t.Fatalf("%q: exit %d: %s", cmd.Args, code, errs)
		}
		slowest = max(slowest, time.Since(sent))
		checkComplete(t, dir, out.Bytes())
	}
	t.Logf("the slowest of %d runs ended after %v", runs, slowest)
	if longTests() && slowest > time.Second {
		t.Fail()
	}
}

// checkComplete checks that dir/o holds exactly the files that the printed summary lists, or none
// if no summary was printed.
func checkComplete(t *testing.T, dir string, printed []byte) {
	t.Helper()
	s := &summary.Summary{}
	if len(printed) > 0 {
		var err error
		if s, err = summary.Parse(printed); err != nil || !s.Interrupted {
			t.Fatalf("%v: %s", err, printed)
		}
	}
	if got := names(t, filepath.Join(dir, "o")); len(got) != len(s.Outputs) {
		t.Errorf("the directory holds %q, the summary names %q", got, s.Outputs)
	}
	for _, name := range s.Outputs {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || len(data) == 0 || strings.HasSuffix(name, ".csv") && !bytes.HasSuffix(data, []byte("\n")) {
			t.Errorf("%s is incomplete (%v)", name, err)
		}
	}
}
