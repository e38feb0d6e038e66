package stretched

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

func at(seconds int) sim.Time { return sim.Time(sim.Second) * sim.Time(seconds) }

// drawAccount returns an account with its sources. Some changes share a time, repeat a factor,
// exceed what any part follows, or lie beyond the end.
func drawAccount(seed uint64) (a *Account, timeline stretch.Timeline, declared stretch.Declared, end int) {
	r := rand.New(rand.NewPCG(seed, 0))
	for second, left := r.IntN(3), r.IntN(20); left > 0; left-- {
		timeline = append(timeline, stretch.Change{At: int64(at(second)), Factor: max(1, r.IntN(14)-4)})
		second += r.IntN(6)
	}
	for i := range r.IntN(4) {
		declared.Parts = append(declared.Parts, stretch.Part{Name: fmt.Sprint(i), Most: 2 + r.IntN(7)})
	}
	end = r.IntN(50)
	return newAccount(timeline, declared, 0, at(end)), timeline, declared, end
}

func TestAnAccountEqualsACountOfEverySecond(t *testing.T) {
	for seed := range uint64(2000) {
		a, timeline, declared, end := drawAccount(seed)
		largest, seconds, givenUp := 1, 0.0, map[string]float64{}
		for second := range end {
			factor := min(timeline.At(int64(at(second))), declared.Most())
			if got := a.At(at(second)); got != factor {
				t.Fatalf("seed %d: the factor at %d s is %d, want %d", seed, second, got, factor)
			}
			largest = max(largest, factor)
			seconds += float64(min(factor-1, 1))
			for _, part := range declared.Parts {
				givenUp[part.Name] += 1 - 1/float64(min(factor, part.Most))
			}
		}
		if (a == nil) != (largest == 1) || a.At(at(end)) != 1 {
			t.Fatalf("seed %d: the largest factor is %d, but the account is %+v", seed, largest, a)
		}
		if a == nil {
			continue
		}
		if a.Largest != largest || math.Abs(a.Share-seconds/float64(end)) > 1e-12 || len(a.Parts) != len(givenUp) {
			t.Fatalf("seed %d: %+v, want up to %d for %v of %d s", seed, a, largest, seconds, end)
		}
		for i, part := range a.Parts {
			want := givenUp[part.Name] / float64(end)
			if math.Abs(part.GivenUp-want) > 1e-12 || part.GivenUp > a.Parts[max(i-1, 0)].GivenUp {
				t.Fatalf("seed %d: part %d of %+v should give up %v, and no more than the one before", seed, i, a.Parts, want)
			}
		}
	}
}

func TestJoinedSpansCoverAllAndKeepTheLongestGaps(t *testing.T) {
	gapsOf := func(spans []Span) (gaps []float64) {
		for i := 1; i < len(spans); i++ {
			if gap := spans[i].From - spans[i-1].To; gap > 0 {
				gaps = append(gaps, gap)
			}
		}
		slices.Sort(gaps)
		return gaps
	}
	for seed := range uint64(2000) {
		a, _, _, _ := drawAccount(seed)
		if a == nil {
			continue
		}
		most := 1 + int(seed%4)
		joined, all := a.Joined(most), gapsOf(a.Spans)
		want := all[max(len(all)-most+1, 0):]
		if len(joined) != len(want)+1 || !slices.Equal(gapsOf(joined), want) {
			t.Fatalf("seed %d: %v joined to %d are %v", seed, a.Spans, most, joined)
		}
		for _, s := range a.Spans {
			covers := func(j Span) bool { return j.From <= s.From && s.To <= j.To && s.Factor <= j.Factor }
			if !slices.ContainsFunc(joined, covers) {
				t.Fatalf("seed %d: %v do not cover %v", seed, joined, s)
			}
		}
	}
}

