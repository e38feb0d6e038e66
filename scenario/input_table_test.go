package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

type steer struct {
	Speed   float64 `unit:"m/s" min:"0" max:"30"`
	Heading float64 `unit:"rad" default:"0"`
}

type tow struct {
	Force float64      `unit:"N"`
	Count int64        `default:"1"`
	Hold  sim.Duration `default:"1 s"`
	Whom  sim.EntityID `default:"0"`
	Fast  bool         `default:"false"`
	Value float64      `default:"0"`
}

type hail struct {
	Value string `default:"ahoy"`
	Tone  string `enum:"calm,urgent" default:"calm"`
}

// fleetModel has ships 1 to 6, of which the third has no name, and buoy 7. With the parameter only,
// its sole input is steer.
func fleetModel() sim.Model {
	type params struct {
		Only bool `default:"false"`
	}
	return sim.Define(sim.Model{Name: "fleet", Version: 1}, func(b *sim.Builder, p *params) error {
		ship, buoy := sim.DefineKind[struct{ N int }](b, "ship", ""), sim.DefineKind[struct{ N int }](b, "buoy", "")
		sim.Handle(ship, sim.DefineInput[steer](b, "steer", ""), func(*sim.Context, *struct{ N int }, steer) {})
		if !p.Only {
			towed := sim.DefineInput[tow](b, "tow", "")
			sim.Handle(ship, towed, func(*sim.Context, *struct{ N int }, tow) {})
			sim.CheckInput(b, towed, func(t tow) error {
				if t.Force == 13 {
					return errors.New("the rope breaks")
				}
				return nil
			})
			sim.Handle(ship, sim.DefineInput[hail](b, "hail", ""), func(*sim.Context, *struct{ N int }, hail) {})
		}
		for _, name := range []string{"anna", "3", "", "=1+1", " Total, \"all\" ", "0"} {
			if id := sim.Add(ship, sim.Vec{}, struct{ N int }{}); name != "" {
				b.SetName(id, name)
			}
		}
		b.SetName(sim.Add(buoy, sim.Vec{}, struct{ N int }{}), "mark")
		return nil
	})
}

const fleet = "model: fleet\nend: 1 d\ninputs: in.csv\n"

func fleetOptions(set ...string) Options { return Options{Models: []sim.Model{fleetModel()}, Set: set} }

func loadFleet(table string, set ...string) (*Scenario, error) {
	return loadFrom(&bundleSource{tolerant: true, files: map[string][]byte{"in.csv": []byte(table)}}, "s.yaml", []byte(fleet), fleetOptions(set...))
}

func mustLoadFleet(t testing.TB, table string, set ...string) *Scenario {
	t.Helper()
	s, err := loadFleet(table, set...)
	if err != nil {
		t.Fatalf("%v in\n%s", err, table)
	}
	return s
}

