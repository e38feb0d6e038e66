package sweep

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// Summary is the result of a sweep. Its JSON is the output of -o json and the file summary.json, so
// the keys and their order must not change. Nothing in it depends on where or how fast the sweep
// ran.
type Summary struct {
	Scenario   string  `json:"scenario"`
	Title      string  `json:"title,omitempty"`
	Model      string  `json:"model"`
	Seed       uint64  `json:"seed"`
	Design     string  `json:"design"`
	Confidence float64 `json:"confidence"`
	// WarmUp is the simulated time from which the statistics of each run count, in seconds. It is 0
	// if the sweep varies it.
	WarmUp float64 `json:"warm_up_s,omitempty"`
	// Fork is nil unless the runs start from a checkpoint.
	Fork *Fork `json:"fork,omitempty"`
	// Runs counts the replications in the table.
	Runs int `json:"runs"`
	// Failed counts those of Runs that have failed.
	Failed int `json:"failed"`
	// Partial is set if the sweep was stopped or has failed. Points without runs are then left out.
	Partial bool `json:"partial,omitempty"`
	// ExtraFiles names the results beyond those that every sweep has. It precedes Outputs, where
	// whoever removes results stops reading.
	ExtraFiles []string `json:"extra_files,omitempty"`
	// Outputs are the names of all outputs: those that the sweep names, and then the others.
	Outputs []string `json:"output_names"`
	// Shown, unless nil, has those names in the order of the printout and the report, in which the
	// scenario's own results precede the others. Where titles are shown, their ranks go before that.
	Shown  []string `json:"shown_outputs,omitempty"`
	Points []Point  `json:"points"`
	// Failures holds the first maxFailures failures. The table lists all of them.
	Failures []*Failure `json:"failures"`
	// Warnings name unused input and doubtful actions of the model, and say why a number may be
	// less trustworthy than it looks.
	Warnings []string `json:"warnings,omitempty"`
	// Tables has the directory of each kept table within the results, by the name of the table.
	Tables map[string]string `json:"tables,omitempty"`
	// Conclusion answers the question of the study in a sentence, such as which alternative is the
	// best. Its wording may change.
	Conclusion string `json:"conclusion,omitempty"`
	// Comparison is nil unless the sweep has a baseline.
	Comparison *Comparison `json:"comparison,omitempty"`
	// Best has the points that may be the best, for each answer that says what is better. Their
	// outputs have MayBeLowest or MayBeHighest.
	Best map[string]Candidates `json:"best,omitempty"`
	// Unbeaten has the numbers of up to 1,000 points whose means no other point beats in all the
	// answers that say what is better. The best in the first of those answers come first.
	Unbeaten []int `json:"unbeaten,omitempty"`
	Findings
	// Titles says how up to 500 outputs are shown. The answers come first, in the order of their ranks.
	Titles []sim.ResultTitle `json:"titles,omitempty"`
	// WarningDetails has all warnings as data, including those that are accepted.
	WarningDetails []summary.Warning `json:"warning_details,omitempty"`
	// AcceptWarnings is the scenario's list accept_warnings.
	AcceptWarnings []string `json:"accept_warnings,omitempty"`
	// ShownUnits has, by their names, the outputs that the report and a terminal show with a unit.
	ShownUnits map[string]summary.ShownUnit `json:"shown_units,omitempty"`
	// Builds names the executables that have computed the runs of a user's own model or part.
	Builds []string `json:"builds,omitempty"`
	// Programs says what these executables were built from, as far as they have stored that.
	Programs []summary.Origin `json:"programs,omitempty"`
	// OtherProgram is the first line if another build of a user's model has computed runs than the
	// one that asked for them.
	OtherProgram string `json:"other_program,omitempty"`
	// Corrected says that a correction has made a job compute stored runs again, and where their
	// earlier results are.
	Corrected string `json:"corrected,omitempty"`

	Factors []scenario.Factor `json:"-"`
	// KeptIn is the place of the files if the output directory has kept earlier results that are
	// more complete, and otherwise empty.
	KeptIn string `json:"-"`
	// overrides are those that the report lists.
	overrides []string
	// bands are those that the report draws.
	bands  []band
	opener *opener
	// standings are those behind Best.
	standings standings
	// advised holds the outputs whose bounds the text and the report explain.
	advised []string
	// declared is what Titles was made from, and has the units of the values.
	declared titles.Set
}

