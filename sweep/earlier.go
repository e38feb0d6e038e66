package sweep

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/recovery/arithmetic"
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
	// build is the executable.
	build string
}

// familyMark returns the name of the file that makes the sweep with an id a member of this sweep's
// family.
func (s *Sweep) familyMark() func(id string) string {
	family := fingerprint(s.Template.Family(), s.Antithetic, s.Split, s.Spec.forkHash())
	return func(id string) string { return family + "-" + id + familySuffix }
}

// familyFiles lists the files of rows of the other members of the sweep's family, sorted.
func (s *Sweep) familyFiles(store *outputStore) (names []string) {
	if len(s.Template.Factors) == 0 {
		return nil
	}
	mark, rowsName := s.familyMark(), rowsPattern()
	for _, name := range slices.Sorted(maps.Keys(store.sizes)) {
		id, _, _ := strings.Cut(name, "-")
		if _, related := store.sizes[mark(id)]; related && id != s.id && rowsName.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

// joinFamily marks the sweep as a member of its family, and indexes the rows of the other members.
// It returns the rows of the preferred build first.
func (e *execution) joinFamily(ctx context.Context) ([]*earlierRuns, error) {
	if len(e.Template.Factors) == 0 {
		return nil, nil
	}
	names := e.familyFiles(e.store)
	builds := buildsOf(names)
	e.counted.sort(builds)
	var all []*earlierRuns
	for _, build := range builds {
		runs := &earlierRuns{ledger: e.newLedger(e.ledger.dir, "", e.counted, e.ledger.review), points: map[string][]int{}, build: build}
		for _, name := range names {
			if buildOf(name) != build {
				continue
			}
			if err := e.store.download(ctx, name, e.ledger.dir); err != nil {
				return nil, err
			}
			if err := runs.load(name); err != nil {
				return nil, err
			}
		}
		if len(runs.points) > 0 {
			all = append(all, runs)
		}
	}
	mark := e.familyMark()(e.id)
	if _, marked := e.store.sizes[mark]; marked {
		return all, nil
	}
	return all, e.store.Put(ctx, ledgerDir+"/"+mark, bytes.NewReader(nil), 0)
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
func (e *execution) findEarlier(
	ctx context.Context, checks *checker, in []*earlierRuns, point int, replications []int,
) (map[int]Row, error) {
	found, key := map[int]Row{}, e.pointKey(point)
	from, to := replications[0], replications[len(replications)-1]+1
	isOutdated := func(r Row) bool {
		r.Point = point
		r.At = e.Template.Position(point)
		return e.ledger.review.IsOutdated(r)
	}
	for _, runs := range in {
		for _, was := range runs.points[key] {
			rows, err := runs.ledger.readKeyed(key, was, from, to, isOutdated)
			if err != nil {
				return nil, err
			}
			for _, i := range replications {
				r, have := rows[i]
				_, isFound := found[i]
				if isFound || !have || r.Error != "" || !e.reusable(r) {
					continue
				}
				if runs.build != e.build && !e.servesOtherDesign(r) {
					continue
				}
				r.Point = point
				r.At = e.Template.Position(point)
				if err := checks.checkBuild(ctx, runs.build, r); err != nil {
					return nil, err
				}
				found[i] = r
			}
		}
	}
	return found, nil
}

// servesOtherDesign reports whether a row of another build, unless it is outdated, can stand for a
// run of this sweep. It must have all corrections of the model's author, and the same arithmetic.
func (s *Sweep) servesOtherDesign(r Row) bool {
	return len(s.ofAuthorSince(r.Corrections)) == 0 && !arithmetic.IsOld(r.Arithmetic) &&
		r.hasRoundedSums() == s.roundsSums()
}

// copyEarlierRuns looks for the missing replications among the runs of earlier designs. It adds
// those that it finds to rows and to the ledger, so that parts and merges need not know where they
// came from. It returns the replications that are still missing.
func (d *Drive) copyEarlierRuns(ctx context.Context, point int, missing []int, rows map[int]Row) (left []int, _ error) {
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
