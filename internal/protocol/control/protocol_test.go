package control

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
)

// The tests in this file check the coordinator and the agent against faults and against known
// pitfalls of conservative synchronization.

// driver wraps a coordinator whose members are played by the test.
type driver struct {
	t     testing.TB
	c     *Coordinator
	now   time.Duration
	state *State
	shape Shape
	// floor is the floor that the members report in Frozen.
	floor sim.Time
}

// newDriver starts a job with one single-region member for each next event time, and returns the
// outputs with the first grants.
func newDriver(t testing.TB, shape Shape, next ...sim.Time) (*driver, []Output) {
	return newDriverOf(t, Submit{}, shape, next...)
}

// newDriverOf is newDriver for a job with a pace or a spec.
func newDriverOf(t testing.TB, job Submit, shape Shape, next ...sim.Time) (*driver, []Output) {
	d := &driver{t: t, c: NewCoordinator("m000", Config{FloorEvery: time.Hour}), shape: shape}
	data := []byte("x")
	s := must(t, &State{}, Command{Key: "u", Upload: &Upload{Hash: hashOf(data), Size: 1, Data: data}})
	job.Bundle = hashOf(data)
	s = must(t, s, Command{Key: "s", Submit: &job})
	start := &Start{Job: "job-1"}
	for i := range next {
		start.Members, start.Boots, start.Owner = append(start.Members, fmt.Sprintf("m%03d", i)), append(start.Boots, "1"), append(start.Owner, i)
	}
	d.state = must(t, s, Command{Key: "st", Start: start})
	d.state = must(t, d.state, Command{Key: "r", Move: &Move{Job: "job-1", To: Running, Epoch: 1}})
	d.step(Applied{d.state})
	return d, d.lead(1, make([]sim.Time, len(next)), next)
}

// lead starts a term in which the members report the given bounds and next event times.
func (d *driver) lead(term uint64, held, next []sim.Time) (out []Output) {
	d.step(Lead{term})
	n := len(next)
	for i := range next {
		d.hear(i, &Frozen{Header: d.head(), Sent: make([]uint64, n), CutDone: true, Floor: d.floor})
	}
	for i, t := range next {
		out = d.hear(i, &Full{Header: d.head(), Regions: []RegionState{{i, t, held[i]}}, Shape: d.shape})
	}
	return out
}

func (d *driver) head() Header { return d.c.conductors[0].header() }

func (d *driver) step(in Input) []Output {
	d.now += time.Millisecond
	return append([]Output(nil), d.c.Step(d.now, in)...)
}

func (d *driver) hear(i int, m Message) []Output {
	return d.step(Heard{fmt.Sprintf("m%03d", i), "1", m})
}

func (d *driver) report(i int, next sim.Time, more ...any) []Output {
	r := lbts.Report{Region: i, Next: next}
	for _, x := range more {
		switch x := x.(type) {
		case lbts.Sent:
			r.Sent = append(r.Sent, x)
		case lbts.Received:
			r.Received = append(r.Received, x)
		}
	}
	return d.hear(i, &Report{Header: d.head(), Regions: []lbts.Report{r}})
}

// granted formats the grants in out.
func granted(out []Output) string {
	var list []string
	for _, o := range out {
		if s, ok := o.(Send); ok {
			if g, ok := s.Message.(*Grants); ok {
				for _, x := range g.Grants {
					s := fmt.Sprintf("%d<%s", x.Region, showTime(x.Bound))
					for _, n := range x.Needs {
						s += fmt.Sprintf(" after %d#%d", n.From, n.Batch)
					}
					list = append(list, s)
				}
			}
		}
	}
	return strings.Join(list, ", ")
}

func (d *driver) want(out []Output, grants string) {
	d.t.Helper()
	if got := granted(out); got != grants {
		d.t.Errorf("granted %q, expected %q", got, grants)
	}
}

// chain returns a shape with a lookahead of 1 from region 0 to 1, and of 5 from region 1 to 2.
func chain() Shape {
	f := sim.Forever
	return Shape{End: 1000, CutEvery: f, Lookahead: []sim.Duration{f, f, f, 1, f, f, f, 5, f}}
}

