package node

import (
	"strconv"
	"strings"

	"github.com/simnode/simnode/sim"
)

// This file decides what an entity is called, and which texts find it.

// The 19 digits of a spawned entity's ID are shown as an ellipsis and the last six.
const (
	ellipsis       = "…"
	shownDigits    = 6
	shownModulus   = 1_000_000
	leastShortened = 1_000_000_000_000
)

// Name returns the name by which the live view and its commands show an entity: its label, or else
// its kind and ID. A label that is a number follows the kind, since a number alone is an ID.
func Name(kind string, id sim.EntityID, label string) string {
	label = strings.TrimSpace(label)
	switch {
	case isDigits(label):
		return kind + " " + label
	case label != "":
		return label
	}
	digits := strconv.FormatUint(uint64(id), 10)
	if id >= leastShortened {
		digits = ellipsis + digits[len(digits)-shownDigits:]
	}
	return kind + " " + digits
}

func isDigits(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
}

// Match says how a text finds an entity. A lower Match is a better one.
type Match int

const (
	// ByName means that the text is the entity's Name.
	ByName Match = iota
	// ByID means that the text is its ID, alone or after the word "entity".
	ByID
	// ByKindAndID means that the text would be its Name if it had no label.
	ByKindAndID
	// ByPart means that the text is a part of its Name. An ID in a name counts only as a whole.
	ByPart
	// ByKind means that the text is a part of the name of its kind.
	ByKind
	// NoMatch means that the text does not find the entity.
	NoMatch
)

// Sought is a text by which a user looks for entities, in any case.
type Sought struct {
	text string
	// If the text ends with a number, digits and number hold that, and words what precedes it.
	words, digits string
	number        sim.EntityID
}

// Seek reads a text. Three dots may stand for the ellipsis of a shortened ID, or it may be omitted.
func Seek(text string) Sought {
	s := Sought{text: strings.ToLower(strings.TrimSpace(text))}
	last := strings.LastIndex(s.text, " ") + 1
	digits := strings.TrimPrefix(strings.TrimPrefix(s.text[last:], ellipsis), "...")
	if number, err := strconv.ParseUint(digits, 10, 64); err == nil {
		s.words = strings.TrimSpace(s.text[:last])
		s.digits = digits
		s.number = sim.EntityID(number)
	}
	return s
}

// Match tests an entity, given as for Name.
func (s Sought) Match(kind string, id sim.EntityID, label string) Match {
	kind = strings.ToLower(kind)
	label = strings.ToLower(strings.TrimSpace(label))
	isShortID := id >= leastShortened && len(s.digits) == shownDigits && id%shownModulus == s.number
	isPadded := len(s.digits) > 1 && s.digits[0] == '0' // as a label can be, but no whole ID
	hasID := s.digits != "" && ((id == s.number && !isPadded) || isShortID)
	hasKind := s.words == kind
	isNumbered := isDigits(label)
	switch {
	case s.text == "":
		return NoMatch
	case label == "" && hasKind && hasID,
		isNumbered && hasKind && label == s.digits,
		!isNumbered && label == s.text:
		return ByName
	case hasID && (s.words == "" || s.words == "entity"):
		return ByID
	case hasID && hasKind:
		return ByKindAndID
	case strings.Contains(label, s.text), label == "" && hasID && strings.HasSuffix(kind, s.words):
		return ByPart
	case !strings.Contains(kind, s.text):
		return NoMatch
	case label == "" || isNumbered:
		return ByPart
	}
	return ByKind
}

// searchRanks is the number of values that Match.Rank returns for the entities that a text finds.
const searchRanks = int(ByPart) + 2

// Rank orders the results of a search, lowest first. Among those that are found by a part of a name
// or of a kind, the kinds that are drawn precede the hidden ones.
func (m Match) Rank(k *sim.KindInfo) int {
	switch {
	case m < ByPart:
		return int(m)
	case k.Style.Hidden:
		return int(ByPart) + 1
	}
	return int(ByPart)
}
