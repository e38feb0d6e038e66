package scenario

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/callsite"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/sim"
)

const (
	// maxWarnings bounds how many warnings are listed; the others are counted.
	maxWarnings = 50
	// maxReviewed bounds the values of one factor that are reviewed for warnings.
	maxReviewed = 32
)

// placedWarning is a warning about a place in the input. Its subject is its Field. The fields are
// exported because ParsedTables passes warnings to other processes.
type placedWarning struct {
	Problem
	Code string
	// From is the time from which a finding with the code changeOfClocks matters.
	From sim.Time
}

// asWarning returns the warning with its place and its help as part of its text.
func (w placedWarning) asWarning() warning.Warning {
	return warning.New(w.Code, w.Field, oneLine(w.Problem.String()))
}

// String returns the warning's line, with its mark.
func (w placedWarning) String() string { return w.asWarning().String() }

// warn records a warning about input that is accepted, but is unused or may be misread.
func (r *problemList) warn(code string, at place, field string, f *fault) {
	r.warnings = append(r.warnings, newWarning(code, at, field, f))
}

// newWarning names a varied parameter by its own path, so that its warnings are not listed twice.
// That path is the warning's subject.
func newWarning(code string, at place, field string, f *fault) placedWarning {
	return placedWarning{Problem: newProblem(at, strings.TrimPrefix(field, "sweep.vary."), f), Code: code}
}

// byPlace returns the warnings in order of file, line and column.
func byPlace(warnings []placedWarning) []placedWarning {
	return slices.SortedStableFunc(slices.Values(warnings), func(a, b placedWarning) int {
		return comparePlaces(a.Problem, b.Problem)
	})
}

// warningLines returns distinct warnings in order of file, line and column.
func warningLines(warnings []placedWarning) (lines []string) {
	seen := map[placedWarning]bool{}
	// The rest is counted by code, so that accepting one code does not hide the others.
	more := map[string]int{}
	for _, w := range byPlace(warnings) {
		if seen[w] {
			continue
		}
		seen[w] = true
		if len(lines) < maxWarnings {
			lines = append(lines, w.String())
		} else {
			more[w.asWarning().Code]++
		}
	}
	// The count is the subject too, so that a list that accepts exactly this line accepts no further
	// warnings.
	for _, code := range slices.Sorted(maps.Keys(more)) {
		lines = append(lines, warning.Markf(code, fmt.Sprint(more[code], " more"), "and %d more warnings", more[code]))
	}
	return lines
}

// runWarnings returns the warnings of a scenario that has been read without problems.
func (l *loader) runWarnings() []placedWarning {
	return slices.Concat(l.warnings, l.unused(), l.lostColumns(), l.modelWarnings(), l.rasterWarnings())
}

// unused returns warnings for an ignored start, and for the parameters and columns that were given
// but whose conditions do not hold.
func (b *binder) unused() []placedWarning {
	warnings := append(b.ignoredStart(), b.unusedMappings()...)
	for _, f := range b.fields {
		path := join("params", f.name)
		if e := b.givenParam(f.name); e != nil {
			if why := b.whyUnused(f); why != "" {
				warnings = append(warnings, newWarning(warning.UnusedInput,
					e.At, path, faultf("remove it", "not used, because %s", why)))
				continue
			}
		}
		if t := b.tables[f.name]; t != nil {
			for _, c := range f.columns {
				at, given := t.headings[c.name]
				if why := b.whyUnused(c); given && why != "" {
					warnings = append(warnings, newWarning(warning.UnusedInput, at, join(path, c.name),
						faultf("remove it", "the column is not used, because %s", why)))
				}
			}
		}
	}
	return warnings
}

// modelWarnings asks the parameters for their own warnings; see sim.Warner.
func (b *binder) modelWarnings() (warnings []placedWarning) {
	w, ok := b.params.(sim.Warner)
	if !ok {
		return nil
	}
	defer func() {
		if r := recover(); r != nil {
			warnings = append(warnings, newWarning(warning.Refused, b.place("model"), "model",
				faultf(modelBugHelp, "its Warnings method panicked: %s (at %s)", shorten(fmt.Sprint(r)), callsite.Find())))
		}
	}()
	for _, p := range w.Warnings() {
		read, at := warning.Read(p.Reason), b.rowPlace(&p, b.place(p.Path))
		warnings = append(warnings, newWarning(read.Code, at, p.Path, faultf("", "%s", shorten(read.Text))))
	}
	return warnings
}

// sweepWarnings returns the warnings of a sweep whose first point l has read. A fixed parameter is
// reported as unused if no reviewed point uses it. A varied one is reported if any reviewed point
// does not use it, since the results would then suggest that it does not matter.
func (l *loader) sweepWarnings() []placedWarning {
	warnings := slices.Clone(l.warnings)
	unused := l.unused()
	for point := range l.reviewedPoints {
		here := point.unused()
		unused = slices.DeleteFunc(unused, func(w placedWarning) bool {
			return !slices.ContainsFunc(here, func(h placedWarning) bool { return h.Field == w.Field })
		})
		varied := slices.DeleteFunc(here, func(w placedWarning) bool {
			return !slices.ContainsFunc(l.factors, func(f *factor) bool { return within(f.Path, w.Field) })
		})
		warnings = slices.Concat(warnings, varied, point.lostColumns(), point.modelWarnings(), point.rasterWarnings(),
			point.latePoints(point.end))
	}
	return append(warnings, unused...)
}

// reviewedPoints yields the first and last points of a sweep, and then the first point with one
// varied parameter at a time stepped through its values. It skips points with problems, which their
// runs will report.
func (l *loader) reviewedPoints(yield func(*loader) bool) {
	first := l.levels(0)
	try := func(levels []level) bool {
		point := l.atPoint(levels)
		point.params = l.shallowParams()
		point.tables = maps.Clone(l.tables)
		point.spellings = spellings{}
		for i, f := range l.factors {
			if f.param != nil && levels[i].Text != first[i].Text {
				delete(point.tables, f.param.name)
				point.rereadParam(f.param)
			}
		}
		return point.count > 0 || yield(point)
	}
	if !try(first) || !try(l.levels(l.points-1)) {
		return
	}
	for _, f := range l.factors {
		for k := 1; f.param != nil && k < min(f.size, maxReviewed); k++ {
			if !try(l.levelsWith(f, k)) {
				return
			}
		}
	}
}

// rereadParam reads a parameter again after its value in the tree has changed.
func (l *loader) rereadParam(f *field) {
	to := l.valueOf(f)
	to.SetZero()
	l.readParam(f, l.givenParam(f.name), to)
}
