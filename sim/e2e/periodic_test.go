package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/stretch"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type takenTurn struct {
	At    sim.Time
	Since sim.Duration
}

type ticker struct {
	Turn  sim.Turn
	Turns []takenTurn
}

// tickers is a model whose entities note their turns, which are a second apart.
type tickers struct {
	count, most int
	// declare completes the setup. Without it, each entity schedules its first turn when it starts.
	declare func(b *sim.Builder)
	// next replaces the call of Schedule at the end of a turn.
	next func(c *sim.Context, s *ticker)

	kind     sim.Kind[ticker]
	tick     sim.Event[sim.None]
	periodic sim.Periodic[ticker]
}

const tickersEnd = 60

func second(n int) sim.Time { return sim.Time(wholeSeconds(n)) }

func turnOfTicker(s *ticker) *sim.Turn { return &s.Turn }

func (m *tickers) schedule(c *sim.Context, s *ticker) { m.periodic.Schedule(c, s, sim.Second) }

func (m *tickers) setup(b *sim.Builder, _ *sim.None) error {
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	m.kind = sim.DefineKind[ticker](b, "ticker", "")
	m.tick = sim.DefineEvent[sim.None](b, "tick", sim.Planned)
	m.periodic = sim.DefinePeriodic(m.kind, m.tick, m.most, turnOfTicker)
	sim.Handle(m.kind, m.tick, func(c *sim.Context, s *ticker, _ sim.None) {
		s.Turns = append(s.Turns, takenTurn{c.Now(), s.Turn.Since()})
		if m.next != nil {
			m.next(c, s)
		} else {
			m.schedule(c, s)
		}
	})
	for range m.count {
		sim.Add(m.kind, sim.Vec{}, ticker{})
	}
	if m.declare != nil {
		m.declare(b)
	} else {
		sim.OnStart(m.kind, m.schedule)
	}
	return nil
}

// at makes the first entity do something at a time.
func (m *tickers) at(b *sim.Builder, t sim.Time, do func(c *sim.Context, s *ticker)) {
	e := sim.DefineEvent[sim.None](b, "at-"+t.String(), sim.Planned)
	sim.Handle(m.kind, e, func(c *sim.Context, s *ticker, _ sim.None) { do(c, s) })
	e.Init(b, 1, t, sim.None{})
}

func (m *tickers) program() (*sim.Program, error) {
	model := sim.Define(sim.Model{Name: "tickers"}, m.setup)
	return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, second(tickersEnd))
}

// run returns the turns of each entity, and the run's warnings.
func (m *tickers) run(t rapid.TB, changes ...sim.Input) (turns [][]takenTurn, warnings []string) {
	t.Helper()
	p, err := m.program()
	if err != nil {
		t.Fatal(err)
	}
	p.Journal = sim.NewJournal(changes)
	out, err := node.Run(context.Background(), p, node.Options{Regions: 1, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	sim.Each(out.Final(nil), m.kind, func(_ sim.EntityID, s *ticker) { turns = append(turns, s.Turns) })
	return turns, out.Warnings
}

func TestTurnsAreNeverLaterThanTheStretchAllowsAndAccountForAllTime(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &tickers{count: 6, most: rapid.IntRange(1, 9).Draw(t, "most")}
		var changes []sim.Input
		for range rapid.IntRange(0, 12).Draw(t, "changes") {
			at := second(rapid.IntRange(0, 2*tickersEnd).Draw(t, "half seconds")) / 2
			changes = append(changes, journal.Stretch(at, rapid.IntRange(1, 12).Draw(t, "factor")))
		}
		timeline := journal.Stretches(sim.NewJournal(slices.Clone(changes)))
		all, warnings := m.run(t, changes...)
		if len(all) != m.count || warnings != nil {
			t.Fatalf("%d entities, with the warnings %q", len(all), warnings)
		}
		for _, turns := range all {
			var last sim.Time
			for _, turn := range turns {
				if turn.Since != turn.At.Sub(last) || turn.Since <= 0 || turn.Since%sim.Second != 0 {
					t.Fatalf("the turn after %v is %+v", last, turn)
				}
				last = turn.At
			}
			checkGaps(t, turns, timeline, m.most)
		}
	})
}

// checkGaps tests each half second. From then on, a turn must come within n periods, unless the
// stretch rises above its value n meanwhile.
func checkGaps(t *rapid.T, turns []takenTurn, timeline stretch.Timeline, most int) {
	const half = sim.Time(sim.Second / 2)
	for from := sim.Time(0); from < second(tickersEnd-most); from += half {
		next := slices.IndexFunc(turns, func(turn takenTurn) bool { return turn.At > from })
		if next < 0 {
			t.Fatalf("there is no turn after %v: %v", from, turns)
		}
		highest := 1
		for at := from; at < turns[next].At; at += half {
			highest = max(highest, min(timeline.At(int64(at)), most))
			highest = max(highest, min(timeline.At(int64(at+half)), most))
			if at >= from+second(highest) {
				t.Fatalf("there is no turn from %v to %v, at a stretch of at most %d: %v", from, at, highest, turns)
			}
		}
	}
}

