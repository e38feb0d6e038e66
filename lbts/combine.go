package lbts

import "slices"

// Combine returns what a process would have reported at the moment of later, had it left out its
// previous reports, earlier. Both are arguments for ReportAll, and the result reuses their memory.
func Combine(earlier, later []Report) []Report {
	return join(earlier, later, func(r Report) int { return r.Region }, func(a, b Report) Report {
		b.Sent = join(a.Sent, b.Sent, func(s Sent) int { return s.To }, func(a, b Sent) Sent {
			return Sent{b.To, b.Batch, min(a.Least, b.Least)}
		})
		b.Received = join(a.Received, b.Received, func(r Received) int { return r.From }, func(_, b Received) Received { return b })
		return b
	})
}

// join adds the elements of later to list. It calls both to make one of two with the same key.
func join[T any](list, later []T, key func(T) int, both func(earlier, later T) T) []T {
	n, byKey := len(list), func(a, b T) int { return key(a) - key(b) }
	slices.SortFunc(list, byKey)
	for _, x := range later {
		if i, ok := slices.BinarySearchFunc(list[:n], x, byKey); ok {
			list[i] = both(list[i], x)
		} else {
			list = append(list, x)
		}
	}
	return list
}
