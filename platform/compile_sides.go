package platform

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func (c *compiler) readSides() {
	for i, name := range relationNames() {
		c.names.declareHandle(relationName, name, scenario.Node{}, i)
	}
	var entries []scenario.Entry
	for _, section := range c.source.sections("sides") {
		if section.IsMapping() {
			entries = append(entries, section.Entries()...)
			continue
		}
		for _, item := range section.Items() {
			entries = append(entries, scenario.Entry{Key: item.Text(), Value: item.Key()})
		}
	}
	if len(entries) > maxSides {
		entries[maxSides].Value.Key().Errorf("use groups to distinguish platforms",
			"a scenario has at most %d sides", maxSides)
		entries = entries[:maxSides]
	}
	for i, e := range entries {
		ValidName(e.Key, e.Value.Key())
		c.world.sides.names = append(c.world.sides.names, e.Key)
		c.world.sides.initial[i+1][i+1] = Friendly
		c.names.declareHandle(sideName, e.Key, e.Value.Key(), i+1)
	}
	c.readRelations(entries)
}

// readRelations reads how the sides regard each other. A relation is mutual unless each side states
// its own relation to the other.
func (c *compiler) readRelations(entries []scenario.Entry) {
	var stated [maxSides + 1][maxSides + 1]bool
	for i, e := range entries {
		e.Value.Known(relationNames()...)
		for relation, name := range relationNames() {
			for _, item := range e.Value.Get(name).Items() {
				own := i + 1
				other := c.values.handle(item, sideName)
				if other == 0 {
					continue
				}
				if stated[own][other] {
					item.Errorf("keep one", "%s has two relations to %s", e.Key, item.Text())
				}
				stated[own][other] = true
				c.world.sides.initial[own][other] = Relation(relation)
				if !stated[other][own] {
					c.world.sides.initial[other][own] = Relation(relation)
				}
			}
		}
	}
}

// checkRelation reports a relation in a selection that no side can have. It refuses the selection
// if that is so for all its relations, since it then selects nothing.
func (c *compiler) checkRelation(at scenario.Node, s *selection, r Relation) {
	var existing uint64
	for _, row := range c.world.sides.initial {
		for _, relation := range row {
			existing |= 1 << relation
		}
	}
	if c.world.sides.changes != nil || existing>>r&1 != 0 {
		return
	}
	code := warning.UnusedInput
	if existing&uint64(s.relations) == 0 && !at.Included() {
		code = warning.Refused
	}
	name := relationNames()[r]
	at.Warn(code, "declare the relation, as in \"sides: {blue: {"+name+": [red]}, red: {}}\"",
		"no side is %s, so this selects no platforms", name)
}

// setRelation compiles set_relation.
func (s *scope) setRelation(c *script.Call) *script.Expr {
	c.Takes("side", "relation")
	w, sides := s.compiler.world, &s.compiler.world.sides
	side := c.Arg("side", script.HandleOf(sideName)).Handle
	relation := c.Arg("relation", script.HandleOf(relationName)).Handle
	if sides.changes == nil {
		sides.changes = new([maxSides + 1][maxSides + 1]*sim.Total)
	}
	return script.NewAction(func(f *script.Frame) {
		p := platformOf(f)
		change := relationChange{p.Side(), Side(side(f)), Relation(relation(f))}
		total := sides.changes[change.Side][change.Toward]
		if total == nil {
			c.Fail(f, "a platform without a side has no relations: assign a side to both platforms")
		}
		if p.Relation(change.Toward) != change.Relation {
			total.Add(p.context, float64(4*(total.Read(p.context).Count+1)+int64(change.Relation)))
			// The news must arrive just when the total shows the change.
			sides.changed.Broadcast(p.context, sides.listeners, w.leastDelay, change)
			sides.changed.Schedule(p.context, w.leastDelay, change)
		}
	})
}

// defineRelations declares the totals and the event for changing relations, if any rule changes a
// relation.
func (c *compiler) defineRelations() {
	w := c.world
	s := &w.sides
	if s.changes == nil {
		return
	}
	for i, own := range s.names {
		for k, other := range s.names {
			s.changes[i+1][k+1] = sim.DefineTotal(c.builder, fmt.Sprintf("%s toward %s", own, other),
				"", "")
		}
	}
	var kinds sim.KindSet
	for _, t := range w.templates {
		if t.watchers != nil || t.conditions != nil || s.signal.Heard(t.handle) {
			kinds |= t.kind.Set()
		}
	}
	s.listeners = sim.DefineGroup(c.builder, "relations", kinds)
	s.listeners.Close()
	s.changed = defineEvent(c, "relation-changed", sim.System, func(p *Platform, change relationChange) {
		s.signal.Raise(p, change)
		if change.Side == p.Side() {
			for _, f := range p.template.changed {
				f(p)
			}
		}
	})
}

// readGroups reads the list of groups. A group needs to be listed only if it has no members at the
// start.
func (c *compiler) readGroups() {
	for _, section := range c.source.sections("groups") {
		for _, item := range section.Items() {
			c.group(item)
		}
	}
}

// group returns the group that a node names. The first mention of a group declares it.
func (c *compiler) group(node scenario.Node) Group {
	w := c.world
	name := c.source.resolved(node).Text()
	c.refs.group(node, name)
	switch i := slices.Index(w.groups, name); {
	case i >= 0:
		return Group(i + 1)
	case !node.IsText() || !ValidName(name, node):
		return 0
	case len(w.groups) == maxGroups:
		node.Errorf("keep the rest in a variable, or in the status",
			"a scenario has at most %d groups", maxGroups)
		return 0
	}
	w.groups = append(w.groups, name)
	c.names.declareHandle(groupName, name, node, len(w.groups))
	return Group(len(w.groups))
}