func written(t interface{ Fatal(...any) }, p *sim.Program, inputs []sim.Input) string {
	var b bytes.Buffer
	if err := WriteInputs(&b, p, inputs); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestWrittenInputsReadBackExactly(t *testing.T) {
	p := mustLoadFleet(t, "", "inputs=", "end=100000 d").Program
	number := rapid.OneOf(rapid.Float64Range(-math.MaxFloat64, math.MaxFloat64), rapid.SampledFrom([]float64{1.234, 12.345, 1e6, 5e-324})).
		Filter(func(x float64) bool { return x != 13 })
	ticks := rapid.OneOf(rapid.Int64Range(0, int64(p.End)-1), rapid.SampledFrom([]int64{0, 1_234_000_000}))
	pieces := rapid.SampledFrom([]string{"'", "=", "+", "-", "@", "\"", ",", ";", "\n", "\t", " ", "1", "1,5", "NA", "# ", "é", "e\u0301", "\u200b", "\x1a", "2024-01-31", "```"})
	text := rapid.Map(rapid.SliceOfN(pieces, 0, 5), func(s []string) string { return strings.Join(s, "") })
	entity := rapid.SampledFrom([]sim.EntityID{1, 2, 3, 4, 5, 6, sim.ChildID(1, 7)})
	rapid.Check(t, func(t *rapid.T) {
		var inputs []sim.Input
		for i := range rapid.IntRange(0, 8).Draw(t, "rows") {
			in := sim.Input{Time: sim.Time(ticks.Draw(t, "time")), Entity: entity.Draw(t, "entity"), Name: rapid.SampledFrom([]string{"steer", "tow", "hail"}).Draw(t, "input")}
			if in.Participant = rapid.SampledFrom([]string{"", "a", "NA"}).Draw(t, "participant"); in.Participant != "" {
				in.Sequence = math.MaxUint64 - uint64(i)
			}
			switch in.Name {
			case "steer":
				in.Values = []sim.InputValue{{Number: rapid.Float64Range(0, 30).Draw(t, "speed")}, {Number: number.Draw(t, "heading")}}
			case "tow":
				in.Values = []sim.InputValue{{Number: number.Draw(t, "force")}, {Whole: rapid.Int64().Draw(t, "count")}, {Whole: ticks.Draw(t, "hold")},
					{Whole: rapid.Int64Range(0, 9).Draw(t, "whom")}, {Whole: rapid.Int64Range(0, 1).Draw(t, "fast")}, {Number: number.Draw(t, "value")}}
			case "hail":
				in.Values = []sim.InputValue{{Text: text.Draw(t, "text")}, {Text: "urgent"}}
			}
			inputs = append(inputs, in)
		}
		table := written(t, p, inputs)
		s, err := loadFleet(table, "end=100000 d")
		if err != nil || len(s.Warnings) > 0 || !reflect.DeepEqual(s.Program.Journal.All(), sim.NewJournal(inputs).All()) {
			t.Fatalf("%s\nreads as %+v, %v", table, s, err)
		}
	})
}

func TestWrittenTextIsNoFormula(t *testing.T) {
	p := mustLoadFleet(t, "", "inputs=").Program
	for text, want := range map[string]string{"=A1": "'=A1", "'=A1": "''=A1", "@x": "'@x", "-1+2": "'-1+2", "-12": "-12", "'tis": "'tis", "": `""`, " =A1": "' =A1"} {
		table := written(t, p, []sim.Input{{Time: 1, Entity: 4, Name: "hail", Values: []sim.InputValue{{Text: text}, {Text: "calm"}}}})
		if want := "time,entity,input,participant,sequence,speed,heading,force,count,hold,whom,fast,value,tone\n0.000000001,'=1+1,hail,,,,,,,,,," + want + ",calm\n"; table != want {
			t.Errorf("%q is written as\n%s", text, table)
		}
	}
}

func savedInputTables() []string {
	return []string{
		"time (s),entity,input,speed (m/s),value\n90,anna,steer,2.5,\n90,anna,hail,,\n5400,1,steer,10,\n",
		"\ufeffTime;Entity;Input;Speed (km/h);Value\r\n1,5 h;anna;steer;36;\r\n90 s;anna;steer;9,0;\r\n1,5 min;anna;hail;;\r\n;;;;\r\n",
		"Orders of the day\n\nentity\tinput\ttime\tspeed\t_why\nanna\tsteer\t0:01:30\t2.5 m/s\tslow\nanna\thail\t0:01:30\tNA\t\n# later\nanna\tsteer\t1:30:00\t36 km/h\t\n",
		"\"time\",\"entity\",\"input\",\"speed\",\"value\",\"tone\"\n\"90 s\",\"anna\",\"steer\",\"2.5 m/s\",\"\",\"\"\n\"90 s\",\"anna\",\"hail\",\"\",\"\",\"\"\n\"90 min\",\"anna\",\"steer\",\"10 m/s\",\"\",\"\"\n",
		"time,entity,input,speed,tone\nmin,,,m/s,\n1.5,anna,steer,2.5,\n1.5,anna,hail,,Calm\n90,anna,steer,10,\n",
	}
}

func TestAccentsInInputsMayBeDecomposed(t *testing.T) {
	const composed, decomposed = "Z\u00fcrich", "Zu\u0308rich"
	if got, f := inputText(&sim.InputField{Enum: []string{"Bern", composed}}, decomposed); f != nil || got != composed {
		t.Errorf("as a value: got %q, %v", got, f)
	}
	table := inputTable{program: &sim.Program{Names: map[string]sim.EntityID{composed: 7}}}
	if id, f := table.entityIn(decomposed); f != nil || id != 7 {
		t.Errorf("as an entity: got %d, %v", id, f)
	}
}

func TestInputsAsPeopleSaveThemGiveTheSameRun(t *testing.T) {
	want := mustLoadFleet(t, savedInputTables()[0])
	const rows = "90,anna,steer,,,2.5,0,,,,,,,\n90,anna,hail,,,,,,,,,,ahoy,calm\n5400,anna,steer,,,10,0,,,,,,,\n"
	if got := written(t, want.Program, want.Program.Journal.All()); !strings.HasSuffix(got, "tone\n"+rows) {
		t.Fatal(got)
	}
	check := func(table string, set ...string) {
		if s := mustLoadFleet(t, table, set...); s.Hash != want.Hash || len(s.Warnings) > 0 {
			t.Errorf("%s\nreads as\n%s%q", table, written(t, s.Program, s.Program.Journal.All()), s.Warnings)
		}
	}
	for _, table := range savedInputTables() {
		check(table)
	}
	for _, times := range [][]any{{"2024-01-31 06:01:30", "2024-01-31T07:30"}, {"6:01:30 am", "7:30 am"}} {
		check(fmt.Sprintf("time,entity,input,speed (m/s)\n%s,anna,steer,2.5\n%[1]s,anna,hail,\n%s,anna,steer,10\n", times...), "start=2024-01-31 06:00")
	}
}

func TestTheHashCoversInputsAndTheirOrder(t *testing.T) {
	const header, a, b = "time,entity,speed\n", "1 s,anna,1 m/s\n", "1 s,anna,2 m/s\n"
	hash := func(table string, set ...string) [32]byte {
		return mustLoadFleet(t, table, append(set, "params.only=true")...).Hash
	}
	if hash(header+a+b) == hash(header+b+a) || hash(header+a) == hash(header+b) || hash(header+a) == hash(header+a, "inputs=") {
		t.Error("different inputs have one hash")
	}
	if hash("time,entity,input,participant,sequence\n") != hash(header+a, "inputs=") {
		t.Error("a journal without rows changes the hash")
	}
}

func TestBadInputRowsAreNamed(t *testing.T) {
	const header = "time,entity,input,speed,force,count,whom,tone\n"
	for row, want := range map[string]string{
		"1,anna,stear,1,,,,": `in.csv:2:8: inputs.input: unknown input "stear": did you mean "steer"?`,
		"1,anna,,1,,,,":      `in.csv:2:8: inputs.input: unknown input ""`,
		"1,ana,steer,1,,,,":  `in.csv:2:3: inputs.entity: unknown entity "ana": did you mean "anna"?`,
		"1,8,steer,1,,,,":    `in.csv:2:3: inputs.entity: unknown entity "8"; the scenario has the IDs 1 to 7`,
		"1,,steer,1,,,,":     `in.csv:2:3: inputs.entity: the cell is empty`,
		"1,mark,steer,1,,,,": `in.csv:2:3: inputs.entity: "mark" is of kind buoy, which does not accept input steer; ` +
			`kinds that accept it: ship`,
		"-1,anna,steer,1,,,,":     `in.csv:2:1: inputs.time: "-1" is before the start`,
		",anna,steer,1,,,,":       `in.csv:2:1: inputs.time: the cell is empty`,
		"1,anna,steer,fast,,,,":   `in.csv:2:14: inputs.speed: "fast" is not a number`,
		"1,anna,steer,5 kg,,,,":   `in.csv:2:14: inputs.speed: "5 kg" is a mass, not a speed`,
		"1,anna,steer,31,,,,":     `in.csv:2:14: inputs.speed: 31 m/s is too large: expected at most 30 m/s`,
		"1,anna,steer,,,,,":       `in.csv:2:14: inputs.speed: input steer needs a value for speed; expected a number in m/s`,
		"1,anna,steer,1,2,,,":     `in.csv:2:16: inputs.force: input steer has no field force; leave the cell empty`,
		"1,anna,tow,,2 kN,,,":     `in.csv:2:13: inputs.force: unknown unit "kN"; expected a number of N`,
		"1,anna,tow,,2,1.5,,":     `in.csv:2:15: inputs.count: "1.5" is not a whole number`,
		"1,anna,tow,,2,,bob,":     `in.csv:2:16: inputs.whom: unknown entity "bob"`,
		"1,anna,tow,,13,,,":       `in.csv:2:1: inputs: input tow is rejected: the rope breaks`,
		"1,anna,hail,,,,,loud":    `in.csv:2:17: inputs.tone: "loud" is not one of the allowed values`,
		"1,anna,steer,1,5,,,,,,x": `in.csv:2:1: inputs: the row has 11 cells`,
	} {
		_, err := loadFleet(header + row + "\n")
		if list := (Problems{}); !errors.As(err, &list) || len(list) != 1 || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v\nwant %s", row, err, want)
		}
	}
	for table, want := range map[string]string{
		"time,entity,speed\n1,anna,1\n":                    `the table has no column "input"`,
		"time,entity,input\n1,anna,steer\n":                `in.csv:2:1: inputs.speed: input steer needs a value for speed; add a column "speed"`,
		"time,entity,input,speed,headng\n1,anna,steer,1,2": `may refer to the optional column "heading"`,
		"": "the table is empty",
	} {
		if _, err := loadFleet(table); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v\nwant %s", table, err, want)
		}
	}
}

