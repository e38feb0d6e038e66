package control

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"pgregory.net/rapid"
)

// This file simulates whole clusters: nodes with agents, coordinators and toy executors, ordered
// links with arbitrary delays, and a log whose leader changes.

type toyNode struct {
	name, boot string
	role       Role
	now        time.Duration
	agent      *Agent
	coord      *Coordinator
	exec       *toyExecutor
	inputs     []Input // from the executor, in order
	gathered   []Input // for the coordinator's next StepAll
	applied    int
	state      *State
	leads      bool
	stopped    bool // the process is frozen
	lags       bool // it receives no entries of the log
	notes      []Note
}

type toyCluster struct {
	cfg         Config
	nodes       []*toyNode
	links       map[[2]int][][]byte
	log         []Command
	latest      *State    // the state after all of log
	uncommitted []Command // proposed, but not committed yet
	term        uint64
	leader      int // -1: none
	held        map[string][]sim.Time
	epochs      map[string]uint64
	wrong       string
	steps       int
	tally       map[string]int
	trace       func(string, ...any)
	// mutate modifies a message in flight, or drops it by returning nil.
	mutate func(Message) Message
	// jump makes clocks jump.
	jump bool
	// harsh makes the leader change often.
	harsh bool
	// gather makes coordinators take their inputs in batches, through StepAll.
	gather bool
	// early is the toyExecutor.early of new executors.
	early string
	// ends holds the outcome of each epoch.
	ends map[uint64]toyEnd
	// disks holds each node's disk, by name.
	disks map[string]*toyDisk
	// crashes and saves are the remaining numbers of process kills and of checkpoint requests.
	crashes, saves int
	// archives enables the archiving of checkpoints.
	archives bool
	// archiveLosses is the remaining number of archived parts to lose.
	archiveLosses int
	// wipes and suspends are the remaining numbers of disk losses and of suspensions.
	wipes, suspends int
	// stuck marks the links that hold back their messages.
	stuck map[[2]int]bool
}

func (c *toyCluster) fail(format string, args ...any) {
	if c.wrong == "" {
		c.wrong = fmt.Sprintf(format, args...)
	}
}

func newToyCluster(m *toyModel, names []string, roles []Role, cfg Config) *toyCluster {
	c := &toyCluster{cfg: cfg, links: map[[2]int][][]byte{}, leader: -1, latest: &State{}, held: map[string][]sim.Time{}, epochs: map[string]uint64{}, tally: map[string]int{}, disks: map[string]*toyDisk{}, ends: map[uint64]toyEnd{}}
	c.disks[Archive] = &toyDisk{parts: map[toyPart][]byte{}}
	for i, name := range names {
		model := *m
		n := &toyNode{name: name, role: roles[i], boot: "1"}
		c.disks[name] = &toyDisk{parts: map[toyPart][]byte{}}
		n.exec = c.newExec(n, &model)
		n.agent, n.coord = NewAgent(name, n.boot, cfg, n.exec), NewCoordinator(name, cfg)
		n.state = &State{}
		c.nodes = append(c.nodes, n)
	}
	return c
}

func (c *toyCluster) newExec(n *toyNode, m *toyModel) *toyExecutor {
	runs := func(name string) bool {
		return slices.ContainsFunc(c.nodes, func(n *toyNode) bool { return n.name == name && !n.stopped })
	}
	return &toyExecutor{model: m, runs: runs, wrong: c.fail, disks: c.disks, self: n.name, early: c.early, committed: func(number uint64) bool {
		job := c.latest.Job(n.exec.job.ID)
		return job != nil && slices.ContainsFunc(job.Checkpoints, func(x Checkpoint) bool { return x.Number == number })
	}, input: func(in Input) {
		n.inputs = append(n.inputs, in)
		if r, ok := in.(Recording); ok {
			c.ends[r.Epoch] = toyEnd{n.exec.finished, slices.Clone(n.exec.seen)}
		}
	}}
}

// toyEnd is the recorder's state at the end of an epoch.
type toyEnd struct {
	finished *toyOutcome
	seen     []string
}

// restart replaces the process of a node. Only the log and the disk survive.
func (c *toyCluster) restart(i int) {
	n := c.nodes[i]
	n.boot += "'"
	n.gathered = nil
	n.inputs, n.applied, n.state, n.leads, n.stopped = nil, 0, &State{}, false, false
	model := *n.exec.model
	n.exec = c.newExec(n, &model)
	n.agent, n.coord = NewAgent(n.name, n.boot, c.cfg, n.exec), NewCoordinator(n.name, c.cfg)
	delete(c.held, n.name)
	delete(c.epochs, n.name)
	for j := range c.nodes {
		delete(c.links, [2]int{i, j})
		delete(c.links, [2]int{j, i})
	}
}

