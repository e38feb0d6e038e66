package sweep

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/simnode/simnode/internal/program/arithmetic"
)

// pointKey is the same for points, in sweeps of one family, that have the same values and seeds,
// if the sweeps list their varied paths in the same order.
func (s *Sweep) pointKey(point int) string { return s.pointKeyWith(s.variedPaths(), point) }

// pointKeyWith returns the key that a point has in a design which lists the paths in another order.
func (s *Sweep) pointKeyWith(paths []string, point int) string {
	if len(paths) == 0 {
		return ""
	}
	hash := s.Template.PointHash(point, paths)
	return fingerprint(hash[:], s.seedGroup(point))
}

func (s *Sweep) variedPaths() (paths []string) {
	for _, f := range s.Template.Factors {
		paths = append(paths, f.Path)
	}
	return paths
}

// earlierRuns are the rows that one executable has stored for other designs of the same scenario.
type earlierRuns struct {
	// ledger is only read. Rows of several designs can share a point, but not its key.
	ledger *fileLedger
	// points has the numbers under which a key is stored.
	points map[string][]int
	// build is the executable.
	build string
	// paths are the varied paths, in the order of these designs.
	paths []string
	// edition is nil unless the rows have another section results, and must be rewritten.
	edition *edition
}

// familyMark returns the name of the file that makes the sweep with an id a member of this sweep's
// family. hash is Template.Family or Template.ReleasedFamily.
func (s *Sweep) familyMark(hash [32]byte) func(id string) string {
	family := fingerprint(hash, s.Antithetic, s.Split, s.Spec.forkHash())
	return func(id string) string { return family + "-" + id + familySuffix }
}

// marked returns the sorted ids that have a mark in a store.
func (p *outputStore) marked(mark func(id string) string) (ids []string) {
	for _, stem := range p.stems(familySuffix) {
		if _, id, _ := strings.Cut(stem, "-"); mark(id) == stem+familySuffix {
			ids = append(ids, id)
		}
	}
	return ids
}

// releasedMembers returns the ids of the members that a release up to 1.4 has stored.
func (s *Sweep) releasedMembers(store *outputStore) []string {
	return store.marked(s.familyMark(s.Template.ReleasedFamily()))
}

// otherMembers returns the sorted ids of the other members of the sweep's family.
func (s *Sweep) otherMembers(store *outputStore) []string {
	ids := slices.Concat(store.marked(s.familyMark(s.Template.Family())), s.releasedMembers(store))
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == s.id })
}

