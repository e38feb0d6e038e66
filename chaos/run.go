package chaos

import (
	"fmt"
	"time"
)

// Result is the outcome of running one seed.
type Result struct {
	Seed uint64
	// Steps is the number of simulation steps.
	Steps uint64
	// Time is the simulated time that the steps took.
	Time time.Duration
	// Hash is a hash of every step.
	Hash uint64
	// Wrong describes the first failed check, or is empty. WrongStep and WrongTime say when it
	// failed.
	Wrong     string
	WrongStep uint64
	WrongTime time.Duration
	// Cluster and Faults describe the simulated cluster and its faults.
	Cluster string
	Faults  []string
	// Last holds the last events before a failure.
	Last   []string
	Counts Counts
}

// Counts counts what happened in runs, which shows what the runs have covered.
type Counts struct {
	// Nodes and Jobs count the nodes and the requested jobs. Epochs counts the jobs' epochs, and
	// Members the members of all epochs. Recoveries counts the epochs that followed a loss or a
	// suspension. Failed counts failed jobs.
	Nodes, Jobs, Epochs, Members, Recoveries, Failed uint64
	// Refusals counts the failed jobs whose recorder has refused an observation.
	Refusals uint64
	// Commits counts committed checkpoints, Abandoned the parts that a member abandoned, and Unfit
	// the parts that a restore found unreadable. Surrendered counts the jobs that failed because a
	// part had no good copy left.
	Commits, Abandoned, Unfit, Surrendered uint64
	// Archived counts archived checkpoints, and Fetched the parts read from the archive. Older
	// counts fallbacks to an older checkpoint because a part of the newest had no good copy.
	Archived, Fetched, Older uint64
	// HandOvers counts handovers, and Joined the nodes that became members in them. Drained counts
	// the nodes that exited after draining. Upsets counts kills and elections during a handover.
	HandOvers, Joined, Drained, Upsets uint64
	// Widenings counts the rollbacks after a jump beyond the ghost margins.
	Widenings uint64
	// Restores counts the restores that all members of an epoch completed.
	Restores uint64
	// Kills counts killed processes.
	Kills Kills
	// Faults counts planned faults, Crashes the deaths of processes, and Elections the elections of
	// a log leader. Takeovers counts all takeovers, MidCut those during a cut, and AtEnd those at
	// the end of a run.
	Faults, Crashes, Elections, Takeovers, MidCut, AtEnd uint64
	// Frames counts the frames sent on links. FramesLost, Repeated and Damaged count those that the
	// network lost, duplicated and damaged.
	Frames, FramesLost, Repeated, Damaged uint64
	// Turns counts time slices, Bounds checked bounds, and Cuts completed cuts. Migrated counts the
	// entities that migrated to another member.
	Turns, Bounds, Cuts, Migrated uint64
	// Balances counts the cuts that adopted a new map.
	Balances uint64
	Queue    QueueCounts
	Inputs   InputCounts
	Lasting  LastingCounts
	Shares   Shares
}

// Add adds o to c.
func (c *Counts) Add(o *Counts) {
	theirs := o.all()
	for i, x := range c.all() {
		*x += *theirs[i]
	}
	c.Queue.add(o.Queue)
	c.Inputs.add(o.Inputs)
	c.Lasting.add(o.Lasting)
	c.Shares.Add(&o.Shares)
	for r := range c.Kills {
		for p := range c.Kills[r] {
			c.Kills[r][p] += o.Kills[r][p]
		}
	}
}

func (c *Counts) all() []*uint64 {
	return []*uint64{
		&c.Commits, &c.Abandoned, &c.Unfit, &c.Surrendered, &c.Archived, &c.Fetched, &c.Older, &c.Restores,
		&c.HandOvers, &c.Joined, &c.Drained, &c.Upsets, &c.Widenings,
		&c.Nodes, &c.Jobs, &c.Epochs, &c.Members, &c.Recoveries, &c.Failed, &c.Refusals,
		&c.Faults, &c.Crashes, &c.Elections, &c.Takeovers, &c.MidCut, &c.AtEnd,
		&c.Frames, &c.FramesLost, &c.Repeated, &c.Damaged, &c.Turns, &c.Bounds, &c.Cuts, &c.Migrated, &c.Balances,
	}
}

// play simulates a cluster with the faults of a plan.
func play(seed uint64, s *settings, p *plan, m *Mutant, refs *references) *Result {
	w := newWorld(seed, s, p, m, refs)
	w.run()
	r := &Result{Seed: seed, Steps: w.steps, Time: w.now, Hash: w.trace.hash, Wrong: w.wrong, WrongStep: w.wrongStep, WrongTime: w.wrongAt}
	r.Cluster = fmt.Sprintf("%d nodes, %v", len(s.roles), s)
	for i := range p.faults {
		r.Faults = append(r.Faults, p.faults[i].String())
	}
	if w.wrong != "" {
		r.Last = w.trace.lines()
	}
	w.count(&r.Counts)
	return r
}

func (w *world) count(c *Counts) {
	t := w.truth
	*c = Counts{
		Nodes: uint64(len(w.hosts)), Jobs: uint64(len(w.user.wanted)), Epochs: uint64(len(t.list)), Recoveries: w.recoveries, Failed: w.failed,
		Faults: uint64(len(w.plan.faults)), Elections: uint64(w.log.elections), Takeovers: t.takeovers, MidCut: t.midCut, AtEnd: t.atEnd,
		Frames: w.net.frames, FramesLost: w.net.lost, Repeated: w.net.twice, Damaged: w.net.harmed,
		Turns: t.slicesRun, Bounds: t.granted, Cuts: t.cuts, Migrated: t.migrated, Balances: t.balances,
		Commits: t.commits, Abandoned: t.abandoned, Unfit: t.unfit, Surrendered: w.surrendered, Restores: t.restores, Kills: t.kills,
	}
	c.Older = w.lost
	c.Refusals = w.refusals
	c.Widenings = w.widenings
	c.Queue = w.queueCounts
	c.Shares = w.shares
	c.Inputs = w.inputs
	c.Lasting = w.lastingCounts
	c.HandOvers = w.moves.handovers
	c.Joined = w.moves.joined
	c.Drained = w.moves.drained
	c.Upsets = w.moves.upsets
	if a := w.archive; a != nil {
		c.Archived, c.Fetched = a.copied, a.read
	}
	for _, h := range w.hosts {
		c.Crashes += uint64(h.deaths)
	}
	for _, j := range t.list {
		c.Members += uint64(len(j.procs))
	}
}
