package scenario

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/reading/evidence"
	"github.com/simnode/simnode/sim"
)

type ferryRow struct {
	Name   string `col:"name" offers_unread:"yes"`
	OneWay bool   `col:"one_way" default:"false"`
	Crew   int    `col:"crew" default:"2"`
}

// ReviewUnread refuses a column with FT in it, and takes one with a 5.
func (ferryRow) ReviewUnread(u Unread) {
	for _, c := range u.Columns {
		if slices.Contains(c.Values(), "FT") {
			help := u.ReadingHelp(c, "one_way", map[string]string{"FT": "true", "B": "false"})
			u.Refuse([]*evidence.Column{c}, help, "the column %q seems to give directions", c.Name)
		} else if slices.Contains(c.Values(), "5") {
			u.Take(c)
		}
	}
}

func describeColumns(columns []*evidence.Column) (lines []string) {
	for _, c := range columns {
		line := c.Name + ":"
		for _, value := range c.Values() {
			line += fmt.Sprintf(" %s=%d", value, c.Count(func(other string) bool { return other == value }))
		}
		lines = append(lines, line)
	}
	slices.Sort(lines) // The Parquet file has its columns in another order.
	return lines
}

func joinedRows(table [][]string) string {
	var lines []string
	for _, row := range table {
		lines = append(lines, strings.Join(row, ","))
	}
	return strings.Join(lines, "\n")
}

// randomFerries returns a table, and the description of the columns that it must offer.
func randomFerries(r *rand.Rand, rows int) (table [][]string, want []string) {
	header := []string{"name", "_note", "owner", "route", "berth"}
	r.Shuffle(len(header), reflect.Swapper(header))
	table = [][]string{header}
	offered := map[string]*evidence.Column{"route": {Name: "route"}, "berth": {Name: "berth"}}
	for n := range rows {
		var row []string
		for _, heading := range header {
			text := oneOf(r, "north", "south", "", fmt.Sprint("pier ", r.IntN(rows)))
			if heading == "name" {
				text = fmt.Sprint("ferry", n)
			} else if c := offered[heading]; c != nil {
				c.Add(text)
			}
			row = append(row, text)
		}
		table = append(table, row)
	}
	return table, describeColumns([]*evidence.Column{offered["route"], offered["berth"]})
}

//simnode:race
func TestUnreadColumnsAreTheSameHoweverATableIsRead(t *testing.T) {
	ignoring := tableMapping{key: "t", written: parseYAML("s.yaml", []byte("ignore: owner"), &problemList{})}
	for seed, end := tier.Seeds(10); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 5))
		table, want := randomFerries(r, 1+r.IntN(60))
		files := map[string][]byte{
			"t.csv":     []byte("Ferries\n" + joinedRows(table) + "\n# the end\n"),
			"t.xlsx":    []byte(testBook{rows: joinedRows(table)}.file()),
			"t.parquet": censusAsParquet(t, r, table),
		}
		for name, data := range files {
			for _, way := range []string{"quickly", "in blocks", "as a recording"} {
				reader := readerOf(t, reflect.TypeFor[ferryRow](), name, data)
				reader.mapping = ignoring
				if way == "as a recording" {
					reader.purpose = ofRecording
				}
				var file *tableFile
				if way == "quickly" {
					file = reader.readTable().file
				} else {
					reader.team.Workers, reader.blockBytes = 3, 1+r.IntN(100)
					reader.read()
					file = reader.tableFile()
				}
				if got := describeColumns(newUnread(file, ignoring).Columns); !slices.Equal(got, want) {
					t.Fatalf("seed %d, %s %s: got %q, want %q; %v", seed, name, way, got, want, reader.log.problems.err())
				}
			}
		}
	}
}

func TestParsedTablesPassOnTheUnreadColumns(t *testing.T) {
	table, _ := randomFerries(rand.New(rand.NewPCG(1, 6)), 2*leastSharedRows)
	read := func(p *ParsedTables, text string) []string {
		file := p.read(readerOf(t, reflect.TypeFor[ferryRow](), "t.csv", []byte(text)), [32]byte{}).file
		return append(describeColumns(newUnread(file, tableMapping{}).Columns), fmt.Sprint(file.use.Unread[0].Heading))
	}
	parent, dir := new(ParsedTables), t.TempDir()
	want := read(parent, joinedRows(table))
	if err := parent.Write(dir); err != nil {
		t.Fatal(err)
	}
	if got := read(ParsedTablesIn(dir), ""); len(got) != 4 || !slices.Equal(got, want) {
		t.Errorf("got %.300q, want %.300q", got, want)
	}
}

