package platform

import (
	"errors"
	"reflect"
	"slices"
	"sync"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/annex"
	"github.com/simnode/simnode/internal/edit/sketch"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// NewModel completes the description of a model whose scenarios can use the given parts and
// services. Of two with one name, the later counts. For the built-in ones and some of your own,
// call Model of package models/platforms.
func NewModel(m sim.Model, parts ...Part) sim.Model {
	var catalogue []Part
	for _, part := range parts {
		catalogue = append(slices.DeleteFunc(catalogue, func(o Part) bool { return o.Name == part.Name && o.service == part.service }), part)
	}
	return sim.DefineWith(m, params{catalogue: catalogue}, setup)
}

// params is the scenario.Reader of the model.
type params struct {
	catalogue []Part
	doc       *scenario.Document
}

func (*params) Sections() []string { return keyNames(sectionKeys()) }

func (*params) AddedSections() []string { return []string{"tables", "functions", "ranges"} }

func (p *params) Read(doc *scenario.Document) { p.doc = doc }

// SetupFunctions adds the parts to sim.Model.SetupFunctions.
func (p *params) SetupFunctions() (functions []any) {
	for _, part := range p.catalogue {
		functions = append(functions, part.defined)
	}
	return functions
}

// World is a scenario that has been set up for one run. It does not change during the run.
type World struct {
	doc       *scenario.Document
	builder   *sim.Builder
	catalogue []Part
	// libraries holds the included files, each after those that it includes.
	libraries []scenario.Node

	space *spatial.Space
	// unbounded is set if the scenario gives no space.
	earth, unbounded bool
	// slant is set if sensors and radios on the earth measure along straight lines.
	slant bool
	// everywhere is the longest range that a platform can have, in metres.
	everywhere float64
	places
	sides    sides
	groups   []string
	messages []*MessageType
	texts    map[Text]string
	// streets holds the road networks whose notes have been given.
	streets []*geo.Streets

	definitions []*definition
	// templates holds those of which there can be platforms, and byKind the same by kind.
	templates []*template
	byKind    [64]*template
	allKinds  sim.KindSet
	// services is a template without platforms, and common a slot for the signals of all templates.
	services *template
	common   *Slot
	batches  []*batch
	named    map[sim.EntityID]*named
	// keepsApart is set if the scenario has the key apart.
	keepsApart bool
	// count is the number of platforms at the start.
	count int

	lookahead          sim.Duration
	speed, spawnRadius derived
	// allowed is the longest lookahead that the parts allow.
	allowed leastDelay
	// fastest is the least delay of any event for another platform: the lookahead of the engine.
	fastest leastDelay
	claims  []*sim.Claim

	public           sim.Public[public]
	started, removed Signal[sim.None]
	told, wake       sim.Event[sim.None]
	carrying
	// boarding is nil unless platforms can live aboard others.
	boarding *boarding
	// replay is nil unless there are recorded tracks.
	replay *replay
	series []*series
	// figures are the results of services, and the outcomes of parts.
	figures []figure
	tables  []*table
	// declined is nil unless a template accepts a command.
	declined *series
	// spare holds values of *Platform.
	spare sync.Pool

	compilation
}

// compilation is what only setup needs.
type compilation struct {
	// sketch is nil unless the editor asks for the setup.
	sketch      *sketch.Sketch
	compiler    script.Compiler
	layouts     map[layoutKey]*script.Layout
	padding     map[*script.Layout][]uintptr
	globals     map[string][]*script.Expr
	globalNames []string
	// limits holds the result of limitOf by tag and type, which a long list needs for each position.
	limits map[[2]any]limit
	// given holds the texts that a value can have.
	given map[Text]bool
	// openParams are being compiled, and paramUses counts such compilations.
	usedParams, openParams map[string]bool
	paramUses              int
	shared                 map[reflect.Type]any
	selections             []*selection
	inboxes                []*Inbox
	inputs                 []*input
	sentByParts            map[*MessageType]bool
	// uncalled holds the scenario's tables and functions that no script has called.
	uncalled map[string]scenario.Node
	// outcomes holds the functions that give an outcome of one platform.
	outcomes []script.Member
	// brokenSeries names the series that a problem has kept from being declared.
	brokenSeries []string
	// bodies holds the text of each function.
	bodies map[string]string
	// ownPositions holds the expressions that stand for the platform's position.
	ownPositions map[*script.Expr]bool
	// currentRule is the rule that is being compiled, or nil.
	currentRule *rule
	// redrawn holds the exponential draws whose waits a fork draws anew.
	redrawn map[script.Place]bool
	// later runs when all rules are compiled, and last after that.
	later, last []func()
	// conservative is set if a part or service in the scenario does not allow speculation.
	conservative bool
	// listsPlatforms is set unless the section platforms is empty.
	listsPlatforms bool
	// populations add the entities of services.
	populations []func()
	// inheritances pass on prospects to spawned templates, during the one survey.
	inheritances []func()
	surveyed     sync.Once
	// handlers set the handlers of a template, once it has a kind.
	handlers []func(t *template)
}

func newWorld(b *sim.Builder, p *params) *World {
	w := &World{doc: p.doc, builder: b, catalogue: p.catalogue, texts: map[Text]string{0: ""}, named: map[sim.EntityID]*named{}}
	w.compilation = compilation{
		layouts: map[layoutKey]*script.Layout{}, globals: map[string][]*script.Expr{}, usedParams: map[string]bool{},
		openParams: map[string]bool{}, shared: map[reflect.Type]any{}, sentByParts: map[*MessageType]bool{},
		ownPositions: map[*script.Expr]bool{}, given: map[Text]bool{}, padding: map[*script.Layout][]uintptr{},
		uncalled: map[string]scenario.Node{}, bodies: map[string]string{}, limits: map[[2]any]limit{}, sketch: *annex.Of(p.doc),
	}
	w.services, w.keepsApart = &template{world: w}, p.doc.Section("apart").Exists()
	w.common = &Slot{world: w, template: w.services, at: w.doc.Section("model")}
	w.started = DefineCommonSignal[sim.None](w.common, "start", "the platform starts")
	w.removed = DefineCommonSignal[sim.None](w.common, "removed", "the platform leaves the run")
	w.sides.signal = DefineCommonSignal[relationChange](w.common, "relation_changed", "a side has changed a relation")
	w.recovered = DefineCommonSignal[recovery](w.common, "recovered", "a platform has come aboard")
	w.spare.New = func() any { return w.newPlatform() }
	return w
}

func (w *World) newPlatform() *Platform {
	return &Platform{world: w, frame: script.Frame{Slots: make([]uint64, w.compiler.Slots)}}
}

// errReported ends a setup whose problems are in the document.
var errReported = errors.New("the scenario has problems")

func setup(b *sim.Builder, p *params) error {
	if p.doc == nil {
		return errors.New("platforms come from a scenario file: load one with package scenario")
	}
	w := newWorld(b, p)
	if err := w.readSpace(); err != nil {
		return err
	}
	w.readLibraries(w.doc.Section("include"), nil)
	w.readFunctions()
	w.readRanges()
	w.readLookups()
	w.readSides()
	w.readGroups()
	w.readMessages()
	w.readPlaces()
	w.readTemplates()
	w.readPlatforms()
	w.findSteadyVariables()
	if w.setSpace(); w.sketch != nil {
		w.sketchTemplates()
		w.sketchPlatforms()
	}
	w.assemble()
	results := w.readResults()
	if w.defineKinds(); w.doc.Failed() && (w.sketch == nil || w.sketch.Start == nil) {
		return errReported
	}
	w.defineHandlers()
	w.defineTables()
	w.addPlatforms()
	for _, add := range w.populations {
		add()
	}
	w.draw()
	b.Results(results)
	b.SetForkPlanner(forkPlanner{w})
	b.SetReusable()
	w.warnOfUnused()
	return nil
}

// assemble installs all parts and compiles all rules. A rule may use any part's common signals.
func (w *World) assemble() {
	w.readServices()
	for _, t := range w.templates {
		t.readAccepts()
	}
	for _, t := range append([]*template{w.services}, w.templates...) {
		for _, s := range t.slots {
			s.install(s.at)
		}
	}
	for _, t := range w.templates {
		t.checkMovers()
		t.acceptCommands()
	}
	for _, t := range w.templates {
		t.compileRules()
	}
	for i := 0; i < len(w.later); i++ {
		w.later[i]()
	}
	for _, f := range w.last {
		f()
	}
	w.checkMessages()
	w.checkCrossSections()
	w.checkPopulated()
}

func (w *World) defineKinds() {
	for _, t := range w.templates {
		t.kind = sim.DefineKindOf[core](w.builder, t.name, t.doc, t.stateType())
		w.byKind[t.kind.Number()], w.allKinds = t, w.allKinds|t.kind.Set()
	}
	for _, s := range w.selections {
		s.resolve(w)
	}
	w.setLimits()
}

func (w *World) defineHandlers() {
	if len(w.templates) == 0 {
		return // only services have entities
	}
	w.public = sim.DefinePublic[public](w.builder)
	w.wake = defineEvent(w, "condition", sim.State, func(p *Platform, _ sim.None) {
		// A fork adds such an event before the one that is awaited.
		if state := p.template.ruling.Of(p); state.Wake.At <= p.Now() {
			state.Wake = sim.Ref{}
		}
	})
	w.defineRelations()
	w.defineCarrying()
	for _, t := range w.templates {
		sim.OnStart(t.kind, t.start)
		t.handleForks()
		for _, set := range w.handlers {
			set(t)
		}
	}
}

func (w *World) warnOfUnused() {
	for _, name := range w.globalNames {
		if at, ok := w.uncalled[name]; ok {
			at.Warnf("call it as "+name+"(...), or remove it", "not used")
		}
	}
	if section := w.doc.Section("params"); section.IsMapping() {
		for _, e := range section.Entries() {
			if !w.usedParams[e.Key] {
				e.Value.Key().Warnf("use it as params."+e.Key+", or remove it", "not used")
			}
		}
	}
	for _, t := range w.templates {
		if t.count == 0 && !t.spawned && !t.listed {
			t.at.Warnf("list it under platforms, or remove it", "no platform is made of this template")
		}
	}
}

// Limits on included files.
const (
	maxIncludeDepth = 8
	maxLibraries    = 100
)

// readLibraries reads the files that a list names, and those that they include. A file that is
// named again, also by one that it includes, is skipped. open holds the files that led here.
func (w *World) readLibraries(list scenario.Node, open []scenario.Node) {
	for _, item := range list.Items() {
		file := w.resolved(item).Include()
		switch {
		case !file.Exists() || slices.Contains(w.libraries, file) || slices.Contains(open, file):
		case len(open) == maxIncludeDepth:
			item.Errorf("include it from the scenario", "files are included more than %d deep", maxIncludeDepth)
		case len(w.libraries)+len(open) >= maxLibraries:
			item.Errorf("merge some", "a scenario includes at most %d files", maxLibraries)
		default:
			file.Known(keyNames(libraryKeys())...)
			w.readLibraries(file.Get("include"), append(open, file))
			w.libraries = append(w.libraries, file)
		}
	}
}

// sections returns a section of every included file, and then that of the scenario.
func (w *World) sections(name string) (list []scenario.Node) {
	for _, file := range w.libraries {
		list = append(list, file.Get(name))
	}
	return append(list, w.doc.Section(name))
}

// entries returns the entries of a section in all files, and reports repeated names.
func (w *World) entries(section string) (list []scenario.Entry) {
	for _, node := range w.sections(section) {
		for _, e := range node.Entries() {
			if i := slices.IndexFunc(list, func(o scenario.Entry) bool { return o.Key == e.Key }); i >= 0 {
				e.Value.Key().Errorf("choose another name", "%s is already declared at %s", e.Key, list[i].Value.Key().Where())
				continue
			}
			list = append(list, e)
		}
	}
	return list
}

// Space returns the geometry of the run.
func (w *World) Space() *spatial.Space { return w.space }

// Team returns the workers among which setup may divide its work; see scenario.Document.Team.
func (w *World) Team() sim.Team { return w.doc.Team() }
