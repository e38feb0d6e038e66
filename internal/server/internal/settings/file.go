package settings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/formats/yamltext"
	"github.com/simnode/simnode/textfile"
)

// maxFile limits a configuration file, in bytes.
const maxFile = 64 << 10

// ParseFile parses a configuration file: a YAML mapping from some of keys to scalars or lists of
// scalars. After an error in one entry, it still returns the values of the other entries.
func ParseFile(file string, data []byte, keys []string) (values map[string]Value, err error) {
	if len(data) > maxFile {
		return nil, fmt.Errorf("%s: %d bytes: the limit for a configuration file is %d", file, len(data), maxFile)
	}
	if data, err = textfile.DecodeYAML(data); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	documents, err := yamltext.Translate(string(data)).Documents()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	values = map[string]Value{}
	var errs []error
	for _, d := range documents {
		errs = append(errs, parseBody(file, d.Content[0], keys, values))
	}
	return values, errors.Join(errs...)
}

func parseBody(file string, body *yaml.Node, keys []string, values map[string]Value) error {
	if body.Tag == "!!null" {
		return nil
	}
	if body.Kind != yaml.MappingNode {
		return fmt.Errorf("%s:%d: write \"key: value\" on each line", file, body.Line)
	}
	var errs []error
	for pair := range slices.Chunk(body.Content, 2) {
		errs = append(errs, parseEntry(file, pair[0], pair[1], keys, values))
	}
	return errors.Join(errs...)
}

func parseEntry(file string, key, value *yaml.Node, keys []string, values map[string]Value) error {
	at := fmt.Sprintf("%s:%d", file, key.Line)
	if key.Tag != "!!str" {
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
	text, err := parseValue(value)
	if err != nil {
		return fmt.Errorf("%s: %s: %w", at, key.Value, err)
	}
	values[key.Value] = Value{text, at}
	return nil
}

// parseValue returns a scalar's text, or a list's items joined with commas.
func parseValue(n *yaml.Node) (string, error) {
	if n.Kind != yaml.SequenceNode {
		return parseScalar(n)
	}
	var items []string
	for _, v := range n.Content {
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

func parseScalar(n *yaml.Node) (string, error) {
	isBare := n.Anchor == "" && n.Style&yaml.TaggedStyle == 0
	if n.Kind != yaml.ScalarNode || n.Tag == "!!null" || !isBare {
		return "", errors.New("expected a single value or a list of values")
	}
	if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		return strings.TrimSpace(n.Value), nil
	}
	return n.Value, nil
}
