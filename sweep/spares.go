package sweep

import (
	"io"
	"os"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/limits"
)

// spareMemory is the most memory that a worker may hold while it waits for another sweep.
const spareMemory = 128 << 20

// Spares keeps worker processes from one sweep for the next, since starting them costs more than a
// small sweep. It keeps only those of built-in models, which carry nothing from run to run. The
// zero value is ready, and safe for concurrent use.
type Spares struct {
	mu      sync.Mutex
	workers []*process
}

// Close ends the workers that are waiting.
func (s *Spares) Close() {
	for w := s.pop(); w != nil; w = s.pop() {
		w.end()
	}
}

func (s *Spares) pop() *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.workers) == 0 {
		return nil
	}
	w := s.workers[len(s.workers)-1]
	s.workers = s.workers[:len(s.workers)-1]
	return w
}

// dismiss tells a worker to forget its sweep, if it has one, and reports whether it is alive.
func (w *process) dismiss() bool {
	_, err := io.WriteString(w.in, "\n")
	return err == nil
}

// usesSpares reports whether the pool's workers may serve other sweeps before and after.
// A process can inherit a temporary file only when it starts.
func (p *Pool) usesSpares() bool {
	return p.spares != nil && p.repetitions.isBuiltIn && p.tables == "" && p.sweep.Spec.temporaryFork() == nil
}

// release ends an idle worker, or keeps it as a spare.
func (p *Pool) release(w *process) {
	if !p.usesSpares() || w.gone() || limits.Resident(w.cmd.Process.Pid) > spareMemory || !w.dismiss() {
		w.end()
		return
	}
	p.spares.mu.Lock()
	defer p.spares.mu.Unlock()
	p.spares.workers = append(p.spares.workers, w)
}

// takeSpare returns a waiting worker that was started with the given environment, or nil.
func (p *Pool) takeSpare(env []string) *process {
	if p.spares == nil {
		return nil
	}
	dir, err := os.Getwd()
	for w := p.spares.pop(); w != nil; w = p.spares.pop() {
		if err != nil || !p.usesSpares() || !slices.Equal(w.cmd.Env, env) || !w.dismiss() {
			w.end() // Its memory is better left to the workers that will start.
			continue
		}
		w.init = p.newInit()
		w.init.Dir = dir
		w.oomKills = limits.Kills()
		w.recent = pointTime{}
		w.notify = p.guard.notify
		p.guard.add(w)
		return w
	}
	return nil
}
