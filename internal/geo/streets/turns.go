package streets

import (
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
		ways := b.Links[from].Ways
		in, out := ways[len(ways)-1], b.Links[to].Ways[0]
		// A restriction from a way to itself means the U-turn, even if the way runs on.
		named := slices.Contains(r.to, out) &&
			(in != out || r.only || isBack(&b.Links[from], &b.Links[to]))
		return slices.Contains(r.from, in) && named != r.only
	})
}

// finish sets the allowed turns. If the network is an extract, finish keeps only the largest part
// in which every link can be reached from every other link.
func (b *builder) finish(extract bool) error {
	if err := b.connect(); err != nil {
		return err
	}
	return b.keepLargest(extract)
}

// checkedExits returns the exits of the junctions, unless there are no links or too many turns.
func (b *builder) checkedExits() ([][]int32, error) {
	if len(b.Links) == 0 && b.losses.closed > 0 {
		return nil, problemf(0, "give at least one road a capacity, lanes and a speed above 0",
			"all roads for %s are closed", b.Profile)
	} else if len(b.Links) == 0 {
		return nil, problemf(0, "was a filter active, or did you mean another profile?",
			"the file has no roads for %s", b.Profile)
	}
	exits, turns := Exits(&b.Network), 0
	for i := range b.Links {
		l := &b.Links[i]
		turns += len(exits[l.To]) * (1 + len(b.bans[l.To]))
		if turns > maxTurns {
			return nil, problemf(0, cutHelp, "the junctions have more than %d turns", maxTurns)
		}
	}
	return exits, nil
}

// connect sets the allowed turns. U-turns are allowed only where the network needs them.
func (b *builder) connect() error {
	exits, err := b.checkedExits()
	if err != nil {
		return err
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
	b.parts = parts
	return nil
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
	first, turns := packTurns(links)
	var order int32
	enter := func(link int32) {
		order++
		low[link] = order
		path = append(path, visit{link, first[link], order})
		open = append(open, link)
	}
	for start := range int32(len(links)) {
		if low[start] == 0 {
			enter(start)
		}
		for len(path) > 0 {
			v := &path[len(path)-1]
			if next := turns[v.next:first[v.link+1]]; len(next) > 0 && low[next[0]] == 0 {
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

// packTurns returns the Next of all links in one list, in which those of link i start at first[i].
// A walk through that list misses the cache far less often than one through the links.
func packTurns(links []Link) (first, turns []int32) {
	first = make([]int32, len(links)+1)
	for i := range links {
		first[i+1] = first[i] + int32(len(links[i].Next))
	}
	turns = make([]int32, 0, first[len(links)])
	for i := range links {
		turns = append(turns, links[i].Next...)
	}
	return first, turns
}
