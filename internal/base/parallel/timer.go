package parallel

import "time"

// Timer computes how long some work would take if each worker of its teams had a core. Unlike a
// Ledger, it times separate pieces of work, with any clock. It is not safe for concurrent use.
type Timer struct {
	// Of calls work, and returns its time.
	Of func(work func()) time.Duration
	// took holds the tasks since the start of Time.
	took Took
}

// Took holds the times of a piece of work.
type Took struct {
	// Serial is the time outside the tasks of teams.
	Serial time.Duration
	// Tasks is the sum of the times of the tasks, and Wait is how long the caller waits for them.
	Tasks, Wait time.Duration
}

// Work returns the time on one core.
func (t Took) Work() time.Duration { return t.Serial + t.Tasks }

// Wall returns the time with a core for each worker.
func (t Took) Wall() time.Duration { return t.Serial + t.Wait }

// Time calls work, whose teams must have this timer.
func (t *Timer) Time(work func()) Took {
	t.took = Took{}
	all := t.Of(work)
	t.took.Serial = max(all-t.took.Tasks, 0)
	return t.took
}

func (t *Timer) timeEach(workers, n int, task func(i int)) {
	before := t.took // a team within a task counts only as part of that task
	tasks := make([]time.Duration, n)
	all := t.Of(func() {
		for i := range tasks {
			tasks[i] = t.Of(func() { task(i) })
		}
	})
	t.took.Tasks = before.Tasks + all
	t.took.Wait = before.Wait + makespan(tasks, workers)
}