// Point is the result at one combination of parameters.
type Point struct {
	Point int `json:"point"`
	// Name is the name that the table of points gives to this one, or empty.
	Name string `json:"name,omitempty"`
	// FullName is Name, followed by the values of sweep.vary if that makes several points of each
	// row of the table. No two points share it, and it is what people see.
	FullName string `json:"full_name,omitempty"`
	// Params maps the varied paths to their values: numbers, or text where there is a unit.
	Params map[string]any `json:"params"`
	// N counts the replications that have succeeded.
	N       int                `json:"n"`
	Outputs map[string]*Output `json:"outputs"`
	Failed  int                `json:"failed"`
	// Builds are those of Summary.Builds that have computed runs of this point.
	Builds []string `json:"builds,omitempty"`
	// Precise reports whether the targets of the "until" setting were met. It is nil if there are
	// no targets.
	Precise *bool `json:"precise,omitempty"`
	// Warned counts those of N that gave a warning which can bias a result and is not accepted.
	Warned int `json:"warned,omitempty"`
	// Warnings holds the different warnings of the point's runs, up to 20 with each code.
	Warnings []RunWarning `json:"warnings,omitempty"`

	// Values are in the order of Summary.Factors.
	Values []scenario.Value `json:"-"`
}

// Estimate is the mean of an output over N replications, with its confidence interval.
type Estimate struct {
	N        int       `json:"n"`
	Mean     Number    `json:"mean"`
	StdErr   Number    `json:"stderr"`
	Interval [2]Number `json:"interval"`
}

// Output is the distribution of an output at a point.
type Output struct {
	Estimate
	Quantiles Quantiles `json:"quantiles"`
	Min       Number    `json:"min"`
	Max       Number    `json:"max"`
	// Proportion is set if the values are booleans. The interval is then Wilson's.
	Proportion bool `json:"proportion,omitempty"`
	// NonzeroShareHigh is set if the output is the same in every run, although the runs draw random
	// numbers. It is the upper confidence limit of the share of runs with another value. The mean
	// then has no interval.
	NonzeroShareHigh Number `json:"nonzero_share_high,omitempty"`
	// Missing counts the successful runs in which the output is NaN or absent. They are left out of
	// N and of all statistics.
	Missing int `json:"missing,omitempty"`
	// Infinite counts the runs in which the output is infinite. They are left out likewise.
	Infinite int `json:"infinite,omitempty"`
	// Difference is nil at the baseline, and in a sweep without one.
	Difference *Difference `json:"difference,omitempty"`
	// MayBeLowest is set if the point may have the lowest true mean. It is known in a sweep with a
	// baseline, and otherwise only for the answers in Summary.Best.
	MayBeLowest bool `json:"may_be_lowest,omitempty"`
	// MayBeHighest is the same for the highest true mean.
	MayBeHighest bool `json:"may_be_highest,omitempty"`

	// Histogram holds the values behind Quantiles. It is kept for at most maxDetailed points,
	// evenly spread.
	Histogram *Histogram `json:"-"`
	// Convergence holds the estimate at growing N, for the same points.
	Convergence []Estimate `json:"-"`
}

// Quantiles are those of the first maxSample values, which are a random sample of all.
type Quantiles struct {
	P05 Number `json:"0.05"`
	P25 Number `json:"0.25"`
	P50 Number `json:"0.5"`
	P75 Number `json:"0.75"`
	P95 Number `json:"0.95"`
}

