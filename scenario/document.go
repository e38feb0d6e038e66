package scenario

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/formulas"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// Reader is implemented by the parameters of a model whose scenarios have nested sections of their
// own. Such a scenario declares its params itself, by giving them values.
//
// If a released model gains sections, its Reader should list them with a further method,
// AddedSections() []string. A scenario without them then keeps its hash.
type Reader interface {
	// Sections lists the model's top-level keys.
	Sections() []string
	// Schema returns the JSON Schema of each section.
	Schema() map[string]any
	// Read is called before setup, which reads the document and reports its problems there.
	Read(doc *Document)
}

// Document is a scenario as the setup of a Reader sees it.
//
// A run may be set up again, from any goroutine. The document then has the files that it read the
// first time, and ignores reports.
type Document struct {
	root         *node
	file         string
	files        *documentFiles
	asTexts      []string
	alternatives Alternatives
	mappings     mappings
	// analysis and completeAnalysis are nil except under Analyse.
	analysis         *analysis.Analysis
	completeAnalysis func()
	paired           bool
	profiled         bool
	namedAnswers     []string
	rules            ruleset.Version
	warmUp           sim.Time

	// mu guards the rest.
	mu       sync.Mutex
	closed   bool
	team     parallel.Team
	parsed   *ParsedTables
	problems problemList
	// reported holds what was reported, since a value may be read for several uses.
	reported map[Problem]bool
	repeats  int
	calendar calendar
	// usesTimeOfDay is set by UsesTimeOfDay.
	usesTimeOfDay bool
	notes         []string
	formats       []string
	// listResults is what ListResults was given, or nil.
	listResults func() []string
	// describeFormulas is what DescribeFormulas was given, or nil.
	describeFormulas func(*sim.Program) *formulas.Section
	// inputs holds the hash of every file that was read, and of every text given to DependsOn.
	inputs map[string][32]byte
	// tables holds the tables that setup has read, until the document is closed.
	tables []*tableFile
	// shared holds files by their names, and is nil except within ShareFiles.
	shared map[string]*sharedFile
	// corrections holds the results of Corrected.
	corrections map[string]bool
	// features has those of the tables that were read.
	features map[string]bool
	// finding is what StartAgain was given, or nil.
	finding any
	// fileWarnings holds the warnings that the parsing of files has given.
	fileWarnings []placedWarning
}

// documentFiles holds the files of a scenario, for all points and replications of its sweep.
type documentFiles struct {
	source
	mu     sync.Mutex
	parsed map[parsedKey]*parsedFile
	// released holds the tables that Table.Release has removed from parsed once.
	released map[parsedKey]bool
	// origins holds the scenario and the files that it includes, by the name in messages.
	origins map[string]origin
	// hasOtherBytes is set once a model has read a file that is not UTF-8, be it text or binary.
	hasOtherBytes atomic.Bool
}

// origin is a YAML file.
type origin struct {
	// name is relative to the scenario, and empty for the scenario itself.
	name  string
	lines []string
}

type parsedKey struct {
	name string
	as   reflect.Type
	// mapping is tableMapping.text.
	mapping string
}

type parsedFile struct {
	value any
	sum   [32]byte
	// calendar is the state of the calendar after a table was read.
	calendar calendar
}

// LoadText is like Load for a scenario that is in memory and names no files. The name is for
// messages.
func LoadText(name string, text []byte, o Options) (*Scenario, error) {
	return loadFrom(&bundleSource{tolerant: true}, name, text, o)
}

// Section returns the value of a top-level key.
func (d *Document) Section(key string) Node { return Node{doc: d, node: d.root}.Get(key) }

// Team returns Options.Team, for use by the goroutine of the setup until that returns. A repeated
// setup may run beside other work, and gets a team of one.
func (d *Document) Team() sim.Team {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.team
}

// Failed reports whether a problem has been reported.
func (d *Document) Failed() bool { return d.Problems() > 0 }

