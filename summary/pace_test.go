package summary

import (
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestPaceIsBlamedOnlyIfTheRunWaitedForIt(t *testing.T) {
	for _, c := range []struct {
		timing lbts.Timing
		want   string
	}{
		{lbts.Timing{Pace: 1, Busy: 50, ForPace: 50}, "pace"},
		{lbts.Timing{Pace: 2, Covered: 200, Busy: 90, ForPace: 10}, "pace"},
		{lbts.Timing{Pace: 1e6, Busy: 99, ForPace: 1}, "regions"},
		{lbts.Timing{Pace: 1, Busy: 40, ForPace: 10, ForParticipants: 50}, "participants"},
		{lbts.Timing{Pace: 1, ForPace: 5, Unpaced: 95}, "regions"},
	} {
		out := &node.Outcome{Timing: c.timing, Spent: []node.Spent{{Wall: 100, Handlers: 40}}}
		paced := &scenario.Scenario{Pace: 1, Program: &sim.Program{}}
		r := Run{Scenario: paced, Workers: 2, Wall: 100, Outcome: out}
		if got := r.limit().WaitingFor; got != c.want {
			t.Errorf("%+v: waiting for %s, not for %s", c.timing, got, c.want)
		}
	}
}

func TestSummaryGivesLatenessAndThePossiblePace(t *testing.T) {
	timing := lbts.Timing{
		Pace: 1800, Covered: sim.Hour, Busy: 7 * time.Second,
		Median: 123456, P99: 20 * time.Millisecond, Worst: 5 * time.Second,
	}
	data, err := (&Summary{Limit: &Limit{Pace: newPace(timing, nil, timing.Covered)}, Results: []byte("{}")}).JSON()
	if err != nil {
		t.Fatal(err)
	}
	s, err := Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	const want = "pace       1,800; the run could hold only about 514\n" +
		"lateness   median 0.123 ms, 99th percentile 20 ms, at most 5 s\n"
	if text, err := s.Text(); err != nil || !strings.Contains(string(text), want) {
		t.Errorf("got %v and\n%s", err, text)
	}
}

func TestLostAndUnmeasuredTimeIsNamed(t *testing.T) {
	for _, c := range []struct {
		lost, unpaced time.Duration
		covered       sim.Duration
		want          string
	}{
		{time.Millisecond, 0, 20 * sim.Second, "at most 0 ms"},
		{3 * time.Second, 0, 20 * sim.Second, "the run has lost 3 s for good; median 0 ms, 99th percentile 0 ms, at most 0 ms"},
		{0, 0, 15 * sim.Second, "5 simulated seconds are not measured, as before a resume, a recovery or a change of " +
			"coordinator, and no time lost then was made up for"},
		{0, time.Second, 15 * sim.Second, "at most 0 ms"},
	} {
		timing := lbts.Timing{Pace: 1, Covered: c.covered, Unpaced: c.unpaced, Lost: governor.Lost(c.lost)}
		got := newPace(timing, nil, 20*sim.Second).facts(false)[1].Value
		if !strings.HasSuffix(got, c.want) || strings.Contains(got, "for good") != (c.lost > time.Second) {
			t.Errorf("%+v: the lateness is %q", c, got)
		}
	}
}

func TestParticipantsThatKeepARunLateLimitItsPace(t *testing.T) {
	timing := lbts.Timing{Pace: 100, Covered: 50 * sim.Second, Busy: time.Second}
	timing.ForParticipants = 4 * time.Second
	for median, want := range map[time.Duration]float64{time.Millisecond: 50, time.Second: 10} {
		timing.Median = median
		if got := newPace(timing, nil, timing.Covered).Possible; got != want {
			t.Errorf("late by %v: the run could hold %v, want %v", median, got, want)
		}
	}
}

func TestPossiblePaceOfARunThatKeptItsPaceIsCalledALowerBound(t *testing.T) {
	for busy, want := range map[time.Duration]string{
		time.Second:              "at least 20 (a lower bound",
		10010 * time.Millisecond: "at least 2 (a lower bound", // small batches left it no rest
		20 * time.Second:         "only about 1",
	} {
		timing := lbts.Timing{Pace: 2, Covered: 20 * sim.Second, Busy: busy}
		timing.ForPace = max(10*time.Second-busy, 0)
		if got := newPace(timing, nil, timing.Covered).facts(false)[0].Value; !strings.Contains(got, want) {
			t.Errorf("busy for %v: got %q, want %q", busy, got, want)
		}
	}
}
