package chaos

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
)

// Options configures a campaign.
type Options struct {
	// Seed is the first seed, and Seeds is the number of seeds.
	Seed, Seeds uint64
	// Again makes every Again-th seed run twice, to check determinism. 0 means 50.
	Again uint64
	// Workers is the number of seeds that run concurrently. 0 means one per processor.
	Workers int
	// MostFindings is the number of findings after which no more seeds are started. 0 means 5.
	MostFindings int
	// Progress, if not nil, is called from one goroutine at a time, after every seed.
	Progress func(Progress)
	// Mutant is a deliberate bug to inject, or nil.
	Mutant *Mutant
	// Queue gives every seed several jobs of several owners, which share the nodes.
	Queue bool
	// Participants gives every job participants, which send it inputs and hold it back.
	Participants bool
}

// settings draws the settings of a seed.
func (o *Options) settings(seed uint64) *settings {
	s := drawSettings(seed)
	s.participants = o.Participants
	if o.Queue {
		s.drawQueue(newStream(seed, streamQueue), newStream(seed, streamTeam))
		s.drawEnds(newStream(seed, streamEnds))
	}
	return s
}

// planOf draws all faults of a seed.
func planOf(seed uint64, s *settings) *plan {
	p := drawPlan(seed, s)
	p.drawLasting(newStream(seed, streamLasting), s)
	return p
}

// Progress is the progress of a campaign.
type Progress struct {
	Done, Seeds uint64
	Findings    int
}

// Report is the outcome of a campaign.
type Report struct {
	// Seeds is the number of seeds that were run, and Again the number that were run twice.
	Seeds, Again uint64
	Findings     []*Finding
	Counts       Counts
	// Steps is the total number of simulation steps of all runs.
	Steps uint64
	// Time is the total simulated time of all runs.
	Time time.Duration
	// Elapsed is the wall time that the campaign took.
	Elapsed time.Duration
}

// Finding describes a seed whose run failed a check.
type Finding struct {
	Seed uint64
	// Step and Time say when the check failed.
	Step uint64
	Time time.Duration
	// Wrong describes the failure.
	Wrong string
	// Command is the command line that reproduces the run.
	Command string
	// Cluster describes the simulated cluster.
	Cluster string
	// Faults lists the seed's faults. Needed lists those that remained after shrinking, which tries
	// once to leave out each fault, and keeps it only if the run then passes.
	Faults, Needed []string
	// Last holds the last events before the failure, in the run with only the needed faults.
	Last []string
}

// String formats the finding as a report of several lines.
func (f *Finding) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d, step %d, at %v: %s\n", f.Seed, f.Step, f.Time, f.Wrong)
	fmt.Fprintf(&b, "reproduce with: %s\n", f.Command)
	fmt.Fprintf(&b, "cluster: %s\n", f.Cluster)
	fmt.Fprintf(&b, "faults needed, %d of %d:\n", len(f.Needed), len(f.Faults))
	for _, x := range f.Needed {
		fmt.Fprintf(&b, "  %s\n", x)
	}
	fmt.Fprintf(&b, "last events:\n")
	for _, x := range f.Last {
		fmt.Fprintf(&b, "  %s\n", x)
	}
	return b.String()
}

func runSeed(seed uint64, o *Options, refs *references) *Result {
	s := o.settings(seed)
	return play(seed, s, planOf(seed, s), o.Mutant, refs)
}

// Campaign runs many seeds. It starts no more once there are o.MostFindings findings or ctx is
// done, and waits for those in progress; the report says how many were run. Findings are sorted by
// seed.
func Campaign(ctx context.Context, o Options) *Report {
	c := &campaign{o: o, refs: newReferences(), next: o.Seed}
	c.o.Again = cmp.Or(o.Again, 50)
	c.o.MostFindings = cmp.Or(o.MostFindings, 5)
	c.o.Workers = cmp.Or(o.Workers, limits.Processors())
	start := time.Now()
	var group sync.WaitGroup
	for range c.o.Workers {
		group.Go(func() {
			for {
				seed, ok := c.take(ctx)
				if !ok {
					return
				}
				c.run(seed)
			}
		})
	}
	group.Wait()
	c.report.Elapsed = time.Since(start)
	slices.SortFunc(c.report.Findings, func(a, b *Finding) int { return cmp.Compare(a.Seed, b.Seed) })
	return &c.report
}

type campaign struct {
	o    Options
	refs *references

	mu     sync.Mutex
	next   uint64
	report Report
}

// take returns the next seed. Seeds are taken in order, so that consecutive seeds share the cached
// reference of their program.
func (c *campaign) take(ctx context.Context) (uint64, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ctx.Err() != nil || c.next-c.o.Seed >= c.o.Seeds || len(c.report.Findings) >= c.o.MostFindings {
		return 0, false
	}
	c.next++
	return c.next - 1, true
}

// run runs a seed, twice if Options.Again selects it, and adds the result to the report.
func (c *campaign) run(seed uint64) {
	r := runSeed(seed, &c.o, c.refs)
	again := (seed-c.o.Seed)%c.o.Again == 0
	if again && r.Wrong == "" {
		if x := runSeed(seed, &c.o, c.refs); x.Hash != r.Hash || x.Steps != r.Steps {
			r.Wrong = fmt.Sprintf("two runs of one seed differ: hash %016x after %d steps, and %016x after %d", r.Hash, r.Steps, x.Hash, x.Steps)
		}
	}
	var f *Finding
	if r.Wrong != "" {
		f = c.shrink(r)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.report.Seeds++
	if again {
		c.report.Again++
	}
	c.report.Counts.Add(&r.Counts)
	c.report.Steps += r.Steps
	c.report.Time += r.Time
	if f != nil {
		c.report.Findings = append(c.report.Findings, f)
	}
	if c.o.Progress != nil {
		c.o.Progress(Progress{c.report.Seeds, c.o.Seeds, len(c.report.Findings)})
	}
}

// shrink tries to remove one fault after another, and keeps every removal with which the run still
// fails.
func (c *campaign) shrink(r *Result) *Finding {
	f := &Finding{
		Seed: r.Seed, Step: r.WrongStep, Time: r.WrongTime, Wrong: r.Wrong, Cluster: r.Cluster, Faults: r.Faults, Needed: r.Faults, Last: r.Last,
		Command: fmt.Sprintf("simnode chaos --seed %d --seeds 1", r.Seed),
	}
	if c.o.Queue {
		f.Command += " --queue"
	}
	if c.o.Participants {
		f.Command += " --participants"
	}
	s := c.o.settings(r.Seed)
	p := planOf(r.Seed, s)
	for i := len(p.faults) - 1; i >= 0; i-- {
		q := p.without(i, s)
		if x := play(r.Seed, s, q, c.o.Mutant, c.refs); x.Wrong != "" {
			p = q
			f.Needed = x.Faults
			f.Last = x.Last
		}
	}
	return f
}
