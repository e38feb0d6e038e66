package summary

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/spans"
	"github.com/simnode/simnode/internal/timeshares"
	"github.com/simnode/simnode/internal/titles"
	"github.com/simnode/simnode/record/report"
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
	others, err = s.withUnits(s.unitOf, report.Rounded, report.Rounded)
	for _, path := range s.answers(maxHeadline) {
		first = append(first, s.answer(path, values))
		if titles.Find(s.Titles, path).Title == path {
			delete(others, path)
		}
	}
	return first, others, err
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
		number, _ := value.Float64()
		unit, interval := s.unitOf(path), intervalOf(path, values)
		switch {
		case unit != "":
			fact.Value = withUnit(value, unit, report.Rounded, report.Rounded) + interval
		case titles.IsShare(title.Title) && number >= 0 && number <= 1 && interval == "":
			fact.Value = report.Rounded(100*number) + " %"
		default:
			fact.Value = report.RoundedJSON(value) + interval
		}
	default:
		fact.Value = inline(value)
	}
	return fact
}

// intervalOf returns the text that follows the mean of a sim.Interval, or "" for any other result.
func intervalOf(path string, values map[string]any) string {
	group, isMean := strings.CutSuffix(path, ".mean")
	low, hasLow := values[group+".low"].(json.Number)
	high, hasHigh := values[group+".high"].(json.Number)
	if !isMean || !hasLow || !hasHigh || values[group+".confidence"] == nil {
		return ""
	}
	return fmt.Sprintf(" [%s, %s]", report.RoundedJSON(low), report.RoundedJSON(high))
}
