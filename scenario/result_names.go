package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// This file checks the results and series that a scenario names, as far as the setup knows them.

// ListResults sets a function that returns, after the setup, the paths of all results that a run
// will have, as in sim.ResultsInfo. The names in titles and sweep are then checked before the run.
func (d *Document) ListResults(list func() []string) { d.update(func() { d.listResults = list }) }

// NamedAnswers returns the paths of the results that the scenario ranks under titles or names in its
// sweep. They are not part of Scenario.Hash, so only warnings may depend on them.
func (d *Document) NamedAnswers() []string { return slices.Clone(d.namedAnswers) }

func (l *loader) collectAnswers() {
	paths := titles.Answers(l.scenario.Titles)
	for _, named := range l.sweep.namedOutputs() {
		paths = append(paths, named[1])
	}
	l.namedAnswers = append(paths, l.sweep.OverTime...)
}

// knownResults returns the paths of the results that the last setup has made known. decides reports
// whether that list is complete for a path, so that the path is wrong if it is not listed.
func (l *loader) knownResults(p *sim.Program) (paths []string, decides func(path string) bool) {
	isListed := l.document != nil && l.document.listResults != nil
	if isListed {
		paths = l.document.listResults()
	}
	return slices.Concat(paths, titles.SeriesPaths(p)), func(path string) bool {
		return isListed || strings.HasPrefix(path, titles.SeriesPrefix)
	}
}

// checkTitles warns of the titles and units that will have no effect, and refuses wrong units.
func (l *loader) checkTitles(p *sim.Program) {
	if len(l.scenario.Titles) == 0 {
		return
	}
	paths, decides := l.knownResults(p)
	set := titles.Set{Model: l.scenario.Model.Titles}
	if info := p.ResultsInfo(); info != nil {
		set.Units = info.Units
	}
	for i, e := range l.root.Present(titlesKey).Entries {
		t := l.scenario.Titles[i]
		f := set.Misspelt(t)
		if decides(t.Result) && !titles.IsPattern(t.Result) {
			f = set.Check(t, paths)
		}
		if f != nil {
			l.warn(warning.UnusedInput, e.At, titlesKey+"."+t.Result, f)
		} else if f = set.WrongUnit(t); f != nil {
			l.warn(warning.Refused, e.At, titlesKey+"."+t.Result, f)
		}
	}
}

// addTitlesOfSetup adds to the model's titles those that the setup has derived from the scenario.
// They lose their ranks if the scenario ranks any result itself. A result that repeats another is
// better in the same direction.
func (l *loader) addTitlesOfSetup(p *sim.Program) {
	info := p.ResultsInfo()
	if info == nil || l.hasTitlesOfSetup {
		return
	}
	l.hasTitlesOfSetup = true
	added := slices.Clone(info.Shown.Titles)
	if len(titles.Answers(l.scenario.Titles)) > 0 {
		for i := range added {
			added[i].Rank = 0
		}
	}
	set := titles.Set{Model: slices.Concat(l.scenario.Model.Titles, added), Scenario: l.scenario.Titles}
	for i, t := range added {
		if source, ok := info.Shown.Repeats[t.Result]; ok {
			added[i].Better = set.Better(source)
		}
	}
	l.scenario.Model.Titles = slices.Concat(l.scenario.Model.Titles, added)
}

// namedOutputs returns the outputs that the sweep names, each as a pair: the key of the scenario
// that names the output, and the output's name.
func (s *Sweep) namedOutputs() (named [][2]string) {
	if s.Split != nil { // Its outputs are not the model's.
		return nil
	}
	for i, name := range s.Outputs {
		named = append(named, [2]string{fmt.Sprintf("sweep.outputs[%d]", i), name})
	}
	for _, target := range s.Until {
		named = append(named, [2]string{"sweep.until", target.Output})
	}
	if s.Fit != nil && s.Fit.Output != "" {
		named = append(named, [2]string{"sweep.fit", s.Fit.Output})
	}
	if s.Choose != nil {
		for _, name := range s.Choose.Outputs() {
			named = append(named, [2]string{chooseKey, name})
		}
	}
	return named
}

