package schema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
)

// A field may move between the structs that hold each other, so these are matched as one tree. The
// elements of a list are a tree of their own.

// branch is a value in such a tree.
type branch struct {
	field
	// at names the branch in its own program.
	at     place
	parent *branch
	fields []*branch
	// isStruct is set if the fields are matched one by one.
	isStruct bool
	// partner is the branch of the other tree that holds the same data, or nil.
	partner *branch
	// value is the stored value that is being converted.
	value []byte
}

func (types typeTable) tree(at place, f field, parent *branch) *branch {
	b := &branch{field: f, at: at, parent: parent, isStruct: parent == nil || types.hasFields(f.Type)}
	if b.isStruct {
		for _, inner := range types[f.Type].Fields {
			b.fields = append(b.fields, types.tree(at.field(inner.Name), inner, b))
		}
	}
	return b
}

// hasFields reports whether a type is a struct other than sim.None and sim.Ref.
func (types typeTable) hasFields(id typeID) bool {
	return len(types[id].Fields) > 0 && !types.isRef(id)
}

func (types typeTable) isRef(id typeID) bool {
	t := &types[id]
	return len(t.Fields) == 3 && t.encoded == 24 && types[t.Fields[2].Type].Role == roleRef
}

// find follows a path such as "Stats.Cured". It returns nil if there is no such field.
func (b *branch) find(path string) *branch {
	for name := range strings.SplitSeq(path, ".") {
		i := slices.IndexFunc(b.fields, func(f *branch) bool { return f.Name == name })
		if i < 0 {
			return nil
		}
		b = b.fields[i]
	}
	return b
}

// earlierNames returns the names in the tag was, newest first.
func (b *branch) earlierNames() []string {
	return strings.FieldsFunc(b.Was, func(r rune) bool { return r == ',' || r == ' ' })
}

// isUsed reports whether the branch or a part of it has a partner.
func (b *branch) isUsed() bool {
	return b.partner != nil || slices.ContainsFunc(b.fields, (*branch).isUsed)
}

// pair makes two branches partners, and so their fields that have stayed in place. The tag of a
// renamed field counts only until a checkpoint holds the new name, so another field may take over
// the earlier name.
func pair(was, now *branch) {
	was.partner, now.partner = now, was
	take := func(f *branch, name string) {
		stored := was.find(name)
		isFree := stored != nil && stored.parent == was && stored.partner == nil && f.partner == nil
		if isFree && stored.isStruct == f.isStruct {
			pair(stored, f)
		}
	}
	for _, f := range now.fields {
		for _, name := range f.earlierNames() {
			if was.find(f.Name) == nil {
				take(f, name)
			}
		}
	}
	for _, f := range now.fields {
		take(f, f.Name)
	}
}

// pairMoved looks for the earlier names of the fields that are left, in the stored struct that
// holds the field and then in those around it. It takes only what no field has taken by its name.
func pairMoved(now *branch) {
	for _, f := range now.fields {
		for _, name := range f.earlierNames() {
			for scope := now; scope != nil && f.partner == nil; scope = scope.parent {
				if scope.partner == nil {
					continue
				}
				if stored := scope.partner.find(name); stored != nil && stored.partner == nil {
					pair(stored, f)
				}
			}
		}
		pairMoved(f)
	}
}

// pairRetyped pairs the fields that have become structs or have ceased to be, unless a tag has said
// where their data has gone.
func pairRetyped(now *branch) {
	for _, f := range now.fields {
		if now.partner != nil && !f.isUsed() {
			if stored := now.partner.find(f.Name); stored != nil && !stored.isUsed() {
				pair(stored, f)
			}
		}
		pairRetyped(f)
	}
}

func (m *Mapping) structConverter(at place, from, to typeID) converter {
	was := m.stored.Types.tree(place{path: at.stored}, field{Type: from}, nil)
	now := m.now.Types.tree(at, field{Type: to}, nil)
	pair(was, now)
	pairMoved(now)
	pairRetyped(now)
	m.noteLost(at, was)
	build, same := m.builderOf(now)
	if same {
		return nil
	}
	return func(dst, value []byte) ([]byte, error) {
		if err := m.split(was, value); err != nil {
			return nil, err
		}
		return build(dst, nil)
	}
}

