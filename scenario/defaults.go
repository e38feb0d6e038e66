package scenario

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// defaults is what the program added to a scenario when it was packed. It is stored in the bundle,
// so that a run keeps these values wherever it is set up again, and however its model is edited.
type defaults struct {
	Model   string `json:"model"`
	Version int    `json:"version"`
	// Fields holds the parameters of a Go model and the columns of its tables, by path.
	Fields map[string]declaration `json:"fields,omitempty"`
	// Setup is nil if the setup has not run.
	Setup *setupDefaults `json:"setup,omitempty"`
	// OwnFiles lists the files of a built-in scenario that its user has replaced.
	OwnFiles []string `json:"own_files,omitempty"`
	// WallClock is set unless a release up to 1.4 has started the run; see isFromBeforeWallClock.
	WallClock bool `json:"wall_clock,omitempty"`
	// SharedSeeds is set if the alternatives of a sweep share their seeds by default; see
	// hasEarlierSeeds.
	SharedSeeds bool `json:"shared_seeds,omitempty"`
}

// declaration describes a parameter or a column.
type declaration struct {
	// Type is the result of field.typeText.
	Type string `json:"type"`
	// Default is nil if a value must be given.
	Default *string `json:"default,omitempty"`
}

// setupDefaults is what the model's setup has chosen.
type setupDefaults struct {
	// Values is the result of loader.valuesHash: with other overrides, the setup may choose
	// differently. If it is empty, the choices hold for all overrides.
	Values string `json:"values"`
	// End is 0 if the scenario gives an end.
	End sim.Time `json:"end,omitempty"`
	// Overruns is set if the run may last beyond End.
	Overruns bool `json:"overruns,omitempty"`
	// Space is zero if the scenario gives a space.
	Space sim.Space `json:"space,omitzero"`
	// Versions lists the short texts that were given to Document.DependsOn.
	Versions []string `json:"versions,omitempty"`
}

// defaultsState is what a loader knows about the defaults of a stored run.
type defaultsState struct {
	// stored is nil for a new run, and for a run of a release that stored no defaults.
	stored *defaults
	// listed is nil unless the scenario is an as-run.yaml. Its defaults go before those of stored.
	listed listedDefaults
	// replacedDefaults holds the model's own default for each path that takes another from listed.
	replacedDefaults map[string]string
	// newDefaults holds the model's own default for each path that keeps a stored one.
	newDefaults map[string]string
	// chosen is nil until the setup has succeeded.
	chosen *setupDefaults
	// keptEnd, unless 0, takes the place of an end that the scenario does not give.
	keptEnd sim.Time
	// keptSpace does the same for the space.
	keptSpace sim.Space
	// earlierSeeds is the result of hasEarlierSeeds.
	earlierSeeds bool
	// seedsAreOpen is the result of leavesSeedsOpen, with all overrides.
	seedsAreOpen bool
}

const (
	// maxVersionText is the length in bytes up to which a text given to Document.DependsOn counts
	// as the name of a version. A longer text is the content of a file.
	maxVersionText = 80
	startOverHelp  = warning.StartOver + ", or with a new job or archive"
)

// rejectStored refuses a stored run. help says how to continue it, short of starting over.
func (l *loader) rejectStored(path, help, format string, args ...any) {
	l.add(l.place(path), path, faultf(help+", or ", format, args...).Advise(diagnosis.NewRun.As(startOverHelp)))
}

// declaredFields yields the parameters of a Go model and the columns of its tables, with their paths.
func (l *loader) declaredFields() iter.Seq2[string, *field] {
	return func(yield func(string, *field) bool) {
		if l.hasSections {
			return // The scenario declares its params itself.
		}
		for _, f := range l.fields {
			path := "params." + f.name
			if !yield(path, f) {
				return
			}
			for _, column := range f.columns {
				if !yield(path+"."+column.name, column) {
					return
				}
			}
		}
	}
}

// noteDefaults tells a source that is being packed which defaults the scenario was loaded with.
func (l *loader) noteDefaults() {
	packing, ok := l.files.(*keepingSource)
	if !ok {
		return
	}
	model := l.scenario.Model
	d := &defaults{Model: model.Name, Version: model.Version, Fields: map[string]declaration{}}
	for path, f := range l.declaredFields() {
		declared := declaration{Type: f.typeText()}
		if f.optional {
			declared.Default = &f.defaultText
		}
		d.Fields[path] = declared
	}
	d.Setup = l.chosen
	d.WallClock = !l.isFromBeforeWallClock()
	d.SharedSeeds = !l.earlierSeeds
	d.OwnFiles = ownFiles(l.file, l.data, packing.kept)
	// Another release may have packed the scenario, with its own built-in files.
	if packed, ok := packing.source.(packedScenario); ok {
		d.OwnFiles = slices.DeleteFunc(d.OwnFiles, func(name string) bool { return !packed.isOwn(name) })
	}
	packing.defaults = d
}

