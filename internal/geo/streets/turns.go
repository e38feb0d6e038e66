package streets

import (
	"fmt"
	"slices"
)

// ban is a turn restriction. from and to hold IDs of ways, and via is a vertex.
type ban struct {
	from, to []int64
	via      int32
	// only is set if the turn is the only one allowed, rather than forbidden.
	only bool
}

// isBack reports whether link b is the other side of link a's street, at the end of a.
func isBack(a, b *Link) bool { return a.From == b.To && a.Shape[len(a.Shape)-2] == b.Shape[1] }

func (b *builder) banned(from, to int32) bool {
	return slices.ContainsFunc(b.bans[b.Links[from].To], func(r ban) bool {
		in, out := b.ways[from][1], b.ways[to][0]
		// A restriction from a way to itself means the U-turn, even if the way runs on.
		named := slices.Contains(r.to, out) && (in != out || r.only || isBack(&b.Links[from], &b.Links[to]))
		return slices.Contains(r.from, in) && named != r.only
	})
}

// finish sets the allowed turns. If the network is an extract, finish keeps only the largest part
// in which every link can be reached from every other link.
func (b *builder) finish(extract bool) error {
	if len(b.Links) == 0 {
		return problemf(0, "was a filter on, or is another profile meant?",
			"the file has no roads for %s", b.Profile)
	}
	exits, turns := Exits(&b.Network), 0
	for i := range b.Links {
		l := &b.Links[i]
		turns += len(exits[l.To]) * (1 + len(b.bans[l.To]))
		if turns > MaxTurns {
			return problemf(0, cutHelp, "the junctions have more than %d turns", MaxTurns)
		}
	}
	b.eachLink(func(i int, l *Link) {
		l.Next = slices.Grow(l.Next, len(exits[l.To]))
		b.allow(i, exits[l.To], func(next int32) bool { return !isBack(l, &b.Links[next]) })
		// Dead ends get their U-turns first, which makes most other U-turns needless.
		if len(l.Next) == 0 {
			b.allow(i, exits[l.To], func(int32) bool { return true })
		}
	})
	parts := components(b.Links)
	if slices.Min(parts) != slices.Max(parts) {
		b.eachLink(func(i int, l *Link) {
			b.allow(i, exits[l.To], func(next int32) bool { return parts[i] != parts[next] })
		})
		parts = components(b.Links)
	}
	return b.keepLargest(parts, extract)
}

// allow gives a link the turns into those exits that are needed and not banned.
func (b *builder) allow(link int, exits []int32, needed func(next int32) bool) {
	l := &b.Links[link]
	for _, next := range exits {
		k, has := slices.BinarySearch(l.Next, next)
		if !has && needed(next) && !b.banned(int32(link), next) {
			l.Next = slices.Insert(l.Next, k, next)
		}
	}
}

// components numbers the strongly connected parts of the links, by Tarjan's method.
func components(links []Link) []int32 {
	type visit struct{ link, next, order int32 }
	parts, low := make([]int32, len(links)), make([]int32, len(links))
	path := make([]visit, 0, len(links))
	open := make([]int32, 0, len(links))
	var order int32
	enter := func(link int32) {
		order++
		low[link] = order
		path = append(path, visit{link, 0, order})
		open = append(open, link)
	}
	for start := range int32(len(links)) {
		if low[start] == 0 {
			enter(start)
		}
		for len(path) > 0 {
			v := &path[len(path)-1]
			if next := links[v.link].Next[v.next:]; len(next) > 0 && low[next[0]] == 0 {
				enter(next[0])
			} else if len(next) > 0 {
				v.next++
				if parts[next[0]] == 0 {
					low[v.link] = min(low[v.link], low[next[0]])
				}
			} else {
				path = path[:len(path)-1]
				isRoot := low[v.link] == v.order
				for isRoot && parts[v.link] == 0 {
					parts[open[len(open)-1]] = v.order
					open = open[:len(open)-1]
				}
			}
		}
	}
	return parts
}

// keepLargest adds a note about the links outside the longest component. If the network is an
// extract, keepLargest also drops these links.
func (b *builder) keepLargest(parts []int32, extract bool) error {
	metres := make([]float64, len(b.Links)+1)
	best := int32(0)
	for i, l := range b.Links {
		// A single link is a component even if it does not lead back to itself.
		if slices.ContainsFunc(l.Next, func(next int32) bool { return parts[next] == parts[i] }) {
			metres[parts[i]] += l.Length
			if best == 0 || metres[parts[i]] > metres[best] {
				best = parts[i]
			}
		}
	}
	var outside []Link
	for i, part := range parts {
		if part != best {
			outside = append(outside, b.Links[i])
		}
	}
	if extract && best == 0 {
		return problemf(0, "take a larger area; roads join only where they share a vertex",
			"all roads are one-way, and none leads back")
	} else if extract {
		b.keep(func(link int32) bool { return parts[link] == best })
	}
	lit := map[int32]bool{}
	for _, l := range b.Links {
		if l.Signal {
			lit[l.To] = true
		}
	}
	b.notef("kept %s between %d junctions, %d of them with traffic lights",
		measure(b.Links), len(b.Junctions), len(lit))
	if len(outside) > 0 && !extract {
		b.notef("not every junction reaches every other: no way leads to %s, or none back, "+
			"as from %q to %q",
			measure(outside), b.Junctions[outside[0].From].Name, b.Junctions[outside[0].To].Name)
	} else if len(outside) > 0 {
		b.notef("dropped %s on islands and in one-way dead ends", measure(outside))
	}
	if extract && len(outside) > len(b.Links) {
		b.warnf("roads join only where they share a vertex",
			"most roads are dropped, because they are not connected")
	}
	return nil
}

func measure(links []Link) string {
	metres := 0.0
	for _, l := range links {
		metres += l.Length
	}
	return fmt.Sprintf("%d links (%.1f km)", len(links), metres/1000)
}

// keep removes the links for which kept is false, and the junctions that are left without links.
func (b *builder) keep(kept func(link int32) bool) {
	links, junctions := b.Links, b.Junctions
	linkAt := make([]int32, len(links))
	junctionAt := make([]int32, len(junctions))
	b.Links = links[:0]
	b.Junctions = nil
	renumber := func(j int32) int32 {
		if junctionAt[j] == 0 {
			b.Junctions = append(b.Junctions, junctions[j])
			junctionAt[j] = int32(len(b.Junctions))
		}
		return junctionAt[j] - 1
	}
	for i, l := range links {
		if kept(int32(i)) {
			l.From, l.To = renumber(l.From), renumber(l.To)
			l.Next = slices.DeleteFunc(l.Next, func(next int32) bool { return !kept(next) })
			linkAt[i] = int32(len(b.Links))
			b.Links = append(b.Links, l)
		}
	}
	for _, l := range b.Links {
		for i, next := range l.Next {
			l.Next[i] = linkAt[next]
		}
	}
}
