package sim

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
)

// Warner is implemented by a parameter struct that can tell when valid input is probably not what
// the user meant. The warnings are shown with their place in the scenario or table, and the run
// proceeds. For a parameter that is ignored in some configurations, use the tags needs and unless.
//
// Warnings is called before setup, and in a sweep for some of the points. It must not change the
// parameters, and must allow for values that setup will refuse. A reason may end with its code in
// brackets, such as " [unused-input]"; see Final.Warn.
type Warner interface {
	Warnings() []ParamError
}

// NameError is a ParamError of a name that refers to nothing. The scenario package suggests the
// known name that is spelled most like it.
type NameError struct {
	ParamError
	Name  string
	Known []string
}

// Unwrap returns the ParamError.
func (e *NameError) Unwrap() error { return &e.ParamError }

// UnknownName makes a NameError. Row is the row of a table (the first data row is 1), or 0.
func UnknownName(path string, row int, name string, known []string, format string, args ...any) error {
	return &NameError{ParamError{path, row, fmt.Sprintf(format, args...)}, name, known}
}

// Warn tells the user of something that setup has found in its input, such as a flaw in a file. The
// code and the subject are as in Final.Warn.
func (b *Builder) Warn(code, subject, format string, args ...any) {
	b.mustBeInSetup("Warn")
	b.prog.Warnings = append(b.prog.Warnings, warning.Markf(code, subject, format, args...))
}

// Warnf is Warn with the code "other", and without a subject.
func (b *Builder) Warnf(format string, args ...any) {
	b.mustBeInSetup("Warnf")
	b.Warn(warning.Other, "", format, args...)
}

// Note adds a line to what the command validate says about the scenario, such as what setup has
// kept of a file.
func (b *Builder) Note(format string, args ...any) {
	b.mustBeInSetup("Note")
	b.prog.setupNotes = append(b.prog.setupNotes, fmt.Sprintf(format, args...))
}

// UnaffectedBy says that some entries of Model.Corrections cannot change the results of this
// scenario, so that its stored runs and sweeps do not warn of them.
func (b *Builder) UnaffectedBy(corrections ...string) {
	b.mustBeInSetup("UnaffectedBy")
	b.prog.Unaffected = append(b.prog.Unaffected, corrections...)
}

// Uses is for simnode itself. It reports features of the scenario, by which stored work is judged
// after a correction of simnode.
func (b *Builder) Uses(features ...string) {
	b.mustBeInSetup("Uses")
	b.prog.Uses(features...)
}

// Uses adds to the program's Features.
func (p *Program) Uses(features ...string) {
	for _, name := range features {
		if i, isListed := slices.BinarySearch(p.Features, name); !isListed {
			// A copy of the program may share the list.
			p.Features = slices.Insert(slices.Clip(p.Features), i, name)
		}
	}
}
