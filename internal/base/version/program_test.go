package version

import "testing"

func TestBuildsAreOneProgramOnlyIfBothAreListed(t *testing.T) {
	for _, c := range []struct {
		own, other, listed string
		want               bool
	}{
		{"a", "a", "", true},
		{"a", "b", "", false},
		{"a", "b", "a,b", true},
		{"a", "b", "b,c", false},
		{"a", "b", "a,c", false},
		{"", "", "", false},
		{"a", "", "a,", false},
	} {
		if got := isSameProgram(c.own, c.other, c.listed); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
