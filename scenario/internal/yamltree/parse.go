package yamltree

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/textfile"
)

// Limits on a scenario file. The parser is recursive, and takes quadratic time on deep nesting, on
// many keys of one mapping and on empty values, so the tokens are checked before parsing.
const (
	MaxBytes   = 1 << 20
	MaxTokens  = 20_000
	maxEntry   = 500 // an entry of platforms with at most this many tokens counts as one token
	maxNesting = 32
	maxPieces  = 16 // limits the pieces of a call that YAML has split at commas
	maxIndent  = 200
)

// A Reporter is called for each problem. path holds the keys that lead to the value, and may be
// empty.
type Reporter func(at flaw.Place, path string, f *flaw.Flaw)

// Parse reads one document. It returns nil if a problem prevents it from building a tree. A
// document that has only comments yields a null node.
func Parse(file string, data []byte, report Reporter) (root *Node) {
	defer func() {
		if p := recover(); p != nil {
			root = nil
			report(startOf(file), "", flaw.New("write it in plain block style", "the YAML parser cannot read this file (%v)", p))
		}
	}()
	data, err := textfile.DecodeYAML(data)
	if e, ok := errors.AsType[*textfile.EncodingError](err); ok {
		at := flaw.Place{File: file, Line: e.Line, Column: e.Column}
		report(at, "", &flaw.Flaw{Text: e.Problem(), Help: e.Remedy(), SparesStored: true})
		return nil
	} else if err != nil {
		report(startOf(file), "", flaw.New("", "%v", err))
		return nil
	}
	if !checkText(file, data, report) {
		return nil
	}
	tokens := lexer.Tokenize(string(data))
	if !checkTokens(file, tokens, report) {
		return nil
	}
	c := converter{file: file, report: report, anchors: map[string]*Node{}, size: len(data)}
	counted := len(tokens)
	if counted > MaxTokens {
		tokens, c.further, counted = detach(tokens)
	}
	if counted > MaxTokens {
		report(startOf(file), "", flaw.New("put large data into a CSV table",
			"the file has %d YAML tokens, counting each short entry of platforms as one; the limit is %d", counted, MaxTokens))
		return nil
	}
	parsed, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		report(syntaxFault(file, err))
		return nil
	}
	if len(parsed.Docs) == 0 || parsed.Docs[0].Body == nil {
		return &Node{At: startOf(file)}
	}
	if len(parsed.Docs) > 1 {
		report(secondDocument(file, parsed.Docs[1]), "", flaw.New("keep one", "a scenario must be a single YAML document, but a second one starts here"))
		return nil
	}
	root = c.node(parsed.Docs[0].Body, "")
	if c.failed {
		return nil
	}
	return root
}

func startOf(file string) flaw.Place { return flaw.Place{File: file, Line: 1, Column: 1} }

func secondDocument(file string, d *ast.DocumentNode) flaw.Place {
	if d.Start != nil && d.Start.Position != nil {
		return tokenPlace(file, d.Start)
	}
	if d.Body != nil {
		return tokenPlace(file, d.Body.GetToken())
	}
	return startOf(file)
}

// checkText reports whether data is free of control characters other than tab and
// newline. It calls report for the first character that is not allowed.
func checkText(file string, data []byte, report Reporter) bool {
	line, start := 1, 0
	for i := 0; i < len(data); {
		c, size := utf8.DecodeRune(data[i:])
		// The column is computed only on demand, because the line may be as long as the file.
		at := func() flaw.Place {
			return flaw.Place{File: file, Line: line, Column: utf8.RuneCount(data[start:i]) + 1}
		}
		switch {
		case c == '\n':
			line, start = line+1, i+1
		case c < ' ' && c != '\t', c == 0x7f:
			report(at(), "", flaw.New("is this a text file? remove the character", "control character 0x%02x", c))
			return false
		}
		i += size
	}
	return true
}

