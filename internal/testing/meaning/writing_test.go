package meaning

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"time"
	_ "time/tzdata" // for machines without zone files
)

// minute is the length of a world, in seconds.
const minute = 60

// writing is a way to write a world. No answer may depend on it.
type writing struct {
	// idle adds a rule that does nothing to every template.
	idle bool
	// units draws the unit of each quantity.
	units bool
	// moved puts the world somewhere else.
	moved bool
	// process makes a process of the subject's script, which is otherwise a list of rules.
	process bool
	// spawned lets another platform spawn the subject.
	spawned bool
	// days is the time before the world's minute begins. It needs spawned.
	days int
}

func (way writing) delay() float64 { return float64(way.days) * 86400 }

// starts lists when a minute can begin: before a weekend, before the clocks change, and at neither.
func starts() []string {
	return []string{
		"2026-03-27T23:59:30+05:30",
		"2026-03-27T23:59:30-04:00 America/New_York",
		"2026-03-29T01:59:30+01:00 Europe/Berlin",
		"2026-03-29T00:00:00Z",
	}
}

type unit struct {
	name string
	size float64
}

// unitsOf returns the units of a dimension, the first of which is that of the kits. An amount (M),
// a flow (F) and a consumption (C) keep their numbers, and count whatever substance names.
func unitsOf(dimension, substance string) []unit {
	return map[string][]unit{
		"L": {{"m", 1}, {"km", 1e3}, {"NM", 1852}, {"ft", 0.3048}},
		"V": {{"m/s", 1}, {"kt", 1852.0 / 3600}, {"km/h", 1 / 3.6}},
		"G": {{"m/s2", 1}},
		"D": {{"s", 1}, {"min", 60}, {"h", 3600}},
		"A": {{"deg", 1}, {"rad", 180 / math.Pi}},
		"R": {{"deg/s", 1}, {"deg/min", 1.0 / 60}},
		"M": {{substance, 1}},
		"F": {{substance + "/s", 1}, {substance + "/h", 1.0 / 3600}},
		"C": {{substance + "/m", 1}, {substance + "/km", 1e-3}},
		"N": {{"", 1}},
	}[dimension]
}

// pen replaces the marks of a world's texts.
type pen struct {
	world *world
	way   writing
	rand  *rand.Rand
	// dx, dy and lon place the middle of the world.
	dx, dy, lon float64
	substance   string
}

func newPen(w *world, way writing) *pen {
	r := rand.New(rand.NewPCG(w.seed, 1))
	p := &pen{world: w, way: way, rand: r, lon: w.lon, substance: "kg"}
	if way.moved {
		p.dx = math.Round(1e6 * (r.Float64() - 0.5))
		p.dy = math.Round(1e7 * (r.Float64() - 0.5))
		p.lon = pick(r, 180, 0, 360*r.Float64()-180)
	}
	if way.units {
		p.substance = pick(r, "L", "lb", "g", "kWh")
	}
	return p
}

var mark = regexp.MustCompile(`\$([A-Z]+)(?:\(([^()]*)\))?`)

func (p *pen) write(text string) string {
	return mark.ReplaceAllStringFunc(text, func(match string) string {
		name, arguments, _ := strings.Cut(match[1:], "(")
		return p.replace(name, numbersIn(strings.TrimSuffix(arguments, ")")))
	})
}

func (p *pen) replace(name string, x []float64) string {
	earth := p.world.has("earth")
	switch name {
	case "T": // a time within the minute
		return fmt.Sprintf("%.7f s", x[0]+p.way.delay())
	case "X": // a coordinate on a plane, without its unit
		return fmt.Sprintf("%.1f", x[0]+p.dx)
	case "Y":
		return fmt.Sprintf("%.1f", x[0]+p.dy)
	case "POINT":
		east, north := p.place(x[0], x[1])
		if earth {
			return fmt.Sprintf("point(%v deg, %v deg, %v m)", north, east, x[2])
		}
		return fmt.Sprintf("point(%.1f m, %.1f m, %v m)", east, north, x[2])
	case "CELL": // a position in a table, under COLUMNS
		east, north := p.place(x[0], x[1])
		return fmt.Sprintf("%.14f,%.14f", east, north)
	case "COLUMNS":
		if earth {
			return "lon,lat"
		}
		return "x (m),y (m)"
	case "START":
		return p.start()
	}
	units := unitsOf(name, p.substance)
	u := units[0]
	if p.way.units {
		u = pick(p.rand, units...)
	}
	return strings.TrimSpace(fmt.Sprintf("%v %s", x[0]/u.size, u.name))
}

