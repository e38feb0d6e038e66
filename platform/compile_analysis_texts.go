package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
)

// A text refers to a symbol in three ways. The compiler may convert it, as in move.go("port"). It
// may be the key of a table that is looked up by a side or the like. And it may equal the name of a
// platform, a state or the like, which scripts can read as a text.

// texts holds the texts that a scenario has written out.
type texts struct {
	all     []*writtenText
	byValue map[*script.Expr]*writtenText
	// namesAreRead is set if a script may read the name of a platform.
	namesAreRead bool
}

type writtenText struct {
	at   analysis.Written
	text string
	role script.TextRole
}

// add notes a text. Its compiled value may be nil.
func (t *texts) add(written *writtenText, value *script.Expr) {
	t.all = append(t.all, written)
	if value != nil {
		t.byValue[value] = written
	}
}

func (t *texts) noteAttribute(attribute string) {
	if attribute == "name" {
		t.namesAreRead = true
	}
}

func (o scriptObserver) Text(at script.Place, text string, value *script.Expr, role script.TextRole) {
	o.MarkRead(at)
	o.texts.add(&writtenText{at, text, role}, value)
}

// text notes a single value that is a text. Its compiled value may be nil.
func (r *references) text(node scenario.Node, value *script.Expr) {
	if r != nil && node.IsText() {
		node = r.c.source.resolved(node)
		r.MarkRead(startOf(node))
		r.texts.add(&writtenText{startOf(node), node.Text(), script.GivenText}, value)
	}
}

// converted notes that a constant text stands for what it names.
func (r *references) converted(text, meaning *script.Expr) {
	if r == nil {
		return
	}
	if written := r.texts.byValue[text]; written != nil {
		r.Use(written.at, r.c.globalKind(written.text, meaning).Named(written.text))
	}
}

// label notes a constant that selects a label of a series.
func (r *references) label(value *script.Expr) {
	if r == nil {
		return
	}
	if written := r.texts.byValue[value]; written != nil {
		written.role = script.ComparedText
	}
}

// table notes the names that are the keys of a table. The calls of the table show what they name.
func (r *references) table(l *lookup) {
	if r == nil || l.Key != textType() {
		return
	}
	var keys []*writtenText
	for _, row := range l.Rows {
		keys = append(keys, &writtenText{startOf(l.placeOf(row.Line)), row.Name, script.ChosenText})
	}
	r.texts.all = append(r.texts.all, keys...)
	var types []script.Type
	l.LookedUp = func(key *script.Expr) {
		if written := r.texts.byValue[key]; written != nil {
			keys = append(keys, written)
		} else if !slices.Contains(types, key.Type) {
			types = append(types, key.Type)
		}
	}
	r.later = append(r.later, func() {
		for _, key := range keys {
			r.addKey(key, types)
		}
	})
}

// addKey notes a key of a table that is looked up by values of some types.
func (r *references) addKey(key *writtenText, types []script.Type) {
	for _, t := range types {
		symbol := analysis.Kind(t.Name).Named(key.text)
		switch {
		case t == textType():
			key.role = script.ComparedText
		case slices.Contains(types, textType()):
			r.Obstruct(key.at, symbol, "the table is also looked up by text; split it first")
		default:
			r.Use(key.at, symbol)
		}
	}
}

// addTexts notes the texts that equal a name which scripts handle as a text. A text that is only
// compared must mean that name, so it counts as a use. A text that is passed on may end up
// anywhere, so it is an obstacle to renaming.
func (r *references) addTexts() {
	for _, written := range r.texts.all {
		if written.role == script.ChosenText || len(r.SymbolsAt(written.at)) > 0 {
			continue
		}
		for _, symbol := range r.handledAsText(written.text) {
			if written.role == script.ComparedText {
				r.Use(written.at, symbol)
			} else {
				r.Obstruct(written.at, symbol, comparedObstacle)
			}
		}
	}
	r.addRivalChoices()
}

const comparedObstacle = "a script may compare the text there with the name; " +
	"change both directly in the file"

// handledAsText returns the symbols with a name that scripts may read or give as a text.
func (r *references) handledAsText(name string) (symbols []analysis.Symbol) {
	for _, symbol := range r.Called(name) {
		switch {
		case symbol.Kind == analysis.PlatformKind && r.texts.namesAreRead,
			symbol.Kind == analysis.ChoiceKind && r.parts.exchangesTexts[symbol.Holder()],
			r.parts.sharedKinds[symbol.Kind] && r.parts.readVariables:
			symbols = append(symbols, symbol)
		}
	}
	return symbols
}
