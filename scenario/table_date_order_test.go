package scenario

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// readDates returns the hours since the start of 2025 in a column of dates, or else the problems.
func readDates(t *testing.T, param, cells, mappings string) string {
	t.Helper()
	type row struct {
		At sim.Duration `col:"at" time:"point"`
	}
	type params struct {
		Few  []row         `param:"few" table:"yes" default:""`
		Many sim.Rows[row] `param:"many" default:""`
	}
	var hours []float64
	model := sim.Define(sim.Model{Name: "log"}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(100 * sim.Day))
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		rows := p.Few
		for _, r := range p.Many.All() {
			rows = append(rows, r)
		}
		hours = nil
		for _, r := range rows {
			hours = append(hours, r.At.Seconds()/3600)
		}
		return nil
	})
	dir := writeFiles(t, map[string]string{
		"s.yaml": "model: log\nstart: 2025-01-01 00:00Z\nparams: {" + param + ": t.csv}\n" + mappings,
		"t.csv":  "at;_note\n" + strings.ReplaceAll(cells, "|", ";x\n") + ";x\n"})
	s, err := Load(filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{model}})
	if text := complaints(s, err); text != "" {
		return text
	}
	return fmt.Sprint(hours)
}

func TestDatesThatEndWithTheYearAreReadInTheirOnlyOrder(t *testing.T) {
	for _, c := range []struct{ cells, order, want string }{
		{"02/01/2025|13/01/2025 06:30", "", "[24 294.5]"},
		{"1/2/2025 1:00:00 PM|1/13/2025 12:00 AM", "", "[37 288]"},
		{"02.01.2025, 01:00|13.01.2025 01:00+01:00", "", "[25 288]"},
		{"01-01-2025 03:00|02-02-2025", "", "[3 768]"},
		{"2-Jan-2025|02/Feb/2025:01:00:00 +0000", "", "[24 769]"},
		{"January 2, 2025 6:00 am", "", "[30]"},
		{"02/01/2025", "day first", "[24]"},
		{"02/01/25|2025-01-02", "month first", "[744 24]"},
		{"02/01/2025|03/01/2025", "", `t.csv:2:1: params.few.at: "02/01/2025" may have the day or the month first`},
		{"1/13/25", "", `section "mappings": params.few: {dates: month first}`},
		{"13/01/2025|01/14/2025", "", `"01/14/2025" has the month first, but "13/01/2025" in line 2`},
		{"13/01/2025|2025-02-01", "", `t.csv:2:1:`},
		{"13/01/2025|31/02/2025", "", `"31/02/2025" is not a date`},
		{"01/02/2025|13/01/2025", "month first", `the dates of this column have the month first`},
		{"02/01/2025", "dmy", `unknown order of dates dmy`},
	} {
		mappings := ""
		if c.order != "" {
			mappings = "mappings: {t.csv: {dates: " + c.order + "}}"
		}
		for _, param := range []string{"few", "many"} {
			want := strings.ReplaceAll(c.want, "few", param)
			if got := readDates(t, param, c.cells, mappings); !strings.Contains(got, want) {
				t.Errorf("%s as %s: got %s, want %s", c.cells, param, got, want)
			}
		}
	}
}

func TestThePrintedLineSettlesTheOrderOfDates(t *testing.T) {
	const cells = "02/01/2025|03/01/2025"
	refusal := readDates(t, "few", cells, "")
	if got := readDates(t, "few", cells, pasted(t, refusal)); got != "[24 48]" || strings.Contains(refusal, "\n") {
		t.Errorf("%s\ngives %s", refusal, got)
	}
}

func TestAWordAmongDatesIsTheOnlyCellThatIsBlamed(t *testing.T) {
	for _, param := range []string{"few", "many"} {
		got := readDates(t, param, "2025-01-02 08:05|2025-01-03 08:12|pending", "")
		if !strings.Contains(got, `t.csv:4:1: params.`+param+`.at: "pending" is not a date`) || strings.Contains(got, "\n") {
			t.Errorf("%s: %s", param, got)
		}
	}
}
