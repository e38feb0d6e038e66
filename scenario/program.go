package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
)

// modelBugHelp is the help text of a problem that the model's author, not the user, must fix.
const modelBugHelp = "this is a bug in the model"

// setUp runs the model's setup and checks the resulting program.
func (l *loader) setUp() {
	s := l.scenario
	s.Program = l.checkedProgram(s.Seed, false)
	if l.count == 0 {
		s.Space, s.Hash = s.Program.Space, l.hashProgram()
		l.chosen = l.choicesOf(s.Program)
		l.reviewVersions()
		l.checkTitles(s.Program)
		l.addTitlesOfSetup(s.Program)
		if l.sweeping {
			l.checkSweepNames(s.Program)
		}
	}
}

// hashProgram returns Scenario.Hash once the program is set up.
func (l *loader) hashProgram() [32]byte {
	p := l.scenario.Program
	h := l.hashInputs(p.End, p.Space)
	h.journal(p.Journal)
	return h.sum()
}

// checkedReading runs the setup once and reports what is wrong with it.
func (l *loader) checkedReading(seed uint64, antithetic bool) *sim.Program {
	defer l.markForMigration()
	program, err := l.newMigratedProgram(seed, antithetic)
	defer l.reviewClockChanges(program)
	if l.hasSections && l.document.analysis != nil {
		l.document.analysis.Program = program
	}
	if l.hasSections && l.count > 0 {
		return nil // Whatever else the setup has met follows from those problems.
	}
	if err != nil {
		l.setupProblems(err)
		return nil
	}
	program.Title = l.scenario.Title
	program.Rules = l.options.Rules.OrLatest()
	program.WarmUp = max(program.WarmUp, l.warmUp)
	program.Start = l.calendar.startText()
	program.Offsets = l.calendar.clock.OffsetsUntil(program.End)
	program.TraceDetails = l.record.traceDetails
	program.Profile = l.isProfiled()
	l.checkProgram(program)
	program.ExactSums = l.record.exactSums || program.Rules >= ruleset.ExactSums
	l.recordReader().setTimeline(program)
	l.reportFiles(program)
	program.Uses(l.readInputs(program)...)
	l.setApart(program)
	return program
}

// newProgram runs the setup; a model that panics is reported with its source line.
func (l *loader) newProgram(seed uint64, antithetic bool) (p *sim.Program, err error) {
	defer func() {
		r := recover()
		if failed, ok := r.(*streamError); ok {
			p, err = nil, failed
		} else if r != nil {
			report := fmt.Errorf("the model's setup panicked: %s (at %s)", shorten(fmt.Sprint(r)), callsite.Find())
			p, err = nil, oserror.FromPanic(r, report)
		}
	}()
	params := l.params
	var doc *Document
	if l.hasSections {
		doc, params = l.newDocument()
		defer l.closeDocument(doc)
	}
	setup := declared.Setup{Antithetic: antithetic, Paging: l.options.Paging, Observer: l.options.Observer}
	var keep sim.Keep
	if l.options.Keep != nil && !antithetic {
		keep = l.options.Keep
		setup.Entities = l.options.Entities
	}
	p, err = sim.NewProgramWith(l.scenario.Model, params, l.space, seed, l.end, keep, setup)
	if err == nil || doc == nil || doc.Finding() == nil {
		return p, err
	}
	doc.forgetSetup(l.options.request)
	return sim.NewProgramWith(l.scenario.Model, params, l.space, seed, l.end, keep, setup)
}

// setupProblems reports each error of the model's setup at the place in the input that caused it.
func (l *loader) setupProblems(err error) {
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		for _, e := range joined.Unwrap() {
			l.setupProblems(e)
		}
		return
	}
	var p *sim.ParamError
	var own *sim.Fault
	var failed *streamError
	switch {
	case isAboutSpace(err):
		l.rejectModelSpace(err)
		return
	case errors.As(err, &failed):
		l.add(place{File: failed.file}, failed.path, failed.fault)
		return
	case oserror.IsMachineFault(err):
		l.add(l.place("model"), "model", ofMachine(faultf("", "%s", err.Error())))
		return
	case errors.As(err, &own):
		l.reject("model", modelBugHelp, "model %s: %s", l.scenario.Model.Name, err.Error())
		return
	case !errors.As(err, &p):
		l.reject("model", "", "%s", err.Error())
		return
	}
	l.add(l.rowPlace(p, l.place(p.Path)), p.Path, faultf(l.possibleCause(p), "%s", l.reason(err, p)))
}

// possibleCause returns the first warning about a table that the model has refused, such as that of
// an unused column. A refused scenario shows no warnings.
func (l *loader) possibleCause(p *sim.ParamError) string {
	i := slices.IndexFunc(l.warnings, func(w placedWarning) bool { return w.Field == p.Path })
	if i < 0 || l.tables[paramName(p.Path)] == nil {
		return ""
	}
	return "note that " + l.warnings[i].Text
}

