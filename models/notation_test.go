package models_test

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// notation is a way to write a value of a kind, which is a parameter and a column of the model
// gauges.
type notation struct {
	kind, text string
	// want is in the base unit.
	want float64
}

const year = 365 * 86400.0

func notations() []notation {
	return []notation{
		{"rate", "48/h", 48 / 3600.0}, {"rate", "48 1/h", 48 / 3600.0}, {"rate", "1/h", 1 / 3600.0},
		{"rate", "48/hour", 48 / 3600.0}, {"rate", "48 per hour", 48 / 3600.0},
		{"rate", "2/yr", 2 / year}, {"rate", "2 1/yr", 2 / year}, {"rate", "2/year", 2 / year},
		{"rate", "1e3/d", 1000 / 86400.0}, {"rate", "1_000/d", 1000 / 86400.0},
		{"hazard", "0.1/km/yr", 1e-4 / year}, {"hazard", "0.1 per km per year", 1e-4 / year},
		{"span", "100 years", 100 * year}, {"span", "1 year", year}, {"span", "0.5 yr", year / 2},
		{"span", "5 mins", 300}, {"span", "2 Hours", 7200}, {"span", "1h30m", 5400},
		{"span", "250 µs", 250e-6}, {"span", "250 μs", 250e-6}, {"span", "1.5e3 s", 1500},
		{"span", "5\u00a0min", 300}, {"span", "3\u202f600\u2009s", 3600}, {"span", "3_600 s", 3600},
		{"length", "5 kilometres", 5000}, {"length", "2 miles", 3218.688}, {"length", "5\u00a0km", 5000},
		{"length", "−5 km", -5000}, {"length", "1\u2009500 m", 1500}, {"length", "2E-3 km", 2},
		{"speed", "36 km/hour", 10}, {"speed", "36 kilometers per hour", 10}, {"speed", "6 km/min", 100},
		{"speed", "450 knots", 231.5}, {"area", "2 km²", 2e6}, {"area", "2 km2", 2e6},
		{"share", "12.5%", 0.125}, {"share", "12.5\u00a0%", 0.125}, {"share", "−0.5", -0.5},
		{"share", "inf", math.Inf(1)},
	}
}

// kinds holds the base unit of each kind, and another value of it.
func kinds() map[string]struct{ unit, other string } {
	return map[string]struct{ unit, other string }{
		"rate": {"1/s", "7/d"}, "hazard": {"1/m/s", "7/km/d"}, "span": {"s", "7 s"},
		"length": {"m", "7 m"}, "speed": {"m/s", "7 m/s"}, "area": {"m2", "7 m2"}, "share": {"", "0.07"},
	}
}

type gaugeRow struct {
	Rate   float64      `col:"rate" unit:"1/s" optional:"yes"`
	Hazard float64      `col:"hazard" unit:"1/m/s" optional:"yes"`
	Span   sim.Duration `col:"span" optional:"yes"`
	Length float64      `col:"length" unit:"m" optional:"yes"`
	Speed  float64      `col:"speed" unit:"m/s" optional:"yes"`
	Area   float64      `col:"area" unit:"m2" optional:"yes"`
	Share  float64      `col:"share" optional:"yes"`
}

type gaugeParams struct {
	Rate   float64      `param:"rate" unit:"1/s" default:"0/s"`
	Hazard float64      `param:"hazard" unit:"1/m/s" default:"0/m/s"`
	Span   sim.Duration `param:"span" default:"0 s"`
	Length float64      `param:"length" unit:"m" default:"0 m"`
	Speed  float64      `param:"speed" unit:"m/s" default:"0 m/s"`
	Area   float64      `param:"area" unit:"m2" default:"0 m2"`
	Share  float64      `param:"share" default:"0"`
	Rows   []gaugeRow   `param:"rows" table:"yes" default:""`
}

// gauges returns a model whose setup stores the sum of all its values.
func gauges(sum *float64) sim.Model {
	return sim.Define(sim.Model{Name: "gauges"}, func(b *sim.Builder, p *gaugeParams) error {
		*sum = p.Rate + p.Hazard + p.Span.Seconds() + p.Length + p.Speed + p.Area + p.Share
		for _, r := range p.Rows {
			*sum += r.Rate + r.Hazard + r.Span.Seconds() + r.Length + r.Speed + r.Area + r.Share
		}
		b.SetEnd(sim.Time(sim.Second))
		sim.Add(sim.DefineKind[struct{ N int }](b, "gauge", ""), sim.Vec{}, struct{ N int }{})
		return nil
	})
}

// place is where a value can be written. In its texts, TEXT is the notation, KIND its kind, BASE the
// base unit and OTHER another value. NUMBER and UNIT are the two parts of the notation.
type place struct {
	scenario, table, set, end string
	// value is an expression of platforms that gives the value. Without it, the model is gauges.
	value string
	// isTime is set for a key that takes only times, isSwept if the value is that of the first point.
	isTime, isSwept bool
}

