package replicate_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// BenchmarkMemoryOfAFork compares the peak memory of all processes of a sweep with that of the run
// that it forks, for the example population. SIMNODE_PEOPLE gives the size.
func BenchmarkMemoryOfAFork(b *testing.B) {
	const example = "../examples/population"
	dir := b.TempDir()
	check(b, os.CopyFS(dir, os.DirFS(example)))
	peakOf(b, example, "go", "build", "-o", filepath.Join(dir, "population"))
	people := cmp.Or(os.Getenv("SIMNODE_PEOPLE"), "500000")
	peakOf(b, example, "go", "build", "-o", filepath.Join(dir, "people"), "./generate")
	peakOf(b, dir, "./people", "-people", people)
	run := peakOf(b, dir, "./population", "run", "study.yaml")
	peakOf(b, dir, "./population", "run", "study.yaml", "--end", "31d", "--data", "base",
		"--checkpoint-every-sim", "30d", "--keep-every", "1")
	sweep := func(workers string) float64 {
		return peakOf(b, dir, "./population", "sweep", "policies.yaml", "--from", "base@30d", "--fresh",
			"--replications", "1", "--set", "sweep.vary={params.policy: [none, close_work]}", "--workers", workers)
	}
	var one, two float64
	for b.Loop() {
		one = sweep("1")
		two = sweep("2")
	}
	b.ReportMetric(run, "run-MiB")
	b.ReportMetric(one, "fork-MiB")
	b.ReportMetric(one/run, "fork/run")
	b.ReportMetric(two-one, "further-worker-MiB")
}

// peakOf runs a command, and returns the most MiB that it and its descendants have had resident.
func peakOf(b *testing.B, dir, program string, args ...string) float64 {
	var output bytes.Buffer
	cmd := exec.CommandContext(b.Context(), program, args...)
	cmd.Dir = dir
	cmd.Stdout, cmd.Stderr = &output, &output
	began := time.Now()
	check(b, cmd.Start())
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for pages := 0; ; {
		select {
		case <-time.After(20 * time.Millisecond):
			pages = max(pages, residentPages(fmt.Sprint(cmd.Process.Pid)))
		case err := <-ended:
			if err != nil {
				b.Fatalf("%v: %v\n%s", cmd, err, &output)
			}
			peak := float64(pages*os.Getpagesize()) / (1 << 20)
			b.Logf("%.0f MiB in %.0f s: %v", peak, time.Since(began).Seconds(), cmd)
			return peak
		}
	}
}

// residentPages counts those of a process and its descendants. One that has just ended has none.
func residentPages(pid string) (pages int) {
	var size int
	statm, _ := os.ReadFile("/proc/" + pid + "/statm")
	_, _ = fmt.Sscan(string(statm), &size, &pages)
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			pages += residentPages(child)
		}
	}
	return pages
}
