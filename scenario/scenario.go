package scenario

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// Options holds the available models and the command line's overrides of a scenario file.
type Options struct {
	// Models lists the models that a scenario may name.
	Models []sim.Model
	// Set holds overrides "path=value", such as "params.radars=10"; later ones win. The value is
	// YAML; files are relative to the scenario.
	Set []string
	// Seed, End and Pace override the file; empty means not given.
	Seed, End, Pace string
	// Vary holds factors of a sweep, each replacing that of the same path in the file:
	// "path=10,20,40", "path=from:to:step", or a list or range in YAML.
	Vary []string
	// Replications, unless 0, overrides sweep.replications and sweep.until.
	Replications int
	// Packed, unless nil, is the packed scenario that the caller has fetched from path.
	Packed []byte
	// Keep, unless nil, lets setup leave out states; see sim.NewPartialProgram.
	Keep sim.Keep
	// Entities is the number of entities if it is known, or 0. With Keep, it saves memory.
	Entities int
	// Tables supplies the large tables that a bundle names. If it is nil, such a bundle is refused.
	Tables TableStore
	// Parsed, unless nil, collects the tables that setup parses, or supplies them.
	Parsed *ParsedTables
	// Team reads tables and builds networks on up to Team.Workers goroutines; by default on one. The
	// scenario, its problems and its warnings do not depend on the team.
	Team sim.Team

	// request is nil except under Analyse.
	request *analysis.Request
}

// Scenario is a scenario that has been checked and set up.
type Scenario struct {
	// Path is the path of the scenario file.
	Path string
	// Title may be empty.
	Title string
	Model sim.Model
	Seed  uint64
	// Space is the space of the run: that of the file, or else the model's.
	Space  sim.Space
	Record Record
	// Pace is the limit in simulated seconds per second of wall time; 0 means no limit.
	Pace float64
	// Settings are the model's parameters in the order of their declaration.
	Settings []Setting
	// Set holds the overrides from Options.Set.
	Set []string
	// Warnings describes unused input and assumptions made about the input, one line each.
	Warnings []string
	// Notes says what the model has derived from the scenario, one line each.
	Notes []string
	// Program is what an engine runs. It may be used for one run.
	Program *sim.Program
	// Hash is the SHA-256 of everything that can change a result: model and version, seed, end,
	// space, parameters, and the content of tables, files and inputs. Scenarios that differ only in
	// spelling, units, comments, title, pace or recording have the same hash.
	Hash [32]byte

	parameters []Parameter
	// warnings holds Warnings with their places.
	warnings []Problem
}

// Setting is the value of one parameter.
type Setting struct {
	// Name is the parameter's key in the file, without "params.".
	Name string
	// Text is the value as it was written. For a table or file, it is the file name.
	Text string
	// Given is set if the value was written or overridden, rather than taken from the default.
	Given bool
}

// Load reads the scenario at path, or the example of that name, checks all of it and runs the
// model's setup. The error is of type Problems and lists everything that is wrong.
func Load(path string, o Options) (*Scenario, error) {
	f, err := find(path, o)
	if err != nil {
		return nil, err
	}
	return loadFrom(f.files, f.path, f.text, o)
}

// loadFrom is like Load, for scenario text that has already been read.
func loadFrom(files source, path string, data []byte, o Options) (*Scenario, error) {
	l := &loader{file: path, files: files, options: o, scenario: &Scenario{Path: path, Set: o.Set}}
	if err := l.load(data); err != nil {
		return nil, err
	}
	l.scenario.parameters = l.parameters()
	return l.scenario, nil
}

func (l *loader) load(data []byte) error {
	l.documentFiles = &documentFiles{source: l.files, parsed: map[parsedKey]*parsedFile{}, origins: map[string]origin{}}
	l.data = data
	if l.root = parseYAML(l.file, data, &l.problemList); l.root != nil {
		l.run()
	}
	return l.err()
}

