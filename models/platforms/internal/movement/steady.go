package movement

import (
	"math"
	"sort"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/models/platforms/internal/kinematics"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

type steadySettings struct {
	Wind          float64       `unit:"m/s" default:"0 m/s" min:"0 m/s" max:"3e8 m/s" doc:"the speed of the wind"`
	WindFrom      float64       `param:"wind_from" unit:"deg" default:"0 deg" min:"-360 deg" max:"360 deg" doc:"the direction that the wind blows from"`
	Current       float64       `unit:"m/s" default:"0 m/s" min:"0 m/s" max:"3e8 m/s" doc:"the speed of the current"`
	CurrentToward float64       `param:"current_toward" unit:"deg" default:"0 deg" min:"-360 deg" max:"360 deg" doc:"the direction that the current flows towards"`
	Visibility    float64       `unit:"m" min:"0 m" optional:"yes" doc:"the visibility distance; unlimited by default"`
	Changes       scenario.Node `optional:"yes" doc:"a chronological list of changes, each with a time (\"at\") and the settings that change then"`
}

// steadySpell is the weather from a time on.
type steadySpell struct {
	from       sim.Time
	values     steadySettings
	conditions platform.Conditions
}

// steadyQuantity is a setting that can change, and that scripts can read.
type steadyQuantity struct {
	name, unit, doc string
	least, most     float64
	in              func(*steadySettings) *float64
}

func steadyQuantities() []steadyQuantity {
	return []steadyQuantity{
		{"wind", "m/s", "the speed of the wind", 0, 3e8, func(s *steadySettings) *float64 { return &s.Wind }},
		{"wind_from", "deg",
			"the direction that the wind blows from", -360, 360, func(s *steadySettings) *float64 { return &s.WindFrom }},
		{"current", "m/s", "the speed of the current", 0, 3e8, func(s *steadySettings) *float64 { return &s.Current }},
		{"current_toward", "deg",
			"the direction that the current flows towards", -360, 360, func(s *steadySettings) *float64 { return &s.CurrentToward }},
		{"visibility", "m", "the visibility distance", 0, math.Inf(1), func(s *steadySettings) *float64 { return &s.Visibility }},
	}
}

// steady holds its spells in the order of time. The first is from 0.
type steady []steadySpell

func SteadyService() platform.Part {
	return platform.DefineService(platform.About{
		Name: "steady", Role: platform.WeatherRole, Author: builtin.Author, Version: 1,
		Summary: "weather that is the same everywhere, and may change at listed times",
		Doc: "A change takes effect immediately; settings that it does not mention keep their values. Directions are " +
			"clockwise from north.",
		Example: "{is: steady, wind: 15 kt, wind_from: 270 deg, changes: [{at: 2 h, wind: 30 kt, visibility: 500 m}]}",
	}, installSteady)
}

func installSteady(slot *platform.Slot, set *steadySettings) {
	if !slot.Setting("visibility").Exists() {
		set.Visibility = math.Inf(1)
	}
	w := steady{{values: *set}}
	for _, change := range set.Changes.Items() {
		w = append(w, w[len(w)-1].after(slot, change))
	}
	for i := range w {
		v, c := &w[i].values, &w[i].conditions
		*c = platform.Conditions{Wind: kinematics.CourseVector(v.WindFrom, -v.Wind),
			Current:    kinematics.CourseVector(v.CurrentToward, v.Current),
			Visibility: v.Visibility, Until: sim.Never}
		if i+1 < len(w) {
			c.Until = w[i+1].from
		}
	}
	slot.Provide(w)
	for _, q := range steadyQuantities() {
		platform.Attribute(slot, q.name, q.unit, q.doc, func(p *platform.Platform) float64 { return *q.in(&w.spell(p.Now()).values) }).
			Steps(func(p *platform.Platform) sim.Time { return w.spell(p.Now()).conditions.Until })
	}
}

// after returns the spell that a change starts.
func (s steadySpell) after(slot *platform.Slot, change scenario.Node) steadySpell {
	if !change.IsMapping() || !change.Get("at").Exists() {
		change.Errorf("write, for example, {at: 2 h, wind: 30 kt}", "a change needs the key \"at\"")
		return s
	}
	fixed := func(key, unit string) (float64, bool) {
		n := slot.Number(change.Get(key), unit)
		x, ok := n.Fixed()
		if !ok {
			change.Get(key).Errorf("use a number or a param", "it must be known before the run")
		}
		return x, ok && n.Given()
	}
	if seconds, ok := fixed("at", "s"); ok {
		at := sim.Time(sim.FromSeconds(seconds))
		if at <= s.from {
			change.Get("at").Errorf("list the changes in chronological order", "this time is not after %v", s.from)
		}
		s.from = max(at, s.from)
	}
	keys := []string{"at"}
	for _, q := range steadyQuantities() {
		keys = append(keys, q.name)
		switch x, ok := fixed(q.name, q.unit); {
		case !ok:
		case x >= q.least && x <= q.most:
			*q.in(&s.values) = x
		default:
			change.Get(q.name).Errorf("", "%g %s is out of range: expected %g to %g %[2]s", x, q.unit, q.least, q.most)
		}
	}
	change.Known(keys...)
	return s
}

func (w steady) spell(when sim.Time) *steadySpell {
	return &w[sort.Search(len(w)-1, func(i int) bool { return w[i+1].from > when })]
}

func (w steady) At(_ sim.Vec, when sim.Time) platform.Conditions { return w.spell(when).conditions }

func (w steady) Strongest() (wind, current float64) {
	for i := range w {
		wind, current = max(wind, w[i].values.Wind), max(current, w[i].values.Current)
	}
	return wind, current
}
