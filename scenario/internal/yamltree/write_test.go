package yamltree

import (
	"testing"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/formats/flaw"
)

func FuzzYAMLTextIsReadBack(f *testing.F) {
	for _, s := range []string{"", "1 d", "-3", "Null", "~", "a - b", "1e3", "0x1F", "a: b", "a #b", "[", " a",
		"10,000", `a\b"`, "\n\t\x00\x1b\x7f", "\u00a0\u2028\ufeff\U000e0001é", "12:30", "5 %", "-.inf"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if !utf8.ValidString(s) || len(s) > 1000 {
			return
		}
		q := Quote(s)
		n := Parse("f", []byte("a: "+q+"  # c\nb: ["+q+", {k: "+q+"}]\n"), func(_ flaw.Place, _ string, f *flaw.Flaw) {
			t.Fatalf("%s: got flaw %v, "+
				"want none",
				q, f)
		})
		list := n.Child("b")
		for _, v := range []*Node{n.Child("a"), list.Child("0"), list.Child("1").Child("k")} {
			if v.Kind != Scalar || v.Text != s {
				t.Errorf("%s is read as %q, want the scalar %q", q, v.Text, s)
			}
		}
	})
}
