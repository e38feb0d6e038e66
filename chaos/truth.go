package chaos

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// truth tracks the actual state of all nodes and of the messages in flight. The invariants are
// checked against it.
type truth struct {
	w    *world
	jobs map[uint64]*jobTruth // by epoch; looked up, never iterated
	list []*jobTruth
	// well[i][j] is the time since which both nodes have been running and connected, or negative if
	// they are not.
	well [][]time.Duration

	// slicesRun counts time slices, and taken the inputs that advanced a run. progress is the sum
	// of both and of the log's advances, as world.watchProgress last saw it. progressAt is when the
	// sum last changed, or when the faults ended if that is later.
	slicesRun, taken, progress uint64
	progressAt                 time.Duration
	// granted counts checked bounds, and cuts counts completed cuts.
	granted, cuts uint64
	// balances counts the cuts that adopted a new map.
	balances uint64
	// kills counts killed processes.
	kills Kills
	// Counts of committed checkpoints, abandoned parts and unreadable parts.
	commits, abandoned, unfit uint64
	// left counts graceful shutdowns, and joined counts restarts of any kind. Both are indexed by
	// the job's phase at the time.
	left, joined [phases]uint64
	// migrated counts the entities that migrated to another member. The others count kills while
	// entities were in flight: sources those of a sender, targets those of a receiver, and reads
	// those during a restore.
	migrated, sources, targets, reads uint64
	// restores counts the epochs whose members all completed their restore.
	restores uint64
	// takeovers counts all takeovers, midCut those during a cut, and atEnd those at a run's end.
	takeovers, midCut, atEnd uint64
	// sharedEnvelopes counts the envelopes that arrived with several letters.
	sharedEnvelopes uint64
	// dutiesKilled describes each member of a large job that was killed.
	dutiesKilled []duties
}

func newTruth(w *world) *truth {
	n := len(w.hosts)
	return &truth{w: w, jobs: map[uint64]*jobTruth{}, well: square[time.Duration](n)}
}

// moved counts a process that leaves or joins, under the phase of its job. If it has none, it
// counts under that of each job.
func (t *truth) moved(h *host, counts *[phases]uint64) {
	own := t.w.log.last().JobOn(h.name)
	for _, job := range t.w.log.last().Jobs {
		if p, ok := t.w.phase(job); ok && (own == nil || own == job) {
			counts[p]++
		}
	}
}

// survey updates t.well from the current connectivity.
func (t *truth) survey() {
	for i := range t.well {
		for j := range t.well {
			ok := t.w.net.connected(i, j)
			switch {
			case !ok:
				t.well[i][j] = -1
			case t.well[i][j] < 0:
				t.well[i][j] = t.w.now
			}
		}
	}
}

// jobTruth tracks the actual state of one epoch of a job.
type jobTruth struct {
	t      *truth
	job    *control.Job
	wanted *wanted
	// procs holds the process of each member.
	procs []*process
	// tasks holds the task of each member that is set up.
	tasks []*task
	// lost is set once a member has died or dropped its task, and with it its state.
	lost bool
	// flights holds the event frames in flight, indexed by from*n+to for n members.
	flights [][]flight
	// sent and got count the event frames sent and received, indexed by from*n+to for n members.
	sent, got []uint64
	// closed is the lookahead along shortest paths, indexed by to*regions+from.
	closed []sim.Duration
	// ran is the time of each region's last event, or -1 if it has run none.
	ran []sim.Time
	// checked is the last bound of each region that checkPromised has seen.
	checked []sim.Time
	// eff is the time of each region's earliest pending event, whether queued, in flight or not yet
	// sent, as survey last computed it.
	eff []sim.Time

	cutting   bool
	cutAt     sim.Time
	completed int
	entities  int
	// adopting is the encoded map that the current cut adopts, or empty.
	adopting string
	// firstLookahead is the lookahead of the epoch's first map. A mutant reports it for later maps.
	firstLookahead []sim.Duration

	// moving counts the entities or restore pieces in flight, indexed by from*n+to for n members.
	moving []int

	// restored counts the members that have completed their restore.
	restored int

	finish *control.Finish
	// term is the highest coordinator term that a member has received.
	term uint64
}

