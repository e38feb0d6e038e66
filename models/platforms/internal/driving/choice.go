package driving

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/geo"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/geo/streets"
	"github.com/simnode/simnode/models/platforms/internal/roads"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// linkChoice holds the keys by which a scenario chooses links. A chosen link meets all the
// conditions that are given.
type linkChoice struct {
	Name    []string      `optional:"yes"`
	Way     []string      `optional:"yes"`
	Link    []string      `optional:"yes"`
	Area    platform.Area `optional:"yes"`
	At      sim.Vec       `optional:"yes"`
	Heading float64       `optional:"yes" unit:"deg" compass:"yes"`
}

// choicePlace tells where a linkChoice was written, in a mapping or in a row of a table.
type choicePlace struct {
	has func(key string) bool
	// at returns the place of a key, for reports.
	at func(key string) scenario.Node
	// isQuiet is set if the caller deals with a choice that no link matches.
	isQuiet bool
}

func inMapping(mapping scenario.Node) choicePlace {
	has := func(key string) bool { return mapping.Get(key).Exists() }
	return choicePlace{has: has, at: mapping.Get}
}

const (
	// besideRoad is how far a position may lie from the road that it stands for, in metres.
	besideRoad = 100
	// widestStreet is how far apart the two carriageways of a street may be, in metres.
	widestStreet = 40
)

// linkChooser finds the links of a service that a linkChoice stands for.
type linkChooser struct {
	world              *platform.World
	roads              *roadMap
	net                *geo.Streets
	hasWarnedOfHeading bool
	// These maps are nil until the first choice.
	byName, byAlias, byWay, byKey map[string][]int32
}

func newLinkChooser(w *platform.World, m *roadMap) *linkChooser {
	return &linkChooser{world: w, roads: m, net: m.streets.Streets}
}

// streetName returns the form in which the names of streets are compared.
func streetName(name string) string { return spelling.CaselessKey(strings.TrimSpace(name)) }

// aliasKey is like streetName, but makes the road numbers B9, B 9 and B-9 equal.
func aliasKey(name string) string {
	return roadNumber.ReplaceAllString(streetName(name), "$1$2")
}

var roadNumber = regexp.MustCompile(`^(\pL{1,3})[ -](\d)`)

// named returns the links that have a name among their names and numbers.
func (c *linkChooser) named(name string) []int32 {
	return slices.Compact(slices.Clone(c.byAlias[aliasKey(name)]))
}

func (c *linkChooser) index() {
	if c.byKey != nil {
		return
	}
	c.byName = map[string][]int32{}
	c.byAlias = map[string][]int32{}
	c.byWay = map[string][]int32{}
	c.byKey = map[string][]int32{}
	exits := streets.Exits(c.net)
	for i := range int32(len(c.net.Links)) {
		l := &c.net.Links[i]
		c.byKey[spelling.Key(roads.Key(c.net, exits, i))] = []int32{i}
		if name := streetName(l.Name); name != "" {
			c.byName[name] = append(c.byName[name], i)
		}
		for _, alias := range append(streets.Aliases(l), l.Name) {
			if key := aliasKey(alias); key != "" {
				c.byAlias[key] = append(c.byAlias[key], i)
			}
		}
		for _, id := range l.Ways {
			way := strconv.FormatInt(id, 10)
			c.byWay[way] = append(c.byWay[way], i)
		}
	}
}

// choose returns the chosen links in ascending order, or nil if it has reported an error.
func (c *linkChooser) choose(choice *linkChoice, place choicePlace) []int32 {
	if !slices.ContainsFunc([]string{"name", "way", "link", "area", "at"}, place.has) {
		place.at("name").Errorf("select them by name, way, link, area or at", "no links are selected")
		return nil
	}
	if place.has("area") && len(c.world.Outline(choice.Area)) == 0 {
		return nil // the area has an error
	}
	if place.has("heading") && c.net.IsArranged && !c.hasWarnedOfHeading {
		c.hasWarnedOfHeading = true
		place.at("heading").Warn(warning.Refused,
			"add a file of nodes, or select the link by its key",
			"the roads have no coordinates, so a direction selects arbitrary links")
	}
	c.index()
	var lists [][]int32
	for _, key := range []string{"name", "way", "link"} {
		if !place.has(key) {
			continue
		}
		list, ok := c.lookUp(choice, key, place.at(key))
		if !ok {
			return nil
		}
		lists = append(lists, list)
	}
	meets := func(link int32) bool {
		for _, list := range lists {
			if _, listed := slices.BinarySearch(list, link); !listed {
				return false
			}
		}
		return !place.has("area") || c.passesThrough(link, choice.Area)
	}
	if place.has("at") {
		return c.near(choice, place, meets)
	}
	candidates := c.all
	if len(lists) > 0 {
		candidates = slices.Values(lists[0])
	}
	var chosen []int32
	for link := range candidates {
		if meets(link) && (!place.has("heading") || isAlong(c.course(link), choice.Heading)) {
			chosen = append(chosen, link)
		}
	}
	if chosen == nil && !place.isQuiet {
		keys := []string{"heading", "area", "link", "way", "name"}
		place.at(keys[slices.IndexFunc(keys, place.has)]).Errorf(
			"a link must meet all the conditions; the run's links file shows where the links are",
			"no link matches")
	}
	return chosen
}

func (c *linkChooser) all(yield func(link int32) bool) {
	for link := range int32(len(c.net.Links)) {
		if !yield(link) {
			return
		}
	}
}

