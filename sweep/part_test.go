package sweep

import "testing"

func TestPartsCountFromZeroOrOne(t *testing.T) {
	for text, want := range map[string]Part{"0/3": {0, 3}, "2/3": {2, 3}, "3/3": {0, 3}, "1/1": {0, 1}, "7": {7, maxParts}} {
		if got, err := ParsePart(text); err != nil || got != want {
			t.Errorf("%s gives %+v, %v; want %+v", text, got, err, want)
		}
	}
	for _, text := range []string{"4/3", "-1/3", "0/0", "1/100001", "1/", "-1", "a/3", ""} {
		if got, err := ParsePart(text); err == nil {
			t.Errorf("%q gives %+v, want an error", text, got)
		}
	}
}
