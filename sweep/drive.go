package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/record/report"
	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/internal/results/titles"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep/internal/selection"
	"github.com/simnode/simnode/usage"
)

// mostRowsAtOnce is how many rows of a point are in memory at once.
const mostRowsAtOnce = 1024

// Ledger holds the rows that have been computed. It must be safe for concurrent use.
type Ledger interface {
	// Read returns the rows of a point for the replications in [from, to), keyed by replication.
	Read(point, from, to int) (map[int]Row, error)
	// Append stores a row, which replaces any earlier one of the same replication.
	Append(Row) error
}

// Runner computes replications of a point, and passes each row to done in any order and from any
// goroutine. It returns when all are done, or with the first error. It is called for several points
// at once.
type Runner func(ctx context.Context, point int, replications []int, done func(Row) error) error

// Build identifies an executable by the Hash of its build and, if known, its Commit.
type Build = spotcheck.Build

// Drive walks over the points of a sweep and computes the rows that its ledger lacks.
type Drive struct {
	Sweep  *Sweep
	Ledger Ledger
	Runner Runner
	Part   Part
	// Parallel is the number of points in progress at once. Setting it to the number of workers
	// keeps all workers busy.
	Parallel int
	// Brief has the same meaning as Options.Brief.
	Brief bool
	// Requester, unless nil, is the build whose model the user expects. The summary warns if other
	// builds have computed the rows.
	Requester *Build
	// Review is that of the Ledger, or nil.
	Review *Review
	// Notify, unless nil, gets messages for the user. It must be safe for concurrent use.
	Notify func(string)
	// HasOutdatedFile is set if the caller adds OutdatedFile to the results.
	HasOutdatedFile bool
	// TableDir is the directory with the files that rows name, if the sweep keeps tables. A stored
	// run whose files are missing is repeated.
	TableDir string
	// FetchTable, unless nil, brings a missing file to TableDir, and reports whether it has found one.
	FetchTable func(context.Context, TableFile) (bool, error)

	// dealsInTurn is outputStore.dealsInTurn.
	dealsInTurn bool
	// crew is nil unless other parts compute rows for this Drive.
	crew *leader
	// lacksTables, unless nil, is called for each stored run whose tables are missing.
	lacksTables func()
	// onPoint, unless nil, gets the tally of each point that enters the results. mu is held.
	onPoint func(point int, t *tally)
	// family, unless nil, has the runs that other designs have stored.
	family *family
	course fitCourse
	choice choiceCourse
	// differs is set if this executable has repeated a stored run with other results.
	differs bool
	// isIsolating is what Review.hidesUsedWorkers was when the present pass began.
	isIsolating bool
	// kept counts the runs of a first pass that a second pass finds stored. mu guards it.
	kept int

	mu sync.Mutex
	// planned is the number of points. In a fit it is an upper bound until the searches have ended.
	planned int
	// counts holds, by point, the number of replications that enter the results.
	counts []int32
	// columns has the type of each output.
	columns map[string]outputType
	active  map[int]*tally
	// lastRuns has the rows of used workers that checkWorkers may have to repeat.
	lastRuns lastRuns
	// own is Row.Own.
	own []string
	// onlyOwn is set once the runs have had too many outputs.
	onlyOwn bool
	// networks holds the names of the networks whose flows some run has had.
	networks map[string]bool
	// unfinished marks the points that a stopped Run left incomplete and whose stored rows Write
	// has counted.
	unfinished map[int]bool
	// finished is the number of finished points.
	finished int
	// runs is the number of rows of the finished points and of those in unfinished.
	runs int
	// failed is how many of those rows are failures.
	failed   int
	progress Progress
}