// loader holds the state of one call to Load.
type loader struct {
	// pattern, in the loader of a Variant, holds a program from which the others are copied, if
	// any.
	pattern *atomic.Pointer[sim.Program]
	problemList
	// traceDetails is record.details, which goes into the program.
	traceDetails bool
	tracks       trackSettings
	apart        []apartEntry

	file      string
	files     source
	options   Options
	root      *node
	fields    []*field
	params    any
	end       sim.Time
	space     sim.Space
	tables    map[string]*tableFile
	spellings spellings
	calendar  calendar
	scenario  *Scenario
	// sweeping makes the loader read the first point of the sweep and stop before the setup.
	sweeping bool
	sweep    Sweep
	sweepLayout
	// lastTable is set only in a Variant.
	lastTable *atomic.Pointer[readTable]

	// hasSections is set if the model's parameters are a Reader. The rest is used only then.
	hasSections bool
	data        []byte
	// ownParams is the type of params, which has the fields that the scenario declares.
	ownParams reflect.Type
	// textParams has the params that the file declares as texts, and asTexts those that the setup
	// is to read as texts although they look like something else.
	textParams    map[string]bool
	asTexts       []string
	documentFiles *documentFiles
	// document is what the last setup has read.
	document *Document
}

// sections returns the top-level keys of a scenario file.
func sections() []string {
	return []string{"model", "title", "seed", "start", "end", "space", "params", inputsKey, apartKey, "pace", "record", "sweep"}
}

func (l *loader) run() {
	switch {
	case l.root.Kind == yamltree.Null:
		l.root.Kind = yamltree.Mapping
		if len(l.options.Set) == 0 {
			l.add(l.root.At, "", faultf("begin with \"model: NAME\"; "+choiceHelp("", "models", l.modelNames()), "the scenario is empty"))
			return
		}
	case l.root.Kind != yamltree.Mapping:
		l.add(l.root.At, "", faultf("begin with \"model: NAME\"", "a scenario must be a mapping, not %v", l.root.Kind))
		return
	}
	l.applySets("model")
	hasModel := l.readModel()
	l.applySets("")
	l.applyVary()
	l.knownKeys(l.root, "", l.sections())
	l.readTitle()
	before := l.count
	l.scenario.Seed = 1
	l.readOverridable("seed", l.options.Seed, l.takeSeed)
	l.readStart()
	if hasModel {
		l.readSweep()
	}
	if l.sweeping {
		if l.count == 0 {
			l.setLevels(l.levels(0))
		}
		if l.count > 0 {
			return // Without a first point, varied values would be reported as missing.
		}
	}
	l.readEnd()
	beforeSpace := l.count
	l.readSpace()
	hasSpace := l.count == beforeSpace
	if hasModel {
		l.readParams()
	}
	l.checkInputsKey()
	runnable := hasModel && l.count == before
	l.readApart()
	l.readOverridable("pace", l.options.Pace, l.takePace)
	l.readRecord()
	switch {
	case l.hasSections && hasSpace:
		l.setUpDocument()
	case runnable && !l.sweeping:
		warnings := l.runWarnings() // Setup may change the parameters.
		if l.setUp(); l.count == 0 {
			warnings = slices.Concat(warnings, l.warnings) // the table of inputs has its own
			warnings = append(warnings, l.latePoints(l.scenario.Program.End)...)
			warnings = append(warnings, l.setTracks(l.scenario.Program)...)
		}
		l.scenario.warnings = warnings
		l.scenario.Warnings = warningLines(warnings)
	}
}

// knownKeys reports the keys of a section that are not among the allowed ones.
func (l *loader) knownKeys(n *node, path string, allowed []string) {
	for _, e := range n.Entries {
		if !slices.Contains(allowed, e.Key) {
			help := keyHelp(e) + l.misplacedHelp(path, e.Key, allowed) + choiceHelp(e.Key, "keys here", allowed)
			l.add(e.At, join(path, e.Key), faultf(help, "unknown key"))
		}
	}
}