// A message is still in flight when its sender reports a later time.
func TestMessageInFlightLimitsBounds(t *testing.T) {
	d, out := newDriver(t, chain(), 0, sim.Never, 3)
	d.want(out, "0<999, 2<6")
	d.want(d.report(0, 101, lbts.Sent{To: 1, Batch: 1, Least: 1}), "1<102 after 0#1")
	d.want(d.report(2, 6), "") // its bound cannot exceed 1 + 5
	d.want(d.report(1, 1, lbts.Received{From: 0, Batch: 1}), "")
	d.want(d.report(1, sim.Never), "2<107")
}

// Reports are taken at different moments.
func TestReportsAtDifferentMoments(t *testing.T) {
	f := sim.Forever
	d, out := newDriver(t, Shape{End: 1000, CutEvery: f, Lookahead: []sim.Duration{f, 1, f, f, f, f, 1, f, f}}, 10, 5, 4)
	d.want(out, "1<999, 2<7")
	d.want(d.report(1, 20, lbts.Sent{To: 0, Batch: 1, Least: 6}), "0<21 after 1#1")
	d.want(d.report(2, 7), "")
	d.want(d.report(0, 6, lbts.Received{From: 1, Batch: 1}), "")
	d.want(d.report(0, 21), "2<22")
}

// An idle region reports that it is idle. A region that does not report is named in a warning.
func TestSilentRegionIsNamed(t *testing.T) {
	d, _ := newDriver(t, Shape{End: 100, CutEvery: sim.Forever, Lookahead: []sim.Duration{1}}, 5, sim.Never, 7)
	d.report(0, sim.Never)
	var text string
	for range 300 {
		d.now += 50 * time.Millisecond
		d.hear(0, &Pong{d.head(), "running"})
		d.hear(2, &Pong{d.head(), "running"})
		for _, o := range d.step(Tick{}) {
			if n, ok := o.(Note); ok {
				text += n.Text + " " + strings.Join(n.Fields, " ") + "\n"
			}
		}
	}
	for _, sign := range []string{
		"node m001 has been silent for 2s", "said Full", "region 2 of node m002 at 7ns",
		"no region has passed 7ns", "region 2 last reported at mark",
	} {
		if !strings.Contains(text, sign) {
			t.Errorf("%q is not told:\n%s", sign, text)
		}
	}
	if out := d.report(2, sim.Never); !finishes(out) {
		t.Errorf("all are idle, but the run does not end: %v", out)
	}
}

func finishes(out []Output) bool {
	for _, o := range out {
		if s, ok := o.(Send); ok {
			if _, ok := s.Message.(*Finish); ok {
				return true
			}
		}
	}
	return false
}

// An event that migrates to a region at a cut may be earlier than other regions' events, but not
// earlier than the cut.
func TestMigrationAtCut(t *testing.T) {
	d, out := newDriver(t, Shape{End: 100, CutEvery: 10, Lookahead: []sim.Duration{2}}, 1, sim.Never, 30)
	d.want(out, "0<5")
	d.want(d.report(0, 21), "") // all have reached 10: a cut at 21
	for i, next := range []sim.Time{sim.Never, 22, 30} {
		out = d.hear(i, &CutDone{Header: d.head(), Number: 1, Next: []sim.Time{next}})
	}
	d.want(out, "1<26")
	for _, r := range d.c.Status().Regions {
		if r.Given < 21 {
			t.Errorf("a bound of %v after a cut at 21", r.Given)
		}
	}
	// A report of a time before the cut is refused.
	out = d.report(0, 20)
	if p, ok := out[len(out)-1].(Propose); !ok || p.Command.End == nil || !strings.Contains(p.Command.End.Reason, "node m000: report of region 0 refused") {
		t.Errorf("%+v", out)
	}
}

// A new coordinator starts from the Full messages, and no granted bound decreases.
func TestTakeoverKeepsBounds(t *testing.T) {
	d, out := newDriver(t, Shape{End: 1000, CutEvery: sim.Forever, Lookahead: []sim.Duration{3}}, 10, 11, 12)
	d.want(out, "0<14, 1<13, 2<13")
	out = d.lead(2, []sim.Time{14, 13, 13}, []sim.Time{15, 16, 12})
	d.want(out, "2<18")
	for i, r := range d.c.Status().Regions {
		if r.Given < []sim.Time{14, 13, 18}[i] {
			t.Errorf("region %d holds %v", i, r.Given)
		}
	}
	// Bounds that the reports contradict end the job.
	out = d.lead(3, []sim.Time{16, 13, 13}, []sim.Time{15, 16, 12})
	if p, ok := out[len(out)-1].(Propose); !ok || !strings.Contains(p.Command.End.Reason, "region 2 at 12ns can still reach it at 15ns") {
		t.Errorf("%+v", out)
	}
}

