//go:build linux

package hosttest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/wait"
)

// anonymous returns the bytes that a process and its descendants hold, without mapped files.
func anonymous(pid int) int64 {
	bytes := limits.Resident(pid)
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		text, _ := os.ReadFile(list) // the thread may have ended
		for _, field := range strings.Fields(string(text)) {
			child, _ := strconv.Atoi(field)
			bytes += anonymous(child)
		}
	}
	return bytes
}

// peakOfRun returns the peak memory of a run in MiB, and its summary.
func (c *cluster) peakOfRun(file, flags string) (peak float64, summary string) {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), program(), strings.Fields("run "+file+" --record off --no-progress "+flags)...)
	var out bytes.Buffer
	cmd.Dir = c.dir
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Start()
	if err != nil {
		c.t.Fatal(err)
	}
	ended := wait.Go(func() { err = cmd.Wait() })
	for !wait.Within(c.t.Context(), 10*time.Millisecond, ended) {
		peak = max(peak, float64(anonymous(cmd.Process.Pid))/mib)
	}
	if err != nil {
		c.t.Fatalf("%v: %s", err, last(out.String()))
	}
	return peak, out.String()
}

// BenchmarkPeakOfSaving compares the peak memory of runs that save 768 MiB of states, or change
// their regions, with that of plain runs.
//
// The states have 1 KiB each and do not compress. The peaks leave out mapped files.
func BenchmarkPeakOfSaving(b *testing.B) {
	const saving = "--data run --fresh --checkpoint-every-sim 1s"
	digest := regexp.MustCompile(`digest +\w+`)
	for _, x := range []struct{ name, scenario, plain, flags, wanted string }{
		{"checkpoints", "end: 3 s", "", saving, ""},
		{"all-change", "end: 2 s\nparams: {share: 1}", "", saving, ""},
		{"nodes", "end: 2 s\nparams: {share: 1}", "--nodes 2", "--nodes 2 " + saving, ""},
		{"regions", "end: 100 s\nparams: {lookahead: 1 ns}", "--regions 1", "--workers 2 --sync conservative", "1 region from"},
	} {
		b.Run(x.name, func(b *testing.B) {
			c := &cluster{t: b, dir: b.TempDir()}
			file := c.scenario("model: ledger\nseed: 1\n" + x.scenario + "\n")
			for b.Loop() {
				plain, want := c.peakOfRun(file, x.plain)
				peak, got := c.peakOfRun(file, x.flags)
				if d := digest.FindString(want); d == "" || !strings.Contains(got, d) || !strings.Contains(got, x.wanted) {
					b.Fatalf("want %q and %q in:\n%s", d, x.wanted, got)
				}
				b.ReportMetric(plain, "plain-MiB")
				b.ReportMetric(peak, "MiB")
				b.ReportMetric(peak/plain, "times")
			}
		})
	}
}
