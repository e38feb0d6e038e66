// Package harness runs a job on a cluster of any size, on the virtual clock of synctest. Members and
// coordinator are the production code: node.Part, nodeloop.Loop and the state machines of control.
// Only sleeps advance the clock. A synthetic load takes the times of Costs, so its speedup does not
// depend on the machine that computes it. Package wholerun adds real scenarios, whose own work takes
// the processor time that it needs here.
//
// Each node has one core for each worker. Like a real node, it also has a message loop, a goroutine
// for the recorder, and one for each end of a link. Each of these does one thing at a time, and
// takes its processor time from the workers, even if a core is idle. With one worker, they all run
// one after another.
//
// The replicated log takes no time, and nothing fails. Links have no limit of bandwidth and no
// jitter. Workers never wait for a lock or for memory.
package harness

import (
	"crypto/sha256"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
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
	// Scenario, unless nil, replaces Program.
	Scenario Scenario
	// Balance is the policy of load balancing, as a user writes it.
	Balance string
	Costs   Costs
	// From and To limit the simulated time that is measured.
	From, To sim.Time
	// Grain is how much work a member collects before it sleeps, which saves real time.
	Grain time.Duration
}

// Scenario is a real model with its recorder. With one, the work of recording, cuts and results takes
// the processor time that it needs, in addition to any that Costs gives it.
type Scenario interface {
	// Spec returns the settings of the job, which include the number of regions.
	Spec() control.Spec
	// NewPart sets a member up, whose handlers take their time with pay. That takes no time on the
	// virtual clock. The recorder's teams must have o.Timer.
	NewPart(job *control.Job, o node.PartOptions, pay Pay) (*node.Part, error)
	// Program returns the recorder's program.
	Program() *sim.Program
	// Record merges observations, and records those before the floor; see node.Merger.
	Record(frames []node.ObservationFrame, floor sim.Time, counts []uint64) error
	// Conclude ends the recording, and writes the results.
	Conclude(out *node.Outcome) error
}

// Spent says how a node has spent its cores.
type Spent struct {
	Handlers, Messages, Recording, Cuts, Results time.Duration
	// InCuts is the wall time from the start of each cut to its end.
	InCuts time.Duration
	// Loop and Recorder are the parts of the total that only the message loop, or only the recorder's
	// goroutine, can do. With one worker, Loop has both, and also the links.
	Loop, Recorder time.Duration
}

// Total returns the node's processor time.
func (s Spent) Total() time.Duration {
	return s.Handlers + s.Messages + s.Recording + s.Cuts + s.Results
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
	// Elapsed is the wall time until the last event, and Ending the further time until the results.
	Elapsed, Ending time.Duration
	// Spent has an element for each node, whether or not it is a member. Leader and Recorder are
	// indexes of Spent.
	Spent            []Spent
	Leader, Recorder int
	// Outcome is what the recorder has assembled.
	Outcome *node.Outcome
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
	// isReal is set if the caller has given a Scenario.
	isReal bool
	t      *testing.T
	byName map[string]*host // looked up, never iterated
	hosts  []*host
	leader *host
	began  time.Time
	done   chan struct{}
	finish func()
	// state belongs to the leader's goroutine.
	state *control.State

	// mu guards the fields below, and the counts, cores and goroutines of all hosts.
	mu   sync.Mutex
	work time.Duration
	// elapsed is Result.Elapsed, and outcome is Result.Outcome.
	elapsed time.Duration
	outcome *node.Outcome
	// passed counts the members that have passed Job.From, and those that have passed Job.To.
	passed [2]int
	// leaderAt holds the leader's counts at the times when half of the members had passed Job.From
	// and Job.To.
	leaderAt [2]Counts
}

// Run runs a job, and fails the test if the job fails.
func Run(t *testing.T, job Job) (result Result) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{Job: job, t: t, byName: map[string]*host{}, state: &control.State{}, began: time.Now()}
		c.done = make(chan struct{})
		c.finish = sync.OnceFunc(func() { close(c.done) })
		if c.Scenario == nil {
			c.Scenario = newSynthetic(t.Context(), job)
		} else {
			c.isReal = true
		}
		c.submit()

		var hosts sync.WaitGroup
		for _, h := range c.hosts {
			hosts.Go(h.serve)
		}
		stall := time.AfterFunc(stallAfter, func() { c.fail("the run has stalled") })
		<-c.done
		ended := c.now()
		stall.Stop()
		hosts.Wait()
		time.Sleep(time.Minute) // until all timers have fired
		if !t.Failed() {
			result = c.result(ended)
		}
	})
	return result
}

// submit creates the hosts, and submits a job. The coordinator chooses its members.
func (c *cluster) submit() {
	var nodes []control.Node
	for i := range c.Nodes {
		h := c.addHost(fmt.Sprintf("n%04d", i))
		nodes = append(nodes, control.Node{Name: h.name, Boot: boot, Role: control.Both, Workers: c.Workers, Alive: true})
	}
	if c.Costs.LeaderWorks {
		c.leader = c.hosts[c.Nodes/2]
	} else {
		c.leader = c.addHost("spare")
		nodes = append(nodes, control.Node{Name: c.leader.name, Boot: boot, Role: control.Coordinates, Alive: true})
	}
	bundle := []byte("load")
	hash := fmt.Sprintf("%x", sha256.Sum256(bundle))
	c.apply(control.Command{Key: "upload", Upload: &control.Upload{Hash: hash, Size: len(bundle), Data: bundle}})
	c.apply(control.Command{Key: "submit", Submit: &control.Submit{Bundle: hash, Spec: c.Scenario.Spec()}})
	c.leader.add(control.Members{Nodes: nodes}, 0)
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

// result collects the counts of a run that has ended at the given wall time.
func (c *cluster) result(ended time.Duration) Result {
	job := c.state.Current()
	r := Result{
		Digest: c.outcome.Digest, Outcome: c.outcome, Elapsed: c.elapsed, Ending: ended - c.elapsed,
		Leader: c.leader.index, Recorder: c.byName[job.Members[job.Recorder]].index,
		Coordinator: c.leaderAt[1].since(c.leaderAt[0]),
	}
	var took time.Duration
	for _, name := range job.Members {
		h := c.byName[name]
		took += h.passedAt[1] - h.passedAt[0]
		r.Members = append(r.Members, h.countsAt[1].since(h.countsAt[0]))
		r.Frames = append(r.Frames, h.framesTo)
		r.Sent = append(r.Sent, h.sent)
	}
	for _, h := range c.hosts {
		h.spent.Loop = h.loop.serial
		h.spent.Recorder = h.recorder.serial
		r.Spent = append(r.Spent, h.spent)
	}
	r.Speedup = float64(c.work) * float64(len(job.Members)) / float64(took)
	if newest := job.Newest(); newest != nil {
		r.Checkpoints = int(newest.Number)
	}
	return r
}

func (n Counts) since(before Counts) Counts {
	return Counts{n.Messages - before.Messages, n.Frames - before.Frames, n.Parcels - before.Parcels}
}
