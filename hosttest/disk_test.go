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
)

// savedRun returns the process, not yet started, of a run whose run directory is on the given disk.
func savedRun(c *cluster, disk, file string, more ...string) *process {
	return &process{t: c.t, dir: c.dir, name: "run", program: program(), args: append([]string{
		"run", file, "--data", filepath.Join(disk, "run"), "--checkpoint-every", "100ms", "--out", "alone", "-o", "json", "--no-progress",
	}, more...)}
}

// says waits until the process's log contains text.
func (p *process) says(text string, within time.Duration) {
	p.t.Helper()
	for began := time.Now(); !strings.Contains(p.log(), text); time.Sleep(20 * time.Millisecond) {
		if !p.alive() || time.Since(began) > within {
			p.t.Fatalf("%s does not say %q after %v:\n%s", p.name, text, time.Since(began), last(p.log()))
		}
	}
}

// halt stops a run with SIGTERM and returns the simulated time of its last checkpoint, in seconds.
func (p *process) halt(folder string) (at float64) {
	p.t.Helper()
	p.signal(syscall.SIGTERM)
	p.ends(resumable)
	return p.saved(folder)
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
func (p *process) saved(folder string) (at float64) {
	p.t.Helper()
	out, err := run(context.Background(), p.dir, p.program, "checkpoint", "ls", folder, "-o", "json")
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

// resumable is the exit code of a run that was stopped by a signal and has a checkpoint.
const resumable = 75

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

// TestFault18DiskFull fills the checkpoint disk during a run and then frees it. The run reports
// both, and ends with the same results as a run without checkpoints.
func TestFault18DiskFull(t *testing.T) {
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
	p.says("no checkpoint was written", far)
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	p.says("checkpointing recovered", far)
	undisturbed(c, disk, file, p)
}

// TestFault18DiskFullOfNodes is like TestFault18DiskFull for a run on local nodes, which keep their
// own data elsewhere.
func TestFault18DiskFullOfNodes(t *testing.T) {
	t.Parallel()
	disk := mount(t, "-t", "tmpfs", "-o", "size=400m", "none")
	c := &cluster{t: t, dir: t.TempDir()}
	file := c.scenario(phold(400, "36500 d"))
	p := savedRun(c, disk, file, "--nodes", "2")
	p.start()
	committed(t, disk)
	filler := filepath.Join(disk, "filler")
	if exec.Command("dd", "if=/dev/zero", "of="+filler, "bs=64K").Run() == nil {
		t.Fatal("the disk is not full")
	}
	p.says("no checkpoint was written", far)
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	p.says("checkpointing recovered", far)
	undisturbed(c, disk, file, p)
}

// TestFault18DiskFullAtTheEnd checks that a run on local nodes finishes although the disk of its
// run directory is full, and that a later resume succeeds.
func TestFault18DiskFullAtTheEnd(t *testing.T) {
	t.Parallel()
	long(t, "10 s")
	disk := mount(t, "-t", "tmpfs", "-o", "size=300m", "none")
	c := &cluster{t: t, dir: t.TempDir()}
	p := savedRun(c, disk, c.scenario(lasting(400, 6*time.Second)), "--nodes", "2")
	p.start()
	for began := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		if list, err := filepath.Glob(filepath.Join(disk, "run", "settings")); err != nil || len(list) > 0 {
			break
		}
		if time.Since(began) > far {
			t.Fatalf("no run after %v", far)
		}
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

// TestFault23DiskHangs freezes the checkpoint disk for a while. The run loses nothing and
// continues.
func TestFault23DiskHangs(t *testing.T) {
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
	undisturbed(c, disk, file, p)
}

// hangs is the exit code of a run whose disk hangs, and hungAfter is how long the run waits before
// it exits.
const (
	hangs     = 74
	hungAfter = time.Minute
)

// TestFault23DiskHangsForLong freezes the disk until the run gives up. The kernel lets a process
// that is blocked on a disk exit only once the disk responds. The run then resumes from its last
// checkpoint.
func TestFault23DiskHangsForLong(t *testing.T) {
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
	p.says("the disk holding "+filepath.Join(disk, "run")+" is unresponsive", hungAfter+far)
	thaw()
	p.ends(hangs)
	goesOn(c, disk, file, p.saved(filepath.Join(disk, "run")))
}

// TestFault23DiskOfANodeHangs freezes one node's checkpoint disk. The node logs this and exits, and
// the others recover from the last checkpoint without it.
func TestFault23DiskOfANodeHangs(t *testing.T) {
	t.Parallel()
	long(t, "50 s")
	disk, freeze, thaw := freezable(t)
	defer thaw()
	c := newCluster(t, members(0, 0, 3))
	data := filepath.Join(c.dir, "data-b1")
	if err := errors.Join(os.Mkdir(data, 0o700), os.Symlink(disk, filepath.Join(data, "checkpoints"))); err != nil {
		t.Fatal(err)
	}
	s := endlessScenarios(t)[0]
	c.start()
	job := c.submit(s.file, append(append(often(), "--pace", "10"), s.args...)...)
	c.joined("b0", "b1", "b2")
	freeze()
	c.nodes["b1"].says("checkpoints is unresponsive", far)
	c.asks("b0", "b2")
	c.recovered(1)
	c.joined("b0", "b2")
	c.stopped(job, s)
	thaw()
	c.nodes["b1"].ends(1)
}

// TestFault9RunStoppedForLong suspends a run for longer than a disk may hang. The run must not
// mistake this for a hanging disk.
func TestFault9RunStoppedForLong(t *testing.T) {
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
	undisturbed(c, disk, file, p)
}

// committed waits until a run has a checkpoint.
func committed(t *testing.T, disk string) {
	t.Helper()
	for began := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		head, err := os.ReadFile(filepath.Join(disk, "run", "checkpoints", "head"))
		if err == nil && strings.Contains(string(head), `"number"`) {
			return
		}
		if time.Since(began) > far {
			t.Fatalf("no checkpoint after %v", far)
		}
	}
}

// undisturbed stops an endless run that suffered a fault, and checks that it resumes as if it had
// not.
func undisturbed(c *cluster, disk, file string, p *process) {
	c.t.Helper()
	goesOn(c, disk, file, p.halt(filepath.Join(disk, "run")))
}

// goesOn resumes a run for 100 simulated seconds from its last checkpoint, at the time at, and
// compares the results with those of an undisturbed run.
func goesOn(c *cluster, disk, file string, at float64) {
	c.t.Helper()
	folder := filepath.Join(disk, "run")
	end := until(at, 100)
	out, err := run(context.Background(), c.dir, append([]string{program(), "resume", folder, "-o", "json", "--no-progress"}, end...)...)
	if err != nil {
		c.t.Fatal(err)
	}
	want := c.alone(file, append(end, "--out", "undisturbed")...)
	if got := parse(c.t, out); got.Digest != want.Digest || got.Events != want.Events {
		c.t.Errorf("digest %s of %d events, undisturbed %s of %d", got.Digest, got.Events, want.Digest, want.Events)
	}
	sameFiles(c.t, filepath.Join(c.dir, "alone"), filepath.Join(c.dir, "undisturbed"))
	if _, err := run(context.Background(), c.dir, program(), "checkpoint", "verify", folder); err != nil {
		c.t.Error(err)
	}
}