// Number is NaN where there are too few values, which is null in JSON.
type Number float64

// MarshalJSON implements json.Marshaler.
func (n Number) MarshalJSON() ([]byte, error) {
	if !finite(float64(n)) {
		return []byte("null"), nil
	}
	return json.Marshal(float64(n))
}

// UnmarshalJSON implements json.Unmarshaler.
func (n *Number) UnmarshalJSON(data []byte) error {
	*n = Number(math.NaN())
	return json.Unmarshal(data, (*float64)(n))
}

// String formats e with as many digits as the interval justifies, such as "9.41 [8.95, 9.87]".
func (e Estimate) String() string {
	mean, _, _ := e.texts()
	return strings.TrimSpace(mean + " " + e.intervalText())
}

// texts returns the rounded mean and the ends of the interval, which are empty if there is none.
func (e Estimate) texts() (mean, from, to string) {
	low, high := float64(e.Interval[0]), float64(e.Interval[1])
	switch {
	case !finite(float64(e.Mean)):
		return "-", "", ""
	case !(high-low > 1e-11*math.Abs(high)): // Varied values are rounded to 12 digits.
		return fmt.Sprintf("%.8g", e.Mean), "", ""
	}
	return stats.Format(float64(e.Mean), low, high)
}

// maxLines is how many estimates Print shows as text.
const maxLines = 60

// Print writes the summary as "json", or else as text, which opens with a Decision if there are
// alternatives. The format summary.Short shows only the answers, and uses Titles and ShownUnits.
func (s *Summary) Print(w io.Writer, format string) error {
	return PrintWithin(w, s, format, usualWidth)
}

// PrintWithin is Summary.Print for a terminal that has room for width characters in a line.
func PrintWithin(w io.Writer, s *Summary, format string, width int) error {
	if format == "json" {
		data, err := summary.Encode(s)
		if err == nil {
			_, err = w.Write(data)
		}
		return err
	}
	var decision *Decision
	if s.opensWithDecision() {
		decision = new(NewDecision(s))
	}
	if format == summary.Short {
		return s.inUnits(s.ShownUnits).print(w, format, decision, width)
	}
	return s.asInFiles().print(w, format, decision, width)
}

// print writes the text form of the summary. decision may be nil.
func (s *display) print(w io.Writer, format string, decision *Decision, width int) error {
	const maxShown = 5
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, notice := range []string{s.OtherProgram, s.Corrected} {
		if notice != "" {
			fmt.Fprintln(t, summary.OneLine(notice))
		}
	}
	warmUp := ""
	if s.WarmUp > 0 && s.Fork == nil {
		warmUp = fmt.Sprintf(", each counted after a warm-up of %v", sim.FromSeconds(s.WarmUp))
	}
	fmt.Fprintf(t, "%s: model %s, seed %d, %s runs%s%s\n", summary.OneLine(s.Scenario),
		summary.OneLine(s.Model), s.Seed, summary.Group(uint64(s.Runs)), warmUp, s.headingSuffix())
	printLead(t, s.lead(), width)
	warnings := s.Warnings
	if decision != nil {
		decision.print(t, width)
	}
	if decision != nil && format == summary.Short {
		warnings = decision.Warnings
		fmt.Fprintf(t, "(--full prints more; %s has all %d outputs)\n", pointsFile, len(s.Outputs))
	} else {
		s.printResults(t, format)
	}
	if len(s.Tables) > 0 {
		dirs := strings.Join(slices.Sorted(maps.Values(s.Tables)), ", ")
		fmt.Fprintf(t, "\nThe tables of the runs are Parquet data sets: %s\n", summary.OneLine(dirs))
	}
	for _, f := range s.Failures[:min(len(s.Failures), maxShown)] {
		fmt.Fprintf(t, "\n%s\n", summary.Printable(f.describe(withLabel(s.labelOf(f.Point)))))
	}
	for _, line := range warnings {
		fmt.Fprintf(t, "\nwarning: %s\n", summary.OneLine(line))
	}
	if accepted := warning.DescribeAccepted(s.WarningDetails); accepted != "" {
		fmt.Fprintf(t, "\naccepted: warnings with the codes %s\n", accepted)
	}
	return t.Flush()
}

