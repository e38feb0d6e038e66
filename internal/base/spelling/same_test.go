package spelling

import "testing"

func TestAMatcherFindsTheOneNameWithTheSameKey(t *testing.T) {
	known := map[string]int{"T\u00f6\u00f6l\u00f6": 0, "Cafe\u0301": 0, "ab": 0, "AB": 0, "Άργος": 0}
	exact, caseless := Matcher(known, Key), Matcher(known, CaselessKey)
	for _, c := range []struct{ name, exact, caseless string }{
		{"To\u0308o\u0308lo\u0308", "T\u00f6\u00f6l\u00f6", "T\u00f6\u00f6l\u00f6"},
		{"Caf\u00e9", "Cafe\u0301", "Cafe\u0301"},
		{"CAF\u00c9", "CAF\u00c9", "Cafe\u0301"},
		{"ΆΡΓΟΣ", "ΆΡΓΟΣ", "Άργος"},
		{"Cafe", "Cafe", "Cafe"},
		{"AB", "AB", "AB"},
		{"Ab", "Ab", "Ab"},
	} {
		if exact(c.name) != c.exact || caseless(c.name) != c.caseless {
			t.Errorf("%+q gives %+q and %+q, want %+q and %+q",
				c.name, exact(c.name), caseless(c.name), c.exact, c.caseless)
		}
	}
}
