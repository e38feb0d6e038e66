package scenario

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	nodelabel "github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// apartKey lists the sets of entities that are kept in regions of their own.
const apartKey = "apart"

// maxApart is the largest number of such sets. A map has one sheet more.
const maxApart = 63

// apartEntry is one set as the scenario gives it.
type apartEntry struct {
	path                    string
	kinds, groups, entities []string
	regions                 int
	label                   string
}

func (l *loader) readApart() {
	const example = "expected a list such as [{kinds: [radar], label: big}]"
	l.apart = nil
	e := l.root.Get(apartKey)
	switch {
	case e == nil || e.Value.Kind == yamltree.Null:
		return
	case e.Value.Kind != yamltree.List:
		l.add(e.Value.At, apartKey, faultf(example, "expected a list, not %v", e.Value.Kind))
		return
	case len(e.Value.Items) > maxApart:
		l.add(e.Value.At, apartKey, faultf("merge some of them", "%d sets: the limit is %d", len(e.Value.Items), maxApart))
		return
	}
	for i, n := range e.Value.Items {
		path, before := fmt.Sprintf("%s[%d]", apartKey, i), l.count
		if n.Kind != yamltree.Mapping {
			l.add(n.At, path, faultf(example, "expected a mapping, not %v", n.Kind))
			continue
		}
		set := l.readApartEntry(n, path)
		if l.count == before {
			l.apart = append(l.apart, set)
		}
	}
}

func (l *loader) readApartEntry(n *node, path string) apartEntry {
	set, before := apartEntry{path: path}, l.count
	l.knownKeys(n, path, []string{"kinds", "groups", "entities", "regions", "label"})
	l.bindKey(n, path, "kinds", textList(nil), &set.kinds)
	l.bindKey(n, path, "groups", textList(nil), &set.groups)
	l.bindKey(n, path, "entities", textList(nil), &set.entities)
	if l.count == before && len(set.kinds)+len(set.groups)+len(set.entities) == 0 {
		l.add(n.At, path, faultf("list some under kinds, groups or entities", "nothing is kept apart"))
	}
	count := &field{kind: intField, typ: reflect.TypeFor[int](), measure: quantity.NewMeasure(""), min: &limit{"1", 1}, max: &limit{"4096", 4096}}
	l.bindKey(n, path, "regions", count, &set.regions)
	if l.bindKey(n, path, "label", textList(nil).elem, &set.label) {
		if err := nodelabel.Check(set.label); err != nil {
			l.add(n.Get("label").Value.At, join(path, "label"), faultf("", "%v", err))
		}
	}
	return set
}

// apartResolver turns the names in the sets into the kinds and entities of a program.
type apartResolver struct {
	*tree
	p *sim.Program
	// kindIn and entityIn hold the path of the set that has taken each. They are never iterated.
	kindIn   map[int]string
	entityIn map[sim.EntityID]string
}

// setApart checks the sets against the program, and adds them to it.
func (l *loader) setApart(p *sim.Program) {
	x, before := apartResolver{&l.tree, p, map[int]string{}, map[sim.EntityID]string{}}, l.count
	p.Apart = nil
	for _, entry := range l.apart {
		p.Apart = append(p.Apart, x.resolve(entry))
	}
	switch {
	case len(l.apart) == 0 || l.count > before:
	case p.NeedsOneRegion():
		reason, _ := p.WhyOneRegion()
		l.warn(warning.UnusedInput,
			l.place(apartKey), apartKey, faultf("remove it", "not used: the model runs in one region, because %s", reason))
	case len(x.kindIn) == len(x.kindNames()):
		l.reject(apartKey, "remove one set: its entities then form the remainder, which also has its own regions",
			"all kinds are kept apart, so nothing is left for the other regions")
	}
}

// kindNames lists the kinds that can be kept apart. Tiles stay with the rest.
func (x apartResolver) kindNames() (names []string) {
	for _, k := range x.p.Kinds {
		if !k.Tiles {
			names = append(names, k.Name)
		}
	}
	return names
}

