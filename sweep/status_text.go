package sweep

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/summary"
)

// mostPartsShown is the length of the table of parts.
const mostPartsShown = 20

// Print writes the status as text.
func (st *Status) Print(w io.Writer) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, fact := range st.facts() {
		if fact[1] != "" {
			fmt.Fprintf(t, "%-10s %s\n", fact[0], summary.OneLine(fact[1]))
		}
	}
	if len(st.Parts) > 0 {
		fmt.Fprintln(t, "\nPART\tHOST\tWORKERS\tRUNS\tSINCE")
	}
	for _, p := range st.Parts[:min(len(st.Parts), mostPartsShown)] {
		fmt.Fprintf(t, "%s\t%s\t%d\t%s\t%s\n", summary.OneLine(cmp.Or(p.Part, "all")), summary.OneLine(p.Host),
			p.Workers, grouped(p.Runs), p.Started.UTC().Format(time.RFC3339))
	}
	if len(st.Parts) > mostPartsShown {
		fmt.Fprintf(t, "(-o json lists all %d parts)\n", len(st.Parts))
	}
	st.printEstimates(t)
	for _, note := range st.Notes {
		fmt.Fprintf(t, "\nnote: %s\n", summary.OneLine(note))
	}
	return t.Flush()
}

func (st *Status) facts() [][2]string {
	facts := [][2]string{{"sweep", st.Scenario}, {"model", st.Model}, {"state", st.stateText()}, {"runs", st.runsText()}}
	if st.Undecided > 0 && st.Points != nil {
		facts = append(facts, [2]string{"undecided", fmt.Sprintf("%d of %d alternatives", st.Undecided, *st.Points)})
	} else if st.Points != nil && st.PointsDone != nil && *st.Points > 1 {
		bound := ""
		if st.LeftIs == "at_most" {
			bound = "at most "
		}
		facts = append(facts, [2]string{"points", fmt.Sprintf("%s of %s%s complete", grouped(*st.PointsDone), bound, grouped(*st.Points))})
	}
	if st.State == Running {
		facts = append(facts, [2]string{"time left", st.timeLeftText()})
	}
	if st.Processor != nil {
		facts = append(facts, [2]string{"processor", spokenSeconds(*st.Processor)})
	}
	if st.PeakMemory != nil {
		facts = append(facts, [2]string{"memory", bytesize.Format(uint64(*st.PeakMemory)) + " in the largest worker"})
	}
	if f := st.Failure; f != nil {
		reason, _, _ := strings.Cut(f.Error, "\n")
		facts = append(facts, [2]string{"failure", fmt.Sprintf("replication %d of point %d: %s", f.Replication, f.Point, reason)})
	}
	return facts
}

func (st *Status) stateText() string {
	switch st.State {
	case Stopped:
		return "stopped; the same command continues it"
	case Outdated:
		return "outdated; the same command computes the affected runs again"
	case Unmerged:
		return "unmerged; all runs are stored, and sweep merge or the same command writes the results"
	}
	return string(st.State)
}

func (st *Status) runsText() string {
	text := grouped(st.Runs) + " done"
	if st.Failed > 0 {
		text += fmt.Sprintf(", of which %s failed", grouped(st.Failed))
	}
	switch {
	case st.Left == nil || *st.Left == 0:
		return text
	case st.LeftIs == "exact":
		return fmt.Sprintf("%s, %s left", text, grouped(*st.Left))
	}
	return fmt.Sprintf("%s, %s %s left", text, strings.ReplaceAll(st.LeftIs, "_", " "), grouped(*st.Left))
}

func (st *Status) timeLeftText() string {
	switch {
	case st.TimeLeft == nil:
		return "unknown"
	case st.LeftIs == "at_least", st.LeftIs == "at_most":
		return strings.ReplaceAll(st.LeftIs, "_", " ") + " " + spokenSeconds(*st.TimeLeft)
	}
	return "about " + spokenSeconds(*st.TimeLeft)
}

func (st *Status) printEstimates(w io.Writer) {
	if len(st.Estimates) == 0 {
		return
	}
	fmt.Fprintln(w)
	if st.Partial {
		fmt.Fprintln(w, "Estimates so far, in which runs that take long may be under-represented:")
	}
	fmt.Fprintf(w, "POINT\tOUTPUT\tN\tMEAN [%.6g %% INTERVAL]\n", 100*st.Confidence)
	for _, e := range st.Estimates {
		fmt.Fprintf(w, "%s\t%s\t%d\t%v\n", st.labelOf(e), e.name(), e.N, e.Estimate)
	}
}

func (st *Status) labelOf(e PointEstimate) string {
	if e.Label == "" && (st.Points == nil || *st.Points == 1) {
		return "-"
	}
	return summary.OneLine(report.Label(cmp.Or(e.Label, fmt.Sprint("point ", e.Point))))
}

func (e PointEstimate) name() string {
	if e.Unit == "" || e.Unit == "1" {
		return summary.OneLine(e.Output)
	}
	return summary.OneLine(e.Output + " (" + e.Unit + ")")
}

// Line puts the status into a line, such as "runs: 1,200 done, 3,400 left (about 5.1 min) on 4
// parts; so far lole 9.41 [8.50, 10.32]".
func (st *Status) Line() string {
	line := "runs: " + st.runsText()
	if st.State != Running {
		return line + "; " + string(st.State)
	}
	if st.TimeLeft != nil && *st.TimeLeft > 0 {
		line += " (" + st.timeLeftText() + ")"
	}
	line += " on " + wording.Counted(len(st.Parts), "part")
	if len(st.Estimates) == 0 {
		return line
	}
	e := st.Estimates[0]
	line += fmt.Sprintf("; so far %s %v", e.name(), e.Estimate)
	if label := st.labelOf(e); label != "-" {
		line += " at " + label
	}
	return line
}

func grouped(n int) string { return summary.Group(uint64(n)) }

// spokenSeconds has two digits or more, in a suitable unit.
func spokenSeconds(seconds float64) string {
	value, unit := seconds, "s"
	switch {
	case seconds >= 2*86400:
		value, unit = seconds/86400, "d"
	case seconds >= 2*3600:
		value, unit = seconds/3600, "h"
	case seconds >= 2*60:
		value, unit = seconds/60, "min"
	}
	if value < 10 {
		return fmt.Sprintf("%.2g %s", value, unit)
	}
	return fmt.Sprintf("%.0f %s", value, unit)
}
