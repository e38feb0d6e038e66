package scenario

import (
	"bytes"
	"embed"
)

// released holds the built-in scenarios that have changed since release 5e4d374, as they were then.
// The sweeps of that release and earlier ones have stored no copy, and need it to continue. A
// scenario that has only gained titles needs no copy.
//
//go:embed released
var released embed.FS

// releasedText returns the text that the built-in scenario u had in release 5e4d374.
func (u *bundleSource) releasedText() []byte {
	if text, err := released.ReadFile("released/" + u.path + ".txt"); err == nil {
		return text
	}
	return withoutTitles(u.scenario)
}

// withoutTitles returns the text of a built-in scenario without its titles, which stand last.
func withoutTitles(text []byte) []byte {
	before, _, _ := bytes.Cut(text, []byte("\n"+titlesKey+":\n"))
	return before
}

// sameButForTitles reports whether two texts of a built-in scenario differ at most in their titles.
func sameButForTitles(a, b []byte) bool { return bytes.Equal(withoutTitles(a), withoutTitles(b)) }

// sameExample is sameButForTitles, but also allows a line for lookahead 0. That is the default of
// the built-in scenarios that have had such a line.
func sameExample(a, b []byte) bool {
	withoutLine := func(text []byte) []byte {
		return bytes.Replace(text, []byte("\nlookahead: 0\n"), []byte("\n"), 1)
	}
	return sameButForTitles(withoutLine(a), withoutLine(b))
}
