//go:build linux

package e2e

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
)

// study is a user's own program with its files. Its commands take as long as the size of the
// population demands, so only the timeout of all tests limits them.
type study struct {
	*space
	// programs is the directory with the executables, and dir the one in which they run.
	programs, dir string
}

// step is a command of a study.
type step struct {
	*study
	stdout bytes.Buffer
	stderr bytes.Buffer
	ended  chan struct{}
	// err is valid once ended is closed.
	err error
}

func (s *study) start(line string) *step {
	s.Helper()
	words := strings.Fields(line)
	cmd := exec.CommandContext(s.Context(), filepath.Join(s.programs, words[0]), words[1:]...)
	p := &step{study: s, ended: make(chan struct{})}
	cmd.Dir = s.dir
	cmd.Stdout = &p.stdout
	cmd.Stderr = io.MultiWriter(s.Output(), &p.stderr)
	began := time.Now()
	s.must("", cmd.Start())
	go func() {
		defer close(p.ended)
		p.err = cmd.Wait()
		peak := cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss >> 10
		s.Logf("%s: %v, largest process %d MiB", line, time.Since(began).Round(time.Second), peak)
	}()
	s.Cleanup(func() { <-p.ended })
	return p
}

func (p *step) wait() {
	p.Helper()
	<-p.ended
	p.must("", p.err)
}

// said checks the standard error of a command that has ended.
func (p *step) said(texts ...string) {
	p.Helper()
	for _, text := range texts {
		if !strings.Contains(p.stderr.String(), text) {
			p.Errorf("the command has not said %q", text)
		}
	}
}

// summary waits for a command with -o json.
func (p *step) summary() (s struct {
	Digest       string
	Runs, Failed int
}) {
	p.Helper()
	p.wait()
	p.must("", json.Unmarshal(p.stdout.Bytes(), &s))
	return s
}

// await waits for something that must happen before the command ends.
func (p *step) await(what string, met func() bool) {
	p.Helper()
	for !met() {
		select {
		case <-p.ended:
			p.Fatalf("the command has ended before %s: %v", what, p.err)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// This test is not parallel, because it needs the processors.
func TestPopulationFromATableToItsForks(t *testing.T) {
	s := &study{newSpace(t), os.Getenv("SIMNODE_E2E_STUDY"), t.ArtifactDir()}
	for _, name := range []string{"study.yaml", "policies.yaml"} {
		text, err := os.ReadFile(filepath.Join("../../examples/population", name))
		s.must("", err)
		s.must("", os.WriteFile(filepath.Join(s.dir, name), text, 0o666))
	}
	s.start("generate -out people.parquet -people " + cmp.Or(os.Getenv("SIMNODE_PEOPLE"), "300000")).wait()
	want := s.start("population run study.yaml --out one --no-progress -o json").summary()

	// At three days a second or less, half a minute is left for the kill.
	run := s.start("population k8s run study.yaml --ranks 2 --workers 1 --claim store --pace 259200 " +
		"--checkpoint-every-sim 30d --keep-every 1 --out pods -o json " +
		"--image " + os.Getenv("SIMNODE_E2E_STUDY_IMAGE") + " --namespace " + s.namespace)
	place := filepath.Join(s.store, "study")
	run.await("day 30 was archived", func() bool {
		day30 := saved.Choice{At: sim.Time(30 * sim.Day)}
		archived := filepath.Join(place, "checkpoints")
		_, _, err := day30.FindArchived(t.Context(), archived)
		return err == nil
	})
	s.signal(s.podOf("study", "study-1"), syscall.SIGKILL)
	if got := run.summary(); got.Digest == "" || got.Digest != want.Digest {
		t.Errorf("the pods have digest %q, and one process %q", got.Digest, want.Digest)
	}
	ends := s.terminations("study")
	if !slices.ContainsFunc(ends, func(e termination) bool { return e.ExitCode == 137 }) {
		t.Errorf("no pod was killed: %+v", ends)
	}
	if tables, _ := filepath.Glob(filepath.Join(s.store, ".shared", "tables", "*")); len(tables) != 1 {
		t.Errorf("the store has the large tables %q, want one: is the file larger than 4 MiB?", tables)
	}

	s.start("population k8s checkpoint study --at 30d --out day30 --namespace " + s.namespace).wait()
	forks := s.start("population sweep policies.yaml --from day30 --replications 2 -o json").summary()
	if forks.Runs != 6 || forks.Failed != 0 {
		t.Errorf("got %d forks, of which %d have failed; want 6 and none", forks.Runs, forks.Failed)
	}
}
