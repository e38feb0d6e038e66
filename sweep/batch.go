package sweep

import (
	"encoding/json"
	"sync"
	"time"
)

// Short runs are sent to a worker in batches, since a round trip for each would cost more than the
// run. The worker still replies to each run as soon as it ends, so a crash is blamed on the first
// run without a reply. A failed run ends its batch, in the worker and in the pool, so that the
// retry of that run comes next.
const (
	// batchTime is the wall time that a batch should take.
	batchTime = 20 * time.Millisecond
	// gatherTime is how long replies may wait in the pipe, if many more will follow.
	gatherTime = 2 * time.Millisecond
)

// batch is runs of one point, in the order in which a worker performs them.
type batch struct {
	// Like is what the rows of the runs have in common.
	Like         Row
	Replications []int
	// Continues is the file of the checkpoint from which a single run continues, or "".
	Continues string `json:",omitempty"`
}

// batchOf returns a batch with a single run.
func batchOf(task Row) batch { return batch{Like: task, Replications: []int{task.Replication}} }

// first returns the row that the first run fills in.
func (b batch) first() Row {
	task := b.Like
	task.Replication = b.Replications[0]
	return task
}

// pendingRuns holds the replications of a point that no worker has taken.
type pendingRuns struct {
	workers      int
	mu           sync.Mutex
	replications []int
}

// take removes the next replications: at most limit, and at most one worker's share of those left.
func (l *pendingRuns) take(limit int) []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	share := (len(l.replications) + l.workers - 1) / l.workers
	taken := l.replications[:min(limit, share)]
	l.replications = l.replications[len(taken):]
	return taken
}

// pointTime sums the wall times of a worker's latest consecutive runs of one point.
type pointTime struct {
	point int
	runs  int
	wall  time.Duration
}

func (t *pointTime) add(r reply) {
	if r.Row.Point != t.point {
		*t = pointTime{point: r.Row.Point}
	}
	t.runs++
	t.wall += r.Wall
}

func (t pointTime) mean() time.Duration { return t.wall / time.Duration(max(t.runs, 1)) }

// batchLimit returns how many runs of a point the worker should get at once: as many as fit into
// batchTime, but no more than the worker has already timed at that point. w may be nil.
func (w *process) batchLimit(point int) int {
	if w == nil || w.recent.point != point {
		return 1
	}
	fitting := int(batchTime / max(w.recent.mean(), time.Microsecond))
	return max(min(fitting, w.recent.runs), 1)
}

func (w *process) send(b batch) error {
	w.unanswered = len(b.Replications)
	return json.NewEncoder(w.in).Encode(b)
}

// letRepliesGather sleeps if the worker is far from the end of its batch. Waking up for each reply
// would cost a third of a short run.
func (w *process) letRepliesGather() {
	left := time.Duration(w.unanswered-1) * w.recent.mean()
	if w.out.Buffered() == 0 && left > gatherTime*3/2 {
		time.Sleep(gatherTime)
	}
}

// takeReply decodes the reply to the worker's first unanswered run.
func (w *process) takeReply(line []byte) (reply, error) {
	r, err := decodeReply(line)
	w.recent.add(r)
	w.unanswered--
	if r.Row.Error != "" {
		w.unanswered = 0
	}
	return r, err
}