// storedDefaults returns the defaults of the run that a source continues, or nil.
func storedDefaults(s source) *defaults {
	if packing, ok := s.(*keepingSource); ok && packing.origin != nil {
		return packing.origin.Defaults
	}
	if bundle, ok := s.(*bundleSource); ok && bundle.index != nil {
		return bundle.index.Defaults
	}
	return nil
}

// keepDefaults gives the parameters and columns the defaults with which the run started.
func (l *loader) keepDefaults() {
	model := l.scenario.Model
	if l.stored == nil || l.stored.Model != model.Name || l.stored.Version != model.Version {
		l.stored = nil // Whoever continues the run refuses another model or version.
		return
	}
	l.newDefaults = map[string]string{}
	for path, f := range l.declaredFields() {
		was := l.stored.Fields[path].Default
		_, isListed := l.listed[path]
		if was == nil || isListed || (f.optional && *was == f.defaultText) {
			continue
		}
		l.newDefaults[path] = f.defaultText
		f.setDefault(*was)
	}
}

// reviewFields refuses a stored run that depends on a parameter or column which has been removed
// or retyped, and warns of the defaults that the run keeps.
func (l *loader) reviewFields() {
	if l.stored == nil || l.hasSections {
		return
	}
	const help = "declare it as before"
	model := l.scenario.Model.Name
	declared := maps.Collect(l.declaredFields())
	for _, path := range slices.Sorted(maps.Keys(l.stored.Fields)) {
		was := l.stored.Fields[path]
		f := declared[path]
		given := l.isGiven(path)
		newDefault, kept := l.newDefaults[path]
		switch {
		case f == nil && given:
			l.rejectStored(path, help, "the run started with this parameter, but model %s does not have "+
				"it any more", model)
		case f == nil:
		case (given || kept) && !f.canReplace(was):
			l.rejectStored(path, help, "the run started with the type %q, but model %s now declares %q",
				was.Type, model, f.typeText())
		case given || !kept:
		case f.defaultText != "" && f.name == paramName(path) && f.checkDefault() != nil:
			l.rejectStored(path, help, "the run started with the default %s, which model %s does not "+
				"allow any more", quote(f.defaultText), model)
		default:
			l.warnOfKept(path, quote(f.defaultText), quote(newDefault))
		}
	}
}

// changedParameters returns the value of Template.ChangedParameters.
func (l *loader) changedParameters() (changes []string) {
	if l.stored == nil {
		return nil
	}
	lost := maps.Clone(l.stored.Fields)
	for path, f := range l.declaredFields() {
		switch was, isKnown := lost[path]; {
		case !isKnown:
			changes = append(changes, "the model has gained "+path)
		case !f.canReplace(was):
			changes = append(changes, path+" has another type")
		}
		delete(lost, path)
	}
	for _, path := range slices.Sorted(maps.Keys(lost)) {
		changes = append(changes, "the model has lost "+shorten(path))
	}
	return changes
}

// reviewNewParams refuses a stored run if the model has gained a parameter that gets no value.
func (l *loader) reviewNewParams() {
	bundle, isRun := l.files.(*bundleSource)
	if !isRun || l.stored == nil || l.hasSections {
		return
	}
	for _, f := range l.fields {
		path := "params." + f.name
		_, known := l.stored.Fields[path]
		_, packed := bundle.files[f.defaultText]
		namesFile := f.defaultText != "" && (f.kind == fileField || f.kind == tableField)
		switch {
		case known || l.isGiven(path):
		case !f.hasDefault:
			l.rejectStored(path, "give it a default",
				"the run started before the model had this parameter")
		case namesFile && !packed:
			l.rejectStored(path, "make the default empty", "the run started before the "+
				"model had this parameter, and has no copy of its default %s", quote(f.defaultText))
		}
	}
}

func paramName(path string) string { return strings.TrimPrefix(path, "params.") }

// isGiven reports whether the scenario sets or varies the parameter at path.
func (t *tree) isGiven(path string) bool {
	return t.givenParam(paramName(path)) != nil ||
		t.root.Present("sweep").Present("vary").Get(path) != nil
}

