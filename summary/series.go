package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/titles"
)

// seriesTitles is the result of titles.Set.OfAllSeries.
type seriesTitles map[string]string

func (r Run) seriesTitles() seriesTitles {
	set := titles.Set{Model: r.Scenario.Model.Titles, Scenario: r.Scenario.Titles}
	return set.OfAllSeries(r.Scenario.Program)
}

// all returns the titles of some series.
func (t seriesTitles) all(names []string) (list []string) {
	for _, name := range names {
		list = append(list, cmp.Or(t[name], name))
	}
	return list
}

// apply calls the series of a report by their titles. Unless a title is made from the series' name,
// its caption then starts with that name, under which it stands in the output files.
func (t seriesTitles) apply(doc *report.Report) {
	for i := range doc.Series {
		if s := &doc.Series[i]; t[s.Name] != s.Name {
			if strings.EqualFold(s.Doc, t[s.Name]) {
				s.Doc = ""
			}
			if t[s.Name] != titles.FromName(s.Name) {
				s.Doc = strings.TrimSuffix("Series "+s.Name+": "+s.Doc, ": ")
			}
			s.Name = t[s.Name]
		}
	}
	doc.ModelPlots = slices.Clone(doc.ModelPlots)
	for i, p := range doc.ModelPlots {
		doc.ModelPlots[i].Series = t.all(p.Series)
		doc.ModelPlots[i].Title = cmp.Or(t[p.Title], p.Title)
	}
	doc.Iterations = slices.Clone(doc.Iterations)
	for i, it := range doc.Iterations {
		covered := map[string]int{}
		for name, iteration := range it.Series {
			covered[cmp.Or(t[name], name)] = iteration
		}
		doc.Iterations[i].Series = covered
		doc.Iterations[i].Throughout = t.all(it.Throughout)
	}
}

// isOfSeries returns a test for the paths of a series and of its statistics.
func isOfSeries(name string) func(path string) bool {
	return func(path string) bool {
		return strings.HasPrefix(strings.TrimPrefix(path, titles.SeriesPrefix)+".", name+".")
	}
}

// isAside reports whether a series is irrelevant to the answers: the scenario defines results, but
// computes none from the series, and ranks none of its statistics.
func (r Run) isAside(series string) bool {
	results := r.Scenario.Program.ResultsInfo()
	if results == nil || len(results.Own) == 0 {
		return false
	}
	var paths []string
	for _, own := range results.Own {
		paths = append(paths, results.Sources[own]...)
	}
	for _, title := range r.Scenario.Titles {
		if title.Rank > 0 {
			paths = append(paths, title.Result)
		}
	}
	return !slices.ContainsFunc(paths, isOfSeries(series))
}

// sortSeries orders the series so that the report opens with the plots that matter. Titled series
// precede the others. Among each, those from which the answers are computed come first, and the rest
// follow in the order of the scenario's titles.
func (r Run) sortSeries(series []report.Series, answers []string, titled seriesTitles) {
	var paths []string
	for _, answer := range answers {
		paths = append(paths, answer)
		if results := r.Scenario.Program.ResultsInfo(); results != nil {
			paths = append(paths, results.Sources[answer]...)
		}
	}
	for _, title := range r.Scenario.Titles {
		paths = append(paths, title.Result)
	}
	places := map[string]int{}
	for _, s := range series {
		places[s.Name] = len(paths)
		if i := slices.IndexFunc(paths, isOfSeries(s.Name)); i >= 0 {
			places[s.Name] = i
		}
		if titled[s.Name] == s.Name {
			places[s.Name] += len(paths) + 1
		}
	}
	slices.SortStableFunc(series, func(a, b report.Series) int { return places[a.Name] - places[b.Name] })
}