func (c *toyCluster) index(name string) int {
	return slices.IndexFunc(c.nodes, func(n *toyNode) bool { return n.name == name })
}

// give passes an input to those machines of node i that handle it.
func (c *toyCluster) give(i int, in Input) {
	n := c.nodes[i]
	switch x := in.(type) {
	case Lead, Follow, Members:
	case Heard:
		if !ForCoordinator(x.Message) {
			c.outputs(i, n.agent.Step(n.now, in))
		}
	default:
		c.outputs(i, n.agent.Step(n.now, in))
	}
	switch in.(type) {
	case Prepared, Progress, FinalPart, Recording, RestorePiece, RestoreEnded, Unreadable, Saved:
	default:
		if c.gather {
			n.gathered = append(n.gathered, in)
			break
		}
		c.outputs(i, n.coord.Step(n.now, in))
	}
	c.check(i)
}

func (c *toyCluster) outputs(i int, out []Output) {
	for _, o := range slices.Clone(out) {
		switch o := o.(type) {
		case Send:
			j := c.index(o.To)
			c.tally[strings.TrimPrefix(fmt.Sprintf("%T", o.Message), "*control.")]++
			c.show("%s -> %s %s", c.nodes[i].name, o.To, showMessage(o.Message))
			c.links[[2]int{i, j}] = append(c.links[[2]int{i, j}], Append(nil, o.Message))
		case Propose:
			c.show("%s proposes %s", c.nodes[i].name, showCommand(o.Command))
			data, err := MarshalCommand(o.Command)
			if err != nil {
				c.fail("command: %v", err)
			}
			cmd, err := UnmarshalCommand(data)
			if err != nil {
				c.fail("command: %v", err)
			}
			if c.leader == i {
				c.uncommitted = append(c.uncommitted, cmd)
			}
		case Note:
			c.show("%s notes: %s", c.nodes[i].name, o.Text)
			c.nodes[i].notes = append(c.nodes[i].notes, o)
		}
	}
}

func (c *toyCluster) show(format string, args ...any) {
	if c.trace != nil {
		c.trace(format, args...)
	}
}

// check verifies that the epoch and bounds of node i never decrease.
func (c *toyCluster) check(i int) {
	n := c.nodes[i]
	s := n.agent.Status()
	before := c.held[n.name]
	if s.Stage == Idle {
		delete(c.held, n.name)
		return
	}
	for r, t := range before {
		if c.epochs[n.name] == s.Epoch && s.Held[r] < t {
			c.fail("bound of region %d at node %s went from %v to %v", r, n.name, t, s.Held[r])
		}
	}
	if s.Epoch < c.epochs[n.name] {
		c.fail("node %s went from epoch %d to %d", n.name, c.epochs[n.name], s.Epoch)
	}
	c.held[n.name], c.epochs[n.name] = s.Held, s.Epoch
}

func (c *toyCluster) commit(cmd Command) {
	c.log = append(c.log, cmd)
	before := c.latest
	var answer Answered
	c.latest, answer = before.Apply(cmd)
	if answer.Error == "" && c.latest != before {
		c.checkApplied(before, &cmd)
	}
}

// checkApplied verifies an applied Recover or Commit against the contents of the disks.
func (c *toyCluster) checkApplied(before *State, cmd *Command) {
	if cmd.Recover != nil {
		c.tally["Recover"]++
		if cmd.Recover.Lost > 0 {
			c.tally["recovered from an older checkpoint"]++
			if job := before.Job(cmd.Recover.Job); !c.lacks(job, job.Newest()) {
				n := job.Newest()
				c.fail("checkpoint %d is given up, and all of it is there", n.Number)
			}
		}
		if r := cmd.Recover.Restore; r != nil && slices.ContainsFunc(r.Sources, func(s Source) bool { return s.Archive }) {
			c.tally["recovered from the archive"]++
		}
		if cmd.Recover.Restore != nil {
			c.tally["recovered from a checkpoint"]++
		}
	}
	if cmd.Commit == nil {
		return
	}
	c.tally["Commit"]++
	job := c.latest.Job(cmd.Commit.Job)
	n := job.Newest()
	if was := before.Job(job.ID).Newest(); was != nil && (n.Number <= was.Number || n.At < was.At || n.Epoch < was.Epoch) {
		c.fail("checkpoint %d at %d of epoch %d after %d at %d of epoch %d", n.Number, n.At, n.Epoch, was.Number, was.At, was.Epoch)
	}
	for i := range n.Parts {
		p := &n.Parts[i]
		for _, name := range []string{p.Member, p.Partner} {
			if name == "" {
				continue
			}
			whole, ok := c.disks[name].parts[toyPartOf(job, n.Number, i)]
			if !ok && c.disks[name].wiped {
				continue // the disk was wiped after Stored
			}
			if !ok {
				c.fail("checkpoint %d is committed and part %d is not on node %s", n.Number, i, name)
				return
			}
			size, rest := toyNumber(whole)
			if hashOf(slices.Concat(rest[:size], rest[size:])) != p.Root {
				c.fail("part %d of checkpoint %d on node %s is another one", i, n.Number, name)
			}
		}
	}
}

