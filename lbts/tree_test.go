package lbts

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// plain drives a Solver with random valid calls, and keeps the same state in the plainest way.
type plain struct {
	t   *testing.T
	r   *rand.Rand
	s   *Solver
	m   *Matrix
	cap sim.Time

	next, given []sim.Time
	flights     []plainFlight // in the order of sending
	numbers     map[[2]int]uint64
	// awaited holds the times given to Await, and seen the effective times at the last Due.
	awaited, seen []sim.Time
}

type plainFlight struct {
	from int
	Sent
}

// someMatrix returns a uniform lookahead, that of a line of regions, or a random one with regions
// that nothing reaches.
func someMatrix(r *rand.Rand, n, shape int) *Matrix {
	m := NewMatrix(n)
	for i := range n {
		for j := range n {
			switch {
			case i == j:
			case shape == 0:
				m.Set(i, j, 20)
			case shape == 1:
				m.Set(i, j, sim.Duration(10+3*max(i-j, j-i)))
			case r.IntN(n) < 3:
				m.Set(i, j, sim.Duration(1+r.IntN(40)))
			}
		}
	}
	return must(m, m.Close())
}

func (p *plain) effective() []sim.Time {
	eff := slices.Clone(p.next)
	for _, f := range p.flights {
		eff[f.To] = min(eff[f.To], f.Least)
	}
	return eff
}

func (p *plain) bound(eff []sim.Time, i int) sim.Time {
	bound := sim.Never
	for j, t := range eff {
		bound = min(bound, t.Add(p.m.At(j, i)))
	}
	return bound
}

func (p *plain) offer(eff []sim.Time, i int) sim.Time {
	return max(p.given[i], min(p.bound(eff, i), p.cap))
}

// reopen starts again with the given lookahead, at a time beyond all bounds.
func (p *plain) reopen(m *Matrix) {
	idle := slices.Repeat([]sim.Time{sim.Never}, p.s.Regions())
	if err := p.s.Resume(make([]sim.Time, len(idle)), idle); err != nil {
		p.t.Fatal(err)
	}
	const cut = 100
	p.m, p.flights, p.numbers = m, nil, map[[2]int]uint64{}
	p.next, p.given = make([]sim.Time, m.n), slices.Repeat([]sim.Time{cut}, m.n)
	p.awaited, p.seen = slices.Repeat([]sim.Time{-1}, m.n), make([]sim.Time, m.n)
	for i := range p.next {
		p.next[i] = cut + sim.Time(p.r.IntN(60))
	}
	if err := p.s.Reopen(cut, m, p.next); err != nil {
		p.t.Fatal(err)
	}
	p.cap = cut + 30
	p.s.Cap(p.cap)
}

// report lets a region, often the one furthest behind, send, receive and report.
func (p *plain) report() {
	eff, n := p.effective(), p.m.n
	i := p.r.IntN(n)
	if p.r.IntN(3) > 0 {
		i = slices.Index(eff, slices.Min(eff))
	}
	now := min(eff[i], p.bound(eff, i))
	report := Report{Region: i, Next: now.Add(sim.Duration(p.r.IntN(150)))}
	if p.r.IntN(20) == 0 {
		report.Next = sim.Never
	}
	if p.r.IntN(4) > 0 {
		last := map[int]uint64{}
		p.flights = slices.DeleteFunc(p.flights, func(f plainFlight) bool {
			if f.To == i && last[f.from] == 0 {
				last[f.from] = p.numbers[[2]int{f.from, i}]
				report.Received = append(report.Received, Received{f.from, last[f.from]})
			}
			return f.To == i
		})
	}
	if to := (i + 1 + p.r.IntN(5)) % n; to != i && len(p.flights) < n/2 {
		p.numbers[[2]int{i, to}]++
		report.Sent = []Sent{{to, p.numbers[[2]int{i, to}], now.Add(p.m.At(i, to)).Add(sim.Duration(p.r.IntN(30)))}}
		p.flights = append(p.flights, plainFlight{i, report.Sent[0]})
	}
	p.next[i] = report.Next
	mustReport(p.t, p.s, report)
	if len(report.Sent) > 0 && p.s.Report(Report{Region: i, Next: sim.Never, Sent: []Sent{{report.Sent[0].To, report.Sent[0].Batch, sim.Never}}}) == nil {
		p.t.Fatalf("%v is accepted twice", report.Sent)
	}
}

