package timetable

import "testing"

func FuzzMoment(f *testing.F) {
	for _, seed := range [][2]string{{"7", "h"}, {"730", ClockDigits}, {"0700_0800", ""}, {"3", "15 min"}, {"2026-03-03 07:00", ""}} {
		f.Add(seed[0], seed[1])
	}
	f.Fuzz(func(t *testing.T, text, unit string) {
		if m, ok := ReadMoment(text, unit); ok && (m.At < 0 || m.Length < 0) {
			t.Errorf("%q in %q is %+v, want no negative time", text, unit, m)
		}
	})
}