// TestJobSurvivesRepeatedTakeovers kills the leader at random points, up to 20 times in one run.
func TestJobSurvivesRepeatedTakeovers(t *testing.T) {
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 4))
		m := drawToy(r)
		m.end, m.failAfter, m.stopper = 150, 0, -1
		for k := range m.first {
			m.first[k].hops = 30
		}
		c := newToyCluster(m, []string{"a", "b", "c", "d"}, []Role{Both, Both, Both, Coordinates}, patient())
		c.submit(Spec{Regions: 5, Nodes: 3}, nil)
		c.lead(3)
		killed := 0
		wrong := c.play(r.IntN, func() []toyAction {
			if r.IntN(60) > 0 || killed == 20 {
				return nil
			}
			return []toyAction{{"kill", func() {
				// The old leader's uncommitted proposals are lost with it.
				killed++
				old := c.leader
				c.nodes[old].leads = false
				c.give(old, Follow{})
				c.uncommitted = nil
				c.lead(r.IntN(4))
			}}}
		})
		if wrong == "" {
			wrong = c.verdict(m)
		}
		if wrong != "" {
			t.Fatalf("seed %d: %s", seed, wrong)
		}
	}
}

// runToFirstBatch runs two members under coordinator c until a Batch has been sent. The returned
// function runs the cluster until nothing more can happen.
func runToFirstBatch(t *testing.T) (*toyCluster, func()) {
	m := &toyModel{seed: 5, entities: 4, ahead: 2, end: 60, cutEvery: sim.Forever, stopper: -1}
	for e := range m.entities {
		m.first = append(m.first, toyEvent{sim.Time(1 + 3*e), e, e, uint64(e), 8})
	}
	c := newToyCluster(m, []string{"a", "b", "c", "d"}, []Role{Both, Both, Coordinates, Coordinates}, Config{})
	c.submit(Spec{Regions: 2, Nodes: 2}, nil)
	c.lead(2)
	k := 0
	settle := func() {
		for range 5000 {
			list := c.actions(3)
			if len(list) == 0 {
				return
			}
			k++
			list[k%len(list)].do()
		}
	}
	for range 5000 {
		if c.tally["Batch"] > 0 {
			return c, settle
		}
		list := c.actions(3)
		k++
		list[k%len(list)].do()
	}
	t.Fatal("no batch was sent")
	return nil, nil
}

func (c *toyCluster) ticks(d time.Duration, settle func()) {
	for ; d > 0; d -= 250 * time.Millisecond {
		for i, n := range c.nodes {
			if !n.stopped {
				c.give(i, Members{c.members()})
			}
		}
		c.tick(250 * time.Millisecond)
		settle()
	}
}

// A member is frozen for 30 s, and the job continues without it in a new epoch. When the member
// wakes up, all its messages are refused.
func TestFrozenMemberIsReplacedAndRefused(t *testing.T) {
	c, settle := runToFirstBatch(t)
	b := c.nodes[1]
	b.stopped = true
	c.ticks(30*time.Second, settle)
	job := c.job()
	if job.Phase != Done || job.Epoch != 2 || len(job.Losses) != 1 ||
		!strings.Contains(job.Losses[0], "node b of job-1 was last heard from 3") {
		t.Fatalf("%s in epoch %d: %s, %v", job.Phase, job.Epoch, job.Reason, job.Losses)
	}
	if wrong := c.verdict(c.nodes[0].exec.model); wrong != "" {
		t.Fatal(wrong)
	}
	before := c.nodes[0].agent.Counts().OtherEpoch
	// The member wakes up, runs up to its bounds, and sends frames before it reads the log.
	b.stopped = false
	b.now += 30 * time.Second
	for range 50 {
		for _, r := range b.exec.own() {
			if r.busy {
				b.exec.endSlice(r)
			} else if len(b.exec.runnable()) > 0 {
				b.exec.startSlice(b.exec.runnable()[0], 5)
				break
			}
		}
		for len(b.inputs) > 0 {
			in := b.inputs[0]
			b.inputs = b.inputs[1:]
			c.give(1, in)
		}
	}
	c.links[[2]int{1, 0}] = append(c.links[[2]int{1, 0}], Append(nil, &Batch{Header: Header{Epoch: 1}, Number: 2}))
	settle()
	if after := c.nodes[0].agent.Counts().OtherEpoch; after == before {
		t.Error("nothing was refused")
	}
	if b.agent.Status().Stage != Idle || b.exec.dropped == "" {
		t.Errorf("%+v", b.agent.Status())
	}
	if c.wrong != "" {
		t.Error(c.wrong)
	}
}