// Problems returns how many problems have been reported, repeated ones included.
func (d *Document) Problems() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.problems.count + d.repeats
}

// Note adds a line to Scenario.Notes.
func (d *Document) Note(format string, args ...any) {
	d.update(func() { d.notes = append(d.notes, fmt.Sprintf(format, args...)) })
}

// DependsOn makes a text part of Scenario.Hash, such as the version of code that the scenario
// selects.
func (d *Document) DependsOn(text string) { d.update(func() { d.inputs["\x00"+text] = [32]byte{} }) }

// Since converts a date to the time since the start. Without a start, it takes the midnight before
// the first date that it is given, and reports that it has assumed this.
func (d *Document) Since(date time.Time) (since time.Duration, assumed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	c := &d.calendar
	if assumed = !c.known; assumed {
		c.start, c.known = midnight(date), true
	}
	return date.Sub(c.start), assumed
}

func (d *Document) currentCalendar() calendar {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.calendar
}

func (d *Document) update(change func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.closed {
		change()
	}
}

// report adds a problem, unless one with the same place and text is there.
func (d *Document) report(at place, path string, f *fault) {
	d.update(func() {
		key := newProblem(at, "", f)
		if d.reported[key] {
			d.repeats++
		} else {
			d.problems.add(at, path, f)
		}
		d.reported[key] = true
	})
}

// warn is report for a warning.
func (d *Document) warn(code string, at place, path string, f *fault) {
	d.warnOnce(newProblem(at, "", f), newWarning(code, at, path, f))
}

// warnOnce adds a warning, unless its key has been reported.
func (d *Document) warnOnce(key Problem, w placedWarning) {
	d.update(func() {
		if !d.reported[key] {
			d.problems.warnings = append(d.problems.warnings, w)
		}
		d.reported[key] = true
	})
}

// adopt reports what another list holds. A file that two fields name warns for each of them.
func (d *Document) adopt(r *problemList) {
	for _, p := range r.list {
		d.report(p.place(), p.Field, p.fault())
	}
	for _, w := range r.warnings {
		d.warnOnce(w.Problem, w)
	}
	d.update(func() { d.fileWarnings = append(d.fileWarnings, r.warnings...) })
}

// reader returns new parameters of the model if they are a Reader, and otherwise nil.
func (l *loader) reader() Reader {
	if !l.hasSections {
		return nil
	}
	return l.scenario.Model.NewParams().(Reader)
}

// laterKeys returns the top-level keys that a model of an earlier release may have as its own.
func laterKeys() []string {
	return []string{inputsKey, mappingsKey, warmUpKey, titlesKey, warning.AcceptKey}
}

// sections returns the top-level keys that the scenario may have.
func (l *loader) sections() []string {
	keys := sections()
	if r := l.reader(); r != nil {
		keys = slices.DeleteFunc(keys, func(key string) bool {
			return slices.Contains(laterKeys(), key) && l.modelOwns(key)
		})
		return slices.Insert(keys, slices.Index(keys, "params")+1, r.Sections()...)
	}
	return keys
}

// setUpDocument runs the setup of a Reader. It does so despite other problems, to list all at once,
// and also for a sweep, to find the files that the sections name.
func (l *loader) setUpDocument() {
	l.documentFiles.addOrigin(l.file, "", migrateText(l.data, l.isSpared()))
	for _, key := range l.reader().Sections() {
		yamltree.RejoinCalls(l.root.Present(key), key, l.add)
	}
	l.noteChosenValues()
	l.setUp()
	l.reviewCorrections()
	if l.count == 0 {
		warnings := slices.Concat(l.runWarnings(), l.recordReader().setTracks(l.scenario.Program))
		l.recordReader().checkAgents(l.scenario.Program)
		l.scenario.warnings = warnings
		l.scenario.Formats = l.document.formats
		l.scenario.Notes = slices.Concat(l.document.notes, l.scenario.Program.Declared().Notes)
		l.scenario.Warnings = warningLines(warnings)
	}
	if l.sweeping {
		l.sequential = l.scenario.Program != nil && l.scenario.Program.IsSequential()
		l.scenario.Program = nil
		l.setUpVariedLibraries()
	}
}

