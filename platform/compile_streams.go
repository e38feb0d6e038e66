package platform

import (
	"reflect"

	"github.com/simnode/simnode/internal/base/warning"
)

// readStreams reads the key streams. All parts and rules must be compiled, since they tell which
// templates are spawned.
func (c *compiler) readStreams() {
	node := c.doc.Section("streams")
	if !node.Exists() {
		c.adviseStableStreams()
		return
	}
	if c.source.choice(node, streamChoices()) != "stable" {
		return
	}
	for _, t := range c.world.templates {
		t.lineage = State[lineage]{t, t.addField("lineage", reflect.TypeFor[lineage]())}
		t.forked = append([]func(*Platform){(*Platform).startStream}, t.forked...)
	}
}

func streamChoices() []string { return []string{"by_id", "stable"} }

// adviseStableStreams warns if a sweep pairs runs whose spawned platforms may draw differently.
func (c *compiler) adviseStableStreams() {
	spawned := firstWith(c.world.templates, func(t *template) bool { return t.spawned })
	if spawned != nil && c.doc.Paired() {
		spawned.at.Warn(warning.UnstableStreams, `add "streams: stable" to the scenario`,
			"spawned platforms may draw different random numbers in runs that share a seed, "+
				"so the intervals of this sweep may be wider than necessary")
	}
}
