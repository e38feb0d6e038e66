package scenario

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

type siteRow struct {
	Name    string       `col:"name" optional:"yes"`
	Demand  float64      `col:"demand" unit:"kW" default:"0 kW"`
	Servers int          `col:"servers" default:"1"`
	Time    sim.Duration `col:"time" time:"point" default:"0 s"`
	Talk    sim.Duration `col:"talk" default:"0 s"`
}

// siteReading is what a model gets from a table, or else the refusal.
type siteReading struct {
	// rows has the demand and the hour of each row.
	rows, refusal string
	isCorrected   bool
}

// readSites reads a table whole and as a stream, which must agree. more is added to the scenario.
func readSites(t *testing.T, name, content, more string, rules ruleset.Version) siteReading {
	t.Helper()
	type params struct {
		Few  []siteRow         `param:"few" table:"yes" default:""`
		Many sim.Rows[siteRow] `param:"many" default:""`
	}
	var cells []string
	model := sim.Define(sim.Model{Name: "sites"}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(100 * sim.Day))
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		rows := p.Few
		for _, r := range p.Many.All() {
			rows = append(rows, r)
		}
		cells = nil
		for _, r := range rows {
			cells = append(cells, fmt.Sprintf("%g@%g", r.Demand, r.Time.Seconds()/3600))
		}
		return nil
	})
	read := func(param string) siteReading {
		text := fmt.Sprintf("model: sites\nstart: 2026-03-02 00:00Z\nparams: {%s: %s}\n%s", param, name, more)
		dir := writeFiles(t, map[string]string{"s.yaml": text, name: content})
		s, err := Load(filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{model}, Rules: rules})
		if err != nil {
			return siteReading{refusal: err.Error()}
		}
		return siteReading{
			rows:        strings.Join(cells, " "),
			isCorrected: len(s.Program.Features) > 0,
		}
	}
	whole, streamed := read("few"), read("many")
	if whole.rows != streamed.rows || whole.isCorrected != streamed.isCorrected {
		t.Errorf("%q gives %+v, but streamed %+v", content, whole, streamed)
	}
	return whole
}

func TestCertainTotalsAreSkippedAndDaysAreJoinedWithTimes(t *testing.T) {
	const sites = "name,demand (kW)\na,12\nb,30\n"
	for _, c := range []struct {
		file, content, want string
		isCorrected         bool
	}{
		{"t.csv", sites + ",42", "12@0 30@0", true},
		{"t.csv", "demand (kW),_site\n12,a\n30,b\n42,", "12@0 30@0", true},
		{"t.csv", sites + ",41", "12@0 30@0 41@0", false},
		{"t.csv", sites + "Total,42", "12@0 30@0", false},
		{"b.xlsx", sites + "Total,42=SUM(B2:B3)", "12@0 30@0", false},
		{"b.xlsx", sites + "North,42=SUM(B2:B3)\nc,5", "12@0 30@0 5@0", true},
		{"t.csv", "Date,Time\n2026-03-02,10:00:00\n2026-03-03,6:30 PM", "0@10 0@42.5", true},
		{"t.csv", "time,date\n10:00,2026-03-03 00:00:00", "0@34", true},
		{"t.csv", "clock,time\n08:30,2026-03-02\n09:00,2026-03-04", "0@8.5 0@57", true},
		{"t.csv", "date,time\n2026-03-02,10:00:00", "0@10", false},
		{"t.csv", "_date,time\n2026-03-05,10:00:00", "0@10", false},
	} {
		if c.file == "b.xlsx" {
			c.content = testBook{rows: c.content}.file()
		}
		want := siteReading{rows: c.want, isCorrected: c.isCorrected}
		if got := readSites(t, c.file, c.content, "", 0); got != want {
			t.Errorf("%.80q: got %+v, want %+v", c.content, got, want)
		}
	}
}

