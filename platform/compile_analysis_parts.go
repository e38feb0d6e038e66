package platform

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// partNames holds what is known of the names that parts declare, with Slot.DeclareChoices and
// Slot.DeclareShared.
type partNames struct {
	// objects maps each expression that names a part to the part's slot.
	objects map[*script.Expr]*Slot
	// choices holds the declarations of each part, and prefixes what may stand before those names.
	choices  map[*Slot][]scenario.Node
	prefixes map[*Slot][]string
	// exchangesTexts holds the parts from which a script may read a text, or to which a script gives
	// a text other than a written choice.
	exchangesTexts map[analysis.Symbol]bool
	sharedKinds    map[analysis.Kind]bool
	// readVariables is set if a part may take a shared name from a variable.
	readVariables bool
}

func newPartNames() partNames {
	return partNames{
		objects:        map[*script.Expr]*Slot{},
		choices:        map[*Slot][]scenario.Node{},
		prefixes:       map[*Slot][]string{},
		exchangesTexts: map[analysis.Symbol]bool{},
		sharedKinds:    map[analysis.Kind]bool{},
	}
}

func (r *references) declareShared(node scenario.Node, kind analysis.Kind) {
	if r == nil || !node.IsText() {
		return
	}
	node = r.c.source.resolved(node)
	r.Declare(startOf(node), kind.Named(node.Text()))
	r.parts.sharedKinds[kind] = true
}

// textVariable notes a setting that names a variable from which a part reads a text.
func (r *references) textVariable(node scenario.Node, variable analysis.Symbol) {
	if r != nil {
		r.value(node, variable)
		r.parts.readVariables = true
	}
}

func (r *references) declareChoices(s *Slot, list scenario.Node, prefixes []string) {
	if r == nil {
		return
	}
	for _, item := range singleValues(list) {
		r.Declare(startOf(item), s.symbol().Choice(item.Text()))
		r.parts.choices[s] = append(r.parts.choices[s], item)
	}
	r.parts.prefixes[s] = append(r.parts.prefixes[s], prefixes...)
}

// useChoices notes one or more names as choices of a part.
func (r *references) useChoices(s *Slot, names scenario.Node) {
	for _, item := range singleValues(names) {
		r.value(item, s.symbol().Choice(r.c.source.resolved(item).Text()))
	}
}

// chooser returns the script.Choices.Chosen for the members of a part.
func (r *references) chooser(s *Slot) func(script.Place, string) {
	if r == nil {
		return nil
	}
	return func(at script.Place, text string) { r.UseFirstDeclared(at, s.symbol().Choice(text)) }
}

// object notes the compiled name of a part.
func (r *references) object(s *Slot, e *script.Expr) {
	if r != nil {
		r.parts.objects[e] = s
	}
}

// argument notes a value that a script gives to a command or function of a part.
func (r *references) argument(s *Slot, value *script.Expr) {
	if r == nil || value.Type != textType() {
		return
	}
	if written := r.texts.byValue[value]; written == nil || written.role != script.ChosenText {
		r.parts.exchangesTexts[s.symbol()] = true
	}
}

// partMember notes the name after the dot of a part.
func (r *references) partMember(s *Slot, at analysis.Written, name string) {
	r.useChoiceIn(s, at, name)
	isText := func(m *Member) bool { return m.name == name && m.result == textType() }
	if slices.ContainsFunc(s.members, isText) {
		r.parts.exchangesTexts[s.symbol()] = true
	}
}

// partSignal notes the name of a part's signal in a rule. The signal is nil after a problem.
func (r *references) partSignal(s *Slot, at analysis.Written, name string, sig *signal) {
	r.useChoiceIn(s, at, name)
	isText := func(f script.Field) bool { return f.Type == textType() }
	if sig != nil && slices.ContainsFunc(sig.layout.Fields, isText) {
		r.parts.exchangesTexts[s.symbol()] = true
	}
}

// useChoiceIn notes the choice after which a member or signal is named, if there is one.
func (r *references) useChoiceIn(s *Slot, at analysis.Written, word string) {
	r.UseFirstDeclared(at, s.symbol().Choice(word))
	for _, prefix := range r.parts.prefixes[s] {
		if name, found := strings.CutPrefix(word, prefix); found {
			r.UseFirstDeclared(afterPrefix{at, prefix}, s.symbol().Choice(name))
		}
	}
}

// afterPrefix is the character that follows the prefix of a word.
type afterPrefix struct {
	word   analysis.Written
	prefix string
}

func (a afterPrefix) Position() (analysis.Position, bool) {
	at, ok := a.word.Position()
	at.Column += utf8.RuneCountInString(a.prefix)
	return at, ok
}

// addRivalChoices notes the choices that two parts have, if scripts may pass the text from one part
// to the other. Parts that inherit one declaration are renamed together, and are no rivals.
func (r *references) addRivalChoices() {
	slots := slices.DeleteFunc(r.c.allSlots(), func(s *Slot) bool {
		return !r.parts.exchangesTexts[s.symbol()]
	})
	for _, s := range slots {
		for _, item := range r.parts.choices[s] {
			name := item.Text()
			together := r.SymbolsAt(startOf(item))
			for _, other := range slots {
				if other.hasChoice(name) && !slices.Contains(together, other.symbol().Choice(name)) {
					r.Obstruct(startOf(other.keyNode()), s.symbol().Choice(name), rivalObstacle)
				}
			}
		}
	}
}

const rivalObstacle = "the part there has the same name, and a script may compare the two; " +
	"change the name directly in the file"

func (s *Slot) hasChoice(text string) bool {
	return slices.ContainsFunc(s.members, func(m *Member) bool {
		return slices.Contains(m.choices.Texts, text)
	})
}
