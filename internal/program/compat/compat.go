// Package compat has the table of simnode's corrections, and decides what they mean for stored work.
//
// The marks of stored work give its Edition, and setup reports the features that its scenario uses.
// Decide has the work computed again if a correction of a later edition concerns one of those
// features, and continues it otherwise. So the code keeps no earlier rule, and setup knows no
// correction.
package compat

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/sim"
)

// Action is what happens to stored work when it is opened.
type Action int

const (
	// Continue resumes with the same digest, since no correction of simnode can affect the work.
	Continue Action = iota
	// Repeat computes the work again under ruleset.Spared, and keeps its old results beside the new.
	Repeat
	// ContinueMixed resumes from the checkpoint under today's rules, and says so.
	ContinueMixed
)

// Decision is the outcome of Decide.
type Decision struct {
	Action Action
	// Corrections names, oldest first, the corrections of simnode that the work lacks and that can
	// affect it. It is empty if Action is Continue.
	Corrections []string
}

// KeptFolder names the folder that keeps what was stored before a repeat.
const KeptFolder = "before-correction"

// Cause names the corrections of a decision, as the end of a sentence.
func (d Decision) Cause() string {
	return "simnode has since been corrected (" + strings.Join(d.Corrections, "; ") + ")"
}

// Line tells the user that a run is computed again, and where its earlier work is kept.
func (d Decision) Line(place string) string {
	return "the run is computed again, because " + d.Cause() +
		"; its earlier results and checkpoints are in " + place
}

// Decide says what happens to stored work whose scenario this program has set up as p, which may
// be an outline. It leaves the corrections of a user's own model to OfAuthor.
func Decide(s Stored, p *sim.Program) Decision {
	edition := s.Edition(p)
	var lacked []string
	for _, c := range table() {
		if c.edition > edition && c.concerns(p, s.Features) {
			lacked = append(lacked, c.name)
		}
	}
	switch {
	case len(lacked) == 0:
		return Decision{Action: Continue}
	case s.IsUnrepeatable:
		return Decision{ContinueMixed, lacked}
	}
	return Decision{Repeat, lacked}
}

// concerns reports whether the correction can affect work of p, which has further features.
func (c correction) concerns(p *sim.Program, further []string) bool {
	isGauge := func(s *sim.SeriesInfo) bool { return s.Kind == sim.GaugeSeries }
	isMissing := func(name string) bool {
		switch name {
		case listed:
			return !slices.Contains(p.Model.Corrections, c.name)
		case gauge:
			return !slices.ContainsFunc(p.Series, isGauge)
		}
		return !slices.Contains(p.Features, name) && !slices.Contains(further, name)
	}
	isUsed := func(combination string) bool {
		return !slices.ContainsFunc(strings.Split(combination, and), isMissing)
	}
	return slices.ContainsFunc(c.features, isUsed) && !slices.Contains(p.Unaffected, c.name)
}

// Changes reports whether p, which may be nil, is set up for work of an earlier release, and a
// correction concerns its scenario.
func Changes(name string, p *sim.Program) bool {
	changes := func(c correction) bool { return c.name == name && c.concerns(p, nil) }
	return p != nil && p.Rules.IsSpared() && slices.ContainsFunc(table(), changes)
}

// WithoutSetup stands for a scenario of model m whose setup has failed. With a model of simnode's
// it has every feature that a setup can report.
func WithoutSetup(m sim.Model) *sim.Program {
	p := &sim.Program{Model: m}
	if !slices.ContainsFunc(m.Corrections, isOfSimnode) {
		return p
	}
	for _, c := range table() {
		for _, combination := range c.features {
			p.Uses(strings.Split(combination, and)...)
		}
	}
	isOfWork := func(name string) bool { return name == feature.Fork || name == feature.ZeroOfSample }
	p.Features = slices.DeleteFunc(p.Features, isOfWork)
	return p
}

// OfAuthor returns the corrections of a user's own model that work with a stored count lacks, and
// that can affect p. The work continues in spite of them, since the model's author asks for that.
func OfAuthor(p *sim.Program, count int) (entries []string) {
	for i, entry := range p.Model.Corrections {
		if i >= count && !isOfSimnode(entry) && !slices.Contains(p.Unaffected, entry) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// WithoutForks returns the corrections that concern a run that is neither forked nor split.
func WithoutForks(names []string) []string {
	isOfForks := func(name string) bool { return name == forkWaits || name == agedWaits }
	return slices.DeleteFunc(slices.Clone(names), isOfForks)
}

func isOfSimnode(name string) bool {
	return slices.ContainsFunc(table(), func(c correction) bool { return c.name == name })
}
