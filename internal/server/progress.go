package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/server/internal/calls"
	"github.com/simnode/simnode/internal/server/internal/sweeps"
	"github.com/simnode/simnode/sim"
)

// silenceThreshold is how long a member may be silent before the job's progress mentions it.
const silenceThreshold = 5 * time.Second

// progress is the progress of a job as its coordinator sees it.
type progress struct {
	Now    sim.Time `json:"now"`
	End    sim.Time `json:"end"`
	Done   float64  `json:"done"`
	Events uint64   `json:"events"`
	Rate   float64  `json:"rate"`
	// Waits describes what the job is waiting for.
	Waits string          `json:"waits,omitempty"`
	Cause diagnosis.Cause `json:"cause,omitempty"`
	// LacksNodes is set if the job cannot recover on the nodes that are there.
	LacksNodes bool `json:"lacks_nodes,omitempty"`
	// Unsaved describes the last abandoned checkpoint, until a later one is committed.
	Unsaved string `json:"unsaved,omitempty"`
	// Load is the load of the job's regions.
	Load  *loadReading      `json:"load,omitempty"`
	Sweep api.SweepProgress `json:"sweep,omitzero"`
	// Federation is nil unless a participant has shown one to this leader.
	Federation *api.Federation `json:"federation,omitempty"`
}

// askProgress asks the leader for the progress of a job. The response is that of
// progressSource.own.
var askProgress = calls.Kind[progressRequest, *progress]{Name: "progress"}

type progressRequest struct{ Job string }

// progressSource obtains the progress of jobs from the coordinator, and caches it.
type progressSource struct {
	self  string
	peers *calls.Peers
	// leader returns the name of the leader, or "", and its term.
	leader func() (string, uint64)
	// On the leader, these know how far a job is and what it waits for.
	loop        *loop
	sweeper     *sweeps.Driver
	gates       *gates
	stuckReport *stuckReport

	cache cache
	last  lastKnown
}

func newProgressSource(n *Node) *progressSource {
	return &progressSource{
		self:        n.config.Name,
		peers:       n.peers,
		leader:      func() (string, uint64) { return n.cluster.Leader() }, // n.cluster is set later
		loop:        n.loop,
		sweeper:     n.sweeper,
		gates:       &n.gates,
		stuckReport: &n.stuckReport,
	}
}

func (f *progressSource) serveCalls(p *calls.Peers) {
	askProgress.Serve(p, func(_ context.Context, q progressRequest) (*progress, error) {
		return f.own(q.Job), nil
	})
}

// progress returns the progress of a job that has not ended. If that is unknown, p is nil and why
// may give the reason.
func (f *progressSource) progress(ctx context.Context, job string) (p *progress, why string) {
	leader, _ := f.leader()
	switch leader {
	case f.self:
		return f.own(job), ""
	case "":
		return nil, "the cluster has no coordinator"
	}
	p = f.cache.get(job, func() *progress {
		told, err := askProgress.Ask(ctx, f.peers, leader, progressRequest{Job: job})
		switch {
		case err != nil:
			return &progress{Waits: "coordinator " + leader + " is not responding", Cause: diagnosis.NoCoordinator}
		case told == nil:
			return &progress{}
		}
		return told
	})
	known := *p // copy, so that the caller cannot modify the cached value
	return &known, ""
}

// own returns a job's progress from this node's coordinator, or nil if that does not run the job.
func (f *progressSource) own(job string) *progress {
	if p := f.sweeper.Progress(job); p != nil {
		return &progress{Events: p.Events, Rate: p.Rate, Waits: p.Waits, Sweep: p.Runs()}
	}
	s := f.loop.published.Load().run(job)
	if s == nil {
		return nil
	}
	p := measure(&s.CoordinatorStatus, job)
	p.Rate, p.Load = s.rate, currentLoad(s.Load)
	if k := f.gates.keeper(job); k != nil {
		p.Federation = api.FederationOf(k.Federates())
		if p.Cause == diagnosis.AwaitsParticipants {
			p.Waits = k.Explain(p.Waits, p.Now >= p.End)
		}
	}
	p.waitFor(diagnosis.StuckCall, f.stuckReport.about(job))
	return p
}

