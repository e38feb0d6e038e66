// Package selection chooses the alternative with the best mean among those that keep some limits,
// from as few observations as it can. It reads no files and knows no runs: the caller gives
// [Procedure.Judge] what has been observed, observes more of the alternatives that
// [Procedure.Open] names, and repeats that until none is open.
//
// Each pair of alternatives, and each limit of each alternative, is decided by the sequential
// test of Kim and Nelson with updated variances (KN++, 2006). The tests are combined as in the
// procedure AK+ of Andradóttir and Kim (2010): an alternative is dropped if it breaks a limit, or
// loses to one that is known to keep all limits. Their proofs assume normal values, so a test here
// also waits until a long tail could not have misled it; see outweighsLongTail.
//
// No test allows for an outcome that has not occurred yet. So the last alternative is observed on
// until it has had winnerAttempts. It must still keep its limits then, and a beaten alternative whose
// mean has come to look better is opened again.
//
// The choice is right unless the best alternative fails one of its limits, or another one passes the
// single test that should have stopped it. Those tests share the risk equally (Bonferroni), which
// also holds if the alternatives share their random numbers.
package selection

import (
	"cmp"
	"math"
	"slices"
)

// Goal says what to choose.
type Goal struct {
	Maximize bool
	// Within is the difference between two means that does not matter. It must be positive.
	Within float64
	Limits []Limit
	// Confidence is the probability of a right choice.
	Confidence float64
	// MostAttempts is how often the caller will observe an alternative at most.
	MostAttempts int
}

// Limit bounds the mean of an output.
type Limit struct {
	AtLeast bool
	Bound   float64
	// Within is the distance from Bound within which either verdict is right. It must be positive.
	Within float64
}

// Sample is what has been observed of one output of one alternative.
type Sample struct {
	// Values has the finite observations by their number, and NaN for any other.
	Values []float64
	// Infinite is the sign of an infinite observation, or 0 if there is none.
	Infinite int
	// IsExact is set if the output does not depend on chance.
	IsExact bool
	// Whole is the value of a yes in an output of yes and no, and otherwise 0.
	Whole float64
}

// Observed is what has been observed of one alternative.
type Observed struct {
	// Attempts counts the observations, including those without values.
	Attempts  int
	Objective Sample
	// Limited has a sample for each of Goal.Limits.
	Limited []Sample
}

// Status says what has become of an alternative.
type Status string

// The statuses, as the files of a sweep name them.
const (
	Undecided   Status = "undecided"
	Chosen      Status = "chosen"
	Beaten      Status = "beaten"
	BreaksLimit Status = "breaks_limit"
	NoValue     Status = "no_value"
)

// Verdict is the status of an alternative, with its reason.
type Verdict struct {
	Status Status
	// By is the winner if Status is Beaten, and the index of the limit if it is BreaksLimit.
	By int
}

const (
	// valuelessAttempts is how often an alternative is tried for a first value of each output.
	valuelessAttempts = 30
	// winnerAttempts is how often an alternative is observed before it is chosen. An outcome of one
	// run in 30 would then have shown, at 95 % (the rule of three).
	winnerAttempts = 90
)

// Procedure is a choice in progress.
type Procedure struct {
	goal Goal
	// risk is the probability with which each test may err.
	risk     float64
	verdicts []Verdict
	// attempts is Observed.Attempts, by alternative.
	attempts []int
	// keeps says, by alternative and limit, that the limit is known to be kept.
	keeps [][]bool
	// hasObjective says, by alternative, that the objective has had a value.
	hasObjective []bool
	// loses[a][b] is set once a has lost its test against b.
	loses [][]bool
}

// New begins a choice among at least two alternatives, which are numbered from 0.
func New(goal Goal, alternatives int) *Procedure {
	p := &Procedure{goal: goal, risk: (1 - goal.Confidence) / float64(alternatives-1+len(goal.Limits))}
	p.attempts = make([]int, alternatives)
	p.hasObjective = make([]bool, alternatives)
	for range alternatives {
		p.verdicts = append(p.verdicts, Verdict{Status: Undecided})
		p.keeps = append(p.keeps, make([]bool, len(goal.Limits)))
		p.loses = append(p.loses, make([]bool, alternatives))
	}
	return p
}

// Verdict returns what is known of an alternative.
func (p *Procedure) Verdict(alternative int) Verdict { return p.verdicts[alternative] }

// Undecided returns the alternatives that may still be chosen.
func (p *Procedure) Undecided() (list []int) {
	for a, v := range p.verdicts {
		if v.Status == Undecided {
			list = append(list, a)
		}
	}
	return list
}

// Open returns the alternatives to observe next, which have all had equally many attempts. Of those
// that need more observations, they are the ones with the fewest, since a test needs both its sides.
func (p *Procedure) Open() []int {
	rivals := p.Undecided()
	if len(rivals) <= 1 {
		return rivals
	}
	open := slices.DeleteFunc(slices.Clone(rivals), func(a int) bool {
		return p.qualifies(a) && !slices.ContainsFunc(rivals, func(b int) bool { return p.isOpen(a, b) })
	})
	fewest := math.MaxInt
	for _, a := range open {
		fewest = min(fewest, p.attempts[a])
	}
	return slices.DeleteFunc(open, func(a int) bool { return p.attempts[a] > fewest })
}

