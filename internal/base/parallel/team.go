// Package parallel runs independent tasks on several goroutines. For a run that has a Ledger, it
// times the tasks instead, from which the time on any number of cores can be computed.
package parallel

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// Team runs tasks. The zero value runs them in turn on the calling goroutine.
type Team struct {
	// Workers is the largest number of tasks that run at once.
	Workers int
	// Ledger, if not nil, makes the tasks run one at a time, and times them.
	Ledger *Ledger
	// Timer, if not nil, does the same for several Workers.
	Timer *Timer
}

// Size returns the number of cores for which work should be divided.
func (t Team) Size() int {
	if t.Ledger != nil {
		return t.Ledger.Cores()
	}
	return max(t.Workers, 1)
}

// Each calls task for 0 to n-1, and waits for all calls to return. If a task panics or exits its
// goroutine, so does Each.
func (t Team) Each(n int, task func(i int)) {
	switch {
	case t.Ledger != nil:
		t.Ledger.timeEach(n, task)
	case t.Workers > 1 && n > 1 && t.Timer != nil:
		t.Timer.timeEach(t.Workers, n, task)
	case t.Workers > 1 && n > 1:
		concurrently(min(t.Workers, n), n, task)
	default:
		for i := range n {
			task(i)
		}
	}
}

// Do is like Each for a list of tasks.
func (t Team) Do(tasks ...func()) {
	t.Each(len(tasks), func(i int) { tasks[i]() })
}

// Ranges divides 0 to n-1 into ranges of at most size, and calls task for each range, like Each.
func (t Team) Ranges(n, size int, task func(from, to int)) {
	t.Each((n+size-1)/size, func(i int) { task(i*size, min((i+1)*size, n)) })
}

func concurrently(workers, n int, task func(i int)) {
	var taken atomic.Int64
	work := func() {
		for i := taken.Add(1); i <= int64(n); i = taken.Add(1) {
			task(int(i - 1))
		}
	}
	// aborted points to the panic value if a helper has panicked. It points to a nil value if a
	// helper has exited its goroutine.
	var aborted atomic.Pointer[any]
	var helpers sync.WaitGroup
	for range workers - 1 {
		helpers.Go(func() {
			returned := false
			defer func() {
				if !returned {
					aborted.Store(new(recover()))
				}
			}()
			work()
			returned = true
		})
	}
	defer helpers.Wait() // no task may outlast a panic of this goroutine
	work()
	helpers.Wait()
	switch cause := aborted.Load(); {
	case cause == nil:
	case *cause == nil:
		runtime.Goexit()
	default:
		panic(*cause)
	}
}
