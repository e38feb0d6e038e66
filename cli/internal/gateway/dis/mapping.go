package dis

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// mapping says what the sides and kinds of a run are in DIS and in the RPR FOM.
type mapping struct {
	*spec
	forceOf map[string]uint8
	sideOf  [256]string
	// guessed says how each side without an option has got its force.
	guessed map[string]string
	// typeOf and kindNames are indexed by kind. typeOf has nil for one that is left out.
	typeOf     []*entityType
	kindNames  []string
	inlets     []*exchange.Inlet
	shotInlets map[int][]exchange.ShotInlet
	numbers    numbers
	end        sim.Time
}

// checkPlace returns an error unless the run's space has a place on the earth.
func (s *spec) checkPlace(d *participant.Description) error {
	switch {
	case d.Space == "":
		return fmt.Errorf("the entities of model %s have no positions: choose a scenario with a space", d.Model)
	case d.Space == "earth" && s.origin != nil:
		return errors.New("origin applies only to a flat space, and this scenario is on the earth: omit origin")
	case d.Space != "earth" && s.origin == nil:
		return errors.New("the scenario's space is flat: specify its location on the earth, as in origin=36.6:-121.9")
	}
	return nil
}

func newMapping(s *spec, d *participant.Description, inlets []*exchange.Inlet) (*mapping, error) {
	m := &mapping{
		spec: s, inlets: inlets, shotInlets: exchange.ShotInlets(d),
		forceOf: maps.Clone(s.forces), end: d.End,
	}
	for _, k := range d.Kinds {
		t, given := s.types[k.Name]
		if !given {
			t = new(guessType(k.Name))
		}
		m.typeOf, m.kindNames = append(m.typeOf, t), append(m.kindNames, k.Name)
	}
	var sides []string
	for _, side := range d.Sides {
		sides = append(sides, side.Name)
	}
	m.chooseForces(sides, relations{d.Friendly, d.Hostile})
	return m, cmp.Or(checkNames(s.forces, "force", "side", sides), checkNames(s.types, "type", "kind", m.kindNames))
}

func checkNames[T any](given map[string]T, option, what string, known []string) error {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(known, name) {
			return fmt.Errorf("%s.%s: unknown %s: %s", option, name, what, spelling.Help(name, what+"s", known))
		}
	}
	return nil
}

// sayAssumptions tells the user the forces and the entity types, and which of them are guesses.
func (m *mapping) sayAssumptions(h *feed.Host, d *participant.Description) {
	var forces, types []string
	for _, side := range d.Sides {
		force := m.forceOf[side.Name]
		forces = append(forces, fmt.Sprintf("%s %d (%s, %s)", side.Name, force, campOf(force),
			cmp.Or(m.guessed[side.Name], "as given")))
	}
	if len(forces) > 0 {
		h.Say("forces: %s; to set one, add force.SIDE=N", strings.Join(forces, ", "))
	}
	for _, kind := range exchange.Kinds(d) {
		name, t := m.kindNames[kind], m.typeOf[kind]
		switch _, isGiven := m.types[name]; {
		case t == nil:
			types = append(types, name+" none (as given)")
		case isGiven:
			types = append(types, name+" "+t.brief()+" (as given)")
		case *t == entityType{}:
			types = append(types, name+" 0 (unknown)")
		default:
			types = append(types, name+" "+t.brief()+" (guessed)")
		}
	}
	if len(types) > 0 {
		h.Say("entity types: %s; to set one, add type.KIND=1.3.225", strings.Join(types, ", "))
	}
}

// brief returns a type without its last zeros.
func (t entityType) brief() string {
	text := t.String()
	for strings.HasSuffix(text, ".0") {
		text = strings.TrimSuffix(text, ".0")
	}
	return text
}

// guessType returns the kind and domain that the last word of a name suggests, or zeros.
func guessType(name string) entityType {
	word := strings.ToLower(name[len(strings.TrimRightFunc(name, unicode.IsLetter)):])
	switch word {
	case "vehicle", "car", "truck", "tank", "station":
		return entityType{Kind: 1, Domain: 1}
	case "aircraft", "plane", "flight", "helicopter", "drone":
		return entityType{Kind: 1, Domain: 2}
	case "ship", "vessel", "boat", "frigate", "corvette":
		return entityType{Kind: 1, Domain: 3}
	case "submarine":
		return entityType{Kind: 1, Domain: 4}
	case "satellite":
		return entityType{Kind: 1, Domain: 5}
	case "person":
		return entityType{Kind: 3, Domain: 1}
	}
	return entityType{}
}

// inletFor returns the first of the inlets that fit a type best, or nil.
func (m *mapping) inletFor(t entityType) (best *exchange.Inlet) {
	most := -1
	for _, in := range m.inlets {
		if n := fit(m.typeOf[in.Kind], t); n > most {
			best, most = in, n
		}
	}
	return best
}

// fit counts the numbers of a pattern that are not 0. It returns -1 unless a type has them all.
func fit(pattern *entityType, t entityType) (n int) {
	if pattern == nil {
		return -1
	}
	for i, want := range pattern.numbers() {
		if want != 0 && want != t.numbers()[i] {
			return -1
		}
		n += min(want, 1)
	}
	return n
}
