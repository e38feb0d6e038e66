package sim

import (
	"strconv"
	"unsafe"
)

// DetailGroup is a part of what the live view tells about one entity.
type DetailGroup struct {
	// Name heads the group. It may be empty.
	Name   string  `json:"name"`
	Fields []Field `json:"fields"`
}

// maxDetails is the number of an entity's groups and fields, together, that are shown.
const maxDetails = 2000

// DrawDetails replaces the fields of a kind's state with the given ones wherever an entity is
// inspected: in its panel and history, and in the commands inspect and trace. While someone
// watches, details is called with the time shown. It must not change the state.
func DrawDetails[S any](k Kind[S], details func(id EntityID, s *S, now Time) []DetailGroup) {
	info := k.b.prog.Kinds[k.id]
	if k.b.mustBeInSetup("DrawDetails"); details == nil {
		k.b.faultf("DrawDetails for kind %s has no function", info.Name)
	}
	info.Style.details = func(id EntityID, state unsafe.Pointer, now Time) []DetailGroup { return details(id, (*S)(state), now) }
}

// NumberField returns a detail that is a number, which the history of an entity can plot.
func NumberField(name string, v float64, unit string) Field {
	return Field{Name: name, Value: strconv.FormatFloat(v, 'g', -1, 64), Unit: unit, Number: finiteOrNil(v)}
}

// EntityField returns a detail that is a link to an entity.
func EntityField(name string, id EntityID) Field {
	return Field{Name: name, Value: strconv.FormatUint(uint64(id), 10), Entity: true}
}

// Details returns what DrawDetails says of an entity, sharing no memory with its state. It returns
// nil only if the kind has no such function.
func (k *KindInfo) Details(id EntityID, state unsafe.Pointer, now Time) []DetailGroup {
	if k.Style.details == nil {
		return nil
	}
	groups, room := []DetailGroup{}, maxDetails
	for _, g := range k.Style.details(id, state, now) {
		if room--; room <= 0 {
			break
		}
		g = g.limited(room)
		groups = append(groups, g)
		room -= len(g.Fields)
	}
	return groups
}

// limited returns a copy of the group that can be shown, with at most so many fields.
func (g DetailGroup) limited(most int) DetailGroup {
	fields := append([]Field{}, g.Fields[:min(len(g.Fields), most)]...)
	for i := range fields {
		f := &fields[i]
		f.Name = clipped(f.Name)
		f.Value = clipped(f.Value)
		f.Unit = clipped(f.Unit)
		if f.Number != nil {
			f.Number = finiteOrNil(*f.Number)
		}
	}
	return DetailGroup{clipped(g.Name), fields}
}

// DetailsAfter is KindInfo.Details for the state in an account of this program's Audit.
func (p *Program) DetailsAfter(account []byte, id EntityID, at Time) (groups []DetailGroup) {
	eachEntry(account, func(tag byte, kind uint16, data []byte) {
		if tag != entryState || word(data) != 0 {
			return
		}
		k := p.Kinds[kind]
		if state, err := k.codec.Decode(data[8:]); err == nil {
			groups = k.Details(id, state, at)
		}
	})
	return groups
}

// DetailFields returns the fields of all groups under names such as "group.field". It is for
// engines.
func DetailFields(groups []DetailGroup) []Field {
	list := []Field{}
	for _, g := range groups {
		for _, f := range g.Fields {
			if g.Name != "" {
				f.Name = g.Name + "." + f.Name
			}
			list = append(list, f)
		}
	}
	return list
}
