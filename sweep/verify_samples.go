package sweep

import (
	"bytes"
	"cmp"
	"maps"
	"math/bits"
	"slices"

	fastjson "github.com/goccy/go-json"
)

// spansOf returns, by point, the spans in the files of a build, those of early replications first.
func (l *fileLedger) spansOf(build string) map[int][]span {
	l.mu.Lock()
	defer l.mu.Unlock()
	byBlock := func(a, b spanKey) int { return a.block - b.block }
	spans := map[int][]span{}
	for _, key := range slices.SortedFunc(maps.Keys(l.index), byBlock) {
		for _, s := range l.index[key] {
			if buildOf(s.name) == build {
				spans[key.point] = append(spans[key.point], s)
			}
		}
	}
	return spans
}

// spreadOut orders points so that any beginning spreads over the design: the first, the last, and
// then those that halve the gaps.
func spreadOut(sorted []int) []int {
	turn := map[int]uint64{}
	for i, point := range sorted {
		turn[point] = bits.Reverse64(uint64(i))
		if i > 0 && i == len(sorted)-1 {
			turn[point] = 1
		}
	}
	return slices.SortedFunc(slices.Values(sorted), func(a, b int) int {
		return cmp.Compare(turn[a], turn[b])
	})
}

// sampleOf returns a row of a point in some spans that has succeeded, counts and is not outdated,
// or nil.
func (l *fileLedger) sampleOf(point int, spans []span) (*Row, error) {
	for _, s := range spans {
		content, err := l.read(s)
		if err != nil {
			return nil, err
		}
		for line := range bytes.Lines(content) {
			var r Row
			p, _, data, ok := decodeLine(line)
			if !ok || p != point || fastjson.Unmarshal(data, &r) != nil || r.Error != "" {
				continue
			}
			if l.counted.rank(r, s.name, l.roundsSums) >= 0 && !l.review.IsOutdated(r) {
				return &r, nil
			}
		}
	}
	return nil, nil
}
