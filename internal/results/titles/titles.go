// Package titles applies the titles of a model and of a scenario to the results that a run or a
// sweep has produced.
package titles

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// mostListed keeps a summary small if a model has a result for each entity.
const mostListed = 500

// anyKey is the step of a pattern that stands for any one key.
const anyKey = "*"

// SeriesPrefix begins the path of a series, or of one of its statistics.
const SeriesPrefix = "series."

// Set is all that decides how results are shown.
type Set struct {
	// Model and Scenario are the titles as they were declared. Each field of a scenario's title
	// overrides the model's.
	Model, Scenario []sim.ResultTitle
	// Asked names the results that precede all others, such as the outputs that a sweep names.
	Asked []string
	// Own and Units are those of sim.ResultsInfo. No title overrides such a unit.
	Own   []string
	Units map[string]string
}

// Apply returns a title for each of the paths that has one. The answers come first, with ranks
// from 1: those asked for, those that the scenario ranks, its own results, and those that the model
// ranks. An answer may have an empty Title. The list is nil if no title applies.
func (s Set) Apply(paths []string) (list []sim.ResultTitle) {
	if !slices.ContainsFunc(paths, s.covers) {
		return nil
	}
	unlisted := make(map[string]bool, len(paths))
	for _, path := range paths {
		unlisted[path] = true
	}
	answers := slices.Concat(s.Asked, ranked(s.Scenario, paths), s.Own, ranked(s.Model, paths))
	for i, path := range slices.Concat(answers, paths) {
		isAnswer := i < len(answers)
		if len(list) == mostListed || !unlisted[path] || (!isAnswer && !s.covers(path)) {
			continue
		}
		delete(unlisted, path)
		t := s.of(path)
		if isAnswer {
			t.Rank = len(list) + 1
		}
		list = append(list, t)
	}
	return list
}

func (s Set) covers(path string) bool {
	applies := func(t sim.ResultTitle) bool { return within(t.Result, path) }
	return slices.ContainsFunc(s.Scenario, applies) || slices.ContainsFunc(s.Model, applies)
}

// of returns the title of a single value, without a rank.
func (s Set) of(path string) sim.ResultTitle {
	title := sim.ResultTitle{Result: path}
	if key, found := resultpath.Find(s.Units, path); found {
		title.Unit = s.Units[key]
	}
	for _, t := range slices.Concat(closestFirst(s.Scenario, path), closestFirst(s.Model, path)) {
		keys, rest, _ := match(t.Result, path)
		if title.Title == "" && t.Title != "" {
			title.Title = memberTitle(t.Title, keys, rest)
		}
		if sharesUnit(rest) {
			title.Unit = cmp.Or(title.Unit, t.Unit)
		}
		if title.Better == "" && sharesBetter(rest) {
			title.Better = t.Better
		}
		title.Doc = cmp.Or(title.Doc, t.Doc)
	}
	if title.Better == sim.NeitherIsBetter {
		title.Better = ""
	}
	return title
}

// Better says which values of a result are better, or is empty.
func (s Set) Better(path string) sim.Better { return s.of(path).Better }

// OfSeries returns the title of one of a program's series, or "" if it has none.
func (s Set) OfSeries(p *sim.Program, name string) string {
	title := s.of(SeriesPrefix + name).Title
	if title == "" && p.ResultsInfo() != nil { // Its results are named after its series.
		return s.of(name).Title
	}
	return title
}

// OfAllSeries maps the name of each series to what plots call it. No two are called the same. It also
// has the groups of series that are plotted together, such as the states of a part, with "" for a
// group that has no title.
func (s Set) OfAllSeries(p *sim.Program) map[string]string {
	titled := map[string]string{}
	uses := map[string]int{}
	for _, series := range p.Series {
		title := cmp.Or(s.OfSeries(p, series.Name), series.Name)
		titled[series.Name] = title
		uses[title]++
	}
	for name, title := range titled {
		if uses[title] > 1 && title != name {
			titled[name] = title + " (" + name + ")"
		}
	}
	for _, plot := range p.Plots {
		if titled[plot.Title] == "" {
			titled[plot.Title] = s.Declared(SeriesPrefix + plot.Title)
		}
	}
	return titled
}

// Declared returns the title that was written for exactly this result or group, or "".
func (s Set) Declared(path string) string {
	for _, t := range slices.Concat(closestFirst(s.Scenario, path), closestFirst(s.Model, path)) {
		if _, rest, _ := match(t.Result, path); rest == "" && t.Title != "" {
			return t.Title
		}
	}
	return ""
}

// Check says why a title of the scenario, or its unit, has no effect on a run with these results.
// It returns nil if it has one.
func (s Set) Check(t sim.ResultTitle, paths []string) *flaw.Flaw {
	// A label need not occur in every run, and neither need a result that the model titles.
	series, _, _ := strings.Cut(t.Result, "."+resultpath.ByLabel+".")
	exists := slices.ContainsFunc(paths, func(path string) bool { return within(series, path) })
	mayExist := slices.ContainsFunc(s.Model, func(m sim.ResultTitle) bool { return m.Result == series })
	if !exists && !mayExist {
		help := "use a path such as wait.mean; a run with --full lists the results"
		if near := spelling.Nearest(t.Result, withGroups(paths[:min(len(paths), mostListed)])); near != "" {
			help = fmt.Sprintf("did you mean %q?", near)
		}
		return flaw.New(help, "the run has no result %q", t.Result)
	}
	if t.Unit == "" {
		return nil
	}
	for _, path := range append(members(t.Result, paths), t.Result) {
		if key, found := resultpath.Find(s.Units, path); found && t.Unit != s.Units[key] {
			return flaw.New(`remove it, or convert the value by ending a result's formula with "in UNIT"`,
				"the unit %q is ignored, because %s is in %s", t.Unit, path, s.Units[key])
		}
	}
	return nil
}

