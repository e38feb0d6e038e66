package node

import (
	"strings"

	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// Condition compares an attribute with a number. Less, Equal and Greater say which outcomes meet
// it. An entity without the attribute never does.
type Condition struct {
	Attribute            string
	Number               float64
	Less, Equal, Greater bool
}

// Gauge finds the attribute in a kind, whose name may precede it as in "radar.range". It returns
// nil if the kind lacks the attribute. A built-in attribute has only a Name and a Unit.
func (c *Condition) Gauge(p *sim.Program, kind uint16) (Gauge, sim.Attribute) {
	if table := p.Declared().Agents[kind]; table != nil {
		gauge, a := c.agentGauge(table)
		a.Unit = p.Legend(kind).Meanings[a.Name].Unit
		return gauge, a
	}
	name := c.Attribute
	if prefix, rest, ok := strings.Cut(name, "."); ok && strings.EqualFold(prefix, p.Kinds[kind].Name) && NewGauge(p, kind, name) == nil {
		name = rest
	}
	a, ok := modelAttribute(p, kind, name)
	if !ok {
		a.Name = strings.ToLower(name)
		a.Unit = map[string]string{"x": "m", "y": "m", "z": "m", "altitude": "m", "longitude": "deg", "latitude": "deg", "speed": "m/s"}[a.Name]
	}
	return NewGauge(p, kind, name), a
}

// filter tests the entities of a frame.
type filter struct {
	conditions []Condition
	// gauges holds, by kind, one for each condition. It is nil if the kind lacks the attribute.
	gauges [][]Gauge
}

func newFilter(p *sim.Program, conditions []Condition) filter {
	f := filter{conditions, make([][]Gauge, len(p.Kinds))}
	for kind := range f.gauges {
		for _, c := range conditions {
			read, _ := c.Gauge(p, uint16(kind))
			f.gauges[kind] = append(f.gauges[kind], read)
		}
	}
	return f
}

func (f *filter) passes(r *region, slot uint32, t sim.Time) bool {
	for i, read := range f.gauges[r.ents.at(slot).kind] {
		if c := &f.conditions[i]; read == nil || !tracks.Meets(read(r, slot, t), c.Number, c.Less, c.Equal, c.Greater) {
			return false
		}
	}
	return true
}
