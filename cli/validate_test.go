package cli

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
)

func TestValidateShowsTheWarningsOfRunAndSweep(t *testing.T) {
	file := filepath.Join(tempDirWith(t, map[string]string{
		"s.yaml": "model: queue\nparams: {stations: s.csv}\nsweep: {vary: {params.servers: [1, 2]}}\n",
		"s.csv":  "name,service\ndesk,5\n",
	}), "s.yaml")
	r := simnode(t.Context(), "validate", file)
	if r.code != Done || strings.Count(r.stderr, "warning: ") != 2 ||
		!strings.Contains(r.stderr, "params.servers: not used") || !strings.Contains(r.stderr, `"5" has no unit`) {
		t.Errorf("got %+v", r)
	}
	var v verdict
	r = simnode(t.Context(), "validate", file, "-o", "json")
	if err := json.Unmarshal([]byte(r.stdout), &v); err != nil || !v.OK || len(v.Warnings) != 2 || r.stderr != "" {
		t.Errorf("got %+v, %v", r, err)
	}
}

func TestModelsSaysWhenInputIsUsed(t *testing.T) {
	text := strings.Join(strings.Fields(simnode(t.Context(), "models", "queue").stdout), " ")
	for _, want := range []string{"not used if params.stations is given", "a bare number is in s"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in %s", want, text)
		}
	}
}
