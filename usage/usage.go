// Package usage marks errors that the user can fix by changing the request. Nothing has run when
// one is returned, and the command line exits with code 2.
package usage

import (
	"errors"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/base/oserror"
)

type refusal struct{ error }

func (r refusal) Unwrap() error { return r.error }

// Errorf is fmt.Errorf for a usage error.
func Errorf(format string, args ...any) error { return refusal{fmt.Errorf(format, args...)} }

// Wrap marks err as a usage error. It returns nil for nil.
func Wrap(err error) error {
	if err == nil {
		return nil
	}
	return refusal{err}
}

// Is reports whether err is or wraps a usage error. An error that comes from a full or failing disk
// is none, even if it is marked, because the same request can succeed later.
func Is(err error) bool { return errors.As(err, new(refusal)) && !oserror.IsDiskFault(err) }

// Quote returns a word as it must be typed in a shell, for messages that suggest a command.
func Quote(word string) string {
	if strings.ContainsAny(word, " \t\r\n'\"$&;()*?[]{}<>|!^\\`") || strings.IndexAny(word, "#~=") == 0 {
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	return word
}
