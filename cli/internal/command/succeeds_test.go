package command

import (
	"encoding/json"
	"testing"
)

func succeeds(t *testing.T, args ...string) string {
	t.Helper()
	r := simnode(t.Context(), args...)
	if r.code != Done {
		t.Fatalf("%v: exit code %d: %s", args, r.code, r.stderr)
	}
	return r.stdout
}

func digestOfRun(t *testing.T, args ...string) string {
	t.Helper()
	var s struct{ Digest string }
	out := succeeds(t, append([]string{"run", "-o", "json", "--out", t.TempDir()}, args...)...)
	if err := json.Unmarshal([]byte(out), &s); err != nil || s.Digest == "" {
		t.Fatal(out, err)
	}
	return s.Digest
}
