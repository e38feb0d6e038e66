package summary

import (
	"encoding/json"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/spans"
	"github.com/simnode/simnode/record/report"
)

// maxHeadline is the number of results that the report chooses for its first screen.
const maxHeadline = 20

// headline returns the rounded results for the first screen of the report, and the others. If the
// scenario defines no results, the first screen has the single values and the means of series.
func (s *Summary) headline() (first []report.Fact, others map[string]any, err error) {
	others, err = s.withUnits(report.Rounded, report.Rounded)
	for _, name := range s.OwnResults {
		first = append(first, s.headlineFact(name, others[name]))
		delete(others, name)
	}
	if len(first) > 0 {
		return first, others, err
	}
	for _, name := range numeral.SortedKeys(others) {
		if len(first) == maxHeadline {
			break
		}
		switch value := others[name].(type) {
		case []any:
		case map[string]any:
			if mean, has := value["mean"]; has {
				first = append(first, s.headlineFact(name+".mean", mean))
			}
		default:
			first = append(first, s.headlineFact(name, value))
			delete(others, name)
		}
	}
	return first, others, err
}

func (s *Summary) headlineFact(name string, value any) report.Fact {
	fact := report.Fact{Name: spans.Label(report.Label(name), s.Spans[name]), Value: inline(value)}
	switch value := value.(type) {
	case nil:
		fact.Value = "–"
	case json.Number:
		fact.Value = report.RoundedJSON(value)
	}
	return fact
}
