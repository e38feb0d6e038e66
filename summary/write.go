package summary

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// The files that a run writes last.
const (
	// File is the summary.
	File = "summary.json"
	// Page is the report page.
	Page = "report.html"
)

// Run is a run that has ended and whose recorder has finished.
type Run struct {
	Scenario *scenario.Scenario
	// Name is the scenario's name as the user gave it.
	Name string
	// IsJob is set if Name is that of a cluster's job, and so need not lead to the scenario.
	IsJob bool
	// Dir is the output directory as the summary names it. Path is where the files really are; it
	// defaults to Dir.
	Dir, Path string
	Level     record.Level
	Regions   int
	// Workers is the total over all nodes.
	Workers int
	// Offered is the number of workers that a run in one process could have had, or 0.
	Offered  int
	Recorder *record.Recorder
	Outcome  *node.Outcome
	// Wall is the wall time that the events took.
	Wall time.Duration
	// Paused is the wall time for which this process held the run paused. Wall leaves it out.
	Paused time.Duration
	// From is the simulated time at which this process resumed the run. The load of the regions
	// before that time is not known.
	From sim.Time
	// ShowBalance adds the load balancing statistics to the summary.
	ShowBalance bool
	// ShowSync names the synchronization even if the run has never speculated.
	ShowSync bool
	// IsConservative is set if the run was not allowed to speculate.
	IsConservative bool
	// Note is a warning from the spot check of a resumed run, if any.
	Note string
	// Programs becomes Summary.Programs.
	Programs []Origin
	// OtherProgram becomes Summary.OtherProgram.
	OtherProgram string
	// Corrected becomes Summary.Corrected.
	Corrected string
	// Unarchived becomes Summary.Unarchived.
	Unarchived string
	// SoFar becomes Summary.SoFar.
	SoFar *SoFar
	// Repeats is the digest of the run that this one repeats, if any. Another digest is a warning.
	Repeats string
	// Inputs is the name of the table of inputs that the output directory holds, if any.
	Inputs string
	// OnlyStretches is set if the journal is open for changes of the stretch, and for no participant.
	OnlyStretches bool
	// PageLater leaves the report page to the caller. The summary lists it all the same.
	PageLater bool
	// Team draws the maps, and becomes sim.Final.Team. No file depends on the team.
	Team sim.Team
}

// Write asks the model for its results and pictures, writes the remaining files of the output
// directory if Level calls for any, and returns the summary.
func (r Run) Write() (*Summary, error) {
	final := r.Outcome.Final(r.Recorder)
	final.Team = r.Team
	results, warnings, err := Results(final)
	if err != nil {
		return nil, err
	}
	drawn, err := r.drawNeeded(final)
	if err != nil {
		return nil, err
	}
	s := r.summary(results, append(warnings, r.steadyWarnings(final)...), drawn.files())
	if r.Level < record.Summary {
		return s, nil
	}
	if s.AgentFiles, s.FieldFiles, err = r.agentFiles(); err != nil {
		return nil, err
	}
	return s, r.writeFiles(s, final, drawn)
}

// drawNeeded is draw without the maps that only a postponed page would show. Those of networks are
// files too.
func (r Run) drawNeeded(final *sim.Final) (*drawings, error) {
	if !r.PageLater || len(final.Program.DrawnNetworks()) > 0 {
		return r.draw(final)
	}
	pictures, err := modelPictures(final)
	return &drawings{pictures: pictures}, err
}