// setUpVariedLibraries runs the setup with each YAML file that a sweep lists, so that the files
// which those name are found and packed too. It does the same for a list of texts whose first has
// turned out to name a file, as that of a directory of parts does.
func (l *loader) setUpVariedLibraries() {
	for _, f := range l.factors {
		for k := 1; k < len(f.list) && l.count == 0; k++ {
			name := f.list[k].node.Text
			_, namesFiles := l.document.inputs[f.list[0].node.Text]
			namesFiles = namesFiles && !f.readsFile()
			if !namesFiles && (!f.readsFile() || !isYAML(name)) {
				continue
			}
			point := l.atPoint(l.levelsWith(f, k))
			point.checkedProgram(l.scenario.Seed, false)
			l.list, l.count = point.list, point.count
			l.hashFurtherFiles(f, k, point.document.inputs)
		}
	}
}

// hashFurtherFiles adds to the hashes of a factor and of its value k the files that only this value
// makes the setup read, so that a sweep notices when they change.
func (l *loader) hashFurtherFiles(f *factor, k int, read map[string][32]byte) {
	for _, name := range slices.Sorted(maps.Keys(read)) {
		_, isShared := l.document.inputs[name]
		if isShared || (f.readsFile() && name == f.list[k].node.Text) {
			continue
		}
		content := read[name]
		f.sum = sha256.Sum256(append(content[:], f.sum[:]...))
		f.list[k].sum = sha256.Sum256(append(content[:], f.list[k].sum[:]...))
	}
}

// newDocument returns the document of the loader's tree, and parameters that have read it.
func (l *loader) newDocument() (*Document, Reader) {
	d := &Document{root: l.root, warmUp: l.warmUp, file: l.file, files: l.documentFiles, calendar: l.calendar, asTexts: l.own.asTexts,
		reported: map[Problem]bool{}, inputs: map[string][32]byte{}, team: l.options.Team,
		parsed: l.options.Parsed, paired: l.isPaired(), corrections: map[string]bool{},
		features: map[string]bool{}}
	d.alternatives = l.own.alternatives
	d.mappings = l.mappings
	d.profiled = l.isProfiled()
	d.rules = l.options.Rules.OrLatest()
	d.namedAnswers = l.namedAnswers
	if request := l.options.request; request != nil {
		d.analysis = analysis.New(*request)
	}
	r := l.reader()
	r.Read(d)
	return d, r
}

// closeDocument takes over what the setup has reported.
func (l *loader) closeDocument(d *Document) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	d.team = parallel.Team{}
	l.list, l.count = slices.Concat(l.list, d.problems.list), l.count+d.problems.count
	l.warnings = slices.Concat(l.warnings, withoutReadColumns(d.problems.warnings, d.tables))
	d.tables = nil
	l.calendar, l.document = d.calendar, d
}

// hashDocument hashes the model's sections and the files that they name.
func (l *loader) hashDocument(h *hasher) {
	later, _ := l.reader().(interface{ AddedSections() []string })
	for _, key := range append(l.reader().Sections(), "start") {
		if later != nil && l.root.Present(key) == nil && slices.Contains(later.AddedSections(), key) {
			continue
		}
		h.text(key)
		h.node(l.root.Present(key))
	}
	l.hashMappings(h)
	for _, name := range slices.Sorted(maps.Keys(l.document.inputs)) {
		sum := l.document.inputs[name]
		h.text(name)
		h.text(string(sum[:]))
	}
}

func (h *hasher) node(n *node) {
	if n == nil {
		n = &node{}
	}
	h.number(uint64(n.Kind))
	h.text(n.Text)
	h.number(uint64(len(n.Items) + len(n.Entries)))
	for _, item := range n.Items {
		h.node(item)
	}
	for _, e := range n.Entries {
		h.text(e.Key)
		h.node(e.Value)
	}
}