func (p *plain) grant(eff []sim.Time, i int) {
	p.given[i] = p.offer(eff, i)
	var needs []Need
	for from := range p.m.n {
		need := Need{From: from}
		for _, f := range p.flights {
			if f.from == from && f.To == i && f.Least < p.given[i] {
				need.Batch = f.Batch
			}
		}
		if need.Batch > 0 {
			needs = append(needs, need)
		}
	}
	if g := p.s.Grant(i, nil); g.Bound != p.given[i] || !slices.Equal(g.Needs, needs) {
		p.t.Fatalf("%+v, by definition up to %v with %v", g, p.given[i], needs)
	}
}

// check compares all that the solver says with its definition.
func (p *plain) check(first bool) {
	eff, s := p.effective(), p.s
	if s.Floor() != slices.Min(eff) || s.Drained() != (len(p.flights) == 0) || s.MaxGiven() != slices.Max(p.given) {
		p.t.Fatalf("floor %v, drained %v, largest bound %v:\n%s", s.Floor(), s.Drained(), s.MaxGiven(), s.Describe())
	}
	due := s.Due(nil)
	if !slices.IsSorted(due) || len(slices.Compact(slices.Clone(due))) != len(due) {
		p.t.Fatalf("due: %v", due)
	}
	for i := range eff {
		offer := p.offer(eff, i)
		if _, listed := slices.BinarySearch(due, i); !listed && (offer > p.awaited[i] || eff[i] != p.seen[i]) {
			p.t.Fatalf("region %d is not due, but is offered %v, awaits %v, and went from %v to %v", i, offer, p.awaited[i], p.seen[i], eff[i])
		}
		if (first || p.r.IntN(8) == 0) && s.Offer(i) != offer {
			p.t.Fatalf("region %d is offered %v, by definition %v", i, s.Offer(i), offer)
		}
	}
	p.seen = eff
	for _, i := range due {
		if p.r.IntN(8) == 0 {
			p.grant(eff, i)
		}
		p.awaited[i] = p.offer(eff, i).Add(sim.Duration(p.r.IntN(12) - 1))
		s.Await(i, p.awaited[i])
	}
}

func TestManyRegionsFollowTheDefinition(t *testing.T) {
	sizes := []int{1, 2, 16, 17, 33, 100, 300}
	if testing.Short() {
		sizes = []int{2, 17, 130}
	}
	for _, n := range sizes {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(n), 1))
			p := &plain{t: t, r: r, s: uniform(t, 3, 1)}
			for _, shape := range []int{0, 1, 2, 0} {
				p.reopen(someMatrix(r, n, shape))
				for step := range min(400, 15000/n) {
					p.check(step == 0)
					for range 1 + r.IntN(1+n/20) {
						p.report()
					}
					if r.IntN(5) == 0 {
						p.cap = p.s.Floor().Add(sim.Duration(r.IntN(100)))
						if got, want := p.s.Cap(p.cap), max(p.cap, slices.Max(p.given)); got != want {
							t.Fatalf("all can stop at %v, by definition at %v", got, want)
						}
					}
				}
				if n > denseRegions && len(p.s.channel) != len(p.numbers) {
					t.Errorf("%d channels are kept, %d were used", len(p.s.channel), len(p.numbers))
				}
			}
		})
	}
}

func TestDueListsOnlyTheRegionsThatAReportConcerns(t *testing.T) {
	for shape := range 2 {
		s := solverOf(t, someMatrix(nil, 200, shape))
		for _, i := range s.Due(nil) {
			s.Await(i, s.Offer(i)+50)
		}
		mustReport(t, s, Report{Region: 77, Next: 5})
		if due := s.Due(nil); !slices.Equal(due, []int{77}) {
			t.Errorf("shape %d: regions %v are due", shape, due)
		}
	}
}