// Progress is how far a sweep has come.
type Progress struct {
	// Done counts the replications that have a row.
	Done int
	// Reused counts those of Done that were already in the ledger.
	Reused int
	// Failed counts those of Done that have failed.
	Failed int
	// Left is the number of replications that remain. It is an estimate if the sweep stops by
	// precision. In a choice, it covers the present round.
	Left int
	// IsOfRound is set if Left covers only the present round, as in a part that does not lead.
	IsOfRound bool `json:",omitempty"`
	// Alternatives counts the points that a choice has not decided yet.
	Alternatives int `json:",omitempty"`
	Events       uint64
	// IsMerged is set at the end of a part if another part has written the results.
	IsMerged bool `json:",omitempty"`
	// Point is the earliest point in progress that has estimates.
	Point int
	// Estimates holds the estimates of Point, by output.
	Estimates map[string]Estimate
	// Titles is like Summary.Titles, for Estimates.
	Titles []sim.ResultTitle `json:"-"`
	// ShownUnits is like Summary.ShownUnits, for Estimates.
	ShownUnits map[string]summary.ShownUnit `json:"-"`
	// Timing comes from the pools of workers; Drive.Progress leaves it empty.
	Timing Timing
}

// Run returns when every point has all the rows that it needs. Under on_error stop, the error can
// be a *Failure.
func (d *Drive) Run(ctx context.Context) error {
	d.beginPass()
	err := d.runCheckedPass(ctx)
	if !d.isOvertaken() {
		return err
	}
	// Even after an error, what the pass has counted must not reach partial results.
	d.beginPass()
	if !errors.Is(err, errOvertaken) {
		return err
	}
	return d.runPass(ctx)
}

// beginPass forgets all that has been counted.
func (d *Drive) beginPass() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isIsolating = d.Review.hidesUsedWorkers()
	d.course = fitCourse{sought: d.course.sought}
	d.choice = choiceCourse{}
	d.progress = Progress{}
	d.onlyOwn = false
	d.finished = 0
	d.runs = 0
	d.failed = 0
	d.counts = make([]int32, d.Sweep.knownPoints())
	d.columns = map[string]outputType{}
	d.active = map[int]*tally{}
	d.lastRuns = lastRuns{}
	d.unfinished, d.planned = map[int]bool{}, len(d.counts)
	for _, name := range d.Sweep.wanted { // They have their columns even if all runs fail.
		if name != timeshares.Result { // which is usually a group
			d.columns[name] = unknownOutput
		}
	}
	if d.isSearching() {
		d.planned = d.Sweep.Template.Points
	}
}

// isSearching reports whether the drive follows the searches of a fit. A part with a fixed share lacks
// the rows of the others, so it leaves the searches to the merge.
func (d *Drive) isSearching() bool { return d.Sweep.Fit != nil && d.Part.Of == 0 }

// runPass walks over all points once.
func (d *Drive) runPass(ctx context.Context) error {
	if d.isChoosing() {
		return d.runChoice(ctx)
	}
	if err := d.runPoints(ctx, 0); err != nil || !d.isSearching() {
		return err
	}
	return d.runSearches(ctx)
}

// runPoints runs the points from first on.
func (d *Drive) runPoints(ctx context.Context, first int) error {
	if err := d.sharePoints(ctx, first); err != nil {
		return err
	}
	return d.inParallel(ctx, len(d.counts)-first, func(ctx context.Context, i int) error {
		return d.runPoint(ctx, first+i)
	})
}

// inParallel calls run with the numbers from 0 to n-1, up to Parallel at a time.
func (d *Drive) inParallel(ctx context.Context, n int, run func(context.Context, int) error) error {
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(max(d.Parallel, 1))
	for i := 0; i < n && inner.Err() == nil && !d.isOvertaken(); i++ {
		group.Go(func() error { return run(inner, i) })
	}
	err := cmp.Or(group.Wait(), ctx.Err())
	if err == nil && d.isOvertaken() {
		return errOvertaken
	}
	return err
}

