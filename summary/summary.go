package summary

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/sim"
)

// Summary describes a finished run. Its JSON is the output of -o json and the content of
// summary.json. The keys and their order are stable.
type Summary struct {
	Scenario string `json:"scenario"`
	Model    string `json:"model"`
	Seed     uint64 `json:"seed"`
	Regions  int    `json:"regions"`
	// Workers is the total over all nodes.
	Workers int `json:"workers"`
	// EndTime is the simulated time that was reached, in seconds.
	EndTime     float64 `json:"end_time_s"`
	Interrupted bool    `json:"interrupted,omitempty"`
	// AfterStop is the simulated time for which the run went on after the instant in which the model
	// asked it to stop, in seconds.
	AfterStop float64 `json:"after_stop_s,omitempty"`
	// WarmUp is the simulated time from which the statistics count, in seconds.
	WarmUp   float64 `json:"warm_up_s,omitempty"`
	Events   uint64  `json:"events"`
	Entities int     `json:"entities"`
	// Digest is the hash of all handled events and final states, as 16 hexadecimal digits.
	Digest string `json:"digest"`
	// Wall is the wall time of the events in seconds. It excludes reading the scenario, pauses and
	// writing the report.
	Wall         float64 `json:"wall_s"`
	EventsPerSec float64 `json:"events_per_s"`
	// PeakRSS is the peak resident memory, in bytes, of the process that wrote the summary.
	PeakRSS int64           `json:"peak_rss_bytes"`
	Outputs []string        `json:"outputs"`
	Results json.RawMessage `json:"results"`
	// Warnings name input that was not used, doubtful actions of the model, and the results that
	// were NaN or infinite and are null in Results. Each ends with its code. Those that the
	// scenario accepts are only in WarningDetails.
	Warnings []string `json:"warnings,omitempty"`
	// Balance is set only if --balance was given, so that other summaries stay comparable.
	Balance *Balance `json:"balance,omitempty"`
	// Dropped counts the events whose receiver had been removed. Events does not include them.
	Dropped uint64 `json:"dropped_events,omitempty"`
	// Limit is nil if the program that ran did not measure it.
	Limit *Limit `json:"limit,omitempty"`
	// OwnResults names the results that the scenario defines, in the order written.
	OwnResults []string `json:"own_results,omitempty"`
	// Units holds the units of a scenario's results, by paths such as wait.mean.
	Units map[string]string `json:"units,omitempty"`
	// Spans names, by the same paths, the iterations that results cover, such as "iteration 10 of
	// 10". It is empty for a run without iterations.
	Spans map[string]string `json:"spans,omitempty"`
	// Scaling is set only with --scaling. It covers the writing of summary.json, which therefore lacks it.
	Scaling *Scaling `json:"scaling,omitempty"`
	// Profile is set only with --profile.
	Profile *Profile `json:"profile,omitempty"`
	// Titles says how up to 500 results are shown. The answers come first, in the order of their ranks.
	Titles []sim.ResultTitle `json:"titles,omitempty"`
	// SeriesValues holds the statistics of series that have titles, by paths such as
	// series.sheep.last. A value that is not finite is nil.
	SeriesValues map[string]*float64 `json:"series_values,omitempty"`
	// SwarmAgents counts the agents of all swarms at the end. It is nil without a swarm. Entities
	// counts their blocks.
	SwarmAgents *int64 `json:"swarm_agents,omitempty"`
	// AgentFiles is set only with record.agents. It has an entry for each swarm or kind on the grid,
	// and size of sample.
	AgentFiles []AgentFiles `json:"agent_files,omitempty"`
	// FieldFiles is like AgentFiles, with an entry for each field.
	FieldFiles []AgentFiles `json:"field_files,omitempty"`
	// WarningDetails has all warnings as data, including those that are accepted.
	WarningDetails []Warning `json:"warning_details,omitempty"`
	// AcceptWarnings is the scenario's list accept_warnings.
	AcceptWarnings []string `json:"accept_warnings,omitempty"`
	// Paging is nil unless the run has kept states in a paging file.
	Paging *Paging `json:"paging,omitempty"`
	// Stretch is nil unless the run has given up detail.
	Stretch *Stretch `json:"stretch,omitempty"`
	// Title is the scenario's title, if it has one.
	Title string `json:"title,omitempty"`
	// ShownUnits has, by their paths, the first answers that are shown with a unit.
	ShownUnits map[string]ShownUnit `json:"shown_units,omitempty"`
	// Programs says what the programs that have computed the run were built from. It is nil for a
	// built-in model.
	Programs []Origin `json:"programs,omitempty"`
	// OtherProgram is the first line of a job whose nodes have another build of a user's model than
	// its client.
	OtherProgram string `json:"other_program,omitempty"`
	// Corrected says that a correction has made simnode compute a stored run again, and where the
	// earlier results are. It is no warning, because the results are those of a new run.
	Corrected string `json:"corrected,omitempty"`
	// Unarchived says why checkpoints of a job are missing from its archive. It is no warning,
	// because it changes no result.
	Unarchived string `json:"unarchived,omitempty"`
	// Random is set if the run or its setup has drawn random numbers, so that its results are one
	// draw of many.
	Random bool `json:"random,omitempty"`
	// Formats names each table that was read as a known export, as in "ais.csv: MarineCadastre".
	Formats []string `json:"formats,omitempty"`
	// SoFar is set if the results are those at a checkpoint of an unfinished run. Interrupted is then
	// set too.
	SoFar *SoFar `json:"so_far,omitempty"`

	// End is EndTime in ticks.
	End sim.Time `json:"-"`
	// Planned is the scenario's end time, or 0 if it is not known.
	Planned sim.Time `json:"-"`
	// Layout says why the engine chose this number of regions. It is empty if it had no choice.
	Layout string `json:"-"`
	// ScenarioFile is the scenario as it was submitted, if that is known and Scenario is the name of
	// a cluster's job. It is not stored, so that the summary of a job equals that of a run.
	ScenarioFile string `json:"-"`
	// Command is the name of the program in a hint, if it is not simnode. It is not stored either.
	Command string `json:"-"`

	// leftOut names the pauses that Wall leaves out. It is empty if there were none to speak of.
	leftOut string
	// sweepFlags are those of the scenario. They are nil, and not known, in a summary that was parsed.
	sweepFlags []string
}