func TestADoubtfulTableIsRefusedUnlessItIsStoredOrItsPrintedLineIsAdded(t *testing.T) {
	printed := regexp.MustCompile("`(mappings: .*?)`")
	for _, c := range []struct{ content, refusal, stored, settled string }{
		{"demand\n12", `"12" has no unit.*"demand \(UNIT\)"`, "12@0", "12@0"},
		{"time\n46083.5", "a spreadsheet's dates", "0@12.800972222222223", "0@12.800972222222223"},
		{"name,demand (kW)\na,4\nb,7\nc,9\nd,20", "may be a total", "4@0 7@0 9@0 20@0", "4@0 7@0 9@0 20@0"},
		{"name,demand (kW)\na,4\nb,7\nc,9\nAverage,6.7", "is the mean", "4@0 7@0 9@0 6.7@0", "4@0 7@0 9@0 6.7@0"},
		{"Uhrzeit,time\n08:00,2026-03-03", "at midnight", "0@24", "0@24"},
		{"name,staff\na,3", `"staff" is not used.*missing: servers`, "0@0", "0@0"},
		{"name,load (MW)\na,3", `missing: demand;`, "0@0", "3000@0"},
		{"name,load\na,3 MW", `missing: demand;`, "0@0", "3000@0"},
		{"name,demand (kW)\na,n/a", "unknown value", "0@0", "0@0"},
		{"born,time\n2026-03-03,10:00:00", `"born" is not used.*first day`, "0@10", "0@10"},
		{"day,time\nMon,8 h\nTue,9 h", "first day", "0@8 0@9", "0@8 0@9"},
		{"hour,time\n8,2026-03-03", "at midnight", "0@24", "0@24"},
		{"date,time\n2026-03-03,10:00:00\n,11:00:00", "cannot be joined: in line 3", "0@10 0@11", ""},
		{"date,time\n2025-03-03,10:00:00", "cannot be joined.*before", "0@10", ""},
		{"talk\n1:30", "hours and minutes", "0@0", ""},
		{"name,demand (kW)\n", "no rows", "", ""},
	} {
		refusal := readSites(t, "t.csv", c.content, "", 0).refusal
		if !regexp.MustCompile(c.refusal).MatchString(refusal) {
			t.Errorf("%q: got %q, want %q", c.content, refusal, c.refusal)
			continue
		}
		if got := readSites(t, "t.csv", c.content, "", ruleset.Spared); got != (siteReading{rows: c.stored}) {
			t.Errorf("%q, stored: got %+v, want %s", c.content, got, c.stored)
		}
		if line := printed.FindStringSubmatch(refusal); line != nil || c.settled != "" {
			mapping := strings.Replace(line[1], "params.few", "t.csv", 1) // for the streamed table too
			unit := map[string]string{"demand\n12": "kW", "time\n46083.5": "s"}[c.content]
			mapping = strings.Replace(mapping, "UNIT", unit, 1)
			if got := readSites(t, "t.csv", c.content, mapping, 0); got.rows != c.settled {
				t.Errorf("%q with %s: got %+v, want %s", c.content, line[1], got, c.settled)
			}
		}
	}
}

func TestUnusedNumbersThatSuitNoMissingColumnAreAccepted(t *testing.T) {
	for _, content := range []string{
		"name,servers,floors\na,2,3", "name,id\na,3", "name,height (m)\na,3", "name,height_m\na,3",
		"name,rent\na,2.5", ",name\n1,a",
	} {
		if got := readSites(t, "t.csv", content, "", 0); got.rows != "0@0" {
			t.Errorf("%q: got %+v", content, got)
		}
	}
}

func TestAMappingSaysWhichRowsOfASheetAreData(t *testing.T) {
	hidden := testBook{rows: "name,demand (kW)\na,1\nb,5\nc,2", hiddenRow: 3}.file()
	summed := testBook{rows: "name,demand (kW)\na,1\nb,5\nhub,6=SUM(B2:B3)"}.file()
	for _, c := range []struct{ book, mapping, want string }{
		{hidden, "", "hidden: read"},
		{hidden, "hidden: read", "1@0 5@0 2@0"},
		{hidden, "hidden: skip", "1@0 2@0"},
		{hidden, "hidden: yes", "allowed: read, skip"},
		{summed, "totals: none", "1@0 5@0 6@0"},
	} {
		got := readSites(t, "b.xlsx", c.book, "mappings: {b.xlsx: {"+c.mapping+"}}", 0)
		if got.rows != c.want && !strings.Contains(got.refusal, c.want) {
			t.Errorf("%q: got %+v, want %s", c.mapping, got, c.want)
		}
	}
}

func TestDatesThatAreMappedButCannotBeJoinedAreRefused(t *testing.T) {
	const content = "Visit,time\n02/03/2026,10:00:00\n03/03/2026,10:00:00"
	got := readSites(t, "t.csv", content, "mappings: {t.csv: {headings: {Visit: date}}}", 0)
	if !strings.Contains(got.refusal, "dates: day first") {
		t.Errorf("got %+v", got)
	}
	got = readSites(t, "t.csv", content, "mappings: {t.csv: {headings: {Visit: date}, dates: day first}}", 0)
	if got.rows != "0@10 0@34" {
		t.Errorf("with the order: got %+v", got)
	}
}