// measure derives a job's progress from a coordinator's status. It returns nil if the coordinator
// does not run the job.
func measure(c *control.CoordinatorStatus, job string) *progress {
	if !c.Leading || c.Job != job {
		return nil
	}
	p := &progress{Waits: c.Wait.Text, Cause: c.Wait.Cause, Unsaved: c.Unsaved, Events: eventsOf(c)}
	if c.Running {
		p.Now, p.End = min(c.Floor, c.End), c.End
		p.Done = c.Done
	}
	var silent []string
	for _, m := range c.Members {
		if m.Silent >= silenceThreshold {
			silent = append(silent, fmt.Sprintf("%s for %d s", m.Name, int(m.Silent.Truncate(silenceThreshold).Seconds())))
		}
	}
	if len(silent) > 0 {
		p.waitFor(diagnosis.SilentNodes, "nothing heard from "+strings.Join(silent, ", "))
	}
	p.waitFor(diagnosis.LacksNodes, c.Lacks)
	p.LacksNodes = c.Lacks != ""
	return p
}

// eventsOf returns how many events the members have handled.
func eventsOf(c *control.CoordinatorStatus) (n uint64) {
	for _, m := range c.Members {
		n += m.Events
	}
	return n
}

// waitFor replaces what the job is waiting for, unless the text is empty.
func (p *progress) waitFor(cause diagnosis.Cause, text string) {
	if text != "" {
		p.Cause = cause
		p.Waits = text
	}
}

// diagnoseEnd returns the diagnosis that belongs to the Reason of a job from displayedJob.
func diagnoseEnd(job *control.Job) (d diagnosis.Diagnosis) {
	r, _ := decodeResult(job) // nil after an error
	if r != nil {
		d = r.Diagnosis
	}
	// Only endByResult gives a sweep results and a reason but no cause. It cannot tell a stop.
	isForgotten := job.Spec.Sweep && r != nil && job.Cause == ""
	if job.Phase == control.Done && job.Reason != "" && !isForgotten {
		d.Cause = diagnosis.Stopped
	}
	return d
}

// lastKnown remembers the progress of the jobs that were queried, because a coordinator does not
// know a job's progress just after a takeover.
type lastKnown struct {
	mu    sync.Mutex
	byJob map[string]knownProgress
}

type knownProgress struct {
	epoch uint64
	progress
}

// forgetEnded drops the progress of the jobs that have ended.
func (l *lastKnown) forgetEnded(state *control.State) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.byJob, func(id string, _ knownProgress) bool {
		job := state.Job(id)
		return job == nil || job.Phase.Ended()
	})
}

// fill completes p with the last known values of the same job and epoch, and remembers the result.
func (l *lastKnown) fill(job string, epoch uint64, p *progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := l.byJob[job]
	if last.epoch != epoch {
		last = knownProgress{}
	}
	if p.End == 0 {
		p.Now, p.End = last.Now, last.End
		p.Done = last.Done
	}
	p.Events = max(p.Events, last.Events)
	p.Sweep = cmp.Or(p.Sweep, last.Sweep)
	if l.byJob == nil {
		l.byJob = map[string]knownProgress{}
	}
	l.byJob[job] = knownProgress{epoch, *p}
}

// keepReached adds a failed job's progress to its End command, so that users can see it afterwards.
func (n *Node) keepReached(end *control.End) *control.End {
	if end.Phase != control.Failed {
		return end
	}
	r := &result{}
	if len(end.Result) > 0 && json.Unmarshal(end.Result, r) != nil {
		return end
	}
	p := &progress{}
	if s := n.loop.published.Load().run(end.Job); s != nil {
		p = measure(&s.CoordinatorStatus, end.Job)
	}
	n.progressSource.last.fill(end.Job, end.Epoch, p)
	r.Reached = cmp.Or(r.Reached, p.Now)
	r.End = cmp.Or(r.End, p.End)
	r.Events = cmp.Or(r.Events, p.Events)
	if began := n.machine.beganAt(end.Job); r.Wall == 0 && began > 0 {
		r.Wall = max(time.Since(time.UnixMilli(began)), 0)
	}
	data, err := json.Marshal(r)
	if err != nil || len(data) > control.MaxResult {
		return end
	}
	kept := *end
	kept.Result = data
	return &kept
}

// stopText says who stopped a run and at what time, truncated to a readable precision.
func stopText(job *control.Job, at sim.Time) string {
	switch {
	case at >= sim.Time(sim.Hour):
		at -= at % sim.Time(sim.Second)
	case at >= sim.Time(sim.Second):
		at -= at % sim.Time(sim.Millisecond)
	}
	if job.Cause == control.ParticipantLost {
		return job.Explanation() // the run stops where it waited
	}
	return fmt.Sprintf("%s at %v", cmp.Or(job.Explanation(), "stopped by a user"), at)
}
