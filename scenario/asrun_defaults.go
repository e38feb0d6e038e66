package scenario

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// as-run.yaml lists the defaults with which its results were computed, and a repeat takes them in
// place of the model's. They are not written among the parameters, because a model may treat a given
// value differently, and because a scenario cannot give the default of a column.

// listedDefaults holds those defaults, by the paths of parameters and columns.
type listedDefaults map[string]string

// defaultsKey is the key of the list in the section as_run.
const defaultsKey = "defaults"

// commentedDefault matches a default as releases up to 1.4 have listed it. They left out columns and
// empty defaults.
var commentedDefault = regexp.MustCompile(`(?m)^# default: (params\..*)$`)

// readListedDefaults reads the defaults of an as-run.yaml from its section as_run, or else from the
// comments in its text.
func readListedDefaults(section *node, text []byte, r *problemList) listedDefaults {
	var entries []*entry
	switch list := section.Present(defaultsKey); {
	case list == nil:
		for _, comment := range commentedDefault.FindAllSubmatch(text, -1) {
			if n := parseYAML("", comment[1], new(problemList)); n != nil {
				entries = append(entries, n.Entries...)
			}
		}
	case list.Kind == yamltree.Mapping:
		entries = list.Entries
	default:
		r.add(list.At, join(asRunKey, defaultsKey), faultf("restore it, or remove it to use the model's defaults",
			"expected a mapping, not %v", list.Kind))
	}
	listed := listedDefaults{}
	for _, e := range entries {
		listed[e.Key] = listedText(e.Value)
	}
	return listed
}

// listedText returns a default as the tag of a field would give it.
func listedText(n *node) string {
	if n.Kind == yamltree.List || n.Kind == yamltree.Mapping {
		return n.Flow()
	}
	return n.Text
}

// defaultAsListed returns the default of f as readListedDefaults would read it.
func (t *tree) defaultAsListed(f *field) string { return listedText(t.defaultEntry(f).Value) }

// listedIn returns the defaults of the as-run.yaml that a source stems from, or nil.
func listedIn(files source) listedDefaults {
	switch s := withoutKeeping(files).(type) {
	case asRunSource:
		return s.listed
	case packedScenario:
		return s.index.Listed
	case *bundleSource:
		if s.index != nil {
			return s.index.Listed
		}
	}
	return nil
}

// takeListedDefaults gives the listed defaults to the parameters and columns that allow them.
func (l *loader) takeListedDefaults() {
	l.replacedDefaults = map[string]string{}
	for path, f := range l.declaredFields() {
		text, isListed := l.listed[path]
		if !isListed || (f.optional && text == l.defaultAsListed(f)) || f.refuseDefault(path, text) != nil {
			continue
		}
		l.replacedDefaults[path] = f.defaultText
		f.setDefault(text)
	}
}

func (f *field) setDefault(text string) {
	f.defaultText = text
	f.hasDefault = true
	f.optional = true
}

// refuseDefault says why the parameter or column at path cannot have a default, or returns nil.
func (f *field) refuseDefault(path, text string) error {
	changed := *f
	changed.setDefault(text)
	if f.name == paramName(path) {
		return changed.checkDefault()
	}
	table := field{kind: tableField, columns: []*field{&changed}}
	return table.checkDefault()
}

// reviewListedDefaults refuses a repeat that needs a default which the model no longer allows.
func (l *loader) reviewListedDefaults() {
	for path, f := range l.declaredFields() {
		text, isListed := l.listed[path]
		if !isListed || l.isGiven(path) {
			continue
		}
		why := f.refuseDefault(path, text)
		if why == nil {
			continue
		}
		const other = "use the program that computed them, or "
		problem := faultf(other+"remove that default from a copy of this file",
			"the stored results have a default that model %s does not allow any more (%v)", l.scenario.Model.Name, why)
		if f.name == paramName(path) {
			problem.Help = other + "choose a value with "
			problem = problem.Advise(diagnosis.Set(path + "=VALUE"))
		}
		l.add(l.place("model"), path, problem)
	}
}

// writeDefaults lists the default of each column, and of each parameter that was not given.
func (l *loader) writeDefaults(w io.Writer) {
	heading := "  " + defaultsKey + ":  # a repeat uses these for what the scenario and its tables leave out\n"
	for path, f := range l.declaredFields() {
		if f.optional && !l.isGiven(path) {
			fmt.Fprintf(w, "%s    %s: %s\n", heading, yamltree.Quote(path), l.defaultEntry(f).Value.Flow())
			heading = ""
		}
	}
}

// compareListedDefaults compares the defaults of a repeat with those of the stored run.
func (c *comparison) compareListedDefaults() {
	was, now := c.was.loader, c.now.loader
	before := maps.Collect(was.declaredFields())
	for path, f := range now.declaredFields() {
		if _, isListed := now.listed[path]; !isListed || was.isGiven(path) || now.isGiven(path) {
			continue
		}
		if old := before[path]; old != nil && was.defaultAsListed(old) != now.defaultAsListed(f) {
			c.addf("%s was %s and is now %s", path, quote(old.defaultText), quote(f.defaultText))
		}
	}
}

// CompareDefaults compares the defaults that the as-run.yaml at path lists with those of the model.
// kept describes the defaults that a repeat takes from the file although the model's have changed,
// and unmatched those that only one of the two has. It is for simnode itself.
func CompareDefaults(path string, o Options) (kept, unmatched []string) {
	file, err := find(path, o)
	if err != nil {
		return nil, nil // Loading reports the error.
	}
	a := AsRun{path: file.path, text: file.text, options: o, listed: listedIn(file.files)}
	l, err := a.overridden()
	if err != nil || a.listed == nil {
		return nil, nil
	}
	declared := maps.Collect(l.declaredFields())
	for path, f := range l.declaredFields() {
		_, isListed := l.listed[path]
		switch replaced, isKept := l.replacedDefaults[path]; {
		case l.isGiven(path):
		case isKept:
			kept = append(kept, fmt.Sprintf("%s is %s, not %s", path,
				f.shownDefault(f.defaultText), f.shownDefault(replaced)))
		case !isListed && f.defaultText != "" && f.name == paramName(path):
			unmatched = append(unmatched, fmt.Sprintf("%s has no stored default, and is %s", path, f.shownDefault(f.defaultText)))
		}
	}
	for _, path := range slices.Sorted(maps.Keys(l.listed)) {
		if declared[path] == nil {
			unmatched = append(unmatched, "the model has lost "+shorten(path))
		}
	}
	return kept, unmatched
}

// shownDefault returns a default of f for a message, in which a text must stand out.
func (f *field) shownDefault(text string) string {
	if f.kind == textField && text != "" {
		return quote(text)
	}
	return cmp.Or(shorten(text), "empty")
}
