package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// countingFromCheckpoint returns a loaded sweep with the warm-up that its forks get by default. That
// warm-up is an override like the user's own. So it is part of the id, and as-run.yaml, parts, jobs
// and the commands that repeat a run all have it.
func (s *Sweep) countingFromCheckpoint(cache *scenario.TableCache) (*Sweep, error) {
	if s.fork == nil || s.Split != nil { // The levels of a splitting count from the start of the run.
		return s, nil
	}
	override := s.Template.WarmUpOfForks(s.fork.At, s.fork.WarmUp)
	if override == "" {
		return s, nil
	}
	spec := s.Spec
	spec.Set = append(slices.Clip(spec.Set), override)
	counting, err := openWithCache(spec, []sim.Model{s.Template.Model}, cache)
	if err != nil {
		// The command line would print scenario.Problems without the words before them.
		return nil, usage.Errorf("forks count from their checkpoint on, as with %s, unless you ask for the "+
			"whole run with %w:\n%v", override, diagnosis.Set("warm_up=0s"), err)
	}
	counting.isLoaded = s.isLoaded
	for _, line := range s.Template.Warnings {
		if !slices.Contains(counting.Template.Warnings, line) {
			counting.Template.Warnings = append(counting.Template.Warnings, line)
		}
	}
	return counting, nil
}

// warmUp returns the time from which the statistics of all runs count, or 0 if the sweep varies it.
func (s *Sweep) warmUp() sim.Time {
	if s.fork == nil || s.Template.VariesWarmUp() {
		return s.Template.WarmUp
	}
	return cmp.Or(s.Template.WarmUp, s.fork.WarmUp)
}

// Fork says where the runs of a sweep of forks start.
type Fork struct {
	// From is the run directory, archive or export. A URL lacks its parameters.
	From       string `json:"from"`
	Checkpoint uint64 `json:"checkpoint"`
	// Time is the simulated time of the checkpoint, in seconds.
	Time float64 `json:"time_s"`
	// CountedFrom is the simulated time from which the statistics count, in seconds. It is nil if
	// the sweep varies warm_up.
	CountedFrom *float64 `json:"counted_from_s"`
}

// describeFork returns nil unless the runs are forks.
func (s *Sweep) describeFork() *Fork {
	if s.fork == nil {
		return nil
	}
	source := strings.TrimSuffix(s.Spec.From, fmt.Sprint("@", s.fork.Number))
	f := &Fork{From: archive.Shown(source), Checkpoint: s.fork.Number, Time: sim.Duration(s.fork.At).Seconds()}
	if !s.Template.VariesWarmUp() {
		f.CountedFrom = new(s.warmUp().Seconds())
	}
	return f
}

// sentence says where the runs start and what they count. It returns "" if f is nil.
func (f *Fork) sentence() string {
	if f == nil {
		return ""
	}
	spoken := func(seconds float64) any { return wording.SpokenTime(sim.Time(sim.FromSeconds(seconds))) }
	var counted string
	switch from := f.CountedFrom; {
	case from == nil:
		counted = "each point's warm_up on"
	case *from == f.Time:
		counted = "then on"
	case *from > f.Time:
		counted = fmt.Sprint(spoken(*from), " on")
	default:
		counted = fmt.Sprint(spoken(*from), " on, so they include the past that all forks share")
	}
	return fmt.Sprintf("The runs are forks of %s, from its checkpoint %d at %v. Statistics count from %s.",
		f.From, f.Checkpoint, spoken(f.Time), counted)
}
