package platform_test

import (
	"testing"
)

// onWednesday starts at 06:00, and has the table d.
func onWednesday(table string) string {
	return "start: 2025-01-01 06:00\ntables: {d: {" + table + "}}"
}

func TestTypedRotasHaveTheValuesOfTheirShifts(t *testing.T) {
	// The digits are for Wed 06:00, 14:00 and 22:00, Sat 05:00 and 06:00, and Mon 05:00.
	const digits = "observe(x, 1e5 * d(0 h) + 1e4 * d(8 h) + 1e3 * d(16 h) + " +
		"100 * d(71 h) + 10 * d(72 h) + d(119 h))"
	const daily, weekly = "repeat: 1 d, ", "repeat: 1 week, "
	const file = "file: d.csv, columns: "
	for _, c := range []struct {
		table, file string
		want        float64
	}{
		{daily + `rows: {"06:00-14:00": 3, "14:00–22:00": 2, "22:00-06:00": 1}`, "", 321131},
		{daily + `rows: {6 AM: 3, 2pm: 2, "10:00 p.m.": 1}`, "", 321131},
		{daily + `rows: {6-14: 3}, otherwise: 7`, "", 377737},
		{daily + `rows: {6-22: 3, 14-06: 2}, overlap: sum`, "", 352232},
		{daily + `rows: {6-22: 3, 14-06: 2}, overlap: last`, "", 322232},
		{daily + file + "{at: time, n: number}", "at,n\n6\u00a0AM,3\n2 PM,2\n10 PM,1\n", 321131},
		{daily + file + "{at: time, n: number}", "at,n\n6:00-14:00,3\n14-22,2\n22-6,1\n", 321131},
		{daily + file + "{a: h, b: h, n: number}", "a,b,n\n5.5,14,3\n14,22,2\n22,5.5,1\n", 321131},
		{weekly + `rows: {Mon-Fri: 5, "Sat,Sun": 2}`, "", 555225},
		{weekly + `rows: {"Mon-Fri 6:00": 5, "Mon-Fri 22:00": 1, weekend: 2}, otherwise: 7`, "", 551227},
		{
			weekly + "otherwise: 0, " + file + "{day: text, from: time, to: time, n: number}",
			"Day;From;To;N\nMon-Fri;06:00;22:00;3\nMon-Fri;22:00;06:00;2\nSat,Sun;;;1\n", 332210,
		},
		{weekly + file + "{day: text, at: time, n: number}", "day,at,n\nWed,2 pm,3\nSat,6:00,1\n", 133311},
		{
			file + "{date: text, at: time, n: number}",
			"date,at,n\n2024-12-31,9:00,1\n2025-01-01,2 PM,3\n2025-01-04,06:00,4\n", 133344,
		},
	} {
		s := scenarioOf(t, computing(onWednesday(c.table), digits), "d.csv", c.file)
		if got := s.Run().Number("x.mean"); got != c.want || len(s.Load().Warnings) > 0 {
			t.Errorf("%s with %q: got %v and %v, want %v", c.table, c.file, got, s.Load().Warnings, c.want)
		}
	}
}

func TestDoubtfulRotasNameTheCause(t *testing.T) {
	const use = "observe(x, d(now))"
	for table, want := range map[string]string{
		`repeat: 1 d, rows: {6-14: 3, 13-22: 2}`:        "both apply at 13:00",
		`repeat: 1 d, rows: {9-5: 3}`:                   "is ambiguous",
		`repeat: 1 d, rows: {Mon-Fri: 3}`:               "repeat: 1 week",
		`repeat: 1 d, rows: {6-14: 3}, otherwise: fail`: "no row covers 14:00 to 06:00",
		`repeat: 1 d, rows: {6-14: 3}, between: linear`: "cannot be interpolated",
		`repeat: 1 week, rows: {Mon 6-14: 3, 14-22: 2}`: "has no day",
		`repeat: 1 week, rows: {Sat,Sun: 3}`:            "in quotes",
		`rows: {"06:00-14:00": 3}`:                      "repeat: 1 d",
	} {
		scenarioOf(t, computing(onWednesday(table), use)).Refused(want)
	}
	const file = "repeat: 1 week, file: d.csv, columns: {day: text, a: time, b: time, n: number}"
	scenarioOf(t, computing(onWednesday(file), use), "d.csv", "day,a,b,n\nMon,,14:00,3").Refused("?-14:00")
	scenarioOf(t, computing(onWednesday("repeat: 1 week, rows: {Mon-Fri: 3}"), use)).Refused("Sat 00:00 to Mon 00:00")
}
