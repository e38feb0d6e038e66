package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
)

const (
	checkpointSuffix = attempts.CheckpointSuffix
	// unfinishedSuffix ends the name of a checkpoint that a worker is writing.
	unfinishedSuffix = ".unfinished"
	// mostAuthors keeps the name of a checkpoint within what file systems allow.
	mostAuthors = 8
)

// runCheckpoint is a checkpoint of a run in a ledger. Its name says all that decides whether it
// counts, so one listing suffices. A file is never replaced, so processes need no lock.
type runCheckpoint struct {
	name  string
	size  int64
	sweep string
	run   workers.RunID

	// The other fields are zero for an unfinished file.

	// key is Sweep.checkpointKey.
	key string
	at  sim.Time
	// wall is how long the engine has run, in all processes.
	wall time.Duration
	// processor is the run's processor time in all processes, or 0 if that is unknown.
	processor time.Duration
	// corrections and rules are as in a Row.
	corrections int
	rules       ruleset.Version
	// past is the highest past of the workers that have computed the run so far.
	past workers.Past
	// authors lists the builds that have computed the run so far, the first one first.
	authors []string
}

// runPrefix begins the names of all checkpoints of a run.
func runPrefix(sweep string, run workers.RunID) string {
	return fmt.Sprintf("%s-%d-%d-", sweep, run.Point, run.Replication)
}

func (c runCheckpoint) fileName() string {
	times := fmt.Sprint(c.wall.Milliseconds())
	if c.processor > 0 {
		times += fmt.Sprint("_", max(c.processor.Milliseconds(), 1))
	}
	return fmt.Sprintf("%s%s-%d-%s-%d-%d-%d-%s%s", runPrefix(c.sweep, c.run), c.key, int64(c.at),
		times, c.corrections, c.rules, c.past, strings.Join(c.authors, "-"), checkpointSuffix)
}

// parseCheckpoint reads the name of a checkpoint, which may be unfinished.
func parseCheckpoint(name string) (c runCheckpoint, ok bool) {
	const runFields, allFields = 3, 10
	stem, isFinished := strings.CutSuffix(name, checkpointSuffix)
	if !isFinished && !strings.HasSuffix(name, unfinishedSuffix) {
		return c, false
	}
	fields := strings.Split(stem, "-")
	if len(fields) <= runFields || (isFinished && len(fields) < allFields) {
		return c, false
	}
	ok = true
	parse := func(text string) int64 {
		n, err := strconv.ParseInt(text, 10, 64)
		ok = ok && err == nil
		return n
	}
	number := func(field int) int64 { return parse(fields[field]) }
	run := workers.RunID{Point: int(number(1)), Replication: int(number(2))}
	c = runCheckpoint{name: name, sweep: fields[0], run: run}
	if isFinished {
		c.key = fields[3]
		c.at = sim.Time(number(4))
		wall, processor, _ := strings.Cut(fields[5], "_")
		c.wall = time.Duration(parse(wall)) * time.Millisecond
		c.processor = time.Duration(parse(cmp.Or(processor, "0"))) * time.Millisecond
		c.corrections = int(number(6))
		c.rules = ruleset.Version(number(7))
		c.past = workers.Past(number(8))
		c.authors = fields[9:]
	}
	return c, ok
}

func (c runCheckpoint) isFinished() bool { return c.authors != nil }

// work describes a finished checkpoint to package turns.
func (c runCheckpoint) work() turns.Work {
	run := turns.Run{Scenario: c.sweep, Point: c.run.Point, Replication: c.run.Replication}
	return turns.Work{Name: c.name, Authors: c.authors, Extent: 1, Bytes: c.size, Runs: []turns.Run{run}}
}

// checkpoints returns those in the store's listing, of all sweeps, sorted by name.
func (p *outputStore) checkpoints() (all []runCheckpoint) {
	for name, size := range p.sizes {
		if c, ok := parseCheckpoint(name); ok {
			c.size = size
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b runCheckpoint) int { return strings.Compare(a.name, b.name) })
	return all
}

// checkpointWork describes the finished checkpoints in the store's listing.
func (p *outputStore) checkpointWork() (all []turns.Work) {
	for _, c := range p.checkpoints() {
		if c.isFinished() {
			all = append(all, c.work())
		}
	}
	return all
}

// adoptCheckpoints adds the present checkpoints of the adopted builds to an adoption. They are no
// work for turns.Choose, since a build can be adopted only if it has a finished run to repeat.
func (c *counted) adoptCheckpoints(store *outputStore) {
	if c.choice.Adopts == "" {
		return
	}
	for _, w := range store.checkpointWork() {
		if !slices.ContainsFunc(w.Authors, func(build string) bool { return c.position(build) < 0 }) {
			c.Taken[w.Name] = w.Extent
		}
	}
}

// checkpointKey stands for what shapes the state of a run, besides the id of its sweep.
func (s *Sweep) checkpointKey(task Row) string {
	return fingerprint(s.pointKey(task.Point), task.At, s.rules(), s.lastObserved, s.KeepTables,
		s.wanted, s.followed)
}
