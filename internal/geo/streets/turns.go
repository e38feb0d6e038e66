package streets

import (
	"fmt"
	"slices"
)

// ban is a turn restriction. from and to hold IDs of ways, and via is a vertex.
type ban struct {
	from, to []int64
	via      int32
	// only forbids all other turns instead.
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

// finish sets the turns. Of an extract, it keeps the largest part in which every link leads to
// every other.
func (b *builder) finish(extract bool) error {
	if len(b.Links) == 0 {
		return problemf(0, "was a filter on, or is another profile meant?", "the file has no roads for %s", b.Profile)
	}
	exits, turns := make([][]int32, len(b.Junctions)), 0
	for i, l := range b.Links {
		exits[l.From] = append(exits[l.From], int32(i))
	}
	for _, l := range b.Links {
		if turns += len(exits[l.To]) * (1 + len(b.bans[l.To])); turns > MaxTurns {
			return problemf(0, cutHelp, "the junctions have more than %d turns", MaxTurns)
		}
	}
	var uTurns [][2]int32
	for i := range int32(len(b.Links)) {
		l := &b.Links[i]
		for _, next := range exits[l.To] {
			if b.banned(i, next) {
				continue
			} else if isBack(l, &b.Links[next]) {
				uTurns = append(uTurns, [2]int32{i, next})
			} else {
				l.Next = append(l.Next, next)
			}
		}
	}
	// Dead ends get their U-turns first, since those make most others needless.
	b.allow(uTurns, func(from, _ int32) bool { return len(b.Links[from].Next) == 0 })
	parts := components(b.Links)
	b.allow(uTurns, func(from, to int32) bool { return parts[from] != parts[to] })
	return b.keepLargest(extract)
}

// allow adds the turns that are needed.
func (b *builder) allow(turns [][2]int32, needed func(from, to int32) bool) {
	for _, t := range slices.DeleteFunc(slices.Clone(turns), func(t [2]int32) bool { return !needed(t[0], t[1]) }) {
		if k, has := slices.BinarySearch(b.Links[t[0]].Next, t[1]); !has {
			b.Links[t[0]].Next = slices.Insert(b.Links[t[0]].Next, k, t[1])
		}
	}
}

// components numbers the strongly connected parts of the links, by Tarjan's method.
func components(links []Link) []int32 {
	type visit struct{ link, next, order int32 }
	parts, low := make([]int32, len(links)), make([]int32, len(links))
	var path []visit
	var open []int32
	var order int32
	enter := func(link int32) {
		order++
		low[link], path, open = order, append(path, visit{link, 0, order}), append(open, link)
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
				if v.next++; parts[next[0]] == 0 {
					low[v.link] = min(low[v.link], low[next[0]])
				}
			} else {
				for path = path[:len(path)-1]; low[v.link] == v.order && parts[v.link] == 0; open = open[:len(open)-1] {
					parts[open[len(open)-1]] = v.order
				}
			}
		}
	}
	return parts
}

// keepLargest notes what lies outside the longest component, and drops it from an extract.
func (b *builder) keepLargest(extract bool) error {
	parts, metres := components(b.Links), make([]float64, len(b.Links)+1)
	best := int32(0)
	for i, l := range b.Links {
		// A single link is a component even if it does not lead back to itself.
		if slices.ContainsFunc(l.Next, func(next int32) bool { return parts[next] == parts[i] }) {
			if metres[parts[i]] += l.Length; best == 0 || metres[parts[i]] > metres[best] {
				best = parts[i]
			}
		}
	}
	var outside []Link
	for i, l := range b.Links {
		if parts[i] != best {
			outside = append(outside, l)
		}
	}
	if extract && best == 0 {
		return problemf(0, "take a larger area; roads join only where they share a vertex", "all roads are one-way, and none leads back")
	} else if extract {
		b.keep(func(link int32) bool { return parts[link] == best })
	}
	lit := map[int32]bool{}
	for _, l := range b.Links {
		if l.Signal {
			lit[l.To] = true
		}
	}
	b.notef("kept %s between %d junctions, %d of them with traffic lights", measure(b.Links), len(b.Junctions), len(lit))
	if len(outside) > 0 && !extract {
		b.notef("not every junction reaches every other: no way leads to %s, or none back, as from %q to %q",
			measure(outside), b.Junctions[outside[0].From].Name, b.Junctions[outside[0].To].Name)
	} else if len(outside) > 0 {
		b.notef("dropped %s on islands and in one-way dead ends", measure(outside))
	}
	if extract && len(outside) > len(b.Links) {
		b.Warnings = append(b.Warnings, problemf(0, "roads join only where they share a vertex", "most roads are dropped, because they are not connected"))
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

// keep removes the other links, and the junctions that only they touch.
func (b *builder) keep(kept func(link int32) bool) {
	links, junctions := b.Links, b.Junctions
	linkAt, junctionAt := make([]int32, len(links)), make([]int32, len(junctions))
	b.Links, b.Junctions = links[:0], nil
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
			linkAt[i], b.Links = int32(len(b.Links)), append(b.Links, l)
		}
	}
	for _, l := range b.Links {
		for i, next := range l.Next {
			l.Next[i] = linkAt[next]
		}
	}
}
