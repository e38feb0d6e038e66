package schema

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// typeLister builds a typeTable from Go types. It reads them as the codec of package sim does.
type typeLister struct {
	table typeTable
	known map[typeInRole]typeID
	// byContent finds a type that differs from another only in its Go name.
	byContent map[string]typeID
}

type typeInRole struct {
	reflect.Type
	role role
}

func newTypeLister() *typeLister {
	return &typeLister{known: map[typeInRole]typeID{}, byContent: map[string]typeID{}}
}

func (l *typeLister) add(t reflect.Type) typeID { return l.addInRole(t, roleOfType(t)) }

func (l *typeLister) addInRole(t reflect.Type, r role) typeID {
	if id, ok := l.known[typeInRole{t, r}]; ok {
		return id
	}
	described := l.describe(t)
	described.Role = r
	content, _ := json.Marshal(described) // cannot fail for integers and strings
	id, listed := l.byContent[string(content)]
	if !listed || described.Form == formCodec {
		id = typeID(len(l.table))
		l.table = append(l.table, described)
		l.table.complete(id)
		l.byContent[string(content)] = id
	}
	l.known[typeInRole{t, r}] = id
	return id
}

func (l *typeLister) describe(t reflect.Type) dataType {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[sim.StateCodec]()) {
		s := speller{seen: map[reflect.Type]bool{}}
		inside := s.spell(t)
		return dataType{Form: formCodec, Inside: inside, Holds: s.roles, goType: t}
	}
	d := dataType{Form: formOf(t.Kind()), Size: int(t.Size())}
	switch d.Form {
	case formString:
		d.Elem = l.add(reflect.TypeFor[byte]())
	case formSlice:
		d.Elem = l.add(t.Elem())
	case formArray:
		if t.Len() == 0 { // its element may be of any type
			return dataType{Form: formStruct}
		}
		d.Len = t.Len()
		d.Elem = l.add(t.Elem())
	case formStruct:
		for f := range t.Fields() {
			if declared.IsStored(f) {
				id := l.addInRole(f.Type, roleOfField(t, f))
				d.Fields = append(d.Fields, field{f.Name, f.Tag.Get("was"), id, int(f.Offset)})
			}
		}
	}
	return d
}

// formOf returns the name of a kind of Go type without its number of bits.
func formOf(k reflect.Kind) form { return form(strings.TrimRight(k.String(), "0123456789")) }

// goName leaves out the package, so that a model may move to another.
func goName(t reflect.Type) string { return cmp.Or(t.Name(), t.String()) }

func roleOfType(t reflect.Type) role {
	switch t {
	case reflect.TypeFor[sim.Time]():
		return roleTime
	case reflect.TypeFor[sim.Duration]():
		return roleDuration
	case reflect.TypeFor[sim.EntityID]():
		return roleEntity
	case reflect.TypeFor[sim.KindSet]():
		return roleKindSet
	}
	return ""
}

// roleOfField also finds the numbers of declarations in the structs of package sim.
func roleOfField(of reflect.Type, f reflect.StructField) role {
	ref := reflect.TypeFor[sim.Ref]()
	switch {
	case f.Name == "Seq" && of.ConvertibleTo(ref):
		return roleRef
	case f.Type.Kind() != reflect.Uint16:
	case of.ConvertibleTo(reflect.TypeFor[sim.Counter]()), of == reflect.TypeFor[sim.ColumnTable]():
		return roleSeries
	case of.ConvertibleTo(reflect.TypeFor[sim.Phase]()):
		return rolePhase
	case f.Name == "Kind" && of.PkgPath() == ref.PkgPath():
		return roleKind
	}
	return roleOfType(f.Type)
}

// speller writes out a type that encodes itself, and collects the roles of its numbers.
type speller struct {
	seen  map[reflect.Type]bool
	roles []role
	// home is the package of the outermost type.
	home string
}

func (s *speller) spell(t reflect.Type) string {
	s.home = cmp.Or(s.home, t.PkgPath())
	s.note(roleOfType(t))
	if t.Kind() == reflect.Struct {
		for f := range t.Fields() {
			s.note(roleOfField(t, f))
		}
	}
	// The private fields of another package change with that package, and not with the model.
	if t.Name() != "" && (s.seen[t] || t.PkgPath() != s.home) {
		return t.Name()
	}
	s.seen[t] = true
	switch t.Kind() {
	case reflect.Pointer:
		return "*" + s.spell(t.Elem())
	case reflect.Slice:
		return "[]" + s.spell(t.Elem())
	case reflect.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), s.spell(t.Elem()))
	case reflect.Map:
		return fmt.Sprintf("map[%s]%s", s.spell(t.Key()), s.spell(t.Elem()))
	case reflect.Struct:
		var fields []string
		for f := range t.Fields() {
			fields = append(fields, f.Name+" "+s.spell(f.Type))
		}
		return "struct{" + strings.Join(fields, "; ") + "}"
	}
	return t.Kind().String()
}

func (s *speller) note(r role) {
	if r != "" && !slices.Contains(s.roles, r) {
		s.roles = append(s.roles, r)
	}
}