// apply applies the next entry of the log at a node.
func (c *toyCluster) apply(i int) {
	n := c.nodes[i]
	next, answer := n.state.Apply(c.log[n.applied])
	if answer.Error != "" {
		c.show("%s: %s", n.name, answer.Error)
	}
	n.state = next
	n.applied++
	if x := n.exec; x.job != nil {
		x.fence = next.Job(x.job.ID).Gate.Fence()
	}
	c.give(i, Applied{next})
}

// lead makes node i the leader, without telling the old one.
func (c *toyCluster) lead(i int) {
	n := c.nodes[i]
	for n.applied < len(c.log) {
		c.apply(i)
	}
	c.term++
	c.leader, n.leads = i, true
	c.give(i, Members{c.members()})
	c.give(i, Lead{c.term})
}

func (c *toyCluster) members() (list []Node) {
	for _, n := range c.nodes {
		list = append(list, Node{Name: n.name, Boot: n.boot, Role: n.role, Workers: 1, Alive: !n.stopped})
	}
	slices.SortFunc(list, func(a, b Node) int { return strings.Compare(a.Name, b.Name) })
	return list
}

// deliver delivers the next message from node i to node j.
func (c *toyCluster) deliver(i, j int) {
	link := c.links[[2]int{i, j}]
	c.links[[2]int{i, j}] = link[1:]
	m, err := Parse(link[0])
	if err != nil {
		c.fail("message: %v", err)
		return
	}
	if c.mutate != nil {
		if m = c.mutate(m); m == nil {
			return
		}
	}
	c.give(j, Heard{c.nodes[i].name, c.nodes[i].boot, m})
}

// job returns the last job.
func (c *toyCluster) job() *Job {
	if len(c.latest.Jobs) == 0 {
		return nil
	}
	return c.latest.Jobs[len(c.latest.Jobs)-1]
}

// submit puts a job into the log.
func (c *toyCluster) submit(spec Spec, from *Origin) {
	data := []byte("a scenario")
	hash := hashOf(data)
	key := fmt.Sprint(len(c.log))
	c.commit(Command{Key: "upload" + key, Upload: &Upload{Hash: hash, Size: len(data), Data: data}})
	c.commit(Command{Key: "submit" + key, Submit: &Submit{Name: "toy", Bundle: hash, Spec: spec, From: from}})
}

type toyAction struct {
	name string
	do   func()
}

// actions lists everything that can happen next. A time slice runs at most most events.
func (c *toyCluster) actions(most int) (list []toyAction) {
	for i, n := range c.nodes {
		if n.stopped {
			continue
		}
		if len(n.inputs) > 0 {
			list = append(list, toyAction{"input", func() {
				in := n.inputs[0]
				n.inputs = n.inputs[1:]
				c.give(i, in)
			}})
		}
		if len(n.gathered) > 0 {
			list = append(list, toyAction{"gathered", func() {
				ins := n.gathered
				n.gathered = nil
				c.outputs(i, n.coord.StepAll(n.now, ins))
			}})
		}
		if n.applied < len(c.log) && !n.lags {
			list = append(list, toyAction{"apply", func() { c.apply(i) }})
		}
		if n.exec.canWrite() {
			list = append(list, toyAction{"write", func() { n.exec.write() }})
		}
		for _, r := range n.exec.runnable() {
			list = append(list, toyAction{"turn", func() { n.exec.startSlice(r, most) }})
		}
		if n.exec.job != nil {
			for _, r := range n.exec.own() {
				if r.busy {
					list = append(list, toyAction{"end of turn", func() { n.exec.endSlice(r) }})
				}
			}
		}
		for j := range c.nodes {
			if len(c.links[[2]int{j, i}]) > 0 && !c.stuck[[2]int{j, i}] {
				list = append(list, toyAction{"deliver", func() { c.deliver(j, i) }})
			}
		}
		if n.leads && c.leader != i {
			list = append(list, toyAction{"depose", func() {
				n.leads = false
				c.give(i, Follow{})
			}})
		}
	}
	for k := range c.uncommitted {
		list = append(list, toyAction{"commit", func() {
			c.commit(c.uncommitted[k])
			c.uncommitted = slices.Delete(c.uncommitted, k, k+1)
		}})
	}
	return list
}

func (c *toyCluster) tick(d time.Duration) {
	for i, n := range c.nodes {
		if !n.stopped {
			n.now += d
			if c.jump && n.applied%3 == 0 {
				n.now += time.Duration(c.steps%7-3) * time.Hour
			}
			c.give(i, Members{c.members()})
			c.give(i, Tick{})
		}
	}
}

