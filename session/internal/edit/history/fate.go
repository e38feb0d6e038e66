package history

import "slices"

// maxComparisons bounds the search for alike items in one list.
const maxComparisons = 20_000

// fate counts what a later text has made of some edits.
type fate struct {
	// kept counts the places at which the later text has the edit.
	kept int
	// undone counts the places that are as they were before the edit.
	undone int
	// changed counts the places that have something else.
	changed int
}

// fateOf compares meanings. It compares lines if a text is not YAML, or the edits are in comments.
func fateOf(base, edited, later *document) (f fate) {
	areYAML := base.tree != nil && edited.tree != nil && later.tree != nil
	if areYAML && !same(base.tree, edited.tree) {
		f.addValue(base.tree, edited.tree, later.tree)
		return f
	}
	f.addItems(base.lines, edited.lines, later.lines)
	if f.kept < f.undone+f.changed {
		f.kept = 0 // out of their context, a few lines can be equal by chance
	}
	return f
}

// addValue counts the edits in what three texts have at one place.
func (f *fate) addValue(base, edited, later *value) {
	before := *f
	switch {
	case same(base, edited):
		return
	case same(later, edited):
		f.kept++
	case same(later, base):
		f.undone++
	case later != nil && later.canHold(edited.orEmpty()):
		f.addMembers(base.orEmpty(), edited.orEmpty(), later)
		f.addList(base.orEmpty().items, edited.orEmpty().items, later.items)
	}
	if *f == before {
		f.changed++
	}
}

func (f *fate) addMembers(base, edited, later *value) {
	underNewKeys := map[uint64]bool{}
	for key, v := range later.members {
		if base.members[key] == nil && edited.members[key] == nil && !v.isScalar() {
			underNewKeys[v.sum] = true
		}
	}
	for key := range keysOf(base, edited) {
		v := edited.members[key]
		isAdded := v != nil && base.members[key] == nil
		if isAdded && later.members[key] == nil && underNewKeys[v.sum] {
			f.changed++ // renamed
		} else {
			f.addValue(base.members[key], v, later.members[key])
		}
	}
}

// addList compares the coordinates of a position by their places, and other items by their values.
func (f *fate) addList(base, edited, later []*value) {
	hasOneLength := len(edited) == len(later) && (base == nil || len(base) == len(later))
	if !hasOneLength || slices.ContainsFunc(edited, func(v *value) bool { return !v.isScalar() }) {
		f.addItems(base, edited, later)
		return
	}
	if base == nil {
		return // equal coordinates in two new positions prove nothing
	}
	for i := range edited {
		f.addValue(base[i], edited[i], later[i])
	}
}

// itemEdit is an item before and after an edit. One side is nil if the edit adds or removes it.
type itemEdit struct{ from, to *value }

func (f *fate) addItems(base, edited, later []*value) {
	made := without(edited, base)
	// fresh has the later items that are not just untouched by the edits.
	fresh := without(later, without(edited, made))
	left := counted(fresh)
	var matched []*value
	var open []itemEdit
	for _, e := range paired(without(base, edited), made) {
		switch {
		case left.take(e.to):
			f.kept++
			matched = append(matched, e.to)
		case left.take(e.from):
			f.undone++
			matched = append(matched, e.from)
		default:
			open = append(open, e)
		}
	}
	fresh = without(fresh, matched)
	if len(open)*len(fresh) > maxComparisons {
		fresh = nil
	}
	for _, e := range open {
		var successor *value
		if successor, fresh = cutAlike(fresh, e.to); successor == nil {
			successor, fresh = cutAlike(fresh, e.from)
		}
		if successor != nil && (e.from == nil || e.to == nil) {
			f.changed++ // what the two have in common may be a coincidence
		} else {
			f.addValue(e.from, e.to, successor)
		}
	}
}

// paired tells which of the items that are gone have become which of those that were made.
func paired(gone, made []*value) (edits []itemEdit) {
	var removed []*value
	isAffordable := len(gone)*len(made) <= maxComparisons
	for _, from := range gone {
		var to *value
		if isAffordable {
			to, made = cutAlike(made, from)
		}
		if to == nil {
			removed = append(removed, from)
		} else {
			edits = append(edits, itemEdit{from, to})
		}
	}
	if len(removed) == len(made) {
		for i := range removed {
			edits = append(edits, itemEdit{removed[i], made[i]})
		}
		return edits
	}
	for _, from := range removed {
		edits = append(edits, itemEdit{from: from})
	}
	for _, to := range made {
		edits = append(edits, itemEdit{to: to})
	}
	return edits
}

// cutAlike takes the first item that is like v out of a list.
func cutAlike(items []*value, v *value) (found *value, rest []*value) {
	i := slices.IndexFunc(items, func(item *value) bool { return v != nil && alike(v, item) })
	if i < 0 {
		return nil, items
	}
	return items[i], slices.Concat(items[:i], items[i+1:])
}

// counts says how often each value occurs in a list.
type counts map[uint64]int

func counted(items []*value) counts {
	c := counts{}
	for _, item := range items {
		c[item.sum]++
	}
	return c
}

// take reports whether v was left, and then leaves one fewer.
func (c counts) take(v *value) bool {
	if v == nil || c[v.sum] == 0 {
		return false
	}
	c[v.sum]--
	return true
}

// without returns the items that remain when each of the others has taken away one equal item.
func without(items, others []*value) []*value {
	return slices.DeleteFunc(slices.Clone(items), counted(others).take)
}
