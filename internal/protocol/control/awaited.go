package control

import (
	"cmp"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// What a running job may wait for besides reports. A run is never in one of these steps.
const (
	awaitsHandover   step = "regions to be handed over"
	awaitsResume     step = "the job to be resumed"
	awaitsCheckpoint step = "a final checkpoint"
	awaitsBacklog    step = "queued output to drain"
)

// awaited is what a job is waiting for, and from which nodes.
type awaited struct {
	what  step
	who   []string
	cause diagnosis.Cause
}

func (c *conductor) awaited() awaited {
	r := c.run
	var who []string
	switch r.step {
	case stepRunning:
		if r.withholding || r.atHold() {
			return r.withheldFor()
		}
		if participants := r.awaitedParticipants(); participants != "" {
			return awaited{what: step(participants), cause: diagnosis.AwaitsParticipants}
		}
		who = r.floorHolders()
	case stepRecovering:
		if c.waiting != "" {
			return awaited{what: step(c.waiting)}
		}
	case stepFinishing:
		who = []string{r.job.Members[r.job.Recorder]}
	default:
		for _, i := range r.unanswered() {
			who = append(who, r.members[i].name)
		}
	}
	if len(who) > maxListed {
		who = append(who[:maxListed], "others")
	}
	return awaited{what: r.step, who: who}
}

// withheldFor returns why the coordinator is deliberately withholding grants.
func (r *run) withheldFor() awaited {
	switch {
	case r.heldForHandover():
		return awaited{what: awaitsHandover}
	case r.job.Phase == Paused:
		return awaited{what: awaitsResume}
	case r.job.Phase == Suspending:
		return awaited{what: awaitsCheckpoint}
	}
	var who []string
	for i := range r.members {
		if r.members[i].status.Backlog && len(who) < maxListed {
			who = append(who, r.members[i].name)
		}
	}
	return awaited{what: awaitsBacklog, who: who}
}

// String describes the wait in the terms of the protocol.
func (a awaited) String() string {
	if len(a.who) == 0 {
		return string(a.what)
	}
	return string(a.what) + ": " + strings.Join(a.who, ", ")
}

// forUsers describes the wait in plain words. It returns "" for the normal waits of a running job.
func (a awaited) forUsers() string {
	waiting := "waiting for " + cmp.Or(strings.Join(a.who, ", "), "the nodes")
	switch a.what {
	case stepRunning, stepCutting, awaitsResume:
		return ""
	case stepAssuming, stepSettling:
		return waiting + " to be ready"
	case stepCompletingCut:
		return waiting + " to reach the point where the last coordinator left off"
	case stepFinishing:
		return waiting + " to complete the results"
	case stepEnding:
		return "finishing"
	case stepRecovering:
		return waiting + " to resume from the last checkpoint"
	case stepRestoring:
		return waiting + " to restore the checkpoint"
	case awaitsBacklog:
		return waiting + " to drain queued output"
	}
	return "waiting for " + a.String()
}
