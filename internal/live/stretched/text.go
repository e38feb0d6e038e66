package stretched

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

// A warning names at most so many spans and parts.
const namedSpans, namedParts = 3, 3

// Headline says in a few words how much has stretched, as in "reduced for 35 % of the run, with
// periods up to 4 times as long".
func (a *Account) Headline() string {
	whole := "the run"
	if a.KnownFrom > 0 {
		whole = fmt.Sprintf("the time since %v (earlier changes are no longer known)", rounded(a.KnownFrom))
	}
	return fmt.Sprintf("reduced for %s of %s, with periods up to %d times as long", percent(a.Share), whole, a.Largest)
}

// Warning returns the warning of a run, or "" for a nil Account. A replay has the same warning as
// its run, so the advice serves both.
func (a *Account) Warning() string {
	return a.warning(`run the scenario without a pace, and without any rows "stretch" in its inputs`)
}

// ForkWarning returns the warning of a fork that starts at a time.
func (a *Account) ForkWarning(start sim.Time) string {
	if a == nil || a.Spans[0].From >= start.Seconds() {
		return a.Warning()
	}
	return a.warning(`fork from a run without a pace, and without any rows "stretch" in its inputs`)
}

func (a *Account) warning(advice string) string {
	if a == nil {
		return ""
	}
	return warning.Markf(warning.ReducedDetail, "", "detail was %s, %s; estimated from the time alone, "+
		"that left out %s; for the full answer, %s", a.Headline(), a.when(), a.what(), advice)
}

// when lists the spans, as in "from 10s to 25s and from 40s to 1m".
func (a *Account) when() string {
	var texts []string
	for _, s := range a.Joined(namedSpans) {
		texts = append(texts, fmt.Sprintf("from %v to %v", rounded(s.From), rounded(s.To)))
	}
	if separate := len(a.Joined(len(a.Spans))); separate > len(texts) {
		return fmt.Sprintf("on %d occasions %s", separate, listed(texts))
	}
	return listed(texts)
}

// what lists the parts with their losses.
func (a *Account) what() string {
	var texts []string
	for i, part := range a.Parts {
		if i == namedParts && len(a.Parts) > namedParts+1 {
			texts = append(texts, fmt.Sprintf("up to %s of %d more parts", percent(part.GivenUp), len(a.Parts)-i))
			break
		}
		texts = append(texts, percent(part.GivenUp)+" of "+part.Name)
	}
	return listed(texts)
}

func listed(texts []string) string {
	last := len(texts) - 1
	if last < 1 {
		return strings.Join(texts, "")
	}
	return strings.Join(texts[:last], ", ") + " and " + texts[last]
}

func percent(share float64) string {
	if share < 0.001 {
		return "under 0.1 %"
	}
	return fmt.Sprintf("%.3g %%", 100*share)
}

// rounded returns a time with four digits, or in whole seconds.
func rounded(seconds float64) sim.Duration {
	d, unit := sim.FromSeconds(seconds), sim.Duration(1)
	for unit < sim.Second && d/unit >= 10_000 {
		unit *= 10
	}
	if d%unit > unit/2 && d < sim.Forever-unit {
		d += unit
	}
	return d - d%unit
}
