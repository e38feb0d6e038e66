package sweep

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
)

// pointKey is the same for points, in sweeps of one family, that have the same values and seeds.
func (s *Sweep) pointKey(point int) string {
	if len(s.Template.Factors) == 0 {
		return ""
	}
	hash := s.Template.PointHash(point)
	return fingerprint(hash[:], s.seedGroup(point))
}

// earlierRuns are the rows that one executable has stored for other designs of the same scenario.
type earlierRuns struct {
	// ledger is only read. Rows of several designs can share a point, but not its key.
	ledger *fileLedger
	// points has the numbers under which a key is stored.
	points map[string][]int

	mu sync.Mutex
	// agrees says whether this executable gets the same results. It is nil until that is known.
	agrees *bool
}

// joinFamily marks the sweep as a member of its family, and indexes the rows of the other members.
func (e *execution) joinFamily(ctx context.Context) ([]*earlierRuns, error) {
	if len(e.Template.Factors) == 0 {
		return nil, nil
	}
	family := fingerprint(e.Template.Family(), e.Antithetic, e.Split, e.Spec.forkHash())
	mark := func(id string) string { return family + "-" + id + familySuffix }
	var all []*earlierRuns
	builds, rowsName := map[string]*earlierRuns{}, rowsPattern()
	for _, name := range slices.Sorted(maps.Keys(e.store.sizes)) {
		id, _, _ := strings.Cut(name, "-")
		if _, related := e.store.sizes[mark(id)]; !related || id == e.id || !rowsName.MatchString(name) {
			continue
		}
		build := strings.Split(name, "-")[1]
		if builds[build] == nil {
			builds[build] = &earlierRuns{ledger: newFileLedger(e.ledger.dir, ""), points: map[string][]int{}}
			all = append(all, builds[build])
		}
		if err := e.store.download(ctx, name, e.ledger.dir); err != nil {
			return nil, err
		}
		if err := builds[build].load(name); err != nil {
			return nil, err
		}
	}
	if own := builds[e.build]; own != nil {
		own.agrees = new(true)
	}
	if _, marked := e.store.sizes[mark(e.id)]; marked {
		return all, nil
	}
	return all, e.store.Put(ctx, ledgerDir+"/"+mark(e.id), bytes.NewReader(nil), 0)
}

func (r *earlierRuns) load(name string) error {
	return r.ledger.scan(name, func(point int, data []byte) {
		// Decoding every row would be slow. readKeyed checks the key of those that are used.
		_, rest, found := bytes.Cut(data, []byte(`"key":"`))
		key, _, _ := bytes.Cut(rest, []byte(`"`))
		if known := r.points[string(key)]; found && !slices.Contains(known, point) {
			r.points[string(key)] = append(known, point)
		}
	})
}

// findEarlier returns the successful runs of other designs that equal replications of a point,
// which must be sorted.
func (e *execution) findEarlier(ctx context.Context, in []*earlierRuns, point int, replications []int) (map[int]Row, error) {
	found, key := map[int]Row{}, e.pointKey(point)
	for _, runs := range in {
		for _, was := range runs.points[key] {
			rows, err := runs.ledger.readKeyed(key, was, replications[0], replications[len(replications)-1]+1)
			if err != nil {
				return nil, err
			}
			for _, i := range replications {
				r, have := rows[i]
				if !have || r.Error != "" || !e.reusable(r) {
					continue
				}
				r.Point = point
				r.At = e.Template.Position(point)
				if agrees, err := e.agreesWith(ctx, runs, r); err != nil {
					return nil, err
				} else if agrees {
					found[i] = r
				}
			}
		}
	}
	return found, nil
}

// agreesWith repeats the first run that would be taken from another executable.
func (e *execution) agreesWith(ctx context.Context, runs *earlierRuns, was Row) (bool, error) {
	runs.mu.Lock()
	defer runs.mu.Unlock()
	if runs.agrees == nil {
		_, same, err := e.repeat(ctx, was)
		if err != nil {
			return false, err
		}
		runs.agrees = &same
		if !same {
			e.Notify(e.Out + " has runs of an earlier design from a program that gets different results: they are ignored")
		}
	}
	return *runs.agrees, nil
}

// adopt copies the missing runs that earlier designs have to rows and to the ledger, so that
// parts and merges need not know where they came from. It returns those that are still missing.
func (d *Drive) adopt(ctx context.Context, point int, missing []int, rows map[int]Row) (left []int, _ error) {
	if d.earlier == nil || len(missing) == 0 {
		return missing, nil
	}
	found, err := d.earlier(ctx, point, missing)
	if err == nil {
		err = d.dropRowsWithoutTables(ctx, found)
	}
	for _, i := range missing {
		if r, have := found[i]; have && err == nil {
			rows[i], err = r, d.Ledger.Append(r)
		} else {
			left = append(left, i)
		}
	}
	return left, err
}
