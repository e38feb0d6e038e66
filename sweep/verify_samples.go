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

// sampleOf returns a row of a point in some spans that has succeeded, counts and is neither outdated
// nor replaced, or nil.
func (l *fileLedger) sampleOf(point int, spans []span, replaced map[keyedRun]bool) (*Row, error) {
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
			if replaced[keyedRun{r.Key, r.Replication}] {
				continue
			}
			if l.counted.rank(r, s.name, l.roundsSums) >= 0 && !l.review.IsOutdated(r) {
				return &r, nil
			}
		}
	}
	return nil, nil
}

// keyedRun names a run in all designs of a family.
type keyedRun struct {
	key         string
	replication int
}

// replacedRuns returns the runs that this program has computed itself, in any design, if a build is
// adopted. The adopted rows of those runs are not used, and so may differ.
func (e *execution) replacedRuns(ctx context.Context, build string) (map[keyedRun]bool, error) {
	if e.counted == nil || slices.Contains(e.counted.Program, build) {
		return nil, nil
	}
	isOwn := func(build string) bool { return slices.Contains(e.counted.Program, build) }
	replaced := map[keyedRun]bool{}
	for _, name := range slices.Concat(e.store.rowFiles(e.id, Part{}), e.familyFiles(e.store)) {
		if !isOwn(buildOf(name)) {
			continue
		}
		var content bytes.Buffer
		if err := e.store.Get(ctx, ledgerDir+"/"+name, &content); err != nil {
			return nil, err
		}
		for line := range bytes.Lines(e.counted.countedPrefix(name, content.Bytes())) {
			var r Row
			_, _, data, ok := decodeLine(line)
			if !ok || fastjson.Unmarshal(data, &r) != nil || !isOwn(r.Build) {
				continue
			}
			if r.Isolated || !e.ledger.review.NeedsWorkerPerRun() {
				replaced[keyedRun{r.Key, r.Replication}] = true
			}
		}
	}
	return replaced, nil
}
