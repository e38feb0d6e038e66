package sim

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim/internal/codec"
)

// Renamed says that a declaration has a new name, so that stored runs continue with its past:
//
//	b.Renamed("kind ward", "unit")
//	b.Renamed("column days of table stays", "nights")
//
// It takes a kind, an event, a series, a table, a column or a publication, which has the name of
// its Go type. A field has the tag was:"Earlier" instead. Renames apply in the order of the calls,
// and only once to each run, so the call may stay in the model.
func (b *Builder) Renamed(was, now string) {
	b.beginEdit("Renamed")
	name, ok := b.parseName("Renamed", was, "kind", "event", "series", "table", "column", "publication")
	if ok {
		rename := declared.Rename{Mark: was + " is now " + now, Was: name, Now: now}
		b.prog.edits.Renames = append(b.prog.edits.Renames, rename)
	}
}

// Dropped says that the model no longer has a declaration or a field, so that stored runs continue
// without what they hold of it:
//
//	b.Dropped("event flee")
//	b.Dropped("field Beds[].Since of kind ward")
//
// It takes what Renamed takes, and a field of a kind, an event, a publication or a grid. The call
// may stay in the model.
func (b *Builder) Dropped(what string) {
	b.beginEdit("Dropped")
	name, ok := b.parseName("Dropped", what,
		"kind", "event", "series", "table", "column", "publication", "field")
	if ok {
		b.prog.edits.Drops = append(b.prog.edits.Drops, name)
	}
}

// Convert computes the states of a kind, or the values of an event, a publication or a grid, from
// those that a run has stored before the model had this call:
//
//	sim.Convert(b, "kind ward", "hours to days", func(old struct{ Hours int }, s *ward) {
//		s.Days = float64(old.Hours) / 24
//	})
//
// Old lists the stored fields that f reads, which the model then need not keep. f finds in now all
// that carries over by name. It must depend on its arguments alone. A new field of a state that f
// may leave zero needs the tag default:"".
//
// Give a field a new name with its new meaning. If it keeps its name, a run is refused unless the
// spot check shows that the run has other values there.
//
// A run remembers the name of each conversion, so the call may stay in the model, under that name.
// Several apply in the order of the calls, each to the New of the one before.
func Convert[Old, New any](b *Builder, what, name string, f func(old Old, now *New)) {
	b.beginEdit("Convert")
	owner, ok := b.parseName("Convert", what, "kind", "event", "publication", "grid")
	c := declared.Conversion{
		Mark:  fmt.Sprintf("conversion %q", name),
		Owner: owner.String(),
		Old:   reflect.TypeFor[Old](),
		New:   reflect.TypeFor[New](),
	}
	oldCodec, oldErr := codec.New(c.Old)
	newCodec, newErr := codec.New(c.New)
	c.Run = func(stored, carried []byte) ([]byte, error) {
		old, oldErr := oldCodec.Decode(stored)
		now, newErr := newCodec.Decode(carried)
		if err := cmp.Or(oldErr, newErr); err != nil {
			return nil, err
		}
		f(*(*Old)(old), (*New)(now))
		return newCodec.Append(nil, now), nil
	}
	switch err := cmp.Or(oldErr, newErr); {
	case err != nil:
		b.faultf("%s of %s: %w", c.Mark, what, err)
	case f == nil:
		b.faultf("%s of %s has no function: pass one", c.Mark, what)
	case slices.Contains(b.prog.edits.Marks(), c.Mark):
		b.faultf("%s is declared twice: give each conversion its own name", c.Mark)
	case ok:
		b.prog.edits.Conversions = append(b.prog.edits.Conversions, c)
	}
}

func (b *Builder) beginEdit(function string) {
	b.mustBeInSetup(function)
	if e := &b.prog.edits; len(e.Renames)+len(e.Drops)+len(e.Conversions) == 0 {
		b.later = append(b.later, b.settleEdits)
	}
}

