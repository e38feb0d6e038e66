//go:build linux

package e2e

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
)

// shop is a study of testdata/shop. Neither the image nor the program simnode has that model.
type shop struct {
	*study
	// source is a copy of the model's package. It lies in this module, to share its dependencies.
	source string
}

func newShop(t *testing.T) *shop {
	s := &shop{study: &study{newSpace(t), filepath.Dir(os.Getenv("SIMNODE_E2E_PROGRAM")), t.ArtifactDir()}}
	cache, err := exec.Command("go", "env", "GOCACHE").Output()
	t.Setenv("GOCACHE", strings.TrimSpace(s.must(string(cache), err)))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	parent := s.must(os.MkdirTemp(s.must(filepath.Abs("testdata")), "edited-"))
	t.Cleanup(func() { _ = os.RemoveAll(parent) })
	s.source = filepath.Join(parent, "shop")
	s.must("", os.CopyFS(s.source, os.DirFS("testdata/shop")))
	s.must("", os.WriteFile(filepath.Join(s.dir, "day.yaml"), []byte("model: shop\nend: 20 d\n"), 0o666))
	return s
}

// k8sRun starts k8s run with the model as it is now.
func (s *shop) k8sRun(flags string) *step {
	return s.start("simnode k8s run day.yaml --build " + s.source + " --claim store --workers 1 -o json " +
		"--namespace " + s.namespace + " " + flags)
}

func (s *shop) edit(from, to string) {
	file := filepath.Join(s.source, "main.go")
	text, err := os.ReadFile(file)
	s.must("", err)
	s.must("", os.WriteFile(file, bytes.Replace(text, []byte(from), []byte(to), 1), 0o666))
}

// wantTakings waits for a run, in which 100 tills sell once an hour for 20 days at a mean price.
func (s *shop) wantTakings(run *step, price int) {
	s.Helper()
	run.wait()
	var got struct{ Results struct{ Takings int } }
	s.must("", json.Unmarshal(run.stdout.Bytes(), &got))
	if want := 100 * 24 * 20 * price; got.Results.Takings != want {
		s.Fatalf("the takings are %d, want %d", got.Results.Takings, want)
	}
}

// This test is not parallel, because it needs the processors to compile.
//
//simnode:norace it needs a real Kubernetes, whose pods run another build
func TestRunEditForkAndAddReplications(t *testing.T) {
	s := newShop(t)
	const weekly = "--checkpoint-every-sim 7d --keep-every 1"
	const base = "--ranks 2 " + weekly

	// At a day a second or less, 13 s are left for the kill.
	run := s.k8sRun(base + " --pace 86400")
	run.await("day 7 was archived", func() bool {
		day7 := saved.Choice{At: sim.Time(7 * sim.Day)}
		_, _, err := day7.FindArchived(t.Context(), filepath.Join(s.store, "day", "checkpoints"))
		return err == nil
	})
	s.signal(s.podOf("day", "day-1"), syscall.SIGKILL)
	s.wantTakings(run, 2)
	ends := s.terminations("day")
	if !slices.ContainsFunc(ends, func(e termination) bool { return e.ExitCode == 137 }) {
		t.Errorf("no pod was killed: %+v", ends)
	}

	s.crashAfterAnEdit(base)

	s.edit("const surcharge = 0", "const surcharge = 6")
	again := s.k8sRun(base)
	s.wantTakings(again, 5)
	again.said("does not use", "--resume=", "k8s prune day")
	s.call("delete", "day", "--dry-run").ends(0, "would delete 3 executables")
	s.call("prune", "day").ends(0, " removed\n", "removed 2 earlier executables")
	if list := s.simnode("k8s", "list", "--claim", "store", "-o", "json"); !strings.Contains(list, `"programs"`) {
		t.Errorf("the list lacks the programs:\n%s", list)
	}

	const design = " --from day@7d --vary params.share=1,0.5 --replications "
	for _, want := range []struct {
		replications string
		runs         int
	}{{"2", 4}, {"5", 10}} {
		forks := s.k8sRun("--name what-if --parts 2" + design + want.replications).summary()
		if forks.Runs != want.runs || forks.Failed != 0 {
			t.Fatalf("got %d forks, of which %d have failed; want %d and none", forks.Runs, forks.Failed, want.runs)
		}
	}

	build := exec.Command("go", "build", "-trimpath", "-ldflags=-s", "-o", filepath.Join(s.programs, "shop"), s.source)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	build.Stderr = t.Output()
	s.must("", build.Run())
	forgotten := s.start("shop k8s run day.yaml --name forgotten --ranks 1 --claim store --namespace " + s.namespace)
	<-forgotten.ended
	forgotten.said("unknown model", "--build DIR")
	one := s.start("shop run day.yaml --data day --out one -o json " + weekly)
	if got, want := again.summary().Digest, one.summary().Digest; got == "" || got != want {
		t.Errorf("the pods have digest %q, and one process %q", got, want)
	}
	s.start("shop sweep day.yaml --out here" + design + "5").wait()
	points := func(dir string) string {
		text, err := os.ReadFile(filepath.Join(s.dir, dir, "points.csv"))
		return s.must(string(text), err)
	}
	if got, want := points("out/what-if"), points("here"); got != want {
		t.Errorf("the pods' forks give\n%s\nand those on one machine\n%s", got, want)
	}

	s.editWhileItRuns()
}

