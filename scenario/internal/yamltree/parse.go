package yamltree

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/formats/yamltext"
	"github.com/simnode/simnode/textfile"
)

// Limits on a scenario file.
const (
	MaxBytes = 1 << 20
	// MaxEntries limits each mapping and list, because their readers compare the entries in pairs.
	MaxEntries = 20_000
	maxPieces  = 16 // limits the pieces of a call that YAML has split at commas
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
	text := yamltext.Translate(string(data))
	if len(text.Advanced) > 0 {
		sign := text.Advanced[0]
		report(flaw.Place{File: file, Line: sign.Line, Column: sign.Column}, "", refuse(sign.Character))
		return nil
	}
	documents, err := text.Documents(yaml.WithPlugin(anyAlias{}))
	if e, ok := errors.AsType[*yamltext.Error](err); ok {
		report(flaw.Place{File: file, Line: e.Line, Column: e.Column}, "", flaw.New(e.Help, "%s", e.Problem))
		return nil
	}
	if len(documents) == 0 {
		return &Node{At: startOf(file)}
	}
	c := converter{file: file, text: text, report: report, anchors: map[string]*Node{}, size: len(data)}
	if len(documents) > 1 {
		report(c.place(&documents[1]), "", flaw.New("keep one", "a scenario must be a single YAML document, but a second one starts here"))
		return nil
	}
	root = c.node(documents[0].Content[0], "")
	if c.failed {
		return nil
	}
	return root
}

func startOf(file string) flaw.Place { return flaw.Place{File: file, Line: 1, Column: 1} }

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

// refuse returns the flaw of one of yamltext.Text.Advanced.
func refuse(sign rune) *flaw.Flaw {
	switch sign {
	case '!':
		return flaw.New("remove the tag, or quote text that starts with !", "YAML tags are not supported in scenarios")
	case '?':
		return flaw.New("write \"key: value\"", "complex keys (?) are not supported in scenarios")
	}
	return flaw.New("remove it", "YAML directives (%%) are not supported in scenarios")
}

// anyAlias makes the library accept every alias. The converter looks the anchors up, because it
// knows the path of an alias that has none.
type anyAlias struct{}

func (a anyAlias) NewAliasDataContext(yaml.AliasDataServices) (yaml.AliasDataContext, error) {
	return a, nil
}
func (anyAlias) BeginDocument() error                  { return nil }
func (anyAlias) EndDocument() error                    { return nil }
func (anyAlias) DefineAnchor(string, *yaml.Node) error { return nil }
func (anyAlias) ResolveAlias(string) (*yaml.Node, bool, error) {
	return &yaml.Node{Kind: yaml.ScalarNode}, true, nil
}

// converter converts the YAML parser's syntax tree into nodes.
type converter struct {
	file    string
	text    *yamltext.Text
	report  Reporter
	anchors map[string]*Node // nil while the anchor's value is being read
	size    int              // file size in bytes, with the aliases so far expanded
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

func (c *converter) place(y *yaml.Node) flaw.Place {
	return flaw.Place{File: c.file, Line: y.Line, Column: y.Column}
}

func (c *converter) node(y *yaml.Node, path string) *Node {
	if c.failed {
		return &Node{At: startOf(c.file)}
	}
	n := &Node{At: c.place(y), AfterBareComma: c.text.Before(y) == ','}
	if y.Anchor != "" {
		c.anchors[y.Anchor] = nil
		defer func() { c.anchors[y.Anchor] = n }()
	}
	switch {
	case y.Kind == yaml.AliasNode:
		return c.alias(y.Value, n.At, path)
	case y.Kind == yaml.MappingNode:
		c.checkEntries(len(y.Content)/2, n.At, path)
		c.mapping(n, y.Content, path)
	case y.Kind == yaml.SequenceNode:
		c.checkEntries(len(y.Content), n.At, path)
		n.Kind = List
		for i, item := range y.Content {
			n.Items = append(n.Items, c.node(item, fmt.Sprintf("%s[%d]", path, i)))
		}
	case y.Tag != "!!null":
		n.Kind = Scalar
		n.Text = y.Value
	}
	return n
}

func (c *converter) checkEntries(count int, at flaw.Place, path string) {
	if count > MaxEntries {
		c.failed = true
		c.report(at, path, flaw.New("put large data into a CSV table",
			"the file has a mapping or list of %d entries; the limit is %d", count, MaxEntries))
	}
}

// mapping converts the alternating keys and values of a YAML mapping into n. The mapping's own keys
// override merged keys, and an earlier merged mapping overrides a later one.
func (c *converter) mapping(n *Node, content []*yaml.Node, path string) {
	n.Kind = Mapping
	if len(content) > 0 {
		n.At = c.place(content[0]) // People look for the first key, not for the brace.
	}
	lines := map[string]int{} // 0 for a merged key
	for pair := range slices.Chunk(content, 2) {
		if c.failed {
			return
		}
		key, value := pair[0], pair[1]
		at := c.place(key)
		isMissing := key.Tag == "!!null" && key.Value == ""
		if key.Kind != yaml.ScalarNode || key.Anchor != "" || isMissing {
			c.report(at, path, flaw.New("write \"key: value\"", "a key must be a plain word"))
			continue
		}
		line, isSet := lines[key.Value]
		if line > 0 {
			c.report(at, Join(path, key.Value), flaw.New("keep one", "duplicate key; first defined on line %d", line))
			continue
		}
		lines[key.Value] = at.Line
		switch {
		case key.Tag == "!!merge":
			c.merge(n, c.node(value, path).Clone(), lines, path)
		case isSet:
			n.Put(at, key.Value, c.node(value, Join(path, key.Value)))
		default:
			n.Entries = append(n.Entries, &Entry{Key: key.Value, At: at, Value: c.node(value, Join(path, key.Value))})
		}
	}
}

// merge adds the entries of a mapping, or of a list of mappings, whose keys are not yet in lines.
func (c *converter) merge(n, merged *Node, lines map[string]int, path string) {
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
