package yamltext_test

import (
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/yamltext"
)

// asJSON returns the value of a text, or its error.
func asJSON(text string) string {
	var value any
	if err := yamltext.Unmarshal([]byte(text), &value); err != nil {
		return err.Error()
	}
	data, _ := json.Marshal(value)
	return string(data)
}

// The releases have read these texts in this way, so stored scenarios may have them. The editor's
// page has a reader of its own, whose tests use the same file.
func TestSpellingsOutsideTheStandardKeepTheirMeaning(t *testing.T) {
	data, err := os.ReadFile("testdata/spellings.json")
	if err != nil {
		t.Fatal(err)
	}
	var spellings map[string]json.RawMessage
	if err := json.Unmarshal(data, &spellings); err != nil {
		t.Fatal(err)
	}
	for text, want := range spellings {
		if got := asJSON(text); got != string(want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestNodesHaveTheirPlacesInTheSource(t *testing.T) {
	documents, err := yamltext.Translate("# c\né: {a:1,b:x:y,c: &größe z}").Documents()
	if err != nil {
		t.Fatal(err)
	}
	columns := map[string]int{"a": 5, "1": 7, "b": 9, "x:y": 11, "c": 15, "z": 25}
	nodes := documents[0].Content[0].Content[1].Content
	if len(nodes) != len(columns) {
		t.Fatalf("got %d nodes, want %d", len(nodes), len(columns))
	}
	for _, n := range nodes {
		if n.Line != 2 || n.Column != columns[n.Value] {
			t.Errorf("%s is at %d:%d, want 2:%d", n.Value, n.Line, n.Column, columns[n.Value])
		}
	}
}

func TestMistakesHaveTheirPlacesInTheSource(t *testing.T) {
	for text, want := range map[string]string{
		"a: 1\n\tb: 2":       "line 2, column 1: not valid YAML: a tab",
		"{a:1,b:2,c:[3}":     "line 1, column 14: not valid YAML",
		"a: {b: c\n  d: e}":  "line 1, column 4: not valid YAML",
		"a: 1\nb\nc: 2":      "line 2, column 1: not valid YAML",
		"a:\n  b: 1\n c: 2":  "line 3, column 2: not valid YAML",
		"a: 1\nb: 2\na: 3\n": "line 3, column 1: ",
	} {
		if got := asJSON(text); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func FuzzEveryTextGivesDocumentsOrAPlace(f *testing.F) {
	for _, s := range []string{"", "{a:[- 1,'x']}", "a: |\n b\n---\n- &x \"\\ud83d", "]}: *\t!"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, err := yamltext.Translate(text).Documents()
		if e, ok := errors.AsType[*yamltext.Error](err); err != nil && (!ok || e.Line < 1 || e.Column < 1) {
			t.Errorf("got %v, want an error with a place", err)
		}
	})
}
