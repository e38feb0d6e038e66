package compat

import (
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

// Stored is what a stored run, or a row of a sweep, says about the programs that have computed it.
type Stored struct {
	// Corrections is the length of the model's Corrections in the last of those programs.
	Corrections int
	// Rules is the rule version that the work began with, or 0 for the latest.
	Rules ruleset.Version
	// Bundled is the list of corrections in the work's bundle.
	Bundled []string
	// Missed lists the corrections that an earlier part of the work is recorded to lack.
	Missed []string
	// IsRepeat is set if the work has been computed again since release 1.3.0. It then has TableRows,
	// although its rule version is that of an earlier release.
	IsRepeat bool
	// IsFork is set if the work is forked or split.
	IsFork bool
	// IsUnrepeatable is set if something that a repeat needs is gone, such as the journal's start.
	IsUnrepeatable bool
}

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
	var lacked []string
	for _, entry := range p.Model.Corrections {
		concerns := s.IsFork || entry != ForkWaits
		if IsOfSimnode(entry) && concerns && s.lacks(entry, p.Model) && affects(entry, p) {
			lacked = append(lacked, entry)
		}
	}
	for _, v := range FileRules() {
		isListed := slices.Contains(p.Model.Corrections, v.String())
		if !isListed && s.Rules != 0 && s.Rules < v && affects(v.String(), p) {
			lacked = append(lacked, v.String())
		}
	}
	if s.Rules != 0 && s.Rules <= ruleset.Spared && !s.IsRepeat && affects(TableRows, p) {
		lacked = append(lacked, TableRows)
	}
	switch {
	case len(lacked) == 0:
		return Decision{Action: Continue}
	case s.IsUnrepeatable:
		return Decision{ContinueMixed, lacked}
	}
	return Decision{Repeat, lacked}
}

// FileRules lists the corrections of simnode's readers. They can affect any model that reads files.
func FileRules() []ruleset.Version {
	return []ruleset.Version{
		ruleset.MapUnits, ruleset.OSMAreas, ruleset.RoadNetworks, ruleset.ParquetMetadata,
	}
}

// MayAffect reports whether Decide can find a correction for any scenario of model m. If not, the
// caller need not set the scenario up to ask.
func MayAffect(s Stored, m sim.Model) bool {
	usesAll := &sim.Program{Model: m, Series: []*sim.SeriesInfo{{Kind: sim.GaugeSeries}}}
	return Decide(s, usesAll).Action != Continue
}

// OfAuthor returns the corrections of a user's own model that work with a stored count lacks, and
// that can affect p. The work continues in spite of them, since the model's author asks for that.
func OfAuthor(p *sim.Program, count int) (entries []string) {
	for i, entry := range p.Model.Corrections {
		if i >= count && !IsOfSimnode(entry) && affects(entry, p) {
			entries = append(entries, entry)
		}
	}
	return entries
}

// lacks reports whether some part of the work was computed without a correction of model m.
func (s Stored) lacks(entry string, m sim.Model) bool {
	counted := m.Corrections[:min(max(s.Corrections, 0), len(m.Corrections))]
	if !slices.Contains(counted, entry) || slices.Contains(s.Missed, entry) {
		return true
	}
	if s.Rules != 0 && s.Rules < firstRules(entry) {
		return true
	}
	// Releases up to 1.3, whose lists end with LateTracks at the latest, applied these three only if
	// the bundle had them.
	isBundled := entry == ManyLabels || entry == TimeShares || entry == ruleset.RoadNetworks.String()
	askedBundle := s.Rules != 0 && s.Rules <= ruleset.Spared && len(counted) <= slices.Index(m.Corrections, LateTracks)+1
	return isBundled && askedBundle && !slices.Contains(s.Bundled, entry)
}

// affects reports whether a correction can change the results of p.
func affects(entry string, p *sim.Program) bool {
	if entry == GaugeExtremes {
		isGauge := func(s *sim.SeriesInfo) bool { return s.Kind == sim.GaugeSeries }
		return slices.ContainsFunc(p.Series, isGauge)
	}
	return !slices.Contains(p.Unaffected, entry)
}

// IsOfSimnode reports whether an entry of a model's Corrections is a correction of simnode.
func IsOfSimnode(entry string) bool { return firstRules(entry) != 0 }

// firstRules returns the oldest rule version whose runs can have begun with a correction of
// simnode, or 0 for any other text. Work keeps its version when a later release continues it, and
// so the version shows what the work's beginning lacks.
func firstRules(entry string) ruleset.Version {
	switch entry {
	case AreaSides, Detours, TrackGaps, CompetingEffectors, LastRewards, Log10, GaugeExtremes,
		TerrainSystems, FeaturesOnAPlane, DoubledRoads:
		return ruleset.Original
	case ForkWaits: // A fork of an old run has the run's version, but draws anew all the same.
		return ruleset.Original
	case GlobalSensors, ResourceSteps, LostRequests, FirstLookahead, Bearings, SettingSteps:
		return ruleset.RoadNetworks
	case WaitsAtHome, CountPeriods:
		return ruleset.GatesAndNames
	case ZerosOfLines, MAIFI, RosterGaps, ManyLabels, TimeShares:
		return ruleset.ParquetMetadata
	case LateTracks:
		return ruleset.BirthOrder
	}
	if entry == TableRows || slices.Contains(SinceRelease13(), entry) {
		return ruleset.Spared
	}
	for v := ruleset.RouteTies; v <= ruleset.Spared; v++ {
		if entry == v.String() {
			return v
		}
	}
	return 0
}