// flight is an event frame in flight.
type flight struct {
	number, sum uint64
	contents    []node.Content
}

// claim records that p takes ownership of the regions of member me. It checks that p has the
// member's boot ID and that no other process owns the regions in this epoch.
func (t *truth) claim(p *process, job *control.Job, me int) *jobTruth {
	j := t.jobs[job.Epoch]
	if j == nil {
		n, regions := len(job.Members), len(job.Owner)
		j = &jobTruth{
			t: t, job: job, wanted: t.w.user.of(job),
			procs: make([]*process, n), tasks: make([]*task, n), flights: make([][]flight, n*n),
			moving: make([]int, n*n), sent: make([]uint64, n*n), got: make([]uint64, n*n), ran: slices.Repeat([]sim.Time{-1}, regions), eff: make([]sim.Time, regions), cutAt: -1,
			checked: make([]sim.Time, regions),
		}
		t.w.checkLabels(job)
		t.jobs[job.Epoch] = j
		t.list = append(t.list, j)
		t.w.scheduleFaults()
	}
	if was := j.procs[me]; was != nil && was != p {
		t.w.fail("%s takes the regions of member %d in epoch %d, which %s owns", p.boot, me, job.Epoch, was.boot)
	}
	if job.Boots[me] != p.boot {
		t.w.fail("%s takes the regions of member %d in epoch %d, which are those of %s", p.boot, me, job.Epoch, job.Boots[me])
	}
	j.procs[me] = p
	p.term = 0
	return j
}

// prepared records that a member's task is set up.
func (j *jobTruth) prepared(s *task) {
	j.tasks[s.me] = s
	j.t.taken++
	if j.closed == nil {
		j.firstLookahead = s.part.Shape().Lookahead
		j.closed = closure(len(j.job.Owner), j.firstLookahead)
	}
}

// closure returns the lookahead along shortest paths between n regions, indexed by to*n+from. From
// a region to itself, that is the shortest cycle.
func closure(n int, direct []sim.Duration) []sim.Duration {
	d := make([]sim.Duration, n*n)
	for to := range n {
		for from := range n {
			switch {
			case from == to:
				d[to*n+from] = sim.Forever
			case len(direct) == 1:
				d[to*n+from] = direct[0]
			default:
				d[to*n+from] = direct[to*n+from]
			}
		}
	}
	for k := range n {
		for to := range n {
			for from := range n {
				d[to*n+from] = min(d[to*n+from], d[k*n+from].Add(d[to*n+k]))
			}
		}
	}
	return d
}

// dropped records that a member has dropped its task.
func (j *jobTruth) dropped(s *task) {
	j.tasks[s.me] = nil
	j.lost = true
}

func (t *truth) died(p *process) {
	for _, j := range t.list {
		for m, owner := range j.procs {
			if owner == p {
				j.tasks[m] = nil
				j.lost = true
			}
		}
	}
	if s := p.exec.task; s != nil {
		if s.holdsValues {
			p.w.killedWithValues++
		}
		s.gone = true
	}
}

// checkSender checks the message that p is acting on, if any. The message must not come from
// another epoch than s's, from a coordinator of an earlier term, or from a member's node under
// another boot ID than the job lists.
func (t *truth) checkSender(p *process, s *task, what string) {
	h := p.hearing
	if h == nil {
		return
	}
	head := h.Message.Head()
	switch h.Message.(type) {
	case *control.Batch, *control.Parcel, *control.Observed, *control.Final, *control.Restored:
		for m, name := range s.job.Members {
			if name == h.From && s.job.Boots[m] != h.Boot {
				t.w.fail("%s is made to %s in epoch %d by %s, which is not the member", p.boot, what, s.job.Epoch, h.Boot)
			}
		}
	default:
		if head.Term != 0 && head.Term < p.term { // a roll call has no term
			t.w.fail("%s is made to %s by a coordinator of term %d after one of term %d", p.boot, what, head.Term, p.term)
		}
	}
	if head.Epoch != s.job.Epoch {
		t.w.fail("%s is made to %s in epoch %d by a message of epoch %d", p.boot, what, s.job.Epoch, head.Epoch)
	}
}