func (d *Drive) runPoint(ctx context.Context, point int) error {
	s, t := d.Sweep, d.Sweep.newTally()
	d.mu.Lock()
	d.active[point] = t
	d.mu.Unlock()
	n, check := 0, s.Fewest
	if s.partsPerPoint(d.Part) == 1 && !d.owns(point, 0) {
		check = 0
	}
	for n < check {
		to := min(check, n+s.rowsAtOnce()*s.partsPerPoint(d.Part))
		if err := d.tallyRange(ctx, t, point, n, to); err != nil || d.isOvertaken() {
			return err
		}
		allFailed := t.n == 0 && t.failed > 0
		if n = to; n == check && !allFailed && s.excessOf(d.Part, t) > 1 {
			check = min(n+s.Round, s.Most)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.active, point)
	d.finished++
	return d.recordPoint(point, n, t)
}

// recordPoint records that the first n replications of a point enter the results. d.mu must be
// held.
func (d *Drive) recordPoint(point, n int, t *tally) error {
	d.counts[point] = int32(n)
	d.runs = d.runs + t.n + t.failed
	d.failed += t.failed
	for name, m := range t.outputs {
		d.columns[name] = max(d.columns[name], m.outputType())
	}
	if t.own != nil {
		d.own = t.own
	}
	for _, name := range t.networks {
		d.addNetwork(name)
	}
	d.narrowColumns(t)
	if d.onPoint != nil {
		d.onPoint(point, t)
	}
	return checkCount(d.columns)
}

// addNetwork records that a network has flows. d.mu must be held.
func (d *Drive) addNetwork(name string) {
	if d.networks == nil {
		d.networks = map[string]bool{}
	}
	d.networks[name] = true
}

// storedRows returns the rows that count among the replications in [from, to) of a point. all lists
// the replications of the part's share, and missing those without a row.
func (d *Drive) storedRows(ctx context.Context, point, from, to int) (rows map[int]Row, all, missing []int, _ error) {
	rows, err := d.Ledger.Read(point, from, to)
	if err = cmp.Or(err, ctx.Err()); err == nil {
		err = d.dropRowsWithoutTables(ctx, rows)
	}
	if err != nil {
		return nil, nil, nil, err
	}
	for i := from; i < to; i++ {
		if !d.owns(point, i) {
			continue
		}
		if r, have := rows[i]; have && !d.Sweep.reusable(r) {
			delete(rows, i)
		}
		all = append(all, i)
	}
	missing, err = d.copyEarlierRuns(ctx, point, all, rows)
	return rows, all, missing, err
}

// tallyRange adds a range of replications to the tally, in order, as they become available.
func (d *Drive) tallyRange(ctx context.Context, t *tally, point, from, to int) error {
	s := d.Sweep
	rows, waiting, missing, err := d.storedRows(ctx, point, from, to)
	if err != nil {
		return err
	}
	advance := func() error {
		for ; len(waiting) > 0; waiting = waiting[1:] {
			r, have := rows[waiting[0]]
			if !have {
				break
			}
			delete(rows, waiting[0]) // curves are large, and many points can be in progress
			if err := d.count(t, r); err != nil {
				return err
			}
		}
		return nil
	}
	d.mu.Lock()
	d.progress.Reused += len(waiting) - len(missing)
	d.progress.Done += len(waiting) - len(missing)
	err = advance()
	d.mu.Unlock()
	if err != nil || len(missing) == 0 {
		return err
	}
	key := s.pointKey(point)
	return d.Runner(ctx, point, missing, func(r Row) error {
		r.Key = key
		if err := d.Ledger.Append(r); err != nil {
			return err
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		rows[r.Replication] = r
		d.progress.Done++
		if r.Isolated && !d.isIsolating {
			d.kept++
		}
		return advance()
	})
}

// count adds the next row of a point to its tally. d.mu must be held.
func (d *Drive) count(t *tally, r Row) error {
	if isRefusedForGood := r.Refused && r.Isolated; d.isOvertaken() && !isRefusedForGood {
		return nil
	}
	if err := d.Sweep.checkRow(r); err != nil {
		return err
	}
	if r.Error != "" {
		d.progress.Failed++
	}
	d.progress.Events += r.Events
	d.noteLastRun(r)
	t.add(r)
	if d.Sweep.mayKeepOnly(t.own) {
		return nil // recordPoint chooses among the outputs
	}
	return checkCount(t.outputs)
}

// checkRow returns the error with which a row ends the sweep, if any.
func (s *Sweep) checkRow(r Row) error {
	switch {
	case r.Refused:
		return s.refusal(r)
	case r.Error == "":
		return s.checkOutputs(r)
	case s.Skip:
		return nil
	}
	return s.failure(r)
}

// checkOutputs refuses a row that lacks an output that the sweep names.
func (s *Sweep) checkOutputs(r Row) error {
	for _, name := range s.wanted {
		if s.has(r, name) {
			continue
		}
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(r.Outputs)), standsForAnyLabel)
		hint := spelling.DidYouMean(name, names)
		names = append(names[:min(len(names), 30)], "series.NAME.mean (or count, sum, min, max, last)")
		return usage.Errorf("%s: model %s produced no output %q at point %d: %sits outputs are %s", s.Spec.Name, s.Template.Model.Name, name, r.Point, hint, strings.Join(names, ", "))
	}
	return cmp.Or(s.checkCurves(r), s.checkObserved(r), s.checkTables(r), s.checkChoice(r))
}

