// Package sweep runs one scenario many times, with different seeds and parameters, until the answer
// is precise enough:
//
//	sweep.Init(models.All()) // first in main, since the runs use copies of the program
//	s, err := sweep.Load(ctx, sweep.Spec{Name: "day.yaml", Replications: 100}, models.All())
//	summary, err := s.Run(ctx, sweep.Options{Out: "out/day"})
//
// A [Spec] says what to run, and [Options] where and how. The [Summary] has a [Point] for each
// alternative, with an [Output] for each answer: its [Estimate], and its [Difference] from the
// baseline. docs/guides/sweeps.md describes sweeps.
//
// # For simnode itself
//
// All names that those do not lead to serve the command line and clusters, and may change.
//
// The result depends only on the Spec. A replication's seed follows from the sweep's seed, its
// point and its number, so a Row is the same wherever and however often it is computed. Rows arrive
// in a Ledger in any order. Drive reads each point's rows in order, has a Runner compute those that
// are missing, and decides between rounds whether the point needs more. Write then builds the
// tables from the rows that Drive has counted. Resuming, merging parts and running on a cluster all
// use this same procedure, and differ in how full the ledger already is.
package sweep

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/run/replicate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep/internal/workers"
	"github.com/simnode/simnode/usage"
)

// Spec defines a sweep. It can be stored and sent: only large tables and large checkpoints
// stay where they are.
type Spec struct {
	// Name is the scenario as the user gave it.
	Name string `json:"name"`
	// Bundle is the scenario packed with its input files.
	Bundle []byte `json:"bundle"`
	// LargeTables says where this machine has the large tables. Load sets it. It is not encoded, so
	// that a sender cannot choose the files that are opened.
	LargeTables tablestore.Places `json:"-"`
	// These override the scenario; see scenario.Options.
	Seed         string   `json:"seed,omitempty"`
	End          string   `json:"end,omitempty"`
	Set          []string `json:"set,omitempty"`
	Vary         []string `json:"vary,omitempty"`
	Replications int      `json:"replications,omitempty"`
	// From is DIR, DIR@N or DIR@TIME of a checkpoint that every replication starts from.
	From string `json:"from,omitempty"`
	// Fork is that checkpoint, packed, or a reference to it. Load and Open leave a reference to a
	// large one, which another process can open only from a Sweep.Parcel.
	Fork []byte `json:"fork,omitempty"`
	// forkFile has the checkpoint if Fork is a reference, once the spec has been opened.
	forkFile io.ReaderAt
	// unwritten is the reason why Load has left a large checkpoint in Fork, or nil.
	unwritten error
	// ForkNote is the warning about a checkpoint that another program has written. Load sets it.
	ForkNote string `json:"fork_note,omitempty"`
	// Rules is the rule version of that checkpoint or of stored rows, or 0 for the latest.
	Rules ruleset.Version `json:"rules,omitempty"`
}

func (s *Spec) options(models []sim.Model) scenario.Options {
	return scenario.Options{Models: models, Seed: s.Seed, End: s.End, Set: s.Set, Vary: s.Vary, Replications: s.Replications,
		Tables: s.LargeTables.Open, Rules: s.Rules}
}

// Sweep is a Spec that has been checked.
type Sweep struct {
	Spec     Spec
	Template *scenario.Template
	scenario.Sweep
	// Program is the command that messages suggest.
	Program string
	// AsRun, unless empty, is the path of the sweep's as-run.yaml, which commands then name in place
	// of the scenario and its overrides.
	AsRun string

	fork *replicate.Snapshot
	// isLoaded is set if Load has made the sweep, and so has checked the run of its fork.
	isLoaded bool
	// id is the same for sweeps whose rows are interchangeable.
	id string
	// rule is the same for sweeps that have the same id and also produce the same tables.
	rule string
	// wanted are the outputs that the sweep names.
	wanted []string
	// ratios has the model's results that are ratios of sums, by name.
	ratios map[string]ratio
	// followed are the keys of the curves that rows hold: names of series, and their fitCurve.
	followed []string
	// lastObserved is the time of a fit's last observation, or 0.
	lastObserved sim.Time
	// block is the result of blockSize.
	block int
	// labels is nil unless the sweep lacks its model. It then has PointLabel of the first points.
	labels []string
}