// qualifies reports whether an alternative is known to keep all limits and to have an objective.
func (p *Procedure) qualifies(a int) bool {
	return p.hasObjective[a] && !slices.Contains(p.keeps[a], false)
}

func (p *Procedure) isOpen(a, b int) bool { return a != b && !p.loses[a][b] && !p.loses[b][a] }

// Judge decides what it can from all that has been observed of every alternative.
func (p *Procedure) Judge(observed []Observed) {
	for queue := p.Undecided(); len(queue) > 0; queue = queue[1:] {
		a := queue[0]
		p.attempts[a] = observed[a].Attempts
		if p.verdicts[a] = p.judgeAlone(a, observed[a]); p.verdicts[a].Status != Undecided {
			queue = append(queue, p.reopenBeatenBy(a)...)
		}
	}
	ranked := p.rank(observed)
	for i, a := range ranked {
		p.compare(a, ranked[:i], observed)
	}
	// The worst go first, so that an alternative can still drop others in the round that drops it.
	for _, a := range slices.Backward(ranked) {
		p.dropIfBeaten(a, ranked)
	}
	if left := p.Undecided(); len(left) == 1 && p.qualifies(left[0]) {
		p.confirm(left[0], observed)
	}
}

// reopenBeatenBy takes back the wins of an alternative that is ruled out, and returns the losers.
func (p *Procedure) reopenBeatenBy(winner int) (reopened []int) {
	for a, v := range p.verdicts {
		if v == (Verdict{Status: Beaten, By: winner}) {
			p.verdicts[a] = Verdict{Status: Undecided}
			reopened = append(reopened, a)
		}
	}
	return reopened
}

// confirm chooses the last alternative, unless it has had too few attempts or a beaten one now looks
// better. Such a pair is tested anew. With equal attempts, that test would have nothing new to see.
func (p *Procedure) confirm(winner int, observed []Observed) {
	o := observed[winner]
	mayVary := func(s Sample) bool { return !s.IsExact }
	isExact := o.Objective.IsExact && !slices.ContainsFunc(o.Limited, mayVary)
	isConfirmed := isExact || o.Attempts >= min(winnerAttempts, p.goal.MostAttempts)
	for a, v := range p.verdicts {
		if v.Status == Beaten && p.attempts[a] != o.Attempts && p.goal.looksBetter(observed[a].Objective, o.Objective) {
			p.verdicts[a] = Verdict{Status: Undecided}
			p.loses[a][winner] = false
			p.loses[winner][a] = false
			isConfirmed = false
		}
	}
	if isConfirmed {
		p.verdicts[winner].Status = Chosen
	}
}

// judgeAlone tests the limits of an alternative, and that it has values. A limit that was kept is
// tested again, since a rare outcome may have occurred in the meantime.
func (p *Procedure) judgeAlone(a int, o Observed) Verdict {
	p.hasObjective[a] = hasValue(o.Objective)
	isHopeless := func(s Sample) bool { return o.Attempts >= valuelessAttempts && !hasValue(s) }
	for i, limit := range p.goal.Limits {
		found := limit.test(o.Limited[i], p.risk)
		if found == above {
			return Verdict{Status: BreaksLimit, By: i}
		}
		p.keeps[a][i] = found == below
	}
	if o.Objective.Infinite != 0 || isHopeless(o.Objective) || slices.ContainsFunc(o.Limited, isHopeless) {
		return Verdict{Status: NoValue}
	}
	return Verdict{Status: Undecided}
}

func hasValue(s Sample) bool {
	return s.Infinite != 0 || slices.ContainsFunc(s.Values, func(x float64) bool { return !math.IsNaN(x) })
}

// rank returns the undecided alternatives, that with the best mean first.
func (p *Procedure) rank(observed []Observed) []int {
	ranked := p.Undecided()
	losses := make([]float64, len(observed))
	for _, a := range ranked {
		losses[a] = math.Inf(1)
		if w := newWalk(observed[a].Objective.Values, nil); w.n > 0 {
			losses[a] = signOf(p.goal.Maximize) * w.mean
		}
	}
	slices.SortStableFunc(ranked, func(a, b int) int { return cmp.Compare(losses[a], losses[b]) })
	return ranked
}

// compare continues the open tests of an alternative against some rivals, until it loses to one
// that keeps all limits.
func (p *Procedure) compare(a int, rivals []int, observed []Observed) {
	for _, b := range rivals {
		if p.isOpen(a, b) {
			switch p.goal.test(observed[b].Objective, observed[a].Objective, p.risk) {
			case below:
				p.loses[a][b] = true
			case above:
				p.loses[b][a] = true
			}
		}
		if p.loses[a][b] && p.qualifies(b) {
			return
		}
	}
}

// dropIfBeaten drops an alternative that has lost to one which keeps all limits and is still there.
func (p *Procedure) dropIfBeaten(a int, ranked []int) {
	for _, b := range ranked {
		if p.loses[a][b] && p.qualifies(b) && p.verdicts[b].Status == Undecided {
			p.verdicts[a] = Verdict{Status: Beaten, By: b}
			return
		}
	}
}

// Next returns how many observations the open alternatives should have after the next round, if
// they have n now. Rounds that grow are few, and waste a bounded share of the observations.
func Next(n int) int { return n + max(n/4, 2) }