// A coordinator is frozen while another takes over. When it wakes up, its grants are refused and it
// considers no member silent.
func TestStaleCoordinatorIsRefused(t *testing.T) {
	c, settle := runToFirstBatch(t)
	old := c.nodes[2]
	old.stopped = true
	c.lead(3)
	c.ticks(time.Second, settle)
	if job := c.job(); job.Phase != Done {
		t.Fatalf("%s: %s", job.Phase, job.Reason)
	}

	c, settle = runToFirstBatch(t)
	old = c.nodes[2]
	old.stopped = true
	c.lead(3)
	for range 40 { // until the members follow the new coordinator
		list := c.actions(3)
		list[0].do()
	}
	old.stopped = false
	old.now += time.Hour
	c.outputs(2, old.coord.Step(old.now, Tick{}))
	c.outputs(2, old.coord.Step(old.now, Heard{"a", "1", &Report{Header: Header{1, 1}}}))
	c.links[[2]int{2, 0}] = append(c.links[[2]int{2, 0}], Append(nil, &Grants{Header: Header{1, 1}, Serial: 1000, Grants: []lbts.Grant{{Region: 0, Bound: sim.Never}}}))
	settle()
	if n := c.nodes[0].agent.Counts().OldTerm; n == 0 {
		t.Error("nothing of the old term was refused")
	}
	if s := old.coord.Status(); s.Job != "" {
		t.Errorf("it still coordinates: %+v", s)
	}
	for _, n := range old.notes {
		t.Errorf("it noted %s", n.Text)
	}
	if wrong := c.verdict(c.nodes[0].exec.model); wrong != "" || c.wrong != "" {
		t.Error(wrong, c.wrong)
	}
}

// Links deliver each message once and in order, so a lost, duplicated or reordered event frame
// fails the job at once. Requests and their answers may be duplicated.
func TestLostDuplicatedAndReorderedMessages(t *testing.T) {
	for name, x := range map[string]struct {
		numbers []uint64
		sign    string
	}{
		"twice":       {[]uint64{1, 1}, "event frame 1 from node b arrived when 2 was expected"},
		"lost":        {[]uint64{2}, "event frame 2 from node b arrived when 1 was expected"},
		"out of turn": {[]uint64{2, 1}, "event frame 2 from node b arrived when 1 was expected"},
	} {
		t.Run(name, func(t *testing.T) {
			c, settle := runToFirstBatch(t)
			c.links = map[[2]int][][]byte{}
			for _, n := range x.numbers {
				c.links[[2]int{1, 0}] = append(c.links[[2]int{1, 0}], Append(nil, &Batch{Header: Header{Epoch: 1}, Number: n}))
			}
			settle()
			if job := c.job(); job.Phase != Failed || !strings.Contains(job.Reason, "node a cannot continue job-1: internal error: "+x.sign) {
				t.Errorf("%s: %s", job.Phase, job.Reason)
			}
		})
	}
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 8))
		c, m := drawCluster(r)
		var last [][2]int
		wrong := c.play(r.IntN, func() (list []toyAction) {
			if c.leader < 0 {
				return []toyAction{{"lead", func() { c.lead(r.IntN(len(c.nodes))) }}}
			}
			last = last[:0]
			for i := range c.nodes {
				for j := range c.nodes {
					if link := c.links[[2]int{i, j}]; len(link) > 0 && r.IntN(10) == 0 && repeatable(link[0]) {
						last = append(last, [2]int{i, j})
					}
				}
			}
			for _, k := range last {
				list = append(list, toyAction{"repeat", func() { c.links[k] = append([][]byte{c.links[k][0]}, c.links[k]...) }})
			}
			return list
		})
		if wrong == "" {
			wrong = c.verdict(m)
		}
		if wrong != "" {
			t.Fatalf("seed %d: %s", seed, wrong)
		}
	}
}

