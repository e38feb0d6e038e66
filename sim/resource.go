package sim

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
)

// Queue is the state of a resource at one entity: how many servers are busy, and the jobs of type J
// that wait. It is plain data and belongs in the entity's state. The zero value is empty and has
// label 0.
type Queue[J any] struct {
	// Label is an index into ResourceSpec.Labels. It must not change during the run.
	Label int

	busy    int
	tickets uint64
	waiting waiters[J]
}

// Busy returns the number of servers in use.
func (q *Queue[J]) Busy() int { return q.busy }

// Waiting returns the number of jobs that wait for a server.
func (q *Queue[J]) Waiting() int { return len(q.waiting) }

// ResourceSpec describes servers with a queue that entities with state S offer to jobs of type J.
type ResourceSpec[S, J any] struct {
	// Name is the prefix of the resource's series and of its event.
	Name string
	// Labels names the queues.
	Labels []string
	// Servers holds the number of servers for each label.
	Servers []int
	// Queue finds the queue in an entity's state.
	Queue func(s *S) *Queue[J]
	// Start is called from Request or Release when a job gets a server, which it holds until
	// Release.
	Start func(c *Context, s *S, job J, waited Duration)
	// Renege, if set, is called when a job has run out of patience and left the queue.
	Renege func(c *Context, s *S, job J)
}

// Resource hands out servers to jobs and records the outcome by label.
type Resource[S, J any] struct {
	// Wait is the time that jobs waited for a server, in seconds. Jobs that reneged are not
	// included.
	Wait LabeledSample
	// Waiting is the length of the queue.
	Waiting LabeledGauge
	// Busy is the number of servers in use.
	Busy LabeledGauge
	// Reneged counts the jobs that ran out of patience.
	Reneged LabeledCounter

	spec    ResourceSpec[S, J]
	timeout Event[uint64]
}

// DefineResource declares a resource of kind k, with the series NAME_wait, NAME_waiting, NAME_busy
// and NAME_reneged and the event NAME_timeout.
func DefineResource[S, J any](b *Builder, k Kind[S], spec ResourceSpec[S, J]) *Resource[S, J] {
	switch {
	case spec.Queue == nil || spec.Start == nil:
		b.faultf("resource %s: set both Queue and Start", spec.Name)
	case len(spec.Servers) != len(spec.Labels):
		b.faultf("resource %s: Servers has %d entries but Labels has %d: provide one for each label",
			spec.Name, len(spec.Servers), len(spec.Labels))
	case slices.ContainsFunc(spec.Servers, func(n int) bool { return n < 0 }):
		b.errorf("resource %s has %d servers: use 0 or more", spec.Name, slices.Min(spec.Servers))
	}
	r := &Resource[S, J]{
		Wait:    DefineLabeledSample(b, spec.Name+"_wait", "s", "time waited for a server", spec.Labels),
		Waiting: DefineLabeledGauge(b, spec.Name+"_waiting", "", "length of the queue", spec.Labels),
		Busy:    DefineLabeledGauge(b, spec.Name+"_busy", "", "servers in use", spec.Labels),
		Reneged: DefineLabeledCounter(b, spec.Name+"_reneged", "", "jobs that gave up waiting", spec.Labels),
		spec:    spec,
		// The last priority, so that a job still gets a server that is released at its deadline.
		timeout: DefineEvent[uint64](b, spec.Name+"_timeout", Statistics),
	}
	Handle(k, r.timeout, r.renege)
	addForkHandler(k, r.useAddedServers)
	b.prog.reviews = append(b.prog.reviews, func(f *Final) { r.reviewLabels(f, k) })
	return r
}

// reviewLabels refuses a Queue.Label that has changed during the run, and names unused labels.
func (r *Resource[S, J]) reviewLabels(f *Final, k Kind[S]) {
	if len(r.spec.Labels) < 2 || f.Measured == nil {
		return
	}
	onlyFirst := true
	for label, busy := range r.Busy.Of(f).ByLabel {
		if busy.Min < 0 {
			f.Warn(warning.Refused, r.spec.Name,
				"resource %s: a queue has got the label %q while a server was busy, so the "+
					"statistics by label are wrong: do not change Queue.Label", r.spec.Name, r.spec.Labels[label])
		}
		onlyFirst = onlyFirst && (label == 0 || busy.Count == 0)
	}
	p := k.b.prog
	if !onlyFirst || !p.ReadsStates() || !p.IsFinalKind(k.id) || p.isProjected(k.id) {
		return
	}
	queues := 0
	Each(f, k, func(_ EntityID, s *S) {
		if q := r.spec.Queue(s); q != nil {
			queues++
			onlyFirst = onlyFirst && q.Label == 0
		}
	})
	if onlyFirst && queues > 1 {
		f.Warn(warning.UnusedInput, r.spec.Name,
			"resource %s: all %d queues have the label %q and its number of servers, so the other "+
				"labels have no effect: set Queue.Label in the state of each entity", r.spec.Name, queues, r.spec.Labels[0])
	}
}

