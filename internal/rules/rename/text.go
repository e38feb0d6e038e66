package rename

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/rules/analysis"
)

// lines holds the lines of a text, including their line endings.
type lines []string

func splitLines(text string) lines {
	if !strings.Contains(text, "\n") {
		return strings.SplitAfter(text, "\r")
	}
	return strings.SplitAfter(text, "\n")
}

// cut splits the line of a position before its column. It reports false if there is no such place.
func (l lines) cut(at analysis.Position) (head, tail string, ok bool) {
	if at.File != "" || at.Line < 1 || at.Line > len(l) {
		return "", "", false
	}
	characters := []rune(l[at.Line-1])
	if at.Column < 1 || at.Column > len(characters) {
		return "", "", false
	}
	return string(characters[:at.Column-1]), string(characters[at.Column-1:]), true
}

func (l lines) String() string { return strings.Join(l, "") }

// rewrite replaces the name at each reference, and keeps every other character.
func (r *renaming) rewrite(text string, references []analysis.Reference) (string, error) {
	var places []analysis.Position
	for _, ref := range references {
		if r.symbols[ref.Symbol] {
			places = append(places, ref.At.Character())
		}
	}
	slices.SortFunc(places, analysis.Position.Compare)
	file := splitLines(text)
	for _, at := range slices.Backward(slices.Compact(places)) { // so that columns stay valid
		head, tail, _ := file.cut(at)
		rest, found := strings.CutPrefix(tail, escaped(r.From, head))
		if !found {
			return "", fmt.Errorf("in %s, the name contains an escape or a line break; write it without them first",
				at.Where())
		}
		file[at.Line-1] = head + spelled(r.To, head) + rest
	}
	return file.String(), nil
}

// plainPattern matches names that need no quotes in YAML.
const plainPattern = `^[\pL\d_][\pL\d_ ./-]*$`

// spelled returns a name as it must be written after head. Only a platform's name can need quotes.
func spelled(name, head string) string {
	inQuotes := strings.HasSuffix(head, `"`) || strings.HasSuffix(head, "'")
	if inQuotes || regexp.MustCompile(plainPattern).MatchString(name) {
		return escaped(name, head)
	}
	return strconv.Quote(name)
}

// escaped escapes name for use in a quoted string, if head ends with a quotation mark.
func escaped(name, head string) string {
	switch {
	case strings.HasSuffix(head, `"`):
		quoted := strconv.Quote(name)
		return quoted[1 : len(quoted)-1]
	case strings.HasSuffix(head, "'"):
		return strings.ReplaceAll(name, "'", "''")
	}
	return name
}

// withSetting inserts a setting before the key at the given position. It returns two candidate
// texts: the first suits a mapping in braces, and the second suits an indented mapping.
func withSetting(text string, key analysis.Position, setting string) (texts []string) {
	file := splitLines(text)
	head, tail, ok := file.cut(key)
	if !ok {
		return nil
	}
	lineEnd := "\n"
	if strings.Contains(text, "\r\n") {
		lineEnd = "\r\n"
	}
	for _, separator := range []string{", ", lineEnd + head} {
		file[key.Line-1] = head + setting + separator + tail
		texts = append(texts, file.String())
	}
	return texts
}
