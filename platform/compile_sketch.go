package platform

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// maxSketched is about the number of platforms above which the editor gets a sample.
const maxSketched = 100_000

// sampled returns how many of an entry's n platforms are made. For the editor these are only the
// first, which draw the same positions as in a run.
func (ros *roster) sampled(n int) int {
	if ros.sketch == nil {
		return n
	}
	kept := min(n, maxSketched, max(3*maxSketched-ros.world.count, 100))
	ros.sketch.Total += n - kept
	return kept
}

// sketchShape gives the editor the place, area or route that was just read, unless a position in
// its list has a problem.
func (pr *placeReader) sketchShape(section string, e scenario.Entry, shape sim.FigureShape, rings ...[]sim.Vec) {
	handles, figures, flat := append([][2]float64{}, pr.handles...), []object{}, make([][]float64, len(rings))
	if pr.handles = nil; pr.sketch == nil || section != "places" && e.Value.IsList() && len(handles) < len(e.Value.Items()) {
		return
	}
	for i, ring := range rings {
		for _, at := range ring {
			flat[i] = append(flat[i], at.X, at.Y)
		}
	}
	if len(flat) > 0 && flat[0] != nil {
		figures = append(figures, object{"shape": shape, "layer": section, "name": e.Key, "points": flat[0], "holes": flat[1:]})
	}
	pr.sketch.Add("shapes", object{"section": section, "name": e.Key, "included": e.Value.Included(), "figures": figures, "handles": handles})
}

func (c *compiler) sketchTemplates() {
	for _, side := range sideColours(c.world.sides.names) {
		c.sketch.Add("sides", side)
	}
	for _, d := range c.definitions.list {
		t := object{"name": d.name, "doc": strings.Join(d.node.Get("doc").Words(), " "), "side": "", "included": d.node.Included()}
		for _, ancestor := range d.line {
			if side := ancestor.node.Get("side"); side.IsText() {
				t["side"] = c.source.resolved(side).Text()
			}
		}
		if d.node.Included() {
			t["file"], t["value"] = d.node.Key().Where(), asWritten(d.node)
		}
		c.sketch.Add("templates", t)
	}
}

// asWritten returns a value as texts, lists and maps.
func asWritten(node scenario.Node) any {
	items, entries := []any{}, object{}
	switch {
	case node.IsText():
		return node.Text()
	case node.IsList():
		for _, item := range node.Items() {
			items = append(items, asWritten(item))
		}
		return items
	}
	for _, e := range node.Entries() {
		entries[e.Key] = asWritten(e.Value)
	}
	return entries
}

func (c *compiler) sketchPlatforms() {
	made, stride := map[int]bool{}, max(1, (c.world.count+maxSketched/2)/maxSketched)
	for _, b := range c.roster.batches {
		made[b.index], c.sketch.Total = true, c.sketch.Total+len(b.positions)
		template := slices.Index(c.definitions.list, c.definitions.named(b.template.name))
		for i := 0; i < len(b.positions) && !b.unplaced; i += stride {
			c.sketchPlatform(int(b.first)+i, b.index, template, b.publicOf(i), b.positions[i])
		}
	}
	// An entry whose template is wrong must stay on the map, to be mended there.
	for i, entry := range c.doc.Section("platforms").Items() {
		if node := entry.Get("at"); !made[i] && node.Exists() && !node.IsText() && !c.source.namesFeatures(node) {
			if at, ok := c.places.position(node); ok {
				c.sketchPlatform(0, i, -1, public{}, at)
				c.sketch.Total++
			}
		}
	}
}

func (c *compiler) sketchPlatform(id, entry, template int, p public, at sim.Vec) {
	if !(math.Abs(at.X+at.Y+at.Z) < math.MaxFloat64) {
		return // JSON has no NaN or infinity
	}
	for column, value := range (object{"id": fmt.Sprint(id), "entry": entry, "template": template, "side": int(p.Side) - 1,
		"name": c.world.String(Text(p.Name)), "x": at.X, "y": at.Y, "z": at.Z}) {
		c.sketch.Add(column, value)
	}
}
