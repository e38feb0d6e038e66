package scenario

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// depotParams are those of a user's model.
type depotParams struct {
	Vans []struct {
		Name    string       `col:"name"`
		Service sim.Duration `col:"service" default:"0 s"`
		Due     sim.Duration `col:"due" time:"point" default:"0 s"`
		Drivers int          `col:"drivers" default:"1"`
		Range   float64      `col:"range_km" unit:"km" default:"0"`
		Lat     float64      `col:"lat" unit:"deg" default:"0"`
		Load    float64      `col:"load" default:"0" max:"1"`
		Gain    float64      `col:"gain" default:"0"`
	} `table:"yes" default:""`
	Demand []struct {
		Factor float64 `col:"factor"`
	} `table:"yes" default:"" step:"1 h"`
	Count  int            `default:"1" unless:"vans"`
	Mode   string         `default:"plain" enum:"plain,fancy"`
	Polish int            `default:"0" needs:"mode=fancy"`
	Sizes  []int          `default:""`
	Waits  []sim.Duration `default:""`
}

func (p *depotParams) Warnings() []sim.ParamError {
	if p.Count == 13 {
		return []sim.ParamError{{Path: "params.count", Reason: "unlucky"}}
	}
	if p.Count == 666 {
		panic("oops")
	}
	return nil
}

// depot writes a scenario and t.csv into a new working directory. Loading it fills the result.
func depot(t *testing.T, text, table string, set ...string) (Options, *depotParams) {
	t.Chdir(writeFiles(t, map[string]string{"s.yaml": "model: depot\n" + text, "t.csv": table, "u.csv": "name,x\na,b"}))
	params := new(depotParams)
	m := sim.Define(sim.Model{Name: "depot"}, func(b *sim.Builder, p *depotParams) error {
		*params = *p
		b.SetEnd(sim.Time(7 * sim.Day))
		sim.Add(sim.DefineKind[towerState](b, "van", ""), sim.Vec{}, towerState{})
		return nil
	})
	return Options{Models: []sim.Model{m}, Set: set}, params
}

// wantLines compares lines with regular expressions, one each.
func wantLines(t *testing.T, input string, got []string, want ...string) {
	t.Helper()
	if !slices.EqualFunc(got, want, func(g, w string) bool { return regexp.MustCompile(w).MatchString(g) }) {
		t.Errorf("%q:\n got %q\nwant %q", input, got, want)
	}
}

func loadDepot(t *testing.T, text, table string, set ...string) (lines []string, _ *depotParams) {
	t.Helper()
	o, params := depot(t, text, table, set...)
	s, err := Load("s.yaml", o)
	if err != nil {
		return []string{"refused: " + err.Error()}, params
	}
	return s.Warnings, params
}

func TestTwoParametersCanShareTheColumnsOfAFile(t *testing.T) {
	const text = "params: {vans: t.csv, demand: t.csv}"
	got, _ := loadDepot(t, text, "name,drivers,gain,load,factor\na,1,1,1,2")
	wantLines(t, text, got)
	got, _ = loadDepot(t, text, "name,drivers,gain,load,factor,colour\na,1,1,1,2,red")
	wantLines(t, text, got, `^t.csv:1:31: params.vans: the column "colour" is not used`,
		`^t.csv:1:31: params.demand: the column "colour" is not used`)
}

func TestAGuessedThousandsMarkIsNamed(t *testing.T) {
	for table, want := range map[string][]string{
		"name;gain\na;1,5\nb;12.345":          {`^t.csv:3:3: params.vans.gain: "12.345" is read as 12345,`},
		"name;gain\na;-2.345\nb;1,5\nc;1.000": {`^t.csv:2:3: .* as -2345, .*1 more like it`},
		"name;gain\na;1.5\nb;12,345":          {`"12,345" is read as 12345,`},
		"name;gain;load\na;12.345;0,5":        {`"12.345" is read as 12345,`},
		"name;gain\na;1.234,5\nb;12.345":      nil,
		"name;gain\na;1,5\nb;12,345":          nil,
		"name;gain\na;1.5\nb;12.345":          nil,
		"name;drivers;load\na;12.345;0,5":     nil,
	} {
		got, _ := loadDepot(t, "params: {vans: t.csv}", table)
		wantLines(t, table, got, want...)
	}
}

