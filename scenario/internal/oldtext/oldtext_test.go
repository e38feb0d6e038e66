package oldtext

import "testing"

func TestStoredFilesKeepTheirText(t *testing.T) {
	for data, want := range map[string]string{
		"Z\xfcrich \x96 5\x80":            "Zürich – 5€",
		"Zürich, Gen\xe8ve":               "Zürich, Genève",
		"a\x00,\x00\xe9\x00\n\x00":        "a,é\n",
		"\x00a\x00,\x00\xe9\x00\n":        "a,é\n",
		"a\x00,\x00b\x00\n\x00\x1a":       "a,b\n",
		"a\x00\x00\x00b\x00\x00\x00":      "ab",
		"N\x00N\x00\x00,\x00,\x00,\x00\n": "一一,,,\n", // begins like the other byte order
		"# \xcc\xee\xf1\xea\nname\n":      "# \ufffd\ufffd\ufffd\ufffd\nname\n",
		"name,note\nAnna,\x00\n":          "name,note\nAnna,\ufffd\n",
	} {
		if got := string(ToUTF8([]byte(data))); got != want {
			t.Errorf("%q: got %q, want %q", data, got, want)
		}
	}
}
