package yamltree

import (
	"fmt"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/flaw"
)

// read returns a text in flow style, or its problems.
func read(text string) string {
	var problems []string
	n := Parse("f", []byte(text), func(at flaw.Place, _ string, f *flaw.Flaw) {
		problems = append(problems, fmt.Sprintf("%d:%d: %s", at.Line, at.Column, f.Text))
	})
	if len(problems) > 0 {
		return strings.Join(problems, "\n")
	}
	return n.Flow()
}

func TestAliasesMeanWhatIsWrittenOut(t *testing.T) {
	for text, want := range map[string]string{
		"a: &x 5 km\nb: *x\nc: [*x, *x]":                            "{a: 5 km, b: 5 km, c: [5 km, 5 km]}",
		"a: &x\n  k: 1\nb: *x\nc: &x [2]\nd: {e: *x}":               "{a: {k: 1}, b: {k: 1}, c: [2], d: {e: [2]}}",
		"a: &x {k: 1, l: 2}\nb:\n  m: 0\n  <<: *x\n  k: 3":          "{a: {k: 1, l: 2}, b: {m: 0, k: 3, l: 2}}",
		"- &x {k: 1}\n- &y {k: 2, l: 2}\n- {l: 3, <<: [*x, *y]}":    "[{k: 1}, {k: 2, l: 2}, {l: 3, k: 1}]",
		"a: {<<: &x {k: 1}, k: 2}\nb: *x":                           "{a: {k: 2}, b: {k: 1}}",
		"a: &x |\n  go\nb: *x\nc: &n\nd: *n\n\"<<\": 1\ne: a *b &c": `{a: "go\n", b: "go\n", c: null, d: null, "<<": 1, e: "a *b &c"}`,
		"a: &x {k: 1}\nb: {<<: *x, k: 2, k: 3}":                     "2:19: duplicate key; first defined on line 2",
		"a: &x k\n*x : 1":                                           "2:1: a key must be a plain word",
	} {
		if got := read(text); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestEachUseOfAnAnchorChangesAlone(t *testing.T) {
	n := Parse("f", []byte("a: &x {k: {l: 1}}\nb: *x\nc: {<<: *x}\n"), nil)
	for _, key := range []string{"a", "b"} {
		n.Child(key).Child("k").Put(flaw.Place{}, "l", &Node{Kind: Scalar, Text: key})
	}
	if got := n.Flow(); got != "{a: {k: {l: a}}, b: {k: {l: b}}, c: {k: {l: 1}}}" {
		t.Errorf("got %s, want {a: {k: {l: a}}, b: {k: {l: b}}, c: {k: {l: 1}}}", got)
	}
}

func listed(n int) string {
	return "platforms:\n" + strings.Repeat("  - {template: raft, at: {lat: 40.1234 deg, lon: -73.1234 deg}}\n", n)
}

func keys(n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, "k%d: 1\n", i)
	}
	return text.String()
}

func TestLongMappingsAndListsAreReadUpToTheLimit(t *testing.T) {
	for text, want := range map[string]string{
		listed(1200) + "  - {a: [b}\n":                    "1202:",
		listed(1200) + "  - {a: 1, a: 2}\n":               "1202:12: duplicate key",
		listed(1) + strings.Repeat("  - 1\n", MaxEntries): "2:3: the file has a mapping or list of 20001 entries",
		keys(MaxEntries):                                  "{k0: 1, k1: 1",
		keys(MaxEntries + 1):                              "1:1: the file has a mapping or list of 20001 entries",
	} {
		if got := read(text); !strings.HasPrefix(got, want) {
			t.Errorf("got %.200s, want %s", got, want)
		}
	}
}

func BenchmarkParse10000Platforms(b *testing.B) {
	text := []byte(listed(10_000))
	for b.Loop() {
		if n := Parse("f", text, nil); len(n.Child("platforms").Items) != 10_000 {
			b.Fatalf("got %d entries, want 10000", len(n.Child("platforms").Items))
		}
	}
}