// misplacedHelp suggests the section in which a key belongs, if it resembles no key of the section
// where it was written.
func (l *loader) misplacedHelp(path, key string, allowed []string) string {
	switch param := Nearest(key, fieldNames(l.fields)); {
	case Nearest(key, allowed) != "":
	case path == "" && param != "":
		return fmt.Sprintf("did you mean %q? ", join("params", param))
	case path == "params" && slices.Contains(sections(), key):
		return fmt.Sprintf("did you mean %q outside params? ", key)
	}
	return ""
}

// keyHelp returns a hint for an unknown key that comes from a no-break space or a comma in a
// number.
func keyHelp(e *entry) string {
	switch {
	case textfile.PlainSpaces(e.Key) != e.Key:
		return "replace its no-break space with a plain one; "
	case quantity.Digits(e.Key) > 0 && e.Value.Kind == yamltree.Null:
		return "a comma ends a value inside { }: write numbers without decimal or thousands commas; "
	}
	return ""
}

func (l *loader) modelNames() []string {
	names := make([]string, len(l.options.Models))
	for i, m := range l.options.Models {
		names[i] = m.Name
	}
	return names
}

// readModel finds the model and its parameters' declaration.
func (l *loader) readModel() bool {
	e := l.root.Get("model")
	if e == nil {
		l.add(l.root.At, "model", faultf(choiceHelp("", "models", l.modelNames()), "missing"))
		return false
	}
	name, ok := l.text(e, "model")
	if !ok {
		return false
	}
	for _, m := range l.options.Models {
		if m.Name != name {
			continue
		}
		fields, err := paramFields(m)
		if err != nil {
			l.add(e.Value.At, "model", faultf(modelBugHelp, "%v", err))
			return false
		}
		l.scenario.Model, l.fields = m, fields
		l.unwrapTexts()
		if _, l.hasSections = m.NewParams().(Reader); l.hasSections {
			l.declareParams()
		}
		return true
	}
	l.add(e.Value.At, "model", faultf(choiceHelp(name, "models", l.modelNames()), "unknown model %s", quote(name)))
	return false
}

// text returns the text of a single value.
func (l *loader) text(e *entry, path string) (string, bool) {
	if e.Value.Kind != yamltree.Scalar {
		l.add(e.Value.At, path, faultf("set a single value, or remove the line", "expected a single value, not %v", e.Value.Kind))
		return "", false
	}
	return e.Value.Text, true
}

func (l *loader) readTitle() {
	if e := l.root.Get("title"); e != nil {
		l.scenario.Title, _ = l.text(e, "title")
	}
}

// readOverridable passes to take each single value that is given for a top-level key. The flag comes
// last, and so overrides the file. A value from --set is passed even if the flag overrides it, so
// that a mistake in the value is still reported.
func (l *loader) readOverridable(key, flag string, take func(*node)) {
	if e := l.root.Get(key); e != nil && (flag == "" || e.Value.At.File == setFlag) {
		if _, ok := l.text(e, key); ok {
			take(e.Value)
		}
	}
	if flag != "" {
		take(&node{Kind: yamltree.Scalar, At: place{File: "--" + key}, Text: flag})
	}
}

func (l *loader) takeSeed(n *node) {
	f := field{kind: uintField, typ: reflect.TypeFor[uint64](), measure: quantity.NewMeasure("")}
	v, fault := l.parse(&f, n.Text)
	if fault != nil {
		fault.Help = "expected a whole number from 0 to 18446744073709551615"
		l.add(n.At, "seed", fault)
		return
	}
	l.scenario.Seed = v.Uint()
}

func (l *loader) readEnd() {
	l.end = sim.Never
	l.readOverridable("end", l.options.End, l.takeEnd)
}

func endField() *field {
	return &field{kind: durationField, measure: quantity.NewMeasure("s"), time: pointInTime}
}

