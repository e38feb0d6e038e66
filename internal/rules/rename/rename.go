// Package rename gives a new name to something that a scenario declares.
//
// The package replaces the name wherever the compiler has found a reference, and compiles the new
// text. The new name is refused unless every reference keeps its meaning.
package rename

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/rules/analysis"
	"github.com/simnode/simnode/internal/rules/script"
)

// ErrUndeclared means that the old name is not a declaration. For example, it may be the heading of
// a column.
var ErrUndeclared = errors.New("nothing with that name is declared there")

// Analyser returns the analysis of a text of the scenario, with references.
type Analyser func(text string) *analysis.Analysis

// Request asks for a new name.
type Request struct {
	// Field is the path of the declaration, such as "places.port" or "platforms[0].name".
	Field string
	// From and To are the old and the new name. The name of a function may have its parameters.
	From, To string
}

// renaming is a request together with the symbols that must be renamed.
type renaming struct {
	Request
	// symbols are renamed together, because they share references.
	symbols map[analysis.Symbol]bool
}

// Apply returns the text of a scenario with a new name. An error says why the name is refused.
func Apply(text string, request Request, analyse Analyser) (string, error) {
	before := analyse(text)
	if len(before.References) == 0 && before.Errors() > 0 {
		return "", fmt.Errorf("the uses of %s cannot be found until this is fixed: %s",
			request.From, describe(before.Problems[0]))
	}
	r, err := plan(request, before.References)
	if err != nil {
		return "", err
	}
	for _, d := range before.Defaults {
		if r.symbols[d.Of] {
			return r.applyKeeping(d, text, analyse)
		}
	}
	text, err = r.rewrite(text, before.References)
	if err != nil {
		return "", err
	}
	if err := r.verify(before, analyse(text)); err != nil {
		return "", err
	}
	return text, nil
}

// applyKeeping handles a setting that defaults to the old name. It writes the setting into the text
// explicitly before it renames.
func (r *renaming) applyKeeping(d analysis.Default, text string, analyse Analyser) (string, error) {
	setting := d.Setting + ": " + r.From
	errorsBefore := analyse(text).Errors()
	for _, candidate := range withSetting(text, d.Beside, setting) {
		a := analyse(candidate)
		stillDefault := slices.ContainsFunc(a.Defaults, func(other analysis.Default) bool {
			return other.Of == d.Of && other.Setting == d.Setting
		})
		if len(a.References) > 0 && a.Errors() == errorsBefore && !stillDefault {
			return Apply(candidate, r.Request, analyse)
		}
	}
	return "", fmt.Errorf("results depend on the name of %v; give it the setting %q first", d.Of, setting)
}

// plan finds the symbols to rename, and makes all checks that do not need a second compilation.
func plan(request Request, references []analysis.Reference) (*renaming, error) {
	i := slices.IndexFunc(references, request.isDeclaredBy)
	if i < 0 {
		i = request.findGivenVariable(references)
	}
	if i < 0 {
		return nil, ErrUndeclared
	}
	symbol := references[i].Symbol
	if symbol.Kind == analysis.FunctionKind {
		if functionName(request.To) == symbol.Name {
			return nil, ErrUndeclared // only the parameters change
		}
		parameters := strings.TrimPrefix(request.From, symbol.Name)
		request.From = symbol.Name
		request.To = strings.TrimSuffix(request.To, parameters)
	}
	r := &renaming{Request: request, symbols: map[analysis.Symbol]bool{symbol: true}}
	// A platform may have any name, as long as no script needs that name.
	if r.To == "" || (symbol.Kind != analysis.PlatformKind && !isScriptName(r.To)) {
		return nil, fmt.Errorf("%q is not a valid name; %s", r.To, script.NameHelp)
	}
	if err := r.addLinkedSymbols(symbol, references); err != nil {
		return nil, err
	}
	for _, ref := range references {
		if err := r.check(ref); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func isScriptName(name string) bool { return script.IsWord(name) && !script.IsKeyword(name) }

func functionName(signature string) string {
	name, _, _ := strings.Cut(signature, "(")
	return strings.TrimSpace(name)
}

func (r Request) isDeclaredBy(ref analysis.Reference) bool {
	name := r.From
	if ref.Symbol.Kind == analysis.FunctionKind {
		name = functionName(name)
	}
	return ref.Declares && ref.At.Field == r.Field && ref.Symbol.Name == name
}

// findGivenVariable returns the index of the reference by which an entry gives a value to the
// variable From, or -1. If To is a variable too, the entry merely chooses that variable instead.
func (r Request) findGivenVariable(references []analysis.Reference) int {
	i := slices.IndexFunc(references, func(ref analysis.Reference) bool {
		isVariable := ref.Symbol.Kind == analysis.VariableKind
		return isVariable && ref.At.Field == r.Field && ref.Symbol.Name == r.From
	})
	if i < 0 {
		return -1
	}
	isDeclared := func(name string) bool {
		symbol := references[i].Symbol
		symbol.Name = name
		return slices.ContainsFunc(references, func(ref analysis.Reference) bool {
			return ref.Declares && ref.Symbol == symbol
		})
	}
	if !isDeclared(r.From) || isDeclared(r.To) {
		return -1
	}
	return i
}

// addLinkedSymbols adds the symbols that share an occurrence of the name in the text with first,
// directly or through other symbols. For example, a part's symbols are linked across all templates
// that inherit the part.
func (r *renaming) addLinkedSymbols(first analysis.Symbol, references []analysis.Reference) error {
	bySymbol := map[analysis.Symbol][]analysis.Reference{}
	byCharacter := map[analysis.Position][]analysis.Reference{}
	for _, ref := range references {
		if ref.Symbol.Name == r.From && ref.Obstacle == "" {
			bySymbol[ref.Symbol] = append(bySymbol[ref.Symbol], ref)
			byCharacter[ref.At.Character()] = append(byCharacter[ref.At.Character()], ref)
		}
	}
	pending := bySymbol[first]
	for i := 0; i < len(pending); i++ {
		ref := pending[i]
		for _, other := range byCharacter[ref.At.Character()] {
			if r.symbols[other.Symbol] {
				continue
			}
			bothDeclare := ref.Declares && other.Declares
			if other.Symbol.Kind != ref.Symbol.Kind && !bothDeclare {
				return fmt.Errorf("in %s, one word refers to both %v and %v; separate the two uses first",
					ref.At.Where(), ref.Symbol, other.Symbol)
			}
			r.symbols[other.Symbol] = true
			pending = append(pending, bySymbol[other.Symbol]...)
		}
	}
	return nil
}

// check returns an error if ref prevents the renaming.
func (r *renaming) check(ref analysis.Reference) error {
	withOldName := ref.Symbol
	withOldName.Name = r.From
	switch {
	case ref.Declares && ref.Symbol.Name == r.To && r.symbols[withOldName]:
		return fmt.Errorf("%s already has %v; choose another name", ref.At.Where(), ref.Symbol)
	case !r.symbols[ref.Symbol]:
		return nil
	case ref.Obstacle != "":
		return fmt.Errorf("%v cannot be renamed in %s: %s", ref.Symbol, ref.At.Where(), ref.Obstacle)
	case ref.At.File != "":
		return fmt.Errorf("%s also refers to %v, but the editor changes only this file; "+
			"rename it in both files with a text editor", ref.At.Where(), ref.Symbol)
	}
	return nil
}
