package sweep

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/usage"
)

// The spot check of a sweep repeats stored runs. A model that was edited without a new version, or
// another architecture, would otherwise mix its numbers with this executable's. An edit may act at
// some points only, so the check of a user's own model repeats a run of each point, as far as it
// stays a small share of the work.
const (
	// freeCheckTime is how long a check may last, however few runs are stored.
	freeCheckTime = 2 * time.Second
	// anyPoint stands for all points of a built-in model, for which one run is repeated.
	anyPoint = -1
	// saveChecksEvery is the least time between two writes of the checks that have passed.
	saveChecksEvery = time.Second
)

// passedChecks is the content of a .check file: what one executable has found in its spot checks of
// the sweeps with one id. It keeps a restart from repeating a check, which could use up all the
// time that the restart has.
type passedChecks struct {
	// Compared stands for the outputs, curves and tables that the checks have compared.
	Compared string `json:"compared,omitempty"`
	// Points lists, by build, the points that need no further check.
	Points map[string][]int `json:"points"`
	// Differs is Drive.differs.
	Differs bool `json:"differs,omitempty"`
	// Networks names the networks with flows in the repeated runs. The rows of an earlier program do
	// not show that flows are missing.
	Networks []string `json:"networks,omitempty"`
}

// checker makes the spot checks of an execution. It is safe for concurrent use.
type checker struct {
	*execution
	drive *Drive

	mu     sync.Mutex
	passed passedChecks
	// verdicts has the checks that have passed before, or that this execution has begun.
	verdicts map[checkKey]func() error
	// copied counts the runs of other designs that have come to be checked.
	copied int
	// spent is the wall time of the runs that this execution has repeated.
	spent time.Duration
	// hasRepeated is set once it has repeated a run.
	hasRepeated bool
	// saved is when passed was last written. isUnsaved is set if it has changed since.
	saved     time.Time
	isUnsaved bool
}

// checkKey is what one repeated run vouches for.
type checkKey struct {
	build string
	point int
}

func (e *execution) newChecker(ctx context.Context, d *Drive) (*checker, error) {
	c := &checker{execution: e, drive: d, verdicts: map[checkKey]func() error{}}
	compared := fingerprint(e.wanted, e.followed, e.KeepTables)
	c.passed.Compared = compared
	if _, exists := e.store.sizes[c.file()]; !exists {
		return c, nil
	}
	// A file that is damaged costs only another check.
	if err := e.store.read(ctx, c.file(), &c.passed); isStoreFailure(err) {
		return nil, err
	}
	if c.passed.Compared != compared {
		c.passed = passedChecks{Compared: compared}
	}
	for build, points := range c.passed.Points {
		for _, point := range points {
			c.verdicts[checkKey{build, point}] = func() error { return nil }
		}
	}
	c.tellDrive()
	return c, nil
}

func (c *checker) file() string { return c.id + "-" + c.build + checkSuffix }

func (c *checker) tellDrive() {
	c.drive.mu.Lock()
	defer c.drive.mu.Unlock()
	c.drive.differs = c.passed.Differs
	for _, name := range c.passed.Networks {
		c.drive.addNetwork(name)
	}
}

// checkBuilds checks each other executable that has rows of the sweep, the preferred first.
func (c *checker) checkBuilds(ctx context.Context) error {
	var repeated rowRules
	for _, build := range c.sampledBuilds() {
		if build == c.build {
			continue
		}
		repeated.add(*c.samples[build])
		if err := c.checkPoints(ctx, build); err != nil {
			return err
		}
	}
	if text := c.mixedRules(ctx, repeated, c.passed.Differs); text != "" {
		c.Notify(c.Out + ": " + text)
	}
	return nil
}

// otherBuilds counts the other executables that have rows of the sweep.
func (c *checker) otherBuilds() int {
	if c.samples[c.build] != nil {
		return len(c.samples) - 1
	}
	return len(c.samples)
}

// sampledBuilds returns the builds that have a sample, the preferred first.
func (c *checker) sampledBuilds() []string {
	builds := slices.Sorted(maps.Keys(c.samples))
	c.counted.sort(builds)
	return builds
}

// checkPoints checks the points at which a build has rows in the ledger, several at once.
func (c *checker) checkPoints(ctx context.Context, build string) error {
	spans := c.ledger.spansOf(build)
	points := spreadOut(slices.Sorted(maps.Keys(spans)))
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(c.Workers)
	var unread error
	checked := 0
	for _, point := range points {
		if inner.Err() != nil || (checked > 0 && !c.isOwnModel()) {
			break
		}
		var was *Row
		if was, unread = c.sampleOf(ctx, point, spans[point]); unread != nil {
			break
		}
		if was == nil {
			continue
		}
		verdict := c.verdictOn(inner, build, *was)
		if verdict == nil {
			c.Notify(fmt.Sprintf("%s: to save time, the spot check of build %s covers %d of its %d points",
				c.shownOut(), build, checked, len(points)))
			break
		}
		checked++
		group.Go(verdict)
	}
	err := group.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return cmp.Or(err, unread, ctx.Err(), c.save(ctx))
}

// checkBuild checks the build that has stored a run for another design.
func (c *checker) checkBuild(ctx context.Context, build string, was Row) error {
	if build == c.build {
		return nil
	}
	c.mu.Lock()
	c.copied++
	c.mu.Unlock()
	if verdict := c.verdictOn(ctx, build, was); verdict != nil {
		return verdict()
	}
	return nil
}

