package quantity

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestTheFastWayReadsADateAsThePatternDoes(t *testing.T) {
	parts := [][]string{
		{"2024-02-29", "2025-02-29", "0000-01-01", "2024-1-011", "2024/01/31", "+024-01-31"},
		{" ", "T", "t", "  ", "_"},
		{"06:30", "23:59", "24:00", "6:30", "06:60", "06:3"},
		{"", ":05", ":60", ":5", ":05.25", ":05,5", ":05.0000000009", ":05.", ".5"},
		{"", "Z", "z", "+01:00", "-00:00", "-05:30", "+24:00", "+25:00", "+01:60", "+0100", "+01", " PM", " UTC", " "},
	}
	rapid.Check(t, func(t *rapid.T) {
		var text string
		for _, choices := range parts {
			text += rapid.SampledFrom(choices).Draw(t, "part")
		}
		got, gotZoned, ok := parseISODate(text)
		want, wantZoned, wantOK := parseAnyDate(text)
		if ok && (!wantOK || got.String() != want.String() || gotZoned != wantZoned) {
			t.Fatalf("%q: got %v, %t, want %v, %t, %t", text, got, gotZoned, want, wantZoned, wantOK)
		}
	})
}

func TestDatesAreReadAsProgramsWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"2025/03/03 00:00:00":                       "2025-03-03T00:00:00Z",
		"2025/03/03 00:00:00+00":                    "2025-03-03T00:00:00Z",
		"2025/03/03 06:00:00.250+0530":              "2025-03-03T00:30:00.25Z",
		"2025/3/3 6:00 PM":                          "2025-03-03T18:00:00Z",
		"2025/03/03":                                "2025-03-03T00:00:00Z",
		"2025-03-03 10:00:03.123456789 +0000 UTC":   "2025-03-03T10:00:03.123456789Z",
		"2025-03-03 10:00:00 -0500 EST m=+0.00012":  "2025-03-03T15:00:00Z",
		"2025-03-03 10:00:00 +0545 +0545":           "2025-03-03T04:15:00Z",
		"2025-03-03T10:00-03:00[America/Sao_Paulo]": "2025-03-03T13:00:00Z",
		"2025-03-03 10:00:00 GMT":                   "2025-03-03T10:00:00Z",
		"2025-03-03 10:00:00 UTC+02:00":             "2025-03-03T08:00:00Z",
		"2025-03-03t10:00:00.0000000001z":           "2025-03-03T10:00:00Z",
		"2025-03-03 10:00:00 +0100 UTC":             "",
		"2025-03-03 10:00:00 CET":                   "",
		"2025/13/03":                                "",
		"2025/03-03":                                "",
		"03/03/2025":                                "",
	} {
		date, _, ok := ParseDate(text)
		if got := date.UTC().Format(time.RFC3339Nano); ok != (want != "") || ok && got != want {
			t.Errorf("%s: got %s, %t, want %q", text, got, ok, want)
		}
	}
}
