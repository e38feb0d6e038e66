package yamltext_test

import (
	"encoding/json"
	"errors"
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

// The releases have read these texts in this way, so stored scenarios may have them.
func TestSpellingsOutsideTheStandardKeepTheirMeaning(t *testing.T) {
	for text, want := range map[string]string{
		"{b:1}":                        `{"b":1}`,
		`{a:[1,2],b:{c:d},e:"x, y"}`:   `{"a":[1,2],"b":{"c":"d"},"e":"x, y"}`,
		"{at:12:30, a: it's: x}":       `{"a":"it's: x","at":"12:30"}`,
		"{a: http://x:80/y, b:/c}":     `{"a":"http://x:80/y","b:/c":null}`,
		"[12:30, b:]":                  `["12:30","b:"]`,
		"{, b: c]}":                    `{"b":"c]"}`,
		"a:\n  b: [{c: 1},\n{d: 2}\n]": `{"a":{"b":[{"c":1},{"d":2}]}}`,
		"-\n{a: 1}":                    `[{"a":1}]`,
		"[- 5]":                        `[[5]]`,
		"[\n - 1\n - 2,\n - 3\n]":      `[[1,2],[3]]`,
		" a: [-, %]\n b: ,x":           `{"a":["-","%"],"b":",x"}`,
		`a: "x"#comment`:               `{"a":"x"}`,
		`a: "\ud83d\ude00"`:            `{"a":"😀"}`,
		"a: &größe 1\nb: *größe":       `{"a":1,"b":1}`,
		"a:\n  \tb: 1\n  c: 2":         `{"a":{"b":1,"c":2}}`,
		"a: 5\tkm":                     `{"a":"5km"}`,
		"a:\n[1]\nb:\nc\nd:\ne: 1":     `{"a":[1],"b":"c","d":null,"e":1}`,
		"a: x\u2028y # \u0085 z: 1":    `{"a":"x\u2028y"}`,
		"a: |-\n  x  \n":               `{"a":"x"}`,
		"{1: 2024-01-01, b: 12e45}":    `{"1":"2024-01-01","b":"12e45"}`,
		"a: |\n  {b:1} # 'c\nd: {e:1}": `{"a":"{b:1} # 'c\n","d":{"e":1}}`,
		"a: x\n  {b:1}\nc: '{d:1}'":    `{"a":"x {b:1}","c":"{d:1}"}`,
	} {
		if got := asJSON(text); got != want {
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