// place returns the coordinates of a point that is x and y metres from the middle.
func (p *pen) place(x, y float64) (east, north float64) {
	if !p.world.has("earth") {
		return x + p.dx, y + p.dy
	}
	const degree = 111e3
	east = p.lon + x/degree/math.Cos(p.world.lat*math.Pi/180)
	return math.Remainder(east, 360), p.world.lat + y/degree
}

// start returns the date from which the minute is reached after the writing's delay.
func (p *pen) start() string {
	date, zoneName, hasZone := strings.Cut(starts()[p.world.start], " ")
	at, err := time.Parse(time.RFC3339, date)
	zone, zoneErr := time.LoadLocation(zoneName)
	if err != nil || zoneErr != nil {
		panic(fmt.Sprint(err, zoneErr))
	}
	at = at.Add(-time.Duration(p.way.days) * 24 * time.Hour)
	if hasZone {
		return at.In(zone).Format(time.DateTime) + " " + zoneName
	}
	return at.Format(time.RFC3339)
}

// files returns the scenario "s.yaml", with additions to the subject's template, and its data.
func (w *world) files(added tree, way writing) map[string]string {
	s := merged(w.scenario, tree{"model": "platforms", "end": fmt.Sprintf("$T(%d)", minute)})
	s = merged(s, tree{"templates": tree{"subject": merged(w.scriptAs(way), added)}})
	s = merged(s, w.space())
	s = merged(s, w.entry(way))
	if way.idle {
		s = merged(s, idleRules(branch(s, "templates")))
	}
	p := newPen(w, way)
	files := map[string]string{}
	for name, text := range branch(s, "files") {
		files[name] = newPen(w, way).write(text.(string))
	}
	for _, key := range []string{"actions", "values", "tests", "always", "files", "subject"} {
		delete(s, key)
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(s); err != nil {
		panic(err)
	}
	files["s.yaml"] = p.write(text.String())
	return files
}

func (w *world) scriptAs(way writing) tree {
	var rules []any
	process := "pass\nwait(0 s)"
	before := 0.0
	for _, a := range w.script {
		at := math.Round(a.at*1e6) / 1e6
		rules = append(rules, tree{"at": fmt.Sprintf("$T(%v)", at), "do": a.do})
		process += fmt.Sprintf("\nwait($D(%.6f))\n%s", at-before, a.do)
		before = at
	}
	if way.process {
		return tree{"process": []any{process}}
	}
	if rules == nil {
		return nil
	}
	return tree{"rules": rules}
}

func (w *world) space() tree {
	switch {
	case w.has("earth"):
		return tree{"space": tree{"kind": "earth"}}
	case w.has("torus"):
		return tree{"space": tree{
			"kind": "torus",
			"min":  []any{"$X(-6000) m", "$Y(-6000) m", "-3 km"},
			"size": []any{"12 km", "12 km", "12 km"},
		}}
	}
	return nil
}

// entry returns the keys that bring the subject into the run.
func (w *world) entry(way writing) tree {
	if way.spawned {
		spawn := tree{"at": "$T(0)", "do": "spawn(subject)"}
		return tree{
			"templates": tree{"maker": tree{"rules": []any{spawn}}},
			"platforms": []any{tree{"template": "maker", "at": w.origin}},
		}
	}
	entry := tree{"at": w.origin}
	if own := branch(w.scenario, "subject"); own != nil {
		entry = maps.Clone(own)
	}
	entry["template"] = "subject"
	return tree{"platforms": []any{entry}}
}

func idleRules(templates tree) tree {
	added := tree{}
	for name := range templates {
		period := fmt.Sprintf("%v s", 0.2171+0.1379*float64(len(name)))
		added[name] = tree{"rules": []any{tree{"every": period, "do": "pass"}}}
	}
	return tree{"templates": added}
}
