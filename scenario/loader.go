package scenario

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// loader reads one scenario, section by section, and sets it up. A sweep copies its loader for each
// point, so the groups of fields are held by value and not by pointer.
type loader struct {
	binder
	sweepPlan
	readerState
	defaultsState

	scenario *Scenario
	end      sim.Time
	warmUp   sim.Time
	space    sim.Space
	record   recordExtras
	apart    []apartEntry
	// lastTable is the table of inputs that was last read. It is set only in a Variant.
	lastTable *atomic.Pointer[readTable]
	// sharedInputs is set only in a sweep.
	sharedInputs *sharedInputs
	// namedAnswers is Document.NamedAnswers. The points of a sweep have no titles of their own.
	namedAnswers []string
	// hasTitlesOfSetup is set once addTitlesOfSetup has run, in this loader or the one that it copies.
	hasTitlesOfSetup bool
}

// readerState is what a loader keeps for a model whose parameters are a Reader.
type readerState struct {
	// hasSections is set if the model's parameters are a Reader.
	hasSections bool
	own         ownParams
	// data is the text of the scenario.
	data          []byte
	documentFiles *documentFiles
	// document is what the last setup has read.
	document *Document
}

func newLoader(files source, path string, o Options) *loader {
	return &loader{
		binder:        binder{tree: tree{file: path}, files: files, options: o},
		scenario:      &Scenario{Path: path, Set: o.Set},
		defaultsState: defaultsState{stored: storedDefaults(files), listed: listedIn(files)},
	}
}

func (l *loader) load(data []byte) error {
	l.documentFiles = &documentFiles{
		source:   l.files,
		parsed:   map[parsedKey]*parsedFile{},
		released: map[parsedKey]bool{},
		origins:  map[string]origin{},
	}
	l.data = data
	l.root = parseYAML(l.file, migrateText(data, l.isSpared()), &l.problemList)
	if l.root != nil {
		l.earlierSeeds = hasEarlierSeeds(l.files, l.root)
		l.run()
		findings := l.scenario.warnings
		if l.count > 0 {
			// A misread table may be why the setup has failed. Other findings may follow from the failure.
			isOfYAML := func(w placedWarning) bool { return w.File == l.file || isYAML(w.File) }
			findings = slices.DeleteFunc(slices.Clone(l.warnings), isOfYAML)
		}
		l.refuse(findings, l.scenario.Program)
		l.noteDefaults()
		l.showProposals()
	}
	return l.err()
}

// sections returns the top-level keys of a scenario file.
func sections() []string {
	return []string{"model", "title", "seed", "start", "end", warmUpKey, "space", "params", inputsKey, mappingsKey,
		apartKey, "pace", "record", "sweep", titlesKey, warning.AcceptKey}
}