// repeatable reports whether a message may be duplicated, unlike numbered frames and reports.
func repeatable(data []byte) bool {
	m, _ := Parse(data)
	switch m.(type) {
	case *Assume, *Settle, *Cut, *Finish, *Grants, *Floor, *Frozen, *Full, *CutDone, *Recorded, *Ping, *Pong:
		return true
	}
	return false
}

// Clocks that jump back and forth by hours cause no loss of a member and change no result.
func TestClockJumpsAreHarmless(t *testing.T) {
	for seed := range tier.Pick[uint64](20, 100) {
		r := rand.New(rand.NewPCG(seed, 5))
		c, m := drawCluster(r)
		c.jump = true
		cfg := Config{FloorEvery: time.Millisecond, LostAfter: time.Hour, GoneAfter: 2 * time.Hour}
		c.cfg = cfg
		for _, n := range c.nodes {
			n.agent, n.coord = NewAgent(n.name, n.boot, cfg, n.exec), NewCoordinator(n.name, cfg)
		}
		if wrong := c.disturb(m, r, r.IntN); wrong != "" {
			t.Fatalf("seed %d: %s", seed, wrong)
		}
	}
}

// Late messages from a replaced process are harmless, and the job continues with the new process.
func TestReplacedProcessIsRefused(t *testing.T) {
	c, settle := runToFirstBatch(t)
	next := c.nodes[1].agent.Status().Sent[0] + 1
	zombie := Append(nil, &Batch{Header: Header{Epoch: 1}, Number: next, Data: appendToys(nil, []toyEvent{{1, 1, 0, 1, 1}})})
	c.restart(1)
	c.nodes[0].boot, c.nodes[1].boot = "1", "1'"
	settle()
	before := c.nodes[0].agent.Counts()
	c.links[[2]int{1, 0}] = [][]byte{zombie} // from the new process, as far as the link knows
	settle()
	after := c.nodes[0].agent.Counts()
	if after.OtherProcess == before.OtherProcess && after.OtherEpoch == before.OtherEpoch {
		t.Error("the frame was not refused")
	}
	c.ticks(time.Second, settle)
	if job := c.job(); job.Phase != Done || len(job.Losses) != 1 || !strings.Contains(job.Losses[0], "node b was restarted") {
		t.Errorf("%s: %s, %v", job.Phase, job.Reason, job.Losses)
	}
	if wrong := c.verdict(c.nodes[0].exec.model); wrong != "" {
		t.Error(wrong)
	}
	// The new process was a member only of the new epoch.
	if s := c.nodes[1].agent.Status(); s.Stage != Idle || c.nodes[1].exec.prepares != 1 {
		t.Errorf("%d jobs were set up, %+v", c.nodes[1].exec.prepares, s)
	}
	if c.wrong != "" {
		t.Error(c.wrong)
	}
}