// play performs random actions until the job has ended everywhere or the cluster is stuck. user
// supplies additional actions. The result describes the failure, if any.
func (c *toyCluster) play(pick func(int) int, user func() []toyAction) string {
	idle := 0
	for c.wrong == "" {
		if c.steps++; c.steps > 50_000 {
			return "no end after 50,000 steps\n" + c.describe()
		}
		list := c.actions(1 + pick(8))
		if len(list) == 0 {
			if job := c.job(); job != nil && job.Phase.Ended() {
				break
			}
			if idle++; idle > 300 {
				return "nothing happens any more\n" + c.describe()
			}
		} else {
			idle = 0
		}
		if user != nil {
			list = append(list, user()...)
		}
		if len(list) == 0 || pick(40) == 0 {
			c.tick(time.Duration(pick(200)) * time.Millisecond)
			continue
		}
		a := list[pick(len(list))]
		c.tally[a.name]++
		a.do()
	}
	return c.wrong
}

func (c *toyCluster) describe() string {
	var b strings.Builder
	if j := c.job(); j != nil {
		fmt.Fprintf(&b, "job %s %s epoch %d %s\n", j.ID, j.Phase, j.Epoch, j.Reason)
	}
	for i, n := range c.nodes {
		fmt.Fprintf(&b, "%s: agent %+v\n", n.name, n.agent.Status())
		if i == c.leader {
			fmt.Fprintf(&b, "%s: coordinator %+v\n", n.name, n.coord.Status())
			for _, j := range n.coord.conductors {
				if j.run != nil && j.run.solver != nil {
					b.WriteString(j.run.solver.Describe())
				}
			}
		}
	}
	return b.String()
}

// verdict compares the job's outcome with that of a sequential run, and describes any difference.
func (c *toyCluster) verdict(m *toyModel) string {
	job := c.job()
	if !job.Phase.Ended() {
		return fmt.Sprintf("the job is %s\n%s", job.Phase, c.describe())
	}
	if job.Phase == Failed && strings.Contains(job.Reason, "no good copy is left") && c.lostPart(job) {
		return ""
	}
	if job.Phase == Done && job.Reason == "stopped while it was suspended" && c.tally["suspend"] > 0 && c.tally["stop"] > 0 {
		return ""
	}
	rec := c.ends[job.Epoch]
	if rec.finished == nil {
		return fmt.Sprintf("the job is %s: %s", job.Phase, job.Reason)
	}
	end := m.end
	if rec.finished.how == EndInterrupted {
		end = rec.finished.at
	}
	want := m.sequential(end)
	if rec.finished.at != want.at || rec.finished.how != want.how || rec.finished.failure != want.failure {
		return fmt.Sprintf("ended at %d, %d, %q; expected %d, %d, %q", rec.finished.at, rec.finished.how, rec.finished.failure, want.at, want.how, want.failure)
	}
	if !slices.Equal(rec.seen, want.seen) {
		return fmt.Sprintf("observed %v\nexpected %v", rec.seen, want.seen)
	}
	if want.how == EndFailed {
		if job.Phase != Failed || job.Reason != want.failure {
			return fmt.Sprintf("the job is %s: %q", job.Phase, job.Reason)
		}
		return ""
	}
	if job.Phase != Done || string(job.Result) != want.result() {
		return fmt.Sprintf("the job is %s with %q, expected %q", job.Phase, job.Result, want.result())
	}
	return ""
}

// lostPart reports whether injected faults have destroyed all copies of some part of each of the
// job's checkpoints.
func (c *toyCluster) lostPart(job *Job) bool {
	if c.tally["wipe"]+c.tally["rot"] == 0 {
		return false
	}
	for k := range job.Checkpoints {
		if !c.lacks(job, &job.Checkpoints[k]) {
			return false
		}
	}
	return len(job.Checkpoints) > 0
}

// lacks reports whether some part of a checkpoint has no copy.
func (c *toyCluster) lacks(job *Job, n *Checkpoint) bool {
	for i, p := range n.Parts {
		key, there := toyPartOf(job, n.Number, i), false
		for _, disk := range []string{p.Member, p.Partner, Archive} {
			if d := c.disks[disk]; d != nil && (disk != Archive || p.Archived) {
				_, here := d.parts[key]
				there = there || here
			}
		}
		if !there {
			return true
		}
	}
	return false
}

