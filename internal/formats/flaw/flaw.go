// Package flaw says what is wrong with something that a user wrote, and what to do about it. The
// readers of values and files return a Flaw, and their callers add the place.
package flaw

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// Flaw is what is wrong with a value.
type Flaw struct {
	Text string
	// Help says what is allowed. It may be empty.
	Help string
	// Remedy is the part of Help that names a flag, if any.
	Remedy diagnosis.Remedy
	// Refuses is set in a finding about a file that could be read, if new work must not use the file.
	Refuses bool
	// SparesStored is set if work that an earlier release has stored may not have the flaw.
	SparesStored bool
	// IsOfMachine is set if the file could not be read, so that the flaw says nothing of its content.
	IsOfMachine bool
	// NeedsUser is set besides if the file is missing, forbidden or changed.
	NeedsUser bool
}

// New returns a Flaw whose text is formatted as by fmt.Sprintf.
func New(help, format string, args ...any) *Flaw {
	return &Flaw{Text: fmt.Sprintf(format, args...), Help: help}
}

// Advise appends a remedy to the help, and returns f.
func (f *Flaw) Advise(remedy diagnosis.Remedy) *Flaw {
	f.Help += remedy.Text
	f.Remedy = remedy
	return f
}

// Refusing sets Refuses, and returns f.
func (f *Flaw) Refusing() *Flaw {
	f.Refuses = true
	return f
}

// String joins the text and the help.
func (f *Flaw) String() string { return strings.TrimSuffix(f.Text+"; "+f.Help, "; ") }

// Place is where a value was written. Line and Column count from 1, and are 0 in a flag.
type Place struct {
	File         string
	Line, Column int
}

// Quote quotes a user's text for a message, and truncates a long text.
func Quote(s string) string {
	const most = 60
	if len(s) <= most {
		return fmt.Sprintf("%q", s)
	}
	cut := most
	for cut > 0 && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return fmt.Sprintf("%q...", s[:cut])
}

// Shorten truncates a long message from another package.
func Shorten(s string) string { return Clip(s, 300) }

// Clip cuts s after most bytes, and marks the cut with dots.
func Clip(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "..."
}
