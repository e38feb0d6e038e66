package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/sim"
)

// changes lists the fields that differ. One that only one state has is empty in the other.
func changes(before, after []sim.Field) (found []Change) {
	left := foldRefs(before)
	for _, f := range foldRefs(after) {
		old := sim.Field{Name: f.Name}
		if i := slices.IndexFunc(left, func(g sim.Field) bool { return g.Name == f.Name }); i >= 0 {
			old = left[i]
			copy(left[1:], left[:i])
			left = left[1:]
		}
		if old.Value != f.Value {
			found = append(found, Change{old, f})
		}
	}
	for _, f := range left {
		found = append(found, Change{f, sim.Field{Name: f.Name}})
	}
	return found
}

// foldRefs returns a copy in which the three fields of each sim.Ref are one, since its numbers mean
// nothing to a reader.
func foldRefs(fields []sim.Field) (folded []sim.Field) {
	for i := 0; i < len(fields); i++ {
		f := fields[i]
		if name, ok := strings.CutSuffix(f.Name, ".At"); ok && i+2 < len(fields) && fields[i+1].Name == name+".Key" && fields[i+2].Name == name+".Seq" {
			f = (sim.Field{Name: name, Value: "event at " + f.Value})
			if fields[i+1].Value == "0" && fields[i+2].Value == "0" {
				f.Value = "no event"
			}
			i += 2
		}
		folded = append(folded, f)
	}
	return folded
}

// narrowed replaces the change of a list that has kept its length by those of its items, if they
// are few.
func narrowed(all []Change) (found []Change) {
	const few = 8
	for _, c := range all {
		before, after := leaves(c.Before), leaves(c.After)
		sameName := func(a, b sim.Field) bool { return a.Name == b.Name }
		if within := changes(before, after); slices.EqualFunc(before, after, sameName) && len(within) > 0 && len(within) <= few {
			found = append(found, within...)
		} else {
			found = append(found, c)
		}
	}
	return found
}

// leaves returns the items of a field at all depths, with names such as Buses[2].Shed. It returns
// the field itself if it has none, or if some are left out.
func leaves(f sim.Field) (all []sim.Field) {
	if f.Items == nil || f.Items.More > 0 {
		return []sim.Field{f}
	}
	for i, item := range f.Items.Fields {
		if f.Items.Named {
			item.Name = f.Name + "." + item.Name
		} else {
			item.Name = fmt.Sprintf("%s[%d]", f.Name, i)
		}
		all = append(all, leaves(item)...)
	}
	if slices.ContainsFunc(all, func(leaf sim.Field) bool { return leaf.Items != nil }) {
		return []sim.Field{f}
	}
	return all
}