func (r Run) summary(results json.RawMessage, warnings []string, pictures []sim.Picture) *Summary {
	out, program := r.Outcome, r.Scenario.Program
	s := &Summary{
		Scenario: r.Name, Model: program.Model.Name, Seed: program.Seed, Regions: r.Regions, Workers: r.Workers,
		EndTime: out.End.Seconds(), Interrupted: out.Interrupted, Events: out.Events, Entities: out.Entities,
		Digest: fmt.Sprintf("%016x", out.Digest), Wall: r.Wall.Seconds(), PeakRSS: PeakRSS(),
		Outputs: []string{}, Results: results, End: out.End, Planned: program.Horizon(out.End), Limit: r.limit(),
		WarmUp: program.WarmUp.Seconds(), leftOut: describePauses(r.Paused),
		Dropped: out.Dropped, AcceptWarnings: r.Scenario.AcceptWarnings, Title: r.Scenario.Title,
	}
	if r.IsJob {
		s.ScenarioFile = r.Scenario.Path
	}
	s.Programs = r.Programs
	s.OtherProgram = r.OtherProgram
	s.Formats = r.Scenario.Formats
	s.Corrected = r.Corrected
	s.Unarchived = r.Unarchived
	s.SoFar = r.SoFar
	s.Random = out.Draws().Found()
	s.sweepFlags = append([]string{}, r.Scenario.SweepFlags...)
	if over := sim.Time(out.FirstStop); over != 0 && over < out.End {
		s.AfterStop = out.End.Sub(over - 1).Seconds()
	}
	r.addStretch(s)
	s.AddWarnings(slices.Concat(r.Scenario.Warnings, out.Warnings, r.Recorder.Warnings(), warnings,
		r.programWarnings(s.Digest))...)
	if described := program.ResultsInfo(); described != nil {
		s.describe(described)
	}
	s.describeSpans(program)
	r.addTitles(s)
	s.addShownUnits()
	s.SwarmAgents = r.swarmAgents()
	if out.Choice != nil {
		s.Layout = describeChoice(out.Choice, r.Regions)
	}
	if s.Limit != nil {
		s.Limit.Sync = r.sync()
		s.Limit.Pace = newPace(out.Timing, out.Spent, out.End.Sub(r.From))
		if s.Limit.Pace != nil {
			s.Limit.Pace.FullDetail = r.keptFullDetail(s)
		}
		s.Limit.FewerNodes = r.fewerNodes(s.Limit)
		s.Limit.FewRegions = r.fewRegions(s.Limit)
		s.Limit.Ordered = r.ordered(s.Limit)
		s.Limit.Rollback = string(out.Rollback)
	}
	s.Paging = newPaging(out.Spent)
	if program.Profile {
		s.Profile = newProfile(out.Profile)
	}
	if r.ShowBalance {
		s.Balance = newBalance(out.Balanced)
	}
	if r.Wall > 0 {
		s.EventsPerSec = math.Round(float64(out.Events) / r.Wall.Seconds())
	}
	for _, name := range r.fileNames(pictures) {
		s.Outputs = append(s.Outputs, filepath.Join(r.Dir, name))
	}
	return s
}

// describePauses returns Summary.leftOut.
func describePauses(paused time.Duration) string {
	if paused < time.Second {
		return ""
	}
	return paused.Round(time.Second).String() + " of pauses"
}

// describeChoice returns Summary.Layout.
func describeChoice(c *node.Choice, regions int) string {
	text := counted(uint64(regions), "region")
	if c.Changes > 0 {
		unit := sim.Time(1) // whole seconds, milliseconds or microseconds
		for unit < sim.Time(sim.Second) && c.At/unit >= 1000 {
			unit *= 1000
		}
		text += fmt.Sprintf(" from %v on", c.At-c.At%unit)
	}
	why := "kept because the run is too short to benefit from a change"
	if c.PerLookahead > 0 {
		why = "chosen for " + counted(c.PerLookahead, "event") + " per lookahead"
	}
	if c.Processors > 0 {
		why += ", while other programs left " + counted(uint64(c.Processors), "processor") + " free"
	}
	return text + ", " + why + "; override with --regions"
}

// fileNames lists the files of the run in the order in which they are completed.
func (r Run) fileNames(pictures []sim.Picture) []string {
	names := r.Recorder.Outputs()
	if r.Level < record.Summary {
		return names
	}
	for _, f := range r.modelFiles() {
		names = append(names, f.Name)
	}
	if r.Inputs != "" {
		names = append(names, r.Inputs)
	}
	names = append(names, asrun.Names(cmp.Or(r.Path, r.Dir))...)
	if r.Scenario.Record.Report {
		for _, p := range pictures {
			names = append(names, p.Name+".svg")
		}
		names = append(names, Page)
	}
	return append(names, File)
}

// modelFiles returns the model's own files, if the level calls for them.
func (r Run) modelFiles() []sim.OutputFile {
	if r.Level < record.Statistical {
		return nil
	}
	return r.Scenario.Program.OutputFiles()
}

