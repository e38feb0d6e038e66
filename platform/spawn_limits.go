package platform

import (
	"math"

	"github.com/simnode/simnode/fp"
)

// This file ends platforms that multiply for ever at one instant, before they fill the memory. Only
// templates that can spawn their own kind, directly or through others, can do that.
//
// No platform knows how many others there are. So each has a Generation, which grows by 1 from a
// parent that has started at the same instant to its child, and by stepsPerDoubling each time that
// the parent's children of such templates double. It measures the depth of a family and its width.

const (
	// maxSpawns limits the platforms that one event spawns.
	maxSpawns = 100_000
	// stepsPerDoubling lets a family grow to over 10,000 platforms, which takes a fraction of a second.
	stepsPerDoubling = 18
)

// spawnCount counts the platforms that an event has spawned.
type spawnCount struct {
	all int
	// fertile counts those that can have descendants of their parent's template.
	fertile int
	// isByFounder is set if the parent's Generation was 0, so that only maxSpawns limits the event.
	isByFounder bool
}

// nextGeneration counts a child, and returns its Generation.
func (p *Platform) nextGeneration(child *template) uint8 {
	t := p.template
	p.spawns.all++
	if p.spawns.all > maxSpawns {
		p.Fail("%s: %s spawns more than %d platforms in one event: spread them over time, with after or every",
			t.at.Where(), t.name, maxSpawns)
	}
	if p.core.Shown != p.Now() {
		return 1
	}
	generation := int(p.core.Generation) + 1
	if t.spawnedFrom>>child.number&1 == 0 {
		return uint8(min(generation, math.MaxUint8))
	}
	// The parent keeps the sum, since it may spawn more in another event of this instant.
	p.spawns.fertile++
	p.spawns.isByFounder = p.spawns.isByFounder || p.core.Generation == 0
	next := int(p.core.Generation) + widthSteps(p.spawns.fertile+1) - widthSteps(p.spawns.fertile)
	if generation > math.MaxUint8 && !p.spawns.isByFounder {
		p.Fail("%s: %s spawns too many platforms at one instant, each of which spawns more: "+
			"end that with a condition, or spread them over time, with after or every", t.at.Where(), t.name)
	}
	p.core.Generation = uint8(min(next, math.MaxUint8))
	return uint8(min(generation, math.MaxUint8))
}

// widthSteps returns what a number of children adds to the Generation of the last of them.
func widthSteps(children int) int {
	return int(fp.Log(float64(children)) * (stepsPerDoubling / math.Ln2))
}

// findAncestors sets spawnedFrom, once all spawns are known.
func (w *World) findAncestors() {
	for range w.templates { // each round reaches one more generation
		for _, t := range w.templates {
			for _, parent := range t.parents {
				t.spawnedFrom |= parent.spawnedFrom | 1<<parent.number
			}
		}
	}
}
