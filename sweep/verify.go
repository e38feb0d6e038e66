package sweep

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/recovery/arithmetic"
	"github.com/simnode/simnode/usage"
)

// The spot check of a sweep repeats one stored run. A model that was edited without a new version,
// or another architecture, would otherwise mix its numbers with this executable's.

// passedChecks is the content of a .check file: what one executable has found in its spot checks of
// the sweeps with one id. It keeps a restart from repeating a check, which could use up all the
// time that the restart has.
type passedChecks struct {
	// Builds lists the builds that need no further check.
	Builds []string `json:"builds"`
	// Differs is Drive.differs.
	Differs bool `json:"differs,omitempty"`
	// Networks names the networks with flows in the repeated runs. The rows of an earlier program do
	// not show that flows are missing.
	Networks []string `json:"networks,omitempty"`
}

// checker makes the spot checks of an execution, one at a time.
type checker struct {
	*execution
	drive *Drive

	mu     sync.Mutex
	passed passedChecks
	// refusal is the error of a check that has failed.
	refusal error
	// hasRepeated is set once this execution has repeated a run.
	hasRepeated bool
}

func (e *execution) newChecker(ctx context.Context, d *Drive) (*checker, error) {
	c := &checker{execution: e, drive: d}
	if _, exists := e.store.sizes[c.file()]; !exists {
		return c, nil
	}
	// A file that is damaged costs only another check.
	if err := e.store.read(ctx, c.file(), &c.passed); errors.As(err, new(*StoreError)) {
		return nil, err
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
		if err := c.checkBuild(ctx, build, *c.samples[build]); err != nil {
			return err
		}
	}
	if text := c.mixedRules(ctx, repeated, c.passed.Differs); text != "" {
		c.Notify(c.Out + ": " + text)
	}
	return nil
}

// sampledBuilds returns the builds that have a sample, the preferred first.
func (c *checker) sampledBuilds() []string {
	builds := slices.Sorted(maps.Keys(c.samples))
	c.counted.sort(builds)
	return builds
}

// checkBuild repeats a run from the files of a build, unless that is this executable or has passed
// before. Only a run from before a correction of the model may differ.
func (c *checker) checkBuild(ctx context.Context, build string, was Row) error {
	if build == c.build {
		return nil
	}
	if err := arithmetic.Check(c.Template.Model, was.Arithmetic); err != nil && was.Arithmetic != "" {
		return usage.Errorf("%s has a run of another program: %v", c.Out, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.refusal == nil && !slices.Contains(c.passed.Builds, build) {
		c.refusal = c.compare(ctx, build, was)
	}
	return c.refusal
}

// compare repeats a run of another build, and stores that the build has passed. c.mu must be held.
func (c *checker) compare(ctx context.Context, build string, was Row) error {
	now, err := c.repeat(ctx, was)
	switch {
	case err != nil:
		return err
	case now.Timeout > 0:
		return usage.Errorf("%s has runs of another program, and replication %d of point %d, repeated to "+
			"compare them, failed: %s; raise it, or %w",
			c.Out, was.Replication, was.Point, now.Error, c.startOver())
	case c.sameResults(was, now):
	case was.predates(len(c.Template.Model.Corrections)):
		c.passed.Differs = true
	default:
		return usage.Errorf("%s has runs of another program or architecture, "+
			"for which this one gets different results (replication %d of point %d): use that program, or %w",
			c.Out, was.Replication, was.Point, c.startOver())
	}
	c.passed.Builds = append(c.passed.Builds, c.coveredBy(build)...)
	for _, f := range now.Flows {
		if !slices.Contains(c.passed.Networks, f.Network) {
			c.passed.Networks = append(c.passed.Networks, f.Network)
		}
	}
	c.tellDrive()
	// After a signal, the check still counts for the next start.
	ctx, cancel := finalContext(ctx)
	defer cancel()
	return c.store.write(ctx, c.file(), c.passed)
}

// coveredBy returns the builds that count as checked once a given build has passed. One check
// covers all adopted builds, since the adopted program has itself checked the builds that it
// adopted.
func (c *checker) coveredBy(build string) []string {
	if c.counted == nil || slices.Contains(c.counted.authors, build) {
		return []string{build}
	}
	return slices.DeleteFunc(c.counted.Adopted(), func(b string) bool { return slices.Contains(c.counted.authors, b) })
}

// checkInputs is the spot check of a user's model whose runs were all stored. The program is the
// same, but a file that it reads by itself may have changed. It sets Drive.stale.
func (c *checker) checkInputs(ctx context.Context) error {
	builds := c.sampledBuilds()
	if c.hasRepeated || len(builds) == 0 {
		return nil
	}
	was := *c.samples[builds[0]]
	if len(was.Unrepeatable) > 0 || was.predates(len(c.Template.Model.Corrections)) {
		return nil // The summary already says that the run may differ.
	}
	now, err := c.repeat(ctx, was)
	if err != nil || now.Timeout > 0 || c.sameResults(was, now) {
		return err
	}
	c.drive.stale = fmt.Sprintf("the stored runs are out of date: replication %d of point %d now gives "+
		"other results. The model may read a file that has changed, which a sweep notices only if the "+
		"file is a parameter of type sim.File; for the present results, %v",
		was.Replication, was.Point, c.discardRuns())
	if c.Part.Of > 0 { // a part writes no summary
		c.Notify(diagnosis.WarningMark + c.drive.stale)
	}
	return nil
}

// repeat runs a stored replication again.
func (c *checker) repeat(ctx context.Context, was Row) (Row, error) {
	c.hasRepeated = true
	w := <-c.pool.idle
	defer func() { c.pool.idle <- w }()
	task := Row{Point: was.Point, Replication: was.Replication, At: was.At}
	r, err := c.pool.replicate(ctx, &w, batchOf(task))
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