// Load reads the scenario s.Name and the checkpoint s.From into the spec, and opens it. If s.Fork
// is the reference of a Parcel, the checkpoint is the one in s.LargeTables instead.
func Load(ctx context.Context, s Spec, models []sim.Model) (_ *Sweep, err error) {
	given := s.LargeTables.Stores
	s.LargeTables = tablestore.OfScenario(s.Name)
	var origin []byte
	var choice saved.Choice
	if bytes.HasPrefix(s.Fork, []byte(referencePrefix)) {
		s.LargeTables.Stores = append(s.LargeTables.Stores, given...)
		if origin, err = s.readSentFork(ctx); err != nil {
			return nil, err
		}
	} else if s.From != "" {
		if s.From, choice, err = saved.CutChoice(s.From); err != nil {
			return nil, err
		}
		if origin, err = s.readFork(ctx, choice, models); err != nil {
			return nil, err
		}
	}
	options := s.options(models)
	options.Continues = origin
	options.Cache = new(scenario.TableCache)
	if archive.IsObjectStore(s.Name) {
		if options.Packed, err = archive.Download(ctx, s.Name, scenario.MaxPacked); err != nil {
			return nil, storeError(err)
		}
		if err := s.LargeTables.Fetch(ctx, options.Packed); err != nil {
			return nil, storeError(err)
		}
	}
	if s.Bundle, err = scenario.PackSweep(s.Name, options); err != nil {
		return nil, err
	}
	// A packed scenario keeps the name of its source.
	if s.Name, err = scenario.CheckBundle(s.Bundle); err != nil {
		return nil, err
	}
	w, err := openWithCache(s, models, options.Cache)
	if err != nil {
		return nil, err
	}
	w.isLoaded = true
	if w.fork == nil {
		if err := w.checkLostFork(); err != nil {
			return nil, err
		}
	}
	if w.fork == nil && w.Split == nil {
		return w, nil
	}
	if w.fork != nil {
		defer releaseMemory()
		w.warnOfMissingFiles()
		w.warnOfHeldFork()
		w.warnOfLateStart(choice.At)
	}
	for _, point := range w.trialPoints() {
		refusal, err := workers.CallWithTimeout(ctx, w.Timeout, func() error { return w.checkSetup(point) })
		if errors.Is(err, workers.ErrTimeout) {
			break // the runs report it
		}
		if err = cmp.Or(err, refusal); err != nil {
			return nil, err
		}
	}
	return w.countingFromCheckpoint(options.Cache)
}

// hasStoredFork reports whether the runs start from a checkpoint that came with a stored Spec, as in
// a merge or a job. This program has not checked that checkpoint for corrections.
func (s *Sweep) hasStoredFork() bool { return s.fork != nil && !s.isLoaded }

// readFork reads a checkpoint in s.From into the spec, and returns the bundle of its run.
func (s *Spec) readFork(
	ctx context.Context, choice saved.Choice, models []sim.Model,
) ([]byte, error) {
	image, err := s.readImage(ctx, choice)
	if err != nil {
		return nil, err
	}
	s.From = fmt.Sprintf("%s@%d", image.Source, image.Number)
	s.Rules = image.Sample.RuleVersion()
	s.LargeTables.Stores = append(s.LargeTables.Stores, image.Source)
	if err := s.LargeTables.Fetch(ctx, image.Bundle); err != nil {
		return nil, storeError(err)
	}
	if err := s.packFork(ctx, image, models); err != nil {
		return nil, err
	}
	s.End, err = endAfter(image.At, s.End)
	return image.Bundle, err
}

