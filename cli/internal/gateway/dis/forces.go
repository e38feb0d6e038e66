package dis

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// camp is the first force of its sort. SISO-REF-010 numbers further ones in steps of three, so that
// 4 is the second friendly force.
type camp uint8

const (
	noCamp camp = iota
	friendly
	opposing
	neutral

	// lastForce is the highest that has a camp.
	lastForce = 30
)

func (c camp) String() string { return [...]string{"other", "friendly", "opposing", "neutral"}[c] }

func campOf(force uint8) camp {
	if force == 0 || force > lastForce {
		return noCamp
	}
	return camp((force-1)%3 + 1)
}

func campOfWord(word string) camp {
	switch word {
	case "blue", "blufor", "friendly":
		return friendly
	case "red", "opfor", "opposing":
		return opposing
	case "green", "white", "civilian", "neutral":
		return neutral
	}
	return noCamp
}

// campOfName returns the camp of the first word of a name that suggests one, in any case.
func campOfName(name string) (c camp) {
	isBreak := func(r rune) bool { return !unicode.IsLetter(r) }
	for word := range strings.FieldsFuncSeq(strings.ToLower(name), isBreak) {
		c = cmp.Or(c, campOfWord(word))
	}
	return c
}

// relations lists the sides that each side regards as friendly, and as hostile.
type relations struct{ friendly, hostile map[string][]string }

// links reports whether either side has the other in its list.
func links(lists map[string][]string, a, b string) bool {
	return slices.Contains(lists[a], b) || slices.Contains(lists[b], a)
}

// chooseForces gives each side without an option a force of its own: by its name, or else by its
// relations, or else by its place. Force 0 is no side, unless an option says so.
func (m *mapping) chooseForces(sides []string, r relations) {
	m.guessed = map[string]string{}
	for _, side := range sides {
		if force, given := m.forceOf[side]; given {
			m.sideOf[force] = cmp.Or(m.sideOf[force], side)
		}
	}
	// The side blue comes before blue_reserve.
	for _, suggest := range []func(string) camp{campOfWord, campOfName} {
		for _, side := range sides {
			m.offer(side, suggest(side), "guessed from its name")
		}
	}
	m.followRelations(sides, r)
	for _, side := range sides {
		isFreeEnemy := func(other string) bool { return !m.hasForce(other) && links(r.hostile, side, other) }
		if m.sideOf[friendly] == "" && slices.ContainsFunc(sides, isFreeEnemy) {
			m.offer(side, friendly, "guessed as the first side with an enemy")
			m.followRelations(sides, r)
		}
	}
	for _, side := range sides {
		if len(r.hostile) > 0 {
			m.offer(side, neutral, "guessed as no friend or enemy of the others")
		}
		m.assign(side, uint8(slices.Index(m.sideOf[1:], "")+1), "guessed from the order of the sides")
	}
}

// followRelations gives forces to the enemies and friends of sides that have one, and to theirs.
func (m *mapping) followRelations(sides []string, r relations) {
	rules := []struct {
		lists    map[string][]string
		of, gets camp
		as       string
	}{
		{r.hostile, friendly, opposing, "an enemy"},
		{r.hostile, opposing, friendly, "an enemy"},
		{r.friendly, friendly, friendly, "a friend"},
		{r.friendly, opposing, opposing, "a friend"},
	}
	for before := -1; before < len(m.forceOf); {
		before = len(m.forceOf)
		for _, rule := range rules {
			for _, side := range sides {
				i := slices.IndexFunc(sides, func(other string) bool {
					return campOf(m.forceOf[other]) == rule.of && links(rule.lists, side, other)
				})
				if i >= 0 {
					m.offer(side, rule.gets, "guessed as "+rule.as+" of "+sides[i])
				}
			}
		}
	}
}

func (m *mapping) hasForce(side string) bool {
	_, has := m.forceOf[side]
	return has
}

// offer assigns the first free force of a camp.
func (m *mapping) offer(side string, c camp, how string) {
	for force := uint8(c); c != noCamp && force <= lastForce; force += 3 {
		m.assign(side, force, how)
	}
}

// assign does nothing if the side has a force, or the force a side.
func (m *mapping) assign(side string, force uint8, how string) {
	if force != 0 && !m.hasForce(side) && m.sideOf[force] == "" {
		m.forceOf[side], m.sideOf[force] = force, side
		m.guessed[side] = how
	}
}
