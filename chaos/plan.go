package chaos

import (
	"fmt"
	"math/bits"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
)

// kind is the kind of a fault.
type kind string

const (
	crash     kind = "crash"     // a process dies, and is restarted later or never
	pause     kind = "pause"     // a process is stopped, and continues later
	partition kind = "partition" // a group of nodes is cut off from the others
	isolate   kind = "isolate"   // a node is cut off from all others
	apart     kind = "apart"     // two nodes cannot reach each other
	oneWay    kind = "one-way"   // one node cannot send to another
	flap      kind = "flap"      // two nodes are repeatedly disconnected
	reset     kind = "reset"     // the connection between two nodes breaks
	elect     kind = "elect"     // the log holds a needless election
	ambush    kind = "ambush"    // the log holds an election when a cut or the end starts
	jump      kind = "jump"      // a node's clock jumps
	slow      kind = "slow"      // a node computes slowly
	slowDisk  kind = "disk"      // a node's disk is slow
	lag       kind = "lag"       // a node receives log entries late
	brake     kind = "brake"     // a user pauses the job and lets it continue
	steer     kind = "steer"     // a user pauses the job and advances it in steps
	stop      kind = "stop"      // a user stops the job
	snipe     kind = "snipe"     // a process with a given role is killed in a given phase
	leave     kind = "leave"     // a node shuts down gracefully and rejoins, in a given phase
	drain     kind = "drain"     // a node hands its regions over, exits and restarts
	join      kind = "join"      // a node is absent at first, and starts later
	upset     kind = "upset"     // a process is killed during the next handover
	unseat    kind = "unseat"    // an election is held during the next handover
	wipe      kind = "wipe"      // a process dies and its disk is erased
	flip      kind = "flip"      // a bit of a stored checkpoint flips
	stale     kind = "stale"     // a process is restarted with an old copy of its disk
	foreign   kind = "foreign"   // a process is restarted with a copy of another node's disk
	full      kind = "full"      // a disk is full
	cramped   kind = "cramped"   // a disk has room for the log, but not for checkpoints
	save      kind = "save"      // a user asks for a checkpoint
	suspend   kind = "suspend"   // a user suspends the job and resumes it
)

// leaderNode stands for the node that leads the log when the fault begins.
const leaderNode = -1

// fault is one planned fault.
type fault struct {
	kind  kind
	at    time.Duration
	lasts time.Duration // for a crash, 0 means permanent
	a, b  int           // the affected nodes, if the kind has any
	group uint          // for a partition, one bit per node
	// by is the size of a clock jump, the interval of a flap or steer, or how long a snipe, leave,
	// upset or unseat waits for its moment.
	by    time.Duration
	role  role    // for a snipe, the role of the process to kill
	phase phase   // the phase in which a snipe kills, or a leave exits and rejoins
	saved bool    // for a snipe, wait until a checkpoint has been committed
	times float64 // for slow and slowDisk, the slowdown factor
	// lasting is set for a fault that does not end by itself; see lasting.go.
	lasting bool
}

func nodeName(i int) string {
	if i == leaderNode {
		return "the leader"
	}
	return fmt.Sprintf("n%d", i)
}

func (f *fault) String() string {
	s := fmt.Sprintf("%9.3f s  %s", f.at.Seconds(), f.kind)
	switch f.kind {
	case crash, pause, isolate, lag, wipe, flip, stale, full, cramped, drain, join, upset:
		s += " " + nodeName(f.a)
	case foreign:
		s += " " + nodeName(f.a) + " of " + nodeName(f.b)
	case apart, flap, reset:
		s += " " + nodeName(f.a) + " and " + nodeName(f.b)
	case oneWay:
		s += " " + nodeName(f.a) + " to " + nodeName(f.b)
	case partition:
		var names []string
		for i := range bits.Len(f.group) {
			if f.group&(1<<i) != 0 {
				names = append(names, nodeName(i))
			}
		}
		s += " {" + strings.Join(names, " ") + "} from the others"
	case snipe:
		s += fmt.Sprintf(" %s in %s", f.role, f.phase)
	case leave:
		s += fmt.Sprintf(" %s in %s", nodeName(f.a), f.phase)
	case jump:
		s += fmt.Sprintf(" of %s by %v", nodeName(f.a), f.by)
	case slow, slowDisk:
		s += fmt.Sprintf(" %s, %.0f times", nodeName(f.a), f.times)
	}
	switch {
	case f.lasting, f.kind == crash && f.lasts == 0:
		s += " for good"
	case f.lasts > 0:
		s += fmt.Sprintf(" for %.3f s", f.lasts.Seconds())
	}
	if f.kind == flap || f.kind == steer {
		s += fmt.Sprintf(" every %v", f.by)
	}
	return s
}