// Parse reads the JSON of a summary.
func Parse(data []byte) (*Summary, error) {
	s := &Summary{leftOut: "pauses"} // the JSON does not say whether there were any
	if err := json.Unmarshal(data, s); err != nil {
		return nil, fmt.Errorf("not a run summary: %w", err)
	}
	// Scaled as a whole, a time of some weeks would be rounded twice, and could be a tick off.
	whole, fraction := math.Modf(max(s.EndTime, 0))
	s.End = sim.Time(sim.FromSeconds(whole)).Add(sim.FromSeconds(fraction))
	if s.Outputs == nil {
		s.Outputs = []string{}
	}
	if len(s.Results) == 0 {
		s.Results = json.RawMessage("{}")
	}
	return s, nil
}

// Encode encodes v as indented JSON with a final newline. It does not escape < and >.
func Encode(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	err := enc.Encode(v)
	return escapeJSON(b.Bytes()), err
}

// JSON returns the summary as one JSON object with a final newline.
func (s *Summary) JSON() ([]byte, error) { return Encode(s) }

// facts returns the summary's fields formatted for display, without results and outputs.
func (s *Summary) facts() []report.Fact {
	end := s.End.String()
	if s.SoFar != nil {
		end += " (so far)"
	} else if s.Interrupted {
		end += " (interrupted)"
		if s.Planned > 0 {
			end = fmt.Sprintf("%v (interrupted; the scenario ends at %v)", s.End, s.Planned)
		}
	}
	if s.AfterStop > 0 && !s.Interrupted {
		end += fmt.Sprintf(" (the run went on for %v after the model asked it to stop)",
			sim.FromSeconds(s.AfterStop))
	}
	wall := time.Duration(s.Wall * float64(time.Second)).Round(time.Millisecond).String()
	if s.leftOut != "" {
		wall += ", not counting " + s.leftOut
	}
	facts := []report.Fact{
		{Name: "scenario", Value: asrun.ShownName(s.Scenario)},
		{Name: "model", Value: s.Model},
		{Name: "seed", Value: strconv.FormatUint(s.Seed, 10)},
		{Name: "regions", Value: strconv.Itoa(s.Regions)},
		{Name: "workers", Value: strconv.Itoa(s.Workers)},
		{Name: "end", Value: end},
	}
	for _, format := range s.Formats {
		facts = append(facts, report.Fact{Name: "format", Value: format})
	}
	if s.WarmUp > 0 {
		value := sim.FromSeconds(s.WarmUp).String() + ", excluded from the statistics"
		facts = append(facts, report.Fact{Name: "warm-up", Value: value})
	}
	entities := Group(uint64(s.Entities))
	if s.SwarmAgents != nil {
		facts = append(facts, report.Fact{Name: "agents", Value: Group(uint64(*s.SwarmAgents))})
		entities += ", including the blocks that hold the agents"
	}
	facts = append(facts, []report.Fact{
		{Name: "events", Value: Group(s.Events)},
		{Name: "entities", Value: entities},
		{Name: "digest", Value: s.Digest},
		{Name: "wall", Value: wall},
		{Name: "rate", Value: Group(uint64(s.EventsPerSec)) + " events/s"},
		{Name: "peak RSS", Value: formatRSS(s.PeakRSS)},
	}...)
	facts = append(facts, s.Paging.facts()...)
	if s.Limit != nil {
		facts = append(facts, report.Fact{Name: "limited by", Value: s.Limit.String()})
	}
	if s.Limit != nil && s.Limit.Pace != nil {
		facts = append(facts, s.Limit.Pace.facts(s.Stretch != nil)...)
	}
	if s.Limit != nil && s.Limit.FewerNodes != nil {
		facts = append(facts, report.Fact{Name: "nodes", Value: s.Limit.FewerNodes.String()})
	}
	if s.Limit != nil && s.Limit.Rollback != "" {
		facts = append(facts, report.Fact{Name: "rollback", Value: s.Limit.Rollback + "; the run repeated work, with the same results"})
	}
	if s.Limit != nil && s.Limit.FewRegions != nil {
		facts = append(facts, report.Fact{Name: "layout", Value: s.Limit.FewRegions.String()})
	} else if s.Layout != "" {
		facts = append(facts, report.Fact{Name: "layout", Value: s.Layout})
	}
	if s.Limit != nil && s.Limit.Sync != nil {
		facts = append(facts, report.Fact{Name: "sync", Value: s.Limit.Sync.String()})
	}
	if s.Limit != nil && s.Limit.Copies != "" {
		facts = append(facts, report.Fact{Name: "copies", Value: s.Limit.Copies})
	}
	if s.Dropped > 0 {
		facts = append(facts, report.Fact{Name: "dropped", Value: Group(s.Dropped) + " events to removed entities"})
	}
	if accepted := warning.DescribeAccepted(s.WarningDetails); accepted != "" {
		facts = append(facts, report.Fact{Name: "accepted", Value: "warnings with the codes " + accepted})
	}
	if s.Balance != nil {
		facts = append(facts, report.Fact{Name: "balance", Value: s.Balance.String()})
	}
	if draw := s.singleDraw(); draw != "" {
		facts = append(facts, report.Fact{Name: singleDrawFact, Value: draw})
	}
	if s.Unarchived != "" {
		facts = append(facts, report.Fact{Name: "archive", Value: s.Unarchived})
	}
	return append(facts, s.agentFileFacts()...)
}

