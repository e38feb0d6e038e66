package sweep

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/program/arithmetic"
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

// joinFamily marks the sweep as a member of its family.
func (e *execution) joinFamily(ctx context.Context) error {
	if len(e.Template.Factors) == 0 {
		return nil
	}
	mark := e.familyMark()(e.id)
	if _, marked := e.store.sizes[mark]; marked {
		return nil
	}
	return e.store.Put(ctx, ledgerDir+"/"+mark, bytes.NewReader(nil), 0)
}

// openFamily indexes the rows of the family's other members, those of the preferred build first. It
// returns nil if there are none.
func (c *checker) openFamily(ctx context.Context, adopt func() error) (*family, error) {
	names := c.familyFiles(c.store)
	builds := buildsOf(names)
	c.counted.sort(builds)
	if err := c.store.download(ctx, names, c.ledger.dir); err != nil {
		return nil, err
	}
	var all []*earlierRuns
	for _, build := range builds {
		runs := &earlierRuns{ledger: c.newLedger(c.ledger.dir, "", c.counted, c.ledger.review), points: map[string][]int{}, build: build}
		for _, name := range names {
			if buildOf(name) != build {
				continue
			}
			if err := runs.load(name); err != nil {
				return nil, err
			}
		}
		if len(runs.points) > 0 {
			all = append(all, runs)
		}
	}
	if len(all) == 0 {
		return nil, nil
	}
	return &family{checker: c, members: all, adopt: adopt}, nil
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

// family gives a sweep the runs that other designs have stored. Of the rows of one run, the row of
// the preferred build counts, whichever design has stored it.
type family struct {
	*checker
	members []*earlierRuns
	// adopt must succeed before this program adds a row to the ledger.
	adopt func() error
}

// earlierRow is a row of another design, with the number that its point has in this design.
type earlierRow struct {
	Row
	// storedBy is the build whose file has the row.
	storedBy string
}

// copyRuns brings rows, which has the ledger's reusable rows of a point, into line with the other
// designs. It adds their rows to the ledger too, so that parts and merges need not know where the
// rows came from. The replications must be sorted.
func (f *family) copyRuns(ctx context.Context, point int, replications []int, rows map[int]Row) error {
	open := slices.DeleteFunc(slices.Clone(replications), func(i int) bool {
		r, have := rows[i]
		return have && f.counted.isOwn(r)
	})
	if len(open) == 0 {
		return nil
	}
	from, to := open[0], open[len(open)-1]+1
	earlier, err := f.preferredRows(point, from, to)
	if err != nil || len(earlier) == 0 {
		return err
	}
	// A row that is not reusable still hides the rows of less preferred builds.
	stored, err := f.ledger.Read(point, from, to)
	if err != nil {
		return err
	}
	copies := map[int]Row{}
	for _, i := range open {
		r, isEarlier := earlier[i]
		was, isStored := stored[i]
		_, isReusable := rows[i]
		isBetter := r.rank < was.rank || (r.rank == was.rank && !isReusable)
		if !isEarlier || (isStored && !isBetter) {
			continue
		}
		// Without a copy, the run is computed again rather than taken from a less preferred build.
		delete(rows, i)
		if f.canCopy(r.Row) {
			copies[i] = r.Row
		}
	}
	if err := f.drive.dropRowsWithoutTables(ctx, copies); err != nil {
		return err
	}
	for _, i := range slices.Sorted(maps.Keys(copies)) {
		if err := f.append(ctx, earlier[i]); err != nil {
			return err
		}
		rows[i] = copies[i]
	}
	return nil
}

func (f *family) canCopy(r Row) bool { return r.Error == "" && f.reusable(r) }

// append adds a row to the ledger, once its build has passed the spot check.
func (f *family) append(ctx context.Context, r earlierRow) error {
	if err := f.adopt(); err != nil {
		return err
	}
	if err := f.checkBuild(ctx, r.storedBy, r.Row); err != nil {
		return err
	}
	return f.ledger.Append(r.Row)
}

// preferredRows returns the preferred row among the other designs for each replication of a point in
// [from, to). Among rows of equal rank, that is one which can be copied.
func (f *family) preferredRows(point, from, to int) (map[int]earlierRow, error) {
	key := f.pointKey(point)
	renumbered := func(r Row) Row {
		r.Point = point
		r.At = f.Template.Position(point)
		return r
	}
	isOutdated := func(r Row) bool { return f.ledger.review.IsOutdated(renumbered(r)) }
	preferred := map[int]earlierRow{}
	for _, runs := range f.members {
		for _, was := range runs.points[key] {
			rows, err := runs.ledger.readKeyed(key, was, from, to, isOutdated)
			if err != nil {
				return nil, err
			}
			for i, r := range rows {
				if runs.build != f.build && r.Error == "" && !f.servesOtherDesign(r) {
					continue
				}
				best, isFound := preferred[i]
				if !isFound || r.rank < best.rank || (r.rank == best.rank && !f.canCopy(best.Row)) {
					preferred[i] = earlierRow{renumbered(r), runs.build}
				}
			}
		}
	}
	return preferred, nil
}

// servesOtherDesign reports whether a row of another build, unless it is outdated, can stand for a
// run of this sweep. It must have all corrections of the model's author, and the same arithmetic.
func (s *Sweep) servesOtherDesign(r Row) bool {
	return len(s.ofAuthorSince(r.Corrections)) == 0 && !arithmetic.IsOld(r.Arithmetic) &&
		r.hasRoundedSums() == s.roundsSums()
}

// copyEarlierRuns adds the runs of other designs to rows; see family.copyRuns. It returns the
// replications that are still missing.
func (d *Drive) copyEarlierRuns(
	ctx context.Context, point int, replications []int, rows map[int]Row,
) (missing []int, _ error) {
	if d.family != nil {
		if err := d.family.copyRuns(ctx, point, replications, rows); err != nil {
			return nil, err
		}
	}
	for _, i := range replications {
		if _, have := rows[i]; !have {
			missing = append(missing, i)
		}
	}
	return missing, nil
}
