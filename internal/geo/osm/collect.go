package osm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// Choice selects objects by their tags. A nil function selects none. Data also gets the ways of the
// selected areas, the nodes of all its ways, and any object of which an older version is selected.
type Choice struct {
	Node, Way, Relation func(Object) bool
	// Most bounds the number of selected objects, unless it is 0.
	Most int
}

// collect fills Data. A file lists nodes before the ways that need them, and ways before their
// relations, so each kind takes a pass of its own.
func (r *reader) collect() {
	nodes, ways, relations := r.survey()
	r.items = 0
	r.collectRelations(newIDSet(relations))
	for _, relation := range r.Relations {
		if relation.IsArea() {
			for _, m := range relation.Members {
				if m.Type == 'w' {
					ways = append(ways, m.ID)
				}
			}
		}
	}
	r.collectWays(newIDSet(ways))
	if r.err != nil {
		return
	}
	vertices := 0
	for _, w := range r.Ways {
		vertices += len(w.Nodes)
	}
	nodes = slices.Grow(nodes, vertices)
	for _, w := range r.Ways {
		nodes = append(nodes, w.Nodes...)
	}
	r.collectNodes(newIDSet(nodes))
	if r.err == nil {
		r.link()
	}
	if r.outdated > 0 {
		r.Warnings = append(r.Warnings, &Error{
			Text: fmt.Sprintf("the file has several versions of some objects; "+
				"the newest are used, and older ones are ignored (%d in total)", r.outdated),
			Help: "to keep the versions of one day, use osmium time-filter",
		})
	}
}

// survey returns the IDs of the selected objects. It stores nothing else, and so refuses most files
// that are too large with little memory.
func (r *reader) survey() (nodes, ways, relations []int64) {
	r.items = 0
	note := func(ids *[]int64, selects func(Object) bool, o Object, parts int) {
		if selects != nil && selects(o) && r.count(o.weight()+parts) {
			*ids = append(*ids, o.ID)
		}
		if r.Most > 0 && len(nodes)+len(ways)+len(relations) > r.Most {
			r.failf("keep what is needed, with osmium tags-filter or osmium extract",
				"the file has more than %d objects with tags", r.Most)
		}
	}
	v := visitor{
		way:      func(w Way) { note(&ways, r.Way, w.Object, len(w.Nodes)) },
		relation: func(x Relation) { note(&relations, r.Relation, x.Object, len(x.Members)) },
	}
	if r.Node != nil {
		v.node = func(n Node) { note(&nodes, r.Node, n.Object, 0) }
	}
	r.scan(v)
	return nodes, ways, relations
}

// weight returns what an object and its tags count towards MaxItems.
func (o Object) weight() int { return 1 + len(o.Tags)/2 }

func (r *reader) collectRelations(wanted idSet) {
	r.scan(visitor{relation: func(x Relation) {
		if wanted.has(x.ID) && r.count(x.weight()+len(x.Members)) {
			r.Relations = append(r.Relations, x)
		}
	}})
	r.Relations = current(r, r.Relations)
}

func (r *reader) collectWays(wanted idSet) {
	if r.err != nil {
		return
	}
	r.Ways = make([]Way, 0, min(len(wanted.ids), MaxItems/8))
	r.scan(visitor{way: func(w Way) {
		if wanted.has(w.ID) && r.count(w.weight()+len(w.Nodes)) {
			r.Ways = append(r.Ways, w)
		}
	}})
	r.Ways = current(r, r.Ways)
}

// collectNodes also sets Bounds, unless the file gives a valid box.
func (r *reader) collectNodes(wanted idSet) {
	// Nodes take most of the memory, so they are counted before there is room for them.
	if !r.count(len(wanted.ids)) {
		return
	}
	r.items -= len(wanted.ids)
	r.Nodes = make([]Node, 0, len(wanted.ids))
	around := BoxOf(nil)
	r.scan(visitor{node: func(n Node) {
		// The members that Overpass draws with a relation may reach far beyond the area asked for.
		if !n.deleted && n.ID > lastMadeUp {
			around = grown(around, sim.Vec{X: n.Lon, Y: n.Lat})
		}
		if wanted.has(n.ID) && r.count(n.weight()) {
			r.Nodes = append(r.Nodes, n)
		}
	}})
	r.Nodes = current(r, r.Nodes)
	if around == BoxOf(nil) {
		for i := range int64(len(r.Nodes)) {
			around = grown(around, r.At(i))
		}
	}
	low, high := r.Bounds.Min, r.Bounds.Max
	if !(onEarth(low.X, low.Y) && onEarth(high.X, high.Y) && low.X < high.X && low.Y < high.Y) {
		r.Bounds = around
	}
}

// link replaces the IDs of the ways' nodes with their indexes.
func (r *reader) link() {
	present := idSet{ids: make([]int64, len(r.Nodes))}
	for i := range r.Nodes {
		present.ids[i] = r.Nodes[i].ID
	}
	lacking := map[int64]int64{}
	for _, w := range r.Ways {
		for i, id := range w.Nodes {
			if present.has(id) {
				w.Nodes[i] = int64(present.last)
				// Readers of a way search its nodes' tags.
				r.count(len(r.Nodes[present.last].Tags) / 32)
			} else {
				w.Nodes[i] = cmp.Or(lacking[id], -1-int64(len(lacking)))
				lacking[id] = w.Nodes[i]
			}
		}
	}
	// Many areas can share one long way, so that a small file would take long to assemble.
	for _, relation := range r.Relations {
		if !relation.IsArea() {
			continue
		}
		for _, m := range relation.Members {
			if w := Find(r.Ways, m.ID); m.Type == 'w' && w >= 0 {
				r.count(len(r.Ways[w].Nodes))
			}
		}
	}
}

// current sorts objects and keeps the newest version of each, unless that version is deleted. Among
// equal versions the last one counts. But a repetition without tags does not, because Overpass
// lists a tagged node again as a vertex.
func current[T interface{ object() Object }](r *reader, list []T) []T {
	slices.SortStableFunc(list, func(a, b T) int {
		return cmp.Compare(a.object().ID, b.object().ID)
	})
	kept := list[:0]
	for _, item := range list {
		o := item.object()
		last := len(kept) - 1
		if last < 0 || kept[last].object().ID != o.ID {
			kept = append(kept, item)
			continue
		}
		replaces := o.deleted || len(o.Tags) > 0
		if held := kept[last].object().version; held != o.version {
			replaces = o.version > held
			if min(held, o.version) > 0 {
				r.outdated++
			}
		}
		if replaces {
			kept[last] = item
		}
	}
	return slices.DeleteFunc(kept, func(o T) bool { return o.object().deleted })
}

// idSet holds ascending IDs. It is quickest when asked in ascending order, which most files have.
type idSet struct {
	ids []int64
	// last is the index at which the latest search ended.
	last int
}

// newIDSet sorts ids in place.
func newIDSet(ids []int64) idSet {
	slices.Sort(ids)
	return idSet{ids: slices.Compact(ids)}
}

func (s *idSet) has(id int64) bool {
	tooLow := func() bool { return s.last < len(s.ids) && s.ids[s.last] < id }
	if tooLow() {
		s.last++
	}
	if tooLow() || (s.last > 0 && s.ids[s.last-1] >= id) {
		s.last, _ = slices.BinarySearch(s.ids, id)
	}
	return s.last < len(s.ids) && s.ids[s.last] == id
}