func formatRSS(n int64) string {
	if n <= 0 {
		return "unknown"
	}
	return bytesize.Format(uint64(n))
}

// Group formats a number with commas between thousands.
func Group(n uint64) string { return numeral.Group(strconv.FormatUint(n, 10)) }

// Print writes the summary in the format "text", "json" or Short.
func (s *Summary) Print(w io.Writer, format string) error {
	text := s.Text
	switch format {
	case "json":
		text = s.JSON
	case Short:
		text = s.shortText
	}
	data, err := text()
	if err != nil {
		return err
	}
	if _, err := w.Write(data); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	return nil
}

// printNotices prints what a reader must know first, whichever warnings the scenario accepts.
func (s *Summary) printNotices(b *bytes.Buffer) {
	for _, notice := range []string{s.soFarLine(), s.OtherProgram, s.Corrected} {
		if notice != "" {
			fmt.Fprintln(b, OneLine(notice))
		}
	}
}

// Text returns the summary as human-readable text.
func (s *Summary) Text() ([]byte, error) {
	var b bytes.Buffer
	own, others, err := s.shown()
	if err != nil {
		return nil, err
	}
	heading, lines := "results", []string{}
	width := 20
	for _, f := range own {
		width = max(width, utf8.RuneCountInString(f.Name))
	}
	for _, f := range own {
		heading = "more results"
		lines = append(lines, fmt.Sprintf("%-*s %s", width, f.Name, f.Value))
	}
	s.printNotices(&b)
	if s.Stretch != nil { // even if the scenario accepts the warning
		printFacts(&b, []report.Fact{{Name: "detail", Value: s.Stretch.Headline()}})
	}
	printList(&b, "results", lines)
	bare := *s
	bare.leftOut = ""     // programs read this text, and expect only a duration after "wall"
	bare.sweepFlags = nil // so that the text of a run equals that of a job
	printFacts(&b, bare.facts())
	if len(others) > 0 {
		fmt.Fprintln(&b, heading)
		printTree(&b, "  ", others, false)
	}
	s.printWarnings(&b, shownEntries)
	printList(&b, "outputs", s.Outputs)
	s.printMeasurements(&b)
	return b.Bytes(), nil
}

func printFacts(b *bytes.Buffer, facts []report.Fact) {
	for _, f := range facts {
		fmt.Fprintf(b, "%-10s %s\n", f.Name, oneLine(f.Value))
	}
}

func (s *Summary) printWarnings(b *bytes.Buffer, most int) {
	warnings := s.Warnings
	if len(warnings) > most {
		warnings = append(warnings[:most:most], "... more in the JSON summary")
	}
	printList(b, "warnings", warnings)
}

// printMeasurements prints what --profile and --scaling have asked for.
func (s *Summary) printMeasurements(b *bytes.Buffer) {
	if s.Profile != nil {
		s.Profile.print(b)
	}
	if s.Scaling != nil {
		s.Scaling.print(b)
	}
}

func printList(b *bytes.Buffer, title string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintln(b, title)
	}
	for _, line := range lines {
		fmt.Fprintf(b, "  %s\n", oneLine(line))
	}
}