func TestASteadyStretchSpreadsTheTurnsEvenly(t *testing.T) {
	for factor, want := range map[int]int{1: 1, 2: 2, 5: 5, 8: 8, sim.MaxStretch: 8} {
		m := &tickers{count: 2000, most: 8}
		all, _ := m.run(t, journal.Stretch(second(10), factor))
		var perPeriod [tickersEnd]int
		for _, turns := range all {
			for i, turn := range turns {
				perPeriod[turn.At/second(1)]++
				if i > 0 && turns[i-1].At >= second(10) && turn.Since != wholeSeconds(want) {
					t.Fatalf("at a stretch of %d, a turn is %+v", factor, turn)
				}
			}
		}
		for period := 10; period < tickersEnd; period++ {
			if share := float64(perPeriod[period]*want) / float64(m.count); share < 0.8 || share > 1.2 {
				t.Errorf("at a stretch of %d, period %d has %d turns", factor, period, perPeriod[period])
			}
		}
	}
}

func TestAFallBringsTurnsForward(t *testing.T) {
	m := &tickers{count: 50, most: sim.MaxStretch}
	all, _ := m.run(t, journal.Stretch(0, sim.MaxStretch), journal.Stretch(second(20)+1, 1))
	for _, turns := range all {
		if !slices.ContainsFunc(turns, func(turn takenTurn) bool { return turn.At == second(21) }) {
			t.Fatalf("no turn comes at 21 s: %v", turns)
		}
	}
}

func wantTurns(t *testing.T, got []takenTurn, secondsAndSince ...float64) {
	t.Helper()
	var want []takenTurn
	for pair := range slices.Chunk(secondsAndSince, 2) {
		want = append(want, takenTurn{sim.Time(sim.FromSeconds(pair[0])), sim.FromSeconds(pair[1])})
	}
	if !slices.Equal(got[:min(len(got), len(want))], want) {
		t.Errorf("the turns are %v, want %v first", got, want)
	}
}

func TestSinceLeavesOutAPauseButNotAReplacedTurn(t *testing.T) {
	m := &tickers{count: 1, most: 4}
	m.declare = func(b *sim.Builder) {
		sim.OnStart(m.kind, m.schedule)
		m.at(b, second(3)/2, m.schedule)
		m.at(b, second(3), m.periodic.Stop)
		m.at(b, second(10), func(c *sim.Context, s *ticker) { m.periodic.Start(c, s, 2*sim.Second) })
		m.at(b, second(25)/2, func(c *sim.Context, s *ticker) { m.tick.Schedule(c, 0, sim.None{}) })
	}
	// The stretch covers the pause and the exact start, and changes neither.
	all, warnings := m.run(t, journal.Stretch(second(4), 4), journal.Stretch(second(5), 2), journal.Stretch(second(12), 1))
	wantTurns(t, all[0], 1, 1, 2.5, 1.5, 12, 2, 12.5, 0.5, 13.5, 1)
	if warnings != nil {
		t.Error(warnings)
	}
}

func TestAChildDoesNotTakeOverItsParentsTurn(t *testing.T) {
	for name, begin := range map[string]func(m *tickers, c *sim.Context, s *ticker){
		"Schedule": (*tickers).schedule,
		"an event": func(m *tickers, c *sim.Context, _ *ticker) { m.tick.Schedule(c, sim.Second, sim.None{}) },
	} {
		m := &tickers{count: 1, most: 4}
		m.declare = func(b *sim.Builder) {
			sim.OnStart(m.kind, func(c *sim.Context, s *ticker) { begin(m, c, s) })
			m.at(b, second(21)/2, func(c *sim.Context, s *ticker) { sim.Spawn(c, m.kind, sim.Vec{}, ticker{Turn: s.Turn}) })
		}
		all, warnings := m.run(t)
		if len(all) != 2 || len(all[0]) != tickersEnd-1 || warnings != nil {
			t.Fatalf("with %s, the turns are %v, and the warnings %q", name, all, warnings)
		}
		wantTurns(t, all[1], 11.5, map[string]float64{"Schedule": 1}[name], 12.5, 1)
	}
}

