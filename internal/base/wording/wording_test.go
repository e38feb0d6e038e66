package wording

import (
	"strings"
	"testing"
)

func TestCountsAndListsAtTheirLimits(t *testing.T) {
	items := []string{"a", "b", "c"}
	for want, got := range map[string]string{
		"0 nodes":               Counted(0, "node"),
		"1 node":                Counted(1, "node"),
		"":                      MoreLikeIt(0),
		" (and 1 more like it)": MoreLikeIt(1),
		"a, b, and 1 more":      strings.Join(Abridge(items, 2), ", "),
		"a, b, c":               strings.Join(Abridge(items, 3), ", "),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
