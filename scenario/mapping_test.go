package scenario

import (
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

type cable struct {
	Name   string       `col:"name" key:"yes"`
	From   string       `col:"from"`
	To     string       `col:"to"`
	Length float64      `col:"length" unit:"km" default:"0 km"`
	PerKM  float64      `col:"faults_per_km_year" default:"0"`
	Faults float64      `col:"faults_per_year" synonyms:"fault failure" default:"0"`
	Repair sim.Duration `col:"repair_time" unit:"h" default:"1 h"`
	Switch sim.Duration `col:"switching_time" unit:"h" default:"1 h"`
	Device string       `col:"device" synonyms:"device protection, breaker CB, tie N/O" default:"" enum:"breaker,recloser,fuse,switch,tie"`
	Open   bool         `col:"open" default:"false"`
}

// cablesModel passes the rows of each setup to see.
func cablesModel(see func([]cable)) sim.Model {
	type params struct {
		Lines []cable         `param:"lines" table:"yes" default:""`
		Many  sim.Rows[cable] `param:"many" default:""`
		Crews int             `param:"crews" default:"1"`
	}
	return sim.Define(sim.Model{Name: "cables"}, func(b *sim.Builder, p *params) error {
		b.SetEnd(sim.Time(sim.Hour))
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		rows := p.Lines
		for _, row := range p.Many.All() {
			rows = append(rows, row)
		}
		see(rows)
		return nil
	})
}

const (
	withCables  = "model: cables\nparams: {lines: own.csv}\n"
	cleanCables = `name,from,to,length (m),faults_per_year,repair_time (min),device,open
L1,A,B,1500,0.25,90,breaker,no
L2,B,C,250,0.5,,recloser,no
L3,C,D,100,,30,tie,yes
L4,C,E,100,0.5,30,,no
`
	ownCables = `Feeder 7
Line ID;From bus;To bus;Dist [m];Failure rate (1/yr);Repair minutes;Protection;Normally open
L1;A;B;1500;0,25;90;CB;no
L2;B;C;250;0,5;-;Recl.;no
L3;C;D;100;-;30;N/O;x
L4;C;E;100;0,5;30;-;no
`
	cablesMapping = `
    headings:
      Line ID: name
      From bus: from
      to BUS: to
      Dist: length
      Failure rate (1/yr): faults_per_year
      Repair minutes: repair_time
      Protection: device
      Normally open: open
    values:
      Protection: {CB: breaker, Recl.: recloser, N/O: tie, "-": ""}
      open: {x: true}
      faults_per_year: {"-": ""}
      repair_time: {"-": ""}
`
)

// loadCables loads a scenario beside own.csv and clean.csv.
func loadCables(t *testing.T, text, own string, set ...string) (s *Scenario, rows []cable, err error) {
	t.Helper()
	dir := writeFiles(t, map[string]string{"s.yaml": text, "own.csv": own, "clean.csv": cleanCables})
	o := Options{Models: []sim.Model{cablesModel(func(r []cable) { rows = r })}, Set: set}
	s, err = Load(filepath.Join(dir, "s.yaml"), o)
	return s, rows, err
}

// wantCleanCables checks that a scenario gives the rows of cleanCables, and no warning.
func wantCleanCables(t *testing.T, text, own string, set ...string) {
	t.Helper()
	_, want, _ := loadCables(t, withCables, cleanCables)
	s, got, err := loadCables(t, text, own, set...)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	if len(want) != 4 || !reflect.DeepEqual(got, want) || len(s.Warnings) > 0 {
		t.Errorf("%s\ngot %v\nnot %v\nwarnings: %q", text, got, want, s.Warnings)
	}
}

// complaints returns the problems or else the warnings of a scenario.
func complaints(s *Scenario, err error) string {
	if err != nil {
		return err.Error()
	}
	return strings.Join(s.Warnings, "\n")
}

var proposalPattern = regexp.MustCompile(`section "mappings": (.*\})`)

// pasted returns the section that a message proposes.
func pasted(t *testing.T, message string) string {
	t.Helper()
	found := proposalPattern.FindAllStringSubmatch(message, -1)
	if len(found) != 1 {
		t.Fatalf("expected one proposal in:\n%s", message)
	}
	return "mappings:\n  " + found[0][1] + "\n"
}

func TestMappedTableGivesTheRowsOfTheCleanOne(t *testing.T) {
	for _, key := range []string{"own.csv", "./own.csv", "params.lines"} {
		wantCleanCables(t, withCables+"mappings:\n  "+key+":"+cablesMapping, ownCables)
	}
	wantCleanCables(t, "model: cables\nparams: {many: own.csv}\nmappings:\n  params.many:"+cablesMapping, ownCables)

	clean, _, _ := loadCables(t, withCables, cleanCables)
	mapped, _, _ := loadCables(t, withCables+"mappings:\n  own.csv:"+cablesMapping, ownCables)
	if clean.Hash != mapped.Hash {
		t.Error("the same rows have another hash")
	}
}

func TestMappingAppliesToParquet(t *testing.T) {
	type row struct {
		ID, Start, End, Kind string
		Feet                 float64
	}
	table := parquetOf(t, []row{{"a", "A", "B", "CB", 1000}, {"b", "B", "C", "CB", -1}, {"c", "C", "D", "fuse", -1}})
	const mapping = "mappings: {own.csv: {headings: {ID: name, Start: from, End: to, Kind: device, Feet: length}," +
		" values: {device: {CB: breaker}, length: {-1: 2 km}}}}"
	for _, param := range []string{"lines", "many"} {
		_, rows, err := loadCables(t, "model: cables\nparams: {"+param+": own.csv}\n"+mapping, string(table))
		if err != nil || rows[0].Length != 0.3048 || rows[1].Length != 2 || rows[1].Device != "breaker" {
			t.Errorf("%s: %v, %v", param, rows, err)
		}
	}
}

func TestProposalPairsOnlySynonyms(t *testing.T) {
	for header, want := range map[string]string{
		"ID,Origin,Destination,Distance (m)": `{ID: name, Origin: from, Destination: to, "Distance (m)": length}`,
		"Line ID,From bus,to,Dist":           `{"<heading of name>": name, "<heading of from>": from}`,
		"name,Origin,Source,to":              `{"<heading of from>": from}`,
	} {
		_, _, err := loadCables(t, withCables, header+"\na,A,B,1\n")
		got := complaints(nil, err)
		if !strings.Contains(pasted(t, got), "{headings: "+want+"}") || !strings.Contains(got, strings.ReplaceAll(header, ",", ", ")) {
			t.Errorf("%s: want its headings and %s in\n%s", header, want, got)
		}
	}
}

func TestPastedProposalReadsTheTable(t *testing.T) {
	own := strings.Replace(cleanCables, "name,from", "Line,Origin", 1)
	_, _, err := loadCables(t, withCables, own)
	section := pasted(t, complaints(nil, err))
	if _, _, err = loadCables(t, withCables+section, own); !strings.Contains(fmt.Sprint(err), "replace it by the heading") {
		t.Errorf("a blank is not named: %v", err)
	}
	wantCleanCables(t, withCables+strings.Replace(section, "<heading of name>", "Line", 1), own)

	// A proposal includes what the scenario has already.
	_, _, err = loadCables(t, withCables+"mappings: {own.csv: {headings: {Line: name}}}", own)
	wantCleanCables(t, withCables+pasted(t, complaints(nil, err)), own)

	// Only the values are the table's own.
	own = strings.NewReplacer("breaker", "CB", "tie", "N/O").Replace(cleanCables)
	_, _, err = loadCables(t, withCables, own)
	wantCleanCables(t, withCables+pasted(t, complaints(nil, err)), own)

	// Only optional columns are, so there is a warning.
	own = strings.NewReplacer("device", "Protection", "breaker", "CB").Replace(cleanCables)
	s, _, err := loadCables(t, withCables, own)
	if err != nil {
		t.Fatal(err)
	}
	wantCleanCables(t, withCables+pasted(t, complaints(s, nil)), own)

	// Only optional columns are, and one of them has numbers.
	own = strings.NewReplacer("length (m)", "Distance (m)", "device", "Protection", "breaker", "CB").Replace(cleanCables)
	_, _, err = loadCables(t, withCables, own)
	wantCleanCables(t, withCables+pasted(t, complaints(nil, err)), own)

	// A refusal for another reason does not hide that warning's proposal.
	_, _, err = loadCables(t, withCables+"pace: fast\n", own)
	wantCleanCables(t, withCables+pasted(t, complaints(nil, err)), own)
}

func TestProposalLeavesUnclearValuesToTheUser(t *testing.T) {
	own := strings.NewReplacer("breaker", "Q1", "tie", "Z9").Replace(cleanCables)
	_, _, err := loadCables(t, withCables, own)
	section := pasted(t, complaints(nil, err))
	if !strings.Contains(section, `{device: {Q1: "?", Z9: "?"}}`) {
		t.Fatal(section)
	}
	if _, _, err = loadCables(t, withCables+section, own); err == nil || !strings.Contains(err.Error(), `replace "?"`) {
		t.Error(err)
	}
	section = strings.NewReplacer(`Q1: "?"`, "Q1: breaker", `Z9: "?"`, "Z9: tie").Replace(section)
	wantCleanCables(t, withCables+section, own)
}

func TestUnitsOfMappedHeadings(t *testing.T) {
	for _, c := range []struct{ heading, column, want string }{
		{"L [ft]", "length", "0.3048"},
		{"Route_m", "length", "1"},
		{"Span in miles", "length", "1609.344"},
		{"L", "length (m)", "1"},
		{"L (approx.)", "length_m", "1"},
		{"L", "length", "has no unit, and would be read in km"},
		{"L (ft)", "length (m)", "has the unit ft, not m"},
		{"L (kg)", "length", `specifies the unit "kg"`},
		{"L", "length (kg)", `"kg" cannot be converted`},
		{"L (approx.)", "length", `as "length (UNIT)"`},
		{"L (kft)", "length", "convert its numbers to km"},
		{"Rate (f/km.yr)", "faults_per_km_year", "1000"},
		{"Failures per km (1/a)", "faults_per_km_year", "1000"},
		{"Rate (2024)", "faults_per_year (1)", "1000"},
		{"Rate (1/yr)", "faults_per_km_year", "cannot be converted"},
		{"Failures per month", "faults_per_year", "cannot be converted"},
		{"Failures in thousands", "faults_per_year", "cannot be converted"},
	} {
		mapping := fmt.Sprintf("mappings: {own.csv: {headings: {%q: %q}}}", c.heading, c.column)
		s, rows, err := loadCables(t, withCables+mapping, "name,from,to,"+c.heading+"\na,A,B,1000\n")
		got := complaints(s, err)
		if got == "" {
			got = fmt.Sprint(rows[0].Length + rows[0].PerKM + rows[0].Faults)
		}
		if got != c.want && (len(c.want) < 10 || !strings.Contains(got, c.want)) {
			t.Errorf("%s as %s: got %s, want %s", c.heading, c.column, got, c.want)
		}
	}
}

func TestMappedNumbersDoNotDependOnDecimalMarks(t *testing.T) {
	const mapping = "mappings: {own.csv: {values: {length: {-9: 1.234}, repair_time: {long: 1.5 d}}}}"
	const table = "name;from;to;length (km);repair_time (h)\na;A;B;-9,0;long\nb;A;B;2,345;0,5\n"
	s, rows, err := loadCables(t, withCables+mapping, table)
	if complaints(s, err) != "" || rows[0].Length != 1.234 || rows[0].Repair != 36*sim.Hour || rows[1].Length != 2.345 {
		t.Errorf("%v: %s", rows, complaints(s, err))
	}
}

func TestMappedAndIgnoredHeadingsOverruleTheModelsOwn(t *testing.T) {
	const mapping = "mappings: {own.csv: {headings: {from: to, to: from, ID: name}, ignore: [name, length, lenght]}}"
	s, rows, err := loadCables(t, withCables+mapping, "name,ID,from,to,length,lenght\nx,a,A,B,5,5\n")
	if complaints(s, err) != "" || rows[0].Name != "a" || rows[0].From != "B" || rows[0].Length != 0 {
		t.Errorf("%v: %s", rows, complaints(s, err))
	}
}

func TestMistakesInAMappingAreNamed(t *testing.T) {
	const table = "name,from,to,Kind,Other\na,A,B,fuse,fuse\n"
	for mapping, want := range map[string]string{
		"{own.csv: {headings: {Kinds: device}}}":                              `own.csv has no heading "Kinds"; did you mean "Kind"?`,
		"{own.csv: {headings: {device: Kind}}}":                               "the table's heading comes first, as in Kind: device",
		"{own.csv: {headings: {Kind: devise}}}":                               `unknown column "devise"; did you mean "device"?`,
		"{own.csv: {headings: {Kind: colour}}}":                               `mapped to the unknown column "colour"; allowed: name, from`,
		"{own.csv: {headings: {Kind: device, Other: device}}}":                `"Kind" and "Other" both stand for the column "device"`,
		"{own.csv: {headings: {Kind: device, Other: Device}}}":                `"Kind" and "Other" both stand for the column "device"`,
		"{own.csv: {headings: {Kind: device}, ignore: Kind}}":                 `"Kind" is both mapped and ignored`,
		"{own.csv: {ignore: [Kind, Otter]}}":                                  `lists "Otter", which is not a heading; did you mean "Other"?`,
		"{own.csv: {values: {form: {A: B}}}}":                                 `lists "form", but no such column is read; did you mean "from"?`,
		"{own.csv: {heading: {Kind: device}}}":                                `unknown key; did you mean "headings"?`,
		"{own.csv: {values: {CB: breaker}}}":                                  "write, for example, device: {CB: breaker}",
		"{own.csv: {headings: {Kind: }}}":                                     "list it under ignore",
		"{headings: {Kind: device}}":                                          "put it below the table's name",
		"{own.csv: {}, ./own.csv: {}}":                                        "already has a mapping",
		"{onw.csv: {}}":                                                       `under this name; did you mean "own.csv"?`,
		"{params.line: {}}":                                                   `under this name; did you mean "params.lines"?`,
		"{own.csv: {headings: {Kind: device}, values: {Kind: {CB: braker}}}}": `did you mean "breaker"?`,
	} {
		s, _, err := loadCables(t, withCables+"mappings: "+mapping, table)
		if got := complaints(s, err); !strings.Contains(got, want) {
			t.Errorf("%s: want %s in\n%s", mapping, want, got)
		}
	}
}

func TestReplacedTableIsNeverSilentlyUnmapped(t *testing.T) {
	const other = "model: cables\nparams: {lines: other.csv}\nmappings:\n  "
	wantCleanCables(t, other+"params.lines:"+cablesMapping, ownCables, "params.lines=own.csv")
	wantCleanCables(t, other+"params.lines:"+cablesMapping, ownCables, "params.lines=clean.csv", "mappings.clean.csv={}")
	wantCleanCables(t, other+"params.lines:"+cablesMapping, strings.Replace(ownCables, "CB", "C.B", 1),
		"params.lines=own.csv", "mappings.params.lines.values.Protection.C.B=breaker")
	for _, c := range []struct{ text, file, want string }{
		{"other.csv:" + cablesMapping, "own.csv", `the mapping of "other.csv" fits this table: rename it to params.lines`},
		{"other.csv:" + cablesMapping, "clean.csv", "mappings.other.csv: not used"},
		{"params.lines:" + cablesMapping, "clean.csv", "has none of these headings; a table with other headings needs an entry"},
		{"own.csv:" + cablesMapping + "sweep: {vary: {params.lines: [own.csv, clean.csv]}}", "clean.csv",
			`"clean.csv" has no mapping, unlike "own.csv"`},
	} {
		s, _, err := loadCables(t, other+c.text, ownCables, "params.lines="+c.file)
		if got := complaints(s, err); !strings.Contains(got, c.want) {
			t.Errorf("want %s in\n%s", c.want, got)
		}
	}
}

func TestTableCacheTellsMappingsApart(t *testing.T) {
	dir := writeFiles(t, map[string]string{"s.yaml": withCables, "own.csv": "name,from,to,L\na,A,B,1000\n"})
	var lengths []float64
	see := func(rows []cable) { lengths = append(lengths, rows[0].Length) }
	o := Options{Models: []sim.Model{cablesModel(see)}, Cache: new(TableCache)}
	for _, unit := range []string{"m", "km"} {
		o.Set = []string{"mappings.own.csv.headings.L=length_" + unit}
		if _, err := Load(filepath.Join(dir, "s.yaml"), o); err != nil {
			t.Fatal(err)
		}
	}
	if !reflect.DeepEqual(lengths, []float64{1, 1000}) {
		t.Error(lengths)
	}
}

func TestSweepReadsMappedPointsAndTables(t *testing.T) {
	const text = "model: cables\nsweep: {table: points.csv}\n"
	files := map[string]string{"own.csv": ownCables, "clean.csv": cleanCables,
		"points.csv": "Repair crews,Lines file\n2,own.csv\n3,clean.csv\n"}
	var seen [][]cable
	o := Options{Models: []sim.Model{cablesModel(func(rows []cable) { seen = append(seen, rows) })}}
	pack := func(text string) ([]byte, error) {
		files["s.yaml"] = text
		return PackSweep(filepath.Join(writeFiles(t, files), "s.yaml"), o)
	}
	_, err := pack(text)
	filled := strings.NewReplacer(`"<heading of crews>"`, "Lines file: lines, Repair crews")
	bundle, err := pack(text + filled.Replace(pasted(t, complaints(nil, err))) + "  clean.csv: {}\n  own.csv:" + cablesMapping)
	if err != nil {
		t.Fatal(err)
	}
	template, err := OpenTemplate(bundle, o)
	if err != nil || len(template.Warnings) > 0 || len(template.Factors) != 2 {
		t.Fatal(err, template)
	}
	for i := range template.Points {
		v, err := template.At(i)
		if err == nil {
			_, err = v.Program(1, false)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(seen) != 2 || len(seen[0]) != 4 || !reflect.DeepEqual(seen[0], seen[1]) {
		t.Error(seen)
	}
}

func TestSchemaAcceptsMappings(t *testing.T) {
	text := "model: tower\nparams: {plain: 1}\nmappings:\n  a.csv:" + cablesMapping + "    ignore: [Owner]\n"
	schema := compiled(t)
	if err := schema.Validate(asJSON(t, text)); err != nil {
		t.Error(err)
	}
	if schema.Validate(asJSON(t, strings.Replace(text, "headings", "columns", 1))) == nil {
		t.Error("an unknown key is valid")
	}
}
