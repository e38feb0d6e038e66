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
//
// The peak of a run depends on when its garbage is collected: with 5 million people, it has been
// 2,110 and 3,077 MiB. Two forks from day 30 on one worker peak at 2,265 MiB, and each further
// worker adds 2,132 MiB.
func BenchmarkMemoryOfAFork(b *testing.B) {
	const example = "../../../examples/population"
	dir := b.TempDir()
	check(b, os.CopyFS(dir, os.DirFS(example)))
	peakOf(b, example, "go", "build", "-o", filepath.Join(dir, "population"))
	people := cmp.Or(os.Getenv("SIMNODE_PEOPLE"), "500000")
	peakOf(b, example, "go", "build", "-o", filepath.Join(dir, "people"), "./generate")
	peakOf(b, dir, "./people", "-people", people)
	run := peakOf(b, dir, "./population", "run", "study.yaml")
	peakOf(b, dir, "./population", "run", "study.yaml", "--end", "31d", "--data", "base",
		"--checkpoint-every-sim", "30d", "--keep-every", "1")
	var fork peak
	for b.Loop() {
		fork = peakOf(b, dir, "./population", "sweep", "policies.yaml", "--from", "base@30d", "--fresh",
			"--replications", "1", "--vary", "params.policy=none,close_work", "--workers", "1")
	}
	b.ReportMetric(run.total, "run-MiB")
	b.ReportMetric(fork.total, "fork-MiB")
	b.ReportMetric(fork.total/run.total, "fork/run")
	b.ReportMetric(fork.children, "worker-MiB")
}

// peak has the most MiB that were resident in a process with its children, and in those alone.
type peak struct{ total, children float64 }

// peakOf runs a command.
func peakOf(b *testing.B, dir, program string, args ...string) peak {
	var output bytes.Buffer
	cmd := exec.CommandContext(b.Context(), program, args...)
	cmd.Dir = dir
	cmd.Stdout, cmd.Stderr = &output, &output
	began := time.Now()
	check(b, cmd.Start())
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	var most peak
	for {
		select {
		case <-time.After(20 * time.Millisecond):
			own, children := resident(fmt.Sprint(cmd.Process.Pid))
			most = peak{max(most.total, own+children), max(most.children, children)}
		case err := <-ended:
			if err != nil {
				b.Fatalf("%v: %v\n%s", cmd, err, &output)
			}
			b.Logf("%.0f MiB in %.0f s: %v", most.total, time.Since(began).Seconds(), cmd)
			return most
		}
	}
}

// resident returns the MiB of a process and of its descendants. One that has just ended has none.
func resident(pid string) (own, descendants float64) {
	var size, pages int
	statm, _ := os.ReadFile("/proc/" + pid + "/statm")
	_, _ = fmt.Sscan(string(statm), &size, &pages)
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			ofChild, further := resident(child)
			descendants += ofChild + further
		}
	}
	return float64(pages*os.Getpagesize()) / (1 << 20), descendants
}