func TestAnEventOfSetupCanBeTheFirstTurn(t *testing.T) {
	m := &tickers{count: 1, most: 4}
	m.declare = func(b *sim.Builder) { m.tick.Init(b, 1, second(7), sim.None{}) }
	all, warnings := m.run(t)
	wantTurns(t, all[0], 7, 0, 8, 1)
	if warnings != nil {
		t.Error(warnings)
	}
}

func TestAPeriodicEventThatRepeatsItselfGetsAWarning(t *testing.T) {
	m := &tickers{count: 1, most: 4, next: func(c *sim.Context, _ *ticker) { c.Again(sim.Second) }}
	all, warnings := m.run(t)
	wantTurns(t, all[0], 1, 1, 2, 1, 3, 1)
	if len(warnings) != 1 || !strings.Contains(warnings[0], "call Periodic.Schedule") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestMistakesInDeclaringAPeriodicEventAreRefused(t *testing.T) {
	for want, declare := range map[string]func(m *tickers, b *sim.Builder){
		"periodic twice": func(m *tickers, _ *sim.Builder) { sim.DefinePeriodic(m.kind, m.tick, 2, turnOfTicker) },
		"does not handle it": func(m *tickers, b *sim.Builder) {
			sim.DefinePeriodic(m.kind, sim.DefineEvent[sim.None](b, "idle", sim.Planned), 2, turnOfTicker)
		},
	} {
		m := &tickers{count: 1, most: 4}
		m.declare = func(b *sim.Builder) { declare(m, b) }
		if _, err := m.program(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	for _, most := range []int{-1, 0, sim.MaxStretch + 1} {
		m := &tickers{count: 1, most: most}
		if _, err := m.program(); err == nil || !strings.Contains(err.Error(), "from 1 to 1000") {
			t.Errorf("with a largest stretch of %d, got %v", most, err)
		}
	}
}

func TestAPeriodOfZeroEndsTheRun(t *testing.T) {
	m := &tickers{count: 1, most: 4}
	m.next = func(c *sim.Context, s *ticker) { m.periodic.Schedule(c, s, 0) }
	p, err := m.program()
	if err == nil {
		_, err = node.Run(t.Context(), p, node.Options{})
	}
	if err == nil || !strings.Contains(err.Error(), "must be above 0") {
		t.Errorf("got %v", err)
	}
}

// closingCheckpoint returns the checkpoint at the end of a run. Unlike that of node.RunUntil, it
// describes its model, so that an edited one can read it.
func closingCheckpoint(t *testing.T, p *sim.Program) *node.Image {
	image := &node.Image{Regions: make([][]node.ImageChunk, 1)}
	save := func(k *node.Capture, _ []byte) error {
		image.At = k.At()
		_, err := k.Write(func(_ int, kind byte, data []byte) error {
			image.Regions[0] = append(image.Regions[0], node.ImageChunk{Number: 1, Kind: kind, Data: slices.Clone(data)})
			return nil
		})
		return err
	}
	checkpoints := &node.Checkpoints{Closing: true, Number: func() uint64 { return 1 }, Save: save}
	if _, err := node.Run(t.Context(), p, node.Options{Regions: 1, Checkpoints: checkpoints}); err != nil {
		t.Fatal(err)
	}
	return image
}

// An edit gives the stored states a zero Turn, and leaves an event of Again pending.
func TestAnEditCanMakeAnEventPeriodic(t *testing.T) {
	type earlierTicker struct{ Turns []takenTurn }
	earlier := sim.Define(sim.Model{Name: "tickers"}, func(b *sim.Builder, _ *sim.None) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		k := sim.DefineKind[earlierTicker](b, "ticker", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(k, func(c *sim.Context, _ *earlierTicker) { tick.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(k, tick, func(c *sim.Context, _ *earlierTicker, _ sim.None) { c.Again(sim.Second) })
		sim.Add(k, sim.Vec{}, earlierTicker{})
		return nil
	})
	p, err := sim.NewProgram(earlier, earlier.NewParams(), sim.Space{}, 1, second(59)/2)
	if err != nil {
		t.Fatal(err)
	}
	image := closingCheckpoint(t, p)
	m := &tickers{count: 1, most: 4}
	if p, err = m.program(); err != nil {
		t.Fatal(err)
	}
	out, err := node.Run(t.Context(), p, node.Options{Restore: image.Restore()})
	if err != nil {
		t.Fatal(err)
	}
	var turns []takenTurn
	sim.Each(out.Final(nil), m.kind, func(_ sim.EntityID, s *ticker) { turns = s.Turns })
	wantTurns(t, turns, 30, 0, 31, 1, 32, 1)
	if warnings := strings.Join(out.Warnings, "\n"); strings.Contains(warnings, "Periodic") {
		t.Error(warnings)
	}
}
