package sweep

import (
	"bytes"
	"cmp"
	"context"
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
// or nil. It passes over a row whose place a preferred build has taken: no result uses that row, and
// a mended model should differ from it. It prefers a row that has all that the sweep now asks for.
func (c *checker) sampleOf(ctx context.Context, point int, spans []span) (*Row, error) {
	l := c.ledger
	// bestRanks holds the results of c.bestRanks, by block.
	bestRanks := map[int]map[int]int{}
	var incomplete *Row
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
			if r.rank = l.counted.rank(r, s.name, l.roundsSums); r.rank < 0 || l.review.IsOutdated(r) {
				continue
			}
			isComplete := c.isComplete(r)
			if !isComplete && incomplete != nil {
				continue
			}
			if !l.counted.isOwn(r) {
				block := r.Replication / spanSize
				if bestRanks[block] == nil {
					if bestRanks[block], err = c.bestRanks(ctx, point, block); err != nil {
						return nil, err
					}
				}
				if best, isRead := bestRanks[block][r.Replication]; isRead && r.rank > best {
					continue
				}
			}
			if isComplete {
				return &r, nil
			}
			incomplete = &r
		}
	}
	return incomplete, nil
}

// isComplete reports whether a successful row has the outputs, curves and tables of the sweep.
func (s *Sweep) isComplete(r Row) bool {
	isMissing := func(table string) bool {
		return !slices.ContainsFunc(r.Tables, func(f TableFile) bool { return f.Table == table })
	}
	return s.reusable(r) && !slices.ContainsFunc(s.KeepTables, isMissing)
}

// bestRanks returns the rank of the preferred row, in any design, for the replications in a block.
func (c *checker) bestRanks(ctx context.Context, point, block int) (map[int]int, error) {
	from, to := block*spanSize, (block+1)*spanSize
	stored, err := c.ledger.Read(point, from, to)
	var earlier map[int]earlierRow
	if err == nil && c.drive.family != nil {
		earlier, _, err = c.drive.family.preferredRows(ctx, point, from, to)
	}
	ranks := map[int]int{}
	for i, r := range stored {
		ranks[i] = r.rank
		if other, isEarlier := earlier[i]; isEarlier {
			ranks[i] = min(r.rank, other.rank)
		}
	}
	return ranks, err
}
