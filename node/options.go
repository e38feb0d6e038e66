package node

import (
	"cmp"
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

// Options configures a run. The options do not affect results.
type Options struct {
	// Regions is the number of regions; 0 means 1.
	Regions int
	// ChooseRegions makes Regions the largest number, and usually the first. The run has fewer while
	// a lookahead holds too few events to keep them busy.
	ChooseRegions bool
	// Sync says whether regions may run beyond their bounds. A single region never needs to.
	Sync lbts.Sync
	// Workers is the number of workers; 0 means one per processor. It is limited to one per region.
	Workers int
	// FreeProcessors, if not nil, tells how many processors other programs have left to the run since
	// the last call. With too few, workers do not spin, and ChooseRegions uses fewer of them.
	FreeProcessors func() (processors float64, known bool)
	// Sink receives the observations in event order. If it is nil, none are collected.
	Sink sim.Sink
	// Reducer, if not nil, is the recorder behind Sink. It lets the run leave out needless places,
	// and sum values before Sink receives them.
	Reducer Reducer
	// Trace adds an observation for every event handled.
	Trace bool
	// Tracks, if not nil, adds an observation with sim.OpMove for every publication, hiding and
	// removal of its kinds.
	Tracks *sim.Tracks
	// Places adds copies of some observations that tell their positions, for a record.Recorder.
	Places bool
	// Bins is the number of equal intervals of simulated time in which each region's events are
	// counted; 0 disables the counts.
	Bins int
	// Checkpoints configures checkpoints. If it is nil, none are taken.
	Checkpoints *Checkpoints
	// Restore is the checkpoint to resume from, or nil to start from the scenario.
	Restore *Restore
	// Until, unless 0, interrupts the run at that time, which must not be before Restore.
	Until sim.Time
	// Pace limits the simulated seconds per second of wall time; 0 means no limit. See lbts.Pace.
	Pace float64
	// Steer, if not nil, delivers changes of pace and pauses.
	Steer <-chan Speed
	// Governor, if not nil, says what the run's governor has to do with the fence.
	Governor func() governor.Role
	// Paused starts the run in the paused state.
	Paused bool
	// Lens, if not nil, is attached to the run, so that other goroutines can look at it.
	Lens *Lens
	// Balance is the load-balancing policy. The zero value never moves a border.
	Balance loadbalance.Policy
	// StopWait is how long an interrupted run waits for all regions to reach the same time; 0 means
	// no limit. After that, the regions stop where they are: observations end at Outcome.End, but
	// some entities have handled later events, and no final checkpoint is taken.
	StopWait time.Duration
	// Progress, if not nil, is called on the goroutine that called Run: once after setup, and then
	// several times a second.
	Progress func(Progress)
	// Advanced, if not nil, is called on the goroutine that called Run with each time that the floor
	// has reached, in order. The calls come in batches, several times a second.
	Advanced func(sim.Time)
	// ChainLimit is the maximum number of zero-delay events that an entity may be sent at one
	// simulated time; 0 means 1,000,000.
	ChainLimit uint32
	// Export, if not nil, writes agents and fields. It needs a Sink.
	Export *agents.Export
	// Freedom holds what the engine may choose by itself.
	Freedom choice.Freedom
	// Ledger, if not nil, times the run, which is then conservative and has one worker.
	Ledger *parallel.Ledger
	// Spare, if not nil, gives the first region the memory of an earlier run, whose Outcome must not
	// be used any more. It then keeps the memory of this run.
	Spare *SpareMemory

	// hop is the longest jump to allow for, in metres, if it exceeds Limits.Hop. A rollback sets
	// it.
	hop float64
	// dealer is that of the run before a change of regions, or nil.
	dealer *choice.Dealer
	// timer is PartOptions.Timer.
	timer *parallel.Timer
	// spared is the share of its work that region 0 of a job leaves to the other regions, because
	// its member has a duty.
	spared duty.Share
	// timers is nil unless the run is profiled.
	timers *timers
	tolls  tolls
}

// MaxRegions is the largest number of regions.
const MaxRegions = maxRegions

// maxBins bounds Options.Bins.
const maxBins = 1 << 20

// Check returns an error if the program cannot run with these options. Run calls it first.
func Check(p *sim.Program, o Options) error {
	switch {
	case o.Regions < 0 || o.Regions > MaxRegions:
		return fmt.Errorf("%d regions: must be from 1 to %d", o.Regions, MaxRegions)
	case o.Bins < 0 || o.Bins > maxBins:
		return fmt.Errorf("%d bins: must be from 0 to %d", o.Bins, maxBins)
	case o.Workers < 0:
		return fmt.Errorf("%d workers: at least 1 is needed", o.Workers)
	case o.Regions > 1 && p.Steps.Activation == sim.OneAfterAnother:
		reason, remedy := p.WhyOneRegion()
		return fmt.Errorf("model %s runs in one region only, because %s: use 1 region, or %s", p.Model.Name, reason, remedy)
	case o.Regions > 1 && p.Limits.Lookahead == 0:
		return fmt.Errorf("model %s has lookahead 0 and runs in one region only: with %d regions, region 0 could send to region 1 and region 1 back without delay, and neither could ever advance; run it with 1 region or declare a lookahead",
			p.Model.Name, o.Regions)
	case o.Regions > 1 && p.NeedsOneRegion():
		return fmt.Errorf("model %s can stop at any instant, and so runs in one region only", p.Model.Name)
	case p.Limits.Lookahead < 0:
		return fmt.Errorf("model %s has lookahead %v: at least one tick (1 ns) is needed, or 0 for one region", p.Model.Name, p.Limits.Lookahead)
	}
	return lbts.CheckPace(o.Pace)
}

func (o Options) withDefaults() Options {
	o.Regions = cmp.Or(o.Regions, 1)
	if o.Workers == 0 {
		o.Workers = limits.Processors()
	}
	o.Workers = min(o.Workers, o.Regions)
	o.ChainLimit = cmp.Or(o.ChainLimit, 1_000_000)
	return o
}