func TestAModelWithoutInputsTakesOnlyAnEmptyTable(t *testing.T) {
	none := sim.Define(sim.Model{Name: "fleet"}, func(b *sim.Builder, _ *struct{}) error {
		sim.Add(sim.DefineKind[struct{ N int }](b, "buoy", ""), sim.Vec{}, struct{ N int }{})
		return nil
	})
	for rows, want := range map[string]string{"": "<nil>", "1,1,push,,\n": "in.csv:2:1: inputs: model fleet accepts no inputs"} {
		files := map[string][]byte{"in.csv": []byte("time,entity,input,participant,sequence\n" + rows)}
		_, err := loadFrom(&bundleSource{tolerant: true, files: files}, "s.yaml", []byte(fleet), Options{Models: []sim.Model{none}})
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestUnixTimesOfInputsAreNamed(t *testing.T) {
	_, err := loadFleet("time (s),entity,speed (m/s)\n1772438700,anna,1\n", "params.only=true")
	wantMention(t, err, "a Unix time", `write "1772438700 s"`)
	for time, want := range map[string]string{
		"1,anna,1\n1772438700": "a Unix time", "1772438700 s": "extend the run", "90000": "extend the run",
	} {
		s := mustLoadFleet(t, "time (s),entity,speed (m/s)\n"+time+",anna,1\n", "params.only=true")
		if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], want) {
			t.Errorf("%s: got the warnings %q, want one with %q", time, s.Warnings, want)
		}
	}
}

