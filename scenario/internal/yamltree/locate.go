package yamltree

import (
	"iter"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// Locate returns the place in the file of the character at offset in value, where value is a scalar
// that begins at start. It matches visible characters, which keep their order in every style of
// YAML. A space gets the place of the visible character before it.
func Locate(lines []string, start flaw.Place, value string, offset int) flaw.Place {
	characters := []rune(value)
	characters = characters[:min(offset+1, len(characters))]
	wanted := []rune(strings.Join(strings.Fields(string(characters)), ""))
	found := start
	for at, r := range charactersFrom(lines, start) {
		if len(wanted) == 0 {
			break
		}
		if r == wanted[0] {
			found = at
			wanted = wanted[1:]
		}
	}
	return found
}

// charactersFrom yields the characters from the start of a value to the end of the file. It skips
// the value's opening quote or the header of its block, and decodes escapes.
func charactersFrom(lines []string, at flaw.Place) iter.Seq2[flaw.Place, rune] {
	return func(yield func(flaw.Place, rune) bool) {
		line := []rune(lines[at.Line-1])
		var opening rune
		if at.Column <= len(line) {
			opening = line[at.Column-1]
		}
		switch opening {
		case '|', '>':
			line = nil
		case '"', '\'':
			at.Column++
		}
		for {
			for at.Column <= len(line) {
				r, width := line[at.Column-1], 1
				if r == '\\' && opening == '"' {
					r, width = unescape(line[at.Column-1:])
				}
				if !yield(at, r) {
					return
				}
				at.Column += width
			}
			if at.Line == len(lines) {
				return
			}
			line = []rune(lines[at.Line])
			at.Line++
			at.Column = 1
		}
	}
}

// unescape decodes the escape sequence at the start of text. If Go has no such escape, as with \/,
// unescape consumes only the backslash.
func unescape(text []rune) (r rune, width int) {
	const longest = len(`\U0001F600`)
	escape := string(text[:min(longest, len(text))])
	r, _, rest, err := strconv.UnquoteChar(escape, '"')
	if err != nil {
		return ' ', 1
	}
	return r, len(escape) - len(rest)
}