func TestTableWarnings(t *testing.T) {
	for table, want := range map[string][]string{
		"name,service,range_km,lat\na,5 min,3,50\nb,0,4,51": nil,
		"name,_notes,\na,x,":                               nil,
		"name,service (min)\na,5\nb,1:30":                  nil,
		"name,service (hh:mm)\na,1:30":                     nil,
		"name,load,gain (%)\na,50%,20":                     nil,
		"name,service\n":                                   {`^refused: t.csv:1:1: params.vans: the table has a header but no rows`},
		"name,Number of Staff,colour\na,5,red":             {`^refused: t.csv:1:6: params.vans: the column "Number of Staff" is not used.*missing: drivers`},
		"name,Crew,colour\na,Ada,red":                      {`^t.csv:1:6: params.vans: the columns "Crew", "colour" are not used; optional .*drivers`},
		"name,driver_count\na,5":                           {`^refused: t.csv:1:6: params.vans: the column "driver_count" is not used.*missing: drivers`},
		",name\n0,a":                                       {`the column 1 \(no heading\) is not used`},
		"name,service\na,5 min\nb,12\nc,1e3":               {`^refused: t.csv:3:3: params.vans.service: "12" has no unit, and would be read in s \(and 1 more like it\)`},
		"name,service,service_unit\na,5,min":               {`^refused: .*"5" has no unit`},
		"name,service\na,1:30":                             {`^refused: .*"1:30" is read as hours and minutes`},
		"name,load\na,50%\nb,0\nc,1":                       {`^refused: t.csv:4:3: .*"1" has no percent sign, unlike "50%"`},
		"name,drivers\na,1\nb,2\nc,3":                      nil,
		"name,drivers\na,1\nb,2\nAll vans,3":               {`^refused: t.csv:4:1: .*contains the sum`},
		"name,drivers,lat\na,1,5\nb,2,6\nc,4,7\nFleet,7,6": {`^refused: t.csv:5:1: .*contains the sum`},
		"name,gain\na,20%":                                 {`"20%" is read as a fraction`},
		"name\na\n\nb\n\n":                                 {`^refused: t.csv:3:1: params.vans: this empty row is skipped[^(]*$`},
		"name,due\na,2024-03-02 06:00":                     {`params.vans.due: dates are read as the time since 2024-03-02 00:00:00; set start`},
	} {
		got, _ := loadDepot(t, "params: {vans: t.csv}", table)
		wantLines(t, table, got, want...)
	}
}

func TestRowsThatAreSteps(t *testing.T) {
	days := "hour,factor\n"
	for h := range 48 {
		days += fmt.Sprintf("%d,1\n", h%24+1)
	}
	for table, want := range map[string][]string{
		days:                            nil,
		"hour,factor\n0,1\n\n1,1\n2,1":  nil,
		"time,factor\n00:00,1\n01:00,1": nil,
		"time,factor\n2024-03-31T00:00+01,1\n2024-03-31T01:00+01,1\n2024-03-31T03:00+02,1": nil,

		"factor\n1\n\n1": {`^refused: t.csv:3:1: params.demand: this empty row`},
		"hour,factor\n0,1\n2,1": {
			`^refused: t.csv:3:1: params.demand: .*"hour" is not used: this row contains "2", but is used for time 1h`},
		"hour,factor\n5,1\n6,1":                                    {`^refused: t.csv:2:1: .*used for time 0s`},
		"minutes,factor\n0,1\n30,1":                                {`^refused: t.csv:3:1: .*contains "30"`},
		"when,factor\n2024-01-01 00:00,1\n2024-01-01 00:15,1":      {`^refused: t.csv:3:1: .*one row for every 1h`},
		"when,factor\n2024-01-01 00:00,1\n2024-01-02 01:00,1":      {`^refused: t.csv:3:1: `},
		"date,hour,factor\n2024-01-01,0,1\n2024-01-01,1,1":         {`the column "date" is not used`},
		"date,factor\n2024-03-01,1\n2024-03-02,1":                  {`^refused: t.csv:3:1: .*used for time 1h`},
		"day,factor\n1,1\n1,1":                                     {`the column "day" is not used`},
		"when,factor\n31/01/2024 00:00,0.5\n31/01/2024 00:15,0.25": {`the column "when" is not used`},
	} {
		got, _ := loadDepot(t, "params: {demand: t.csv}", table)
		wantLines(t, table, got, want...)
	}
}