// writeFiles writes the model's files, the pictures, the report and finally the summary. A file
// that cannot be written is omitted from the summary, which may still fit on a full disk.
func (r Run) writeFiles(s *Summary, final *sim.Final, drawn *drawings) error {
	var first error
	dir := cmp.Or(r.Path, r.Dir)
	note := func(name string, err error) {
		if err != nil {
			first = cmp.Or(first, err)
			s.Outputs = slices.DeleteFunc(s.Outputs, func(path string) bool { return filepath.Base(path) == name })
		}
	}
	write := func(name string, data []byte) { note(name, WriteFile(dir, name, data)) }
	for _, f := range r.modelFiles() {
		note(f.Name, streamFile(dir, f.Name, func(file *os.File) error {
			w := bufio.NewWriterSize(file, 64<<10)
			return cmp.Or(askModel(final, "file", func() error { return f.Write(final, w) }), w.Flush())
		}))
	}
	first = cmp.Or(first, r.addLoads(dir, final))
	// Pictures and files may have warned since the results, from several goroutines.
	s.AddWarnings(slices.Sorted(slices.Values(final.Warnings()))...)
	if r.Scenario.Record.Report {
		for _, p := range drawn.files() {
			write(p.Name+".svg", p.SVG)
		}
	}
	if r.Scenario.Record.Report && !r.PageLater {
		page, err := r.page(s, drawn)
		if err != nil {
			return err
		}
		note(Page, streamFile(dir, Page, func(file *os.File) error { return report.Write(file, page) }))
	}
	data, err := s.JSON()
	if err != nil {
		return err
	}
	write(File, data)
	return first
}

// WriteFile writes a file of an output directory under a temporary name, and then renames it.
func WriteFile(dir, name string, data []byte) error {
	return streamFile(dir, name, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

func streamFile(dir, name string, fill func(*os.File) error) error {
	if err := written.Write(written.File{Dir: dir, Name: name}, 0o666, fill); err != nil {
		return fmt.Errorf("writing %s: %w", filepath.Join(dir, name), err)
	}
	return nil
}

// Results asks the model for its results and encodes them as Summary.Results and Summary.Warnings.
func Results(f *sim.Final) (encoded json.RawMessage, warnings []string, err error) {
	encoded, warnings, err = askResults(f, new(nuller))
	return encoded, append(f.Warnings(), warnings...), err
}

func askResults(f *sim.Final, n *nuller) (encoded json.RawMessage, warnings []string, err error) {
	var results map[string]any
	err = askModel(f, "results", func() (err error) {
		results, err = f.Program.Results(f)
		return err
	})
	if err != nil {
		return nil, nil, err
	}
	if encoded, warnings, err = n.encode(results); err != nil {
		return nil, nil, fmt.Errorf("model %s: its results cannot be written as JSON: %w", f.Program.Model.Name, err)
	}
	return encoded, warnings, nil
}

func modelPictures(f *sim.Final) (pictures []sim.Picture, err error) {
	err = askModel(f, "pictures", func() (err error) {
		pictures, err = f.Program.Pictures(f)
		return cmp.Or(err, checkPictures(pictures))
	})
	return pictures, err
}

// askModel calls the model's code, and converts a panic into an error.
func askModel(f *sim.Final, what string, ask func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = oserror.FromPanic(v, fmt.Errorf("model %s: its %s panicked: %v (at %s)",
				f.Program.Model.Name, what, v, callsite.Find()))
		}
	}()
	if err := ask(); err != nil {
		return fmt.Errorf("model %s: its %s failed: %w", f.Program.Model.Name, what, err)
	}
	return nil
}

// checkPictures rejects picture names that are not safe file names or are not unique.
func checkPictures(pictures []sim.Picture) error {
	seen := map[string]bool{}
	for _, p := range pictures {
		if strings.Trim(p.Name, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" || p.Name == "" || seen[p.Name] {
			return fmt.Errorf("picture %q: each picture needs a unique name made of a-z, 0-9 and dashes", p.Name)
		}
		seen[p.Name] = true
	}
	return nil
}
