package compat

import (
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

// Edition stands for the rules of a release. It has the corrections of all editions before it.
type Edition int

const (
	beforeCorrections Edition = iota
	vA9e026a
	v5e4d374
	v10
	v11
	v12
	v13
	v14
	v15

	// Current is the edition of this program.
	Current = v15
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
	// IsRepeat is set if the work has been computed again, which no release before 1.4 did.
	IsRepeat bool

	// Features names what the work has besides the features of its scenario, such as feature.Fork.
	Features []string
	// IsUnrepeatable is set if something that a repeat needs is gone, such as the journal's start.
	IsUnrepeatable bool
}

// Edition returns the oldest release whose rules the work contains. p is its scenario. Whether the
// edition is Current does not depend on the setup, so for that p needs only its Model.
func (s Stored) Edition(p *sim.Program) Edition {
	all := p.Model.Corrections
	uncounted := all[min(max(s.Corrections, 0), len(all)):]
	edition := editionOf(s.Rules)
	// Release 1.4 kept the rule version of older work. It either computed such work again, or found
	// the work unaffected, or else recorded what the work has missed.
	hasCountOf14 := slices.Contains(all, lastOf14) && !slices.Contains(uncounted, lastOf14)
	if s.IsRepeat || hasCountOf14 {
		edition = max(edition, v14)
	}
	// Earlier releases applied three corrections of the model platforms only if the bundle had them.
	askedBundle := edition < v14 && IsPlatforms(p.Model)
	for _, c := range table() {
		isBundled := c.name == roadNetworks || c.name == manyLabels || c.name == timeShares
		isUnbundled := askedBundle && isBundled && !slices.Contains(s.Bundled, c.name) && c.concerns(p, nil)
		if isUnbundled || slices.Contains(uncounted, c.name) || slices.Contains(s.Missed, c.name) {
			edition = min(edition, c.edition-1)
		}
	}
	return edition
}

// editionOf returns the edition of work that has begun with a rule version.
func editionOf(v ruleset.Version) Edition {
	firstVersions := []ruleset.Version{
		v5e4d374: ruleset.Release5e4d374,
		v10:      ruleset.Release10,
		v11:      ruleset.Release11,
		v12:      ruleset.Release12,
		v13:      ruleset.Release13,
		v14:      ruleset.Release14,
		v15:      ruleset.Release15,
	}
	edition := Current
	for firstVersions[edition] > v.OrLatest() {
		edition--
	}
	return edition
}

// Counted returns the Corrections of a built-in model. Releases up to 1.4 listed simnode's
// corrections there. The lists never change again, since stored work has their lengths, and a
// user's own corrections may follow them.
func Counted(model string) []string {
	switch model {
	case "platforms":
		var names []string
		for _, c := range ofPlatformsUpTo14() {
			names = append(names, c.name)
		}
		return slices.Clip(names)
	case "airspace", "epidemic", "queue":
		return []string{gaugeExtremes, forkWaits}
	case "grid":
		return []string{gaugeExtremes, forkWaits, zerosOfLines, maifi}
	case "ising":
		return []string{forkWaits}
	case "life":
		return []string{gaugeExtremes}
	case "traffic":
		return []string{doubledRoads, trafficMaps}
	case "wildfire":
		return []string{terrainSystems, mapUnits}
	}
	return nil
}

// IsPlatforms reports whether m is the model platforms, perhaps under another name.
func IsPlatforms(m sim.Model) bool { return slices.Contains(m.Corrections, timeShares) }
