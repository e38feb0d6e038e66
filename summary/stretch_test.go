package summary

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const scanningBoats, scannedSeconds = 50, 100

// scan runs boats that scan every second, up to a stretch, as if the run had kept a pace.
func scan(t *testing.T, most int, changes ...sim.Input) Run {
	t.Helper()
	type boat struct{ Turn sim.Turn }
	m := sim.Define(sim.Model{Name: "boats"}, func(b *sim.Builder, _ *struct{}) error {
		kind := sim.DefineKind[boat](b, "boat", "")
		event := sim.DefineEvent[sim.None](b, "scan", sim.Planned)
		scans := sim.DefineCounter(b, "scans", "", "")
		periodic := sim.DefinePeriodic(kind, event, most, func(s *boat) *sim.Turn { return &s.Turn })
		sim.Handle(kind, event, func(c *sim.Context, s *boat, _ sim.None) {
			scans.Add(c, 1)
			periodic.Schedule(c, s, sim.Second)
		})
		for range scanningBoats {
			event.Init(b, sim.Add(kind, sim.Vec{}, boat{}), 0, sim.None{})
		}
		return nil
	})
	p, err := sim.NewProgram(m, m.NewParams(), sim.Space{}, 1, sim.Time(scannedSeconds*sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	p.Journal = sim.NewJournal(changes)
	r := Run{Scenario: &scenario.Scenario{Program: p}, Dir: t.TempDir(), Level: record.Summary, Workers: 1, Wall: time.Second}
	r.Scenario.Record.Report = true
	if r.Recorder, err = record.New(p, record.Options{}); err != nil {
		t.Fatal(err)
	}
	if r.Outcome, err = node.Run(t.Context(), p, node.Options{Regions: 1, Sink: r.Recorder}); err != nil {
		t.Fatal(err)
	}
	if err := r.Recorder.Finish(r.Outcome.End); err != nil {
		t.Fatal(err)
	}
	r.Outcome.Timing.Pace = 1
	r.Outcome.Spent = []node.Spent{{Wall: time.Second, Handlers: time.Second}}
	return r
}

// shownBy returns the summary that a run has stored, its texts in both formats, and its report.
func shownBy(t *testing.T, r Run) (s *Summary, short, full, page string) {
	t.Helper()
	if _, err := r.Write(); err != nil {
		t.Fatal(err)
	}
	data, _ := os.ReadFile(filepath.Join(r.Dir, File))
	html, _ := os.ReadFile(filepath.Join(r.Dir, Page))
	s, err := Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	var texts [2]strings.Builder
	for i, format := range []string{Short, "text"} {
		if err := s.Print(&texts[i], format); err != nil {
			t.Fatal(err)
		}
	}
	return s, texts[0].String(), texts[1].String(), string(html)
}

func TestAStretchedRunSaysSoBeforeAllElse(t *testing.T) {
	const headline = "reduced for 40 % of the run, with periods up to 4 times as long"
	for _, accepts := range [][]string{nil, {warning.ReducedDetail}} {
		r := scan(t, 4, journal.Stretch(sim.Time(20*sim.Second), 4), journal.Stretch(sim.Time(60*sim.Second), 1))
		r.Scenario.Warnings, r.Scenario.AcceptWarnings = []string{"another warning"}, accepts
		s, short, full, page := shownBy(t, r)
		if w := s.WarningDetails[0]; w.Code != warning.ReducedDetail || !w.CanBias || len(s.Warnings) != 2-len(accepts) {
			t.Errorf("accepting %v, the warnings are %+v", accepts, s.WarningDetails)
		}
		leftOut := 1 - r.Recorder.Stats(0).Sum/(scanningBoats*scannedSeconds)
		if off := s.Stretch.Parts[0].GivenUp - leftOut; off < -0.01 || off > 0.01 || len(s.Stretch.Spans) != 1 {
			t.Errorf("%v of the scans were left out, but the summary has %+v", leftOut, s.Stretch)
		}
		opening, _, _ := strings.Cut(page, "<h2")
		for _, top := range []string{strings.Split(short, "\n")[1], strings.Split(full, "\n")[0], opening} {
			if !strings.Contains(top, headline) {
				t.Errorf("accepting %v, the stretch is missing in %.200q", accepts, top)
			}
		}
		if strings.Contains(full, "no detail was given up") || strings.Contains(full, "could hold at least") ||
			!strings.Contains(page, "tinted") {
			t.Errorf("the plots are not tinted, or the pace denies the stretch:\n%s", full)
		}
	}
}

func TestAPacedRunThatMayStretchSaysThatItHasNot(t *testing.T) {
	for most, want := range map[int]bool{1: false, 4: true} {
		s, short, _, page := shownBy(t, scan(t, most))
		if got := strings.Contains(short, "no detail was given up"); got != want {
			t.Errorf("with a largest stretch of %d:\n%s", most, short)
		}
		if s.Stretch != nil || len(s.Warnings) > 0 || strings.Contains(page, "Detail was") || strings.Contains(page, "tinted") {
			t.Errorf("a run that has not stretched has %+v and warns %q", s.Stretch, s.Warnings)
		}
	}
}
