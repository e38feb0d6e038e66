package settings

import (
	"strings"
	"testing"
)

func TestFilesThatAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"rolle: both\n":                `did you mean "role"`,
		"role: both\nrole: worker\n":   "node.yaml:2: role is specified twice, first in node.yaml:1",
		"- a\n- b\n":                   "key: value",
		"join: {a: b}\n":               "a single value or a list",
		"join: [[a]]\n":                "a single value or a list",
		"join: [\"a,b\"]\n":            "must not contain a comma",
		"role: &x both\n":              "a single value or a list",
		"role: *x\n":                   "node.yaml",
		"1: b\n":                       "plain word",
		"role: [\n":                    "not valid YAML",
		strings.Repeat("a", maxFile+1): "the limit for a configuration file is",
		strings.Repeat("[", 2010):      "levels deep",
	} {
		if _, err := ParseFile("node.yaml", []byte(text), []string{"role", "join"}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want an error with %q", text, err, want)
		}
	}
}
