package supervisor

import (
	"os"
	"runtime"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// lateTimers is how late timers may be in processes that have one processor.
const lateTimers = 4 * time.Millisecond

// startOn calls start, which starts a process, so that the process has share i of n of the processors that this one may
// use. Nodes on one machine wait for one another in each lookahead: where the system moves them about, two of them
// often share a processor while another one is idle.
//
// Timers of a process with one processor may be late by lateTimers. The monitor thread of the Go runtime sleeps for 20
// microseconds at a time while there is work, and would take the processor from the simulation as often, and give it to
// another node after that. The price: a system call that waits for a disk keeps the other goroutines for as long.
//
// Nodes that share a processor do not take it from one another when a message comes, but when they have nothing to do.
func startOn(i, n int, start func() error) error {
	done := make(chan error)
	go func() {
		// A process begins with the processors of the thread that starts it. The thread ends with this goroutine, since it
		// is never unlocked.
		runtime.LockOSThread()
		var all unix.CPUSet
		if unix.SchedGetaffinity(0, &all) == nil {
			mine := shareOf(&all, i, n)
			if mine.Count() > 0 {
				_ = unix.SchedSetaffinity(0, &mine) // If it is not allowed, the system decides as ever.
			}
			if mine.Count() == 1 {
				_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(lateTimers), 0, 0, 0)
			}
			if n > all.Count() {
				_ = takeTurns()
			}
		}
		done <- start()
	}()
	return <-done
}

// takeTurns makes this thread, and the processes it starts, one that does not take the processor from others when it
// wakes up.
func takeTurns() error {
	a, err := unix.SchedGetAttr(0, 0)
	if err != nil || a.Policy != unix.SCHED_NORMAL {
		return err // somebody chose another policy
	}
	a.Policy = unix.SCHED_BATCH
	return unix.SchedSetAttr(0, a, 0)
}

// latencyFile takes how many microseconds a processor may need to wake up; that holds while the file is open.
const latencyFile = "/dev/cpu_dma_latency"

// stayAwake keeps the processors of this machine from falling asleep until undo is called or this process ends. Nodes
// that share processors wait for one another thousands of times a second, mostly for less time than it takes to wake up.
// It is done where every processor has a node of n, and where the system allows it, mostly to root alone.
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

// processors returns how many processors this machine has, whether this process may use them or not; 0 if unknown.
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

// shareOf returns share i of n of some processors; none if they cannot be divided evenly.
func shareOf(all *unix.CPUSet, i, n int) (mine unix.CPUSet) {
	c := all.Count()
	if c == 0 || c%n != 0 && n%c != 0 {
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
