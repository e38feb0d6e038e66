package command

import (
	"strings"
	"testing"
)

func TestAModelThatNeedsOneRegionSaysWhy(t *testing.T) {
	const activation, remedy = "because its activation is one-after-another", "the activation in-batches"
	for _, c := range []struct {
		args []string
		code int
		want []string
	}{
		{[]string{"validate", "schelling"}, Done, []string{"1 region only (activation one-after-another)"}},
		{[]string{"plan", "schelling", "--end", "1s"}, Done, []string{activation, remedy}},
		{[]string{"check", "schelling", "--regions", "1,2"}, BadUsage, []string{activation, remedy}},
		{[]string{"run", "schelling", "--regions", "2"}, BadUsage, []string{remedy}},
	} {
		r := simnode(t.Context(), c.args...)
		said := r.stdout + r.stderr
		for _, want := range c.want {
			if r.code != c.code || !strings.Contains(said, want) {
				t.Errorf("%v: exit %d, want %d and %q:\n%s", c.args, r.code, c.code, want, said)
			}
		}
		if strings.Contains(said, "lookahead 0") {
			t.Errorf("%v names a lookahead that the user has not set:\n%s", c.args, said)
		}
	}
}
