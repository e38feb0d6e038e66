// Package repeat compares the results of a command with those that it repeats: the results in the
// folder of its as-run.yaml.
//
// The comparison is made by the command once the new results are complete, wherever they were
// computed. It changes no file, so results do not depend on whether they are a repeat.
package repeat

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/formats/yamltext"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// Command is a command that may repeat stored results.
type Command struct {
	// File is the scenario, as scenario.Locate returns it.
	File string
	// Options has the models and the overrides.
	Options scenario.Options
	// From is the checkpoint that the runs of a sweep start from, if any.
	From string
	// Out is the place of the new results, if that is known.
	Out string
	// HasParticipants is set if live inputs may reach the run.
	HasParticipants bool
	// IsRemote is set if another machine computes the results.
	IsRemote bool
}

// CheckOut refuses a repeat by another program into the folder of the stored results. It would
// replace the only evidence of what their program computes.
func (c Command) CheckOut() error {
	dir := filepath.Dir(c.File)
	if !isSameDir(dir, c.Out) {
		return nil
	}
	was, isAsRun := readOrigin(c.File)
	_, err := os.Stat(filepath.Join(dir, summary.File))
	isSameProgram := !c.IsRemote && slices.Equal(was.Builds, version.ThisOrigin().Builds)
	if !isAsRun || err != nil || isSameProgram || c.change() != "" {
		return nil
	}
	which := "another program has computed them"
	if c.IsRemote {
		which = "the nodes may have another program"
	}
	return usage.Errorf("the repeat would replace the results in %s, and %s: %w", dir, which, diagnosis.OtherOut())
}

// Original is the stored results that a command repeats. The methods of a nil Original say nothing.
type Original struct {
	command Command
	dir     string
	origin  origin
	// kept and unmatched are the results of scenario.CompareDefaults.
	kept, unmatched []string
	// change says why the command is meant to give other results, or is empty.
	change string
	// records names the records of a stored sweep.
	records []string
	// copies is nil unless the command replaces the stored files. It then has their content.
	copies map[string][]byte
}

// Open returns what the command repeats, or nil if its scenario is no as-run.yaml. Call it before the
// command writes its results.
func Open(c Command) *Original {
	from, isAsRun := readOrigin(c.File)
	if !isAsRun {
		return nil
	}
	o := &Original{command: c, dir: filepath.Dir(c.File), origin: from, change: c.change()}
	if c.From != "" && from.From == "" {
		o.change = "the runs start from a checkpoint"
	}
	o.kept, o.unmatched = scenario.CompareDefaults(c.File, c.Options)
	o.records = o.storedRecords()
	if o.change != "" || !isSameDir(o.dir, c.Out) {
		return o
	}
	o.copies = map[string][]byte{}
	for _, name := range []string{summary.File, seriesFile, runsFile, bandsFile, linksFile} {
		if data, err := readUpTo(filepath.Join(o.dir, name), mostBytes(name)); err == nil {
			o.copies[name] = data
		}
	}
	return o
}

func isSameDir(a, b string) bool {
	first, errA := os.Stat(a)
	second, errB := os.Stat(b)
	return cmp.Or(errA, errB) == nil && os.SameFile(first, second)
}

// change says why the command is meant to give other results than the stored ones, or returns "".
func (c Command) change() string {
	o := c.Options
	switch {
	case filepath.Base(c.File) != asrun.Scenario || !asrun.IsSealed(c.File):
		return "the scenario has been edited or copied"
	case o.Seed != "":
		return "the command chooses the seed"
	case o.End != "":
		return "the command chooses the end"
	case len(o.Vary) > 0:
		return "the command chooses the points"
	case c.HasParticipants:
		return "the run has participants"
	}
	for _, set := range o.Set {
		if path, _, _ := strings.Cut(set, "="); changesRuns(strings.TrimSpace(path)) {
			return "the command sets " + path
		}
	}
	return ""
}

// changesRuns reports whether an override of the path can change the results of a run.
func changesRuns(path string) bool {
	section, rest, _ := strings.Cut(path, ".")
	key, _, _ := strings.Cut(rest, ".")
	switch section {
	case "title", "titles", "pace", warning.AcceptKey:
		return false
	case "record":
		return !slices.Contains([]string{"level", "report", "tracks", "profile", "agents", "agent_sample"}, key)
	case "sweep":
		return !slices.Contains([]string{"replications", "until", "fewest", "most", "on_error", "timeout"}, key)
	}
	return true
}

