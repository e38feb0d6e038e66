//go:build !windows

package cli

import (
	"os"

	"golang.org/x/term"
)

// enableEscapes reports whether f is a terminal that understands escape sequences.
func enableEscapes(f *os.File) bool { return term.IsTerminal(int(f.Fd())) }
