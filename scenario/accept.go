package scenario

import (
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/scenario/internal/yamltree"
)

// readAccepted reads the list of accepted warnings. One entry needs no list.
func (l *loader) readAccepted() {
	n := l.root.Present(warning.AcceptKey)
	if n == nil || l.modelOwns(warning.AcceptKey) {
		return
	}
	items := []*node{n}
	if n.Kind == yamltree.List {
		items = n.Items
	}
	for _, item := range items {
		if item.Kind != yamltree.Mapping {
			l.accept(item, item.Text)
			continue
		}
		// Without quotes, YAML reads "code: subject" as a mapping.
		for _, e := range item.Entries {
			if e.Value.Kind == yamltree.Scalar {
				l.accept(item, e.Key+": "+e.Value.Text)
			} else {
				l.accept(e.Value, "")
			}
		}
	}
}

func (l *loader) accept(n *node, entry string) {
	code := warning.CodeOf(entry)
	if warning.IsCode(code) {
		l.scenario.AcceptWarnings = append(l.scenario.AcceptWarnings, entry)
		return
	}
	const help = `copy what stands in brackets at the end of the warning, such as "unused-input" ` +
		`or "unused-input: params.speed", or the list that --strict proposes`
	if code == "" {
		l.add(n.At, warning.AcceptKey, faultf(help, "expected a code, with at most one subject"))
		return
	}
	f := faultf(help, "%s is not the code of a warning", quote(code))
	if strings.Contains(code, ",") {
		f.Help = "write several as [" + entry + "]"
	} else if near := Nearest(code, warningCodes()); near != "" {
		f.Help = "did you mean " + quote(near) + "?"
	}
	l.add(n.At, warning.AcceptKey, f)
}

func warningCodes() (codes []string) {
	for _, kind := range warning.Kinds() {
		codes = append(codes, kind.Code)
	}
	return codes
}

func acceptSchema() object {
	entry := object{"type": []string{"string", "object"}, "examples": warningCodes()}
	return object{
		"type":  []string{"array", "string", "object", "null"},
		"items": entry,
		"description": "Warnings that are not shown, mark no verdict and pass --strict. " +
			`Each is a code, or "code: subject"; "only 1 code: subject" accepts no second one.`,
	}
}
