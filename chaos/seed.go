package chaos

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/link"
	"github.com/simnode/simnode/internal/protocol/nodeloop"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// stream is the random stream of one subsystem.
type stream struct{ sim.Rand }

// Each subsystem has its own stream, so that its draws do not depend on those of the others.
const (
	streamTopology sim.EntityID = iota + 1
	streamSettings
	streamProgram
	streamFaults
	streamNetwork
	streamLog
	streamWork
	streamUser
	streamGossip
	streamShots
	streamSaves
	streamArchive
	streamLosses
	streamLeaves
	streamPace
	streamCapacities
	streamMoves
	streamSteering
	streamSteps
	streamHops
	streamQueue
	streamParticipants
	streamWindows
	streamApart
	streamRelays
	streamRollOvers
	streamLasting
	streamFreedom
	streamStyle
	streamAims
	streamTeam
	streamEnds
	streamSequels
	streamDuty
	streamRefusal
)

func newStream(seed uint64, subsystem sim.EntityID) *stream {
	return &stream{sim.NewRand(seed, subsystem)}
}

// n returns a number in [0, n).
func (s *stream) n(n int) int { return int(s.IntN(int64(n))) }

// in returns a duration in [a, b).
func (s *stream) in(a, b time.Duration) time.Duration {
	if b <= a {
		return a
	}
	return a + time.Duration(s.IntN(int64(b-a)))
}

// exp returns an exponentially distributed duration.
func (s *stream) exp(mean time.Duration) time.Duration {
	return time.Duration(s.ExpDuration(sim.Duration(mean)))
}

// pick returns a random element of list.
func pick[T any](s *stream, list ...T) T { return list[s.n(len(list))] }

// settings holds everything that a seed draws, except for the faults and the programs.
type settings struct {
	roles   []control.Role
	workers []int
	// capacities maps a node to its capacity, if one is set. It is never iterated.
	capacities map[int]float64
	// labels maps a node to its labels, if it has any. It is never iterated.
	labels map[int]string
	// rates holds the speed of each node's clock, relative to simulated time.
	rates []float64

	config control.Config
	tick   time.Duration
	// batched makes a coordinator handle its waiting inputs in one StepAll call, not one Step each.
	batched bool
	// freedom lets members deal their entities out, or poll although they are few.
	freedom choice.Freedom
	// window is node.PartOptions.Window. The narrower it is, the fewer members are neighbours.
	window int
	// sums lets the members sum the values of counters and samples.
	sums bool
	// refusedAfter is the share of a job's time after which the recorder refuses, or 0.
	refusedAfter float64
	// synchronization applies to all jobs.
	synchronization lbts.Sync
	// areLarge is set if all jobs say that their state does not fit into one node.
	areLarge bool
	// relays is zero unless the members are grouped.
	relays nodeloop.Relays

	net  netSettings
	link link.Config

	// Timing of the replicated log: the heartbeat interval, the leader's lease, the election
	// timeout, and the mean delays of a commit and of replication to a follower.
	heartbeat, lease, election, commit, replicate time.Duration

	// Timing of gossip: the interval between rounds, and the silence after which a node is
	// considered dead.
	gossipEvery, suspect time.Duration

	// Mean durations of an iteration of the message loop, a time slice, the setup of a job, and one
	// write by the recorder.
	step, timeSlice, setup, write time.Duration
	sliceEvents                   uint64
	// Mean durations of writing one piece of a checkpoint, and of a sync.
	store, sync time.Duration
	flush       float64
	// Backlog limits: for the links in bytes, and for the disk in pending writes.
	fullLinks, fullDisk int
	// archive is the mean time to archive a checkpoint, or 0 if there is no archive.
	archive time.Duration

	jobs []jobSettings
	// limits lists what the operator sets.
	limits []limitChange
	// keepEnded is how long the cluster keeps the jobs that end. With 0, the user leaves them alone.
	keepEnded time.Duration
	// participants gives every job that can start participants.
	participants bool
}

type jobSettings struct {
	// followsLoss submits the job before its time if a worker is lost.
	followsLoss    bool
	sequel         sequel
	apart          []control.Apart
	program        uint64
	regions, nodes int
	trace          bool
	checkpoints    control.Checkpoints
	pace           float64
	balance        string
	priority       int
	timeLimit      time.Duration
	owner          string
	// maxNodes is the greatest number of nodes, or 0.
	maxNodes int
	study    team.Study
	// sweepRuns is the number of runs of a sweep, or 0 if the job is a run.
	sweepRuns int
	// leftPaused makes the user pause the job while others wait, until it is suspended for that.
	leftPaused bool
	// at is the time of submission, relative to the start of the cluster.
	at time.Duration
}

