package script

import "strings"

// PassesOnly reports whether the call at the place has one argument, which is written as text is,
// apart from spaces.
func (p Place) PassesOnly(text string) bool {
	if p.unit == nil {
		return false
	}
	squeezed := func(s string) string { return strings.Join(strings.Fields(s), "") }
	source := []rune(p.unit.source.Text)
	_, arguments, _ := strings.Cut(string(source[min(p.offset, len(source)):]), "(")
	return strings.HasPrefix(squeezed(arguments), squeezed(text)+")")
}