// verdictOn returns the check of a build at the point of one of its rows. That check repeats the
// run only once, and not at all if it has passed before. verdictOn returns nil if no time is left.
func (c *checker) verdictOn(ctx context.Context, build string, was Row) func() error {
	if err := arithmetic.Check(c.Template.Model, was.Arithmetic); err != nil && was.Arithmetic != "" {
		return func() error { return usage.Errorf("%s has a run of another program: %v", c.Out, err) }
	}
	key := checkKey{c.standIn(build), anyPoint}
	if c.isOwnModel() {
		key.point = was.Point
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.verdicts[key] == nil && c.affords(key.build) {
		c.verdicts[key] = sync.OnceValue(func() error { return c.compare(ctx, key, was) })
	}
	return c.verdicts[key]
}

// affords reports whether another run of a build may be repeated. c.mu must be held.
func (c *checker) affords(build string) bool {
	if c.spent < freeCheckTime || len(c.verdicts) < (c.ledger.loaded+c.copied)/smallShare {
		return true
	}
	for key := range c.verdicts {
		if key.build == build {
			return false
		}
	}
	return true
}

// compare repeats a run of another build, and notes that the check has passed. Only a run from
// before a correction of the model may differ.
func (c *checker) compare(ctx context.Context, key checkKey, was Row) error {
	began := time.Now()
	now, isSame, err := c.repeatAndCompare(ctx, was)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.spent += time.Since(began)
	c.hasRepeated = true
	switch {
	case err != nil:
		return err
	case now.Refused:
		return c.refusal(now)
	case now.Timeout > 0:
		return usage.Errorf("%s has runs of another program, and replication %d of point %d, repeated to "+
			"compare them, failed: %s; raise it, or %w",
			c.Out, was.Replication, was.Point, now.Error, c.startOver())
	case isSame:
	case was.predates(len(c.Template.Model.Corrections)):
		c.passed.Differs = true
	default:
		return usage.Errorf("%s has runs of another program or architecture, "+
			"for which this one gets different results (replication %d of point %d): use that program, or %w",
			c.Out, was.Replication, was.Point, c.startOver())
	}
	if c.passed.Points == nil {
		c.passed.Points = map[string][]int{}
	}
	c.passed.Points[key.build] = append(c.passed.Points[key.build], key.point)
	for _, f := range now.Flows {
		if !slices.Contains(c.passed.Networks, f.Network) {
			c.passed.Networks = append(c.passed.Networks, f.Network)
		}
	}
	c.tellDrive()
	c.isUnsaved = true
	if time.Since(c.saved) < saveChecksEvery {
		return nil
	}
	return c.save(ctx)
}

// save stores the checks that have passed. c.mu must be held.
func (c *checker) save(ctx context.Context) error {
	if !c.isUnsaved {
		return nil
	}
	c.isUnsaved = false
	c.saved = time.Now()
	// After a signal, the checks still count for the next start.
	ctx, cancel := finalContext(ctx)
	defer cancel()
	return c.store.write(ctx, c.file(), c.passed)
}

// standIn returns the build whose checks count for a given build. One check covers all adopted
// builds, since the adopted program has itself checked the builds that it adopted.
func (c *checker) standIn(build string) string {
	if c.counted == nil || slices.Contains(c.counted.authors, build) {
		return build
	}
	for _, adopted := range c.counted.Adopted() {
		if !slices.Contains(c.counted.authors, adopted) {
			return adopted
		}
	}
	return build
}

// checkInputs is the spot check of a user's model whose runs were all stored. The program is the
// same, but a file that it reads by itself may have changed.
func (c *checker) checkInputs(ctx context.Context) error {
	builds := c.sampledBuilds()
	if c.hasRepeated || len(builds) == 0 {
		return nil
	}
	point := c.samples[builds[0]].Point
	was, err := c.sampleOf(ctx, point, c.ledger.spansOf(builds[0])[point])
	if was == nil || was.predates(len(c.Template.Model.Corrections)) {
		return err // The summary already says that an older run may differ.
	}
	now, isSame, err := c.repeatAndCompare(ctx, *was)
	if err != nil || now.Timeout > 0 || isSame {
		return err
	}
	return usage.Errorf("the runs in %s are out of date: %s now gives other results. The model may "+
		"depend on the clock, or read a file that has changed, which a sweep notices only if the file "+
		"is a parameter of type sim.File; for the present results, %w",
		c.shownOut(), was.name(), c.discardRuns())
}

// repeatAndCompare runs a stored replication again, and reports whether all its results are the same.
func (c *checker) repeatAndCompare(ctx context.Context, was Row) (now Row, isSame bool, err error) {
	if now, err = c.repeat(ctx, was); err != nil || !c.sameResults(was, now) {
		return now, false, err
	}
	isSame, err = c.tables.sameTables(ctx, was, now)
	return now, isSame, err
}

// repeat runs a stored replication again.
func (c *checker) repeat(ctx context.Context, was Row) (Row, error) {
	w := <-c.pool.workers.Idle()
	defer w.Release()
	task := Row{Point: was.Point, Replication: was.Replication, At: was.At}
	r, err := c.pool.replicateAfresh(ctx, w, task)
	r.Row.encoded = nil // callers change the row
	return r.Row, err
}

// startOver returns the advice on how to run the sweep without the runs of another program.
func (e *execution) startOver() diagnosis.Remedy {
	if e.Resume && e.isOwnModel() {
		return diagnosis.OmitResume.As("compute this program's own runs, without --resume")
	}
	return e.discardRuns()
}

// discardRuns returns the advice on how to discard all stored runs. A part of a sweep may run in a
// pod, so its advice also names the command for Kubernetes.
func (e *execution) discardRuns() diagnosis.Remedy {
	if e.shared() {
		return diagnosis.StartOver.As("start over with sweep --fresh or, on Kubernetes, with k8s run --fresh")
	}
	return diagnosis.StartOver.As("start over with sweep --fresh")
}
