package command

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/saved"
)

func TestSyncIsUsedOrNamed(t *testing.T) {
	file, out := probeFile(t, "")
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"run --sync conservative --regions 2", Done, "\nsync       conservative\n"},
		{"run --sync speculative --regions 2", Done, "\nsync       speculative: "},
		{"run --sync speculative --workers 1", Done, "\n  --sync speculative: not used, because the run has one region"},
		{"run --sync speculative --set params.lookahead=0s", Done, "not used, because the model has lookahead 0"},
		{"run --sync=", BadUsage, "expected auto, conservative or speculative"},
		{"run --sync optimistic", BadUsage, "expected auto, conservative or speculative"},
	} {
		r := simnode(t.Context(), append(strings.Fields(c.args), file, "--out", out)...)
		if r.code != c.code || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%s: exit %d, want %d and %q\n%s%s", c.args, r.code, c.code, c.want, r.stdout, r.stderr)
		}
	}
}

func TestSyncReachesNodesAndIsRemembered(t *testing.T) {
	t.Parallel()
	file, out := probeFile(t, "")
	data := filepath.Join(t.TempDir(), "d")
	r := program(t, "run", file, "--out", out, "--data", data, "--nodes", "2", "--pace", "1000", "--sync", "speculative")
	if !strings.Contains(r.stdout, "nodes do not speculate at a pace") {
		t.Errorf("exit %d: %s%s", r.code, r.stdout, r.stderr)
	}
	if d, err := saved.Open(data, false); err != nil || d.Settings.Spec().Sync != "speculative" {
		t.Errorf("stored %+v (%v)", d, err)
	}
}