// lookUp returns the links that have any of a choice's names, ways or keys, in ascending order.
func (c *linkChooser) lookUp(choice *linkChoice, key string, at scenario.Node) ([]int32, bool) {
	values := map[string][]string{"name": choice.Name, "way": choice.Way, "link": choice.Link}[key]
	var links []int32
	for _, value := range values {
		var found []int32
		switch key {
		case "name":
			found = c.named(value)
		case "way":
			found = c.byWay[strings.TrimPrefix(value, "way/")]
		default:
			found = c.byKey[spelling.Key(value)]
		}
		if found == nil {
			at.Errorf(c.help(key, value), "no road matches the %s %q", key, value)
			return nil, false
		}
		links = append(links, found...)
	}
	slices.Sort(links)
	return slices.Compact(links), true
}

// help says what to write instead of an unknown name, way or key.
func (c *linkChooser) help(key, value string) string {
	const listed = "the run's links file lists "
	switch {
	case key == "link":
		return "specify its junctions, as in " + roads.Key(c.net, streets.Exits(c.net), 0) + "; " +
			listed + "the keys"
	case key == "way" && len(c.byWay) == 0:
		return "only roads from OpenStreetMap have ways; use name or link"
	case key == "way":
		return "is the way open to this traffic? " + listed + "the ways"
	}
	near := spelling.Nearest(streetName(value), slices.Sorted(maps.Keys(c.byName)))
	if near == "" {
		return listed + "the names"
	}
	return "did you mean " + strconv.Quote(c.net.Links[c.byName[near][0]].Name) + "?"
}

// passesThrough reports whether any part of a link lies in an area.
func (c *linkChooser) passesThrough(link int32, area platform.Area) bool {
	shape := c.net.Links[link].Shape
	for i := 1; i < len(shape); i++ {
		piece := c.world.Space().Toward(shape[i-1], shape[i], 1, 0)
		if c.world.Contains(area, shape[i-1]) || c.world.NextCrossing(area, piece, 0) < piece.Stop {
			return true
		}
	}
	return false
}

// course returns the direction from the start of a link to its end, in degrees.
func (c *linkChooser) course(link int32) float64 {
	shape := c.net.Links[link].Shape
	return c.world.Bearing(shape[0], shape[len(shape)-1])
}

// isAlong reports whether two courses differ by less than a right angle.
func isAlong(a, b float64) bool { return math.Abs(math.Remainder(a-b, 360)) < 90 }

// nearLink is a link near a position, with its course there in degrees.
type nearLink struct {
	link             int32
	course, distance float64
}

// nearest returns the nearest link that accept returns true for. The distance is infinite if there
// is no such link.
func (c *linkChooser) nearest(at sim.Vec, accept func(link int32, course float64) bool) nearLink {
	m := c.roads
	m.buildIndex()
	courseOf := func(edge int) float64 {
		e := m.net.Edges()[edge]
		return c.world.Bearing(m.net.Position(e.From), m.net.Position(e.To))
	}
	spots := m.nearest(at, func(edge int) bool { return accept(m.streets.linkOf[edge], courseOf(edge)) })
	if spots == nil {
		return nearLink{distance: math.Inf(1)}
	}
	edge := spots[0].edge
	return nearLink{m.streets.linkOf[edge], courseOf(edge), m.distanceTo(spots[0], m.flatten(at))}
}

func (c *linkChooser) isBesideRoad(at sim.Vec) bool {
	return c.nearest(at, func(int32, float64) bool { return true }).distance <= besideRoad
}

// near returns the link that is nearest to a choice's position. Without a heading, it also returns
// the opposite direction of that street, which may be a carriageway of its own.
func (c *linkChooser) near(choice *linkChoice, place choicePlace, meets func(int32) bool) []int32 {
	hasHeading := place.has("heading")
	first := c.nearest(choice.At, func(link int32, course float64) bool {
		return meets(link) && (!hasHeading || isAlong(course, choice.Heading))
	})
	if first.distance > besideRoad {
		if !place.isQuiet {
			place.at("at").Errorf(
				"do the position and the roads use the same coordinates? is the heading correct?",
				"no matching link passes within %d m of this position", besideRoad)
		}
		return nil
	}
	if hasHeading {
		return []int32{first.link}
	}
	opposite := c.nearest(choice.At, func(link int32, course float64) bool {
		isOpposite := math.Abs(math.Remainder(course-first.course, 360)) > 150
		return isOpposite && c.net.Links[link].Name == c.net.Links[first.link].Name && meets(link)
	})
	if opposite.distance > first.distance+widestStreet || opposite.link == first.link {
		return []int32{first.link}
	}
	return []int32{min(first.link, opposite.link), max(first.link, opposite.link)}
}

// section returns the cross-section of the chosen links, or false if it has reported an error. Each
// direction of a street is one road, and so is each link that is chosen by its key or position.
func (c *linkChooser) section(choice *linkChoice, place choicePlace) (s roads.Section, ok bool) {
	links := c.choose(choice, place)
	if links == nil {
		return s, false
	}
	if place.has("link") || place.has("at") {
		s.Roads = slices.Collect(slices.Chunk(links, 1))
		return s, true
	}
	longest := slices.MaxFunc(links, func(a, b int32) int {
		return cmp.Compare(c.net.Links[a].Length, c.net.Links[b].Length)
	})
	var forward, backward []int32
	for _, link := range links {
		if isAlong(c.course(link), c.course(longest)) {
			forward = append(forward, link)
		} else {
			backward = append(backward, link)
		}
	}
	s.Roads = [][]int32{forward}
	if backward != nil {
		s.Roads = append(s.Roads, backward)
	}
	return s, true
}

// describe returns the number and length of some links, for a note.
func (c *linkChooser) describe(links []int32) string {
	metres := 0.0
	for _, link := range links {
		metres += c.net.Links[link].Length
	}
	return fmt.Sprintf("%d links (%.2f km)", len(links), metres/1000)
}
