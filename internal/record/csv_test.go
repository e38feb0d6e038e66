package record

import "testing"

func TestTextIsNoFormula(t *testing.T) {
	for text, want := range map[string]string{
		"=1+2": "'=1+2", "+A1": "'+A1", "-2+3": "'-2+3", "@home": "'@home", "\t=A1": "'\t=A1", "-Inf": "'-Inf",
		"=MAX(1,2)": `"'=MAX(1,2)"`, "-": "-", "-1.5": "-1.5", "a=b": "a=b",
	} {
		if got := string(appendText(nil, []byte(text))); got != want {
			t.Errorf("%q is written as %q, want %q", text, got, want)
		}
	}
}
