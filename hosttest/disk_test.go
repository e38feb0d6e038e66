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

// savedRun is a run whose checkpoints are on a disk of its own.
func savedRun(c *cluster, disk, file string, more ...string) *process {
	return &process{t: c.t, dir: c.dir, name: "run", program: program(), args: append([]string{
		"run", file, "--data", filepath.Join(disk, "run"), "--checkpoint-every", "100ms", "--out", "alone", "-o", "json", "--no-progress",
	}, more...)}
}

// says waits until a process has said something.
func (p *process) says(text string, within time.Duration) {
	p.t.Helper()
	for began := time.Now(); !strings.Contains(p.log(), text); time.Sleep(20 * time.Millisecond) {
		if !p.alive() || time.Since(began) > within {
			p.t.Fatalf("%s does not say %q after %v:\n%s", p.name, text, time.Since(began), last(p.log()))
		}
	}
}

// halt ends a run by SIGTERM and returns the simulated time of its last checkpoint, in seconds.
func (p *process) halt(folder string) (at float64) {
	p.t.Helper()
	p.signal(syscall.SIGTERM)
	p.ends(resumable)
	return p.saved(folder)
}

// ends waits for the end of a process, which is to have an exit code.
func (p *process) ends(code int) {
	p.t.Helper()
	var exit *exec.ExitError
	if err := p.cmd.Wait(); !errors.As(err, &exit) || exit.ExitCode() != code {
		p.t.Fatalf("%s: %v\n%s", p.name, err, last(p.log()))
	}
	p.cmd = nil
}

// saved returns the simulated time of the last checkpoint in a run's folder, in seconds.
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

// resumable is how a run ends that was stopped by a signal and has a checkpoint.
const resumable = 75

// until is the flag of a run that ends so many seconds after a simulated time.
func until(at, more float64) []string {
	return []string{"--end", strconv.FormatFloat(at+more, 'f', -1, 64) + " s"}
}

// sh runs a command as root, or skips the test if it cannot be done here.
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

// TestFault18DiskFull lets the disk of the checkpoints fill up and get room again while a run goes on: it says so,
// loses nothing, and its end is that of a run without a disk.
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

// TestFault18DiskFullOfNodes is the same with a run on nodes, which have their own data elsewhere.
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

// TestFault18DiskFullAtTheEnd: a run on nodes whose folder has no room left ends all the same, and says so when it is asked
// again.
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

// freezable is a disk that can be made to hang: what would change it waits until thaw is called. That must be deferred: a
// frozen disk cannot be unmounted, and who waits for it cannot be killed.
func freezable(t *testing.T) (disk string, freeze, thaw func()) {
	t.Helper()
	image := filepath.Join(t.TempDir(), "disk")
	sh(t, "truncate", "-s", "700M", image)
	sh(t, "mkfs.ext4", "-q", image)
	disk = mount(t, "-o", "loop", image)
	return disk, func() { sh(t, "fsfreeze", "-f", disk) }, func() { _ = exec.Command("fsfreeze", "-u", disk).Run() }
}

// TestFault23DiskHangs lets the disk of the checkpoints hang for a while: nothing is lost, and the run goes on.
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

// hangs is how a run ends whose disk hangs, and hungAfter how long that takes.
const (
	hangs     = 74
	hungAfter = time.Minute
)

// TestFault23DiskHangsForLong lets the disk hang until the run gives up. The system takes a process that waits for a disk
// away when the disk answers, and not before; then the run goes on where it was.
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

// TestFault23DiskOfANodeHangs lets the disk of a node's checkpoints hang: the node says so and gives up, and the others go on
// without it from the last checkpoint.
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

// TestFault9RunStoppedForLong stops a run for longer than a disk may hang, which is no fault of the disk.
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

// undisturbed stops an endless run that was disturbed, and sees that it goes on as if it had not been.
func undisturbed(c *cluster, disk, file string, p *process) {
	c.t.Helper()
	goesOn(c, disk, file, p.halt(filepath.Join(disk, "run")))
}

// goesOn goes on with a run for a while after its last checkpoint, which was at that time, and compares its end with that of
// a run that was not disturbed.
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