// noteHeard records when a coordinator receives a message of a job's current epoch.
func (t *truth) noteHeard(p *process, h control.Heard) {
	for _, job := range t.w.log.last().Jobs {
		if job.Active() && h.Message.Head().Epoch == job.Epoch {
			t.w.user.of(job).heard[p.i][t.w.byName(h.From)] = t.w.now
		}
	}
}

// sent records an outgoing event frame as in flight, and checks its epoch and number.
func (t *truth) sent(p *process, to int, m control.Message) {
	b, ok := m.(*control.Batch)
	if !ok {
		return
	}
	s := p.exec.task
	if s == nil || s.job.Epoch != b.Epoch {
		t.w.fail("%s sends a batch of epoch %d, which is not its own", p.boot, b.Epoch)
		return
	}
	j, n := s.truth, len(s.job.Members)
	k := s.me*n + j.member(t.w.hosts[to].name)
	f := flight{number: b.Number, sum: checksum(b.Data), contents: t.contents(s, b.Data)}
	if j.sent[k]++; j.sent[k] != b.Number {
		t.w.fail("%s sends batch %d to %s after batch %d", p.boot, b.Number, nodeName(to), j.sent[k]-1)
	}
	j.flights[k] = append(j.flights[k], f)
}

func (j *jobTruth) member(name string) int { return slices.Index(j.job.Members, name) }

// contents decodes an event frame.
func (t *truth) contents(s *task, data []byte) (list []node.Content) {
	if err := node.Contents(s.prog, data, func(c node.Content) { list = append(list, c) }); err != nil {
		t.w.fail("%s made an event frame that cannot be read: %v", s.p.boot, err)
	}
	return list
}

// assumed records a coordinator's term, and counts a takeover if it follows an earlier term.
func (j *jobTruth) assumed(term uint64) {
	if term <= j.term {
		return
	}
	if j.term > 0 {
		j.t.takeovers++
		switch {
		case j.finish != nil:
			j.t.atEnd++
		case j.cutting:
			j.t.midCut++
		}
	}
	j.term = term
}

// received checks an event frame before a member accepts it. The frame must be the next one sent,
// unaltered, and hold no event at or before a time that its region has run.
func (j *jobTruth) received(s *task, from int, number uint64, data []byte) {
	w, n := j.t.w, len(j.job.Members)
	j.t.taken++
	k := from*n + s.me
	list := j.flights[k]
	if len(list) == 0 || list[0].number != number || list[0].sum != checksum(data) {
		w.fail("%s takes in batch %d of member %d, which is not the next on the way (%d of %d taken)", s.p.boot, number, from, j.got[k], j.sent[k])
		return
	}
	j.got[k]++
	j.flights[k] = list[1:]
	for _, c := range list[0].contents {
		if c.To >= 0 && c.Events <= j.ran[c.To] {
			w.fail("an event at %v comes to region %d of %s, which has run up to %v", c.Events, c.To, s.p.boot, j.ran[c.To])
		}
	}
}

// checkSlice runs after a time slice.
func (t *truth) checkSlice(s *task) {
	t.slicesRun++
	t.w.snipe()
	t.checkRegions(s)
}

