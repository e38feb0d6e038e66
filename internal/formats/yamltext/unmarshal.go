package yamltext

import (
	"errors"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Unmarshal decodes the first document that is not empty. Keys and dates are text, as in JSON. So
// is a number such as 12e45, which has no decimal point and may be the hash of a commit.
func Unmarshal(text []byte, out any) error {
	documents, err := Translate(string(text)).Documents()
	if err != nil {
		return err
	}
	for _, d := range documents {
		if root := d.Content[0]; root.Tag != "!!null" {
			markText(root)
			return firstProblem(root.Decode(out))
		}
	}
	return nil
}

func markText(n *yaml.Node) {
	isGuess := n.Tag == "!!timestamp" || (n.Tag == "!!float" && !strings.Contains(n.Value, "."))
	if isGuess && n.Style&yaml.TaggedStyle == 0 {
		n.Tag = "!!str"
	}
	for i, below := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if isKey && below.Kind == yaml.ScalarNode && below.Tag != "!!merge" {
			below.Tag = "!!str"
		}
		markText(below)
	}
}

// firstProblem shortens the library's list of values that do not fit to one line.
func firstProblem(err error) error {
	if all, ok := errors.AsType[*yaml.LoadErrors](err); ok && len(all.Errors) > 0 {
		e := all.Errors[0]
		return &Error{Line: e.Mark.Line, Column: e.Mark.Column, Problem: e.Message}
	}
	return err
}
