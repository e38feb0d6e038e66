package summary

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"text/tabwriter"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/spans"
	"github.com/simnode/simnode/internal/results/titles"
)

// Short is the format for a person at a terminal: the answers under their titles, and little else.
// Unlike the lines of the format "text", its lines may change from release to release.
const Short = "short"

const (
	shortAnswers  = 12
	shortWarnings = 5
	// worthSaving is the wall time in seconds from which a remark on speed is worth reading.
	worthSaving = 10
)

// shortText returns the summary in the format Short.
func (s *Summary) shortText() ([]byte, error) {
	values, err := s.values()
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	s.printNotices(&b)
	fmt.Fprintf(&b, "%s: model %s, seed %d", oneLine(s.Scenario), oneLine(s.Model), s.Seed)
	if spans.LastAmong(s.Spans) != "" {
		b.WriteString(", results of the last iteration")
	}
	b.WriteString("\n")
	if s.Stretch != nil {
		fmt.Fprintf(&b, "Detail was %s.\n", s.Stretch.Headline())
	}
	b.WriteString("\n")
	answers := s.answers(shortAnswers)
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, path := range answers {
		f := s.answer(path, values)
		fmt.Fprintf(table, "  %s:\t%s\n", OneLine(f.Name), OneLine(f.Value))
	}
	if why := s.whyEmpty(answers, values); why != "" {
		fmt.Fprintf(table, "  %s\n", OneLine(why))
	}
	if more := len(values) - len(answers); more > 0 {
		fmt.Fprintf(table, "  (%s; see --full)\n", counted(uint64(more), "more result"))
	}
	if len(values) > 0 {
		fmt.Fprintln(table)
	}
	_ = table.Flush() // a buffer takes everything
	s.printMachines(&b)
	s.printWarnings(&b, shortWarnings)
	printFacts(&b, s.shortFacts())
	s.printMeasurements(&b)
	return b.Bytes(), nil
}

// whyEmpty returns the sentence of the first answer if all answers are zero or have no value, as in
// a scenario that waits for inputs.
func (s *Summary) whyEmpty(answers []string, values map[string]any) string {
	hasValue := func(path string) bool { return values[path] != nil && values[path] != json.Number("0") }
	if len(answers) == 0 || slices.ContainsFunc(answers, hasValue) {
		return ""
	}
	return titles.Find(s.Titles, answers[0]).Doc
}

// shortFacts chooses among the facts, and adds where to read on.
func (s *Summary) shortFacts() []report.Fact {
	kept := append(s.usefulRemarks(),
		"end", "warm-up", "agents", "events", "digest", "wall", "pace", "lateness", "balance", "parquet", "paging", "nodes", "rollback",
		"archive", singleDrawFact)
	facts := slices.DeleteFunc(s.facts(), func(f report.Fact) bool { return !slices.Contains(kept, f.Name) })
	if i := slices.IndexFunc(s.Outputs, func(path string) bool { return filepath.Base(path) == Page }); i >= 0 {
		return append(facts, report.Fact{Name: "report", Value: s.Outputs[i]})
	}
	if n := len(s.Outputs); n > 0 {
		return append(facts, report.Fact{Name: "outputs", Value: filepath.Dir(s.Outputs[n-1])})
	}
	return facts
}

// usefulRemarks names the facts about speed on which a user could act to save real time.
func (s *Summary) usefulRemarks() (names []string) {
	l := s.Limit
	if l == nil || l.WaitingFor == "pace" || l.WaitingFor == "participants" {
		return nil
	}
	costly := func(share float64) bool { return share*s.Wall >= worthSaving }
	if l.By != "handlers" && costly(1-l.Handlers) {
		names = append(names, "limited by")
		if l.By == "waiting" || l.By == "ghosts" {
			names = append(names, "regions", "workers", "layout")
		}
	}
	const gainOfWorker = 0.5 // that of a second one, at best
	if l.FewRegions != nil && costly(gainOfWorker) {
		names = append(names, "limited by", "layout")
	}
	if l.Sync != nil && l.Sync.WouldPay && costly(gainOfWorker) {
		names = append(names, "sync")
	}
	if costly(l.Ghosts) {
		names = append(names, "copies")
	}
	return names
}

// Number is an answer with its value, which is NaN if it has none. It is for simnode itself.
type Number struct {
	Path  string
	Value float64
}

// Numbers returns those answers of the format Short that are numbers, or have no value.
func (s *Summary) Numbers() (list []Number, _ error) {
	values, err := s.values()
	if err != nil {
		return nil, err
	}
	for _, path := range s.answers(shortAnswers) {
		switch value := values[path].(type) {
		case nil:
			list = append(list, Number{path, math.NaN()})
		case json.Number:
			x, _ := value.Float64() // it was written from a float or an integer
			list = append(list, Number{path, x})
		}
	}
	return list, nil
}