func (l *loader) run() {
	switch {
	case l.root.Kind == yamltree.Null:
		l.root.Kind = yamltree.Mapping
		if len(l.options.Set) == 0 {
			l.add(l.root.At, "",
				faultf("begin with \"model: NAME\"; "+choiceHelp("", "models", l.modelNames()),
					"the scenario is empty"))
			return
		}
	case l.root.Kind != yamltree.Mapping:
		l.add(l.root.At, "",
			faultf("begin with \"model: NAME\"", "a scenario must be a mapping, not %v", l.root.Kind))
		return
	}
	l.applySets("model")
	hasModel := l.readModel()
	l.applySets("")
	l.applyVary()
	if hasModel && !l.reviewStored() {
		return
	}
	l.knownKeys(l.root, "", l.sections())
	l.readTitle()
	l.readTitles()
	l.readAccepted()
	before := l.count
	l.scenario.Seed = 1
	l.readOverridable("seed", l.options.Seed, l.takeSeed)
	l.readStart()
	l.readMappings()
	if hasModel {
		l.designSeed = l.scenario.Seed
		sweepReader{&l.binder, &l.sweepPlan}.readSweep()
		l.defaultSeeds()
	}
	l.collectAnswers()
	l.scenario.SweepFlags = l.sweepFlags()
	if l.sweeping {
		if l.count == 0 {
			l.setLevels(l.levels(0))
		}
		if l.count > 0 {
			return // Without a first point, varied values would be reported as missing.
		}
	}
	l.reviewMappings()
	l.readEnd()
	l.readWarmUp()
	beforeSpace := l.count
	spaceReader{&l.binder, &l.space}.readSpace()
	l.space = cmp.Or(l.keptSpace, l.space)
	hasSpace := l.count == beforeSpace
	if hasModel {
		l.readParams()
	}
	if hasModel && l.count == before {
		l.checkRequired()
	}
	l.checkInputsKey()
	l.nameYearlyUnits()
	runnable := hasModel && l.count == before
	l.readApart()
	l.readOverridable("pace", l.options.Pace, l.takePace)
	l.scenario.Record = l.recordReader().readRecord()
	l.scenario.SteadyState = l.record.steadyState
	l.scenario.AgentRecord = l.record.agents
	switch {
	case l.hasSections && hasSpace:
		l.setUpDocument()
	case runnable && !l.sweeping:
		warnings := l.runWarnings() // Setup may change the parameters.
		if l.options.Cache != nil {
			l.params = l.copyParams()
		}
		l.setUp()
		l.reviewCorrections()
		if l.count == 0 {
			warnings = slices.Concat(warnings, l.warnings) // the table of inputs adds warnings
			warnings = append(warnings, l.latePoints(l.scenario.Program.End)...)
			warnings = append(warnings, l.recordReader().setTracks(l.scenario.Program)...)
			l.recordReader().checkAgents(l.scenario.Program)
			l.scenario.Notes = l.scenario.Program.Declared().Notes
		}
		l.scenario.warnings = warnings
		l.scenario.Warnings = warningLines(warnings)
	}
}

// reviewStored reports whether this program can read the scenario of a stored run.
func (l *loader) reviewStored() bool {
	before := l.count
	l.reviewExample()
	l.reviewListedDefaults()
	l.reviewFields()
	l.reviewNewParams()
	return l.count == before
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
		l.own.unwrapTexts(l.root.Present("params"), l.isGroup)
		_, l.hasSections = m.NewParams().(Reader)
		if l.hasSections {
			l.declareParams()
		}
		l.takeListedDefaults()
		l.keepDefaults()
		l.noteWrittenParams()
		return true
	}
	choice := diagnosis.OtherModel.As(choiceHelp(name, "models", l.modelNames()))
	l.add(e.Value.At, "model", faultf("", "unknown model %s", quote(name)).Advise(choice))
	return false
}

func (l *loader) readTitle() {
	if e := l.root.Get("title"); e != nil {
		l.scenario.Title, _ = l.text(e, "title")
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
	l.end = cmp.Or(l.keptEnd, sim.Never)
	l.readOverridable("end", l.options.End, l.takeEnd)
}

func endField() *field {
	return &field{kind: durationField, measure: quantity.NewMeasure("s"), time: pointInTime}
}

func (l *loader) takeEnd(n *node) {
	if number, _ := quantity.CutNumber(strings.TrimSpace(n.Text)); strings.HasPrefix(number, "-") {
		l.add(n.At, "end", faultf("a run starts at time 0; expected a duration such as \"1 d\"",
			"%s is before the start", quote(n.Text)))
		return
	}
	d, fault := l.calendar.parseEnd(n.Text)
	switch {
	case fault != nil:
		l.add(n.At, "end", fault)
	case d == 0:
		l.add(n.At, "end", faultf("a run starts at time 0; expected a duration such as \"1 d\"",
			"the run has zero length"))
	default:
		l.end = sim.Time(d)
		l.warnOfReading(endField(), "end", n)
		l.checkValueSpaces(endField(), "end", n)
	}
}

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