func (x apartResolver) resolve(entry apartEntry) sim.Apart {
	set := sim.Apart{Regions: entry.regions, Label: entry.label}
	each := func(key string, names []string, find func(name string) (sim.KindSet, []sim.EntityID, *fault)) {
		for i, name := range names {
			kinds, ids, f := find(name)
			if f == nil {
				f = x.take(&set, entry.path, kinds, ids)
			}
			if f != nil {
				path := fmt.Sprintf("%s.%s[%d]", entry.path, key, i)
				x.add(x.place(path), path, f)
			}
		}
	}
	each("kinds", entry.kinds, x.kind)
	each("groups", entry.groups, x.group)
	each("entities", entry.entities, x.entity)
	return set
}

func (x apartResolver) kind(name string) (sim.KindSet, []sim.EntityID, *fault) {
	i := slices.IndexFunc(x.p.Kinds, func(k *sim.KindInfo) bool { return k.Name == name && !k.Tiles })
	if i < 0 {
		return 0, nil, faultf(choiceHelp(name, "kinds", x.kindNames()), "unknown kind %s", quote(name))
	}
	return 1 << i, nil, nil
}

func (x apartResolver) group(name string) (sim.KindSet, []sim.EntityID, *fault) {
	names := x.p.GroupNames()
	i := slices.Index(names, name)
	switch {
	case len(names) == 0:
		return 0, nil, faultf("use kinds or entities", "unknown group %s: model %s has no groups that can be kept apart", quote(name), x.p.Model.Name)
	case i < 0:
		return 0, nil, faultf(choiceHelp(name, "groups", names), "unknown group %s", quote(name))
	}
	kinds, ids := x.p.GroupAtStart(i)
	if kinds == 0 && len(ids) == 0 {
		return 0, nil, faultf("use kinds or entities", "group %s is empty at the start, and entities that join it later are not moved", quote(name))
	}
	return kinds, ids, nil
}

func (x apartResolver) entity(name string) (sim.KindSet, []sim.EntityID, *fault) {
	id, err := x.p.EntityNamed(name)
	if err != nil {
		return 0, nil, faultf("", "%v", err)
	}
	if n := len(x.p.EntityKind) - len(x.p.Tiles); id > sim.EntityID(n) {
		return 0, nil, faultf(fmt.Sprintf("the scenario's entities are 1 to %d", n), "unknown entity %s", quote(name))
	}
	return 0, []sim.EntityID{id}, nil
}

// take adds kinds and entities to the set at path, unless another set has one of them.
func (x apartResolver) take(set *sim.Apart, path string, kinds sim.KindSet, ids []sim.EntityID) *fault {
	const help = "keep it in one set"
	for i, k := range x.p.Kinds {
		if kinds>>i&1 == 0 || k.Tiles {
			continue
		}
		if other, taken := x.kindIn[i]; taken && other != path {
			return faultf(help, "kind %s is also in %s", k.Name, other)
		}
		x.kindIn[i], set.Kinds = path, set.Kinds|1<<i
	}
	for _, id := range ids {
		if other, taken := x.entityIn[id]; taken && other != path {
			return faultf(help, "entity %d is also in %s", id, other)
		}
		x.entityIn[id], set.Entities = path, append(set.Entities, id)
	}
	return nil
}

func apartSchema() object {
	names := func(doc string) object {
		return object{"type": "array", "items": object{"type": scalarTypes()}, "description": doc}
	}
	properties := object{
		"kinds":    names("Kinds of entities, or templates of platforms. Includes entities that are spawned later."),
		"groups":   names("Groups of the model, with the members that they have at the start."),
		"entities": names("Individual entities, by name or ID."),
	}
	var some []any
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		some = append(some, object{"required": []string{key}})
	}
	properties["regions"] = object{"type": "integer", "minimum": 1, "maximum": 4096,
		"description": "The maximum number of regions for the set."}
	properties["label"] = object{"type": scalarTypes(), "pattern": nodelabel.Pattern, "maxLength": nodelabel.MaxLength,
		"description": "The label of the nodes that should run the set's regions."}
	return object{"type": []string{"array", "null"}, "maxItems": maxApart,
		"items":       object{"type": "object", "additionalProperties": false, "properties": properties, "anyOf": some},
		"description": "Sets of entities that are kept in regions of their own. This does not affect results."}
}