// archive copies a checkpoint of the current job to the archive, and records that in the log.
func (c *toyCluster) archive(pick func(int) int) {
	job := c.latest.Current()
	if job == nil || len(job.Checkpoints) == 0 {
		return
	}
	n := &job.Checkpoints[max(pick(len(job.Checkpoints)), pick(len(job.Checkpoints)))]
	if c.lacks(job, n) || !slices.ContainsFunc(n.Parts, func(p CheckpointPart) bool { return !p.Archived }) {
		return
	}
	for i, p := range n.Parts {
		key := toyPartOf(job, n.Number, i)
		for _, disk := range []string{p.Member, p.Partner} {
			if d := c.disks[disk]; d != nil && d.parts[key] != nil {
				c.disks[Archive].parts[key] = d.parts[key]
			}
		}
		if c.disks[Archive].parts[key] == nil {
			return
		}
	}
	c.tally["archived"]++
	c.commit(Command{Key: fmt.Sprint("archived", len(c.log)), Archived: &Archived{Job: job.ID, Number: n.Number}})
}

// loseArchivedPart deletes a random part from the archive.
func (c *toyCluster) loseArchivedPart(pick func(int) int) {
	keys := slices.SortedFunc(maps.Keys(c.disks[Archive].parts), func(a, b toyPart) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	if len(keys) > 0 {
		delete(c.disks[Archive].parts, keys[pick(len(keys))])
	}
}

func drawToy(r *rand.Rand) *toyModel {
	m := &toyModel{seed: r.Uint64(), entities: 2 + r.IntN(8), ahead: sim.Duration(1 + r.IntN(6)), end: sim.Time(20 + r.IntN(150)), cutEvery: sim.Forever, stopper: -1}
	if r.IntN(3) > 0 {
		m.cutEvery = sim.Duration(2 + r.IntN(40))
	}
	if r.IntN(3) == 0 {
		m.stopEvery = sim.Duration(3 + r.IntN(30))
		m.stopper, m.stopAfter = r.IntN(m.entities), 1+r.IntN(10)
	}
	if r.IntN(4) == 0 {
		m.failAfter = 1 + r.IntN(8)
		for range 1 + r.IntN(3) {
			m.failers = append(m.failers, r.IntN(m.entities))
		}
	}
	for k := range 1 + r.IntN(3*m.entities) {
		m.first = append(m.first, toyEvent{sim.Time(r.IntN(30)), r.IntN(m.entities), r.IntN(m.entities), uint64(k), r.IntN(12)})
	}
	return m
}

func patient() Config {
	return Config{RetryAfter: 50 * time.Millisecond, LostAfter: time.Hour, GoneAfter: time.Hour, FloorEvery: time.Millisecond}
}

// drawCluster draws a cluster with a job.
func drawCluster(r *rand.Rand) (*toyCluster, *toyModel) {
	m := drawToy(r)
	return drawOn(r, m, nil), m
}

// drawOn draws a cluster with a job for model m, which resumes from an archived checkpoint if from
// is not nil.
func drawOn(r *rand.Rand, m *toyModel, from *Origin) *toyCluster {
	var names []string
	var roles []Role
	workers := 1 + r.IntN(4)
	for i := range workers + r.IntN(3) {
		names = append(names, string(rune('a'+i)))
		roles = append(roles, Both)
		if i >= workers {
			roles[i] = Coordinates
		}
	}
	c := newToyCluster(m, names, roles, patient())
	spec := Spec{Regions: 1 + r.IntN(8), Nodes: workers}
	if r.IntN(2) == 0 {
		c.saves = 1 + r.IntN(4)
	}
	if r.IntN(3) == 0 {
		spec.Checkpoints.EverySim = sim.Duration(2 + r.IntN(40))
	}
	if r.IntN(4) == 0 {
		spec.Checkpoints.Every = int64(50 + r.IntN(1000))
	}
	spec.Checkpoints.KeepLast, spec.Checkpoints.KeepEvery = r.IntN(4), uint64(r.IntN(3))
	for range 1 + r.IntN(4)/3 {
		c.submit(spec, from)
	}
	if r.IntN(2) == 0 {
		c.crashes = 1 + r.IntN(4)
	}
	if r.IntN(4) == 0 {
		c.wipes = 1
	}
	if r.IntN(6) == 0 {
		c.suspends = 1 + r.IntN(2)
	}
	// This depends on the model's seed, so that it does not disturb the other draws from r.
	if c.archives = m.seed%5 < 2; c.archives {
		c.archiveLosses = int(m.seed / 5 % 3)
		c.wipes += 2
	}
	return c
}

// saveActions returns the actions that request a checkpoint or make a disk fail to write one.
func (c *toyCluster) saveActions(pick func(int) int) (list []toyAction) {
	if c.saves > 0 {
		list = append(list, toyAction{"save", func() {
			c.saves--
			if job := c.latest.Current(); job != nil {
				c.commit(Command{Key: fmt.Sprint("save", c.saves), Save: &Save{Job: job.ID}})
			}
		}})
		if pick(2) == 0 {
			list = append(list, toyAction{"failing disk", func() { c.nodes[pick(len(c.nodes))].exec.failSave = true }})
		}
	}
	return list
}

// crash kills the process of node i and restarts it at once.
func (c *toyCluster) crash(i int) {
	led := c.leader == i
	c.restart(i)
	if led {
		c.leader = -1
		if c.nodes[i].role != Works {
			c.lead(i)
		}
	}
}

// schedule plays one random schedule with changes of the leader, pauses, slow disks and stops.
func schedule(r *rand.Rand, pick func(int) int) (*toyCluster, string) {
	c, m := drawCluster(r)
	return c, c.disturb(m, r, pick)
}

func (c *toyCluster) disturb(m *toyModel, r *rand.Rand, pick func(int) int) string {
	changes, pauses, stops := r.IntN(6), r.IntN(3), 0
	if r.IntN(5) == 0 {
		stops = 1
	}
	backlogs := r.IntN(3)
	c.gather = m.seed%2 == 1
	rarely := 10 + r.IntN(300)
	if c.harsh {
		changes, rarely = 20, 8
	}
	keys := 0
	propose := func(to Phase) func() {
		return func() {
			keys++
			c.commit(Command{Key: fmt.Sprint("user", keys), Move: &Move{Job: "job-1", To: to}})
		}
	}
	user := func() (list []toyAction) {
		if c.leader < 0 {
			return []toyAction{{"lead", func() { c.lead(r.IntN(len(c.nodes))) }}}
		}
		// A pause, suspension or backlog always ends eventually.
		if job := c.latest.Job("job-1"); job != nil && job.Phase == Paused && pick(20) == 0 {
			return []toyAction{{"resume", propose(Running)}}
		}
		if job := c.latest.Job("job-1"); job != nil && job.Phase == Suspended && pick(20) == 0 {
			return []toyAction{{"revive", propose(Running)}}
		}
		for _, n := range c.nodes {
			if n.exec.backlog && pick(20) == 0 {
				return []toyAction{{"no backlog", func() { n.exec.backlog, n.exec.changes = false, true; n.exec.input(Progress{n.exec.epoch}) }}}
			}
		}
		if c.archives && pick(20) == 0 {
			c.archive(pick)
		}
		if pick(rarely) > 0 {
			return nil
		}
		if changes > 0 {
			list = append(list, toyAction{"lead", func() { changes--; c.lead(pick(len(c.nodes))) }})
		}
		if pauses > 0 {
			list = append(list, toyAction{"pause", func() { pauses--; propose(Paused)() }})
		}
		list = append(list, c.saveActions(pick)...)
		if c.archives {
			list = append(list, toyAction{"archive", func() { c.archive(pick) }})
			if c.archiveLosses > 0 && pick(4) == 0 {
				list = append(list, toyAction{"rot", func() { c.archiveLosses--; c.loseArchivedPart(pick) }})
			}
		}
		if c.crashes > 0 {
			list = append(list, toyAction{"crash", func() {
				c.crashes--
				c.crash(pick(len(c.nodes)))
			}})
		}
		if c.wipes > 0 {
			list = append(list, toyAction{"wipe", func() {
				c.wipes--
				i := pick(len(c.nodes))
				d := c.disks[c.nodes[i].name]
				clear(d.parts)
				d.wiped = true
				c.crash(i)
			}})
		}
		if c.suspends > 0 {
			list = append(list, toyAction{"suspend", func() { c.suspends--; propose(Suspending)() }})
		}
		if stops > 0 {
			list = append(list, toyAction{"stop", func() { stops--; propose(Stopping)() }})
		}
		if backlogs > 0 {
			list = append(list, toyAction{"backlog", func() {
				backlogs--
				if n := c.nodes[pick(len(c.nodes))]; n.exec.job != nil {
					n.exec.backlog, n.exec.changes = true, true
					n.exec.input(Progress{n.exec.epoch})
				}
			}})
		}
		return list
	}
	if wrong := c.play(pick, user); wrong != "" {
		return wrong
	}
	if job := c.job(); job.Epoch == 0 && job.Phase == Done {
		return ""
	}
	return c.verdict(m)
}

// TestMutantsAreFound shows that the checks can fail. It simulates machines that omit part of the
// protocol by modifying their messages, and expects each to be caught.
func TestMutantsAreFound(t *testing.T) {
	tier.Full(t)
	cases := []struct {
		name   string
		mutate func(m Message) Message
	}{
		{"does not wait for frames on the way at a takeover", func(m Message) Message {
			if x, ok := m.(*Settle); ok {
				clear(x.Frames)
			}
			return m
		}},
		{"forgets what is on the way", func(m Message) Message {
			if x, ok := m.(*Report); ok {
				for i := range x.Regions {
					x.Regions[i].Sent = nil
				}
			}
			return m
		}},
		{"grants without what they need", func(m Message) Message {
			if x, ok := m.(*Grants); ok {
				for i := range x.Grants {
					x.Grants[i].Needs = nil
				}
			}
			return m
		}},
		{"takes a cut for complete at a takeover", func(m Message) Message {
			if x, ok := m.(*Frozen); ok {
				x.CutDone = true
			}
			return m
		}},
		{"forgets cuts at a takeover", func(m Message) Message {
			if x, ok := m.(*Frozen); ok {
				x.CutNumber, x.CutAt, x.CutDone = 0, 0, true
			}
			return m
		}},
		{"forgets the end at a takeover", func(m Message) Message {
			if x, ok := m.(*Frozen); ok {
				x.Finishing = nil
			}
			return m
		}},
		{"forgets bounds that were given at a takeover", func(m Message) Message {
			if x, ok := m.(*Full); ok {
				for i := range x.Regions {
					x.Regions[i].Held = 0
				}
			}
			return m
		}},
		{"passes the floor before observations are in", func(m Message) Message {
			if x, ok := m.(*Floor); ok {
				clear(x.Frames)
			}
			return m
		}},
		{"forgets failures", func(m Message) Message {
			if x, ok := m.(*Report); ok {
				x.Failure = nil
			}
			return m
		}},
		{"forgets that an entity asked for the end", func(m Message) Message {
			if x, ok := m.(*Report); ok {
				x.StopAsked = false
			}
			return m
		}},
		{"forgets at a cut that a checkpoint was committed", func(m Message) Message {
			switch x := m.(type) {
			case *Cut:
				x.Last = 0
			case *Parcel:
				x.Last = 0
			case *rollCall:
				x.agenda.Last = 0
			}
			return m
		}},
		{"does not wait for parcels", func(m Message) Message {
			if x, ok := m.(*rollCall); ok {
				x.parcels = nil
			}
			return m
		}},
		{"loses what was restored", func(m Message) Message {
			if x, ok := m.(*Restored); ok {
				x.Data = nil
			}
			return m
		}},
		{"passes the time of a checkpoint without its floor", withoutFloor()},
		{"loses a batch", func(m Message) Message {
			if x, ok := m.(*Batch); ok && x.Number == 2 {
				return nil
			}
			return m
		}},
		{"reports a time too late", func(m Message) Message {
			if x, ok := m.(*Report); ok {
				for i := range x.Regions {
					x.Regions[i].Next = x.Regions[i].Next.Add(1)
				}
			}
			return m
		}},
	}
	// Few schedules catch these mutants, so the search starts at a seed that does. If the protocol
	// changes, the search continues from there and logs the seed to put here.
	first := map[string]uint64{
		"does not wait for frames on the way at a takeover": 292,
		"grants without what they need":                     461,
		"takes a cut for complete at a takeover":            903,
		"forgets bounds that were given at a takeover":      367,
		"forgets at a cut that a checkpoint was committed":  1466,
	}
	for _, x := range cases {
		t.Run(x.name, func(t *testing.T) {
			for i := range uint64(3000) {
				seed := first[x.name] + i
				r := rand.New(rand.NewPCG(seed, 3))
				c, m := drawCluster(r)
				c.mutate, c.harsh = x.mutate, true
				for _, n := range c.nodes {
					m.cutEvery = sim.Duration(3 + seed%8)
					n.exec.model.cutEvery = m.cutEvery
				}
				if wrong := c.disturb(m, r, r.IntN); wrong != "" {
					t.Logf("schedule %d: %.200s", seed, wrong)
					return
				}
			}
			t.Error("3000 schedules, none failed")
		})
	}
}

// withoutFloor returns a mutation that drops the Floor at the time of each checkpoint.
func withoutFloor() func(Message) Message {
	at := sim.Time(-1)
	return func(m Message) Message {
		switch x := m.(type) {
		case *Cut:
			if x.Save > 0 {
				at = x.At
			}
		case *Floor:
			if x.At == at {
				return nil
			}
		}
		return m
	}
}

// TestStoresThatLie checks that an executor is caught if it reports a part or its copy as durable
// without writing it.
func TestStoresThatLie(t *testing.T) {
	for _, early := range []string{"own", "copy"} {
		t.Run(early, func(t *testing.T) {
			for seed := range uint64(2000) {
				r := rand.New(rand.NewPCG(seed, 3))
				c, m := drawCluster(r)
				c.early = early
				for _, n := range c.nodes {
					n.exec.early = early
				}
				if wrong := c.disturb(m, r, r.IntN); wrong != "" {
					if !strings.Contains(wrong, "is not on node") {
						t.Errorf("schedule %d: %s", seed, wrong)
					}
					return
				}
			}
			t.Error("2000 schedules, none failed")
		})
	}
}

// TestFoundSchedules replays schedules that once failed.
func TestFoundSchedules(t *testing.T) {
	for _, x := range []struct {
		seed uint64
		why  string
	}{
		{17115, "the coordinator's word of a cut came after parcels of the cut after it"},
	} {
		r := rand.New(rand.NewPCG(x.seed, 3))
		if _, wrong := schedule(r, r.IntN); wrong != "" {
			t.Errorf("schedule %d (%s): %s", x.seed, x.why, wrong)
		}
	}
}

func TestSchedules(t *testing.T) {
	t.Parallel()
	count := uint64(600)
	if !tier.IsSlow() {
		count = tier.Pick[uint64](40, 150)
	}
	if os.Getenv("SIMNODE_LONG_TESTS") == "1" {
		count = 30_000
	}
	tally := map[string]int{}
	for seed := range count {
		r := rand.New(rand.NewPCG(seed, 3))
		c, wrong := schedule(r, r.IntN)
		if wrong != "" {
			t.Fatalf("schedule %d: %s", seed, wrong)
		}
		for k, n := range c.tally {
			tally[k] += n
		}
	}
	for _, k := range []string{"lead", "pause", "stop", "backlog", "Cut", "Parcel", "rollCall", "Batch", "Frozen", "Full", "Grants", "Report", "Floor", "Finish", "Final", "Observed", "depose", "gathered", "save", "crash", "Commit", "Recover", "Retrieve", "Restored", "Abandon", "Stored", "wipe", "suspend", "revive", "recovered from a checkpoint", "archive", "rot"} {
		if tally[k] < int(count)/100 {
			t.Errorf("%s came %d times only in all schedules", k, tally[k])
		}
	}
	t.Logf("%v", tally)
}

// TestSchedulesFromAnArchive runs a cluster until it has archived a checkpoint, and then resumes
// from that in another cluster, with different nodes and regions.
func TestSchedulesFromAnArchive(t *testing.T) {
	t.Parallel()
	count := uint64(400)
	if !tier.IsSlow() {
		count = tier.Pick[uint64](30, 100)
	}
	if os.Getenv("SIMNODE_LONG_TESTS") == "1" {
		count = 20_000
	}
	begun, again := 0, 0
	for seed := range count {
		r := rand.New(rand.NewPCG(seed, 5))
		first, m := drawCluster(r)
		enough := false
		first.play(r.IntN, func() []toyAction {
			if job := first.latest.Job("job-1"); first.leader >= 0 && job != nil && job.Epoch > 0 && !job.Phase.Ended() && r.IntN(20) == 0 {
				first.commit(Command{Key: fmt.Sprint("save", len(first.log)), Save: &Save{Job: job.ID}})
				first.archive(r.IntN)
				if first.tally["archived"] > 1+int(seed%4) {
					enough, first.wrong = true, "enough"
				}
			}
			if first.leader < 0 {
				return []toyAction{{"lead", func() { first.lead(r.IntN(len(first.nodes))) }}}
			}
			return nil
		})
		job := first.latest.Job("job-1")
		i := slices.IndexFunc(job.Checkpoints, func(c Checkpoint) bool { return c.Parts[0].Archived })
		if !enough || i < 0 {
			continue
		}
		begun++
		c := drawOn(r, m, NewOrigin("an archived run", job.Checkpoints[i]))
		for key, data := range first.disks[Archive].parts {
			if key.job == job.ID {
				c.disks[Archive].parts[toyPart{"", key.number, key.part}] = data
			}
		}
		if seed%2 == 0 {
			c.archiveLosses = 0
		}
		if wrong := c.disturb(m, r, r.IntN); wrong != "" {
			t.Fatalf("schedule %d: %s", seed, wrong)
		}
		for _, j := range c.latest.Jobs {
			if j.From != nil && j.Begun > j.From.Checkpoint.Number {
				again++
			}
			if j.Newest() != nil && j.Newest().Number < job.Checkpoints[i].Number {
				t.Fatalf("schedule %d: checkpoint %d after %d", seed, j.Newest().Number, job.Checkpoints[i].Number)
			}
		}
	}
	if begun < int(count)/5 || again == 0 {
		t.Errorf("%d jobs began from an archive, %d took checkpoints", begun, again)
	}
	t.Logf("%d jobs began from an archive, %d took checkpoints", begun, again)
}

func TestSchedulesShrinking(t *testing.T) {
	tier.Full(t)
	rapid.Check(t, func(t *rapid.T) {
		r := rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "world"), 3))
		choices := rapid.SliceOfN(rapid.IntRange(0, 1<<20), 0, 200).Draw(t, "choices")
		_, wrong := schedule(r, func(n int) int {
			if len(choices) == 0 {
				return r.IntN(n)
			}
			k := choices[0] % n
			choices = choices[1:]
			return k
		})
		if wrong != "" {
			t.Fatal(wrong)
		}
	})
}
