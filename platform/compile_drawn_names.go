package platform

import (
	"slices"

	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// This file lets a text stand for the item with that name. choice(TABLE) gives such texts, and they
// can pass through variables, functions and messages. So every text may be one, in a scenario with
// a table whose keys name items of the type that is expected.

// drawnNames holds what a run needs to find items by their names.
type drawnNames struct {
	// keys holds the keys of all tables that have names as keys.
	keys []string
	// items holds, for each type that a script asks for, the constants of that type by name.
	items map[script.Type]map[Text]*script.Expr
}

// namesInTables reports whether a key of a table is the name of an item of a type.
func (sym *symbols) namesInTables(t script.Type) bool {
	return t != textType() && slices.ContainsFunc(sym.drawn.keys, func(key string) bool {
		e := sym.global(key, t)
		return e != nil && e.Type == t
	})
}

// itemsByName returns a map that is filled once all names are known.
func (c *compiler) itemsByName(t script.Type) map[Text]*script.Expr {
	drawn := &c.names.drawn
	if items := drawn.items[t]; items != nil {
		return items
	}
	items := map[Text]*script.Expr{}
	drawn.items[t] = items
	c.deferred.last = append(c.deferred.last, func() {
		for _, name := range c.names.declared {
			if e := c.names.global(name, t); e.Type == t {
				items[c.names.intern(name)] = e
			}
		}
	})
	return items
}

// convertName is Convert between a text that is known only in the run, and the item that it names.
func (s *scope) convertName(e *script.Expr, to script.Type, at script.Place) *script.Expr {
	names := s.compiler.names
	switch {
	case e.Type == textType() && to == positionType():
		return s.namedPosition(e, at)
	case e.Type == textType() && to.Kind == script.Handle && names.namesInTables(to):
		return s.namedItem(e, to, at)
	case to == textType() && names.namesInTables(e.Type):
		return s.nameOf(e)
	}
	return nil
}

func (s *scope) namedItem(text *script.Expr, to script.Type, at script.Place) *script.Expr {
	w := s.compiler.world
	items := s.compiler.itemsByName(to)
	e := &script.Expr{Type: to, Handle: func(f *script.Frame) uint64 {
		name := Text(text.Handle(f))
		item := items[name]
		if item == nil {
			at.Fail(f, "expected %v, but there is none named %q: correct the table or the text", to, w.String(name))
		}
		return item.Handle(nil)
	}}
	e.Source = platformSource(s.compiler.kindsOfKeys)
	return e.From(text)
}

// namedPosition compiles the position of a place or, if there is none of that name, of a platform.
func (s *scope) namedPosition(text *script.Expr, at script.Place) *script.Expr {
	c := s.compiler
	w := c.world
	hasPlatforms := s.template != nil && c.names.namesInTables(platformType())
	if !c.names.namesInTables(positionType()) {
		if !hasPlatforms {
			return nil
		}
		return s.positionOf(s.namedItem(text, platformType(), at), at)
	}
	// The text is computed once, since it may be drawn right here.
	field := script.Field{Type: textType()}
	memory := c.scripts.Reserve(1)
	keep := field.Store(memory, text)
	kept := field.LoadSteady(memory)
	otherwise := func(f *script.Frame) sim.Vec {
		at.Fail(f, "there is no place named %q: correct the table or the text", w.String(Text(kept.Handle(f))))
		return sim.Vec{}
	}
	if hasPlatforms {
		otherwise = s.positionOf(s.namedItem(kept, platformType(), at), at).Vec
	}
	places := c.itemsByName(positionType())
	e := &script.Expr{Type: positionType(), Vec: func(f *script.Frame) sim.Vec {
		keep(f)
		if place := places[Text(kept.Handle(f))]; place != nil {
			return place.Vec(nil)
		}
		return otherwise(f)
	}}
	if hasPlatforms { // they may move
		return e
	}
	return e.From(text)
}

// nameOf compiles the name of an item, or returns nil. That of a platform without one is empty.
func (s *scope) nameOf(item *script.Expr) *script.Expr {
	c := s.compiler
	if item.Type == positionType() {
		for _, name := range c.names.declared {
			if c.names.places[name] == item {
				return script.ConstantHandle(textType(), uint64(c.names.text(name)))
			}
		}
		return nil
	}
	if item.Type.Kind != script.Handle {
		return nil
	}
	names := map[uint64]Text{}
	for _, name := range c.names.declared {
		if e := c.names.global(name, item.Type); e.Type == item.Type {
			names[e.Handle(nil)] = c.names.intern(name)
		}
	}
	e := &script.Expr{Type: textType(), Handle: func(f *script.Frame) uint64 {
		return uint64(names[item.Handle(f)])
	}}
	return e.From(item)
}

// asPlatformIfNamed returns the platform that a text names, if no such text can name a place. It
// returns any other value as it is.
func (s *scope) asPlatformIfNamed(e *script.Expr, at script.Place) *script.Expr {
	names := s.compiler.names
	isName := e.Type == textType() && !e.Const && s.template != nil
	if isName && names.namesInTables(platformType()) && !names.namesInTables(positionType()) {
		return s.namedItem(e, platformType(), at)
	}
	return e
}

// membersOfName lists what may follow a dot after the name of a platform or a place.
func (s *scope) membersOfName(text *script.Expr, at script.Place) (list []script.Member) {
	names := s.compiler.names
	if names.namesInTables(positionType()) {
		position := func() *script.Expr { return s.namedPosition(text, at) }
		list = append(list, script.Member{Name: "position", Get: position})
		for axis, name := range s.compiler.world.axisNames() {
			list = append(list, script.Member{Name: name, Get: func() *script.Expr {
				return s.coordinate(position(), axis)
			}})
		}
	}
	if names.namesInTables(platformType()) {
		list = append(list, s.Members(s.namedItem(text, platformType(), at), at)...)
	}
	return list
}
