package yamltree

import (
	"testing"

	"github.com/simnode/simnode/internal/formats/flaw"
)

func TestWordsThatPyYAMLHasWrittenAsBoolsAreRestored(t *testing.T) {
	for text, want := range map[string]string{
		"record: {level: false, report: false}":       "record: {level: off, report: false}",
		"templates: {a: {rules: [{true: start}, 1]}}": "templates: {a: {rules: [{on: start}, 1]}}",
		// These stay as they are.
		"templates: {a: {rules: [{true: x, on: y}]}}": "",
		"templates: {a: {vars: {true: 1}}, b: null}":  "",
		"[record, templates]":                         "",
	} {
		report := func(_ flaw.Place, _ string, f *flaw.Flaw) { t.Errorf("%s: %s", text, f.Text) }
		root := Parse("f", []byte(text), report)
		RestoreWords(root)
		if want == "" {
			want = text
		}
		if got := root.Flow(); got != read(want) {
			t.Errorf("%s became %s, want %s", text, got, want)
		}
	}
}
