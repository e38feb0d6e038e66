// Package harness runs a job on a cluster of any size, on the virtual clock of synctest. Members and
// coordinator are the production code: node.Part, nodeloop.Loop and the state machines of control.
// Only sleeps advance the clock, so a speedup does not depend on the machine that computes it.
//
// Each node has one core for each worker. With one worker, its messages take that core from the
// handlers. The replicated log takes no time, nothing fails, and setup is not measured. Links have no
// limit of bandwidth and no jitter.
package harness

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Pay lets a handler at simulated time now take some processor time.
type Pay func(now sim.Time, work time.Duration)

// Job describes a run.
type Job struct {
	Nodes, Workers int
	// Program sets the model up for a member, whose handlers take their time with pay.
	Program func(member int, pay Pay) *sim.Program
	// Balance is the policy of load balancing, as a user writes it.
	Balance string
	Costs   Costs
	// From and To limit the simulated time that is measured.
	From, To sim.Time
	// Grain is how much work a member collects before it sleeps, which saves real time.
	Grain time.Duration
}

// Counts holds what one node has sent and received.
type Counts struct {
	// Messages counts those in both directions.
	Messages int
	// Frames counts the event frames that it has sent, and Parcels the parcels.
	Frames, Parcels int
}

// Result is what a run has measured.
type Result struct {
	Digest uint64
	// Elapsed is the wall time of the whole run.
	Elapsed time.Duration
	// Speedup is the work that was paid from Job.From to Job.To, divided by the mean wall time that the
	// members took for that span.
	Speedup float64
	// Members and Coordinator hold the counts of that span.
	Members     []Counts
	Coordinator Counts
	// Frames counts the event frames of the whole run, by sender and receiver.
	Frames [][]int
	// Sent counts the messages that each member has sent in the whole run.
	Sent []int
	// Checkpoints counts the committed checkpoints.
	Checkpoints int
}

// boot is the boot ID of all nodes.
const boot = "1"

// stallAfter is the virtual time after which a run counts as stalled.
const stallAfter = 24 * time.Hour

// cluster is a run in progress.
type cluster struct {
	Job
	t       *testing.T
	byName  map[string]*host // looked up, never iterated
	hosts   []*host
	members []*host
	leader  *host
	began   time.Time
	done    chan struct{}
	finish  func()
	// state belongs to the leader's goroutine.
	state *control.State

	// mu guards the fields below, and the counts and cores of all hosts.
	mu       sync.Mutex
	work     time.Duration
	finished int
	endedAt  sim.Time
	// passed counts the members that have passed Job.From, and those that have passed Job.To.
	passed [2]int
	// leaderAt holds the leader's counts at the times when half of the members had.
	leaderAt [2]Counts
}

// Run runs a job, and fails the test if the job fails.
func Run(t *testing.T, job Job) (result Result) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{Job: job, t: t, byName: map[string]*host{}, state: &control.State{}, began: time.Now()}
		c.done = make(chan struct{})
		c.finish = sync.OnceFunc(func() { close(c.done) })
		prog := job.Program(0, func(sim.Time, time.Duration) {})
		c.submit(choice.FirstRegions(prog, job.Nodes, job.Workers))

		var hosts sync.WaitGroup
		for _, h := range c.hosts {
			hosts.Go(h.serve)
		}
		stall := time.AfterFunc(stallAfter, func() { c.fail("the run has stalled") })
		<-c.done
		elapsed := c.now()
		stall.Stop()
		hosts.Wait()
		time.Sleep(time.Minute) // until all timers have fired
		if !t.Failed() {
			result = c.result(prog)
			result.Elapsed = elapsed
		}
	})
	return result
}

// submit creates the hosts, and starts a job on them.
func (c *cluster) submit(regions int) {
	start := &control.Start{Job: "job-1"}
	for i := range c.Nodes {
		h := c.addHost(fmt.Sprintf("n%04d", i))
		c.members = append(c.members, h)
		start.Members, start.Boots = append(start.Members, h.name), append(start.Boots, boot)
		start.Owner = append(start.Owner, slices.Repeat([]int{i}, regions/c.Nodes)...)
	}
	if c.Costs.LeaderWorks {
		c.leader = c.members[c.Nodes/2]
	} else {
		c.leader = c.addHost("leader")
	}
	bundle := []byte("load")
	hash := fmt.Sprintf("%x", sha256.Sum256(bundle))
	spec := control.Spec{Balance: c.Balance, Checkpoints: control.Checkpoints{EverySim: c.Costs.CheckpointEvery}}
	c.apply(control.Command{Key: "upload", Upload: &control.Upload{Hash: hash, Size: len(bundle), Data: bundle}})
	c.apply(control.Command{Key: "submit", Submit: &control.Submit{Bundle: hash, Spec: spec}})
	c.apply(control.Command{Key: "start", Start: start})
	c.leader.add(control.Lead{Term: 1}, 0)
}

// apply commits a command at once, in place of the replicated log.
func (c *cluster) apply(cmd control.Command) {
	state, answer := c.state.Apply(cmd)
	if answer.Error != "" {
		c.fail(answer.Error)
	}
	c.state = state
	for _, h := range c.hosts {
		h.add(control.Applied{State: state}, 0)
	}
}

func (c *cluster) fail(reason string) {
	c.t.Error(reason)
	c.finish()
}

func (c *cluster) now() time.Duration { return time.Since(c.began) }

// result assembles the members' results and counts.
func (c *cluster) result(prog *sim.Program) (r Result) {
	assembly := node.NewAssembly(prog, c.Nodes)
	var took time.Duration
	for i, h := range c.members {
		err := h.Result(c.endedAt, func(piece []byte, last bool) error {
			_, err := assembly.Take(i, piece, last)
			return err
		})
		if err != nil {
			c.t.Fatal(err)
		}
		took += h.passedAt[1] - h.passedAt[0]
		r.Members = append(r.Members, h.countsAt[1].since(h.countsAt[0]))
		r.Frames, r.Sent = append(r.Frames, h.framesTo), append(r.Sent, h.sent)
	}
	out, err := assembly.Outcome(c.endedAt, control.EndReached)
	if err != nil {
		c.t.Fatal(err)
	}
	r.Digest = out.Digest
	r.Speedup = float64(c.work) * float64(c.Nodes) / float64(took)
	r.Coordinator = c.leaderAt[1].since(c.leaderAt[0])
	if newest := c.state.Current().Newest(); newest != nil {
		r.Checkpoints = int(newest.Number)
	}
	return r
}

func (n Counts) since(before Counts) Counts {
	return Counts{n.Messages - before.Messages, n.Frames - before.Frames, n.Parcels - before.Parcels}
}