// namesSeries reports whether the sweep has names that the setup of a Go model can check.
func (s *Sweep) namesSeries() bool {
	isSeries := func(named [2]string) bool { return strings.HasPrefix(named[1], titles.SeriesPrefix) }
	return len(s.OverTime)+len(s.KeepTables) > 0 || slices.ContainsFunc(s.namedOutputs(), isSeries)
}

// checkSweepNames refuses the sweep's names of outputs, series and tables that the program lacks.
// Otherwise the mistake would show only when the first run has ended.
func (l *loader) checkSweepNames(p *sim.Program) {
	paths, decides := l.knownResults(p)
	var series, tables []string
	for _, s := range p.Series {
		series = append(series, s.Name)
		if s.Kind == sim.TableSeries {
			tables = append(tables, s.Name)
		}
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { // A series as a whole is no number.
		name, isSeries := strings.CutPrefix(path, titles.SeriesPrefix)
		return isSeries && slices.Contains(series, name)
	})
	for _, named := range l.sweep.namedOutputs() {
		key, name := named[0], named[1]
		if decides(name) && !titles.Lists(paths, name) {
			l.reject(key, outputHelp(name, paths), "there is no output %s", quote(name))
		}
	}
	l.checkAmong("sweep.over_time", l.sweep.OverTime, "series", series)
	if fit := l.sweep.Fit; fit != nil {
		var observed []string
		for _, o := range fit.Observed {
			observed = append(observed, o.Series)
		}
		l.checkAmong("sweep.fit.series", observed, "series", series)
	}
	l.checkAmong("sweep.keep_tables", l.sweep.KeepTables, "table", tables)
}

// outputHelp suggests an output. For a group such as wait, that is its mean or its total. A
// percentile of a sample is an output only if the results section defines it.
func outputHelp(name string, paths []string) string {
	path := strings.TrimPrefix(name, titles.SeriesPrefix)
	if dot := strings.LastIndex(path, "."); dot >= 0 {
		sample, statistic := path[:dot], path[dot+1:]
		if _, ok := resultpath.Percentile(statistic); ok && slices.Contains(paths, sample+".count") {
			return fmt.Sprintf("add \"%s: %s\" under results, and name the output %[1]q", statistic, path)
		}
	}
	for _, member := range []string{name + ".mean", name + ".total"} {
		if titles.Lists(paths, member) {
			return fmt.Sprintf("did you mean %q?", member)
		}
	}
	shown := make([]string, len(paths))
	for i, path := range paths {
		shown[i] = strings.Replace(path, resultpath.AnyLabel, "LABEL", 1)
	}
	return choiceHelp(name, "outputs", shown)
}

func (l *loader) checkAmong(key string, names []string, noun string, known []string) {
	for i, name := range names {
		if slices.Contains(known, name) {
			continue
		}
		help := "the model has none"
		if len(known) > 0 {
			help = choiceHelp(name, "names", known)
		}
		l.reject(fmt.Sprintf("%s[%d]", key, i), help, "there is no %s %s", noun, quote(name))
	}
}

// checkNames sets up the first point of a Go model's sweep, if that can show a name to be wrong. A
// setup that fails is left to its run.
func (t *Template) checkNames() error {
	if t.first.hasSections || !t.Sweep.namesSeries() {
		return nil
	}
	v, err := t.At(0)
	if err != nil {
		return nil
	}
	p, err := v.Program(t.Seed, false)
	if err != nil {
		return nil
	}
	l := *t.first
	l.root = l.root.Clone()
	l.root.Entries = append(l.root.Entries, t.section)
	l.checkSweepNames(p)
	return l.err()
}