// familyFiles lists the files of rows of the other members of the sweep's family, sorted.
func (s *Sweep) familyFiles(store *outputStore) (names []string) {
	if len(s.Template.Factors) == 0 {
		return nil
	}
	members := s.otherMembers(store)
	rowsName := rowsPattern()
	for _, name := range slices.Sorted(maps.Keys(store.sizes)) {
		if slices.Contains(members, idOf(name)) && rowsName.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

func idOf(rowFile string) string {
	id, _, _ := strings.Cut(rowFile, "-")
	return id
}

// joinFamily marks the sweep as a member of its family. The mark lists the varied paths, on whose
// order the keys of the rows depend.
func (e *execution) joinFamily(ctx context.Context) error {
	if len(e.Template.Factors) == 0 {
		return nil
	}
	mark := e.familyMark(e.Template.Family())(e.id)
	if _, marked := e.store.sizes[mark]; marked {
		return nil
	}
	return e.store.write(ctx, mark, e.variedPaths())
}

// pathsOfMembers returns the varied paths, in their order, of each member that has one of the files
// of rows. It leaves out a member whose mark is damaged.
func (s *Sweep) pathsOfMembers(ctx context.Context, store *outputStore, files []string) (map[string][]string, error) {
	byID := map[string][]string{}
	for _, id := range s.releasedMembers(store) {
		byID[id] = s.variedPaths()
	}
	mark := s.familyMark(s.Template.Family())
	for _, name := range files {
		if byID[idOf(name)] != nil {
			continue
		}
		var paths []string
		if err := store.read(ctx, mark(idOf(name)), &paths); isStoreFailure(err) {
			return nil, err
		} else if err == nil {
			byID[idOf(name)] = paths
		}
	}
	return byID, nil
}

// openFamily indexes the rows of the family's other members and of the sweep's editions, those of
// the preferred build first. It returns nil if there are none.
func (c *checker) openFamily(ctx context.Context, adopt func() error) (*family, error) {
	editions, err := c.editions(ctx, c.store)
	names := c.familyFiles(c.store)
	if err != nil || len(names)+len(editions) == 0 {
		return nil, err
	}
	pathsByID, err := c.pathsOfMembers(ctx, c.store, names)
	if err != nil {
		return nil, err
	}
	names = append(names, c.store.editionFiles(editions)...)
	if err := c.store.download(ctx, names, c.ledger.dir); err != nil {
		return nil, err
	}
	var all []*earlierRuns
	for _, name := range names {
		build, paths := buildOf(name), pathsByID[idOf(name)]
		edition := editions[idOf(name)]
		if edition != nil {
			paths = edition.variedPaths()
		} else if paths == nil {
			continue
		}
		i := slices.IndexFunc(all, func(r *earlierRuns) bool {
			return r.build == build && slices.Equal(r.paths, paths) && r.edition == edition
		})
		if i < 0 {
			i = len(all)
			ledger := c.newLedger(c.ledger.dir, "", c.counted, c.ledger.review)
			all = append(all, &earlierRuns{ledger: ledger, points: map[string][]int{}, build: build, paths: paths})
			all[i].edition = edition
		}
		if err := all[i].load(name); err != nil {
			return nil, err
		}
	}
	all = slices.DeleteFunc(all, func(r *earlierRuns) bool { return len(r.points) == 0 })
	if len(all) == 0 {
		return nil, nil
	}
	slices.SortStableFunc(all, func(a, b *earlierRuns) int {
		return cmp.Or(c.counted.position(a.build)-c.counted.position(b.build), cmp.Compare(a.build, b.build))
	})
	return &family{checker: c, members: all, adopt: adopt}, nil
}

func (r *earlierRuns) load(name string) error {
	return r.ledger.scan(name, func(point int, data []byte) {
		// Decoding every row would be slow. readKeyed checks the key of those that are used.
		_, rest, found := bytes.Cut(data, []byte(`"key":"`))
		key, _, _ := bytes.Cut(rest, []byte(`"`))
		hasKey := found || len(r.paths) == 0 // The only point of a sweep has the empty key.
		if known := r.points[string(key)]; hasKey && !slices.Contains(known, point) {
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
	// explained is done once the user knows why runs of an edition are computed again.
	explained sync.Once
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
	earlier, obstacles, err := f.preferredRows(ctx, point, from, to)
	if err != nil || len(earlier)+len(obstacles) == 0 {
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
	for _, i := range open {
		if _, have := rows[i]; !have && obstacles[i] != "" {
			f.explained.Do(func() { f.Notify("stored runs are computed again: " + obstacles[i]) })
		}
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
// [from, to). Among rows of equal rank, that is one which can be copied. obstacles says, by
// replication, why the row of an edition could not be rewritten.
func (f *family) preferredRows(
	ctx context.Context, point, from, to int,
) (preferred map[int]earlierRow, obstacles map[int]string, _ error) {
	ownKey := f.pointKey(point)
	renumbered := func(r Row) Row {
		r.Point = point
		r.Key = ownKey
		r.At = f.Template.Position(point)
		return r
	}
	isOutdated := func(r Row) bool { return f.ledger.review.IsOutdated(renumbered(r)) }
	preferred, obstacles = map[int]earlierRow{}, map[int]string{}
	for _, runs := range f.members {
		key := f.pointKeyWith(runs.paths, point)
		for _, was := range runs.points[key] {
			rows, err := runs.ledger.readKeyed(key, was, from, to, isOutdated)
			if err != nil {
				return nil, nil, err
			}
			var rewriter *rewriter
			for i, r := range rows {
				if runs.build != f.build && r.Error == "" && !f.servesOtherDesign(r) {
					continue
				}
				best, isFound := preferred[i]
				isBetter := !isFound || r.rank < best.rank || (r.rank == best.rank && !f.canCopy(best.Row))
				if !isBetter || (runs.edition != nil && r.Error != "") {
					continue
				}
				if runs.edition != nil {
					if rewriter == nil {
						rewriter = f.newRewriter(ctx, point, runs.edition, r)
					}
					if r, obstacles[i] = rewriter.rewrite(r); obstacles[i] != "" {
						continue
					}
				}
				preferred[i] = earlierRow{renumbered(r), runs.build}
			}
		}
	}
	return preferred, obstacles, ctx.Err()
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