// netSettings describes how the network behaves while no fault is active.
type netSettings struct {
	// stream selects connections that preserve order and lose nothing until they break. Otherwise
	// each frame may be lost, duplicated, damaged or reordered.
	stream             bool
	delay, jitter      time.Duration
	loss, twice, harm  float64
	spike              float64 // probability of a much longer delay
	spikeDelay         time.Duration
	breaksAfterHealing float64 // probability that a stream resets after a partition
}

// drawSettings draws the settings of a seed.
func drawSettings(seed uint64) *settings {
	r := newStream(seed, streamTopology)
	s := &settings{}
	nodes := pick(r, 1, 2, 2, 3, 3, 3, 4, 4, 5, 6, 7, 8)
	for range nodes {
		role := pick(r, control.Both, control.Both, control.Both, control.Works, control.Coordinates)
		s.roles = append(s.roles, role)
		s.workers = append(s.workers, 1+r.n(2))
		s.rates = append(s.rates, 1)
	}
	if workers, voters := s.countRoles(); workers == 0 || voters == 0 {
		s.roles[0] = control.Both
	}
	workers, _ := s.countRoles()
	s.draw(newStream(seed, streamSettings))
	for range pick(r, 1, 1, 1, 2) {
		j := jobSettings{program: seed / programShare, trace: r.Bernoulli(0.5), at: r.in(0, 2*time.Second)}
		j.nodes = pick(r, workers, workers, 1+r.n(workers))
		j.regions = pick(r, 0, 1+r.n(8), 2+r.n(15))
		s.jobs = append(s.jobs, j)
	}
	s.drawSaves(newStream(seed, streamSaves))
	s.drawArchive(newStream(seed, streamArchive))
	s.drawPace(newStream(seed, streamPace))
	s.drawCapacities(newStream(seed, streamCapacities))
	s.window = pick(newStream(seed, streamWindows), -1, 0, 0, 1, 2, 8)
	s.drawFreedom(newStream(seed, streamFreedom))
	s.synchronization = [8]lbts.Sync{5: lbts.Speculative, 7: lbts.Auto}[seed%8]
	s.areLarge = seed%32 == 5
	s.config.Stint = time.Duration(1+seed/8%4) * 100 * time.Millisecond
	s.drawApart(newStream(seed, streamApart))
	s.sums = seed%sumShare == 1
	if seed%relayShare == 0 {
		s.drawRelays(newStream(seed, streamRelays))
	}
	if seed%dutyShare == dutyShare-1 {
		s.drawDuty(newStream(seed, streamDuty))
	}
	if seed%refusalShare == refusalShare-1 {
		s.drawRefusal(newStream(seed, streamRefusal))
	}
	return s
}

func (s *settings) drawFreedom(r *stream) {
	s.freedom = choice.Freedom{ChecksPromises: true, AlwaysPolls: r.Bernoulli(0.25)}
	if r.Bernoulli(0.2) {
		s.freedom.Dealing = choice.DealInTurn
	}
	if r.Bernoulli(0.5) {
		s.freedom.Windows = r.Uint64()
	}
}

// countRoles returns the numbers of nodes that work and that vote.
func (s *settings) countRoles() (workers, voters int) {
	for _, role := range s.roles {
		if role != control.Coordinates {
			workers++
		}
		if role != control.Works {
			voters++
		}
	}
	return workers, voters
}

// drawSaves draws the checkpoint schedules and the timing of checkpoint storage.
func (s *settings) drawSaves(r *stream) {
	ms := time.Millisecond
	for i := range s.jobs {
		c := &s.jobs[i].checkpoints
		if r.Bernoulli(0.6) {
			c.EverySim = pick(r, 500*sim.Millisecond, sim.Second, 3*sim.Second, 7*sim.Second)
		}
		if r.Bernoulli(0.5) {
			c.Every = int64(r.in(20*ms, pick(r, 100*ms, 2*time.Second)) / ms)
		}
		c.KeepLast, c.KeepEvery = r.n(4), uint64(r.n(4))
	}
	s.store, s.sync = r.in(ms/100, pick(r, ms, 10*ms)), r.in(ms, pick(r, 5*ms, 100*ms))
	s.config.SaveWait, s.config.RetryAfter = r.in(10*time.Second, 30*time.Second), r.in(50*ms, 2*time.Second)
	s.config.HolderWait, s.config.MostRecoveries = r.in(5*time.Second, 30*time.Second), 1000
}

