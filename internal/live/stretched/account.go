// Package stretched tells when a run has stretched its periods, and how much detail that has cost.
// Summaries, reports, recordings and the live view all show its Account.
package stretched

import (
	"cmp"
	"slices"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// Account describes the stretch of a run up to some time. Times are simulated seconds.
type Account struct {
	// Largest is the largest factor of Spans.
	Largest int `json:"largest"`
	// Share is the share of the time from KnownFrom on that Spans cover.
	Share float64 `json:"share"`
	// KnownFrom is 0, unless the journal may have lost the changes before that time.
	KnownFrom float64 `json:"known_from_s,omitempty"`
	// Parts begins with those that have given up most.
	Parts []Part `json:"parts"`
	// Spans are in the order of time.
	Spans []Span `json:"spans"`
}

// Span is a time with a factor above 1. It does not include To.
type Span struct {
	From   float64 `json:"from_s"`
	To     float64 `json:"to_s"`
	Factor int     `json:"factor"`
}

// Part is something of the model that has stretched.
type Part struct {
	Name string `json:"name"`
	// Largest is the largest factor that the part has followed.
	Largest int `json:"largest"`
	// GivenUp is the share of its turns or steps that were left out, if as many were due at all
	// times. The true share is larger if the run has stretched when it had most entities.
	GivenUp float64 `json:"estimated_share_given_up"`
}

// Of returns the account of a program's run before a time, or nil if nothing has stretched.
func Of(p *sim.Program, until sim.Time) *Account {
	if p.Journal == nil {
		return nil
	}
	declared := p.Declared().Stretch
	if declared.Most() == 1 {
		return nil
	}
	timeline := journal.Stretches(p.Journal)
	return newAccount(timeline, declared, knownFrom(timeline, p.Journal.Forgotten().Before), until)
}

// knownFrom returns the time before which a journal that has rolled over may lack changes, or 0.
func knownFrom(timeline stretch.Timeline, rolledOver sim.Time) sim.Time {
	if len(timeline) >= stretch.Kept && sim.Time(timeline[stretch.Kept-1].At) < rolledOver {
		return sim.Time(timeline[0].At)
	}
	return 0
}

func newAccount(timeline stretch.Timeline, declared stretch.Declared, known, until sim.Time) *Account {
	a := &Account{KnownFrom: known.Seconds()}
	most := declared.Most()
	timeAt := make([]sim.Duration, most+1) // by factor
	for i, change := range timeline {
		from, to := sim.Time(change.At), until
		if i+1 < len(timeline) {
			to = min(to, sim.Time(timeline[i+1].At))
		}
		if factor := min(change.Factor, most); factor > 1 && from < to {
			a.add(Span{from.Seconds(), to.Seconds(), factor})
			timeAt[factor] += to.Sub(from)
		}
	}
	if len(a.Spans) == 0 {
		return nil
	}
	whole := float64(until.Sub(known))
	var stretched sim.Duration
	for _, d := range timeAt {
		stretched += d
	}
	a.Share = float64(stretched) / whole
	for _, part := range declared.Parts {
		givenUp := 0.0
		for factor := 2; factor <= a.Largest; factor++ {
			d := float64(timeAt[factor])
			givenUp += d - d/float64(min(factor, part.Most))
		}
		a.Parts = append(a.Parts, Part{part.Name, min(a.Largest, part.Most), givenUp / whole})
	}
	slices.SortFunc(a.Parts, func(x, y Part) int {
		return cmp.Or(cmp.Compare(y.GivenUp, x.GivenUp), cmp.Compare(x.Name, y.Name))
	})
	return a
}

// add appends a span, or lengthens the last one.
func (a *Account) add(s Span) {
	a.Largest = max(a.Largest, s.Factor)
	if n := len(a.Spans); n > 0 && a.Spans[n-1].To == s.From && a.Spans[n-1].Factor == s.Factor {
		a.Spans[n-1].To = s.To
		return
	}
	a.Spans = append(a.Spans, s)
}

// At returns the factor at a time. A nil Account has 1 at all times.
func (a *Account) At(t sim.Time) int {
	if a == nil {
		return 1
	}
	for _, s := range slices.Backward(a.Spans) {
		if s.From <= t.Seconds() && t.Seconds() < s.To {
			return s.Factor
		}
	}
	return 1
}

// Joined returns at most a number of spans, from 1 up, that cover all of Spans. It joins those
// that touch, and then those with the shortest gaps. Each has the largest factor within it.
func (a *Account) Joined(most int) (joined []Span) {
	if a == nil {
		return nil
	}
	gapBefore := func(i int) float64 { return a.Spans[i].From - a.Spans[i-1].To }
	var gaps []int
	for i := 1; i < len(a.Spans); i++ {
		if gapBefore(i) > 0 {
			gaps = append(gaps, i)
		}
	}
	slices.SortStableFunc(gaps, func(i, j int) int { return cmp.Compare(gapBefore(j), gapBefore(i)) })
	staysOpen := make([]bool, len(a.Spans))
	for _, i := range gaps[:min(len(gaps), most-1)] {
		staysOpen[i] = true
	}
	for i, s := range a.Spans {
		if i == 0 || staysOpen[i] {
			joined = append(joined, s)
		}
		last := &joined[len(joined)-1]
		last.To = s.To
		last.Factor = max(last.Factor, s.Factor)
	}
	return joined
}