// checkTokens rejects YAML features that scenarios do not support, and input that would make the
// parser slow.
func checkTokens(file string, tokens token.Tokens, report Reporter) bool {
	depth := 0
	line := 0
	dashes := 0
	for _, t := range tokens {
		if f := refuse(t.Type); f != nil {
			report(tokenPlace(file, t), "", f)
			return false
		}
		if t.Position.Line != line {
			line, dashes = t.Position.Line, 0
			if t.Position.Column > maxIndent && depth == 0 && t.Type != token.CommentType {
				report(tokenPlace(file, t), "", flaw.New("indent by two spaces per level", "this line is indented by more than %d columns", maxIndent))
				return false
			}
		}
		depth += nesting(t)
		switch t.Type {
		case token.SequenceEntryType, token.MappingValueType:
			dashes++
		case token.CollectEntryType:
			dashes = 0
		}
		if depth > maxNesting || dashes > maxNesting {
			report(tokenPlace(file, t), "", flaw.New("", "nested more than %d levels deep", maxNesting))
			return false
		}
	}
	return true
}

// detach removes all entries but the first from the list "platforms", so that they can be parsed
// one by one. further holds the removed entries, keyed by the list's first token. counted is the
// total number of tokens, where a short removed entry counts as one token.
func detach(tokens token.Tokens) (rest token.Tokens, further map[*token.Token][]token.Tokens, counted int) {
	tokens = slices.DeleteFunc(tokens, func(t *token.Token) bool { return t.Type == token.CommentType })
	further = map[*token.Token][]token.Tokens{}
	for i, end := 0, 0; i < len(tokens); i = end {
		first := tokens[i]
		flow := tokens[i].Type == token.SequenceStartType
		end = i + 1
		if i >= 2 && tokens[i-2].Value == "platforms" && (flow || first.Type == token.SequenceEntryType) {
			end = entryEnd(tokens, i, first)
		}
		rest = append(rest, tokens[i:end]...)
		for end > i+1 && end < len(tokens) && ((flow && tokens[end].Type == token.CollectEntryType) ||
			(!flow && tokens[end].Type == first.Type && tokens[end].Position.Column == first.Position.Column)) {
			entry := tokens[end:entryEnd(tokens, end, first)]
			end, counted = end+len(entry), counted+1
			if len(entry) > maxEntry {
				counted += len(entry) - 1
			}
			if flow {
				entry = slices.Concat(token.Tokens{first}, entry[1:], token.Tokens{token.SequenceEnd("]", entry[0].Position)})
			}
			further[first] = append(further[first], entry)
		}
	}
	return rest, further, counted + len(rest)
}

// entryEnd returns the index after the entry that starts at the dash, comma or bracket tokens[i].
func entryEnd(tokens token.Tokens, i int, first *token.Token) int {
	depth := 0
	for i++; i < len(tokens); i++ {
		t, before := tokens[i], tokens[i-1].Type
		ends := t.Type == token.CollectEntryType || t.Type == token.SequenceEndType
		if first.Type == token.SequenceEntryType {
			ends = t.Position.Column <= first.Position.Column && before != token.LiteralType && before != token.FoldedType
		}
		if ends && depth == 0 {
			break
		}
		depth += nesting(t)
	}
	return i
}

func nesting(t *token.Token) int {
	switch t.Type {
	case token.SequenceStartType, token.MappingStartType:
		return 1
	case token.SequenceEndType, token.MappingEndType:
		return -1
	}
	return 0
}

func refuse(t token.Type) *flaw.Flaw {
	switch t {
	case token.TagType:
		return flaw.New("remove the tag, or quote text that starts with !", "YAML tags are not supported in scenarios")
	case token.MappingKeyType:
		return flaw.New("write \"key: value\"", "complex keys (?) are not supported in scenarios")
	case token.DirectiveType:
		return flaw.New("remove it", "YAML directives (%%) are not supported in scenarios")
	}
	return nil
}

func tokenPlace(file string, t *token.Token) flaw.Place {
	if t == nil || t.Position == nil {
		return startOf(file)
	}
	return flaw.Place{File: file, Line: max(t.Position.Line, 1), Column: max(t.Position.Column, 1)}
}

