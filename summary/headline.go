package summary

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/internal/results/titles"
)

// maxHeadline is the number of answers on the first screen of the report.
const maxHeadline = 6

// maxTitle is the number of characters up to which the title of an answer is shown whole.
const maxTitle = 500

// headline returns the answers for the first screen of the report, and the other results. An answer
// with a title stays among the others, where its path can be looked up.
func (s *Summary) headline() (first []report.Fact, others map[string]any, err error) {
	values, err := s.values()
	if err != nil {
		return nil, nil, err
	}
	unitOf := func(path string) string { return wording.Unit(s.unitOf(path)) }
	others, err = s.withUnits(unitOf, report.Rounded, report.Rounded)
	if line := timeshares.Read(others[timeshares.Result]); line != nil {
		others[timeshares.Result] = line.Percentages()
	}
	answers := s.answers(maxHeadline)
	for _, path := range answers {
		first = append(first, s.answer(path, values))
		if titles.Find(s.Titles, path).Title == path {
			delete(others, path)
		}
	}
	return append(first, s.otherOwnResults(answers)...), others, err
}

// otherOwnResults points to the scenario's own results that are not among the answers, if any.
func (s *Summary) otherOwnResults(answers []string) []report.Fact {
	var names []string
	for _, path := range s.OwnResults {
		if !slices.Contains(answers, path) {
			names = append(names, titles.Find(s.Titles, path).Title)
		}
	}
	if names == nil {
		return nil
	}
	return []report.Fact{{
		Name: "More results", Value: fmt.Sprint(len(names), " more"),
		Doc: "Under “Tables” below: " + wording.Some(names) + ".",
	}}
}

// answers returns the paths of the first results to show. Without ranks or results of the
// scenario's own, these are single values and the means of series.
func (s *Summary) answers(most int) []string {
	paths := titles.Answers(s.Titles)
	if len(paths) == 0 {
		paths = s.OwnResults
	}
	if len(paths) == 0 {
		tree, _ := s.tree()                                  // the callers have decoded the results before
		if timeshares.Read(tree[timeshares.Result]) != nil { // they are shown as a table or as bars
			delete(tree, timeshares.Result)
		}
		paths = plainResults("", tree)
	}
	return paths[:min(len(paths), most)]
}

// plainResults lists the single values and means in a group, followed by those of inner groups.
func plainResults(prefix string, group map[string]any) (paths []string) {
	var inner []string
	for _, key := range numeral.SortedKeys(group) {
		switch value := group[key].(type) {
		case []any:
		case map[string]any:
			if _, has := value["mean"]; has {
				paths = append(paths, prefix+key+".mean")
			} else {
				inner = append(inner, plainResults(prefix+key+".", value)...)
			}
		default:
			paths = append(paths, prefix+key)
		}
	}
	return append(paths, inner...)
}

// unitOf returns the unit that a result has by itself or from its title.
func (s *Summary) unitOf(path string) string {
	return cmp.Or(s.Units[path], titles.Find(s.Titles, path).Unit)
}

// answer shows one of the values, rounded and under its title.
func (s *Summary) answer(path string, values map[string]any) report.Fact {
	title := titles.Find(s.Titles, path)
	name := report.Shorten(title.Title, maxTitle)
	span := spans.Unless(s.Spans[path], spans.LastAmong(s.Spans))
	fact := report.Fact{Name: spans.Label(name, span), Doc: title.Doc}
	switch value := values[path].(type) {
	case nil:
		fact.Value = "–"
	case bool:
		fact.Value = map[bool]string{true: "yes", false: "no"}[value]
	case json.Number:
		shown := s.shownUnit(path, values)
		format := report.RoundedJSON
		switch unit := s.unitOf(path); {
		case shown.Unit == "":
			fact.Value = format(value)
		case unit == "s" || shown.Factor == 1: // A long time keeps its seconds beside the longer unit.
			fact.Value = withUnit(value, wording.Unit(unit), report.Rounded, report.Rounded)
		default:
			format = func(n json.Number) string {
				x, _ := n.Float64()
				return report.Rounded(fp.Unfused(x * shown.Factor))
			}
			fact.Value = format(value) + " " + shown.Unit
		}
		fact.Value += intervalOf(path, values, format)
	default:
		fact.Value = inline(value)
	}
	return fact
}

// intervalOf returns the text that follows the mean of a sim.Interval, or "" for any other result.
func intervalOf(path string, values map[string]any, format func(json.Number) string) string {
	group, isMean := strings.CutSuffix(path, ".mean")
	low, hasLow := values[group+".low"].(json.Number)
	high, hasHigh := values[group+".high"].(json.Number)
	if !isMean || !hasLow || !hasHigh || values[group+".confidence"] == nil {
		return ""
	}
	return fmt.Sprintf(" [%s, %s]", format(low), format(high))
}