// checkRegions checks that the time of each region's last committed event has not gone back, and is
// before the region's bound and before any cut in progress.
func (t *truth) checkRegions(s *task) {
	j, committed := s.truth, s.part.Speculated().Reached
	for _, x := range s.part.Stats() {
		if x.Bound > committed { // a round shows that nothing came, not that nothing could
			j.checkPromised(s, x.Region, x.Bound)
		}
		if x.Events == 0 {
			continue
		}
		if x.Now < j.ran[x.Region] || x.Now >= x.Bound {
			t.w.fail("region %d of %s ran an event at %v, after %v and with a bound of %v", x.Region, s.p.boot, x.Now, j.ran[x.Region], x.Bound)
		}
		if fence := j.wanted.fence(); x.Now >= fence {
			t.w.fail("region %d of %s ran an event at %v, beyond its fence at %v", x.Region, s.p.boot, x.Now, fence)
		}
		if j.cutting && x.Now >= j.cutAt {
			t.w.fail("region %d of %s ran an event at %v while all cut at %v", x.Region, s.p.boot, x.Now, j.cutAt)
		}
		j.ran[x.Region] = x.Now
	}
}

// survey computes each region's true effective time: the earliest event that is in its queue, in
// flight to it, or not yet sent to it. It returns false if a member is missing.
func (j *jobTruth) survey() bool {
	if j.lost {
		return false
	}
	for _, s := range j.tasks {
		if s == nil {
			return false
		}
		for _, x := range s.part.State() {
			j.eff[x.Region] = x.Next
		}
	}
	for _, list := range j.flights {
		for i := range list {
			j.lower(list[i].contents)
		}
	}
	for _, s := range j.tasks {
		s.part.Unsent(func(_ int, data []byte) { j.lower(j.t.contents(s, data)) })
	}
	return true
}

func (j *jobTruth) lower(contents []node.Content) {
	for _, c := range contents {
		if c.To >= 0 {
			j.eff[c.To] = min(j.eff[c.To], c.Events)
		}
	}
}

// granted checks that no bound exceeds the fence, or the earliest time at which anything can still
// reach its region, computed by brute force. It also checks the frames that each grant needs. It
// checks only the fence while a member is missing.
func (j *jobTruth) granted(s *task, grants []lbts.Grant) {
	w := j.t.w
	j.t.taken++
	for _, g := range grants {
		if fence := j.wanted.fence(); g.Bound > fence {
			w.fail("region %d of %s is granted a bound of %v, and the fence is at %v", g.Region, s.p.boot, g.Bound, fence)
		}
	}
	if !j.survey() {
		return
	}
	n := len(j.job.Owner)
	for _, g := range grants {
		j.t.granted++
		least := sim.Never
		for from := range n {
			least = min(least, j.eff[from].Add(j.closed[g.Region*n+from]))
		}
		if g.Bound > least {
			w.fail("region %d of %s is granted a bound of %v, but something can still reach it at %v (times %v)", g.Region, s.p.boot, g.Bound, least, j.eff)
			return
		}
		j.needs(s, g)
	}
}

// leastGuessingMembers is the size from which a job makes use of sim.Builder.ExpectNearbySends.
const leastGuessingMembers = 5

// checkPromised checks a bound that a member may have derived from promises, as a grant that needs
// no frames.
func (j *jobTruth) checkPromised(s *task, region int, bound sim.Time) {
	// A model with watching events or totals has events that affect nobody. For such a model, only
	// the engine's own assertion checks that each delivery comes in time.
	if d := s.declared; d.Watching != nil || d.AddSums != nil {
		return
	}
	// Members may ignore far members on a guess. A send that proves the guess wrong rolls the job
	// back.
	if s.declared.NearbySends != nil && len(j.job.Members) >= leastGuessingMembers {
		return
	}
	if s.windows && bound > j.checked[region] {
		j.checked[region] = bound
		j.granted(s, []lbts.Grant{{Region: region, Bound: bound}})
	}
}

