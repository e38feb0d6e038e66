package settings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/textfile"
)

// Limits of a configuration file, in bytes and in YAML tokens. The tokens are counted before
// parsing, because the parser recurses and deep nesting could exhaust the stack.
const (
	maxFile   = 64 << 10
	maxTokens = 2000
)

// ParseFile parses a configuration file: a YAML mapping from some of keys to scalars or lists of
// scalars. After an error in one entry, it still returns the values of the other entries.
func ParseFile(file string, data []byte, keys []string) (values map[string]Value, err error) {
	if len(data) > maxFile {
		return nil, fmt.Errorf("%s: %d bytes: the limit for a configuration file is %d", file, len(data), maxFile)
	}
	if data, err = textfile.DecodeYAML(data); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	defer func() {
		if v := recover(); v != nil {
			values, err = nil, fmt.Errorf("%s: the YAML parser cannot read this file (%v): write \"key: value\" on each line", file, v)
		}
	}()
	tokens := lexer.Tokenize(string(data))
	if len(tokens) > maxTokens {
		return nil, fmt.Errorf("%s: %d YAML tokens: the limit for a configuration file is %d", file, len(tokens), maxTokens)
	}
	doc, err := parser.Parse(tokens, 0, parser.AllowDuplicateMapKey())
	if err != nil {
		return nil, fmt.Errorf("%s: not valid YAML: %s", file, strings.SplitN(err.Error(), "\n", 2)[0])
	}
	values = map[string]Value{}
	var errs []error
	for _, d := range doc.Docs {
		errs = append(errs, parseBody(file, d.Body, keys, values))
	}
	return values, errors.Join(errs...)
}

func parseBody(file string, body ast.Node, keys []string, values map[string]Value) error {
	switch b := body.(type) {
	case nil, *ast.CommentGroupNode, *ast.NullNode:
		return nil
	case *ast.MappingNode:
		var errs []error
		for _, v := range b.Values {
			errs = append(errs, parseEntry(file, v, keys, values))
		}
		return errors.Join(errs...)
	case *ast.MappingValueNode:
		return parseEntry(file, b, keys, values)
	}
	return fmt.Errorf("%s: write \"key: value\" on each line", place(file, body.GetToken()))
}

func place(file string, t *token.Token) string {
	if t == nil || t.Position == nil {
		return file
	}
	return fmt.Sprintf("%s:%d", file, t.Position.Line)
}

func parseEntry(file string, e *ast.MappingValueNode, keys []string, values map[string]Value) error {
	at := place(file, e.Key.GetToken())
	key, ok := e.Key.(*ast.StringNode)
	if !ok {
		return fmt.Errorf("%s: a key must be a plain word", at)
	}
	if !slices.Contains(keys, key.Value) {
		if near := spelling.Nearest(key.Value, keys); near != "" {
			return fmt.Errorf("%s: unknown key %q: did you mean %q?", at, key.Value, near)
		}
		return fmt.Errorf("%s: unknown key %q: valid keys are %s", at, key.Value, strings.Join(keys, ", "))
	}
	if before, twice := values[key.Value]; twice {
		return fmt.Errorf("%s: %s is specified twice, first in %s", at, key.Value, before.From)
	}
	text, err := parseValue(e.Value)
	if err != nil {
		return fmt.Errorf("%s: %s: %w", at, key.Value, err)
	}
	values[key.Value] = Value{text, at}
	return nil
}

// parseValue returns a scalar's text, or a list's items joined with commas.
func parseValue(n ast.Node) (string, error) {
	list, ok := n.(*ast.SequenceNode)
	if !ok {
		return parseScalar(n)
	}
	var items []string
	for _, v := range list.Values {
		item, err := parseScalar(v)
		if err != nil {
			return "", err
		}
		if strings.Contains(item, ",") {
			return "", fmt.Errorf("%q: a list item must not contain a comma", item)
		}
		items = append(items, item)
	}
	return strings.Join(items, ","), nil
}

func parseScalar(n ast.Node) (string, error) {
	switch n := n.(type) {
	case *ast.StringNode:
		return n.Value, nil
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode:
		return n.GetToken().Value, nil
	case *ast.LiteralNode:
		return strings.TrimSpace(n.Value.Value), nil
	}
	return "", fmt.Errorf("expected a single value or a list of values")
}