// printResults prints the estimates, and all that the sweep has found from them.
func (s *display) printResults(w io.Writer, format string) {
	const streetsShown = 3
	for _, f := range s.delays() {
		f.print(w)
	}
	fmt.Fprintln(w)
	points := s.Points[:min(len(s.Points), maxLines)]
	outputs := s.firstShown(maxLines / max(len(points), 1))
	if answers := titles.Answers(s.Titles); len(answers) > 0 {
		outputs = outputs[:min(len(outputs), len(answers))]
	}
	switch {
	case s.Fit != nil || s.isSensitivity():
		points = nil // They are only the way to the findings.
	case s.isSample() && s.Comparison == nil:
		s.sampleListing().print(w)
		points = nil
	case format == summary.Short && len(s.Points) == 1:
		s.printAnswers(w, outputs)
	default:
		s.printEstimates(w, outputs, points)
	}
	if format == summary.Short && len(s.Points) == 1 && len(outputs) < len(s.Outputs) {
		fmt.Fprintf(w, "(%s has all %d outputs)\n", pointsFile, len(s.Outputs))
	} else if len(points) < len(s.Points) || len(outputs) < len(s.Outputs) {
		fmt.Fprintf(w, "(%s has all %d points and %d outputs)\n", pointsFile, len(s.Points), len(s.Outputs))
	}
	if s.Comparison != nil {
		s.differences(outputs, points).print(w)
		s.candidates(outputs).print(w)
	}
	for _, f := range slices.Concat(s.unseenFindings(outputs), s.flowFindings(streetsShown),
		s.designFindings(), s.warnedPoints()) {
		f.print(w)
	}
}

func (s *display) printEstimates(w io.Writer, outputs []string, points []Point) {
	fmt.Fprintf(w, "OUTPUT\tPOINT\tN\tMEAN [%.6g %% INTERVAL]\n", 100*s.Confidence)
	for _, name := range outputs {
		for _, p := range points {
			if o := p.Outputs[name]; o != nil {
				fmt.Fprintf(w, "%s\t%s\t%d\t%v%s\n", summary.OneLine(s.withUnit(name)),
					summary.OneLine(p.Label()), o.N, o.Estimate, o.boundSuffix())
			}
		}
	}
}

// headingSuffix returns the suffix of a heading.
func (s *display) headingSuffix() (suffix string) {
	if s.Partial {
		suffix = " (partial results)"
	}
	return suffix
}

// Label returns the point's FullName, or else its values, as in "radars=10, range=200 km". It returns
// "-" if nothing is varied.
func (p *Point) Label() string {
	if p.FullName != "" {
		return p.FullName
	}
	var parts []string
	for _, path := range slices.Sorted(maps.Keys(p.Params)) {
		parts = append(parts, fmt.Sprintf("%s=%v", strings.TrimPrefix(path, "params."), p.Params[path]))
	}
	return cmp.Or(strings.Join(parts, ", "), "-")
}

// firstShown returns the names of the first n outputs, or fewer, in the order in which they are
// shown.
func (s *Summary) firstShown(n int) []string {
	names := s.Outputs
	if s.Shown != nil {
		names = s.Shown
	}
	answers := titles.Answers(s.Titles)
	isAnswer := func(name string) bool { return slices.Contains(answers, name) }
	names = slices.Concat(answers, slices.DeleteFunc(slices.Clone(names), isAnswer))
	return names[:min(len(names), n)]
}

// Histogram holds the distribution of an output.
type Histogram = stats.Histogram
