//go:build linux

package hosttest

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
)

// savedRun returns the process, not yet started, of a run whose run directory is on the given disk.
func savedRun(c *cluster, disk, file string, more ...string) *process {
	return &process{t: c.t, dir: c.dir, name: "run", program: program(), args: append([]string{
		"run", file, "--data", filepath.Join(disk, "run"), "--checkpoint-every", "100ms", "--out", "alone", "-o", "json", "--no-progress",
	}, more...)}
}

// waitForLog waits until the process's log contains text.
func (p *process) waitForLog(text string, within time.Duration) {
	p.t.Helper()
	began := time.Now()
	pollWithin(within, func() bool { return !p.alive() || strings.Contains(p.log(), text) })
	if !strings.Contains(p.log(), text) {
		p.t.Fatalf("%s does not say %q after %v:\n%s", p.name, text, time.Since(began), last(p.log()))
	}
}

// halt stops a run with SIGTERM and returns the simulated time of its last checkpoint, in seconds.
func (p *process) halt(runDir string) (at float64) {
	p.t.Helper()
	p.signal(syscall.SIGTERM)
	p.ends(exitResumable)
	return p.saved(runDir)
}

// ends waits for the process to exit, and checks its exit code.
func (p *process) ends(code int) {
	p.t.Helper()
	var exit *exec.ExitError
	if err := p.cmd.Wait(); !errors.As(err, &exit) || exit.ExitCode() != code {
		p.t.Fatalf("%s: %v\n%s", p.name, err, last(p.log()))
	}
	p.cmd = nil
}

// saved returns the simulated time of the last checkpoint in a run directory, in seconds.
func (p *process) saved(runDir string) (at float64) {
	p.t.Helper()
	out, err := run(context.Background(), p.dir, p.program, "checkpoint", "ls", runDir, "-o", "json")
	var list struct {
		Checkpoints []struct {
			At float64 `json:"at_s"`
		} `json:"checkpoints"`
	}
	if err == nil {
		err = json.Unmarshal(out, &list)
	}
	if err != nil || len(list.Checkpoints) == 0 {
		p.t.Fatalf("%v: %s\n%s", err, out, last(p.log()))
	}
	return list.Checkpoints[len(list.Checkpoints)-1].At
}

// exitResumable is the exit code of a run that was stopped by a signal and has a checkpoint.
const exitResumable = 75

// until returns the flag that ends a run at the simulated time at+more, in seconds.
func until(at, more float64) []string {
	return []string{"--end", strconv.FormatFloat(at+more, 'f', -1, 64) + " s"}
}

// sh runs a command that may need root, and skips the test if it fails.
func sh(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.Command(args[0], args[1:]...).CombinedOutput(); err != nil {
		t.Skipf("skipped: %s cannot be done here: %v: %s", strings.Join(args, " "), err, out)
	}
}

// mount mounts a file system until the test has ended.
func mount(t *testing.T, args ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	sh(t, append(append([]string{"mount"}, args...), dir)...)
	t.Cleanup(func() {
		if out, err := exec.Command("umount", "-l", dir).CombinedOutput(); err != nil {
			t.Errorf("umount: %v: %s", err, out)
		}
	})
	return dir
}

// TestRunSurvivesAFullDisk fills the checkpoint disk during a run and then frees it. The run
// reports both, and ends with the same results as a run without checkpoints.
func TestRunSurvivesAFullDisk(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	disk := mount(t, "-t", "tmpfs", "-o", "size=400m", "none")
	c := &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(phold(400, "36500 d"))
	p := savedRun(c, disk, file)
	p.start()
	committed(t, disk)
	filler := filepath.Join(disk, "filler")
	if out, err := exec.Command("fallocate", "-l", "200M", filler).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	p.waitForLog("no checkpoint was written", waitLimit)
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	p.waitForLog("checkpointing recovered", waitLimit)
	stopAndCheckResume(c, disk, file, p)
}

// TestRunOnNodesSurvivesAFullDisk is like TestRunSurvivesAFullDisk for a run on local nodes, which
// keep their own data elsewhere.
func TestRunOnNodesSurvivesAFullDisk(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	disk := mount(t, "-t", "tmpfs", "-o", "size=400m", "none")
	c := &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(phold(400, "36500 d"))
	p := savedRun(c, disk, file, append(leisurely(), "--nodes", "2")...)
	p.start()
	committed(t, disk)
	filler := filepath.Join(disk, "filler")
	if exec.Command("dd", "if=/dev/zero", "of="+filler, "bs=64K").Run() == nil {
		t.Fatal("the disk is not full")
	}
	p.waitForLog("no checkpoint was written", waitLimit)
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	p.waitForLog("checkpointing recovered", waitLimit)
	stopAndCheckResume(c, disk, file, p)
}

// TestRunOnNodesFinishesOnAFullDisk checks that a run on local nodes finishes although the disk of
// its run directory is full, and that a later resume succeeds.
func TestRunOnNodesFinishesOnAFullDisk(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	long(t, "10 s")
	disk := mount(t, "-t", "tmpfs", "-o", "size=300m", "none")
	c := &cluster{t: t, dir: t.TempDir()}
	p := savedRun(c, disk, c.scenario(pacedPhold(400, 6*time.Second)), "--nodes", "2")
	p.start()
	if !poll(func() bool { _, err := os.Stat(filepath.Join(disk, "run", "settings")); return err == nil }) {
		t.Fatalf("no run after %v", waitLimit)
	}
	if exec.Command("dd", "if=/dev/zero", "of="+filepath.Join(disk, "filler"), "bs=4K").Run() == nil {
		t.Fatal("the disk is not full")
	}
	if err := p.cmd.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, last(p.log()))
	}
	p.cmd = nil
	if _, err := run(context.Background(), c.dir, p.program, "resume", filepath.Join(disk, "run")); err != nil {
		t.Error(err)
	}
}