func TestParameterWarnings(t *testing.T) {
	for params, want := range map[string][]string{
		"count: 2, mode: fancy, polish: 1":      nil,
		"count: 3 600, sizes: [10 000]":         nil,
		"sizes: [1 000, 2 000], waits: [1h30m]": nil,
		"vans: t.csv, count: 2":                 {`^s.yaml:2:23: params.count: not used, because params.vans is given`},
		"polish: 1":                             {`params.polish: not used, because params.mode is not fancy`},
		"count: 13":                             {`^s.yaml:2:17: params.count: unlucky \[other: params.count\]$`},
		"count: 666":                            {`panicked: oops \(at warn_test.go`},
		"sizes: [50 100]":                       {`^refused: .*"50 100" is ambiguous.*commas`},
		"sizes: [1 2 3]":                        {`^refused: .*separated by commas`},
		"waits: [10 min 20 min]":                {`^refused: .*is ambiguous`},
		"waits: [10 min 20 min, 1 h]":           {`^refused: .*is read as one value.*commas`},
		"sizes: [10 100, 200]":                  {`"10 100" is read as one value.*write 10100`},
		"sizes: [100 000 200 000]":              {`is read as one value`},
		"waits: [1 h 30 min]":                   {`is read as one value.*write 1h30m`},
		"waits: ['1:30']":                       {`params.waits\[0\]: "1:30" is read as hours and minutes`},
		"end: 1 d":                              {`did you mean "end" outside params\?`},
		"waits: [5 minn]":                       {`did you mean "min"\?`},
	} {
		got, _ := loadDepot(t, "params: {"+params+"}", "name\na")
		wantLines(t, params, got, want...)
	}
	for set, want := range map[string]string{
		"params.count=50 100": `^refused: --set params.count: "50 100" is read as one value`,
		"end=10 min 20 min":   `^refused: --set end: .* write 30m`,
		"cuont=5":             `did you mean "params.count"\?`,
	} {
		got, _ := loadDepot(t, "", "", set)
		wantLines(t, set, got, want)
	}
}

func TestSweepWarnings(t *testing.T) {
	for _, c := range []struct {
		params     string
		vary, want []string
	}{
		{"vans: t.csv", []string{"params.count=1,2,3"}, []string{`^--vary params.count: not used, because params.vans is given`}},
		{"polish: 1", []string{"params.mode=plain,fancy"}, nil},
		{"polish: 1", []string{"params.count=1:1000:1"}, []string{`^--vary params.count: unlucky`, `params.polish: not used`}},
		{"", []string{"params.vans=t.csv,u.csv", "params.sizes=[[1], [2]]"}, []string{`^u.csv:1:6: params.vans: the column "x"`}},
		{"", []string{"params.count=50 100"}, []string{`^refused: .*is ambiguous`}},
		{"", []string{"params.count=50 100,7"}, []string{`is read as one value`}},
	} {
		o, _ := depot(t, "params: {"+c.params+"}", "name\na")
		o.Vary = c.vary
		var got []string
		if bundle, err := PackSweep("s.yaml", o); err != nil {
			got = []string{"refused: " + err.Error()}
		} else if template, err := OpenTemplate(bundle, o); err != nil {
			t.Fatal(err)
		} else {
			got = template.Warnings
		}
		wantLines(t, fmt.Sprint(c.vary), got, c.want...)
	}
}

func TestStoredListsKeepTheirReading(t *testing.T) {
	o, params := depot(t, "", "")
	s, err := loadFrom(&bundleSource{tolerant: true}, "s.yaml", []byte("model: depot\nparams: {sizes: [50 100]}"), o)
	if err != nil || !slices.Equal(params.Sizes, []int{50100}) {
		t.Fatalf("got %v, %v", params.Sizes, err)
	}
	wantLines(t, "stored", s.Warnings, `is read as one value`)
}

func TestWarningsAreBounded(t *testing.T) {
	got, _ := loadDepot(t, "params: {vans: t.csv, sizes: ["+strings.Repeat("1 500, ", 80)+"]}",
		"name"+strings.Repeat(",\"x\ny\"", 500)+"\na"+strings.Repeat(",", 500))
	rest := []string{"and 30 more warnings [assumed-value: 30 more]", "and 1 more warnings [unused-input: 1 more]"}
	if len(got) < maxWarnings || !slices.Equal(got[maxWarnings:], rest) {
		t.Errorf("got %d warnings, ending in %q", len(got), got[len(got)-1])
	}
	got, _ = loadDepot(t, "params: {vans: t.csv}", "name"+strings.Repeat(",\"x\ny\"", 500)+"\na"+strings.Repeat(",", 500))
	wantLines(t, "wide", got, `^[^\n]{100,900}and 460 more are not used`)
}

func TestBadConditionsAreTheModelsFault(t *testing.T) {
	type params struct {
		Mode string `default:"a" enum:"a,b"`
		Size int    `default:"1" needs:"mdoe=a"`
	}
	m := sim.Define(sim.Model{Name: "m"}, func(*sim.Builder, *params) error { return nil })
	_, err := Load(filepath.Join(writeFiles(t, map[string]string{"s.yaml": "model: m"}), "s.yaml"), Options{Models: []sim.Model{m}})
	wantLines(t, "needs", []string{fmt.Sprint(err)}, `tag needs: unknown parameter "mdoe"; did you mean "mode"\?.*bug in the model`)
}