func places() map[string]place {
	const fromFile = "tables: {d: {file: t.csv, columns: {at: number, v: BASE}}}"
	const rota = `tables: {d: {repeat: 1 d, rows: {"00:00-06:00": "TEXT", "06:00-24:00": OTHER}}}`
	return map[string]place{
		"parameter": {scenario: `params: {KIND: "TEXT"}`},
		"--set":     {set: "params.KIND=TEXT"},
		"list":      {scenario: `sweep: {vary: {params.KIND: ["TEXT", OTHER]}}`, isSwept: true},
		"range": {
			scenario: `sweep: {vary: {params.KIND: {from: "TEXT", to: "TEXT", step: OTHER}}}`, isSwept: true,
		},
		"table of points": {scenario: "sweep: {table: t.csv}", table: "KIND\nTEXT", isSwept: true},
		"cell":            {scenario: "params: {rows: t.csv}", table: "KIND\nTEXT"},
		"heading":         {scenario: "params: {rows: t.csv}", table: "KIND (UNIT)\nNUMBER"},
		"end":             {scenario: `end: "TEXT"`, isTime: true},
		"--end":           {end: "TEXT", isTime: true},
		"warm_up":         {scenario: "end: 200 yr\nwarm_up: \"TEXT\"", isTime: true},
		"own param":       {scenario: `params: {p: "TEXT"}`, value: "params.p"},
		"--set own param": {scenario: "params: {p: OTHER}", set: "params.p=TEXT", value: "params.p"},
		"script":          {value: "(TEXT)"},
		"setting":         {scenario: `tables: {d: {rows: {1: OTHER}, otherwise: "TEXT"}}`, value: "d(2)"},
		"row":             {scenario: `tables: {d: {rows: {1: "TEXT", 2: OTHER}}}`, value: "d(1)"},
		"rota":            {scenario: rota, value: "d(1 h)"},
		"cell of a row":   {scenario: fromFile, table: "at,v\n1,TEXT", value: "d(1)"},
		"heading of rows": {scenario: fromFile, table: "at,v (UNIT)\n1,NUMBER", value: "d(1)"},
	}
}

// exception returns the reason why a place refuses a notation, or "".
func exception(p place, n notation) string {
	if n.text == "inf" && p.value == "" {
		return "a Go model computes with finite numbers, and has min and max for its limits"
	}
	return ""
}

// cutUnit splits a notation into what a cell and a heading would hold. unit is "" if it cannot.
func cutUnit(text string) (number, unit string) {
	if text == "inf" || text == "1h30m" {
		return text, ""
	}
	if number, unit, ok := strings.Cut(text, " "); ok {
		return number, unit
	}
	i := strings.IndexAny(text, "/%s")
	if i < 0 {
		return text, ""
	}
	return text[:i], text[i:]
}

// read returns the value that a notation has in a place.
func (p place) read(t *testing.T, dir string, n notation) (x float64, err error) {
	kind := kinds()[n.kind]
	number, unit := cutUnit(n.text)
	fill := strings.NewReplacer("TEXT", n.text, "KIND", n.kind, "BASE", cmp.Or(kind.unit, "number"),
		"OTHER", kind.other, "NUMBER", number, "UNIT", unit).Replace
	text := "model: gauges\n" + fill(p.scenario)
	if p.value != "" {
		// A result cannot be infinite.
		text = fmt.Sprintf("model: platforms\nend: 1 s\nlookahead: 0\n%s\ntemplates: {a: {}}\n"+
			"platforms: [{template: a}]\nresults: {x: %q}", fill(p.scenario),
			fmt.Sprintf("min(%s, 1e300 %s)", fill(p.value), kind.unit))
	}
	path := filepath.Join(dir, "s.yaml")
	for name, content := range map[string]string{path: text, filepath.Join(dir, "t.csv"): fill(p.table)} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	o := scenario.Options{Models: []sim.Model{gauges(&x), platforms.Model()}, End: fill(p.end)}
	if p.set != "" {
		o.Set = []string{fill(p.set)}
	}
	if p.isSwept {
		err = setUpFirstPoint(path, o)
		return x, err
	}
	s, err := scenario.Load(path, o)
	switch {
	case err != nil:
		return 0, err
	case p.isTime:
		return cmp.Or(s.Program.WarmUp, s.Program.End).Seconds(), nil
	case p.value != "":
		return platformtest.Open(t, platforms.Model(), path, o.Set...).Run().Number("x"), nil
	}
	return x, nil
}

func setUpFirstPoint(path string, o scenario.Options) error {
	bundle, err := scenario.PackSweep(path, o)
	if err != nil {
		return err
	}
	template, err := scenario.OpenTemplate(bundle, o)
	if err != nil {
		return err
	}
	v, err := template.At(0)
	if err == nil {
		_, err = v.Program(1, false)
	}
	return err
}

func TestANotationHasOneValueEverywhere(t *testing.T) {
	dir := t.TempDir()
	for name, p := range places() {
		for _, n := range notations() {
			_, unit := cutUnit(n.text)
			if (p.isTime && n.kind != "span") || (strings.Contains(p.table, "UNIT") && unit == "") {
				continue
			}
			got, err := p.read(t, dir, n)
			// Scripts round after each division, and a table of points keeps 12 digits.
			want, tolerance := min(n.want, 1e300), 3e-16
			if name == "table of points" {
				tolerance = 1e-11
			}
			if reason := exception(p, n); reason != "" && err == nil {
				t.Errorf("%s accepts %s, although %s", name, n.text, reason)
			} else if reason == "" && (err != nil || math.Abs(got-want) > tolerance*math.Abs(want)) {
				t.Errorf("%s as %s: got %v, %v; want %v", strconv.Quote(n.text), name, got, err, want)
			}
		}
	}
}
