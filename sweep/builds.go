package sweep

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

func (r Row) build() spotcheck.Build { return spotcheck.Build{Hash: r.Build, Commit: r.Commit} }

// ofThisBuild returns the row, marked as computed by this executable.
func (r Row) ofThisBuild() Row {
	this := spotcheck.ThisBuild()
	r.Build = this.Hash
	r.Commit = this.Commit
	return r
}

// addBuilds appends the builds that have computed the row to list, without duplicates.
func (r Row) addBuilds(list []spotcheck.Build) []spotcheck.Build {
	for _, b := range append([]spotcheck.Build{r.build()}, r.combined...) {
		if !slices.Contains(list, b) {
			list = append(list, b)
		}
	}
	return list
}

// sortedHashes lists builds in an order that does not depend on which build has computed which row.
func sortedHashes(builds []Build) []string {
	return slices.Sorted(slices.Values(spotcheck.Listed(builds)))
}

// shownBuilds returns builds as the summary lists them. It is nil for a built-in model, whose results
// are the same files whichever build computes them.
func (s *Sweep) shownBuilds(builds []Build) []string {
	if !s.isOwnModel() {
		return nil
	}
	return sortedHashes(builds)
}

// sameResults reports whether two rows have the same results. was is a successful run, and now is
// its repetition.
func (s *Sweep) sameResults(was, now Row) bool {
	same := now.Digest == was.Digest
	for name, v := range now.Outputs {
		old, had := was.Outputs[name]
		same = same && (old == v || (!had && s.names(name)))
	}
	return same
}

// CheckRepetition compares a successful run with its repetition by another executable. It returns a
// usage error if that executable must not add rows to the sweep, and another error if the
// repetition was inconclusive. A run from before a correction of the model may differ.
func (s *Sweep) CheckRepetition(was, now Row) error {
	run := fmt.Sprintf("replication %d of point %d", was.Replication, was.Point)
	switch {
	case now.Timeout > 0:
		return fmt.Errorf("%s, repeated to compare two builds, failed: %s", run, now.Error)
	case now.Error != "":
		return usage.Errorf("its program (%v) fails in %s, unlike %v: %s; use that program",
			now.build(), run, was.build(), now.Error)
	case was.Arithmetic != "" && was.Arithmetic != now.Arithmetic:
		return usage.Errorf("its program has the floating-point results of architecture %s, and the "+
			"sweep those of %s: %s", now.Arithmetic, was.Arithmetic, arithmetic.Remedy)
	case s.sameResults(was, now), was.predates(now.Corrections):
		return nil
	}
	return usage.Errorf("its program (%v) gets different results in %s than %v: use that program",
		now.build(), run, was.build())
}