// split gives each stored branch its part of a value.
func (m *Mapping) split(was *branch, value []byte) error {
	was.value = value
	for _, f := range was.fields {
		part, rest, err := m.stored.Types.cut(f.Type, value)
		if err == nil {
			err = m.split(f, part)
		}
		if err != nil {
			return err
		}
		value = rest
	}
	return nil
}

// builderOf returns a converter that takes its input from the stored branches. same is set if it
// only copies the partner's value.
func (m *Mapping) builderOf(now *branch) (build converter, same bool) {
	was := now.partner
	switch {
	case !now.isUsed():
		return m.newField(now.at, now.Type), false
	case was != nil && !(was.isStruct && now.isStruct):
		at := now.at
		at.stored = was.at.path
		convert := m.converterOf(at, was.Type, now.Type)
		return func(dst, _ []byte) ([]byte, error) { return convert.apply(dst, was.value) }, convert == nil
	}
	same = was != nil && len(was.fields) == len(now.fields)
	parts := make([]converter, len(now.fields))
	var order numbering
	for i, f := range now.fields {
		var isCopy bool
		parts[i], isCopy = m.builderOf(f)
		same = same && isCopy && f.partner == was.fields[i]
		if f.partner != nil && f.partner.parent == was {
			order = append(order, slices.Index(was.fields, f.partner))
		}
	}
	m.noteOrder(order, "fields of "+now.at.String())
	return func(dst, _ []byte) (_ []byte, err error) {
		for i := 0; i < len(parts) && err == nil; i++ {
			dst, err = parts[i](dst, nil)
		}
		return dst, err
	}, same
}

// noteLost notes the stored fields that are no longer where they were. at is the present place of
// was.
func (m *Mapping) noteLost(at place, was *branch) {
	for _, f := range was.fields {
		here := at.field(f.Name)
		here.stored = f.at.path
		switch now := f.partner; {
		case now == nil && f.isUsed():
			m.noteLost(here, f)
		case now == nil:
			m.noteMissingField(here, f)
		default:
			if now.parent != was.partner {
				m.change("%v has moved to %s", here, now.at.shown().path)
			} else if now.Name != f.Name {
				m.change("%v is now named %s", here, now.Name)
			}
			if now.isStruct {
				m.noteLost(now.at, f)
			}
		}
	}
}

func (m *Mapping) noteMissingField(at place, f *branch) {
	agent, isOfAgent := at.ofAgent()
	switch {
	case m.isReading:
		m.unread = append(m.unread, at.stored)
	case m.isRead(at):
	case strings.HasPrefix(at.stored, UndigestedField): // no event depends on it
		m.differsUndigested = true
	case m.edits.IsDropped(at.name()), m.edits.IsDropped(agent.name()):
		m.change("%v is dropped", at)
	case isOfAgent:
		m.refuse("%v was %s and is now missing: if it has a new name or place, tag it %s, "+
			"and otherwise call b.Dropped(%q)", agent, m.stored.Types.text(f.Type), wasTags(agent, f), agent)
	case at.swarm != "":
		m.refuse("swarm %s was stored with other sights, claims or Spec.Blocks: undo that change, or "+
			"start a new run", at.swarm)
	default:
		m.refuse("%v was %s and is now missing: if it has a new name or place, tag it %s, "+
			"and otherwise call b.Dropped(%q), or %s", at, m.stored.Types.text(f.Type), wasTags(at, f),
			at.String(), m.readingAdvice(at))
	}
}

func (p place) name() declared.Name {
	return declared.Name{Sort: "field", Name: p.path, Owner: p.owner}
}

// wasTags lists the tags that lead to a stored field.
func wasTags(at place, f *branch) string {
	tag := func(path string) string { return "`was:\"" + path + "\"`" }
	// A field cannot leave the elements of a list.
	paths := strings.Split(at.stored, declared.EachElement+".")
	path := paths[len(paths)-1]
	tags := tag(f.Name)
	if path != f.Name {
		tags += ", or " + tag(path) + " outside its struct"
	}
	if len(f.fields) > 0 {
		tags += ", or each of its fields as in " + tag(path+"."+f.fields[0].Name)
	}
	return tags
}

// readingAdvice says how other fields can take over what a missing field has held.
func (m *Mapping) readingAdvice(at place) string {
	if m.function != "" {
		return "read it in the old type of " + m.function
	}
	return fmt.Sprintf("compute other fields from it with sim.Convert(b, %q, ...)", at.owner)
}