// readSentFork is readFork for a checkpoint that another machine has read and checked.
func (s *Spec) readSentFork(ctx context.Context) ([]byte, error) {
	fork, err := s.openFork()
	if err != nil {
		return nil, err
	}
	if err := s.LargeTables.Fetch(ctx, fork.Bundle()); err != nil {
		return nil, storeError(err)
	}
	s.End, err = endAfter(fork.At, s.End)
	return fork.Bundle(), err
}

// warnOfLateStart names a checkpoint that is noticeably later than the time that has chosen it.
func (s *Sweep) warnOfLateStart(chosen sim.Time) {
	if chosen > 0 && s.fork.At-chosen > chosen/1000 {
		line := warning.Markf(warning.ForkStart, "--from",
			"the forks start at %v, from the first checkpoint after %v",
			s.fork.At, chosen)
		s.Template.Warnings = append(s.Template.Warnings, line)
	}
}

// endAfter turns an end such as "from+10 min" into the time that long after a fork's checkpoint.
func endAfter(from sim.Time, end string) (string, error) {
	text, relative := strings.CutPrefix(strings.TrimSpace(end), "from+")
	if !relative {
		return end, nil
	}
	length, err := scenario.ParseInputValue(nil, &sim.InputField{Type: sim.DurationInput}, text)
	if err != nil {
		return "", usage.Errorf("%w: %w", diagnosis.Flag("--end"), err)
	}
	return from.Add(sim.Duration(length.Whole)).String(), nil
}

// checkSetup finds, before any run, a point that does not fit the checkpoint or lacks the series to
// split on.
func (s *Sweep) checkSetup(point int) error {
	v, err := s.Template.At(point)
	if err == nil && s.fork != nil {
		err = usage.Wrap(s.fork.Check(v.Program))
	}
	if err == nil && s.Split != nil {
		err = replicate.CheckSplit(v.Program, s.Split.Series)
	}
	return err
}

// trialPoints are the first, middle and last point.
func (s *Sweep) trialPoints() []int {
	return slices.Compact([]int{0, s.knownPoints() / 2, s.knownPoints() - 1})
}

// Open checks a complete spec. It reads no file but large tables, and runs no model code.
func Open(s Spec, models []sim.Model) (*Sweep, error) {
	return openWithCache(s, models, new(scenario.TableCache))
}

func openWithCache(s Spec, models []sim.Model, cache *scenario.TableCache) (*Sweep, error) {
	options := s.options(models)
	options.Cache = cache
	t, err := scenario.OpenTemplate(s.Bundle, options)
	if err != nil {
		return nil, err
	}
	w := &Sweep{Spec: s, Template: t, Sweep: t.Sweep, Program: "simnode", wanted: slices.Clone(t.Sweep.Outputs)}
	w.ratios = ratiosOf(t.Model)
	if s.Fork != nil {
		if w.fork, err = w.Spec.openFork(); err != nil {
			return nil, err
		}
		w.fork.Cache = cache
	}
	if w.Choose != nil {
		w.wanted = slices.Concat(w.Choose.Outputs(), w.wanted)
	}
	for _, target := range w.Until {
		w.wanted = append(w.wanted, target.Output)
	}
	w.setID(w.idWith(w.Spec.forkHash()))
	w.followed, w.block = slices.Clone(w.OverTime), w.blockSize()
	if w.Fit != nil {
		if w.Fit.Output != "" {
			w.wanted = slices.Insert(w.wanted, 0, w.Fit.Output)
		}
		for _, o := range w.Fit.Observed {
			w.lastObserved = max(w.lastObserved, sim.Time(slices.Max(o.Times)))
		}
		for _, o := range w.Fit.Observed {
			w.followed = append(w.followed, w.fitCurve(o.Series))
		}
	}
	return w, nil
}

// idWith returns the id that this program gives to the sweep, if its checkpoint has a hash.
func (s *Sweep) idWith(forkHash string) string {
	return fingerprint(s.Template.Hash, s.Common, s.Antithetic, s.Split, forkHash)
}