// syntaxFault turns an error of the parser into a problem.
func syntaxFault(file string, err error) (flaw.Place, string, *flaw.Flaw) {
	var y yaml.Error
	if !errors.As(err, &y) {
		return startOf(file), "", flaw.New("", "not valid YAML: %s", FirstLine(err.Error()))
	}
	message := FirstLine(y.GetMessage())
	help := ""
	switch {
	case strings.Contains(message, `\t`) || strings.Contains(message, "\t"):
		message = "a tab where spaces are needed"
		help = "YAML is indented with spaces"
	case strings.Contains(message, "mapping value is not allowed"):
		help = "check the indentation, and quote text that contains \": \""
	case strings.Contains(message, "value is not allowed in this context"):
		help = "check the indentation; if a value begins with a quote and continues after it, put all of it in 'single quotes'"
	case strings.Contains(message, "non-map value"):
		help = "write \"key: value\""
	}
	return tokenPlace(file, y.GetToken()), "", flaw.New(help, "not valid YAML: %s", message)
}

// FirstLine shortens a message of the YAML library.
func FirstLine(s string) string {
	s, _, _ = strings.Cut(s, "\n")
	return flaw.Clip(s, 200)
}

// converter converts the YAML parser's syntax tree into nodes.
type converter struct {
	file    string
	report  Reporter
	further map[*token.Token][]token.Tokens // see detach
	anchors map[string]*Node                // nil while the anchor's value is being read
	size    int                             // file size in bytes, with the aliases so far expanded
	failed  bool
}

// alias returns a copy of the anchored value, so that an override changes only one use of the
// value.
func (c *converter) alias(name string, at flaw.Place, path string) *Node {
	n := c.anchors[name]
	if n == nil {
		c.report(at, path, flaw.New("write &NAME before an earlier value that does not contain the alias, or quote text that starts with *",
			"the alias %s has no anchor", flaw.Quote("*"+name)))
	} else if c.size += len(n.Flow()); c.size > MaxBytes {
		c.report(at, path, flaw.New("use templates or a CSV table", "with its aliases expanded, the file is larger than 1 MiB"))
	} else {
		alias := n.Clone()
		alias.At = at
		alias.TextAt = &n.At
		alias.MadeUp = true
		alias.AfterBareComma = false
		return alias
	}
	c.failed = true
	return &Node{At: at}
}

func (c *converter) node(a ast.Node, path string) *Node {
	if a == nil || c.failed {
		return &Node{At: startOf(c.file)}
	}
	n := &Node{At: tokenPlace(c.file, a.GetToken())}
	if t := a.GetToken(); t != nil && t.Prev != nil && t.Prev.Type == token.CollectEntryType {
		n.AfterBareComma = t.Position.Line == t.Prev.Position.Line && t.Position.Column == t.Prev.Position.Column+1
	}
	switch a := a.(type) {
	case *ast.NullNode:
	case *ast.AnchorNode:
		name := a.Name.GetToken().Value
		c.anchors[name] = nil
		c.anchors[name] = c.node(a.Value, path)
		return c.anchors[name]
	case *ast.AliasNode:
		return c.alias(a.Value.GetToken().Value, n.At, path)
	case *ast.MappingNode:
		// The parser gives the place of the first colon; people look for the first key.
		c.mapping(n, a.Values, path)
		if len(a.Values) > 0 {
			n.At = tokenPlace(c.file, a.Values[0].Key.GetToken())
		}
	case *ast.SequenceNode:
		n.Kind = List
		for _, entry := range c.further[a.Start] {
			parsed, err := parser.Parse(entry, 0, parser.AllowDuplicateMapKey())
			c.failed = err != nil
			if c.failed {
				c.report(syntaxFault(c.file, err))
				return n
			}
			a.Values = append(a.Values, parsed.Docs[0].Body.(*ast.SequenceNode).Values...)
		}
		for i, v := range a.Values {
			n.Items = append(n.Items, c.node(v, fmt.Sprintf("%s[%d]", path, i)))
		}
	case *ast.StringNode:
		n.Kind, n.Text = Scalar, a.Value
	case *ast.LiteralNode:
		n.Kind = Scalar
		if a.Value != nil {
			n.Text = a.Value.Value
		}
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		n.Kind, n.Text = Scalar, a.GetToken().Value
	default:
		c.report(n.At, path, flaw.New("", "this kind of YAML value (%s) is not supported in scenarios", a.Type()))
	}
	return n
}