func TestUnusedInputsAreWarnedOf(t *testing.T) {
	s := mustLoadFleet(t, "time,entity,participant,sequence,speed,colour\n1,anna,a,1,1,red\n1,anna,a,1,1,red\n1 d,anna,,,1,\n2 d,anna,,,1,\n", "params.only=true")
	for i, want := range []string{`in.csv:1:40: inputs: the column "colour" is not used`, "in.csv:3:1: inputs: the row is not used, because it repeats",
		`in.csv:4:1: inputs.time: the row is not used, because "1 d" is not before the end of the run, 1d (and 1 more like it)`} {
		if len(s.Warnings) != 3 || !strings.HasPrefix(s.Warnings[i], want) {
			t.Errorf("%q\nwant %s", s.Warnings, want)
		}
	}
	if n := len(s.Program.Journal.All()); n != 3 {
		t.Errorf("%d inputs, want 3: a later end may need the late ones", n)
	}
}

func TestInputValuesTakeUnits(t *testing.T) {
	for _, c := range []struct {
		name, unit, text string
		want             float64
	}{{"force", "N", "5 N", 5}, {"force", "N", "-5", -5}, {"angle", "rad", "180 deg", math.Pi}, {"spin", "rad/s", "2 rad/s", 2},
		{"share", "", "50%", 0.5}, {"lat", "deg", "34.5 s", -34.5}, {"speed", "kn", "1.852 km/h", 1}} {
		v, err := ParseInputValue(nil, &sim.InputField{Name: c.name, Type: sim.NumberInput, Unit: c.unit}, c.text)
		if err != nil || math.Abs(v.Number-c.want) > 1e-12 {
			t.Errorf("%s in %s: %v, %v", c.text, c.unit, v.Number, err)
		}
	}
}

