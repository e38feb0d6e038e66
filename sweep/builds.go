package sweep

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

func (r Row) build() spotcheck.Build { return spotcheck.Build{Hash: r.Build, Commit: r.Commit} }

// ofThisBuild returns the row, marked as computed by this executable.
func (r Row) ofThisBuild() Row {
	r.Build = version.Build()
	r.Commit = version.Commit()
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

// knownOrigins returns what the programs that have stored rows in the ledger say of themselves.
func (d *Drive) knownOrigins() []version.Origin {
	if l, ok := d.Ledger.(*fileLedger); ok && l.counted != nil {
		return l.counted.Origins
	}
	return nil
}

// sortedHashes lists all builds of the programs to which some builds belong. So the list does not
// depend on which build of a program has computed which row.
func (d *Drive) sortedHashes(builds []Build) []string {
	all, _ := version.Trace(spotcheck.Listed(builds), d.knownOrigins())
	slices.Sort(all)
	return all
}

// shownBuilds returns builds as the summary lists them. It is nil for a built-in model, whose results
// are the same files whichever build computes them.
func (d *Drive) shownBuilds(builds []Build) []string {
	if !d.Sweep.isOwnModel() {
		return nil
	}
	return d.sortedHashes(builds)
}

// sameResults reports whether two rows have the same results, apart from their tables. was is a
// successful run, and now is its repetition.
func (s *Sweep) sameResults(was, now Row) bool {
	same := now.Digest == was.Digest && differingRecords(was, now) == nil
	for name, v := range now.Outputs {
		old, had := was.Outputs[name]
		same = same && (old == v || (!had && s.names(name)))
		if sign, isKnown := was.Infinite[name]; isKnown { // Older rows do not tell infinity from NaN.
			same = same && sign == now.Infinite[name]
		}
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
	case was.predates(now.Corrections):
		return nil
	// The files of tables are not at hand. Only a correction changes those of a built-in model.
	case s.sameResults(was, now) && (otherFiles(was, now) == nil || !s.isOwnModel()):
		return nil
	}
	return usage.Errorf("its program (%v) gets different results in %s than %v: use that program",
		now.build(), run, was.build())
}
