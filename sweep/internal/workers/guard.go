package workers

import (
	"context"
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

// Guard keeps a run that exhausts the memory limit from taking the whole process with it.
//
// Each worker reports its own lack of memory, but needs two collections of garbage to be sure.
// Where the system would kill all processes of the cgroup, the guard does not wait for that, and
// kills the largest worker. It samples, so it can be too late. It therefore also names the largest
// run in the store while memory is filling, for the successor of a process that is killed; see
// suspects.
type Guard struct {
	stop     chan struct{}
	watching sync.WaitGroup

	mu        sync.Mutex
	processes []*Process
	// kills is set if the guard kills workers.
	kills bool
	// suspects is nil in a sweep without an output store.
	suspects *suspects
	// killedAt is the time of the last kill.
	killedAt time.Time
	// killedWith is the memory that was in use then.
	killedWith int64
}

// CheckGuardVariable refuses a mistyped setting of the guard.
func CheckGuardVariable() error {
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

func startGuard(workers int) *Guard {
	g := &Guard{stop: make(chan struct{})}
	g.kills = shouldKill(limits.KillsWholeGroup() || limits.Throttles())
	g.watching.Go(func() { limits.WatchPressure(g.stop, workers, g.See) })
	return g
}

func (g *Guard) close() {
	close(g.stop)
	g.watching.Wait()
}

// KeepSuspects makes the guard keep a record of suspects, which it passes to store at each change.
// earlier is the stored record. One that has entries shows that a lack of memory kills the whole
// process here, whatever the cgroup says. notify hears of a failure of store.
func (g *Guard) KeepSuspects(earlier Record, store StoreRecord, notify func(string)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.suspects = newSuspects(earlier, store, notify)
	g.kills = g.kills || shouldKill(len(earlier.Runs) > 0)
}

// SettleSuspects drops the suspects of earlier processes whose rows are stored.
func (g *Guard) SettleSuspects(isStored func(RunID) bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.suspects.settle(isStored)
}

// InheritedSuspicion returns what earlier processes, which were killed, have recorded about a run.
func (g *Guard) InheritedSuspicion(run RunID) Suspicion {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.suspects == nil {
		return unsuspected
	}
	return g.suspects.inherited[run]
}

// HasSuspects reports whether earlier processes, which were killed, have recorded any suspect run.
func (g *Guard) HasSuspects() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.suspects != nil && len(g.suspects.inherited) > 0
}

// canFreeze reports whether the guard may ever freeze a worker.
func (g *Guard) canFreeze() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.suspects != nil && g.suspects.limit > 0
}

func (g *Guard) add(p *Process) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.processes = append(slices.DeleteFunc(g.processes, (*Process).gone), p)
}

// endProcesses ends all processes, and returns when their memory is free. Nobody may be waiting for
// a reply. The unanswered runs of a batch are sent again.
func (g *Guard) endProcesses() {
	g.mu.Lock()
	processes := g.processes
	g.processes = nil
	g.mu.Unlock()
	for _, p := range processes {
		p.end()
	}
}

// beginRun records that a process has a run, until endRun is called.
func (g *Guard) beginRun(p *Process, run RunID) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p.run = run
	p.isRunning = true
}

func (g *Guard) endRun(p *Process) {
	g.mu.Lock()
	defer g.mu.Unlock()
	p.isRunning = false
	if g.suspects != nil && g.suspects.release(p.run) {
		g.save()
	}
}

// See acts on a sample of the memory.
func (g *Guard) See(m limits.Pressure) {
	// A sample takes memory. Taken while the system kills a worker, it can make Linux kill this
	// process as well.
	if g.act(m) {
		wait.Within(context.Background(), releaseTime, g.stop)
	}
}

// act kills the largest worker, or records its run as a suspect, if the memory pressure calls for
// that. It reports whether the cgroup is full and the killing is left to the system.
func (g *Guard) act(m limits.Pressure) (leftToSystem bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	var p *Process
	if m.Filling {
		p = g.largest(m)
	}
	switch {
	case p == nil:
		if g.suspects != nil && g.suspects.releaseAll() {
			g.save()
		}
	case m.Full && g.kills:
		if time.Since(g.killedAt) > releaseTime || m.Used > g.killedWith+m.Limit/100 {
			g.killedAt, g.killedWith = time.Now(), m.Used
			p.killForMemory()
		}
	case g.suspects != nil && p.isRunning && g.suspects.name(p.run, p.alone):
		g.save()
	}
	return m.Full && !g.kills && p != nil && p.isRunning
}

// largest returns the worker with the most memory, or nil if other processes fill the cgroup.
func (g *Guard) largest(m limits.Pressure) (largest *Process) {
	var most, total int64
	for _, p := range g.processes {
		if p.gone() {
			continue
		}
		size := limits.Resident(p.cmd.Process.Pid)
		total += size
		if size > most {
			largest, most = p, size
		}
	}
	if total < m.Used/4 {
		return nil
	}
	return largest
}

// save stores the suspects. The workers are frozen meanwhile, because a run can fill the memory
// faster than a store answers. g.mu must be held.
func (g *Guard) save() {
	for _, p := range g.processes {
		defer freeze(p.cmd.Process)()
	}
	g.suspects.save()
}
