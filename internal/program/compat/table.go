package compat

import "slices"

// correction is a row of the table.
type correction struct {
	// edition is the first that has the correction.
	edition Edition
	// name is the first column of its line in CHANGELOG.md. Stored work has it, so never change it.
	name string
	// features lists what it concerns; see package feature. A scenario is concerned if it uses any
	// entry. An entry such as "radio + lookahead 0" needs all of its features.
	features []string
}

const and = " + "

// These features need no report from setup.
const (
	// gauge is a series that is a gauge.
	gauge = "gauge"
	// listed holds if the model has the correction in its Corrections; see Counted.
	listed = "listed"
)

func row(edition Edition, name string, features ...string) correction {
	return correction{edition, name, features}
}

// table returns all corrections of simnode, oldest first.
func table() []correction {
	all := slices.Concat(ofPlatformsUpTo14(), ofOthersUpTo14(), since14())
	slices.SortStableFunc(all, func(a, b correction) int { return int(a.edition - b.edition) })
	return all
}

// since14 is the part of the table that grows. Prefer too many features to too few: a needless
// repeat only takes time, but a missing one mixes two rules in one result.
func since14() []correction {
	return []correction{
		row(v15, "quantities that differ only by rounding", "comparison"),
	}
}