// withGroups returns the paths, followed by the groups that they are in.
func withGroups(paths []string) []string {
	all := slices.Clone(paths)
	for _, path := range paths {
		for i := strings.LastIndex(path, "."); i > 0; i = strings.LastIndex(path[:i], ".") {
			if !slices.Contains(all[len(paths):], path[:i]) {
				all = append(all, path[:i])
			}
		}
	}
	return all
}

// Find returns the entry for a path in a list from Apply. Its Title is the path if it has no other.
func Find(list []sim.ResultTitle, path string) sim.ResultTitle {
	found := sim.ResultTitle{Result: path}
	if i := slices.IndexFunc(list, func(t sim.ResultTitle) bool { return t.Result == path }); i >= 0 {
		found = list[i]
	}
	found.Title = cmp.Or(found.Title, path)
	return found
}

// Answers returns the paths of the answers in a list from Apply.
func Answers(list []sim.ResultTitle) (paths []string) {
	for _, t := range list {
		if t.Rank > 0 {
			paths = append(paths, t.Result)
		}
	}
	return paths
}

// ranked returns the paths to which some titles give a rank, in the order of the ranks.
func ranked(declared []sim.ResultTitle, paths []string) (answers []string) {
	byRank := func(a, b sim.ResultTitle) int { return cmp.Compare(a.Rank, b.Rank) }
	for _, t := range slices.SortedStableFunc(slices.Values(declared), byRank) {
		if t.Rank > 0 {
			answers = append(answers, members(t.Result, paths)...)
		}
	}
	return answers
}

// members returns the paths that stand for a pattern: its mean if it has one, and otherwise all.
func members(pattern string, paths []string) []string {
	var all, means []string
	for _, path := range paths {
		switch _, rest, ok := match(pattern, path); {
		case rest == "mean":
			means = append(means, path)
		case ok:
			all = append(all, path)
		}
	}
	if len(means) > 0 {
		return means
	}
	return all
}

// closestFirst returns the titles that apply to a path. Those with more named steps come first.
func closestFirst(declared []sim.ResultTitle, path string) (found []sim.ResultTitle) {
	for _, t := range declared {
		if within(t.Result, path) {
			found = append(found, t)
		}
	}
	named := func(t sim.ResultTitle) int { return strings.Count(t.Result, ".") - strings.Count(t.Result, anyKey) }
	slices.SortStableFunc(found, func(a, b sim.ResultTitle) int { return named(b) - named(a) })
	return found
}

// FromName returns the title of a result that has only a name, such as "Share identified" for
// share_identified. A first word with capitals of its own, such as pH, keeps them.
func FromName(name string) string {
	words := strings.FieldsFunc(name, func(r rune) bool { return r == '_' })
	if len(words) == 0 {
		return name
	}
	if words[0] == strings.ToLower(words[0]) {
		first := []rune(words[0])
		first[0] = unicode.ToUpper(first[0])
		words[0] = string(first)
	}
	return strings.Join(words, " ")
}

func within(pattern, path string) bool {
	if pattern != "" && path != "" && pattern[0] != path[0] && pattern[0] != anyKey[0] {
		return false // the usual case among hundreds of titles
	}
	_, _, ok := match(pattern, path)
	return ok
}

// match reports whether a pattern names a path or a group that contains it. It returns the keys for
// which anyKey stands, and the rest of the path within the group.
func match(pattern, path string) (keys []string, rest string, ok bool) {
	rest = path
	for step := range strings.SplitSeq(pattern, ".") {
		var key string
		key, rest, _ = strings.Cut(rest, ".")
		if step == anyKey && key != "" && key != resultpath.ByLabel {
			keys = append(keys, key)
		} else if step != key || key == "" {
			return nil, "", false
		}
	}
	return keys, rest, true
}

// memberTitle extends a title by what match has returned, as in "Wait (desk), red, mean".
func memberTitle(title string, keys []string, rest string) string {
	if len(keys) > 0 {
		title += " (" + strings.Join(keys, ".") + ")"
	}
	if rest != "" {
		title += ", " + strings.ReplaceAll(strings.TrimPrefix(rest, resultpath.ByLabel+"."), ".", ", ")
	}
	return title
}

// sharesUnit reports whether a member has the unit of its group. Some statistics of series and of
// intervals have another.
func sharesUnit(member string) bool {
	last := member[strings.LastIndex(member, ".")+1:]
	return !slices.Contains([]string{"count", "sum", "variance", "confidence", "warmup_s"}, last)
}

// sharesBetter reports whether a member is better in the same direction as its group. The size and
// the spread of a sample are not: a short wait is good, but few waits need not be.
func sharesBetter(member string) bool {
	last := member[strings.LastIndex(member, ".")+1:]
	return !slices.Contains([]string{"count", "variance", "sd", "confidence", "warmup_s"}, last)
}
