package streets

import (
	"fmt"
	"slices"
)

// islandTag marks a way of OpenStreetMap that the owner of an extract has checked, and knows to lie
// on an island or in a one-way dead end. Its links are counted in the notes, but not in the warning.
const islandTag = "simnode:island"

// isKnownIsland reports whether all ways of a link have islandTag.
func (b *builder) isKnownIsland(l Link) bool {
	isUnknown := func(way int64) bool { return !b.knownIslands[way] }
	return len(l.Ways) > 0 && !slices.ContainsFunc(l.Ways, isUnknown)
}

// keepLargest adds a note about the links outside the longest component. If the network is an
// extract, keepLargest also sets these links aside.
func (b *builder) keepLargest(extract bool) error {
	best := b.longestPart()
	if extract && best == 0 {
		return problemf(0, "use a larger area; roads join only where they share a vertex",
			"all roads are one-way, and none leads back")
	}
	if extract {
		for i := range b.Links {
			b.Links[i].Island = b.parts[i] != best
		}
		b.setIslandsAside()
		return nil
	}
	b.noteKept()
	var outside []Link
	for i, part := range b.parts {
		if part != best {
			outside = append(outside, b.Links[i])
		}
	}
	if len(outside) > 0 {
		b.notef("not every junction reaches every other: there is no route to or from %s, "+
			"for example the link from %q to %q",
			measure(outside), b.Junctions[outside[0].From].Name, b.Junctions[outside[0].To].Name)
	}
	return nil
}

// longestPart returns the component with the most metres, or 0 if no link leads back to itself.
func (b *builder) longestPart() (best int32) {
	metres := make([]float64, len(b.Links)+1)
	for i, l := range b.Links {
		part := b.parts[i]
		// A single link is a component even if it does not lead back to itself.
		if slices.ContainsFunc(l.Next, func(next int32) bool { return b.parts[next] == part }) {
			metres[part] += l.Length
			if best == 0 || metres[part] > metres[best] {
				best = part
			}
		}
	}
	return best
}

// setIslandsAside leaves the links that have Island set to the whole network.
func (b *builder) setIslandsAside() {
	var kept, islands []int32
	for i := range int32(len(b.Links)) {
		if b.Links[i].Island {
			islands = append(islands, i)
		} else {
			kept = append(kept, i)
		}
	}
	if len(islands) == 0 {
		b.graphFrom(b.subset(kept))
		b.noteKept()
		return
	}
	whole := b.subset(slices.Concat(kept, islands))
	b.graphFrom(b.subset(kept))
	b.noteKept()
	dropped := measure(whole.Links[len(kept):])
	b.notef("dropped %s on islands and in one-way dead ends", dropped)
	unknown := slices.DeleteFunc(slices.Clone(whole.Links[len(kept):]), b.isKnownIsland)
	if len(islands) > len(kept) {
		b.warnf("roads join only where they share a vertex",
			"most roads are dropped, because they are not connected: %s", dropped)
	} else if len(unknown) > 0 {
		b.losef("found %s on islands and in one-way dead ends", measure(unknown))
	}
	b.whole = whole
}

func (b *builder) noteKept() {
	lit := map[int32]bool{}
	for _, l := range b.Links {
		if l.Signal {
			lit[l.To] = true
		}
	}
	b.notef("kept %s between %d junctions, %d of them with traffic lights",
		measure(b.Links), len(b.Junctions), len(lit))
}

func measure(links []Link) string {
	metres := 0.0
	for _, l := range links {
		metres += l.Length
	}
	return fmt.Sprintf("%d links (%.1f km)", len(links), metres/1000)
}

// graphFrom takes the junctions, links and turns of another network.
func (n *Network) graphFrom(other *Network) {
	n.Junctions = other.Junctions
	n.Links = other.Links
	n.forbidden = other.forbidden
}

// subset returns some links in a given order, with their junctions and the turns among them.
func (n *Network) subset(order []int32) *Network {
	part := &Network{Links: make([]Link, len(order))}
	linkAt := slices.Repeat([]int32{-1}, len(n.Links))
	turns := 0
	for i, link := range order {
		linkAt[link] = int32(i)
		part.Links[i] = n.Links[link]
		turns += len(n.Links[link].Next)
	}
	room := make([]int32, 0, turns)
	for i := range part.Links {
		l := &part.Links[i]
		start := len(room)
		for _, next := range l.Next {
			if linkAt[next] >= 0 {
				room = append(room, linkAt[next])
			}
		}
		l.Next = slices.Clip(room[start:])
		slices.Sort(l.Next)
	}
	part.Junctions, _ = renumberJunctions(part.Links, n.Junctions)
	for _, sequence := range n.forbidden {
		links := make([]int32, len(sequence))
		for i, link := range sequence {
			links[i] = linkAt[link]
		}
		if !slices.Contains(links, -1) {
			part.forbidden = append(part.forbidden, links)
		}
	}
	slices.SortFunc(part.forbidden, slices.Compare)
	part.forbidden = slices.CompactFunc(part.forbidden, slices.Equal)
	return part
}

// renumberJunctions puts the junctions into the order in which the links first touch them, and
// updates the links. Every format has this order, so that random trips do not depend on the format.
func renumberJunctions(links []Link, junctions []Junction) (used, unused []Junction) {
	at := make([]int32, len(junctions))
	renumber := func(j int32) int32 {
		if at[j] == 0 {
			used = append(used, junctions[j])
			at[j] = int32(len(used))
		}
		return at[j] - 1
	}
	for i := range links {
		links[i].From = renumber(links[i].From)
		links[i].To = renumber(links[i].To)
	}
	for j := range junctions {
		if at[j] == 0 {
			unused = append(unused, junctions[j])
		}
	}
	return used, unused
}

// orderJunctions renumbers the junctions. Those whose roads are all closed come last.
func (b *builder) orderJunctions() {
	used, unused := renumberJunctions(b.Links, b.Junctions)
	b.Junctions = append(used, unused...)
}
