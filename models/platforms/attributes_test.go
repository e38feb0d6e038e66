package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// ruleView is a row in which a rule has recorded attributes.
type ruleView struct {
	at         sim.Time
	id         sim.EntityID
	kind       uint16
	attributes []string
	fields     []sim.Field
}

// ruleViews is a sink that keeps the rows of the tables that recordAttributes has added.
type ruleViews struct {
	p      *sim.Program
	tables map[string][]string
	rows   []ruleView
}

func (v *ruleViews) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		if int(o.Series) >= len(v.p.Series) {
			continue
		}
		if s := v.p.Series[o.Series]; v.tables[s.Name] != nil {
			v.rows = append(v.rows, ruleView{o.Time, o.Entity, o.Kind, v.tables[s.Name], s.RowFields(o.Row)})
		}
	}
	return nil
}

// recordAttributes adds rules that record every offered attribute, at times of no other event. It
// returns the attributes in each table.
func recordAttributes(t *testing.T, r *rand.Rand, c *platformtest.Case) map[string][]string {
	file := orderedYAML(t, readFile(t, c.Path))
	entry := func(mapping *yaml.Node, key string) *yaml.Node {
		value := valueOf(mapping, key)
		if value == nil {
			t.Fatalf("the scenario has no %s", key)
		}
		return value
	}
	inScripts := map[string]string{"x": "position.x", "y": "position.y", "z": "position.z",
		"longitude": "position.lon", "latitude": "position.lat", "altitude": "position.alt"}
	tables := map[string][]string{}
	for _, k := range participant.Describe(c.Load().Program).Kinds {
		if k.Attributes == nil || strings.Contains(k.Name, ".") { // tiles, and the entities of services
			continue
		}
		template := entry(entry(file, "templates"), k.Name)
		if valueOf(template, "rules") == nil {
			addKeys(template, orderedYAML(t, []byte("rules: []")))
		}
		for attributes := range slices.Chunk(k.Attributes, 50) {
			var columns []string
			for i, name := range attributes {
				if other, ok := inScripts[name]; ok {
					name = other
				}
				columns = append(columns, fmt.Sprintf("c%d: %q", i, name))
			}
			table, rules := fmt.Sprint("seen", len(tables)), entry(template, "rules")
			tables[table] = attributes
			rule := fmt.Sprintf("{record: %s, columns: {%s}, every: %.9f s}", table, strings.Join(columns, ", "), 11+9*r.Float64())
			rules.Content = append(rules.Content, orderedYAML(t, []byte(rule)))
		}
	}
	text, err := yaml.Marshal(file)
	if err == nil {
		err = os.WriteFile(c.Path, text, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return tables
}

func recordedNumber(f sim.Field) float64 {
	if f.Number != nil {
		return *f.Number
	}
	if x, err := strconv.ParseFloat(f.Value, 64); err == nil {
		return x
	}
	return float64(1 + slices.Index([]string{"blue", "red", "grey"}, f.Value))
}

func readAttributes(t *testing.T, s *node.Stepper, at sim.Time, q *node.ReadQuestion) *node.Readings {
	t.Helper()
	if err := s.Advance(at); err != nil {
		t.Fatal(err)
	}
	a, err := s.Look(node.Question{Read: q})
	if err != nil {
		t.Fatal(err)
	}
	return a.Read
}

// compareWithRules returns the number of values that it has compared.
func compareWithRules(t *testing.T, r *rand.Rand, c *platformtest.Case) (compared int) {
	views := &ruleViews{tables: recordAttributes(t, r, c), p: c.Load().Program}
	unread, err := node.NewStepper(t.Context(), views.p, nil, views)
	if err != nil {
		t.Fatal(err)
	}
	end := sim.Time(41 * sim.Second) // each rule has recorded twice by then
	if tier.IsSlow() {
		end = sim.Time(69 * sim.Second) // the scenarios may fail at 70 s
	}
	if err := unread.Advance(end); err != nil {
		t.Fatal(err)
	}
	read, err := node.NewStepper(t.Context(), c.Load().Program, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	rows := map[uint16]int{}
	for _, row := range views.rows {
		rows[row.kind]++
	}
	for _, row := range views.rows {
		if r.IntN(rows[row.kind]) >= 40 { // about so many of each kind
			continue
		}
		x := readAttributes(t, read, row.at, &node.ReadQuestion{Kinds: 1 << row.kind, Attributes: row.attributes})
		for i, name := range row.attributes {
			got, want := x.Values[i][slices.Index(x.IDs, row.id)], recordedNumber(row.fields[i])
			if compared++; got != want && !(math.IsNaN(got) && math.IsNaN(want)) {
				t.Fatalf("at %v, %s of %s %d reads %v, but a rule sees %v", row.at, name, views.p.Kinds[row.kind].Name, row.id, got, want)
			}
			if _, a := (&node.Condition{Attribute: name}).Gauge(views.p, row.kind); a.Unit != row.fields[i].Unit {
				t.Fatalf("%s is in %q, but a rule records it in %q", name, a.Unit, row.fields[i].Unit)
			}
		}
	}
	readAttributes(t, read, end, &node.ReadQuestion{})
	got, _ := read.Digest()
	if want, err := unread.Digest(); got != want || err != nil {
		t.Errorf("reading has changed the digest from %x to %x (%v)", want, got, err)
	}
	return compared
}

func TestAttributesBetweenEventsAreWhatRulesSee(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes seconds")
	}
	for seed, end := tier.Seeds(3); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			if n := compareWithRules(t, r, randomScenario(t, r, randomSpaces()[seed%5])); n < 1000 {
				t.Errorf("only %d values were compared", n)
			}
		})
	}
}

