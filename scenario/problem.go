package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/scenario/internal/workbook"
)

// Problem is one thing that is wrong with a scenario.
type Problem struct {
	// File is the scenario, a table, or the flag that gave the value ("--set").
	File string
	// Line and Column count from 1. They are 0 if the problem has no position in a file.
	Line, Column int
	// Field is the path of the value, such as "params.radars".
	Field string
	// Text says what is wrong.
	Text string
	// Help says what is allowed, and suggests the closest valid spelling.
	Help string

	remedy diagnosis.Remedy
	// sparesStored is set if work that an earlier release has stored would only get a warning.
	sparesStored bool
	// isOfMachine is set if the problem may be gone later, or on another machine.
	isOfMachine bool
	// needsUser is flaw.Flaw.NeedsUser.
	needsUser bool
}

// String prints "file:line:column: field: text; help", with "file.xlsx#Sheet!D7" for a cell.
func (p Problem) String() string {
	var b strings.Builder
	if p.Line > 0 {
		b.WriteString(workbook.Position(p.File, p.Line, p.Column))
	} else {
		b.WriteString(p.File)
	}
	switch {
	case p.Field == "", p.File == "--"+p.Field:
		b.WriteString(": ")
	case strings.HasPrefix(p.File, "--"):
		b.WriteString(" " + p.Field + ": ")
	default:
		b.WriteString(": " + p.Field + ": ")
	}
	b.WriteString(p.Text)
	if p.Help != "" {
		b.WriteString("; " + p.Help)
	}
	return b.String()
}

// Problems is everything that is wrong with a scenario, sorted by file, line and column.
type Problems []Problem

// Error returns the problems, one per line.
func (p Problems) Error() string {
	lines := make([]string, len(p))
	for i, q := range p {
		lines[i] = q.String()
	}
	return strings.Join(lines, "\n")
}

// Unwrap returns the advice among the problems that a command may word in its own flags.
func (p Problems) Unwrap() []error {
	var remedies []error
	for _, q := range p {
		if q.remedy.Action != "" {
			remedies = append(remedies, q.remedy)
		}
	}
	return remedies
}

// Is reports whether a problem is a fault of the machine, if target is simnode's error for those.
func (p Problems) Is(target error) bool {
	return slices.ContainsFunc(p, func(q Problem) bool { return wraps(q.fault(), target) })
}

// wraps is errors.Is for a fault.
func wraps(f *fault, target error) bool {
	return (f.IsOfMachine && target == oserror.ErrMachine) || (f.NeedsUser && target == oserror.ErrNeedsUser)
}

// maxProblems bounds how many problems are listed; the others are counted.
const maxProblems = 200

// fault is what is wrong with a value, before its place is known.
type fault = flaw.Flaw

type place = flaw.Place

func faultf(help, format string, args ...any) *fault { return flaw.New(help, format, args...) }

// ofMachine marks f as a fault of the machine, and returns f.
func ofMachine(f *fault) *fault {
	f.IsOfMachine = true
	return f
}

// ofFile is ofMachine for a file that cannot be read because of err.
func ofFile(err error, f *fault) *fault {
	f.NeedsUser = !oserror.IsMachineFault(err)
	return ofMachine(f)
}

func quote(s string) string { return flaw.Quote(s) }

func shorten(s string) string { return flaw.Shorten(s) }

// problemList collects problems and warnings.
type problemList struct {
	list     Problems
	count    int
	warnings []placedWarning
}

func newProblem(at place, field string, f *fault) Problem {
	return Problem{
		File: at.File, Line: at.Line, Column: at.Column, Field: field,
		Text: oneLine(f.Text), Help: oneLine(f.Help), remedy: f.Remedy, sparesStored: f.SparesStored,
		isOfMachine: f.IsOfMachine, needsUser: f.NeedsUser,
	}
}

func (p Problem) place() place { return place{File: p.File, Line: p.Line, Column: p.Column} }

func (p Problem) fault() *fault {
	return &fault{
		Text: p.Text, Help: p.Help, Remedy: p.remedy, SparesStored: p.sparesStored,
		IsOfMachine: p.isOfMachine, NeedsUser: p.needsUser,
	}
}

func comparePlaces(a, b Problem) int {
	return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
}

func (r *problemList) add(at place, field string, f *fault) {
	r.count++
	if r.count <= maxProblems {
		r.list = append(r.list, newProblem(at, field, f))
	}
}

// oneLine replaces line breaks with spaces, so that a message from a model or library does not
// split a problem over several lines.
func oneLine(s string) string {
	return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return r == '\n' || r == '\r' }), " ")
}

// err returns the sorted problems, or nil if there are none.
func (r *problemList) err() error {
	if r.count == 0 {
		return nil
	}
	slices.SortStableFunc(r.list, comparePlaces)
	if more := r.count - maxProblems; more > 0 {
		last := r.list[len(r.list)-1]
		r.list = append(r.list, Problem{File: last.File, Line: last.Line, Column: last.Column,
			Text: fmt.Sprintf("and %d more problems", more), Help: "fix these first"})
	}
	return r.list
}

func choiceHelp(got, what string, allowed []string) string { return spelling.Help(got, what, allowed) }

// Nearest returns the candidate whose spelling is closest to word, or "" if none is close enough to
// suggest. Ties go to the earliest candidate.
func Nearest(word string, candidates []string) string { return spelling.Nearest(word, candidates) }

// nearestName is like Nearest, for large sets of candidates. It breaks ties in favour of those with
// the same first letter as name.
func nearestName(name string, candidates []string) string {
	alike := slices.DeleteFunc(slices.Clone(candidates), func(c string) bool {
		return c == "" || name == "" || !strings.EqualFold(c[:1], name[:1])
	})
	return Nearest(name, append(alike, candidates...))
}