func fingerprint(values ...any) string {
	data, _ := json.Marshal(values) // plain data
	return stored.Hash(data)[:16]
}

// runsPerObservation is how many consecutive replications make one independent observation.
func (s *Sweep) runsPerObservation() int {
	if s.Antithetic {
		return 2
	}
	return 1
}

// Seed returns the seed of a replication, and whether it is the antithetic one of its pair. Seeds
// have 53 bits, so that they survive JSON readers that know only floating-point numbers.
func (s *Sweep) Seed(point, replication int) (seed uint64, antithetic bool) {
	point = s.seedGroup(point)
	sum := sha256.Sum256(fmt.Appendf(nil, "simnode sweep %d %d %d", s.Template.Seed, point, replication/s.runsPerObservation()))
	return binary.BigEndian.Uint64(sum[:]) >> 11, replication%s.runsPerObservation() == 1
}

// Describe returns the settings of a point, as path=value.
func (s *Sweep) Describe(point int) (sets []string) {
	if len(s.Template.Factors) == 0 {
		return nil
	}
	for i, v := range s.Template.Point(point) {
		sets = append(sets, s.Template.Factors[i].Path+"="+v.Text)
	}
	return sets
}

// Command returns the command line that repeats one replication. It is a plain run command whenever
// that is equivalent.
func (s *Sweep) Command(point, replication int) string {
	spec, plain := s.Spec, s.fork == nil && s.Split == nil
	if s.AsRun != "" {
		spec = Spec{Name: s.AsRun, From: spec.From}
		// --set inputs= would name a file beside as-run.yaml, and not its copy.
		plain = plain && !slices.ContainsFunc(s.Template.Factors, func(f scenario.Factor) bool { return f.Path == "inputs" })
	}
	words := []string{s.Program, "run", usage.Quote(spec.Name)}
	add := func(flag string, values ...string) {
		for _, v := range values {
			if v != "" {
				words = append(words, flag, usage.Quote(v))
			}
		}
	}
	add("--end", spec.End)
	if seed, antithetic := s.Seed(point, replication); plain && !antithetic {
		add("--set", slices.DeleteFunc(slices.Clone(spec.Set), func(set string) bool { return strings.HasPrefix(set, "sweep") })...)
		add("--set", s.Describe(point)...)
		add("--seed", fmt.Sprint(seed))
		return strings.Join(words, " ")
	}
	words[1] = "sweep"
	add("--set", spec.Set...)
	add("--vary", spec.Vary...)
	if s.Template.KeepsSeeds && s.AsRun == "" {
		add("--set", "sweep.common=false")
	}
	if s.Fit != nil {
		// A grid of this one point has the same seeds, and needs no search to find it.
		add("--set", "sweep.fit=null")
		for _, set := range s.Describe(point) {
			add("--vary", strings.Replace(set, "=", "=[", 1)+"]")
		}
		point = 0
	}
	add("--seed", spec.Seed)
	add("--from", spec.From)
	add("--only", fmt.Sprintf("%d:%d", point, replication))
	return strings.Join(words, " ")
}

// Failure is a replication that has failed.
type Failure struct {
	Point       int    `json:"point"`
	Replication int    `json:"replication"`
	Seed        uint64 `json:"seed"`
	Reason      string `json:"error"`
	Command     string `json:"command"`
}

func (f *Failure) Error() string { return f.describe(fmt.Sprint(" of point ", f.Point)) }

// describe words the failure. where follows the number of the replication.
func (f *Failure) describe(where string) string {
	return fmt.Sprintf("replication %d%s (seed %d) failed: %s\nrepeat it with: %s",
		f.Replication, where, f.Seed, f.Reason, f.Command)
}

func (s *Sweep) failure(r Row) *Failure {
	seed, _ := s.Seed(r.Point, r.Replication)
	return &Failure{r.Point, r.Replication, seed, r.Error, s.Command(r.Point, r.Replication)}
}