// canReplace reports whether the values of an earlier declaration keep their meaning in f.
func (f *field) canReplace(was declaration) bool {
	now := f.typeText()
	return now == was.Type || now == strings.Replace(was.Type, "whole number", "number", 1)
}

func (l *loader) warnOfKept(path string, was, now any) {
	l.warn(warning.EarlierRules, l.place("model"), path, faultf("for the new default, "+startOverHelp,
		"the default is now %v, but the run keeps %v, with which it started", now, was))
}

// writeKeptDefaults adds the parameters whose earlier defaults a run keeps to the tree, for a
// comparison with a command that gives them.
func (l *loader) writeKeptDefaults() {
	for _, f := range l.fields {
		path := "params." + f.name
		if _, kept := l.newDefaults[path]; !kept || l.isGiven(path) {
			continue
		}
		at := place{File: setFlag}
		value := l.defaultEntry(f).Value
		value.MoveTo(at)
		if problem := l.set(at, path, value); problem != nil {
			l.add(at, path, problem)
		}
	}
}

// valuesHash covers the text of all values from which a setup may derive an end or a space.
func (l *loader) valuesHash() string {
	values := node{Kind: yamltree.Mapping, Entries: slices.Clone(l.root.Entries)}
	values.Remove(append(presentationKeys(), "end", "seed")...)
	h := newHasher()
	h.number(l.scenario.Seed)
	h.node(&values)
	return h.short()
}

// choicesOf returns what the setup of a program has chosen.
func (l *loader) choicesOf(p *sim.Program) *setupDefaults {
	chosen := &setupDefaults{Values: l.valuesHash()}
	if l.end == sim.Never {
		chosen.End = p.Horizon(0)
		chosen.Overruns = chosen.End < p.End
	}
	if l.space.Kind == sim.NoSpace {
		chosen.Space = p.Space
	}
	if l.document == nil {
		return chosen
	}
	for _, name := range slices.Sorted(maps.Keys(l.document.inputs)) {
		if text, ok := strings.CutPrefix(name, "\x00"); ok && len(text) <= maxVersionText {
			chosen.Versions = append(chosen.Versions, strings.ToValidUTF8(text, "?"))
		}
	}
	return chosen
}

// storedChoices returns what the setup chose when the run started, or nil if that does not apply.
func (l *loader) storedChoices() *setupDefaults {
	if _, isRun := l.files.(*bundleSource); !isRun || l.stored == nil || l.stored.Setup == nil {
		return nil
	}
	if was := l.stored.Setup; was.Values == "" || was.Values == l.chosen.Values {
		return was
	}
	return nil
}

// reviewVersions refuses a stored run whose parts have other versions in this program.
func (l *loader) reviewVersions() {
	was := l.storedChoices()
	if was == nil {
		return
	}
	if gone := joinMissing(was.Versions, l.chosen.Versions); gone != "" {
		l.rejectStored("model", "use the program that started the run",
			"the run started with version %s, but this program has %s",
			gone, cmp.Or(joinMissing(l.chosen.Versions, was.Versions), "none"))
	}
}

// joinMissing lists the texts that others lacks.
func joinMissing(texts, others []string) string {
	var missing []string
	for _, text := range texts {
		if !slices.Contains(others, text) {
			missing = append(missing, quote(text))
		}
	}
	return strings.Join(missing, ", ")
}

// withStoredChoices returns a new loader that has the end and the space with which the run started,
// or nil if the setup has chosen the same again.
func (l *loader) withStoredChoices() *loader {
	was := l.storedChoices()
	if was == nil {
		return nil
	}
	now := l.chosen
	before := len(l.warnings)
	again := newLoader(l.files, l.file, l.options)
	switch {
	case was.End == 0 || now.End == 0 || was.End == now.End:
	case was.Overruns && compat.Changes(compat.Equilibrium, l.scenario.Program):
		// The run is computed again, and its iterations need the later end.
	case was.Overruns || was.End == sim.Never: // No scenario can give such an end.
		l.warn(warning.EarlierRules,
			l.place("model"), "end", faultf("resume with --end to choose the end",
				"the default was %v when the run started, and is now %v", was.End, now.End))
	default:
		again.keptEnd = was.End
		l.warnOfKept("end", was.End, now.End)
	}
	if was.Space.Kind != sim.NoSpace && l.space.Kind == sim.NoSpace && was.Space != now.Space {
		again.keptSpace = was.Space
		l.warnOfKept("space", fmt.Sprintf("%+v", was.Space), fmt.Sprintf("%+v", now.Space))
	}
	again.warnings = l.warnings[before:]
	if len(again.warnings) == 0 {
		return nil
	}
	return again
}
