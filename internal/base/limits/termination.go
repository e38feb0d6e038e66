package limits

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/diagnosis"
)

const (
	// terminationVariable is the environment variable that replaces defaultTermination. An empty
	// value disables the log.
	terminationVariable = "SIMNODE_TERMINATION_LOG"
	defaultTermination  = "/dev/termination-log"
	// maxMessage is the number of bytes of a termination message that Kubernetes keeps.
	maxMessage = 4096
)

// TerminationLog is the file in which a container records why it ended. Kubernetes copies it into
// the pod's status. A nil *TerminationLog does nothing. It is safe for concurrent use.
type TerminationLog struct {
	group cgroup
	// kills is the group's number of out-of-memory kills when the log was opened.
	kills int64
	ended chan struct{}

	mu sync.Mutex
	// file is nil after End. Its offset stays 0, so that a crash report overwrites the message.
	file    *os.File
	message string
}

// OpenTerminationLog opens /dev/termination-log if it exists, or the file that
// SIMNODE_TERMINATION_LOG names. It returns nil if there is no such file or another process has
// locked it: a parent, or the main process of the container in which this process was started.
//
// A killed process has no time to write. Until End is called, the file therefore holds a message
// that is true if the process is killed.
func OpenTerminationLog() (*TerminationLog, error) {
	name, named := os.LookupEnv(terminationVariable)
	if !named {
		// Ignore errors, because the user did not ask for this log.
		l, _ := openTerminationLog(defaultTermination, 0, ownCgroup("memory"))
		return l, nil
	}
	if name == "" {
		return nil, nil
	}
	l, err := openTerminationLog(name, os.O_CREATE, ownCgroup("memory"))
	if err != nil {
		return nil, fmt.Errorf("no termination message will be written: %w; set %s to a file that can be written", err, terminationVariable)
	}
	return l, nil
}

func openTerminationLog(name string, flags int, c cgroup) (*TerminationLog, error) {
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", name)
	}
	file, err := os.OpenFile(name, os.O_WRONLY|flags, 0o644)
	if err != nil {
		return nil, err
	}
	if lockedByOther(file) {
		return nil, file.Close()
	}
	if err := debug.SetCrashOutput(file, debug.CrashOptions{}); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	l := &TerminationLog{group: c, kills: c.kills(), ended: make(chan struct{}), file: file}
	c.watch(l.ended, func(m memory) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.write(ifKilled(m))
	})
	return l, nil
}

// ifKilled returns the message for a process that is killed before End. It is shorter than any
// crash report, which must overwrite it completely.
func ifKilled(m memory) string {
	if m.limit == 0 {
		return "killed without warning: by SIGKILL, or because the machine had no memory left"
	}
	seen := fmt.Sprintf("%s of the limit of %s last seen in use", bytesize.MiB(m.used), bytesize.MiB(m.limit))
	if m.exhausted {
		return "out of memory: " + seen + "; raise the memory limit, or use more nodes or fewer workers" +
			diagnosis.Diagnosis{Cause: diagnosis.KilledForMemory}.Line()
	}
	return "killed by SIGKILL or out of memory: " + seen + "; if the reason is OOMKilled, raise the memory limit"
}

// Explain returns message as End writes it, but not shortened. If child processes were killed for
// lack of memory, it starts with that, because the error that follows may only be a symptom.
func (l *TerminationLog) Explain(message string) string {
	if l == nil {
		return message
	}
	if n := l.group.kills() - l.kills; n > 0 {
		text, d := diagnosis.Cut(message)
		d.Cause = diagnosis.KilledForMemory
		return fmt.Sprintf("%s (processes killed: %d)\n%s%s", l.group.outOfMemory(), n, text, d.Line())
	}
	return message
}

// End writes the reason why the process ends; see Explain. Only the first call has an effect.
func (l *TerminationLog) End(message string) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return
	}
	if message = l.Explain(message); len(message) >= maxMessage {
		text, d := diagnosis.Cut(message)
		more := " ..."
		if line := d.Line(); len(line) < maxMessage/2 {
			more += line
		}
		message = strings.ToValidUTF8(text[:min(len(text), maxMessage-len(more)-1)], "") + more
	}
	l.write(message)
	_ = debug.SetCrashOutput(nil, debug.CrashOptions{})
	_ = l.file.Close()
	l.file = nil
	close(l.ended)
}

// write replaces the message, and never leaves the file empty in between. It ignores errors, since
// the process has more important things to report.
func (l *TerminationLog) write(message string) {
	if l.file == nil || message == l.message {
		return
	}
	l.message = message
	if n, err := l.file.WriteAt([]byte(message+"\n"), 0); err == nil {
		_ = l.file.Truncate(int64(n))
	}
}
