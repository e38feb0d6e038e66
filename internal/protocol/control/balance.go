package control

import (
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// maxMap is the maximum size of an encoded map in bytes.
const maxMap = 1<<10 + 11*MaxRegions

// Rebalance is the command that gives a job a new map. Members adopt it at the next cut, and a new
// epoch with the same regions and sheets starts with it.
type Rebalance struct {
	Job   string `json:"job"`
	Epoch uint64 `json:"epoch"`
	// Number counts the job's changes of map, from 1.
	Number uint64 `json:"number"`
	// Map is the encoded partition.Map, whose version is Number+1.
	Map []byte `json:"map"`
	// Regions is the number of regions in the map.
	Regions int `json:"regions"`
	// Sheets holds the sheet of each of them, like Job.Sheets.
	Sheets []int `json:"sheets,omitempty"`
	// At is the simulated time at which the map was planned.
	At sim.Time `json:"at"`
	// Moved, Before and After are the balancer's estimates of the number of entities that migrate,
	// and of the imbalance before and after; see loadbalance.Change.
	Moved  int     `json:"moved"`
	Before float64 `json:"before"`
	After  float64 `json:"after"`
}

func (c *Rebalance) check() error {
	if c == nil {
		return nil
	}
	var m partition.Map
	if len(c.Map) > maxMap {
		return fmt.Errorf("map of %d bytes: the limit is %d", len(c.Map), maxMap)
	}
	if err := m.UnmarshalBinary(c.Map); err != nil {
		return err
	}
	if m.Version() != c.Number+1 || m.Len() != c.Regions || !slices.Equal(m.Layout(), c.Sheets) {
		return fmt.Errorf("change %d of %d regions has a map of version %d with %d regions", c.Number, c.Regions, m.Version(), m.Len())
	}
	return checkText("job", c.Job, 1, 64)
}

// fits reports whether the map has the regions and sheets of the job's epoch.
func (c *Rebalance) fits(j *Job) bool {
	return c.Regions == len(j.Owner) && slices.Equal(c.Sheets, j.Sheets)
}

func (s *State) rebalance(c *Rebalance) error {
	j, err := s.inEpoch(c.Job, c.Epoch, "a new map")
	if err != nil {
		return err
	}
	if c.Number != j.changes()+1 || !c.fits(j) {
		return fmt.Errorf("change %d of %d regions does not fit %s, which has had %d changes and has %d regions",
			c.Number, c.Regions, j.ID, j.changes(), len(j.Owner))
	}
	j.Balance = c
	s.put(j)
	return nil
}

// changes returns the number of Rebalance commands that have been applied to the job.
func (j *Job) changes() uint64 {
	if j.Balance == nil {
		return 0
	}
	return j.Balance.Number
}

// Map returns the encoded map that the job should use, or nil for the map that is derived from the
// scenario.
func (j *Job) Map() []byte {
	if j.Balance == nil || !j.Balance.fits(j) {
		return nil
	}
	return j.Balance.Map
}

// balancing is the coordinator's load balancing state for a run.
type balancing struct {
	*loadbalance.Balancer
	// current is the map that the members use; nil without a space.
	current  *partition.Map
	counters []loadbalance.Counters
	// lookahead is the least between any two regions.
	lookahead sim.Duration
	// surveyed is the number of the last cut for which load samples were requested, and planned
	// that of the last cut whose samples were passed to the balancer.
	surveyed, planned uint64
	// stopped is when the regions reached the last cut. deadline is when that cut stops waiting for
	// the log to commit a new map.
	stopped, deadline time.Duration
	// pause is the wall time for which the last cut that adopted a map stopped the run.
	pause time.Duration
}

// startBalancing creates the balancer for the run's shape.
func (c *conductor) startBalancing() error {
	r := c.run
	policy, err := loadbalance.ParsePolicy(r.job.Spec.Balance)
	if err != nil {
		return err
	}
	var lookahead sim.Duration
	if len(r.shape.Lookahead) > 0 {
		lookahead = slices.Min(r.shape.Lookahead)
	}
	if r.shape.Map == nil || len(r.job.Owner) == 1 {
		policy = loadbalance.Policy{}
	} else {
		policy = policy.AtLeast(lookahead)
	}
	nodes := make([]loadbalance.Node, len(r.members))
	for i := range r.members {
		m := &r.members[i]
		nodes[i] = loadbalance.Node{Regions: r.first[i+1] - r.first[i], Workers: m.workers, Capacity: m.capacity}
	}
	at := r.cutAt
	if r.job.Restore != nil {
		at = max(at, r.job.Restore.At)
	}
	r.balance = balancing{Balancer: loadbalance.New(policy, nodes, r.shape.Margin, at), counters: make([]loadbalance.Counters, len(r.job.Owner))}
	r.balance.lookahead = lookahead
	if policy.Mode == loadbalance.Auto {
		r.balance.SetTimes(lookahead, r.shape.End)
	}
	r.balance.stopped = c.clock.now
	r.balance.Observe(c.clock.now, at, c.counters())
	if r.shape.Map == nil {
		return nil
	}
	return r.balance.use(r.shape.Map)
}

func (b *balancing) use(encoded []byte) error {
	b.current = new(partition.Map)
	return b.current.UnmarshalBinary(encoded)
}

// counters returns the last reported load counters of all regions. In a large job, it adds the
// messages of the recorder and of the coordinator to their duties.
func (c *conductor) counters() []loadbalance.Counters {
	r := c.run
	list := r.balance.counters
	clear(list)
	var frames uint64
	for i := range r.members {
		copy(list[r.first[i]:r.first[i+1]], r.members[i].status.Counters)
		frames += r.members[i].status.Observed
	}
	recorder := &list[r.first[r.job.Recorder]]
	if !c.cfg.Duty.IsLarge(len(r.members)) {
		recorder.Duty = 0 // if its node has a spare core, a small job would lose much
		return list
	}
	recorder.Duty += duty.OfMessages(frames)
	if self := r.find(c.self); self >= 0 {
		list[r.first[self]].Duty += duty.OfMessages(c.messages)
	}
	return list
}

// observeLoad passes the current counters to the balancer.
func (c *conductor) observeLoad() {
	if r := c.run; r.step == stepRunning || r.step == stepCutting {
		r.balance.Observe(c.clock.now, r.reached(), c.counters())
	}
}

// mapPending reports whether the log holds a map that the members do not use yet.
func (r *run) mapPending() bool {
	return r.balance.current != nil && r.job.Map() != nil && r.job.changes() >= r.balance.current.Version()
}

// advanceCutForBalance brings the next cut forward if the load urgently needs a plan, or if a map
// was committed too late for its cut.
func (r *run) advanceCutForBalance() {
	if r.withholding || r.atHold() || r.atFence() || r.stopping || r.failure != nil {
		return
	}
	if r.mapPending() || r.balance.CannotWaitFor(r.cap) {
		r.cutSoon()
	}
}

// planned reports whether the cut that all regions have reached may start; it does not block. If a
// load balancing plan is due, it requests samples and returns false until they have arrived and any
// new map is committed to the log. It waits at most Config.AskEvery for the commit.
func (c *conductor) planned(floor sim.Time) bool {
	r := c.run
	b, cut := &r.balance, r.cut+1
	if b.surveyed < cut {
		b.stopped = c.clock.now
		if r.mapPending() || !b.Due(c.clock.now, floor) {
			return true
		}
		b.surveyed = cut
		for i := range r.members {
			c.send(i, &Survey{c.header(), cut, max(r.maxGranted(), r.cutAt)})
		}
	}
	if !r.all(func(m *member) bool { return m.surveyed != nil && m.surveyed.Cut == cut }) {
		return false
	}
	if b.planned < cut {
		b.planned, b.deadline = cut, 0
		c.planBalance(floor)
	}
	return r.mapPending() || c.clock.now >= b.deadline
}

// survey answers a Survey if it refers to the next cut.
func (a *Agent) survey(m *Survey) {
	if s := a.assignment; s.cut.number+1 == m.Cut && s.cut.done && s.finishing == nil {
		a.sendCoordinator(&Surveyed{s.header(), m.Cut, a.exec.Samples(m.At)})
	}
}

// closeBalance switches to the map on the agenda of a completed cut, and returns its lookahead
// matrix. It returns nil if the agenda has no map.
func (c *conductor) closeBalance() (*lbts.Matrix, error) {
	r := c.run
	b := &r.balance
	if r.agenda.Map == "" {
		return nil, nil
	}
	b.pause = c.clock.now - b.stopped
	b.Adopted(c.clock.now, b.pause, c.counters())
	c.counts.Balances++
	if err := b.use([]byte(r.agenda.Map)); err != nil {
		return nil, err
	}
	return matrix(len(r.job.Owner), r.members[0].done.Lookahead)
}

// adoptShape follows the members, who have dealt their entities out or have undone that. It returns
// the new lookahead matrix.
func (c *conductor) adoptShape(shape Shape) (*lbts.Matrix, error) {
	r := c.run
	r.shape = shape
	if err := c.startBalancing(); err != nil {
		return nil, err
	}
	return matrix(len(r.job.Owner), shape.Lookahead)
}

// planBalance proposes a better map, if the samples show one.
func (c *conductor) planBalance(at sim.Time) {
	r := c.run
	samples := make([][]loadbalance.Sample, len(r.job.Owner))
	for i := range r.members {
		copy(samples[r.first[i]:r.first[i+1]], r.members[i].surveyed.Samples)
	}
	change := r.balance.Plan(c.clock.now, at, r.balance.current, c.counters(), samples)
	if change == nil {
		return
	}
	number := r.job.changes() + 1
	encoded, _ := change.Map.WithVersion(number + 1).MarshalBinary() // never fails
	r.balance.deadline = c.clock.now + c.cfg.AskEvery
	c.proposeBy(&proposal{}, fmt.Sprintf("rebalance/%s/%d/%d", r.job.ID, r.job.Epoch, number), Command{Rebalance: &Rebalance{
		Job: r.job.ID, Epoch: r.job.Epoch, Number: number, Map: encoded, Regions: len(r.job.Owner), Sheets: r.job.Sheets,
		At: at, Moved: int(change.Moved), Before: change.Before, After: change.After,
	}})
}

// LoadStatus is what a Coordinator knows of the load of a job.
type LoadStatus struct {
	// Map is the map in use, or nil if there is no space.
	Map *partition.Map
	// Regions is indexed like Job.Owner.
	Regions []loadbalance.Load
	// Imbalance is the load of the busiest worker relative to the mean.
	Imbalance float64
	// Pause is how long the run stopped for the last new map under this coordinator.
	Pause time.Duration
}

func (b *balancing) status() LoadStatus {
	if b.Balancer == nil {
		return LoadStatus{}
	}
	return LoadStatus{b.current, b.Loads(), b.Imbalance(), b.pause}
}

// matrix builds the lookahead matrix from Shape.Lookahead and closes it over shortest paths.
func matrix(regions int, ahead []sim.Duration) (*lbts.Matrix, error) {
	m := lbts.FromList(regions, ahead)
	return m, m.Close()
}