// A silent member is lost once gossip also considers it dead, or after GoneAfter in any case. A
// member that answers pings is never lost.
func TestSilence(t *testing.T) {
	shape := Shape{End: 100, CutEvery: sim.Forever, Lookahead: []sim.Duration{1}}
	node := func(name, boot string, alive bool) Node {
		return Node{Name: name, Boot: boot, Role: Both, Workers: 1, Alive: alive}
	}
	for name, x := range map[string]struct {
		nodes []Node
		pongs bool
		after time.Duration // 0: never
	}{
		"gossip takes it for alive":     {[]Node{node("m000", "1", true), node("m001", "1", true)}, false, time.Minute},
		"gossip takes it for gone":      {[]Node{node("m000", "1", true), node("m001", "1", false)}, false, 3 * time.Second},
		"gossip knows it no more":       {[]Node{node("m000", "1", true)}, false, 3 * time.Second},
		"gossip knows another process":  {[]Node{node("m000", "1", true), node("m001", "2", true)}, false, 3 * time.Second},
		"gossip says nothing":           {nil, false, time.Minute},
		"it answers, whatever is said":  {[]Node{node("m000", "1", true), node("m001", "1", false)}, true, 0},
		"it answers and gossip is mute": {nil, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			d, _ := newDriver(t, shape, 5, 7)
			if x.nodes != nil {
				d.step(Members{x.nodes})
			}
			// Without gossip there is no node to recover on, so only the note shows the loss.
			lost := func(o Output) (reason string, ok bool) {
				switch o := o.(type) {
				case Propose:
					if o.Command.Team == nil { // otherwise it is the job's account
						return o.Command.Recover.Reason, true
					}
				case Note:
					return o.Text, strings.Contains(o.Text, "rolls back")
				}
				return "", false
			}
			begin := d.now
			for d.now < begin+90*time.Second {
				d.now += 200 * time.Millisecond
				d.hear(0, &Pong{d.head(), ""})
				if x.pongs {
					d.hear(1, &Pong{d.head(), "a long turn"})
				}
				for _, o := range d.step(Tick{}) {
					reason, ok := lost(o)
					if !ok {
						continue
					}
					after := d.now - begin
					if x.after == 0 || after < x.after || after > x.after+time.Second || !strings.Contains(reason, "node m001 of job-1 was last heard") {
						t.Fatalf("after %v: %s", after, reason)
					}
					return
				}
			}
			if x.after > 0 {
				t.Error("it was not lost")
			}
		})
	}
}

// Messages of an epoch that is not yet in the node's state are buffered, up to a limit.
func TestMessagesBeforeTheirEpoch(t *testing.T) {
	var inputs []Input
	exec := &toyExecutor{model: &toyModel{seed: 1, entities: 2, ahead: 1, end: 9, cutEvery: sim.Forever, stopper: -1}, wrong: t.Errorf, input: func(in Input) { inputs = append(inputs, in) }}
	a := NewAgent("m001", "1", Config{}, exec)
	d, _ := newDriver(t, Shape{End: 9, CutEvery: sim.Forever, Lookahead: []sim.Duration{1}}, 5, 7)
	if out := a.Step(0, Heard{"m000", "1", &Ping{Header{1, 1}}}); len(out) != 1 || showMessage(out[0].(Send).Message) != "Pong e1 t1 reading the log" {
		t.Errorf("%v", out)
	}
	a.Step(0, Heard{"m000", "1", &Assume{Header{1, 1}}})
	for range 2 * maxEarly {
		a.Step(0, Heard{"m000", "1", &Batch{Header: Header{Epoch: 7}, Number: 1, Data: make([]byte, 8192)}})
	}
	if s := a.Status(); s.Early == 0 || s.Early*8192 > maxEarlySize+8192 || a.Counts().Unkept != uint64(2*maxEarly+1-s.Early) {
		t.Errorf("%d are kept, %d not", s.Early, a.Counts().Unkept)
	}
	a.Step(0, Applied{d.state})
	out := a.Step(0, inputs[0])
	if len(out) != 1 || !strings.HasPrefix(showMessage(out[0].(Send).Message), "Frozen e1 t1") {
		t.Errorf("%v", out)
	}
	if a.Step(0, Heard{"m000", "1", &Assume{Header{0, 1}}}); a.Counts().OtherEpoch != 1 {
		t.Errorf("%+v", a.Counts())
	}
}

// Messages between members are never resent, so they must be addressed to the member's boot ID.
func TestMemberMessagesCarryBootID(t *testing.T) {
	job := &Job{Members: []string{"a", "b"}, Boots: []string{"1", "2"}, Epoch: 1}
	a := NewAgent("a", "1", Config{}, nil)
	a.assignment = newAssignment(job, 0)
	a.sendFrames(&Collected{Batches: []Outgoing{{To: 1, Number: 1}}})
	a.assignment.job.Recorder = 1
	a.sendFrames(&Collected{Observations: []byte{1}})
	a.finalPart(FinalPart{Epoch: 1})
	if len(a.out) != 3 {
		t.Fatalf("%d messages", len(a.out))
	}
	for _, out := range a.out {
		if s := out.(Send); s.To != "b" || s.Boot != "2" {
			t.Errorf("%T goes to process %q of %s", s.Message, s.Boot, s.To)
		}
	}
}

