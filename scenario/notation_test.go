package scenario

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestCoordinates(t *testing.T) {
	for text, want := range map[string]float64{
		"34.6 S": -34.6, "34.6°S": -34.6, "S34.6": -34.6, "s 34,6": -34.6, "34.6N": 34.6, "034.5 deg N": 34.5,
		`34°36'S`: -34.6, `34° 36′ 18″ N`: 34.605, `34°36'18"S`: -34.605, `34°35'60"`: 0, "34 36 18 S": -34.605,
		"-0°30'": -0.5, "34:36:18": 34.605, "N34°36.3'": 34.605, "08-09-00N": 8.15, `34°36'09,0''S`: -34.6025,
		// 0 means that the text is rejected.
		"34.6 W": 0, "-34.6 S": 0, "N 34.6 S": 0, "34.5°30'": 0, "3436S": 0, "34 36": 0,
	} {
		lines, p := loadDepot(t, "params: {vans: t.csv}", "name;lat\na;"+text)
		if want == 0 && len(lines) == 1 && strings.HasPrefix(lines[0], "refused") {
			continue
		}
		if len(lines) > 0 || p.Vans[0].Lat != want {
			t.Errorf("%s: got %v, %q; want %v", text, p.Vans, lines, want)
		}
	}
}

func TestTablesInOtherNotations(t *testing.T) {
	for table, want := range map[string]string{
		"name,load,gain\na,12.5%,-3 %":                                    "[{a 0s 0s 1 0 0 0.125 -0.03}]",
		"name;load (%);gain_pct\na;12,5;7":                                "[{a 0s 0s 1 0 0 0.125 0.07}]",
		"name,service (min),DUE_H\na,1:30,1:30":                           "[{a 1m30s 1h30m 1 0 0 0 0}]",
		"name,due\na,2024-03-02\nb,2024-03-01T06:00":                      "[{a 0s 1d 1 0 0 0 0} {b 0s 6h 1 0 0 0 0}]",
		"name,service,due\na,2024-03-01 23:00:30Z,2024-03-02T02:00+02:00": "[{a 23h30s 1d 1 0 0 0 0}]",
	} {
		if lines, p := loadDepot(t, "params: {vans: t.csv}", table); fmt.Sprint(p.Vans) != want {
			t.Errorf("%q: got %v, %q", table, p.Vans, lines)
		}
	}
	if _, p := loadDepot(t, "params: {demand: t.csv}", "factor\r\n0,5371\r\n1\r\n1,250\r\n"); fmt.Sprint(p.Demand) != "[{0.5371} {1} {1.25}]" {
		t.Errorf("one column with decimal commas: got %v", p.Demand)
	}
}

func TestDatesCountFromTheStart(t *testing.T) {
	o, p := depot(t, "start: 2024-02-28 12:00\nend: 2024-03-02\nparams: {vans: t.csv}", "name,due\na,2024-03-01")
	s, err := Load("s.yaml", o)
	if err != nil || len(s.Warnings) > 0 || p.Vans[0].Due != 36*sim.Hour || s.Program.End != sim.Time(60*sim.Hour) {
		t.Fatalf("got %v, %v", p.Vans, err)
	}
	for text, want := range map[string]string{
		"start: 2024-03-02\nparams: {vans: t.csv}": `t.csv:2:3: .*before the start`,
		"start: 2024-02-30":                        `start: "2024-02-30" is not a date`,
		"end: 2024-03-02":                          `has no start`,
	} {
		got, _ := loadDepot(t, text, "name,due\na,2024-03-01")
		wantLines(t, text, got, "^refused: .*"+want)
	}
}

func TestPointsInTime(t *testing.T) {
	for _, c := range []struct {
		start, cell, due string
		want             []string
	}{
		{"2024-03-01 06:00", "8:30 am", "2h30m", nil},
		{"2024-03-01 06:00", "5:00 am", "23h", []string{`on the next day`}},
		{"2024-03-01 06:00", "08:30:00", "2h30m", nil},
		{"2024-03-01 06:00", "8:30 h", "8h30m", nil},
		{"2024-03-01 06:00", "2024-03-01 06:00 PM", "12h", nil},
		{"2024-03-01 06:00", "2024-03-01 08:30+01:00", "1h30m", []string{`start has none`}},
		{"2024-03-01T06:00+01:00", "2024-03-01 08:30", "2h30m", nil},
		{"2024-03-01T06:00-05:00", "2024-03-01 12:00Z", "1h", nil},
		{"2024-03-01", "2024-03-09", "8d", []string{`^t.csv:2:1: params.vans.due: 8d is not before the end`}},
		{"2024-03-01", "2024-03-01 06:00 EST", "", []string{`^refused: .*expected an ISO date`}},
	} {
		got, p := loadDepot(t, "start: "+c.start+"\nparams: {vans: t.csv}", "name,due\na,"+c.cell)
		wantLines(t, c.cell, got, c.want...)
		if c.due != "" && (len(p.Vans) != 1 || p.Vans[0].Due.String() != c.due) {
			t.Errorf("%s from %s: got %v, want %s", c.cell, c.start, p.Vans, c.due)
		}
	}
	for _, cell := range []string{"9:30 am", "2024-03-01 09:30"} {
		got, _ := loadDepot(t, "start: 2024-03-01\nparams: {vans: t.csv}", "name,service\na,"+cell)
		wantLines(t, cell, got, `params.vans.service: .* is a point in time`)
	}
	const six = "start: 2024-03-01 06:00\nend: 9:00 am\nparams: {demand: t.csv}"
	got, _ := loadDepot(t, six, "time,factor\n00:00,1\n01:00,1")
	wantLines(t, "rows from midnight", got, `contains "00:00", but is used for time 0s`)
	o, _ := depot(t, six, "time,factor\n06:00,1\n07:00,1")
	if s, err := Load("s.yaml", o); err != nil || len(s.Warnings) > 0 || s.Program.End != sim.Time(3*sim.Hour) {
		t.Errorf("rows from the start: got %+v, %v", s, err)
	}
}