// parseName reads a text such as "kind ward" or "column days of table stays".
func (b *Builder) parseName(function, text string, sorts ...string) (n declared.Name, ok bool) {
	n.Sort, n.Name, _ = strings.Cut(text, " ")
	example := "kind ward"
	ok = n.Name != "" && slices.Contains(sorts, n.Sort)
	switch {
	case !ok:
	case n.Sort == "column":
		example = "column days of table stays"
		n.Name, n.Owner, ok = strings.Cut(n.Name, " of table ")
		n.Owner = "table " + n.Owner
	case n.Sort == "field":
		example = "field Cured of kind ward"
		n.Name, n.Owner, ok = strings.Cut(n.Name, " of ")
	}
	if !ok {
		b.faultf("%s cannot take %q: write the sort and the name, as in %q; the sorts are %s",
			function, text, example, strings.Join(sorts, ", "))
	}
	return n, ok
}

// declaredNames holds each declaration that an edit can name, with the type of its values, if any.
type declaredNames map[string]reflect.Type

func (p *Program) declaredNames() declaredNames {
	names := declaredNames{}
	for _, k := range p.Kinds {
		names["kind "+k.Name] = k.codec.Type
		if k.agents != nil {
			names[declared.Swarm+" "+k.Name] = k.agents.State()
		}
	}
	for _, e := range p.Events {
		names["event "+e.Name] = e.codec.Type
	}
	for _, t := range p.public {
		names["publication "+cmp.Or(t.Name(), t.String())] = t
	}
	for _, l := range p.Declared().Layers {
		if l.Value != nil {
			names[l.Name] = l.Value
		}
	}
	for _, s := range p.Series {
		if s.Kind != TableSeries {
			names["series "+s.Name] = nil
			continue
		}
		names["table "+s.Name] = nil
		for _, c := range s.Columns {
			names["column "+c.Name+" of table "+s.Name] = nil
		}
	}
	return names
}

func (names declaredNames) has(n declared.Name) bool {
	if n.Sort != "field" {
		_, ok := names[n.String()]
		return ok
	}
	t := names[n.Owner]
	for _, step := range declared.Steps(n.Name) {
		t = declared.Part(t, step)
	}
	return t != nil
}

// settleEdits checks the edits against the declarations, and gives each owner its present name.
func (b *Builder) settleEdits() {
	edits, names := &b.prog.edits, b.prog.declaredNames()
	settleOwner := func(owner *string, user string) (isDeclared bool) {
		sort, name, _ := strings.Cut(*owner, " ")
		n := declared.Name{Sort: sort, Name: name}
		if !names.has(n) {
			n = edits.Renamed(n)
		}
		if !names.has(n) && !edits.IsDropped(n) {
			b.faultf("%s names %s, which the model does not declare: correct the name", user, *owner)
		}
		*owner = n.String()
		return names.has(n)
	}
	for i := range edits.Conversions {
		settleOwner(&edits.Conversions[i].Owner, "Convert")
	}
	for i := range edits.Drops {
		n := &edits.Drops[i]
		if n.Owner != "" {
			settleOwner(&n.Owner, "Dropped")
		}
		if names.has(*n) {
			b.faultf("Dropped names %v, which the model still declares: remove it, or that call", *n)
		}
	}
	var renames []int
	for i := range edits.Renames {
		if n := &edits.Renames[i].Was; n.Owner == "" || settleOwner(&n.Owner, "Renamed") {
			renames = append(renames, i)
		}
	}
	for _, i := range renames {
		was := edits.Renames[i].Was
		now := declared.Edits{Renames: edits.Renames[i:]}.Renamed(was)
		if !names.has(now) && !edits.IsDropped(now) {
			b.faultf("Renamed turns %v into %v, which the model does not declare: "+
				"pass the earlier name first, and then the present one without its sort", was, now)
		}
	}
}
