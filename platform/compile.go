package platform

import (
	"reflect"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// compilation is what the components of a compiler share: the scenario that they read, the means
// to compile its values, and the world and the builder that they fill.
type compilation struct {
	doc    *scenario.Document
	source *sources

	names   *symbols
	scripts script.Compiler
	values  *valueCompiler

	world   *World
	builder *sim.Builder
	// extent holds every position that the scenario has.
	extent extent
	// startsAtOrigin is set if platforms are at the origin of a plane only for lack of a position.
	startsAtOrigin bool
	atlas          *atlas
	// analysis is nil unless the editor asks for one.
	analysis *analysis.Analysis
	// refs is nil unless that analysis is to have references.
	refs *references
}

// compiler turns a scenario into a World, and declares its kinds, events and platforms to the
// engine. It reports problems to the document and goes on, so that one pass finds them all.
type compiler struct {
	*compilation
	catalogue []Part

	// Each of these components owns one subject.
	records     records
	files       *geoFiles
	places      *placeReader
	messages    *messageTypes
	definitions *definitions
	roster      *roster
	outputs     *outputs
	limits      *engineLimits
	survey      *survey
	deferred    deferred

	// services is a template without platforms, whose parts are the services.
	services *template
	// common is the slot of the signals that all templates have.
	common *Slot
	// shared holds the values of Shared.
	shared     map[reflect.Type]any
	selections []*selection
	inputs     []*input
	// ownPositions holds the expressions that stand for the platform's position.
	ownPositions map[*script.Expr]bool
	// currentRule is the rule that is being compiled, or nil.
	currentRule *rule
	// settingInputs collects those of the setting that is being compiled. Otherwise it is nil.
	settingInputs *settingInputs
	// singleUse is set if a part or service in the scenario is not reusable.
	singleUse bool
	// hasEnd is set if the scenario gives an end. Otherwise a service may set one.
	hasEnd bool
	// stops is set if a script calls stop.
	stops bool
	// keepsStates is set if a part or service in the scenario may read the final state of any platform.
	keepsStates bool
}

// deferred holds the work that must wait for a later step, in the order of those steps.
type deferred struct {
	// later runs when all rules are compiled, and may grow meanwhile.
	later []func()
	// last runs after later.
	last []func()
	// handlers set the handlers of a template, once it has a kind.
	handlers []func(t *template)
	// populations add the entities of services, after the platforms.
	populations []func()
}

func newCompiler(b *sim.Builder, doc *scenario.Document, catalogue []Part) *compiler {
	w := &World{texts: map[Text]string{0: ""}, named: map[sim.EntityID]*named{}}
	w.spare.New = func() any { return w.newPlatform(w.frameSlots) }
	base := &compilation{
		doc:     doc,
		source:  &sources{doc: doc, usedParams: map[string]bool{}},
		names:   newSymbols(w),
		world:   w,
		builder: b,
	}
	base.atlas = newAtlas(base)
	c := &compiler{
		compilation:  base,
		catalogue:    catalogue,
		hasEnd:       b.PeekEnd() != sim.Never,
		records:      newRecords(),
		files:        &geoFiles{compilation: base, moved: map[*geodata.File]*geodata.File{}},
		messages:     &messageTypes{compilation: base, sentByParts: map[*MessageType]bool{}},
		definitions:  &definitions{source: base.source},
		outputs:      &outputs{compilation: base},
		limits:       &engineLimits{compilation: base, sends: SendsNothing},
		shared:       map[reflect.Type]any{},
		ownPositions: map[*script.Expr]bool{},
	}
	c.scripts.OnTextComparison = base.names.sources.noteComparison
	c.values = &valueCompiler{compilation: base, compiler: c, openParams: map[string]bool{}}
	c.services = &template{world: w, compiler: c}
	c.common = &Slot{compiler: c, template: c.services, at: doc.Section("model")}
	c.places = &placeReader{compilation: base, files: c.files}
	c.roster = &roster{compilation: base, compiler: c, files: c.files, places: c.places}
	c.roster.usedAsPlaces = map[sim.EntityID]bool{}
	c.survey = &survey{world: w, roster: c.roster, services: c.services}
	w.compiler = c
	return c
}

// compile runs all steps. Keep their order: the engine numbers events, series and fields as they
// are declared, and those numbers reach digests and checkpoints.
func (c *compiler) compile() (*World, error) {
	c.defineCommonSignals()
	if err := c.places.readSpace(); err != nil {
		return nil, err
	}
	c.beginAnalysis()
	c.source.readLibraries(c.doc.Section("include"), nil)
	if c.source.incomplete && c.analysis == nil {
		return nil, errReported // any name that seems unknown may be in the missing file
	}
	c.readDeclarations()
	c.places.setSpace()
	if c.analysis != nil {
		c.layOutPlatforms()
	}
	c.limits.readLookahead()
	c.assemble()
	if !c.atlas.settle() {
		return nil, errReported
	}
	c.atlas.review()
	c.readStreams()
	results := c.outputs.readResults()
	c.defineKinds()
	if c.doc.Failed() && !c.startsFew() {
		return nil, errReported
	}

	c.defineHandlers()
	c.outputs.defineTables()
	c.roster.addPlatforms()
	for _, add := range c.deferred.populations {
		add()
	}
	c.defineStep()
	c.draw()
	c.builder.Results(results)
	c.projectUnread()
	c.builder.SetForkPlanner(c.forkPlanner())
	if !c.singleUse {
		c.builder.SetReusable()
	}
	c.world.frameSlots = c.scripts.Slots
	c.reportFeatures()
	c.refuseBlindStarts()
	c.refuseMotionOfNewTracks()
	c.refuseFrozenGauges()
	c.warnOfUnused()
	c.refuseHiddenNames()
	c.refuseChangedTests()
	return c.world, nil
}

// defineCommonSignals declares the signals that every scenario has.
func (c *compiler) defineCommonSignals() {
	w := c.world
	w.started = DefineCommonSignal[sim.None](c.common, "start", "the platform starts")
	w.removed = DefineCommonSignal[sim.None](c.common, "removed", "the platform leaves the run")
	w.sides.signal = DefineCommonSignal[relationChange](c.common, "relation_changed",
		"a side has changed a relation")
	w.recovered = DefineCommonSignal[recovery](c.common, "recovered", "a platform has come aboard")
	w.recovered.Keep()
}

// readDeclarations reads the sections that declare names. Each may use the names before it.
func (c *compiler) readDeclarations() {
	c.readFunctions()
	c.places.readRanges()
	c.readLookups()
	c.readSides()
	c.readGroups()
	c.messages.read()
	c.places.read()
	c.readTemplates()
	c.roster.read()
	c.findSteadyVariables()
}

// assemble installs all parts and compiles all rules. A rule may use any part's common signals.
func (c *compiler) assemble() {
	w := c.world
	c.readServices()
	for _, t := range w.templates {
		t.readAccepts()
	}
	for _, t := range append([]*template{c.services}, w.templates...) {
		for _, s := range t.slots {
			s.install(s.at)
		}
	}
	for _, t := range w.templates {
		t.checkMovers()
		t.acceptCommands()
	}
	for _, t := range w.templates {
		if t.followsInputs {
			c.scripts.AfterChange = updateSettings
		}
		t.compileRules()
		t.compileProcesses()
		c.scripts.AfterChange = nil
	}
	for i := 0; i < len(c.deferred.later); i++ {
		c.deferred.later[i]()
	}
	for _, f := range c.deferred.last {
		f()
	}
	c.messages.check()
	c.checkCrossSections()
	c.roster.checkPopulated()
	c.roster.refuseUnplaced()
	w.findAncestors()
}

func (c *compiler) defineKinds() {
	w := c.world
	for _, t := range w.templates {
		t.orderStarts()
		t.listTested()
		// The oldest checkpoints do not describe their states, which therefore cannot gain a field.
		t.hasPace = !c.doc.Predates(ruleset.Release5e4d374)
		t.addUndigestedFields()
		t.kind = sim.DefineKindOf[core](c.builder, t.name, t.doc, t.stateType())
		w.byKind[t.kind.Number()] = t
		w.allKinds |= t.kind.Set()
	}
	for _, s := range c.selections {
		s.resolve(w)
	}
	c.limits.deriveLookahead()
	c.joinWatchers(c.limits.speed.value)
	c.limits.set()
	if c.stops {
		c.limits.allowStops(c.hasPart("roads") && !c.doc.Section("end").Exists())
	}
	c.limits.giveHints()
	c.declareSeen()
	c.findUnseen()
}

func (c *compiler) defineHandlers() {
	w := c.world
	if len(w.templates) == 0 {
		return // only services have entities
	}
	w.end = c.builder.PeekEnd()
	w.public = sim.DefinePublic[public](c.builder)
	w.wake = defineEvent(c, "condition", sim.State, func(p *Platform, _ sim.None) {
		p.noteForecast(nil)
		// A fork adds an extra wake event before the wake event that the platform is waiting for.
		if state := p.template.ruling.Of(p); state.Wake.At <= p.Now() {
			state.Wake = sim.Ref{}
		}
	})
	c.defineRelations()
	c.defineCarrying()
	c.defineImpliedInputs()
	for _, t := range w.templates {
		sim.OnStart(t.kind, t.start)
		t.handleForks()
		for _, set := range c.deferred.handlers {
			set(t)
		}
	}
}

func (c *compiler) warnOfUnused() {
	for _, name := range c.names.declared {
		if at, ok := c.names.uncalled[name]; ok {
			at.Warn(warning.UnusedInput, "call it as "+name+"(...), or remove it", "not used")
		}
	}
	if section := c.doc.Section("params"); section.IsMapping() {
		for _, e := range section.Entries() {
			if !c.source.usedParams[e.Key] {
				e.Value.Key().Warn(warning.UnusedInput,
					"use it as params."+e.Key+", or remove it", "not used")
			}
		}
	}
	for _, t := range c.world.templates {
		if t.count == 0 && !t.spawned && !t.listed {
			t.at.Warn(warning.UnusedInput,
				"list it under platforms, or remove it", "no platform uses this template")
		}
	}
}
