package spelling

import (
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"
)

// Key returns the form in which names are compared. Unicode writes an accented letter as one
// character or, as macOS and some exports do, as a letter and a combining mark. A non-breaking
// space counts as a space.
//
// Text is not brought into this form when it is read: a file name must keep its bytes to open, and
// the text of scenarios and tables is part of the hashes of stored runs.
func Key(name string) string {
	for _, space := range []string{"\u00a0", "\u2007", "\u202f"} {
		name = strings.ReplaceAll(name, space, " ")
	}
	return norm.NFC.String(name)
}

// CaselessKey is like Key, but also ignores letter case. It is for headings.
func CaselessKey(name string) string {
	// Upper case comes first, because some letters have two lower cases, as the Greek sigma does.
	return Key(strings.ToLower(strings.ToUpper(Key(name))))
}

// Same reports whether two names have the same Key.
func Same(a, b string) bool { return a == b || Key(a) == Key(b) }

// Matcher returns a function that respells a name as the one name in known with the same key. The
// function leaves a name as it is if the name is in known, or if no name or several have its key.
// The function is safe for concurrent use, and known must not change after its first call.
func Matcher[V any](known map[string]V, key func(string) string) func(name string) string {
	byKey := sync.OnceValue(func() map[string][]string {
		names := make(map[string][]string, len(known))
		for name := range known {
			k := key(name)
			names[k] = append(names[k], name)
		}
		return names
	})
	return func(name string) string {
		if _, exact := known[name]; exact {
			return name
		}
		if names := byKey()[key(name)]; len(names) == 1 {
			return names[0]
		}
		return name
	}
}
