package titles

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/sim"
)

// This file tells which results a run will have, before it starts.

// SeriesPaths returns the paths of a program's series and of their statistics.
func SeriesPaths(p *sim.Program) (paths []string) {
	for _, s := range p.Series {
		paths = append(paths, SeriesPrefix+s.Name)
		for _, statistic := range []string{"count", "sum", "mean", "min", "max", "last"} {
			paths = append(paths, SeriesPrefix+s.Name+"."+statistic)
		}
	}
	return paths
}

// KnownAtSetup reports whether the setup of a program shows if there is a result at a path. A Go
// model names its results, unlike its series, only at the end.
func KnownAtSetup(p *sim.Program, path string) bool {
	return !IsPattern(path) && (p.ResultsInfo() != nil || strings.HasPrefix(path, SeriesPrefix))
}

// IsPattern reports whether a title is for any key at some step of its path.
func IsPattern(path string) bool { return slices.Contains(strings.Split(path, "."), anyKey) }

// Misspelt returns the flaw of a title whose first word is nearly, but not quite, that of a result
// which the model titles. Names that differ in their digits, as p50 and p90 do, are no misspellings.
func (s Set) Misspelt(t sim.ResultTitle) *flaw.Flaw {
	word, _, _ := strings.Cut(t.Result, ".")
	var known []string
	for _, m := range s.Model {
		first, _, _ := strings.Cut(m.Result, ".")
		known = append(known, first)
	}
	near := spelling.Nearest(word, known)
	isSlip := near != "" && spelling.Distance([]rune(word), []rune(near)) == 1
	if !isSlip || slices.Contains(known, word) || strings.ContainsAny(word+near, "0123456789") {
		return nil
	}
	return flaw.New(fmt.Sprintf("did you mean %q?", near), "the model describes no result %q", word)
}

// WrongUnit returns the flaw of a title that would show a result's number with another unit than
// the one in which the model computes it. Words after a unit, as in "MWh a year", are free.
func (s Set) WrongUnit(t sim.ResultTitle) *flaw.Flaw {
	own := Set{Model: s.Model}.of(t.Result).Unit
	ownSize, ownDim, isOwnUnit := leadingUnit(own)
	size, dim, isUnit := leadingUnit(t.Unit)
	if !isOwnUnit || !isUnit || dim != ownDim || size.Cmp(ownSize) == 0 {
		return nil
	}
	return flaw.New(fmt.Sprintf("write \"unit: %s\", or remove the unit", own),
		"%s is in %s, and a title does not convert it to %s", t.Result, own, t.Unit)
}

func leadingUnit(text string) (size *big.Rat, dim units.Dim, ok bool) {
	word, _, _ := strings.Cut(text, " ")
	size, dim, ok = units.Parse(cmp.Or(units.Spelled(word), word))
	return size, dim, ok && word != ""
}

// Lists reports whether a path is among some that may stand for any label.
func Lists(paths []string, path string) bool {
	if slices.Contains(paths, path) {
		return true
	}
	listed := map[string]bool{}
	for _, p := range paths {
		listed[p] = true
	}
	_, found := resultpath.Find(listed, path)
	return found
}