// noTicket is the payload of a timeout at which no job reneges, and waiting jobs get free servers.
const noTicket = 0

func (r *Resource[S, J]) useAddedServers(c *Context, s *S) {
	if q := r.spec.Queue(s); q != nil && len(q.waiting) > 0 && r.free(q) {
		r.timeout.Schedule(c, 0, noTicket)
	}
}

// RenewPatience gives each waiting job a new patience, which counts from now. Call it in a handler of
// OnFork if patience is exponential.
func (r *Resource[S, J]) RenewPatience(c *Context, s *S, patience func(job J) Duration) {
	q := r.spec.Queue(s)
	for i := range q.waiting {
		w := &q.waiting[i]
		c.Cancel(w.timeout)
		w.timeout = Ref{}
		if d := patience(w.job); c.Now().Add(d) != Never {
			w.timeout = r.timeout.Schedule(c, d, w.ticket)
		}
	}
}

// Request asks for a server. Waiting jobs are served by priority, lowest number first, then in
// order of request; none is preempted. A job reneges once it has waited for patience, which may be
// Forever.
func (r *Resource[S, J]) Request(c *Context, s *S, job J, priority int, patience Duration) {
	if patience < 0 {
		panic(breach("resource %s: patience %v is negative: use 0 or more, or sim.Forever", r.spec.Name, patience))
	}
	q := r.spec.Queue(s)
	r.Busy.check(q.Label)
	if len(q.waiting) == 0 && r.free(q) {
		r.start(c, s, q, job, 0)
		return
	}
	q.tickets++
	w := waiter[J]{job: job, priority: priority, ticket: q.tickets, since: c.Now()}
	if c.Now().Add(patience) != Never {
		w.timeout = r.timeout.Schedule(c, patience, w.ticket)
	}
	heap.Push(&q.waiting, w)
	r.Waiting.Add(c, q.Label, 1)
	r.serve(c, s, q) // a fork may have added servers
}

// Release frees one server and gives it to the next job, if any is waiting.
func (r *Resource[S, J]) Release(c *Context, s *S) {
	q := r.spec.Queue(s)
	if q.busy == 0 {
		panic(breach("resource %s: no server is in use: call Release once for each job that has started", r.spec.Name))
	}
	q.busy--
	r.Busy.Add(c, q.Label, -1)
	r.serve(c, s, q)
}

func (r *Resource[S, J]) free(q *Queue[J]) bool { return q.busy < r.spec.Servers[q.Label] }

func (r *Resource[S, J]) serve(c *Context, s *S, q *Queue[J]) {
	for len(q.waiting) > 0 && r.free(q) {
		w := heap.Pop(&q.waiting).(waiter[J])
		if w.timeout != (Ref{}) {
			c.Cancel(w.timeout)
		}
		r.Waiting.Add(c, q.Label, -1)
		r.start(c, s, q, w.job, c.Now().Sub(w.since))
	}
}

func (r *Resource[S, J]) start(c *Context, s *S, q *Queue[J], job J, waited Duration) {
	q.busy++
	r.Busy.Add(c, q.Label, 1)
	r.Wait.Observe(c, q.Label, waited.Seconds())
	r.spec.Start(c, s, job, waited)
}

func (r *Resource[S, J]) renege(c *Context, s *S, ticket uint64) {
	q := r.spec.Queue(s)
	if ticket == noTicket {
		r.serve(c, s, q)
		return
	}
	i := slices.IndexFunc(q.waiting, func(w waiter[J]) bool { return w.ticket == ticket })
	if i < 0 {
		panic(breach("resource %s: a waiting job is missing: do not replace a queue during the run", r.spec.Name))
	}
	w := heap.Remove(&q.waiting, i).(waiter[J])
	r.Waiting.Add(c, q.Label, -1)
	r.Reneged.Add(c, q.Label, 1)
	if r.spec.Renege != nil {
		r.spec.Renege(c, s, w.job)
	}
}

type waiter[J any] struct {
	job      J
	priority int
	ticket   uint64
	since    Time
	timeout  Ref
}

// waiters is a heap with the next job to be served on top.
type waiters[J any] []waiter[J]

func (h *waiters[J]) Len() int      { return len(*h) }
func (h *waiters[J]) Swap(i, j int) { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *waiters[J]) Push(w any)    { *h = append(*h, w.(waiter[J])) }

func (h *waiters[J]) Less(i, j int) bool {
	a, b := &(*h)[i], &(*h)[j]
	return cmp.Or(cmp.Compare(a.priority, b.priority), cmp.Compare(a.ticket, b.ticket)) < 0
}

func (h *waiters[J]) Pop() any {
	last := len(*h) - 1
	w := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return w
}
