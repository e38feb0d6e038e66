package supervisor

import (
	"os"
	"runtime"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// timerSlack is the timer slack of processes that have one processor.
const timerSlack = 4 * time.Millisecond

// startOn calls start, which starts a process, such that the process is pinned to share i of n of
// this process's processors. Nodes on one machine wait for one another in each lookahead, and if
// the system moves them around, two often share a processor while another is idle.
//
// A process with one processor gets a timer slack of timerSlack. Otherwise the Go runtime's monitor
// thread, which sleeps for 20 microseconds at a time while there is work, would preempt the
// simulation that often, and the processor would then pass to another node. The price is that a
// system call that waits for a disk can delay the other goroutines by as much.
//
// Nodes that share a processor do not preempt one another when a message arrives. They switch when
// one becomes idle.
func startOn(i, n int, start func() error) error {
	done := make(chan error)
	go func() {
		// A process inherits the affinity of the thread that starts it. The thread ends with this
		// goroutine, since it is never unlocked.
		runtime.LockOSThread()
		var all unix.CPUSet
		if unix.SchedGetaffinity(0, &all) == nil {
			mine := shareOf(&all, i, n)
			if mine.Count() > 0 {
				// If this is not allowed, the system places the process.
				_ = unix.SchedSetaffinity(0, &mine)
			}
			if mine.Count() == 1 {
				_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerSlack), 0, 0, 0)
			}
			if n > all.Count() {
				_ = setBatchPolicy()
			}
		}
		done <- start()
	}()
	return <-done
}

// setBatchPolicy gives this thread, and the processes that it starts, the policy SCHED_BATCH, under
// which they do not preempt others on waking.
func setBatchPolicy() error {
	a, err := unix.SchedGetAttr(0, 0)
	if err != nil || a.Policy != unix.SCHED_NORMAL {
		return err // keep a policy that the user has chosen
	}
	a.Policy = unix.SCHED_BATCH
	return unix.SchedSetAttr(0, a, 0)
}

// latencyFile sets the maximum wake-up latency of processors, in microseconds, for as long as it is
// open.
const latencyFile = "/dev/cpu_dma_latency"

// stayAwake keeps this machine's processors out of sleep states until undo is called or this
// process ends. Nodes that share processors wait for one another thousands of times a second,
// mostly for less time than a wake-up takes. It has an effect only if the n nodes occupy every
// processor and the system permits it, which usually takes root.
func stayAwake(n int) (undo func()) {
	undo = func() {}
	var mine unix.CPUSet
	if unix.SchedGetaffinity(0, &mine) != nil || n < mine.Count() || mine.Count() != processors() {
		return undo
	}
	f, err := os.OpenFile(latencyFile, os.O_WRONLY, 0)
	if err != nil {
		return undo
	}
	if _, err := f.Write(make([]byte, 4)); err != nil { // a 32-bit 0
		_ = f.Close()
		return undo
	}
	return func() { _ = f.Close() }
}

// processors returns the number of processors of this machine, including those that this process
// may not use, or 0 if that is unknown.
func processors() (n int) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(stat)) {
		if len(line) > 3 && strings.HasPrefix(line, "cpu") && line[3] != ' ' {
			n++
		}
	}
	return n
}

// shareOf returns share i of n of a set of processors. The share is empty if they cannot be divided
// evenly.
func shareOf(all *unix.CPUSet, i, n int) (mine unix.CPUSet) {
	c := all.Count()
	if c == 0 || (c%n != 0 && n%c != 0) {
		return mine
	}
	first, each := i*c/n, c/n
	if n >= c {
		first, each = i%c, 1
	}
	place := 0
	for cpu := 0; place < first+each; cpu++ {
		if !all.IsSet(cpu) {
			continue
		}
		if place >= first {
			mine.Set(cpu)
		}
		place++
	}
	return mine
}
