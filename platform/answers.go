package platform

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/rules/script"
)

// This file tells a part which series a study asks for, so that the part warns only of those.

// InResults reports whether the scenario's section results uses the series. It is for OnResults.
func (s Series[L]) InResults() bool { return s.of.inResults }

// IsAnswer reports whether the study asks for the series: the section results uses it, a title ranks
// it, or the sweep names it. A scenario without a section results asks for every series. IsAnswer is
// for OnResults.
func (s Series[L]) IsAnswer() bool { return s.of.isAnswer }

// AsksForTimes reports whether the study asks for a sample in which scripts observe a time, or a
// value that they compute from now; see Series.IsAnswer. It is for OnResults.
func (w *World) AsksForTimes() bool {
	return slices.ContainsFunc(w.series, func(o *series) bool { return o.isAnswer && o.isTimed })
}

// askedSeries returns all that the functions of this file can tell a part.
func (w *World) askedSeries() []string {
	asked := []string{fmt.Sprint(w.AsksForTimes())}
	for _, o := range w.series {
		if o.first == (script.Place{}) { // it is that of a part
			asked = append(asked, fmt.Sprint(o.inResults, o.isAnswer))
		}
	}
	return asked
}

// markAnswers is called once the section results is compiled. named holds the paths of the results
// that titles and the sweep ask for.
func (w *World) markAnswers(hasResults bool, named []string) {
	for _, o := range w.series {
		isOfSeries := func(path string) bool {
			return strings.HasPrefix(strings.TrimPrefix(path, titles.SeriesPrefix)+".", o.name+".")
		}
		o.isAnswer = !hasResults || o.inResults || slices.ContainsFunc(named, isOfSeries)
	}
}

// noteTiming is called for each call of observe in a script. It records whether
// the sample holds times. usesNow is set if the observed value is computed from now.
func (o *series) noteTiming(usesNow bool) {
	if o.typ == secondsType() || usesNow {
		o.isTimed = true
	}
}