// crashAfterAnEdit checks that a program which crashes costs neither the results, nor the run, nor
// the executable of the finished one. It takes the edit back.
func (s *shop) crashAfterAnEdit(flags string) {
	s.edit("t.Takings += surcharge", `panic("a mistake")`)
	crashed := s.k8sRun(flags)
	if <-crashed.ended; exitCode(crashed.err) != 1 || strings.Contains(crashed.stderr.String(), "--fresh") {
		s.Fatalf("the edit ends with %v, or advises --fresh", crashed.err)
	}
	crashed.said("k8s results day", "the program was build ")
	s.call("prune", "day").ends(0, "no newer program has finished")
	s.call("delete", "day", "--dry-run").ends(0, "would delete 2 executables")
	s.call("results", "day", "--out", s.TempDir()).ends(1, "the last job that finished", "takings", "a mistake")
	s.edit(`panic("a mistake")`, "t.Takings += surcharge")
}

// editWhileItRuns checks that no refused command disturbs a job.
func (s *shop) editWhileItRuns() {
	const slow = "--name slow --ranks 1 --checkpoint-every 1s"
	paced := s.k8sRun(slow + " --pace 1000")
	s.awaitLog("slow", "checkpoint archived")
	job := s.get("job/slow", "{.metadata.uid}")

	s.edit("const price = 2", "const price = 4")
	for flags, says := range map[string]string{"": "k8s results slow --wait", " --resume": "keeps running"} {
		refused := s.k8sRun(slow + flags)
		if <-refused.ended; exitCode(refused.err) != 2 || s.get("job/slow", "{.metadata.uid}") != job {
			s.Fatalf("with %q, the job was not left alone: %v", flags, refused.err)
		}
		refused.said(says)
	}
	s.until("the status shows the simulated time", func() bool {
		return strings.Contains(s.simnode("k8s", "status", "slow"), " of 20d")
	})
	s.simnode("k8s", "stop", "slow")
	<-paced.ended
	s.call("status", "slow").ends(0, "stopped", "checkpoint  at ")
	s.wantTakings(s.k8sRun(slow), 7)

	s.edit("const price = 4", "const price = 5")
	refused := s.k8sRun(slow + " --resume")
	if <-refused.ended; exitCode(refused.err) != 2 || strings.Contains(refused.stderr.String(), "--fresh") {
		s.Fatalf("--resume ends with %v, or advises --fresh", refused.err)
	}
	s.call("results", "slow", "--out", s.TempDir()).ends(2, "the last job that finished", "takings", "without --resume")
	s.call("run", s.file("day.yaml", "model: shop\n")).ends(2, "unknown model", "--build DIR")
}
