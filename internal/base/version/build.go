package version

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"

	"github.com/cespare/xxhash/v2"
)

// procExecutable is the running executable on Linux, even after a rebuild has replaced its file.
const procExecutable = "/proc/self/exe"

// running is this process's executable. It is looked up at startup, before a rebuild is likely to
// have replaced the file.
var running = findRunning()

// Build returns a hash of the running executable, or "" if it cannot be read.
func Build() string { return running.build() }

// BuildOf returns what Build returns in the given executable.
func BuildOf(executable []byte) string { return fmt.Sprintf("%016x", xxhash.Sum64(executable)) }

// ReadExecutable returns the content of the running executable.
func ReadExecutable() ([]byte, error) { return os.ReadFile(running.path) }

// Command returns a command that starts the running executable again. It returns an error if the
// system can start a program only by its path, and another build has replaced the file.
func Command(args ...string) (*exec.Cmd, error) { return running.command(args) }

// RestoreName sets the process name to the program's name, in a process started by Command. Linux
// would otherwise list the process as "exe".
func RestoreName() {
	const nameFile = "/proc/self/comm"
	if name, _ := os.ReadFile(nameFile); string(name) == "exe\n" {
		_ = os.WriteFile(nameFile, []byte(filepath.Base(os.Args[0])), 0) // only for display
	}
}

// executable is the file of a running program.
type executable struct {
	// name is the path that users know.
	name string
	// path is where the file is read and started.
	path string
	// atStart describes the file when the program started. It is nil if there was none.
	atStart os.FileInfo
	build   func() string
}

func findRunning() *executable {
	name, _ := os.Executable() // Without a path, command reports the error.
	if _, err := os.Stat(procExecutable); err == nil && runtime.GOOS == "linux" {
		return newExecutable(name, procExecutable)
	}
	return newExecutable(name, name)
}

func newExecutable(name, path string) *executable {
	e := &executable{name: name, path: path}
	e.atStart, _ = os.Stat(path)
	e.build = sync.OnceValue(func() string {
		hash := hashFile(path)
		if !e.isReplaced() {
			return hash
		}
		// The original file is gone. Hash its size and time instead, so that this program is not
		// mistaken for the new build.
		stamp := fmt.Sprint(e.atStart.Size(), e.atStart.ModTime().UnixNano())
		return fmt.Sprintf("%016x", xxhash.Sum64String(stamp))
	})
	return e
}

// isReplaced reports whether the file has been written or removed since the program started.
func (e *executable) isReplaced() bool {
	if e.path == procExecutable || e.atStart == nil {
		return false
	}
	now, err := os.Stat(e.path)
	if err != nil || !os.SameFile(now, e.atStart) {
		return true
	}
	return now.Size() != e.atStart.Size() || !now.ModTime().Equal(e.atStart.ModTime())
}

func (e *executable) command(args []string) (*exec.Cmd, error) {
	if e.atStart == nil {
		return nil, fmt.Errorf("this program cannot find its executable %q", e.name)
	}
	if e.isReplaced() && hashFile(e.path) != e.build() {
		return nil, fmt.Errorf("the executable %s has changed since this program started: start the "+
			"program again, from a copy if you will rebuild it while it runs", e.name)
	}
	cmd := exec.Command(e.path, args...)
	cmd.Args[0] = e.name
	return cmd, nil
}

// hashFile returns "" for a file that cannot be read.
func hashFile(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	hash := xxhash.New()
	if _, err := io.Copy(hash, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%016x", hash.Sum64())
}
