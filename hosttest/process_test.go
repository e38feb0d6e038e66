//go:build linux

package hosttest

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"go.uber.org/goleak"
)

// programEnv names the environment variable that holds the path of the program under test.
const programEnv = "SIMNODE_UNDER_TEST"

// longTests names the environment variable that enables long tests.
const longTests = "SIMNODE_LONG_TESTS"

func TestMain(m *testing.M) { os.Exit(testAll(m)) }

func testAll(m *testing.M) int {
	dir, err := os.MkdirTemp("", "simnode-hosttest-")
	if err == nil {
		defer os.RemoveAll(dir)
		err = build(filepath.Join(dir, "simnode"))
	}
	if err == nil {
		err = os.Setenv(programEnv, filepath.Join(dir, "simnode"))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "hosttest:", err)
		return 1
	}
	code := m.Run()
	if err := goleak.Find(); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, "hosttest:", err)
		return 1
	}
	return code
}

// build builds simnode with the given flags for "go build".
func build(to string, flags ...string) error {
	args := append(append([]string{"build"}, flags...), "-o", to, "github.com/simnode/simnode/cmd/simnode")
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	return nil
}

func program() string { return os.Getenv(programEnv) }

// long skips the test unless long tests are enabled.
func long(t *testing.T, takes string) {
	t.Helper()
	if os.Getenv(longTests) == "" {
		t.Skipf("takes %s; %s=1 runs it", takes, longTests)
	}
}

// process is a simnode process that can be killed, suspended and restarted.
type process struct {
	t    *testing.T
	dir  string
	name string
	// enter is the command prefix that runs the process on its own host. It is empty for this host.
	enter   []string
	program string
	args    []string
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

// resident returns the resident memory of the process, in bytes.
func (p *process) resident() (bytes int) {
	p.t.Helper()
	data, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", p.cmd.Process.Pid))
	var all, pages int
	if err == nil {
		_, err = fmt.Sscan(string(data), &all, &pages)
	}
	if err != nil {
		p.t.Fatalf("memory of %s: %v", p.name, err)
	}
	return pages * os.Getpagesize()
}