// drawPace draws paces, the horizon, checkpoint intervals that adapt to their cost, and load
// balancing policies.
func (s *settings) drawPace(r *stream) {
	for i := range s.jobs {
		j := &s.jobs[i]
		if r.Bernoulli(0.15) {
			j.pace = pick(r, 3.0, 10, 100)
		}
		if r.Bernoulli(0.1) && j.checkpoints.Every > 0 {
			j.checkpoints.MTBF = pick(r, int64(1), 1000, 100_000)
		}
	}
	s.config.Horizon = pick(r, 0, 5*time.Millisecond, 250*time.Millisecond)
	for i := range s.jobs {
		s.jobs[i].balance = pick(r, "off", "auto", "every=cut", "every=1s,by=entities", "every=300ms,by=interaction")
	}
}

// programShare is the number of consecutive seeds that share a program, and so one reference run.
const programShare = 4

func (s *settings) draw(r *stream) {
	if r.Bernoulli(0.5) {
		for i := range s.rates {
			s.rates[i] = r.Uniform(0.8, 1.25)
		}
	}
	ms := time.Millisecond
	s.config = control.Config{
		PingEvery: r.in(50*ms, 250*ms), SilentAfter: r.in(500*ms, 1000*ms), LostAfter: r.in(3*time.Second, 5*time.Second),
		GoneAfter: r.in(8*time.Second, 15*time.Second), AskEvery: r.in(200*ms, 1000*ms), FloorEvery: r.in(1*ms, 100*ms), ExpectedNodes: 1,
	}
	s.tick = r.in(20*ms, 100*ms)
	s.batched = r.Bernoulli(0.7)
	s.net = netSettings{stream: r.Bernoulli(0.4), delay: r.in(ms/20, 2*ms), jitter: r.in(0, pick(r, ms/10, ms, 10*ms))}
	if r.Bernoulli(0.3) {
		s.net.spike, s.net.spikeDelay = r.Uniform(0, 0.02), r.in(10*ms, 200*ms)
	}
	s.net.breaksAfterHealing = r.Float64()
	s.link = link.Config{
		HelloEvery: r.in(50*ms, 300*ms), AckDelay: r.in(ms, 20*ms), AckBytes: pick(r, 64, 4<<10, 64<<10),
		Window: pick(r, 4<<10, 64<<10, 1<<20), Fragment: pick(r, 64, 1<<10, 64<<10), Ahead: pick(r, 4, 64),
		CompressAbove: pick(r, 0, 0, 512),
	}
	if !s.net.stream {
		s.link.Resend = r.in(10*ms, 50*ms)
		if r.Bernoulli(0.7) {
			s.net.loss = r.Uniform(0, pick(r, 0.01, 0.15))
			s.net.twice = r.Uniform(0, pick(r, 0.01, 0.2))
			s.net.harm = r.Uniform(0, 0.01)
		}
	}
	s.heartbeat = r.in(30*ms, 100*ms)
	s.lease = r.in(100*ms, 800*ms)
	s.election = r.in(200*ms, 1500*ms)
	s.commit, s.replicate = r.in(ms, 30*ms), r.in(ms, pick(r, 5*ms, 200*ms))
	s.gossipEvery, s.suspect = r.in(50*ms, 300*ms), r.in(500*ms, 3*time.Second)
	s.step, s.timeSlice = r.in(ms/100, ms/5), r.in(ms/10, pick(r, 4*ms, 20*ms))
	s.setup, s.write = r.in(ms, pick(r, 20*ms, 500*ms)), r.in(ms/100, ms)
	s.sliceEvents = pick(r, uint64(1), 4, 16, 64)
	s.flush = pick(r, 0.1, 0.5, 1)
	s.fullLinks, s.fullDisk = pick(r, 8<<10, 128<<10, 8<<20), pick(r, 8, 100, 10000)
}

// String describes the cluster in one line.
func (s *settings) String() string {
	links := "stream"
	if !s.net.stream {
		links = fmt.Sprintf("datagrams (loss %.3f, twice %.3f)", s.net.loss, s.net.twice)
	}
	if s.relays.Group > 0 {
		links += fmt.Sprintf(", a relay for %d members", s.relays.Group)
	}
	return fmt.Sprintf("roles %v, workers %v, %d jobs, links %s, delay %v, jitter %v", s.roles, s.workers, len(s.jobs), links, s.net.delay, s.net.jitter)
}