// freezable returns a disk on which writes block from freeze until thaw. The caller must defer
// thaw: a frozen disk cannot be unmounted, and a process that is blocked on it cannot be killed.
func freezable(t *testing.T) (disk string, freeze, thaw func()) {
	t.Helper()
	image := filepath.Join(t.TempDir(), "disk")
	sh(t, "truncate", "-s", "700M", image)
	sh(t, "mkfs.ext4", "-q", image)
	disk = mount(t, "-o", "loop", image)
	return disk, func() { sh(t, "fsfreeze", "-f", disk) }, func() { _ = exec.Command("fsfreeze", "-u", disk).Run() }
}

// TestRunSurvivesABriefDiskHang freezes the checkpoint disk for a while. The run loses nothing and
// continues.
func TestRunSurvivesABriefDiskHang(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	long(t, "30 s")
	disk, freeze, thaw := freezable(t)
	defer thaw()
	c := &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(phold(400, "36500 d"))
	p := savedRun(c, disk, file)
	p.start()
	committed(t, disk)
	freeze()
	time.Sleep(15 * time.Second)
	thaw()
	stopAndCheckResume(c, disk, file, p)
}

// exitDiskHangs is the exit code of a run whose disk hangs, and hungAfter is how long the run waits
// before it exits.
const (
	exitDiskHangs = 74
	hungAfter     = time.Minute
)

// TestRunExitsAfterALongDiskHang freezes the disk until the run gives up. The kernel lets a process
// that is blocked on a disk exit only once the disk responds. The run then resumes from its last
// checkpoint.
func TestRunExitsAfterALongDiskHang(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	long(t, "80 s")
	disk, freeze, thaw := freezable(t)
	defer thaw()
	c := &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(phold(400, "36500 d"))
	p := savedRun(c, disk, file)
	p.start()
	committed(t, disk)
	freeze()
	p.waitForLog("the disk holding "+filepath.Join(disk, "run")+" is unresponsive", hungAfter+waitLimit)
	thaw()
	p.ends(exitDiskHangs)
	checkResume(c, disk, file, p.saved(filepath.Join(disk, "run")))
}

// TestRecoveryAfterANodesDiskHangs freezes one node's checkpoint disk. The node logs this and
// exits, and the others recover from the last checkpoint without it.
func TestRecoveryAfterANodesDiskHangs(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	long(t, "50 s")
	disk, freeze, thaw := freezable(t)
	defer thaw()
	c := newCluster(t, nodeSpecs(0, 0, 3))
	data := filepath.Join(c.dir, "data-b1")
	if err := errors.Join(os.Mkdir(data, 0o700), os.Symlink(disk, filepath.Join(data, "checkpoints"))); err != nil {
		t.Fatal(err)
	}
	s := endlessScenarios(t)[0]
	c.start()
	job := c.submit(s.file, append(append(frequentCheckpoints(), "--pace", "10"), s.args...)...)
	c.waitMembers("b0", "b1", "b2")
	freeze()
	c.nodes["b1"].waitForLog("checkpoints is unresponsive", waitLimit)
	c.useAPIsOf("b0", "b2")
	c.recovered(1)
	c.waitMembers("b0", "b2")
	c.stopAndCompare(job, s)
	thaw()
	c.nodes["b1"].ends(1)
}

// TestSuspensionIsNotMistakenForADiskHang suspends a run for longer than a disk may hang. The run
// must not mistake this for a hanging disk.
func TestSuspensionIsNotMistakenForADiskHang(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	long(t, "90 s")
	disk, c := t.TempDir(), &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(phold(400, "36500 d"))
	p := savedRun(c, disk, file)
	p.start()
	committed(t, disk)
	p.signal(syscall.SIGSTOP)
	time.Sleep(hungAfter + 15*time.Second)
	p.signal(syscall.SIGCONT)
	time.Sleep(5 * time.Second)
	stopAndCheckResume(c, disk, file, p)
}

// committed waits until a run has a checkpoint.
func committed(t *testing.T, disk string) {
	t.Helper()
	if !poll(func() bool {
		head, err := os.ReadFile(filepath.Join(disk, "run", "checkpoints", "head"))
		return err == nil && strings.Contains(string(head), `"number"`)
	}) {
		t.Fatalf("no checkpoint after %v", waitLimit)
	}
}

// stopAndCheckResume stops an endless run that suffered a fault, and checks that it resumes as if
// it had not.
func stopAndCheckResume(c *cluster, disk, file string, p *process) {
	c.t.Helper()
	checkResume(c, disk, file, p.halt(filepath.Join(disk, "run")))
}

// checkResume resumes a run for 100 simulated seconds from its last checkpoint, at the time at, and
// compares the results with those of an undisturbed run.
func checkResume(c *cluster, disk, file string, at float64) {
	c.t.Helper()
	runDir := filepath.Join(disk, "run")
	end := until(at, 100)
	out, err := run(context.Background(), c.dir, append([]string{program(), "resume", runDir, "--pace", "none", "-o", "json", "--no-progress"}, end...)...)
	if err != nil {
		c.t.Fatal(err)
	}
	want := c.alone(file, append(end, "--out", "undisturbed")...)
	if got := parse(c.t, out); got.Digest != want.Digest || got.Events != want.Events {
		c.t.Errorf("digest %s of %d events, undisturbed %s of %d", got.Digest, got.Events, want.Digest, want.Events)
	}
	sameFiles(c.t, filepath.Join(c.dir, "alone"), filepath.Join(c.dir, "undisturbed"))
	if _, err := run(context.Background(), c.dir, program(), "checkpoint", "verify", runDir); err != nil {
		c.t.Error(err)
	}
}
