package platforms_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// refusalOf returns the problems of a scenario whose files are given as names and contents.
func refusalOf(t *testing.T, text string, files ...string) string {
	t.Helper()
	dir := t.TempDir()
	files = append([]string{"s.yaml", "model: platforms\n" + text}, files...)
	for i := 0; i < len(files); i += 2 {
		if err := os.WriteFile(filepath.Join(dir, files[i]), []byte(files[i+1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, err := scenario.Load(filepath.Join(dir, "s.yaml"), scenario.Options{Models: []sim.Model{platforms.Model()}})
	if err == nil {
		t.Fatalf("%s\nis accepted", text)
	}
	return err.Error()
}

func TestTheRemedyForNumbersWithoutAUnitLeavesTheUnitToTheUser(t *testing.T) {
	const (
		mile = 1609.344
		van  = "end: 1 s\ntemplates:\n  van: {vars: {reach: 5 km}, rules: [{on: start, do: 'observe(v, "
		one  = ")'}]}\nplatforms: [{template: van, at: [0 m, 0 m]}]\n"
	)
	printed := regexp.MustCompile("`(mappings: .*?)`")
	guessed := regexp.MustCompile(`\((m|km|ft|s|min|h|m/s|km/h)\)`)
	for name, c := range map[string]struct {
		scenario, table, unit, result string
		want                          float64
	}{
		"platforms": {van + "reach)'}]}\nplatforms: [{template: van, table: t.csv}]\n",
			"x (m),y (m),reach\n0,0,2", "mi", "v.mean", 2 * mile},
		"a lookup": {van + "t(1)" + one + "tables: {t: {file: t.csv, columns: {a: number, distance: length}}}\n",
			"a,distance\n1,2", "mi", "v.mean", 2 * mile},
		"observed values": {van + "empirical(t)" + one + "tables: {t: {file: t.csv, columns: {wait: duration}}}\n",
			"wait\n2", "min", "v.mean", 120},
		"tracks": {van + "reach)'}]}\nplatforms: [{template: van, tracks: t.csv}]\n",
			"id,time (s),x (m),y (m),reach\na,0,0,0,2\na,60,0,90,2", "mi", "v.mean", 2 * mile},
		"links": {"services: {town: {is: roads, file: t.csv, trips: trips.csv}}\n",
			"from,to,length,speed (km/h)\nfarm,port,2,50", "mi", "town.distance", 2 * mile},
	} {
		t.Run(name, func(t *testing.T) {
			files := []string{"t.csv", c.table, "trips.csv", "depart,from,to\n0 s,farm,port"}
			refusal := refusalOf(t, c.scenario, files...)
			line := printed.FindStringSubmatch(refusal)
			if line == nil || guessed.MatchString(refusal) || !strings.Contains(refusal, " "+c.unit+",") {
				t.Fatalf("want a line without a unit, and %s among the choices: %s", c.unit, refusal)
			}
			platformtest.New(t, platforms.Model(), c.scenario+line[1], files...).Refused("a blank for the unit")
			filled := c.scenario + strings.Replace(line[1], "UNIT", c.unit, 1)
			platformtest.New(t, platforms.Model(), filled, files...).Run().Expect(c.result, c.want, 1e-6)
		})
	}
}

func TestABlankForAUnitIsRefusedWhereverItIsPasted(t *testing.T) {
	const vans = "end: 1 s\ntemplates: {van: {}}\n"
	for text, table := range map[string]string{
		"platforms: [{template: van, table: t.csv}]":                             "x (UNIT),y (m)\n1,2",
		"platforms: [{table: t.csv, template: van}]":                             "x,y\n1 UNIT,2 m",
		"platforms: [{template: van, tracks: t.csv, columns: {x: east (UNIT)}}]": "id,time (s),east,y (m)\na,0,1,2",
		"tables: {t: {file: t.csv, columns: {a: UNIT, b: number}}}":              "a,b\n1,2",
	} {
		if got := refusalOf(t, vans+text, "t.csv", table); !strings.Contains(got, "a blank for the unit") {
			t.Errorf("%s: got %s", text, got)
		}
	}
}