// Members that would compute different results fail the job, and the error names them.
func TestMembersThatDiffer(t *testing.T) {
	m := &toyModel{seed: 5, entities: 2, ahead: 2, end: 60, cutEvery: sim.Forever, stopper: -1, first: []toyEvent{{1, 0, 0, 1, 3}}}
	c := newToyCluster(m, []string{"a", "b"}, []Role{Both, Both}, Config{})
	c.nodes[1].exec.model.version = 1
	c.submit(Spec{Regions: 2, Nodes: 2}, nil)
	c.lead(0)
	if wrong := c.play(func(n int) int { return n - 1 }, nil); wrong != "" {
		t.Fatal(wrong)
	}
	if job := c.job(); job.Phase != Failed || !strings.Contains(job.Reason, "nodes a and b set job-1 up differently") {
		t.Errorf("%s: %s", job.Phase, job.Reason)
	}
}

// A member whose setup fails ends the job with its reason.
func TestSetupThatFails(t *testing.T) {
	m := &toyModel{seed: 5, entities: 2, ahead: 2, end: 60, cutEvery: sim.Forever, stopper: -1}
	c := newToyCluster(m, []string{"a", "b"}, []Role{Both, Both}, Config{})
	c.nodes[1].exec.refuse = "there is no model of that name"
	c.submit(Spec{Regions: 2, Nodes: 2}, nil)
	c.lead(0)
	if wrong := c.play(func(n int) int { return n - 1 }, nil); wrong != "" {
		t.Fatal(wrong)
	}
	if job := c.job(); job.Phase != Failed || job.Reason != "node b cannot continue job-1: the job cannot be set up: there is no model of that name" {
		t.Errorf("%s: %s", job.Phase, job.Reason)
	}
}

// A job fails, with every node's reason, if all nodes report that they cannot continue. It
// completes if one node can.
func TestJobFailsOnlyIfNoNodeCanContinue(t *testing.T) {
	for _, able := range []bool{false, true} {
		m := &toyModel{seed: 5, entities: 2, ahead: 2, end: 60, cutEvery: sim.Forever, stopper: -1}
		c := newToyCluster(m, []string{"a", "b", "c"}, []Role{Both, Both, Coordinates}, Config{UnableWait: 10 * time.Second})
		for _, n := range c.nodes[:2] {
			n.exec.refuse, n.exec.elsewhere = "the disk of "+n.name+" is full", true
		}
		if able {
			c.nodes[1].exec.refuse = ""
		}
		c.submit(Spec{Regions: 2, Nodes: 2}, nil)
		c.lead(2)
		if wrong := c.play(func(n int) int { return n - 1 }, nil); wrong != "" {
			t.Fatal(wrong)
		}
		job := c.job()
		if able && job.Phase != Done {
			t.Errorf("%s: %s", job.Phase, job.Reason)
		}
		if !able && (job.Phase != Failed || !strings.HasPrefix(job.Reason, "job-1 cannot continue because no usable node is left: ") ||
			!strings.Contains(job.Reason, "the disk of a is full") || !strings.Contains(job.Reason, "the disk of b is full")) {
			t.Errorf("%s: %s", job.Phase, job.Reason)
		}
	}
}

// One node cannot continue the job but stays up, and the other crashes. The job waits for the
// crashed node to return.
func TestCrashedNodeIsWaitedFor(t *testing.T) {
	d, _ := newDriver(t, Shape{End: 1000, CutEvery: sim.Forever, Lookahead: []sim.Duration{1}}, 1, 1)
	nodes := func(boot string, alive bool) Members {
		return Members{[]Node{{Name: "m000", Boot: "1", Role: Both, Workers: 1, Alive: true}, {Name: "m001", Boot: boot, Role: Both, Workers: 1, Alive: alive}}}
	}
	follow := func(out []Output) (recovered bool) {
		for _, o := range out {
			if p, ok := o.(Propose); ok {
				d.state = must(t, d.state, p.Command)
				d.step(Applied{d.state})
				recovered = recovered || p.Command.Recover != nil
			}
		}
		return recovered
	}
	d.step(nodes("1", true))
	if !follow(d.hear(0, &Broken{d.head(), "its disk is full", true})) {
		t.Fatal("the job does not go on on the other node")
	}
	d.step(nodes("1", false))
	for range 1200 { // ten minutes
		d.now += 500 * time.Millisecond
		follow(d.step(Tick{}))
	}
	if job := d.state.Job("job-1"); job.Phase.Ended() {
		t.Fatalf("%s: %s", job.Phase, job.Reason)
	}
	if !follow(append(d.step(nodes("2", true)), d.step(Tick{})...)) {
		t.Error("the job does not go on when the node is there again")
	}
}