func TestEveryReplicationHasTheInputsOfItsPoint(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	open := func(vary ...string) (*Template, error) {
		o := fleetOptions("params.only=true")
		o.Vary = vary
		bundle, err := PackSweep(filepath.Join(dir, "s.yaml"), o)
		if err != nil {
			return nil, err
		}
		return OpenTemplate(bundle, o)
	}
	const header = "time (s),entity,speed (m/s)\n"
	write("s.yaml", fleet)
	write("in.csv", header+"1,anna,1\n")
	write("more.csv", header+"1,anna,1\n90000,anna,2\n")
	write("bad.csv", header+"1,bob,1\n")
	varied, err := open(`inputs=["", in.csv, more.csv]`)
	if err != nil || len(varied.Warnings) != 1 || !strings.Contains(varied.Warnings[0], "more.csv:3:1") {
		t.Fatal(varied, err)
	}
	for i := range 6 {
		v, _ := varied.At(i / 2)
		for seed := range uint64(2) {
			if p, err := v.Program(seed, false); err != nil || len(p.Journal.All()) != i/2 {
				t.Errorf("point %d: %v", i/2, err)
			}
		}
	}
	if _, err := open("inputs=in.csv,bad.csv"); err == nil || !strings.Contains(err.Error(), "bad.csv:2:3") {
		t.Errorf("a bad table at a later point: %v", err)
	}
	before, _ := open()
	write("in.csv", header+"2,anna,1\n")
	if after, err := open(); err != nil || after.Hash == before.Hash {
		t.Errorf("the hash of a sweep ignores its inputs: %v", err)
	}
}

func FuzzInputTable(f *testing.F) {
	for _, table := range savedInputTables() {
		f.Add(table)
	}
	f.Add("time,entity,input,participant,sequence,force,count,hold,whom,fast,value\n1.234,'=1+1,tow,a,1,-1e300,5,0.000000001,03,true,1.234\n2,0,hail,,,,,,,,\"'-a\n\"\n")
	f.Fuzz(func(t *testing.T, table string) {
		s, err := loadFleet(table)
		if err != nil {
			if !errors.As(err, new(Problems)) {
				t.Fatal(err)
			}
			return
		}
		if again := mustLoadFleet(t, written(t, s.Program, s.Program.Journal.All())); again.Hash != s.Hash {
			t.Fatalf("%q changes when it is written", table)
		}
	})
}
