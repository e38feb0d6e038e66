package version

import (
	"strings"
	"testing"
)

func TestAListOfBuildsCountsOnlyIfItHasThisOne(t *testing.T) {
	for _, c := range []struct{ own, listed, want string }{
		{"a", "", "a"},
		{"a", "b,a", "a b"},
		{"a", "b,c", "a"},
		{"a", "a,", "a"},
		{"", "", ""},
	} {
		if got := strings.Join(buildsOf(c.own, c.listed), " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
