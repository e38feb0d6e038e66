package analysis

import (
	"cmp"
	"fmt"
	"path/filepath"
)

// Kind says what a name stands for. Its value is the word used in messages to the user.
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
	// EventKind is for an event that any platform can have, such as the effect of an effector.
	EventKind Kind = "event"
	// ChoiceKind is for a name that belongs to one part or service, such as a machine's state.
	ChoiceKind Kind = "choice"
	// RecordedKind is for a table that rules record. ColumnKind is for a column of such a table.
	RecordedKind Kind = "recorded table"
	ColumnKind   Kind = "column"
)

// Symbol is something that a scenario has named.
type Symbol struct {
	Kind Kind
	// Owner is the message of a field, the table of a column, or the template of a part, choice or
	// variable. Each template that inherits a declaration has a symbol of its own.
	Owner string
	// Part is the part or service of a choice.
	Part string
	Name string
}

// Named returns the symbol of a kind that has no owner.
func (k Kind) Named(name string) Symbol { return Symbol{Kind: k, Name: name} }

// In returns the symbol of a field, column, part or variable.
func (k Kind) In(owner, name string) Symbol { return Symbol{Kind: k, Owner: owner, Name: name} }

// Parent returns the symbol of the owner. It has no name if there is no owner.
func (s Symbol) Parent() Symbol {
	switch s.Kind {
	case FieldKind:
		return MessageKind.Named(s.Owner)
	case ColumnKind:
		return RecordedKind.Named(s.Owner)
	}
	return TemplateKind.Named(s.Owner)
}

// Choice returns the symbol of a choice of the part or service s.
func (s Symbol) Choice(name string) Symbol {
	return Symbol{Kind: ChoiceKind, Owner: s.Owner, Part: s.Name, Name: name}
}

// Holder returns the symbol of the part or service of a choice. It has no name for other kinds.
func (s Symbol) Holder() Symbol {
	if s.Owner == "" {
		return ServiceKind.Named(s.Part)
	}
	return PartKind.In(s.Owner, s.Part)
}

// String describes the symbol, as in "the variable home of boat".
func (s Symbol) String() string {
	if s.Kind == ChoiceKind {
		return fmt.Sprintf("the name %s in %v", s.Name, s.Holder())
	}
	if s.Owner == "" {
		return fmt.Sprintf("the %s %s", s.Kind, s.Name)
	}
	return fmt.Sprintf("the %s %s of %s", s.Kind, s.Name, s.Owner)
}

// Reference is a place where the name of a symbol is written. One place may refer to several
// symbols, for example in a rule that several templates inherit.
type Reference struct {
	Symbol Symbol
	// At is the position of the name's first character. If the name is reached through a YAML
	// alias, the position is in the anchored value.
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

// Character returns the position with Field cleared. Because of YAML aliases, the same character
// can belong to several fields.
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
