package node

import (
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestTextsFindEntities(t *testing.T) {
	const spawned = 1251731770159041834
	for _, c := range []struct {
		kind  string
		id    sim.EntityID
		label string
		name  string
		texts map[string]Match
	}{
		{"fast_boat", 3, "", "fast_boat 3", map[string]Match{
			" Fast_Boat  3": ByName, "3": ByID, "entity 3": ByID, "boat 3": ByPart, "boat": ByPart,
			"fast_boat 30": NoMatch, "fast 3": NoMatch, "": NoMatch,
		}},
		{"boat", 7, "", "boat 7", map[string]Match{"boat 007": NoMatch}},
		{"boat", 8, "007", "boat 007", map[string]Match{"BOAT 007": ByName}},
		{"boat", 30, "", "boat 30", map[string]Match{"boat 3": NoMatch, "3": NoMatch}},
		{"Boat", spawned, "", "Boat …041834", map[string]Match{
			"boat ...041834": ByName, "boat 041834": ByName, "boat 1251731770159041834": ByName,
			"…041834": ByID, "boat 41834": NoMatch,
		}},
		{"boat", 3, "Tern 7", "Tern 7", map[string]Match{"boat 3": ByKindAndID, "ern": ByPart, "boa": ByKind, "boat 7": NoMatch}},
		{"bus", 5, "4", "bus 4", map[string]Match{"bus 5": ByKindAndID, "5": ByID, "4": ByPart, "bus": ByPart}},
	} {
		if got := Name(c.kind, c.id, c.label); got != c.name {
			t.Errorf("%s %d with the label %q is called %q, want %q", c.kind, c.id, c.label, got, c.name)
		}
		c.texts[c.name] = ByName
		for text, want := range c.texts {
			if got := Seek(text).Match(c.kind, c.id, c.label); got != want {
				t.Errorf("%q matches %s as %d, want %d", text, c.name, got, want)
			}
		}
	}
}
