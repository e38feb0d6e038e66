// Package yamltext reads YAML as people write it. simnode accepts some spellings that the standard
// refuses or reads differently, such as {b:1} for {b: 1}, and stored scenarios have them. Translate
// turns those into standard YAML for the library, and Text.Documents gives the library's nodes and
// errors their places in the text as it was written.
package yamltext

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"
)

// maxNesting limits the levels of brackets, and separately the levels of indentation.
const maxNesting = 32

// The library would end a line at each of three characters that are text here. It gets stand-ins,
// which Unicode reserves for such use.
const (
	separators = "\u0085\u2028\u2029"
	standIns   = "\ufdd0\ufdd1\ufdd2"
)

// Text is a YAML text with its translation. Offsets count the characters of the source.
type Text struct {
	// Advanced lists the tags (!), complex keys (?) and directives (%), which a caller may refuse.
	Advanced []Sign

	source []rune
	// lineStarts holds the offset of each line.
	lineStarts []int
	// standard is the translation.
	standard []byte
	// origins holds the offset that each character of the translation stems from, line by line.
	origins [][]int
	// anchored maps the offset of an anchor to the offset of its value.
	anchored map[int]int
	// keys maps the offset of a colon to the offset of its key.
	keys map[int]int
	// lastToken is the offset of the last token that has been translated, or -1.
	lastToken int
}

// Sign is a character with its place.
type Sign struct {
	Character    rune
	Line, Column int
}

// Error is a mistake in a text.
type Error struct {
	Line, Column int
	// Help may be empty.
	Problem, Help string
}

func (e *Error) Error() string {
	text := fmt.Sprintf("line %d, column %d: %s", e.Line, e.Column, e.Problem)
	if e.Help != "" {
		text += "; " + e.Help
	}
	return text
}

// Documents parses the text. An error is an *Error. The nodes have no comments.
func (t *Text) Documents(options ...yaml.Option) ([]yaml.Node, error) {
	isTooDeep := false
	limits := loaderlimits.New(loaderlimits.DepthFunc(func(depth int, _ *yaml.DepthContext) error {
		if isTooDeep = depth > maxNesting; isTooDeep {
			return fmt.Errorf("nested more than %d levels deep", maxNesting)
		}
		return nil
	}))
	var documents []yaml.Node
	err := yaml.Load(t.standard, &documents, yaml.WithAllDocuments(), yaml.WithPlugin(limits),
		yaml.Options(options...))
	if err == nil {
		for i := range documents {
			t.restore(&documents[i])
		}
		return documents, nil
	}
	syntax, ok := errors.AsType[*yaml.LoadError](err)
	switch {
	case !ok:
		return nil, t.errorAt(0, "not valid YAML: "+err.Error(), "")
	case isTooDeep:
		return nil, t.errorAt(t.origin(syntax.Mark.Line, syntax.Mark.Column), syntax.Message, "")
	}
	return nil, t.explain(syntax)
}

// restore gives n and the nodes below it the places and the texts that they have in the source.
func (t *Text) restore(n *yaml.Node) {
	offset := t.origin(n.Line, n.Column)
	if n.Kind == yaml.ScalarNode && n.Value == "" && n.Style == 0 {
		n.Line, n.Column = t.placeOfMissing(offset)
	} else if value, ok := t.anchored[offset]; ok && n.Anchor != "" {
		n.Line, n.Column = t.place(value)
	} else {
		n.Line, n.Column = t.place(offset)
	}
	n.Value = swap(n.Value, standIns, separators)
	n.Anchor, _ = url.QueryUnescape(n.Anchor)
	if n.Kind == yaml.AliasNode {
		n.Value, _ = url.QueryUnescape(n.Value)
	}
	if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		n.Value = strings.TrimRight(n.Value, " ")
	}
	for _, below := range n.Content {
		t.restore(below)
	}
}

// placeOfMissing returns where a missing value belongs: right after its colon or dash, and after a
// space at the end of the text.
func (t *Text) placeOfMissing(offset int) (line, column int) {
	for offset > 0 && isBlank(t.source[offset-1]) {
		offset--
	}
	line, column = t.place(offset)
	if t.character(offset-1) == ':' && offset > t.lastToken {
		column++
	}
	return line, column
}

// explain places an error of the library where people look for the mistake, and adds advice.
func (t *Text) explain(e *yaml.LoadError) *Error {
	at := t.origin(e.Mark.Line, e.Mark.Column)
	problem := "not valid YAML: " + e.Message
	if t.character(at) == '\t' {
		return t.errorAt(at, "not valid YAML: a tab where spaces are needed", "YAML is indented with spaces")
	}
	if key, ok := t.keys[at]; ok && e.Stage == yaml.ScannerStage {
		return t.errorAt(key, problem, `check the indentation, and quote text that contains ": "`)
	}
	if e.ContextMsg == "" {
		return t.errorAt(at, problem, "check the indentation")
	}
	// The context is the bracket, quote, key or section in which the library has failed.
	context := t.origin(e.ContextMark.Line, e.ContextMark.Column)
	isUnfinished := slices.Contains(t.source[min(context, at):at], '\n')
	switch opening := t.character(context); {
	case opening == '[', opening == '{':
		if isUnfinished {
			at = context
		}
		return t.errorAt(at, problem, "check the commas and brackets, and quote text that contains any")
	case e.Stage == yaml.ParserStage:
		return t.errorAt(at, problem, "check the indentation; if a value begins with a quote and "+
			"continues after it, put all of it in 'single quotes'")
	case !isUnfinished:
		return t.errorAt(at, problem, "")
	case opening == '"', opening == '\'':
		return t.errorAt(context, problem, "check the text that this quote begins, and close it")
	}
	return t.errorAt(context, problem, `write "key: value"`)
}

func (t *Text) errorAt(offset int, problem, help string) *Error {
	line, column := t.place(offset)
	return &Error{Line: line, Column: column, Problem: problem, Help: help}
}

// Before returns the character of the source that precedes a node, or 0.
func (t *Text) Before(n *yaml.Node) rune {
	return t.character(t.lineStarts[n.Line-1] + n.Column - 2)
}

// character returns 0 outside the source.
func (t *Text) character(offset int) rune {
	if offset < 0 || offset >= len(t.source) {
		return 0
	}
	return t.source[offset]
}

// origin returns the offset of a place in the translation.
func (t *Text) origin(line, column int) int {
	if line < 1 {
		return 0
	}
	if line > len(t.origins) || column > len(t.origins[line-1]) {
		return len(t.source)
	}
	return t.origins[line-1][max(column, 1)-1]
}

func (t *Text) place(offset int) (line, column int) {
	line, _ = slices.BinarySearch(t.lineStarts, offset+1)
	return line, offset - t.lineStarts[line-1] + 1
}

// swap replaces each character of from by the character of to that has the same index.
func swap(text, from, to string) string {
	if !strings.ContainsAny(text, from) {
		return text
	}
	replacements := []rune(to)
	for i, r := range []rune(from) {
		text = strings.ReplaceAll(text, string(r), string(replacements[i]))
	}
	return text
}