// reason returns the message for a ParamError. It adds the line numbers of a duplicate, or the
// closest match for an unknown name.
func (ps *paramSet) reason(err error, p *sim.ParamError) string {
	if unknown, ok := errors.AsType[*sim.NameError](err); ok {
		if near := nearestName(unknown.Name, unknown.Known); near != "" {
			return fmt.Sprintf("%s; did you mean %s?", p.Reason, quote(near))
		}
	}
	var d *sim.DuplicateError
	if !errors.As(err, &d) {
		return p.Reason
	}
	first, second := ps.line(d.Path, d.First), ps.line(d.Path, d.Row)
	if first == 0 || second == 0 {
		return p.Reason
	}
	if table := ps.tableAt(d.Path); table.parts != nil {
		return fmt.Sprintf("duplicate %q: %s; %s", d.What, table.rowsInParts(first, second), d.Help)
	} else if sheetOf(table.path) != "" {
		return d.Reason("rows", first, second)
	}
	return d.Reason("lines", first, second)
}

// tableAt returns the table that a path names or leads into, or nil.
func (ps *paramSet) tableAt(path string) *tableFile {
	steps := splitPath(path)
	for end := 2; end <= len(steps); end++ {
		if t := ps.tables[strings.Join(steps[1:end], ".")]; t != nil {
			return t
		}
	}
	return nil
}

// line returns the line of a row of a table, or 0 if it is unknown.
func (ps *paramSet) line(path string, row int) int {
	t := ps.tableAt(path)
	if t == nil || row < 1 || row > t.lines.count {
		return 0
	}
	return t.lines.of(row - 1)
}

// rowPlace finds the line of a row in the table that a ParamError names.
func (ps *paramSet) rowPlace(p *sim.ParamError, otherwise place) place {
	line := ps.line(p.Path, p.Row)
	if line == 0 {
		return otherwise
	}
	steps := splitPath(p.Path)
	return ps.tableAt(p.Path).rowPlace(line, steps[len(steps)-1])
}

// checkProgram checks what setup declared.
func (l *loader) checkProgram(p *sim.Program) {
	model := l.place("model")
	if p.End <= 0 {
		l.reject("end", "set an end, such as \"1 d\"", "the run ends at %v, not after its start", p.End)
	}
	l.checkWarmUp(p.End)
	l.checkEvents(p, model)
	if p.Space.Kind == sim.NoSpace {
		if p.LongestRange() > 0 {
			l.add(model, "space", faultf("add a space to the scenario, or call SetSpace in the model's setup", "model %s declares a range of %g m but has no space", p.Model.Name, p.LongestRange()))
		}
		return
	}
	if space, err := spatial.New(p.Space); err != nil {
		l.rejectModelSpace(err)
	} else {
		l.checkPlaces(p, space)
	}
}

// checkEvents reports events that no kind handles, and initial events that their entity's kind does
// not handle.
func (t *tree) checkEvents(p *sim.Program, model place) {
	for e, info := range p.Events {
		if !slices.ContainsFunc(p.Kinds, func(k *sim.KindInfo) bool { return handles(k, e) }) {
			t.add(model, "model", faultf(modelBugHelp, "event %s is declared, but no kind handles it", info.Name))
		}
	}
	reported := map[[2]int]bool{}
	for _, i := range p.Initial {
		kind := int(p.EntityKind[i.Entity-1])
		which := [2]int{kind, int(i.Event)}
		if handles(p.Kinds[kind], int(i.Event)) || reported[which] {
			continue
		}
		reported[which] = true
		t.add(model, "model", faultf(modelBugHelp, "entity %d of kind %s has the initial event %s, which its kind does not handle",
			i.Entity, p.Kinds[kind].Name, p.EventName(i.Event)))
	}
}

func handles(k *sim.KindInfo, event int) bool {
	return event < len(k.Handlers) && k.Handlers[event] != nil
}

// checkPlaces checks the range and the position of every entity.
func (l *loader) checkPlaces(p *sim.Program, space *spatial.Space) {
	path, whose := "space", ""
	if l.space.Kind == sim.NoSpace {
		path, whose = "model", fmt.Sprintf("in the space that model %s sets, ", p.Model.Name)
	}
	if err := space.CheckRange(p.LongestRange()); err != nil {
		l.reject(path, "make the space larger or the range smaller", "%s%s", whose, err.Error())
	}
	const shown = 5
	bad := 0
	for i, pos := range p.EntityPos {
		err := space.CheckPosition(pos)
		if err == nil {
			continue
		}
		if bad++; bad <= shown {
			l.reject(path, "", "%sentity %d of kind %s: %s", whose, i+1, p.Kinds[p.EntityKind[i]].Name, err.Error())
		}
	}
	if bad > shown {
		l.reject(path, "", "and %d more entities with invalid positions", bad-shown)
	}
}
