package schema

import "slices"

// numbering holds the program's number for each stored number of a declaration, or missing.
type numbering []int

const missing = -1

// matchNames pairs two lists by name. Entries of the same name are paired in their order.
func matchNames[T any](was, now []T, name func(T) string) numbering {
	free := map[string][]int{}
	for i, x := range now {
		free[name(x)] = append(free[name(x)], i)
	}
	numbers := slices.Repeat(numbering{missing}, len(was))
	for i, x := range was {
		if candidates := free[name(x)]; len(candidates) > 0 {
			numbers[i] = candidates[0]
			free[name(x)] = candidates[1:]
		}
	}
	return numbers
}

// of returns the new number. It keeps a number that names no declaration, such as sim.StartEvent.
func (n numbering) of(stored uint64) uint64 {
	if stored >= uint64(len(n)) {
		return stored
	}
	return uint64(n[stored])
}

func (n numbering) isIdentity() bool {
	for was, now := range n {
		if was != now {
			return false
		}
	}
	return true
}

// inverse returns the stored number for each of the program's count declarations, or missing.
func (n numbering) inverse(count int) numbering {
	stored := slices.Repeat(numbering{missing}, count)
	for was, now := range n {
		if now != missing {
			stored[now] = was
		}
	}
	return stored
}

// added lists those of the program's count declarations that were not stored.
func (n numbering) added(count int) (numbers []int) {
	for now, was := range n.inverse(count) {
		if was == missing {
			numbers = append(numbers, now)
		}
	}
	return numbers
}