// needs checks that a grant waits for every frame in flight that holds an event for the grant's
// region before its bound, and that no such event is still unsent.
func (j *jobTruth) needs(s *task, g lbts.Grant) {
	w, members := j.t.w, len(j.job.Members)
	for from := range members {
		needed := uint64(0)
		for _, x := range g.Needs {
			if j.job.Owner[x.From] == from {
				needed = max(needed, x.Batch)
			}
		}
		for _, f := range j.flights[from*members+s.me] {
			for _, c := range f.contents {
				if c.To == g.Region && c.Events < g.Bound && f.number > needed {
					w.fail("region %d of %s is granted a bound of %v without waiting for batch %d of member %d, which holds an event at %v",
						g.Region, s.p.boot, g.Bound, f.number, from, c.Events)
				}
			}
		}
	}
	for _, x := range j.tasks {
		x.part.Unsent(func(_ int, data []byte) {
			for _, c := range j.t.contents(x, data) {
				if c.To == g.Region && c.Events < g.Bound {
					w.fail("region %d of %s is granted a bound of %v, but %s has not sent it an event at %v yet", g.Region, s.p.boot, g.Bound, x.p.boot, c.Events)
				}
			}
		})
	}
}

// beginSave checks that checkpoint n is taken at the time of the last cut, and that the member's
// previous checkpoint has been committed or abandoned.
func (j *jobTruth) beginSave(s *task, n uint64, at sim.Time) {
	if at != j.cutAt {
		j.t.w.fail("%s takes checkpoint %d at %v, the last cut was at %v", s.p.boot, n, at, j.cutAt)
	}
	if v := s.open; v != nil {
		j.t.w.fail("%s takes checkpoint %d while it does not know what became of %d", s.p.boot, n, v.key.number)
	}
}

// restoredAt records that a member has completed its restore.
func (j *jobTruth) restoredAt(*task) {
	if j.restored++; j.restored == len(j.job.Members) {
		j.t.restores++
	}
	j.t.taken++
}

// finished checks that all members end at the same time and in the same way. At the first member,
// it also checks that all regions have reached that time, unless the run failed or a member is
// missing.
func (j *jobTruth) finished(s *task, at sim.Time, how control.Ending, reason string) {
	w := j.t.w
	j.t.taken++
	f := &control.Finish{At: at, How: how, Reason: reason}
	if was := j.finish; was != nil {
		if was.At != at || was.How != how || was.Reason != reason {
			w.fail("%s ends at %v (%v), others at %v (%v)", s.p.boot, at, how, was.At, was.How)
		}
		return
	}
	j.finish = f
	w.triggerAmbush()
	if how == control.EndFailed || !j.survey() {
		return
	}
	for region, next := range j.eff {
		if next < at || (j.ran[region] >= at && reason != control.Uneven) {
			w.fail("the run ends at %v while region %d has run up to %v and has an event at %v", at, region, j.ran[region], next)
		}
	}
}

// watch checks that a process's epoch never decreases, nor its term, cut and bounds within an
// epoch.
func (t *truth) watch(p *process) {
	if p.over {
		return
	}
	was, is := &p.last, p.agent.Status()
	if is.Epoch != 0 && is.Epoch < p.newest {
		t.w.fail("%s goes from epoch %d back to %d", p.boot, p.newest, is.Epoch)
	}
	p.newest = max(p.newest, is.Epoch)
	if is.Epoch != 0 && is.Epoch == was.Epoch {
		if is.Term < was.Term || is.Cut < was.Cut || is.CutAt < was.CutAt || is.Observed < was.Observed {
			t.w.fail("%s goes back from term %d, cut %d at %v to term %d, cut %d at %v", p.boot, was.Term, was.Cut, was.CutAt, is.Term, is.Cut, is.CutAt)
		}
		for r := range is.Held {
			if is.Held[r] < was.Held[r] {
				t.w.fail("the bound of region %d at %s goes back from %v to %v", r, p.boot, was.Held[r], is.Held[r])
			}
		}
	}
	p.last = is
}

// rest runs after all jobs have ended, and checks that the nodes hold no job. It skips nodes that
// are dead, stopped, under a lag fault or behind the log.
func (t *truth) rest() {
	for _, h := range t.w.hosts {
		if !h.running() || h.lag > 0 || h.p.applied < len(t.w.log.states)-1 {
			continue
		}
		if s := h.p.agent.Status(); s.Stage != control.Idle || h.p.exec.task != nil {
			t.w.fail("%s is still %s in epoch %d when all is over", h.p.boot, s.Stage, s.Epoch)
		}
	}
}