// checkCount refuses too many outputs. Its example is one of them, if possible a label's mean.
func checkCount[T any](outputs map[string]T) error {
	if len(outputs) <= maxOutputs {
		return nil
	}
	names := slices.Sorted(maps.Keys(outputs))
	hasLabel := func(name string) bool { return strings.Contains(name, "."+resultpath.ByLabel+".") }
	example := slices.IndexFunc(names, func(name string) bool { return hasLabel(name) && !isDetail(name) })
	return usage.Errorf("the model has more than %d numeric results: choose among them with sweep.outputs, "+
		"naming each that you need, as in %w", maxOutputs, diagnosis.Set("'sweep.outputs=["+names[max(example, 0)]+"]'"))
}

// Progress returns the current progress. It can be called at any time.
func (d *Drive) Progress() Progress {
	d.mu.Lock()
	defer d.mu.Unlock()
	s, p := d.Sweep, d.progress
	if d.isIsolating {
		p.Reused = max(p.Reused-d.kept, 0)
	}
	fewest, most := float64(s.Fewest)/float64(s.partsPerPoint(d.Part)), float64(s.Most)/float64(s.partsPerPoint(d.Part))
	total := float64(d.runs)
	undecided := 0
	for _, point := range slices.Sorted(maps.Keys(d.active)) {
		if d.choice.verdict(point).Status != selection.Undecided {
			continue
		}
		undecided++
		t := d.active[point]
		needed := fewest
		excess := s.excessOf(d.Part, t)
		if t.n > 1 {
			needed = max(fewest, min(most, float64(t.n)*excess*excess))
		}
		total += needed
		if len(p.Estimates) == 0 {
			p.Point, p.Estimates = point, map[string]Estimate{}
			for name := range t.outputs {
				p.Estimates[name] = t.estimate(name)
			}
			p.Titles = s.titleSet(t.own, t.units).Apply(slices.Sorted(maps.Keys(t.outputs)))
			p.ShownUnits = t.shownUnits(p.Titles)
		}
	}
	each := fewest
	if begun := d.finished + len(d.active); begun > 0 && len(s.Until) > 0 {
		each = total / float64(begun)
	}
	total += fp.Unfused(each * float64(cmp.Or(d.planned, s.Template.Points)-d.finished-len(d.active)))
	if d.isChoosing() {
		total = float64(d.choice.due)
		p.Alternatives = undecided
	}
	p.Left = max(int(math.Round(total))-p.Done, 0)
	return p
}

// Status puts progress into a line, such as "1,200 runs, about 3,400 left (5s)  lole 9.41 [8.50,
// 10.32]". A slow run takes the place of the estimates.
func (s *Sweep) Status(p Progress, timeLeft string) string {
	line := summary.Group(uint64(p.Done)) + " runs, "
	if p.Failed > 0 {
		line += fmt.Sprintf("%d failed, ", p.Failed)
	}
	if p.IsOfRound && p.Alternatives == 0 {
		line += "at least "
	} else if len(s.Until) > 0 {
		line += "about "
	} else if s.Fit != nil {
		line += "at most "
	} else if p.Alternatives > 0 {
		line += fmt.Sprintf("%d of %d alternatives undecided, at least ", p.Alternatives, s.Template.Points)
	}
	line += fmt.Sprintf("%s left (%s)", summary.Group(uint64(p.Left)), timeLeft)
	if t := p.Timing; t.Slow() {
		return line + "  " + t.String()
	}
	names := s.order(maps.Keys(p.Estimates), titles.Answers(p.Titles))
	if s.Template.Points > 1 && len(names) > 0 {
		line += "  " + summary.OneLine(report.Label(s.PointLabel(p.Point))) + ":"
	}
	for _, name := range names[:min(len(names), 2)] {
		line += fmt.Sprintf("  %s %v", name, p.Estimates[name])
	}
	return line
}
