package playback

import (
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/sim"
)

// This file records what the legends of the map and of the plots say.

// explain keeps what a kind's legend says about the attributes that the recording has.
func (k *kind) explain(p *sim.Program, index uint16) {
	legend := p.Legend(index)
	k.Internal = legend.Internal || p.Kinds[index].Tiles // a recording lacks the values of fields
	k.Meanings = map[string]declared.Meaning{}
	if k.Agents != nil {
		for _, name := range k.Agents.Attributes {
			k.Meanings[name] = legend.Meanings[name]
		}
		return
	}
	for _, name := range slices.Sorted(maps.Keys(legend.Meanings)) {
		recorded := among(k.Units, name)
		_, taken := k.Meanings[recorded]
		// A field of the state may have the name of a published one, which is the one recorded.
		if recorded != "" && (!taken || strings.HasPrefix(name, "public.")) {
			k.Meanings[recorded] = legend.Meanings[name]
		}
	}
}

// Legend is like sim.Program.Legend of the recorded run. A recording without meanings has only the
// units that were published with the values.
func (f *File) Legend(kind uint16) declared.Legend {
	legend := f.Program.Legend(kind)
	maps.Copy(legend.Meanings, f.Kinds[kind].Meanings)
	return legend
}

// Captions is what plots say about the series of a program, live or played.
type Captions struct {
	// Titles is the result of titles.Set.OfAllSeries.
	Titles map[string]string
	// Units holds, by series, the unit of the first of the scenario's results that suits it.
	Units map[string]AnswerUnit
}

// AnswerUnit is a unit in which a scenario asks for a result. Factor converts a series to it.
type AnswerUnit struct {
	Unit   string
	Factor float64
}

// CaptionsOf returns the captions of a program with some titles.
func CaptionsOf(p *sim.Program, set titles.Set) *Captions {
	c := &Captions{Titles: set.OfAllSeries(p), Units: map[string]AnswerUnit{}}
	for _, s := range p.Series {
		if unit, found := answerUnit(s, p.ResultsInfo()); found {
			c.Units[s.Name] = unit
		}
	}
	return c
}

// answerUnit finds the unit of the first result that suits a series. results is nil for a Go model.
func answerUnit(s *sim.SeriesInfo, results *sim.ResultsInfo) (_ AnswerUnit, found bool) {
	if results == nil || (s.Kind != sim.GaugeSeries && s.Kind != sim.SampleSeries) {
		return AnswerUnit{}, false
	}
	for _, answer := range results.Own {
		unit, sources := results.Units[answer], results.Sources[answer]
		factor, suits := titles.Conversion(s.Kind, s.Unit, unit)
		if titles.MayBeShare(s, unit, sources) {
			factor, suits = 100, true
		}
		if suits && slices.Contains(sources, s.Name) {
			return AnswerUnit{unit, factor}, true
		}
	}
	return AnswerUnit{}, false
}
