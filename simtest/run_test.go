package simtest_test

import (
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

// defined returns a model without parameters.
func defined(setup func(b *sim.Builder)) sim.Model {
	return sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, _ *struct{}) error {
		setup(b)
		return nil
	})
}

// every adds an entity that calls a handler from time 0 on.
func every(b *sim.Builder, d sim.Duration, handler func(c *sim.Context)) sim.Event[sim.None] {
	clocks := sim.DefineKind[int](b, "clock", "")
	tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
	sim.Handle(clocks, tick, func(c *sim.Context, _ *int, _ sim.None) {
		handler(c)
		c.Again(d)
	})
	tick.Init(b, sim.Add(clocks, sim.Vec{}, 0), 0, sim.None{})
	return tick
}

func (l *listener) Fatalf(format string, args ...any) {
	l.Errorf(format, args...)
	runtime.Goexit()
}

// wantSaid checks the error or else the warnings of a run. An empty text asks for neither.
func wantSaid(t *testing.T, m sim.Model, s simtest.Scenario, want string) {
	t.Helper()
	l := &listener{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		l.said = strings.Join(simtest.Run(l, m, s).Warnings, "\n")
	}()
	<-done
	if !strings.Contains(l.said, want) || want == "" && l.said != "" {
		t.Errorf("the run says %q, want %q", l.said, want)
	}
}

// wantRefused checks for what Run ends a test. An empty text asks for a run without any warning.
func wantRefused(t *testing.T, m sim.Model, s simtest.Scenario, want string) {
	t.Helper()
	l := &listener{TB: t}
	done := make(chan struct{})
	go func() {
		defer close(done)
		simtest.Run(l, m, s)
	}()
	<-done
	if !strings.Contains(l.said, want) || (want == "" && l.said+l.logged != "") {
		t.Errorf("the run fails with %q and logs %q, want %q", l.said, l.logged, want)
	}
}

func TestRunPassesValuesOfEveryKind(t *testing.T) {
	type stop struct {
		Name string       `col:"name"`
		Far  float64      `col:"far" unit:"km"`
		Wait sim.Duration `col:"wait"`
		Open bool         `col:"open"`
	}
	type params struct {
		Sight float64 `unit:"m"`
		Note  string
		Kept  int `default:"7"`
		Waits []sim.Duration
		Stops []stop `table:"yes"`
	}
	var got params
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, p *params) error {
		got = *p
		every(b, sim.Hour, func(*sim.Context) {})
		b.Results(func(*sim.Final) (map[string]any, error) {
			return map[string]any{"run": map[string]uint64{"seed": b.Seed()}}, nil
		})
		return nil
	})
	stops := []stop{{`a, "b"`, 1.234, 1, true}, {"ö", 1e-9 / 3, sim.Hour, false}}
	want := params{2000, "<a>: #1 😀", 7, []sim.Duration{sim.Minute}, stops}
	r := simtest.Run(t, m, simtest.Scenario{End: "1 d", Seed: 5,
		Params: simtest.Params{"sight": "2 km", "note": want.Note, "waits": want.Waits, "stops": stops}})
	if !reflect.DeepEqual(got, want) || r.Number("run.seed") != 5 || r.Events != 24 || len(r.Warnings) > 0 {
		t.Errorf("got %+v and %+v, want %+v", got, r, want)
	}
	wantSaid(t, m, simtest.Scenario{End: "1 d", Params: simtest.Params{"sigth": "1 m"}}, `did you mean "sight"`)
}

func TestResultsReadAllRowsOrTheRunFails(t *testing.T) {
	type entry struct {
		Odd    int8   `col:"odd"`
		Parity string `col:"parity" size:"4"`
	}
	read := func(some sim.Table[entry], f *sim.Final) int { return len(some.First(f, 200_000)) }
	m := defined(func(b *sim.Builder) {
		some := sim.DefineTable[entry](b, "some", "")
		all := sim.DefineFullTable[entry](b, "all", "")
		every(b, sim.Second, func(c *sim.Context) {
			row := []entry{{0, "even"}, {1, "odd"}}[int(c.Now().Seconds())%2]
			some.Write(c, row)
			all.Write(c, row)
		})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			odd := 0
			for r := range all.All(f) {
				if r.Row == (entry{1, "odd"}) {
					odd++
				}
			}
			return map[string]any{"odd": odd, "some": read(some, f), "first": len(all.First(f, 3))}, nil
		})
	})
	r := simtest.Run(t, m, simtest.Scenario{End: "300000 s"})
	if got := fmt.Sprint(r.Results); got != "map[first:3 odd:150000 some:100000]" || len(r.Warnings) > 0 {
		t.Errorf("got %s with %q", got, r.Warnings)
	}
	read = func(some sim.Table[entry], f *sim.Final) int { return len(some.Rows(f)) }
	wantRefused(t, m, simtest.Scenario{End: "100000 s"}, "")
	wantRefused(t, m, simtest.Scenario{End: "100001 s"}, "declare it with sim.DefineFullTable")
	wantRefused(t, m, simtest.Scenario{End: "100001 s", Keys: simtest.Params{"warm_up": "99990 s"}}, "only 10 of the 11 rows")
}

func TestTextIsNeverCutShort(t *testing.T) {
	type entry struct {
		text string `col:"text"`
	}
	for text, want := range map[string]string{
		strings.Repeat("ö", 32): "", strings.Repeat("ö", 33): "holds 64 bytes", "a\x00b": "zero byte",
	} {
		wantSaid(t, defined(func(b *sim.Builder) {
			table := sim.DefineTable[entry](b, "entries", "")
			every(b, sim.Second, func(c *sim.Context) { table.Write(c, entry{text}) })
		}), simtest.Scenario{End: "1 s"}, want)
	}
}

func TestEqualDailyCountsReadEqualWithAnIntervalOfADay(t *testing.T) {
	m := defined(func(b *sim.Builder) {
		cases := sim.DefineLabeledCounter(b, "cases", "", "", []string{"young", "old"})
		every(b, 24*sim.Hour, func(c *sim.Context) { cases.Add(c, 1, 100) })
	})
	recording := func(interval, series string) simtest.Scenario {
		return simtest.Scenario{End: "365 d", Keys: simtest.Params{"record": simtest.Params{"interval": interval, "by_label": []string{series}}}}
	}
	cases := simtest.Run(t, m, recording("1 d", "cases")).Series["cases"]
	want := slices.Repeat([]float64{100}, 365)
	if !slices.Equal(cases.Bins, want) || !slices.Equal(cases.ByLabel[1].Bins, want) {
		t.Errorf("got %v and %v", cases.Bins, cases.ByLabel[1].Bins)
	}
	wantSaid(t, m, recording("7 d", "cases"), "the last interval lasts only")
	wantSaid(t, m, recording("1 s", "cases"), "the limit is 100000")
	wantSaid(t, m, recording("0 s", "cases"), "out of range")
	wantSaid(t, m, recording("1 d", "case"), `did you mean "cases"`)
}
