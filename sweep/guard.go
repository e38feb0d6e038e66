package sweep

import (
	"context"
	"encoding/json"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/usage"
)

const (
	// guardVariable is the environment variable that turns the killing of workers on or off.
	guardVariable = footprint.GuardVariable
	// releaseTime is how long a killed worker may take to give its memory back.
	releaseTime = 200 * time.Millisecond
)

// memoryGuard keeps a run that exhausts the memory limit from taking the whole process with it.
//
// Each worker reports its own lack of memory, but needs two collections of garbage to be sure.
// Where the system would kill all processes of the cgroup, the guard does not wait for that, and
// kills the largest worker. It samples, so it can be too late. It therefore also names the largest
// run in the store while memory is filling, for the successor of a process that is killed; see
// suspects.
type memoryGuard struct {
	stop     chan struct{}
	watching sync.WaitGroup
	// notify tells the user about runs that lack memory.
	notify func(string)

	mu      sync.Mutex
	workers []*process
	// kills is set if the guard kills workers.
	kills bool
	// suspects is nil in a pool without an output store.
	suspects *suspects
	// killedAt is the time of the last kill.
	killedAt time.Time
	// killedWith is the memory that was in use then.
	killedWith int64
}

func checkGuardVariable() error {
	if v := os.Getenv(guardVariable); v != "" && v != "on" && v != "off" {
		return usage.Errorf("%s is %q: expected on or off", guardVariable, v)
	}
	return nil
}

// shouldKill applies guardVariable to what is known about the system.
func shouldKill(wholeGroupSuffers bool) bool {
	setting := os.Getenv(guardVariable)
	return setting == "on" || (setting != "off" && wholeGroupSuffers)
}

func startMemoryGuard(workers int) *memoryGuard {
	g := &memoryGuard{stop: make(chan struct{}), notify: func(string) {}}
	g.kills = shouldKill(limits.KillsWholeGroup() || limits.Throttles())
	g.watching.Go(func() { limits.WatchPressure(g.stop, workers, g.see) })
	return g
}

func (g *memoryGuard) close() {
	close(g.stop)
	g.watching.Wait()
}

// keep makes the guard use a record of suspects. One that has entries shows that a lack of memory
// kills the whole process here, whatever the cgroup says.
func (g *memoryGuard) keep(s *suspects) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.suspects, g.kills = s, g.kills || shouldKill(len(s.inherited) > 0)
}

func (g *memoryGuard) settle(l Ledger) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.suspects.settle(l)
}

// inheritedSuspicion returns what earlier processes, which were killed, have recorded about a run.
func (g *memoryGuard) inheritedSuspicion(task Row) suspicion {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.suspects == nil {
		return unsuspected
	}
	return g.suspects.inherited[runOf(task)]
}

// hasSuspects reports whether earlier processes, which were killed, have recorded any suspect run.
func (g *memoryGuard) hasSuspects() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.suspects != nil && len(g.suspects.inherited) > 0
}

// canFreeze reports whether the guard may ever freeze a worker.
func (g *memoryGuard) canFreeze() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.suspects != nil && g.suspects.limit > 0
}

func (g *memoryGuard) add(w *process) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.workers = append(slices.DeleteFunc(g.workers, (*process).gone), w)
}

// endWorkers ends all workers, and returns when their memory is free. Nobody may be waiting for a
// reply. The unanswered runs of a batch are sent again.
func (g *memoryGuard) endWorkers() {
	g.mu.Lock()
	workers := g.workers
	g.workers = nil
	g.mu.Unlock()
	for _, w := range workers {
		w.end()
	}
}

// running records that a worker has a run, until the returned function is called.
func (g *memoryGuard) running(w *process, task Row) (ended func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	run := runOf(task)
	w.run = &run
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		w.run = nil
		if g.suspects != nil && g.suspects.release(run) {
			g.save()
		}
	}
}

func (g *memoryGuard) see(p limits.Pressure) {
	// A sample takes memory. Taken while the system kills a worker, it can make Linux kill this
	// process as well.
	if g.act(p) {
		wait.Within(context.Background(), releaseTime, g.stop)
	}
}

// act kills the largest worker, or records its run as a suspect, if the memory pressure calls for
// that. It reports whether the cgroup is full and the killing is left to the system.
func (g *memoryGuard) act(p limits.Pressure) (leftToSystem bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var w *process
	if p.Filling {
		w = g.largest(p)
	}
	switch {
	case w == nil:
		if g.suspects != nil && g.suspects.releaseAll() {
			g.save()
		}
	case p.Full && g.kills:
		if time.Since(g.killedAt) > releaseTime || p.Used > g.killedWith+p.Limit/100 {
			g.killedAt, g.killedWith = time.Now(), p.Used
			w.killForMemory()
		}
	case g.suspects != nil && w.run != nil && g.suspects.name(*w.run, w.alone):
		g.save()
	}
	return p.Full && !g.kills && w != nil && w.run != nil
}

// largest returns the worker with the most memory, or nil if other processes fill the cgroup.
func (g *memoryGuard) largest(p limits.Pressure) (largest *process) {
	var most, total int64
	for _, w := range g.workers {
		if w.gone() {
			continue
		}
		size := limits.Resident(w.cmd.Process.Pid)
		total += size
		if size > most {
			largest, most = w, size
		}
	}
	if total < p.Used/4 {
		return nil
	}
	return largest
}

// save stores the suspects. The workers are frozen meanwhile, because a run can fill the memory
// faster than a store answers. g.mu must be held.
func (g *memoryGuard) save() {
	for _, w := range g.workers {
		defer freeze(w.cmd.Process)()
	}
	g.suspects.save()
}

// killForMemory kills a worker whose run then counts as out of memory.
func (w *process) killForMemory() {
	w.starved.Store(true)
	_ = w.cmd.Process.Kill()
}

// outgrownLine is what a worker writes between replies if it has run out of memory.
const outgrownLine = `{"Outgrown":true}`

// watchMemory asks the parent to kill this worker if it runs out of memory, until stop is called.
func (o *workerOutput) watchMemory() (stop func()) {
	ctx, stop := footprint.WatchRun(context.Background(), func(string) {}) // the parent survives a kill
	context.AfterFunc(ctx, func() {
		if footprint.Outgrown(ctx) != nil {
			_ = o.send(json.RawMessage(outgrownLine)) // writing the next reply will fail too
		}
	})
	return stop
}
