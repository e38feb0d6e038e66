package claims

import (
	"cmp"
	"slices"
)

// stretch is the positions in [from, to) of a line.
type stretch struct{ from, to int }

func (s stretch) size() int { return s.to - s.from }

// touches reports whether two stretches overlap or adjoin.
func (s stretch) touches(other stretch) bool { return s.from <= other.to && other.from <= s.to }

// stretches is a set of positions. Its stretches are sorted, and none touches another.
type stretches []stretch

func union(lists ...[]stretch) (set stretches) {
	all := slices.Concat(lists...)
	slices.SortFunc(all, func(a, b stretch) int { return cmp.Compare(a.from, b.from) })
	for _, s := range all {
		if last := len(set) - 1; last >= 0 && set[last].touches(s) {
			set[last].to = max(set[last].to, s.to)
		} else if s.size() > 0 {
			set = append(set, s)
		}
	}
	return set
}

func (set stretches) size() (n int) {
	for _, s := range set {
		n += s.size()
	}
	return n
}

// gaps returns what the set lacks of a stretch.
func (set stretches) gaps(within stretch) (lacking stretches) {
	first, _ := slices.BinarySearchFunc(set, within.from, func(s stretch, at int) int { return cmp.Compare(s.to, at) })
	for _, s := range set[first:] {
		if s.from >= within.to {
			break
		}
		if s.from > within.from {
			lacking = append(lacking, stretch{within.from, s.from})
		}
		within.from = s.to
	}
	if within.size() > 0 {
		lacking = append(lacking, within)
	}
	return lacking
}

func (set stretches) covers(s stretch) bool { return len(set.gaps(s)) == 0 }
