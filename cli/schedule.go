package cli

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/sim"
)

// savingFlags are the flags of checkpoints, as they are kept with the run.
type savingFlags struct {
	// Every is the wall time between checkpoints, 0: none by it; Auto follows its cost. EverySim is simulated time.
	Every    time.Duration `json:"every,omitempty"`
	Auto     bool          `json:"auto,omitempty"`
	EverySim sim.Duration  `json:"every_sim,omitempty"`
	// MTBF is the mean time between failures of the machine, for Auto.
	MTBF time.Duration `json:"mtbf"`
	// Keep is how many of the newest checkpoints are kept; KeepEvery keeps each Nth besides.
	Keep      int `json:"keep"`
	KeepEvery int `json:"keep_every,omitempty"`
	// Archive is a folder for copies of the run; empty for none.
	Archive string `json:"archive,omitempty"`
	// Grace is how long a run that is to stop may take for its last checkpoint.
	Grace time.Duration `json:"grace"`
}

const (
	defaultEvery = 30 * time.Second
	defaultMTBF  = 24 * time.Hour
	defaultGrace = 30 * time.Second
	defaultKeep  = 3
	mostKept     = 1_000_000
)

// savingText holds the flags as they were given.
type savingText struct {
	every, everySim, mtbf, archive, grace string
	keep, keepEvery                       count
}

// add adds the flags of checkpoints to a command.
func (t *savingText) add(flags *pflag.FlagSet) {
	t.keep.most, t.keepEvery.most = mostKept, mostKept
	flags.StringVar(&t.every, "checkpoint-every", "", "wall time `T` between checkpoints; auto derives it from their cost and --mtbf; none turns them off in a run with --nodes but no --data (default 30s unless --checkpoint-every-sim is set)")
	flags.StringVar(&t.everySim, "checkpoint-every-sim", "", "simulated time `T` between checkpoints, such as 10m; can be combined with --checkpoint-every")
	flags.StringVar(&t.mtbf, "mtbf", "", mtbfUsage)
	flags.Var(&t.keep, "keep", "number of recent checkpoints to keep (default 3)")
	flags.Var(&t.keepEvery, "keep-every", "also keep the first checkpoint at or after each multiple of N")
	flags.StringVar(&t.archive, "archive", "", "copy each checkpoint to `WHERE`: a directory, preferably on another disk, or s3://BUCKET/NAME?region=REGION")
	flags.StringVar(&t.grace, "grace", "", "time `T` allowed for the final checkpoint after SIGTERM or Ctrl-C (default 30s)")
}

// mtbfUsage describes the flag of the mean time between failures.
const mtbfUsage = "mean `TIME` between failures, for --checkpoint-every auto (default 24h)"

func errOnlyAuto() error {
	return usagef("--mtbf requires --checkpoint-every auto")
}

// savingNames are the names of the flags of checkpoints.
func savingNames() []string {
	return []string{"checkpoint-every", "checkpoint-every-sim", "mtbf", "keep", "keep-every", "archive", "grace"}
}

// over returns the flags where they were given, and was where not.
func (t *savingText) over(flags *pflag.FlagSet, was savingFlags) (savingFlags, error) {
	f := was
	for _, x := range []struct {
		name, text string
		to         *time.Duration
	}{{"checkpoint-every", t.every, &f.Every}, {"mtbf", t.mtbf, &f.MTBF}, {"grace", t.grace, &f.Grace}} {
		name, text, to := x.name, x.text, x.to
		if !flags.Changed(name) {
			continue
		}
		if name == "checkpoint-every" {
			if f.Auto = text == "auto"; f.Auto {
				f.Every = defaultEvery
				continue
			}
		}
		if name == "checkpoint-every" && text == "none" {
			return f, usagef("--checkpoint-every none requires --nodes without --data; to take only a final checkpoint, use a long interval such as 1000d")
		}
		d, err := wallTime(name, text)
		if err != nil {
			return f, err
		}
		*to = d
	}
	if flags.Changed("checkpoint-every-sim") {
		d, err := sim.ParseDuration(t.everySim)
		if err == nil && d == 0 {
			err = fmt.Errorf("must be greater than 0")
		}
		if err != nil {
			return f, usagef("--checkpoint-every-sim: %w", err)
		}
		if f.EverySim = d; !flags.Changed("checkpoint-every") {
			f.Every, f.Auto = 0, false
		}
	} else if flags.Changed("checkpoint-every") {
		f.EverySim = 0
	}
	if flags.Changed("mtbf") && !f.Auto {
		return f, errOnlyAuto()
	}
	if t.keep.n > 0 {
		f.Keep = t.keep.n
	}
	if t.keepEvery.n > 0 {
		f.KeepEvery = t.keepEvery.n
	}
	if flags.Changed("archive") {
		if t.archive == "" {
			return f, usagef("--archive must not be empty: set a value or omit the flag")
		}
		f.Archive = t.archive
	}
	return f, nil
}

func defaultSaving() savingFlags {
	return savingFlags{Every: defaultEvery, MTBF: defaultMTBF, Keep: defaultKeep, Grace: defaultGrace}
}

// wallTime reads a wall time such as "30s" or "1 d".
func wallTime(flag, text string) (time.Duration, error) {
	d, err := sim.ParseDuration(text)
	if err != nil {
		also := ""
		if flag == "checkpoint-every" && strings.TrimSpace(text) != "" {
			also = ", or auto"
		}
		return 0, usagef("--%s: %w%s", flag, err, also)
	}
	if d < sim.Millisecond {
		return 0, usagef("--%s: %v is too short: use at least 1ms", flag, d)
	}
	return time.Duration(d), nil // both count nanoseconds
}

// schedule says when a checkpoint is due by wall time.
type schedule struct {
	savingFlags
	now func() time.Time

	mu sync.Mutex
	// next is when the next one is due.
	next time.Time
	// costs are how long the last ones took.
	costs []time.Duration
}

func newSchedule(f savingFlags, now func() time.Time) *schedule {
	s := &schedule{savingFlags: f, now: now}
	s.next = now().Add(f.Every)
	return s
}

// due reports, once each time, that a checkpoint is due.
func (s *schedule) due() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	if s.Every == 0 || now.Before(s.next) {
		return false
	}
	s.next = now.Add(s.every())
	return true
}

// wrote takes note of what a checkpoint cost.
func (s *schedule) wrote(cost time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.costs) == control.RememberedCosts {
		s.costs = s.costs[1:]
	}
	s.costs = append(s.costs, cost)
	if s.Auto {
		s.next = s.now().Add(s.every())
	}
}

// every is the wall time to the next checkpoint: Young's interval where it is to follow the cost.
func (s *schedule) every() time.Duration {
	if !s.Auto || len(s.costs) == 0 {
		return s.Every
	}
	sum := time.Duration(0)
	for _, c := range s.costs {
		sum += c
	}
	return control.YoungInterval(sum/time.Duration(len(s.costs)), s.MTBF)
}
