package analysis

import (
	"cmp"
	"fmt"
	"path/filepath"
)

// Kind says what a name stands for, in the words of messages.
type Kind string

// The kinds of symbols. A kind that is a type in scripts has the name of that type.
const (
	ParamKind    Kind = "param"
	SideKind     Kind = "side"
	GroupKind    Kind = "group"
	RelationKind Kind = "relation"
	MessageKind  Kind = "message"
	FieldKind    Kind = "field"
	PlaceKind    Kind = "place"
	AreaKind     Kind = "area"
	RouteKind    Kind = "route"
	TableKind    Kind = "table"
	FunctionKind Kind = "function"
	ServiceKind  Kind = "service"
	TemplateKind Kind = "template"
	PartKind     Kind = "part"
	VariableKind Kind = "variable"
	PlatformKind Kind = "platform"
	SeriesKind   Kind = "series"
	ResultKind   Kind = "result"
	// EventKind is that of an event that any platform can have, such as the effect of an effector.
	EventKind Kind = "event"
)

// Symbol is something that a scenario has named.
type Symbol struct {
	Kind Kind
	// Owner is the message of a field, or the template of a part or variable. Each template that
	// inherits a part or variable has a symbol of its own, with the same declaration.
	Owner string
	Name  string
}

// Named returns the symbol of a kind that has no owner.
func (k Kind) Named(name string) Symbol { return Symbol{Kind: k, Name: name} }

// In returns the symbol of a field, part or variable.
func (k Kind) In(owner, name string) Symbol { return Symbol{Kind: k, Owner: owner, Name: name} }

// Parent returns the symbol of the owner. It has no name if there is no owner.
func (s Symbol) Parent() Symbol {
	if s.Kind == FieldKind {
		return MessageKind.Named(s.Owner)
	}
	return TemplateKind.Named(s.Owner)
}

// String describes the symbol, as in "the variable home of boat".
func (s Symbol) String() string {
	if s.Owner == "" {
		return fmt.Sprintf("the %s %s", s.Kind, s.Name)
	}
	return fmt.Sprintf("the %s %s of %s", s.Kind, s.Name, s.Owner)
}

// Reference is a place where the name of a symbol is written. One place may refer to several
// symbols, as a rule does that several templates inherit.
type Reference struct {
	Symbol Symbol
	// At is the first character of the name. Behind an alias, that is in the anchored value.
	At Position
	// Declares is set for a declaration, and unset for a use.
	Declares bool
	// Obstacle, unless empty, says why the name cannot be changed here.
	Obstacle string
}

// Default is a setting that was left out, and so has the name of its part or service as its value.
type Default struct {
	Of      Symbol
	Setting string
	// Beside is the key of another setting of the part or service.
	Beside Position
}

// Character returns the position without its field. Aliases give one character several fields.
func (p Position) Character() Position {
	p.Field = ""
	return p
}

// Compare orders positions by file, line and column.
func (p Position) Compare(q Position) int {
	return cmp.Or(
		cmp.Compare(p.File, q.File),
		cmp.Compare(p.Line, q.Line),
		cmp.Compare(p.Column, q.Column),
	)
}

// Where names the line for a message.
func (p Position) Where() string {
	if p.File == "" {
		return fmt.Sprintf("line %d", p.Line)
	}
	return fmt.Sprintf("line %d of %s", p.Line, filepath.Base(p.File))
}