func TestEveryAttributeOfTheReferenceIsOfferedOrExplained(t *testing.T) {
	// All optional lines of the pattern, with its first alternatives, have every part.
	space := randomSpaces()[2] // the earth
	r := rand.New(rand.NewPCG(1, 1))
	text := regexp.MustCompile(`(?m)^(#.*\n|[?+~@])`).ReplaceAllString(string(readFile(t, "testdata/layouts.txt")), "")
	text = regexp.MustCompile(`<<(.*?)\|.*?>>`).ReplaceAllString(text, "$1")
	text = regexp.MustCompile(`SPOT`).ReplaceAllStringFunc(text, func(string) string {
		return fmt.Sprintf(space.spot, space.at(r.Float64()), space.at(r.Float64()))
	})
	c := platformtest.New(t, platforms.Model(), "ranges: slant\nspace: "+space.yaml+"\n"+text, space.files(r)...)
	d := participant.Describe(c.Load().Program)
	page, checked := string(readFile(t, "../../docs/reference/parts.md")), 0
	for _, section := range strings.Split(page, "\n## ") {
		part, _, _ := strings.Cut(section, "\n")
		slot := regexp.MustCompile(`(\w+): \{is: ` + regexp.QuoteMeta(part) + `\b`).FindStringSubmatch(text)
		table := regexp.MustCompile(`(?s)\| Attribute.*?(\n\n|$)`).FindString(section)
		for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+)` ").FindAllStringSubmatch(table, -1) {
			if strings.HasPrefix(part, "every-") {
				break
			} else if slot == nil {
				t.Fatalf("the pattern has no %s", part)
			}
			if strings.HasPrefix(strings.SplitN(table, row[0], 2)[1], "| true or false; only with settings like") {
				continue // a state of the reference's example
			}
			checked++
			if _, err := d.Question(nil, []string{slot[1] + "." + row[1]}); err != nil && !strings.HasPrefix(err.Error(), "cannot read") {
				t.Error(err)
			}
		}
	}
	if checked < 40 {
		t.Errorf("only %d attributes were found in the reference", checked)
	}
	if !tier.IsReduced() {
		compareWithRules(t, r, c)
	}
}

const drainingBoat = `
end: 1 min
sides: [blue, red]
templates:
  b:
    side: red
    vars: {task: idle, n: 1, N: 2, mate: nobody}
    parts:
      move: {is: mover, speed: 10 m/s}
      tank: {is: store, capacity: 100 kg, drain: 1 kg/s}
      mode: {is: machine, states: [calm, keen]}
      eye: {is: sensor, range: 1 km}
    rules: [{on: start, do: move.head(90 deg)}]
platforms: [{template: b}]`

func TestAttributesAreNumbersByTheNamesOfScripts(t *testing.T) {
	p := platformtest.New(t, platforms.Model(), drainingBoat).Load().Program
	d := participant.Describe(p)
	q, err := d.Question(nil, strings.Fields("x course side tank.level TANK.share move.travelled mode.calm mode.elapsed n N"))
	if err != nil {
		t.Fatal(err)
	}
	s, err := node.NewStepper(t.Context(), p, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"[[0] [0] [2] [NaN] [NaN] [NaN] [NaN] [NaN] [NaN] [NaN]]", "[[300] [90] [2] [70] [0.7] [300] [1] [30] [1] [2]]"} {
		if got := fmt.Sprintf("%.9g", readAttributes(t, s, sim.Time(i)*sim.Time(30*sim.Second), q).Values); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if a, err := s.Look(node.Question{Frame: &node.FrameQuestion{Kinds: sim.AnyKind, Limit: 9, Colour: []string{"tank.level"}}}); err != nil || a.Frame.Dots[0].Colour != 70 {
		t.Errorf("the view has %+v (%v)", a.Frame.Dots, err)
	}
	for name, want := range map[string]string{
		"task":                 `cannot read "task" of b: it is a text, and attributes are numbers`,
		"mate":                 "it is a platform",
		"mode.state":           "such as mode.calm",
		"move.destination":     "such as move.destination.x",
		"eye.nearest.distance": "only if a script of the template uses eye.nearest",
		"move.travel":          `did you mean "move.travelled"`,
		"move.odometer":        "unknown attribute",
		"tank.Since":           "unknown attribute",
		"public.Name":          "unknown attribute",
	} {
		if _, err := d.Question(nil, []string{name}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, not %q", name, err, want)
		}
	}
}