func TestAssign(t *testing.T) {
	node := func(name string, workers int) Node {
		return Node{Name: name, Boot: "1", Role: Both, Workers: workers, Alive: true}
	}
	coordinator, dead, leaving := node("k", 4), node("d", 4), node("l", 4)
	coordinator.Role, dead.Alive, leaving.Leaving = Coordinates, false, true
	for _, x := range []struct {
		job      Job
		expected int
		nodes    []Node
		want     string
	}{
		{Job{}, 1, nil, "job-1 is waiting for 1 worker nodes, 0 available"},
		{Job{}, 3, []Node{node("a", 1), node("b", 1), coordinator, dead, leaving}, "job-1 is waiting for 3 worker nodes, 2 available"},
		{Job{}, 2, []Node{node("b", 1), node("a", 1)}, "[a b] [0 0 1 1]"},
		{Job{}, 1, []Node{node("a", 1), node("b", 3)}, "[a b] [0 0 1 1 1 1 1 1]"},
		{Job{Spec: Spec{Workers: 1}}, 1, []Node{node("a", 1), node("b", 3)}, "[a b] [0 0 1 1]"},
		{Job{Spec: Spec{Regions: 5}}, 1, []Node{node("a", 1), node("b", 1)}, "[a b] [0 0 0 1 1]"},
		{Job{MostRegions: 1}, 1, []Node{node("a", 1), node("b", 1)}, "[a] [0]"},
		{Job{Spec: Spec{Nodes: 2, Regions: 1}}, 9, []Node{node("a", 1), node("b", 1)}, "[a] [0]"},
	} {
		x.job.ID = "job-1"
		start, missing := startAlone(&x.job, x.nodes, x.expected)
		got := missing
		if start != nil {
			got = fmt.Sprint(start.Members, " ", start.Owner)
			if err := start.check(); err != nil {
				t.Error(err)
			}
		}
		if got != x.want {
			t.Errorf("%+v: %s, expected %s", x.job, got, x.want)
		}
	}
}

// A member that answers pings but not the coordinator's request is named in a warning.
func TestSlowAnswerIsNamed(t *testing.T) {
	c := NewCoordinator("m000", Config{})
	state := &State{LastEpoch: 1, Jobs: []*Job{{
		ID: "job-1", Phase: Running, Epoch: 1, Members: []string{"m000", "m001"}, Boots: []string{"x", "x"}, Owner: []int{0, 1},
	}}}
	var notes []string
	now := time.Duration(0)
	step := func(in Input) {
		for _, o := range c.Step(now, in) {
			if n, ok := o.(Note); ok {
				notes = append(notes, n.Text+" "+strings.Join(n.Fields, " "))
			}
		}
	}
	step(Applied{state})
	step(Lead{Term: 2})
	for range 600 {
		now += 50 * time.Millisecond
		for _, name := range []string{"m000", "m001"} {
			step(Heard{name, "x", &Pong{Header{1, 2}, "setting the job up"}})
		}
		step(Tick{})
	}
	if len(notes) != 1 || !strings.Contains(notes[0], "job-1 has waited for 10s") || !strings.Contains(notes[0], "m000, m001") {
		t.Errorf("told: %q", notes)
	}
}

// startAlone returns how a job would start as the only one, or else why it cannot.
func startAlone(job *Job, nodes []Node, expected int) (*Start, string) {
	if why := job.Obstacle(nodes, expected); why != "" {
		return nil, job.ID + " is " + why
	}
	job.Phase = Initialising
	state := &State{Jobs: []*Job{job}}
	ready := team.Schedule(state.Claims(nodes, expected)).Of(job.ID).Ready
	isReady := func(n Node) bool { return slices.Contains(ready, n.Name) }
	return assign(job, pool{there: nodes, offered: isReady}), ""
}
