package team

import (
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// Standing says whether a job has nodes, and whether it can do without them.
type Standing byte

const (
	// Queued is the standing of a job that could start if it had nodes.
	Queued Standing = iota
	// Running is that of a job which can take and give nodes, and be suspended.
	Running
	// Fixed is that of a job which cannot give a node at present, because its checkpoints fail.
	Fixed
	// Leaving is that of a job which is about to give up all its nodes.
	Leaving
)

// Claim is what the schedule needs to know of a job.
type Claim struct {
	ID, Owner string
	// Number is higher for a job that was submitted later.
	Number   uint64
	Priority int
	Standing Standing
	// Least is the number of nodes that the job needs to start, and keeps against others of its
	// priority. It is at least 1.
	Least int
	// Most is the number of nodes that it can use. It is at least Least.
	Most int
	// Holds lists the nodes that the log gives the job.
	Holds []string
	// Usable lists the nodes that the job could work on, best first, even if others have them.
	Usable []string
	// Wanted lists those of Usable that the job prefers even to nodes that it holds.
	Wanted []string
	// Passed is Job.Passed.
	Passed []string
	// LeftPaused is set if the job has been paused for so long that it makes way for any other.
	LeftPaused bool
	// Left is Prediction.Left. Foresee needs it, but Schedule does not.
	Left func(nodes int) time.Duration
	// From is Prediction.From.
	From string
	// Pays is the allowance that has limited Most, unless the job has a greatest number of its own.
	Pays Allowance
}

// Cluster is the input of Schedule.
type Cluster struct {
	// Claims holds the active and the queued jobs, in the order that they would have in the queue.
	Claims []*Claim
	Policy Policy
}

// Share is what the schedule has decided for one job.
type Share struct {
	// Nodes are the nodes that the job is to have. Other jobs may still hold some of them.
	Nodes []string
	// Ready lists those of Nodes that the job may have at once. For a queued job, it is empty
	// unless they are enough to start.
	Ready []string
	// YieldsTo is the job for which this one is to be suspended, or empty.
	YieldsTo string
	// Passes lists the jobs that a queued job passes if it starts.
	Passes []string
	// Waits says why a queued job cannot start.
	Waits string
	// Cause is diagnosis.Queued if Waits names the jobs that it is behind.
	Cause diagnosis.Cause
}

// Plan is the answer of Schedule.
type Plan struct {
	// shares is looked up by job, never iterated.
	shares map[string]*Share
	// needs holds, by node, the job that cannot do without it.
	needs map[string]string
}

// Of returns the share of a job, which is empty if the job had no claim.
func (p Plan) Of(job string) Share {
	if share := p.shares[job]; share != nil {
		return *share
	}
	return Share{}
}

// CouldHave reports whether a job could get a node without the suspension of another job.
func (p Plan) CouldHave(job, node string) bool {
	other, isNeeded := p.needs[node]
	return !isNeeded || other == job
}
