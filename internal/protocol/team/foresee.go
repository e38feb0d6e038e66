package team

import (
	"cmp"
	"slices"
	"time"
)

// horizon is the number of queued jobs that Foresee plays.
const horizon = 64

// Outlook says after what time from now a job starts and ends.
type Outlook struct {
	// Starts is set for a queued job whose Start is known, and Ends for a job whose End is.
	Starts, Ends bool
	Start, End   time.Duration
}

// Foresee plays the schedule forward over the predictions of the claims, and returns the outlook of
// each job. It assumes that no job is submitted, that handovers take no time, and that a job whose
// end is unknown keeps its nodes. ran gives the time for which an active job has run since its Left
// was counted. The result is looked up, never iterated.
func Foresee(c Cluster, use Usage, ran func(job string) time.Duration) map[string]Outlook {
	p := play{policy: c.Policy, outlooks: map[string]Outlook{}, use: map[string]float64{}}
	queued := 0
	for _, claim := range c.Claims {
		if claim.Standing == Queued {
			queued++
		}
		isTooFar := claim.Standing == Queued && queued > horizon
		if isTooFar || claim.Standing == Leaving {
			continue
		}
		j := &played{Claim: *claim, rest: 1, hasStarted: claim.Standing != Queued}
		if j.hasStarted && j.Left != nil {
			j.run(ran(j.ID))
		}
		p.jobs = append(p.jobs, j)
		p.use[j.Owner] = float64(use.Owners[j.Owner])
	}
	// Each job starts and ends, and few are suspended.
	for range 4 * len(p.jobs) {
		if p.follow() && !p.endNext() {
			break
		}
	}
	return p.outlooks
}

// play is the state of Foresee. Its maps are looked up, never iterated.
type play struct {
	policy   Policy
	jobs     []*played
	now      time.Duration
	outlooks map[string]Outlook
	// use is Usage.Owners.
	use map[string]float64
}

type played struct {
	Claim
	// rest is the share of Claim.Left that remains.
	rest       float64
	hasStarted bool
}

func (j *played) left(nodes int) time.Duration { return time.Duration(j.rest * float64(j.Left(nodes))) }

func (j *played) run(d time.Duration) {
	j.rest = max(j.rest-float64(d)/float64(max(j.Left(len(j.Holds)), 1)), 0)
}

// follow carries out a plan at once, and reports whether the jobs have come to rest.
func (p *play) follow() (isAtRest bool) {
	slices.SortStableFunc(p.jobs, func(a, b *played) int {
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(p.use[a.Owner], p.use[b.Owner]))
	})
	c := Cluster{Policy: p.policy}
	for _, j := range p.jobs {
		c.Claims = append(c.Claims, &j.Claim)
	}
	plan := Schedule(c)
	if p.suspend(plan) {
		return false
	}
	isAtRest = true
	for _, j := range p.jobs {
		share := plan.Of(j.ID)
		j.Holds = share.Nodes
		if len(j.Holds) == 0 {
			isAtRest = isAtRest && j.Standing == Queued
			j.Standing = Queued
			continue
		}
		if j.Standing == Queued {
			j.Passed = share.Passes
		}
		j.Standing = Running
		if !j.hasStarted {
			j.hasStarted = true
			p.outlooks[j.ID] = Outlook{Starts: true, Start: p.now}
		}
	}
	return isAtRest
}

// suspend queues the jobs that yield, and reports whether there were any. As in a cluster, others
// start only by the next plan. Otherwise large jobs could pass and suspend each other in a circle.
func (p *play) suspend(plan Plan) (hasSuspended bool) {
	for _, j := range p.jobs {
		if other := plan.Of(j.ID).YieldsTo; other != "" {
			j.Standing = Queued
			j.Holds = nil
			j.Passed = slices.DeleteFunc(slices.Clone(j.Passed), func(id string) bool { return id != other })
			hasSuspended = true
		}
	}
	return hasSuspended
}

// endNext advances to the next end of a job, and reports whether there is one.
func (p *play) endNext() bool {
	ending := slices.DeleteFunc(slices.Clone(p.jobs), func(j *played) bool {
		return len(j.Holds) == 0 || j.Left == nil
	})
	if len(ending) == 0 {
		return false
	}
	left := func(j *played) time.Duration { return j.left(len(j.Holds)) }
	first := slices.MinFunc(ending, func(a, b *played) int { return cmp.Compare(left(a), left(b)) })
	step := left(first)
	if p.now+step < p.now {
		return false // centuries have passed
	}
	p.now += step
	for _, j := range ending {
		j.run(step)
	}
	for _, j := range p.jobs {
		p.use[j.Owner] += float64(float64(len(j.Holds)) * float64(step.Milliseconds()))
	}
	o := p.outlooks[first.ID]
	o.Ends, o.End = true, p.now
	p.outlooks[first.ID] = o
	p.jobs = slices.DeleteFunc(p.jobs, func(j *played) bool { return j == first })
	return true
}
