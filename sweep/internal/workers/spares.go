package workers

import (
	"io"
	"os"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/limits"
)

// spareMemory is the most memory that a process may hold while it waits for another sweep.
const spareMemory = 128 << 20

// Spares keeps processes from one Set for the next. The zero value is ready, and safe for
// concurrent use.
type Spares struct {
	mu        sync.Mutex
	processes []*Process
}

// Close ends the processes that are waiting.
func (s *Spares) Close() {
	for p := s.pop(); p != nil; p = s.pop() {
		p.end()
	}
}

// Waiting returns the processes that are waiting, for tests.
func (s *Spares) Waiting() (list []*os.Process) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.processes {
		list = append(list, p.cmd.Process)
	}
	return list
}

func (s *Spares) pop() *Process {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.processes) == 0 {
		return nil
	}
	p := s.processes[len(s.processes)-1]
	s.processes = s.processes[:len(s.processes)-1]
	return p
}

// keep adds an idle process, unless that has ended or is too large. It reports whether it has.
func (s *Spares) keep(p *Process) bool {
	if p.gone() || limits.Resident(p.cmd.Process.Pid) > spareMemory || !p.dismiss() {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.processes = append(s.processes, p)
	return true
}

// take returns a waiting process that was started with the given environment, or nil.
func (s *Spares) take(env []string) *Process {
	dir, err := os.Getwd()
	for p := s.pop(); p != nil; p = s.pop() {
		if err == nil && slices.Equal(p.cmd.Env, env) && p.dismiss() {
			p.dir = dir
			return p
		}
		p.end() // Its memory is better left to the processes that will start.
	}
	return nil
}

// dismiss tells a process to forget its sweep, if it has one, and reports whether it is alive.
func (p *Process) dismiss() bool {
	_, err := io.WriteString(p.in, "\n")
	return err == nil
}