// plan is the list of faults of a run.
type plan struct {
	faults []fault
	// fromJob makes fault times relative to the start of the first job, or to latestJob if no job
	// has started by then. Otherwise they are relative to the start of the cluster.
	fromJob bool
	// length is the time at which the last fault ends, relative to the origin that fromJob selects.
	length time.Duration
}

// latestJob is the longest time for which faults wait for a job to start.
const latestJob = 6 * time.Second

// drawPlan draws the faults of a seed. Their number, the weights of the kinds and the time window
// differ per seed, so that some runs have many faults of one kind.
func drawPlan(seed uint64, s *settings) *plan {
	r := newStream(seed, streamFaults)
	p := &plan{}
	count := pick(r, 0, 3, 6, 12, 20, 30)
	window := pick(r, 300*time.Millisecond, time.Second, 2*time.Second, 6*time.Second)
	p.fromJob = r.Bernoulli(0.8)
	all := []kind{crash, pause, partition, isolate, apart, oneWay, flap, reset, elect, ambush, jump, slow, slowDisk, lag, brake, stop, snipe, wipe, flip, stale, foreign, full, save, suspend}
	weights := make([]float64, len(all))
	for i, k := range all {
		weights[i] = r.Float64() * pick(r, 0.0, 1, 1, 3)
		switch k {
		case crash:
			weights[i] *= pick(r, 0.0, 0.3, 0.6)
		case stop:
			weights[i] *= pick(r, 0.0, 0.1, 0.3)
		case wipe, flip, stale, foreign, suspend:
			weights[i] *= pick(r, 0.0, 0.3, 1)
		case snipe:
			weights[i] *= pick(r, 1.0, 3, 6)
		case elect:
			weights[i] *= 3
		}
	}
	// Faults that destroy or alter durable data all hit the disk of victim, so that a good copy of
	// every part survives. The faults of drawLosses are the exception.
	victim := r.n(len(s.roles))
	for range count {
		if i := r.Pick(weights); i >= 0 {
			p.faults = append(p.faults, drawFault(r, all[i], s, window, victim))
		}
	}
	p.drawLosses(newStream(seed, streamLosses), s, window)
	p.drawLeaves(newStream(seed, streamLeaves), s, window)
	p.drawMoves(newStream(seed, streamMoves), s, window)
	p.drawSteering(newStream(seed, streamSteering), window)
	p.settle(s)
	return p
}

// drawLosses draws the almost simultaneous loss of two nodes, which may be partners, with their
// disks. It does so mostly for clusters with an archive.
func (p *plan) drawLosses(r *stream, s *settings, window time.Duration) {
	if nodes := len(s.roles); nodes > 1 && r.Bernoulli(map[bool]float64{true: 0.5, false: 0.05}[s.archive > 0]) {
		a, at := r.n(nodes), r.in(window/2, 3*window)
		for i := range 2 {
			p.faults = append(p.faults, fault{kind: wipe, a: (a + i) % nodes, at: at + r.in(0, 200*time.Millisecond), lasts: r.in(100*time.Millisecond, 12*time.Second)})
		}
	}
}

