package spotcheck

import (
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/sim"
)

// NeedsRequest reports whether this program may use the work that the given builds have done on
// model m only if the user asks for that, as with --resume. No sample can show that two programs
// are the same, so this holds for every other program with a user's own model or part. Built-in
// models have rule versions, and continue across upgrades.
func NeedsRequest(m sim.Model, builds ...Build) bool {
	isOther := func(b Build) bool { return !version.IsThisProgram(b.Hash) }
	return !arithmetic.IsBuiltIn(m) && slices.ContainsFunc(builds, isOther)
}
