package team

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

const (
	// slackSeconds is added to the times that are compared, so that no nodes are spent on saving a
	// few seconds.
	slackSeconds = 10
	// paceReserve is how many times faster than its pace a job must be able to run.
	paceReserve = 2
	// settledAfter is how long a job runs before its own account can take nodes from it.
	settledAfter = time.Minute
)

// Allowance is the number of nodes that pay for a job. It is logged when the job gets nodes, and
// seldom revised, since each change costs a handover.
type Allowance struct {
	// Nodes is 0 for all there are.
	Nodes int `json:"nodes,omitempty"`
	// Why explains a number of nodes to people.
	Why string `json:"why,omitempty"`
	// Pace is the job's pace at the time of the decision, and Millis its Account.Millis.
	Pace   float64 `json:"pace,omitempty"`
	Millis int64   `json:"millis,omitempty"`
	// IsMeasured is set if the decision rests on finished jobs.
	IsMeasured bool `json:"measured,omitempty"`
}

func (a Allowance) most() float64 { return cmp.Or(float64(a.Nodes), math.Inf(1)) }

// allowance decides how many nodes pay. A guess allows at least the cluster's expected size.
func (p *Predictor) allowance(j *Job, l *lesson, pace float64) Allowance {
	a := Allowance{Pace: pace, Millis: j.Account.Millis, IsMeasured: len(l.measures) > 0}
	if l.curve == nil || j.Study.Runs > 0 { // a sweep says itself what it has work for
		return a
	}
	a.Nodes = l.curve.cheapest()
	a.Why = fmt.Sprintf("more nodes do not pay (%s)", l.from)
	isSure := a.IsMeasured
	if pace > 0 {
		// A curve without a span covers the counts that it was made from.
		paced := cmp.Or(j.Study.Span, j.Account.Counts.Seconds) / pace
		keeps := func(at point) bool { return paceReserve*at.value/at.nodes <= paced }
		if i := slices.IndexFunc(l.curve, keeps); i >= 0 && int(l.curve[i].nodes) <= a.Nodes {
			a.Nodes = int(l.curve[i].nodes)
			a.Why = fmt.Sprintf("it needs no more nodes to keep its pace (%s)", l.from)
			isSure = isSure || j.Account.Millis >= settledAfter.Milliseconds()
		}
	} else if n := l.worthTrying(a.Nodes, p.nodes); n != a.Nodes {
		a.Nodes = n
		a.Why = "the cluster is trying whether this number of nodes pays for the model"
	}
	if !isSure {
		a.Nodes = max(a.Nodes, p.expected)
	}
	if a.Nodes >= p.nodes || j.Account.Behind {
		a.Nodes, a.Why = 0, ""
	}
	return a
}

// cost weighs time against nodes: twice the nodes pay if they save a fifth of the time.
func cost(nodes, seconds float64) float64 {
	t := seconds + slackSeconds
	return t * t * t * nodes
}

// cheapest returns the number of nodes with the least cost.
func (c curve) cheapest() int {
	best := slices.MinFunc(c, func(a, b point) int {
		return cmp.Compare(cost(a.nodes, a.value/a.nodes), cost(b.nodes, b.value/b.nodes))
	})
	return int(best.nodes)
}

// worthTrying returns half or twice the best known number of nodes, if no job has measured that
// side and it could at best be cheaper. Otherwise it returns best. A model that has run only once
// may never come back, and is not experimented on.
func (l *lesson) worthTrying(best, most int) int {
	n := float64(best)
	hasSeen := func(from, to float64) bool {
		return slices.ContainsFunc(l.measures, func(m measure) bool { return m.nodes >= from && m.nodes <= to })
	}
	if len(l.measures) < 2 || !hasSeen(n-0.5, n+0.5) {
		return best
	}
	took := l.curve.seconds(n)
	fewer, more := float64(best/2), float64(min(2*best, most))
	switch known := cost(n, took); {
	case best > 1 && !hasSeen(fewer-0.5, n-0.5) && cost(fewer, l.handlers/fewer) < known:
		return int(fewer)
	case more > n && !hasSeen(n+0.5, more+0.5) && cost(more, took*n/more) < known:
		return int(more)
	}
	return best
}

// Revise returns the allowance of a job that has nodes, given a new prediction. It rises as soon as
// the job clearly needs more. It falls only when the job is four times as old as at the last
// change, so a job changes its nodes at most a few times for this reason.
func (a Allowance) Revise(p Prediction) Allowance {
	const clearly = 1.5
	next := p.Pays
	isSettled := next.Millis >= max(4*a.Millis, settledAfter.Milliseconds())
	switch {
	case next.Pace != a.Pace && (isSettled || next.most() >= a.most()):
		return next
	case next.Pace != a.Pace:
		a.Pace = next.Pace
		return a
	case a.IsMeasured && a.Pace == 0 && !p.isSurprised:
		return a // jobs that have finished since then do not disturb this one
	case next.most() == a.most():
		return a
	case next.most() >= clearly*a.most(), isSettled && clearly*next.most() <= a.most():
		return next
	}
	return a
}
