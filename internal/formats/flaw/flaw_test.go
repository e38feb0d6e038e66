package flaw

import (
	"strings"
	"testing"
)

func TestLongTextIsCutBetweenCharacters(t *testing.T) {
	long := "a" + strings.Repeat("é", 40)
	if got, want := Quote(long), `"a`+strings.Repeat("é", 29)+`"...`; got != want {
		t.Errorf("quoted: %s, want %s", got, want)
	}
	if got := Clip(long, 4); got != "aé..." {
		t.Errorf("Clip returned %q, want \"aé...\"", got)
	}
}

func TestHelpFollowsTheTextIfThereIsAny(t *testing.T) {
	if with, without := New("remove it", "%d is odd", 3), New("", "odd"); with.String() != "3 is odd; remove it" || without.String() != "odd" {
		t.Errorf("got %q and %q, want \"3 is odd; remove it\" and \"odd\"", with, without)
	}
}
