//go:build linux

package hosttest

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/cli"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
)

// programEnv names the environment variable that holds the path of the test binary. A process that
// inherits it acts as cmd/simnode, which saves linking that program too.
const programEnv = "SIMNODE_UNDER_TEST"

func TestMain(m *testing.M) {
	if program() != "" {
		os.Args[0] = "simnode"
		cli.Main(append(models.All(), bulky(), ledger())...)
	}
	self, err := os.Executable()
	// The tests mostly wait, so three fit on two processors. With more, their nodes starve.
	// The command line is parsed later, and overrides this.
	parallel := strconv.Itoa(max(3, runtime.GOMAXPROCS(0)))
	if err := errors.Join(err, os.Setenv(programEnv, self), flag.Set("test.parallel", parallel)); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(tier.WithNodes{M: m})
}

func program() string { return os.Getenv(programEnv) }

// waitLimit is the timeout of waits that end much earlier unless something is wrong.
const waitLimit = 90 * time.Second

// poll reports whether holds returns true within waitLimit.
func poll(holds func() bool) bool { return pollWithin(waitLimit, holds) }

// pollWithin reports whether holds returns true within limit. It pauses for longer after an
// expensive call, to leave the processors to the nodes.
func pollWithin(limit time.Duration, holds func() bool) bool {
	for began := time.Now(); time.Since(began) < limit; {
		called := time.Now()
		if holds() {
			return true
		}
		time.Sleep(min(10*time.Millisecond+4*time.Since(called), 100*time.Millisecond))
	}
	return false
}

// lengthy runs a test in parallel with others, or skips it under -short.
func lengthy(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("takes several seconds")
	}
	t.Parallel()
}

// long skips the test unless long tests are enabled.
func long(t *testing.T, takes string) {
	t.Helper()
	if !tier.IsLong() {
		t.Skipf("takes %s; SIMNODE_LONG_TESTS=1 runs it", takes)
	}
}

// process is a simnode process that can be killed, suspended and restarted.
type process struct {
	t    testing.TB
	dir  string
	name string
	// enter is the command prefix that runs the process on its own host. It is empty for this host.
	enter   []string
	program string
	args    []string
	// user is nil for the user who runs the tests.
	user *user
	// cmd is nil while the process is not running.
	cmd *exec.Cmd
}

// start starts the process, and appends its output to its log.
func (p *process) start() {
	p.t.Helper()
	log, err := os.OpenFile(p.logFile(), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		p.t.Fatal(err)
	}
	defer log.Close()
	args := append(append(append([]string{}, p.enter...), p.program), p.args...)
	p.cmd = exec.Command(args[0], args[1:]...)
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = p.dir, log, log
	// Kill the process if the test binary is killed.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if p.user != nil {
		p.user.owns(p.cmd)
	}
	if err := p.cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(p.kill)
}

func (p *process) logFile() string { return filepath.Join(p.dir, p.name+".log") }

// log returns all output of the process.
func (p *process) log() string {
	text, err := os.ReadFile(p.logFile())
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		p.t.Error(err)
	}
	return string(text)
}

func (p *process) signal(s syscall.Signal) {
	p.t.Helper()
	if err := syscall.Kill(-p.cmd.Process.Pid, s); err != nil {
		p.t.Fatalf("%s: %v", p.name, err)
	}
}

// kill kills the process with SIGKILL, if it is running, and waits for it to exit.
func (p *process) kill() {
	if p.cmd == nil {
		return
	}
	_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL) // It may have exited already.
	_ = p.cmd.Wait()                                      // It was killed.
	p.cmd = nil
}

// alive reports whether the process is running or suspended.
func (p *process) alive() bool {
	if p.cmd == nil {
		return false
	}
	state, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.cmd.Process.Pid))
	return err == nil && !bytes.Contains(state, []byte(") Z "))
}

// working returns the ID of the process that does the work. For a standing node, that is the child
// of the process that was started, its monitor.
func (p *process) working() int {
	pid := p.cmd.Process.Pid
	if p.args[0] != "node" || slices.Contains(p.args, "--job") {
		return pid
	}
	tasks, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid)) // the pattern is well formed
	for _, task := range tasks {
		children, _ := os.ReadFile(task) // the thread may have ended
		if _, err := fmt.Sscan(string(children), &pid); err == nil {
			break
		}
	}
	return pid
}

// resident returns the resident memory of the process, in bytes.
func (p *process) resident() (bytes int) {
	p.t.Helper()
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", p.working()))
	var all, pages int
	if err == nil {
		_, err = fmt.Sscan(string(data), &all, &pages)
	}
	if err != nil {
		p.t.Fatalf("memory of %s: %v", p.name, err)
	}
	return pages * os.Getpagesize()
}
