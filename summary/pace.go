package summary

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// Pace says how well a run has kept its pace.
type Pace struct {
	// Asked is the last pace that the run was given.
	Asked float64 `json:"asked"`
	// Possible is the simulated time divided by the wall time in which the run waited neither for
	// its pace nor for participants, or 0 if that was too short to measure. If participants have
	// kept the run late, their time counts. From Asked upwards it is only a lower bound: a run
	// that keeps its pace wakes for small batches, and what large ones would cost is not known.
	Possible float64  `json:"possible,omitempty"`
	Lateness Lateness `json:"lateness"`
	// Lost is the wall time in seconds that the run could not make up for, and so has stayed behind
	// its schedule.
	Lost float64 `json:"lost_s,omitempty"`
	// Unmeasured is the simulated time, in seconds, that these figures leave out although the run
	// had a pace. It is mostly that before a change of coordinator or a recovery.
	Unmeasured float64 `json:"unmeasured_s,omitempty"`
	// FullDetail is set if the model allows its periods to stretch, and none has.
	FullDetail bool `json:"full_detail,omitempty"`
}

// Lateness describes the wall time from when events were due until they had run, in seconds.
type Lateness struct {
	Median float64 `json:"median_s"`
	P99    float64 `json:"p99_s"`
	Max    float64 `json:"max_s"`
}

// clearlyLate is the lateness, and the lost time, that is more than jitter.
const clearlyLate = 100 * time.Millisecond

// newPace returns nil for a run that never had a pace. simulated is the time since the run's start
// or resume.
func newPace(t lbts.Timing, spent []node.Spent, simulated sim.Duration) *Pace {
	if t.Pace == 0 {
		return nil
	}
	p := &Pace{Asked: t.Pace, Lateness: Lateness{t.Median.Seconds(), t.P99.Seconds(), t.Worst.Seconds()}}
	if lost := time.Duration(t.Lost); lost > clearlyLate {
		p.Lost = lost.Seconds()
	}
	if rest := (simulated - t.Covered).Seconds(); t.Unpaced == 0 && rest/t.Pace > lbts.CatchUp.Seconds() {
		p.Unmeasured = rest
	}
	// Observations are recorded while the run waits, but would take that time at any pace.
	var recording time.Duration
	for _, s := range spent {
		recording = max(recording, s.Recording)
	}
	busy := t.Busy + min(recording, t.ForPace)
	if t.Median > clearlyLate && t.ForParticipants > t.ForPace {
		busy += t.ForParticipants // they limit the pace, as an emitter of many rows does
	}
	if busy > 0 {
		p.Possible = threeDigits(t.Covered.Seconds() / busy.Seconds())
	}
	if busy > 0 && t.Median <= clearlyLate && tookItsTime(t) {
		p.Possible = max(p.Possible, t.Pace)
	}
	return p
}

// tookItsTime reports whether a run took as long as its pace demands, even if small batches kept it
// busy throughout.
func tookItsTime(t lbts.Timing) bool {
	wall := (t.ForPace + t.ForParticipants + t.Busy + t.Unpaced).Seconds()
	return math.Abs(t.Covered.Seconds()/t.Pace-wall) < wall/50
}

// awaited returns "pace" or "participants" if most of the waiting in a paced run was for that, and
// otherwise "". waiting is the workers' share of all waiting.
func awaited(t lbts.Timing, waiting float64) string {
	outside := t.ForPace + t.ForParticipants
	wall := (outside + t.Busy + t.Unpaced).Seconds()
	switch {
	case tookItsTime(t):
		return "pace"
	case 2*outside.Seconds() <= waiting*wall:
		return ""
	case t.ForPace >= t.ForParticipants:
		return "pace"
	}
	return "participants"
}

func (p *Pace) facts(hasStretched bool) []report.Fact {
	pace := plain(p.Asked)
	switch {
	case hasStretched && p.Possible >= p.Asked:
		pace += "; the run has needed reduced detail to keep up"
	case hasStretched && p.Possible > 0:
		pace += "; even with reduced detail, the run could hold only about " + plain(p.Possible)
	case p.Possible >= p.Asked:
		pace += "; the run could hold at least " + plain(p.Possible) +
			" (a lower bound: a run without a pace shows the limit)"
	case p.Possible > 0:
		pace += "; the run could hold only about " + plain(p.Possible)
	}
	if p.FullDetail {
		pace += "; no detail was given up"
	}
	late := fmt.Sprintf("median %s, 99th percentile %s, at most %s",
		shortTime(p.Lateness.Median), shortTime(p.Lateness.P99), shortTime(p.Lateness.Max))
	if p.Lost > 0 {
		late = "the run has lost " + shortTime(p.Lost) + " for good; " + late
	}
	if p.Unmeasured > 0 {
		late += "; " + plain(threeDigits(p.Unmeasured)) + " simulated seconds are not measured, as before " +
			"a resume, a recovery or a change of coordinator, and no time lost then was made up for"
	}
	return []report.Fact{{Name: "pace", Value: pace}, {Name: "lateness", Value: late}}
}

func shortTime(seconds float64) string {
	if seconds >= 1 {
		return plain(threeDigits(seconds)) + " s"
	}
	return plain(threeDigits(1000*seconds)) + " ms"
}

func plain(x float64) string { return numeral.Group(strconv.FormatFloat(x, 'f', -1, 64)) }

func threeDigits(x float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'e', 2, 64), 64) // never fails
	return rounded
}
