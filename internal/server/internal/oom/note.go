package oom

import (
	"encoding/json"
	"os"
	"regexp"
	"runtime/debug"

	"github.com/simnode/simnode/internal/sizing/footprint"
)

// crashSuffix is appended to the note's path to name the file that KeepCrashOutput creates.
const crashSuffix = ".crash"

// CrashFile returns the file in which Open, given path, looks for the previous process's crash
// output. Open removes it.
func CrashFile(path string) string { return path + crashSuffix }

// note is what a process leaves for its successor. It is written ahead of time, since a killed
// process cannot write. I/O errors are ignored: without a note, a death counts as an ordinary loss.
type note struct {
	Job string
	// Deaths counts the earlier processes that ran out of memory during Job.
	Deaths int
	// Running is set while the process works for Job.
	Running bool
	// Seen is a recent sample, and Kills the value of System.Kills at that time.
	Seen  footprint.Sample
	Kills int64
	// Exhausted is set while the memory is full, or about to be.
	Exhausted bool
}

// Open returns a guard that keeps its note at path, and reports whether the previous process has
// died for lack of memory.
func Open(path string, system *footprint.System) (g *Guard, died bool) {
	g = &Guard{system: system, path: path}
	var left note
	data, _ := os.ReadFile(path)
	crash, _ := os.ReadFile(path + crashSuffix)
	_ = os.Remove(path + crashSuffix)
	if json.Unmarshal(data, &left) != nil {
		return g, false
	}
	// A container starts again in a new cgroup, which has counted no kills.
	counted := system.Kills() > left.Kills && left.Seen.IsOwn()
	died = left.Running && (left.Exhausted || counted || isFailedAllocation(crash))
	left.Running = false
	if died {
		left.Deaths++
	}
	if system.Read().Limit > left.Seen.Limit+left.Seen.Limit/100 { // the limit was raised
		left.Deaths = 0
	}
	g.write(left)
	return g, died
}

// isFailedAllocation reports whether Go's crash output shows that the system has refused memory, as
// under ulimit. The output has the stacks, but not the message before them.
func isFailedAllocation(crash []byte) bool {
	const allocators = `sysMapOS|sysUsedOS|persistentalloc1|stackalloc|stackpoolalloc|newArenaMayUnlock|` +
		`\(\*mcache\)\.(allocLarge|refill)|\(\*mheap\)\.sysAlloc|\(\*pageAlloc\)\.grow`
	return regexp.MustCompile(`runtime\.throw\(.*\n.*\nruntime\.(` + allocators + `)\(`).Match(crash)
}

// KeepCrashOutput makes the Go runtime write its crash output to a file next to the note, until
// Close is called. A process can have only one such file.
func (g *Guard) KeepCrashOutput() {
	if file, err := os.Create(g.path + crashSuffix); err == nil {
		g.keepsCrash = debug.SetCrashOutput(file, debug.CrashOptions{}) == nil
		_ = file.Close() // the runtime has a duplicate
	}
}

// Deaths returns how many processes of this node have run out of memory during a job.
func (g *Guard) Deaths(job string) int {
	if job != g.note.Job {
		return 0
	}
	return g.note.Deaths
}

// record rewrites the note if the sample differs significantly from the one in the note.
func (g *Guard) record(job string, s footprint.Sample) {
	was := g.note
	continues := was.Running && was.Job == job
	growth := int64(0)
	if continues {
		growth = max(s.Own-g.last.Own, 0)
	} else {
		g.watcher = footprint.NewWatcher(g.system)
	}
	g.last = s
	now := note{Job: job, Running: true, Seen: s, Exhausted: s.IsFull(2 * growth)}
	now.Deaths = g.Deaths(job)
	change := max(s.Used-was.Seen.Used, was.Seen.Used-s.Used)
	if !continues || now.Exhausted != was.Exhausted || change > s.Limit/10 {
		now.Kills = g.system.Kills()
		g.write(now)
	}
}

// Rest records that the process is not running a job.
func (g *Guard) Rest() {
	if rested := g.note; rested.Running {
		rested.Running = false
		g.write(rested)
	}
}

// write replaces the note. It does not sync, since the note must outlast only the process.
func (g *Guard) write(n note) {
	g.note = n
	data, _ := json.Marshal(n) // never fails
	if os.WriteFile(g.path+".new", data, 0o600) == nil {
		_ = os.Rename(g.path+".new", g.path)
	}
}

// Close removes the guard's files. It is called when the process shuts down normally.
func (g *Guard) Close() {
	if g.keepsCrash {
		_ = debug.SetCrashOutput(nil, debug.CrashOptions{})
	}
	_ = os.Remove(g.path + crashSuffix)
	_ = os.Remove(g.path)
}