// drawLeaves draws nodes that shut down gracefully and rejoin.
func (p *plan) drawLeaves(r *stream, s *settings, window time.Duration) {
	if !r.Bernoulli(0.2) {
		return
	}
	for range 1 + r.n(4) {
		p.faults = append(p.faults, drawLeave(r, len(s.roles), 3*window, phase(r.n(int(phases)))))
	}
}

func drawLeave(r *stream, nodes int, within time.Duration, when phase) fault {
	f := fault{kind: leave, at: r.in(0, within), a: r.n(nodes), phase: when, by: r.in(100*time.Millisecond, 3*time.Second)}
	f.lasts = f.by + r.in(10*time.Millisecond, 3*time.Second)
	return f
}

func drawFault(r *stream, k kind, s *settings, window time.Duration, victim int) fault {
	nodes := len(s.roles)
	f := fault{kind: k, at: r.in(0, window), a: r.n(nodes), b: r.n(nodes), lasts: drawLength(r)}
	switch k {
	case crash:
		f.lasts = r.in(10*time.Millisecond, 3*time.Second)
		if r.Bernoulli(0.2) {
			f.lasts = 0
		}
	case snipe:
		f.role = role(r.n(int(roles)))
		f.phase = phase(r.n(int(phases)))
		f.lasts = r.in(10*time.Millisecond, 3*time.Second)
		f.saved, f.by = r.Bernoulli(0.7), r.in(0, 10*time.Second)
	case wipe, stale, foreign:
		f.a, f.lasts = victim, r.in(100*time.Millisecond, 3*time.Second)
	case flip:
		f.a, f.lasts = victim, 0
	case pause, isolate, slow:
		if r.Bernoulli(0.4) {
			f.a = leaderNode
		}
	case partition:
		f.group = uint(r.n(1 << nodes))
	case reset, elect, stop, save, suspend:
		f.lasts = 0
	case jump:
		f.lasts = 0
		f.by = r.in(-5*time.Second, 20*time.Second)
	case flap:
		f.by = r.in(10*time.Millisecond, 500*time.Millisecond)
	}
	switch k {
	case slow, slowDisk:
		f.times = r.Uniform(2, pick(r, 10.0, 100, 500))
	case apart, oneWay, flap, reset:
		if f.b == f.a {
			f.b = (f.a + 1) % nodes
		}
	}
	return f
}

// drawLength draws the duration of a fault. Most are too short for a node to be declared lost.
func drawLength(r *stream) time.Duration {
	switch x := r.Float64(); {
	case x < 0.85:
		return 10*time.Millisecond + r.exp(400*time.Millisecond)
	case x < 0.97:
		return r.in(time.Second, 6*time.Second)
	}
	return r.in(5*time.Second, 25*time.Second)
}

// settle makes permanent crashes temporary where the cluster or its jobs cannot spare the node, and
// computes the plan's length.
func (p *plan) settle(s *settings) {
	workers, voters := s.countRoles()
	spare, need := (voters-1)/2, 1
	for _, j := range s.jobs {
		if j.nodes != tooManyNodes {
			need = max(need, j.nodes)
		}
	}
	gone := make([]bool, len(s.roles))
	for i := range p.faults {
		f := &p.faults[i]
		if f.kind == crash && f.lasts == 0 && !gone[f.a] {
			votes, works := 0, 0
			if s.roles[f.a] != control.Works {
				votes = 1
			}
			if s.roles[f.a] != control.Coordinates {
				works = 1
			}
			if votes > spare || workers-works < need {
				f.lasts = time.Second
			} else {
				spare -= votes
				workers -= works
				gone[f.a] = true
			}
		}
		over := f.at + f.lasts
		if f.kind == snipe || f.kind == leave || f.kind == upset || f.kind == unseat {
			over += f.by
		}
		p.length = max(p.length, over)
	}
}

// without returns a copy of the plan without fault i.
func (p *plan) without(i int, s *settings) *plan {
	q := &plan{fromJob: p.fromJob}
	q.faults = append(append(q.faults, p.faults[:i]...), p.faults[i+1:]...)
	q.settle(s)
	return q
}