// mapping converts a YAML mapping into n. The mapping's own keys override merged keys, and an
// earlier merged mapping overrides a later one.
func (c *converter) mapping(n *Node, values []*ast.MappingValueNode, path string) {
	n.Kind = Mapping
	lines := map[string]int{} // 0 for a merged key
	for _, v := range values {
		at := tokenPlace(c.file, v.Key.GetToken())
		key := v.Key.GetToken().Value
		if lines[key] > 0 {
			c.report(at, Join(path, key), flaw.New("keep one", "duplicate key; first defined on line %d", lines[key]))
			continue
		}
		lines[key] = at.Line
		switch v.Key.(type) {
		case *ast.StringNode, *ast.NullNode, *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
			n.Put(at, key, c.node(v.Value, Join(path, key)))
		case *ast.MergeKeyNode:
			merged := c.node(v.Value, path).Clone()
			for _, m := range append(merged.Items, merged) {
				if m.Kind != Mapping && (m != merged || m.Kind != List) && !c.failed {
					c.report(m.At, path, flaw.New("write <<: *NAME or <<: [*NAME, *OTHER]", "only mappings can be merged, not %v", m.Kind))
				}
				for _, e := range m.Entries {
					if _, seen := lines[e.Key]; !seen {
						lines[e.Key] = 0
						n.Entries = append(n.Entries, e)
					}
				}
			}
		default:
			c.report(at, path, flaw.New("write \"key: value\"", "a key must be a plain word"))
		}
	}
}

// RejoinCalls finds the calls that YAML has split at a comma, as in {do: f(a, b)}. It reports each
// call and joins the pieces again, so that the pieces cause no further problems.
func RejoinCalls(n *Node, path string, report Reporter) {
	if n == nil {
		return
	}
	for i := 0; i < len(n.Items); i++ {
		at := fmt.Sprintf("%s[%d]", path, i)
		pieces := rejoin(n.Items[i], at, report, len(n.Items)-i-1, func(k int) (string, bool) {
			return n.Items[i+1+k].Text, n.Items[i+1+k].Kind == Scalar
		})
		n.Items = slices.Delete(n.Items, i+1, i+1+pieces)
		RejoinCalls(n.Items[i], at, report)
	}
	for i := 0; i < len(n.Entries); i++ {
		e := n.Entries[i]
		pieces := rejoin(e.Value, Join(path, e.Key), report, len(n.Entries)-i-1, func(k int) (string, bool) {
			return n.Entries[i+1+k].Key, n.Entries[i+1+k].Value.Kind == Null
		})
		n.Entries = append(n.Entries[:i+1], n.Entries[i+1+pieces:]...)
		RejoinCalls(e.Value, Join(path, e.Key), report)
	}
}

// rejoin appends to a single value the pieces that close the value's brackets, and returns the
// number of pieces.
func rejoin(n *Node, path string, report Reporter, most int, piece func(k int) (string, bool)) int {
	open := func(text string) bool { return strings.Count(text, "(") > strings.Count(text, ")") }
	text, k := n.Text, 0
	for ; open(text); k++ {
		if k == min(most, maxPieces) {
			return 0
		}
		next, ok := piece(k)
		if !ok {
			return 0
		}
		text += ", " + next
	}
	if k > 0 {
		n.Text = text
		report(n.At, path, flaw.New("put it in quotes: "+flaw.Quote(text), "inside { } and [ ], YAML ends a value at the first comma"))
	}
	return k
}