// KeptDefaults names the stored defaults that differ from the model's, or returns "".
func (o *Original) KeptDefaults() string {
	if o == nil || len(o.kept) == 0 {
		return ""
	}
	return fmt.Sprintf("the model's defaults have changed, and %s keeps the stored ones: %s",
		o.command.File, strings.Join(wording.Abridge(o.kept, mostShown), "; "))
}

// Verdict is the outcome of a comparison. The zero value means that there is nothing to say.
type Verdict struct {
	Text string
	// Differs is set if results differ. Text is then the line of a warning.
	Differs bool
}

// Results is where a repeat has left its results.
type Results struct {
	// Where is their directory or object store, or empty if they have no files here.
	Where string
	// MayBeStored is set if the command has used work that it found in its output.
	MayBeStored bool
}

func (o *Original) notCompared(why any) Verdict {
	return Verdict{Text: fmt.Sprintf("the results are not compared with those in %s: %v", o.dir, why)}
}

// verdict words the differences, or else the agreement of what was compared.
func (o *Original) verdict(r Results, differences []difference, compared string) Verdict {
	switch {
	case len(differences) > 0:
		return Verdict{Differs: true, Text: warning.Markf(warning.Unrepeatable, asrun.Scenario,
			"the repeat differs from the results in %s: %s. %s", o.dir, describe(differences), o.cause(r))}
	case r.MayBeStored && o.copies != nil:
		return o.notCompared("the command has continued their work; to compute them again, choose another output")
	}
	return Verdict{Text: fmt.Sprintf("the repeat agrees with the results in %s in %s", o.dir, compared)}
}

// origin is what the section as_run says about how results were computed.
type origin struct {
	Program      string   `yaml:"program"`
	ModelVersion int      `yaml:"model_version"`
	Builds       []string `yaml:"builds"`
	From         string   `yaml:"from"`
}

// readOrigin reads the section as_run of a scenario, if it has one.
func readOrigin(path string) (_ origin, ok bool) {
	text, err := readUpTo(path, maxText)
	at := strings.LastIndex(string(text), "\nas_run:")
	if err != nil || at < 0 {
		return origin{}, false
	}
	var sections map[string]origin
	err = yamltext.Unmarshal(text[at:], &sections)
	return sections["as_run"], err == nil
}

func (o origin) String() string {
	if len(o.Builds) == 0 {
		return o.Program
	}
	return fmt.Sprintf("%s (build %s)", o.Program, wording.Some(o.Builds))
}

// contrast names two programs, and says only once what they have in common.
func contrast(was, now origin) string {
	if was.Program == now.Program && len(was.Builds) > 0 && len(now.Builds) > 0 {
		return fmt.Sprintf("the stored results are from build %s, and these from build %s, both of %s",
			wording.Some(was.Builds), wording.Some(now.Builds), was.Program)
	}
	return fmt.Sprintf("the stored results are from %v, and these from %v", was, now)
}

// originOf returns what is known about how the new results were computed.
func (o *Original) originOf(r Results) origin {
	if now, ok := readOrigin(filepath.Join(r.Where, asrun.Scenario)); ok && r.Where != "" {
		return now
	}
	now := origin{ModelVersion: o.origin.ModelVersion, From: filepath.ToSlash(o.command.From)}
	if !o.command.IsRemote {
		now.Program = version.SharedProgram()
		now.Builds = version.ThisOrigin().Builds
	}
	return now
}

// cause says in a sentence why results may differ.
func (o *Original) cause(r Results) string {
	was := o.origin
	now := o.originOf(r)
	var causes []string
	if now.From != was.From {
		causes = append(causes, fmt.Sprintf("another checkpoint: the runs start from %s, and started from %s",
			now.From, was.From))
	}
	switch {
	case now.Program == "":
		causes = append(causes, fmt.Sprintf("another program: the stored results are from %v", was))
	case len(was.Builds) == 0 || !slices.Equal(was.Builds, now.Builds):
		causes = append(causes, "another program: "+contrast(was, now))
		if was.ModelVersion != now.ModelVersion {
			causes = append(causes, fmt.Sprintf("the model had version %d and has %d", was.ModelVersion, now.ModelVersion))
		}
	case len(causes) == 0:
		causes = append(causes, "the model itself, since one build has computed both: "+
			"it may depend on a file, the clock or the order of a map, which the command check looks for")
	}
	causes = append(causes, wording.Abridge(o.unmatched, mostShown)...)
	return "The likely cause is " + strings.Join(causes, "; ")
}
