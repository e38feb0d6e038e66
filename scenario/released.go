package scenario

import "embed"

// released holds the built-in scenarios that have changed since release 5e4d374, as they were then.
// The sweeps of that release and earlier ones have stored no copy, and need it to continue.
//
//go:embed released
var released embed.FS

// releasedText returns the text that the built-in scenario u had in release 5e4d374.
func (u *bundleSource) releasedText() []byte {
	if text, err := released.ReadFile("released/" + u.path + ".txt"); err == nil {
		return text
	}
	return u.scenario
}
