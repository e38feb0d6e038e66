package control

import (
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/sim"
)

// pausedAtEnd is a toy cluster whose job was paused while member b ran its last event.
type pausedAtEnd struct {
	*toyCluster
	t     *testing.T
	model *toyModel
}

// pauseAtEnd starts a job that ends at 60, and pauses it once b may run its event at time last.
func pauseAtEnd(t *testing.T, last sim.Time) pausedAtEnd {
	m := &toyModel{seed: 5, entities: 2, ahead: 100, end: 60, cutEvery: sim.Forever, stopper: -1}
	m.first = []toyEvent{{last, 0, 0, 0, 0}, {last, 1, 1, 1, 0}}
	roles := []Role{Both, Both, Coordinates, Coordinates}
	c := pausedAtEnd{newToyCluster(m, []string{"a", "b", "c", "d"}, roles, Config{}), t, m}
	c.submit(Spec{Regions: 2, Nodes: 2}, nil)
	c.lead(2)
	c.ticks(time.Second, func() { c.settleWithout("end of turn") })
	c.move(Paused)
	c.ticks(time.Second, func() { c.settleWithout("end of turn") })
	c.pass()
	if c.job().Phase != Paused || c.nodes[2].coord.Status().Floor != m.end {
		t.Fatalf("the job is not paused at its end:\n%s", c.describe())
	}
	return c
}

// settleWithout lets all happen that can, except the actions with the name.
func (c *toyCluster) settleWithout(name string) {
	for range 5000 {
		list := slices.DeleteFunc(c.actions(3), func(a toyAction) bool { return a.name == name })
		if len(list) == 0 {
			return
		}
		list[0].do()
	}
}

// ticksSeeing lets time pass for the leader, to which gossip shows nodes.
func (c *toyCluster) ticksSeeing(nodes []Node, d time.Duration, settle func()) {
	const step = 250 * time.Millisecond
	for range d / step {
		c.nodes[c.leader].now += step
		c.give(c.leader, Members{nodes})
		c.give(c.leader, Tick{})
		settle()
	}
}

func (c pausedAtEnd) pass() { c.ticks(2*time.Second, func() { c.settleWithout("") }) }

func (c pausedAtEnd) move(to Phase) {
	c.commit(Command{Key: string(to), Move: &Move{Job: "job-1", To: to}})
}

func (c pausedAtEnd) save(key string) {
	c.commit(Command{Key: key, Save: &Save{Job: "job-1"}})
	c.pass()
}

func (c pausedAtEnd) want(phase Phase, checkpoints int) {
	c.t.Helper()
	if job := c.job(); job.Phase != phase || len(job.Checkpoints) != checkpoints || job.Asked {
		c.t.Fatalf("the job is %s with %d checkpoints, want %s with %d:\n%s",
			job.Phase, len(job.Checkpoints), phase, checkpoints, c.describe())
	}
}

// wantRightEnd fails unless the job has ended as a sequential run does.
func (c pausedAtEnd) wantRightEnd() {
	c.t.Helper()
	if wrong := c.wrong + c.verdict(c.model); wrong != "" {
		c.t.Fatal(wrong)
	}
}

func TestJobPausedAtItsEndIsSavedAndSuspended(t *testing.T) {
	c := pauseAtEnd(t, 58)
	c.save("first")
	c.want(Paused, 1)
	c.lead(3)
	c.save("after a takeover")
	c.want(Paused, 2)
	c.move(Suspending)
	c.pass()
	c.want(Suspended, 3)
	c.move(Running)
	c.pass()
	c.wantRightEnd()
}

func TestJobPausedAtItsEndIsHandedOver(t *testing.T) {
	c := pauseAtEnd(t, 58)
	nodes := c.members()
	nodes[1].Draining = true
	c.ticksSeeing(nodes, 10*time.Second, func() { c.settleWithout("") })
	if job := c.job(); job.Phase != Paused || job.Asked || slices.Contains(job.Members, "b") {
		t.Fatalf("the job is %s on %v:\n%s", job.Phase, job.Members, c.describe())
	}
	c.move(Running)
	c.pass()
	c.wantRightEnd()
}

func TestJobPausedInItsLastInstantEndsRatherThanKeepASaveWaiting(t *testing.T) {
	c := pauseAtEnd(t, 59)
	c.save("too late")
	c.wantRightEnd()
}

func TestAJobThatOutrunsTheLogStillTakesItsClosingCheckpoint(t *testing.T) {
	m := &toyModel{seed: 5, entities: 2, ahead: 100, end: 60, cutEvery: sim.Forever, stopper: -1}
	m.first = []toyEvent{{10, 0, 0, 0, 0}, {10, 1, 1, 1, 0}}
	c := pausedAtEnd{newToyCluster(m, []string{"a", "b"}, []Role{Both, Both}, Config{Closing: true}), t, m}
	c.submit(Spec{Regions: 2, Nodes: 2}, nil)
	c.lead(0)
	for range 10 {
		if c.job().Phase == Initialising {
			break
		}
		c.ticks(250*time.Millisecond, func() { c.settleWithout("commit") })
		for _, proposed := range c.uncommitted {
			c.commit(proposed)
		}
		c.uncommitted = nil
	}
	c.ticks(time.Second, func() { c.settleWithout("commit") })
	c.pass()
	c.wantRightEnd()
	if saves := c.tally["Commit"]; saves != 1 {
		t.Errorf("the job has taken %d checkpoints, want the closing one", saves)
	}
}
