package analysis

import "slices"

// Written locates the first character of a name in a file.
type Written interface {
	// Position reports false if the name is not written in any file, as is the case for a default.
	Position() (Position, bool)
}

// Index collects references, each once. The zero Index is empty.
type Index struct {
	all   []Reference
	known map[Reference]bool
	// declared holds the declared symbols by name.
	declared map[string][]Symbol
	// read holds the symbols of each word whose meaning is known. A word may have none.
	read map[Position][]Symbol
}

// Declare adds a declaration.
func (x *Index) Declare(at Written, s Symbol) { x.add(at, Reference{Symbol: s, Declares: true}) }

// Use adds a use.
func (x *Index) Use(at Written, s Symbol) { x.add(at, Reference{Symbol: s}) }

// UseFirstDeclared adds a use of the first of the symbols that is declared, if any is.
func (x *Index) UseFirstDeclared(at Written, symbols ...Symbol) {
	if i := slices.IndexFunc(symbols, x.IsDeclared); i >= 0 {
		x.Use(at, symbols[i])
	}
}

// Obstruct adds a use that cannot be renamed, with the reason.
func (x *Index) Obstruct(at Written, s Symbol, obstacle string) {
	x.add(at, Reference{Symbol: s, Obstacle: obstacle})
}

// MarkRead records that the meaning of a word is known, even if the word refers to no symbol.
func (x *Index) MarkRead(at Written) {
	if position, ok := at.Position(); ok {
		x.markRead(position)
	}
}

func (x *Index) markRead(at Position, symbols ...Symbol) {
	if x.read == nil {
		x.read = map[Position][]Symbol{}
	}
	x.read[at.Character()] = append(x.read[at.Character()], symbols...)
}

func (x *Index) add(at Written, r Reference) {
	var isWritten bool
	r.At, isWritten = at.Position()
	if !isWritten || x.known[r] {
		return
	}
	if x.known == nil {
		x.known = map[Reference]bool{}
		x.declared = map[string][]Symbol{}
	}
	x.known[r] = true
	x.all = append(x.all, r)
	if r.Declares && !x.IsDeclared(r.Symbol) {
		x.declared[r.Symbol.Name] = append(x.declared[r.Symbol.Name], r.Symbol)
	}
	if r.Obstacle == "" {
		x.markRead(r.At, r.Symbol)
	}
}

// IsDeclared reports whether a symbol has a declaration.
func (x *Index) IsDeclared(s Symbol) bool { return slices.Contains(x.declared[s.Name], s) }

// Called returns the declared symbols with the given name.
func (x *Index) Called(name string) []Symbol { return x.declared[name] }

// IsRead reports whether the meaning of a word is known.
func (x *Index) IsRead(at Written) bool {
	position, _ := at.Position()
	_, isRead := x.read[position.Character()]
	return isRead
}

// SymbolsAt returns the symbols that a word is known to mean.
func (x *Index) SymbolsAt(at Written) []Symbol {
	position, _ := at.Position()
	return x.read[position.Character()]
}

// References returns the references to declared symbols. It omits built-in names, and names that
// appear only in a data table.
func (x *Index) References() []Reference {
	isUndeclared := func(r Reference) bool { return !x.IsDeclared(r.Symbol) }
	return slices.DeleteFunc(slices.Clone(x.all), isUndeclared)
}
