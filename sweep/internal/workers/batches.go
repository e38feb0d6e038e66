package workers

import (
	"sync"
	"time"
)

// Short runs are sent to a process in batches, since a round trip for each would cost more than the
// run. The process still replies to each run as soon as it ends, so a crash is blamed on the first
// run without a reply. A failed run ends its batch on both sides, so that the retry of that run
// comes next.
const (
	// batchTime is the wall time that a batch should take.
	batchTime = 20 * time.Millisecond
	// gatherTime is how long replies may wait in the pipe, if many more will follow.
	gatherTime = 2 * time.Millisecond
)

// pointTime sums the wall times of a process's latest consecutive runs of one point.
type pointTime struct {
	point int
	runs  int
	wall  time.Duration
}

func (t *pointTime) add(point int, wall time.Duration) {
	if point != t.point {
		*t = pointTime{point: point}
	}
	t.runs++
	t.wall += wall
}

func (t pointTime) mean() time.Duration { return t.wall / time.Duration(max(t.runs, 1)) }

// batchLimit returns how many runs of a point the worker should get at once: as many as fit into
// batchTime, but no more than its process has already timed at that point.
func (w *Worker) batchLimit(point int) int {
	if w.process == nil || w.process.recent.point != point {
		return 1
	}
	recent := w.process.recent
	fitting := int(batchTime / max(recent.mean(), time.Microsecond))
	return max(min(fitting, recent.runs), 1)
}

// Pending holds the replications of a point that no worker has taken. Several workers may share it.
type Pending struct {
	Point        int
	Replications []int
	// OthersAreBusy is set if the other workers have points of their own, and need no share.
	OthersAreBusy bool
	mu            sync.Mutex
}

// TakeBatch removes the worker's next replications: at most one worker's share of those left, unless
// the others are busy.
func (w *Worker) TakeBatch(from *Pending) []int {
	limit, workers := w.batchLimit(from.Point), w.set.Size()
	if from.OthersAreBusy {
		workers = 1
	}
	from.mu.Lock()
	defer from.mu.Unlock()
	share := (len(from.Replications) + workers - 1) / workers
	taken := from.Replications[:min(limit, share)]
	from.Replications = from.Replications[len(taken):]
	return taken
}

// IsInBatch reports whether the process has been sent runs to which it has not replied.
func (p *Process) IsInBatch() bool { return p.unanswered > 0 }

// letRepliesGather sleeps if the process is far from the end of its batch. Waking up for each reply
// would cost a third of a short run.
func (p *Process) letRepliesGather() {
	left := time.Duration(p.unanswered-1) * p.recent.mean()
	if p.out.Buffered() == 0 && left > gatherTime*3/2 {
		time.Sleep(gatherTime)
	}
}

// noteReply records the reply to the first unanswered run.
func (p *Process) noteReply(point int, o Outcome) {
	p.recent.add(point, o.Wall)
	p.unanswered--
	if o.Failed {
		p.unanswered = 0
	}
	p.isUsed = true
}

// Past is what a process had done before a run. The values are stored, and all those above NoRuns
// mean the same.
type Past int

const (
	// unknownPast is that of a process that has not answered.
	unknownPast Past = iota
	NoRuns
	someRuns
)

// Past returns the past of the process for its next run.
func (p *Process) Past() Past {
	if p.isUsed {
		return someRuns
	}
	return NoRuns
}