func gzipped(t *testing.T, text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write([]byte(text)); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestGzipTables(t *testing.T) {
	whole := gzipped(t, "name\na\n") + gzipped(t, "b\n")
	if lines, p := loadDepot(t, "params: {vans: t.csv}", whole); len(lines) > 0 || len(p.Vans) != 2 {
		t.Errorf("got %v, %q", p.Vans, lines)
	}
	lines, _ := loadDepot(t, "params: {vans: t.csv}", whole[:len(whole)-3])
	wantLines(t, "cut short", lines, `^refused: t.csv.*gzip file is damaged`)
}

func TestLargeTablesAreRefusedUnread(t *testing.T) {
	bomb := strings.Repeat(gzipped(t, strings.Repeat("a\n", 1<<19)), maxTable>>20+1)
	for _, table := range []string{"", bomb} {
		o, _ := depot(t, "params: {vans: t.csv}", table)
		if table == "" {
			if err := os.Truncate("t.csv", maxTable+1); err != nil {
				t.Fatal(err)
			}
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Pack("s.yaml", o)
		runtime.ReadMemStats(&after)
		wantLines(t, "large", []string{fmt.Sprint(err)}, `larger than 256 MiB`)
		if used := after.TotalAlloc - before.TotalAlloc; used > maxTable/8 {
			t.Errorf("the refusal took %d MB", used>>20)
		}
	}
}

// FuzzNotations checks that any cell yields a value or a problem, and only one-line warnings.
func FuzzNotations(f *testing.F) {
	for _, seed := range []string{`34°36'18"S`, "N 1,5", "1:30", "2 d 1:30:00 pm", "PT1,5H", "50 %", "2024-01-01T00:00+01", "50 100", "1 h 1 h"} {
		f.Add(seed)
	}
	fields, err := paramFields(sim.Define(sim.Model{}, func(*sim.Builder, *depotParams) error { return nil }))
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var r problemList
		for _, c := range fields[0].columns {
			c.listLikelihood(text)
			newTableReader(fields[0], "vans", "t.csv", strings.NewReader("name\t"+c.name+"\na\t"+text), &r).read()
		}
		newTableReader(fields[1], "demand", "t.csv", strings.NewReader("factor\thour\n1\t"+text+"\n1\t"+text), &r).read()
		for _, w := range r.warnings {
			if w.Line < 1 || w.Column < 1 || strings.Contains(w.String(), "\n") {
				t.Errorf("warning %q", w)
			}
		}
	})
}

func TestADeclarationSaysHowPlainNumbersAreMeant(t *testing.T) {
	type row struct {
		Growth float64 `col:"growth" default:"5%"`
		Faults float64 `col:"faults_per_year" default:"0"`
	}
	type params struct {
		Growth float64 `param:"growth" default:"5%"`
		Faults float64 `param:"faults_per_km_year" default:"0"`
		Rows   []row   `param:"rows" table:"yes" default:""`
	}
	var got string
	m := sim.Define(sim.Model{Name: "m"}, func(b *sim.Builder, p *params) error {
		got = fmt.Sprint(*p)
		b.SetEnd(1)
		sim.Add(sim.DefineKind[towerState](b, "van", ""), sim.Vec{}, towerState{})
		return nil
	})
	for _, c := range []struct{ params, table, want, refusal string }{
		{"growth: 10%, faults_per_km_year: 0.1/km/yr", "", "{0.1 0.1 []}", ""},
		{"growth: 1000%, faults_per_km_year: 1/km/d", "", "{10 365 []}", ""},
		{"growth: 10", "", "", "no percent sign"},
		{"rows: t.csv", "faults_per_year\n1/yr\n2/yr", "{0.05 0 [{0.05 1} {0.05 2}]}", ""},
		{"rows: t.csv", "faults_per_year\n1/d\n2", "{0.05 0 [{0.05 730}]}", ""},
		{"rows: t.csv", "growth (%),faults_per_year (1/yr)\n10,2", "{0.05 0 [{0.1 2}]}", ""},
		{"rows: t.csv", "growth,faults_per_year (faults/day)\n1000%,2", "{0.05 0 [{10 730}]}", ""},
		{"rows: t.csv", "growth,faults_per_year\n10,2", "", "no percent sign"},
	} {
		t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: m\nparams: {" + c.params + "}", "t.csv": c.table}))
		s, err := Load("s.yaml", Options{Models: []sim.Model{m}})
		said := complaints(s, err)
		if c.refusal != "" && (err == nil || !strings.Contains(said, c.refusal)) {
			t.Errorf("%v: got %q", c, said)
		} else if c.refusal == "" && (got != c.want || said != "") {
			t.Errorf("%v: got %s, %q", c, got, said)
		}
	}
}