func TestATableThatDoesNotAskKeepsNoUnreadValues(t *testing.T) {
	table := readerOf(t, reflect.TypeFor[siteRow](), "t.csv", []byte("name,route\na,north")).readTable()
	if table.Rows.Len() != 1 || table.file.use.Unread != nil {
		t.Errorf("%d rows, and %v", table.Rows.Len(), table.file.use.Unread)
	}
}

// ferryModels returns a model that reads its ferries with Node.Table, and one that has them as a
// parameter. Both leave the rows in to.
func ferryModels(to *[]ferryRow) []sim.Model {
	type params struct {
		Tugs []ferryRow `table:"yes"`
	}
	addThing := func(b *sim.Builder) { sim.Add(sim.DefineKind[int](b, "tug", ""), sim.Vec{}, 0) }
	return []sim.Model{
		sim.Define(sim.Model{Name: "sections"}, func(b *sim.Builder, p *askingParams) error {
			addThing(b)
			if table, ok := p.doc.Section("tugs").Table(reflect.TypeFor[ferryRow]()); ok {
				*to = table.Rows.Interface().([]ferryRow)
				ferryRow{}.ReviewUnread(table.Unread())
				for _, c := range table.Unread().Columns {
					p.doc.Note("%s is at %s", c.Name, table.Heading(c).Where())
				}
			}
			return nil
		}),
		sim.Define(sim.Model{Name: "parameter"}, func(b *sim.Builder, p *params) error {
			addThing(b)
			*to = p.Tugs
			return nil
		}),
	}
}

func TestACallerRefusesOrTakesUnreadColumns(t *testing.T) {
	// The table itself would refuse hands, as numbers that suit the crew.
	table := [][]string{{"name", "travel", "hands", "owner", "flag"}, {"a", "FT", "5", "me", "red"}, {"b", "B", "3", "you", "blue"}}
	files := map[string]string{
		"t.csv": joinedRows(table), "t.xlsx": testBook{rows: joinedRows(table)}.file(),
		"t.parquet": string(censusAsParquet(t, rand.New(rand.NewPCG(1, 7)), table)),
	}
	places := map[string]string{"t.csv": "t.csv:1:6", "t.xlsx": "!B1", "t.parquet": "t.parquet"}
	printed := regexp.MustCompile("put `(.*?)` into")
	var rows []ferryRow
	cache := new(TableCache)
	for name, at := range places {
		dir := writeFiles(t, files)
		for _, model := range []string{"model: sections\ntugs: " + name, "model: parameter\nparams: {tugs: " + name + "}"} {
			loadWith := func(entry string, rules ruleset.Version) (*Scenario, error) {
				text := model + "\nend: 1 s\nmappings:\n  " + entry
				return load(filepath.Join(dir, "s.yaml"), []byte(text), Options{Models: ferryModels(&rows), Cache: cache, Rules: rules})
			}
			first := name + ": {ignore: owner}"
			_, err := loadWith(first, 0)
			_, again := loadWith(first, 0)
			problems, _ := err.(Problems)
			if len(problems) != 1 || !strings.Contains(err.Error(), at+": ") || fmt.Sprint(again) != err.Error() {
				t.Fatalf("%s: want one refusal at %s, got\n%v\nand then\n%v", model, at, err, again)
			}
			if _, err := loadWith(first, ruleset.Spared); err != nil {
				t.Errorf("%s, stored: %v", model, err)
			}
			lines := printed.FindAllStringSubmatch(err.Error(), -1)
			for i, isRead := range []bool{true, false} {
				s, err := loadWith(lines[i][1], 0)
				if err != nil || rows[0].OneWay != isRead || rows[1].OneWay {
					t.Fatalf("%s with %s: got %v, %v", model, lines[i][1], rows, err)
				}
				if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], `the column "flag" is not used`) {
					t.Errorf("%s with %s: got the warnings %q", model, lines[i][1], s.Warnings)
				}
				if name == "t.csv" && s.Notes != nil && !slices.Contains(s.Notes, "flag is at t.csv:1:25") {
					t.Errorf("got the notes %q", s.Notes)
				}
			}
		}
	}
}
