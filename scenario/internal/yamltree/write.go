package yamltree

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/reading/quantity"
)

// Block returns an entry as indented lines that Parse reads back. A comment marks each value that
// was not written in file.
func (e *Entry) Block(indent, file string) string {
	text := indent + Quote(e.Key) + ":"
	if e.Value.Kind == Mapping && len(e.Value.Entries) > 0 {
		lines := []string{text + "\n"}
		for _, below := range e.Value.Entries {
			lines = append(lines, below.Block(indent+"  ", file))
		}
		return strings.Join(lines, "")
	}
	overridden := false
	e.Value.Walk(func(part *Node) { overridden = overridden || part.At.File != file })
	text += " " + e.Value.Flow()
	if overridden {
		text += "  # overridden"
	}
	return text + "\n"
}

// Flow returns a value on one line that Parse reads back.
func (n *Node) Flow() string {
	switch n.Kind {
	case Scalar:
		return Quote(n.Text)
	case List:
		return n.list((*Node).Flow)
	case Mapping:
		var parts []string
		for _, e := range n.Entries {
			parts = append(parts, Quote(e.Key)+": "+e.Value.Flow())
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return "null"
}

// Summary returns a single value or a list on one line, without quotes, for messages.
func (n *Node) Summary() string {
	if n.Kind == List {
		return n.list((*Node).Summary)
	}
	return n.Text
}

func (n *Node) list(format func(*Node) string) string {
	parts := make([]string, len(n.Items))
	for i, item := range n.Items {
		parts[i] = format(item)
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// plainText matches text that needs no quotes in YAML, either in a list or after a key.
var plainText = regexp.MustCompile(`^-?[A-Za-z0-9_]( ?[A-Za-z0-9_./+%-])*$`)

// Quote returns a text as a single value of YAML, in quotes if it needs them.
func Quote(s string) string {
	if plainText.MatchString(s) && !strings.EqualFold(s, "null") && !strings.Contains(s, " -") {
		return s
	}
	return strconv.Quote(s)
}

// YAML is like Flow, for a single value or a list that a sweep varies. It has its own quoting
// rules, on which the hashes of stored sweeps depend.
func (n *Node) YAML() string {
	if n.Kind == List {
		return n.list((*Node).YAML)
	}
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(" ./_+-°", r)
	}
	number, _ := quantity.CutNumber(n.Text)
	s := n.Text
	if s == "" || s != strings.TrimSpace(s) || strings.ContainsFunc(s, special) ||
		strings.EqualFold(s, "null") ||
		(s[0] == '-' && number == "") || strings.HasPrefix(s, "...") {
		return strconv.Quote(s)
	}
	return n.Text
}