func TestThePresentFactorIsThatOfTheTimeline(t *testing.T) {
	for seed := range uint64(500) {
		_, timeline, _, now := drawAccount(seed)
		var inputs []sim.Input
		for _, c := range timeline {
			inputs = append(inputs, journal.Stretch(sim.Time(c.At), c.Factor), sim.Input{Time: sim.Time(c.At), Name: "steer"})
		}
		got := Present(at(now), slices.Collect(slices.Chunk(inputs, 3))...)
		if want := timeline.At(int64(at(now))); got == 1 || max(got, 1) != want {
			t.Fatalf("seed %d: the factor at %d s of %v is %d", seed, now, timeline, got)
		}
	}
}

// boats returns a program with an event for each of some largest factors.
func boats(t *testing.T, most ...int) *sim.Program {
	type boat struct{ Turns [6]sim.Turn }
	m := sim.Define(sim.Model{Name: "boats"}, func(b *sim.Builder, _ *struct{}) error {
		kind := sim.DefineKind[boat](b, "boat", "")
		for i, n := range most {
			scan := sim.DefineEvent[sim.None](b, fmt.Sprint("scan", i), sim.Planned)
			sim.DefinePeriodic(kind, scan, n, func(s *boat) *sim.Turn { return &s.Turns[i] })
			sim.Handle(kind, scan, func(*sim.Context, *boat, sim.None) {})
		}
		sim.Add(kind, sim.Vec{}, boat{})
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, at(100))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// alternating returns changes to 2 and back to 1, one each second from 1 s on.
func alternating(count int) (inputs []sim.Input) {
	for i := range count {
		inputs = append(inputs, journal.Stretch(at(i+1), 2-i%2))
	}
	return inputs
}

func TestTheWarningSaysWhenHowMuchAndWhatToDo(t *testing.T) {
	p := boats(t, 2, 8)
	p.Journal = sim.NewJournal([]sim.Input{
		journal.Stretch(at(10)-7, 4), journal.Stretch(at(30), 1), journal.Stretch(at(80), 2),
	})
	a := Of(p, at(100))
	const want = "detail was reduced for 40 % of the run, with periods up to 4 times as long, from 10s to 30s and " +
		"from 1m20s to 1m40s; estimated from the time alone, that left out 25 % of event scan1 of kind boat and " +
		"20 % of event scan0 of kind boat; for the full answer, run the scenario without a pace, and without any " +
		`rows "stretch" in its inputs`
	if w := warning.Read(a.Warning()); w.Text != want || w.Code != warning.ReducedDetail || !w.CanBias {
		t.Errorf("the warning is %+v", w)
	}
	if !strings.Contains(a.ForkWarning(at(20)), "fork from") || a.ForkWarning(at(5)) != a.Warning() {
		t.Error("only a fork that starts after a stretch needs another start")
	}
	if got := Of(p, at(9)).Warning(); got != "" {
		t.Errorf("a run that ends before its first change warns: %s", got)
	}
}

func TestTheWarningStaysShort(t *testing.T) {
	p := boats(t, 2, 3, 4, 5, 6, 7)
	p.Journal = sim.NewJournal(alternating(80))
	got := Of(p, at(100)).Warning()
	if !strings.Contains(got, "on 40 occasions from 1s") || !strings.Contains(got, "20 % of 3 more parts") || len(got) > 500 {
		t.Error(got)
	}
}

func TestAnAccountSaysIfTheJournalMayHaveLostChanges(t *testing.T) {
	const count = stretch.Kept + 10
	for rolledOver, want := range map[int]float64{0: 0, stretch.Kept: 0, count + 1: 11} {
		p := boats(t, 2)
		p.Journal = p.Journal.With(alternating(count))
		p.Journal.Forget(sim.ForgottenInputs{Before: at(rolledOver)})
		a := Of(p, at(count+1))
		admits := strings.Contains(a.Warning(), "since 11s (earlier changes are no longer known)")
		if a.KnownFrom != want || admits != (want > 0) || math.Abs(a.Share-0.5) > 1e-3 {
			t.Errorf("rolled over at %d s, known from %v s: %s", rolledOver, a.KnownFrom, a.Warning())
		}
	}
}