func (l *loader) takeEnd(n *node) {
	if number, _ := quantity.CutNumber(strings.TrimSpace(n.Text)); strings.HasPrefix(number, "-") {
		l.add(n.At, "end", faultf("a run starts at time 0; expected a duration such as \"1 d\"", "%s is before the start", quote(n.Text)))
		return
	}
	d, fault := l.parseEnd(n.Text)
	switch {
	case fault != nil:
		l.add(n.At, "end", fault)
	case d == 0:
		l.add(n.At, "end", faultf("a run starts at time 0; expected a duration such as \"1 d\"", "the run ends when it starts"))
	default:
		l.end = sim.Time(d)
		l.warnOfReading(endField(), "end", n)
		l.checkValueSpaces(endField(), "end", n)
	}
}

// NoPace is the value of pace that lets a run go as fast as possible.
const NoPace = "none"

// minPace and maxPace limit the pace, from one tick to about three decades per second.
const (
	minPace = 1e-9
	maxPace = 1e9
)

func (l *loader) takePace(n *node) {
	if n.Text == NoPace {
		l.scenario.Pace = 0
		return
	}
	f := field{kind: floatField, typ: reflect.TypeFor[float64](), measure: quantity.NewMeasure("")}
	v, fault := f.parse(n.Text, false)
	const help = "expected simulated seconds per second, from 1e-9 to 1e9 (1 is real time), or none for as fast as possible"
	switch {
	case fault != nil:
		fault.Help = help
		l.add(n.At, "pace", fault)
	case v.Float() < minPace || v.Float() > maxPace:
		l.add(n.At, "pace", faultf(help, "%s is out of range", quote(n.Text)))
	default:
		l.scenario.Pace = v.Float()
	}
}

// place returns where the field at path was written, or the nearest section above it, or the line
// of the model.
func (l *loader) place(path string) place {
	at, n := place{File: l.file, Line: 1, Column: 1}, l.root
	if e := l.root.Get("model"); e != nil {
		at = e.At
	}
	for _, step := range splitPath(path) {
		next := n.Child(step)
		if next == nil {
			return at
		}
		at = next.At
		if e := n.Get(step); e != nil && next.Kind == yamltree.Mapping {
			at = e.At
		}
		n = next
	}
	return at
}

// CheckRun returns an error if the scenario cannot run with the given numbers of regions and
// workers.
func (s *Scenario) CheckRun(regions, workers int) error {
	const maxRegions, maxWorkers = 1 << 12, 1 << 12
	switch {
	case regions < 1 || regions > maxRegions:
		return fmt.Errorf("regions %d: use a number from 1 to %d", regions, maxRegions)
	case workers < 1 || workers > maxWorkers:
		return fmt.Errorf("workers %d: use a number from 1 to %d", workers, maxWorkers)
	case regions > 1 && s.Program.Steps.Activation == sim.OneAfterAnother:
		return fmt.Errorf("regions %d: model %s activates its entities one after another, so nothing can run in parallel; "+
			"use 1 region, or the activation %s", regions, s.Model.Name, sim.AllAtOnce)
	case regions > 1 && s.Program.Limits.Lookahead == 0:
		return fmt.Errorf("regions %d: model %s has lookahead 0 here: an entity may affect another without delay, so nothing can run "+
			"in parallel; use 1 region%s", regions, s.Model.Name, s.lookaheadHint())
	case regions > 1 && regions <= len(s.Program.Apart):
		return fmt.Errorf("regions %d: the scenario keeps %d sets apart, and each needs a region besides one for the rest; "+
			"use at least %d regions, or 1 to run everything together", regions, len(s.Program.Apart), len(s.Program.Apart)+1)
	}
	return nil
}

// lookaheadHint suggests raising the model's lookahead parameter, if it has one.
func (s *Scenario) lookaheadHint() string {
	for _, p := range s.Settings {
		if p.Name == "lookahead" {
			return fmt.Sprintf(", or set params.lookahead (now %s) above 0", p.Text)
		}
	}
	return ""
}
