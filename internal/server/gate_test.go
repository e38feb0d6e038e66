package server

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

const (
	carts    = 6
	cartStep = 20 * sim.Millisecond
	// cartSteps is the number of times that each cart asks before the end.
	cartSteps = 30
	cartpoles = "model: cartpole\nend: 590 ms\nparams: {carts: 6}\n"
)

func withPilot() control.Spec {
	return control.Spec{Regions: 3, Participants: []participant.Terms{{Name: "pilot"}}, Checkpoints: control.Checkpoints{EverySim: 7 * cartStep}}
}

// pilot balances the carts by their rows, so that a wrong row changes the run.
type pilot struct {
	*participant.Client
	t    *testing.T
	ctx  context.Context
	sent []sim.Input
	// asked counts the steps whose rows it has read.
	asked int
}

func newPilot(t *testing.T, c *api.Client, job string) *pilot {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	joined, err := session.Join(ctx, session.Attach(c, job), "pilot")
	must(t, err)
	joined.Patience = patience
	must(t, joined.Subscribe("balance", 0))
	return &pilot{Client: joined, t: t, ctx: ctx}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// flyTo takes steps until it has read the rows of that many, and queues the answers to the last.
func (p *pilot) flyTo(steps int) {
	p.t.Helper()
	table, err := p.Description.Table("balance")
	must(p.t, err)
	read, err := p.Description.Question(nil, []string{"angle"})
	must(p.t, err)
	number := func(row []byte, name string) float64 {
		for _, c := range table.Columns {
			if c.Name == name {
				break
			}
			row = row[c.Size:]
		}
		return math.Float64frombits(binary.LittleEndian.Uint64(row))
	}
	for ; p.asked < steps; p.asked++ {
		at := sim.Time(cartStep.Mul(int64(p.asked)))
		step, err := p.AdvanceTo(p.ctx, at+1, read)
		must(p.t, err)
		rows := step.Rows["balance"]
		if len(step.Refused) > 0 || rows.First != int64(carts*p.asked) || len(rows.Times) != carts || len(step.Read.IDs) != carts {
			p.t.Fatalf("step %d: %+v, rows %+v, read %+v", p.asked, step.Refused, rows, step.Read)
		}
		for i, id := range rows.Entities {
			row := rows.Data[i*len(rows.Data)/carts:]
			if rows.Times[i] != at || id != step.Read.IDs[i] || number(row, "angle") != step.Read.Values[0][i] {
				p.t.Fatalf("step %d: rows %+v, read %+v", p.asked, rows, step.Read)
			}
			right, value := number(row, "angle")+number(row, "spin") > 0, sim.InputValue{}
			if right {
				value.Whole = 1
			}
			p.Send(participant.Input{Entity: fmt.Sprint(uint64(id)), Name: "push", Values: map[string]any{"right": right}})
			p.sent = append(p.sent, sim.Input{Time: at + 1, Participant: "pilot", Sequence: uint64(len(p.sent) + 1), Entity: id, Name: "push", Values: []sim.InputValue{value}})
		}
	}
}

// land flies to the end, and compares the job with one process that has the inputs in a table.
func (p *pilot) land(n *Node, job string) {
	p.t.Helper()
	p.flyTo(cartSteps)
	step, err := p.AdvanceTo(p.ctx, p.Description.End, nil)
	if err != nil || !p.Over() || len(step.Rows["balance"].Times) > 0 {
		p.t.Fatalf("at the end: %+v, %v", step, err)
	}
	for range 2 { // the reply to the first may be lost
		_, err = p.Leave(p.ctx)
		must(p.t, err)
		if last := waitForEnd(p.t, client(p.t, n), job); last.Phase != control.Done || last.Reason != "" {
			p.t.Fatalf("%+v", last)
		}
	}
	if got := n.machine.state.Load().Job(job).Gate.Since(0); !reflect.DeepEqual(got, p.sent) {
		p.t.Errorf("the journal holds %d inputs:\n%v, not %d:\n%v", len(got), got, len(p.sent), p.sent)
	}
	plan, err := unpackHere("s.yaml", packed(p.t, file(p.t, cartpoles)), models.All(), control.Spec{})
	must(p.t, err)
	plan.Program.Journal = sim.NewJournal(p.sent)
	want, err := node.Run(p.ctx, plan.Program, node.Options{Regions: 1})
	must(p.t, err)
	if got := fetch(p.t, client(p.t, n), job).summary.Digest; got != fmt.Sprintf("%016x", want.Digest) {
		p.t.Errorf("digest %s, but %016x with a table", got, want.Digest)
	}
}

func waitsForPilot(t *testing.T, c *api.Client, job string) {
	t.Helper()
	await(t, c, job, "the wait for its participant", func(j *api.JobStatus) bool {
		return j.Phase == control.Running && j.Progress != nil && j.Progress.Reason == "waiting for participant pilot"
	})
}

// The node is lost between a checkpoint and the next, so the job repeats what the pilot has seen.
func TestParticipantOutlastsTheLossOfANode(t *testing.T) {
	t.Parallel()
	variant(t)
	for lost, name := range []string{"leader", "member"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes := testCluster(t, 3, nil)
			allVote(t, nodes...)
			nodes = leaderFirst(t, nodes)
			c, err := api.NewClient(api.ClientOptions{Address: nodes[lost].API() + "," + nodes[2].API()})
			must(t, err)
			t.Cleanup(c.Close)
			job := submit(t, c, file(t, cartpoles), withPilot())
			p := newPilot(t, c, job)
			p.flyTo(10)
			committed(t, nodes[2], job, 1)
			closed := make(chan error, 1)
			go func() { closed <- nodes[lost].Close() }()
			p.flyTo(12)
			must(t, <-closed)
			p.land(nodes[2], job)
			if j := nodes[2].machine.state.Load().Job(job); j.Recoveries == 0 || j.Restore == nil {
				t.Errorf("%d recoveries, from %+v", j.Recoveries, j.Restore)
			}
		})
	}
}

func TestParticipantOutlastsAHandover(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	first := testNode(t, "a", soonHandedOver)
	c := client(t, first)
	job := submit(t, c, file(t, cartpoles), withPilot())
	p := newPilot(t, c, job)
	p.flyTo(4)
	joinNode(t, "b", first, 0)
	runsOn(t, first, job, "a", "b")
	p.land(first, job)
}

//simnode:race
func TestJobIsSteeredWhileAParticipantHoldsTime(t *testing.T) {
	t.Parallel()
	nodes := testCluster(t, 2, func(c *Config) {
		if c.Expected, c.JobNodes, c.Role = 1, 1, control.Works; c.Name == "a" {
			c.Role = control.Coordinates // so the keeper has no member's program
		}
	})
	c, path := client(t, nodes[1]), file(t, cartpoles)
	first, job := submit(t, c, path, withPilot()), submit(t, c, path, withPilot())
	waitsForPilot(t, c, first)
	soon, cancel := context.WithTimeout(t.Context(), 150*time.Millisecond)
	defer cancel()
	if _, err := c.Exchange(soon, job, participant.Request{Participant: "pilot"}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the participant of a queued job did not wait: %v", err)
	}
	moveJob(t, c, first, control.Stopping)
	p, run := newPilot(t, c, job), session.Attach(c, job)
	if _, err := c.Exchange(p.ctx, first, participant.Request{Participant: "pilot"}); err == nil || !strings.Contains(err.Error(), "stopped by a user") {
		t.Errorf("the participant of a stopped job: %v", err)
	}
	for _, steps := range []int{0, 10} {
		p.flyTo(steps)
		waitsForPilot(t, c, job)
		must(t, run.Pause(p.ctx))
		if steps > 0 {
			saved, err := run.Save(p.ctx)
			if err != nil || saved.At != p.Now() {
				t.Fatalf("saved %+v at %v: %v", saved, p.Now(), err)
			}
		}
		must(t, run.Suspend(p.ctx))
		_, err := run.AwaitSuspended(p.ctx)
		must(t, err)
		must(t, run.Continue(p.ctx))
	}
	p.flyTo(15)
	w := &watched{t: t, c: c, job: job}
	w.await(func(s *view.State) bool { return s.Waiting == "waiting for participant pilot" })
	p.land(nodes[0], job)
	// The replay would be reported if it ended with another digest.
	w.goTo(sim.Time(cartStep))
	if s := w.until(view.Command{Action: "continue"}, func(s *view.State) bool { return s.Phase == view.Ended }); s.Problem != "" {
		t.Errorf("%+v", s)
	}
}

func awaitSuspension(t *testing.T, c *api.Client, job, why string) {
	t.Helper()
	await(t, c, job, "its suspension", func(j *api.JobStatus) bool {
		if j.Phase != control.Suspended || j.Progress == nil {
			return false
		}
		if got := j.Progress.Reason; !strings.Contains(got, why) || !strings.Contains(got, "simnode resume "+job) {
			t.Errorf("suspended because %q", got)
		}
		return true
	})
}

func TestSilentParticipantSuspendsTheJobAtEachResume(t *testing.T) {
	t.Parallel()
	c := client(t, testNode(t, "a", nil))
	spec := control.Spec{Participants: []participant.Terms{{Name: "pilot", Silence: 50 * time.Millisecond}}}
	job := submit(t, c, file(t, cartpoles), spec)
	for range 2 {
		awaitSuspension(t, c, job, "participant pilot was silent for 50ms at 0")
		must(t, session.Attach(c, job).Continue(t.Context()))
	}
}

func TestJobThatHasLostItsParticipantResumesWhereItWas(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", nil)
	c := client(t, n)
	spec := withPilot()
	spec.Checkpoints = control.Checkpoints{}
	job := submit(t, c, file(t, cartpoles), spec)
	p := newPilot(t, c, job)
	p.flyTo(10)
	reached := p.Now()
	lost := participant.Request{Participant: "pilot", Lost: true}
	for range 2 { // the reply to the first may be lost
		_, err := c.Exchange(p.ctx, job, lost)
		must(t, err)
		awaitSuspension(t, c, job, "participant pilot has ended without leaving")
	}
	if saved := n.machine.state.Load().Job(job).Newest(); saved == nil || saved.At != reached {
		t.Errorf("the job was at %v, and has the checkpoint %+v", reached, saved)
	}
	must(t, session.Attach(c, job).Continue(p.ctx))
	p.land(n, job)
}

func TestSilentParticipantIsReleased(t *testing.T) {
	t.Parallel()
	c := client(t, testNode(t, "a", nil))
	spec := control.Spec{Participants: []participant.Terms{{Name: "pilot", Silence: 50 * time.Millisecond, Release: true}}}
	job := submit(t, c, file(t, cartpoles), spec)
	if last := waitForEnd(t, c, job); last.Phase != control.Done || last.Reason != "" || last.Now != last.End {
		t.Errorf("%+v", last)
	}
	_, err := c.Exchange(t.Context(), job, participant.Request{Participant: "pilot"})
	if e, ok := errors.AsType[*participant.Error](err); !ok || e.Temporary || !strings.Contains(e.Text, job+" has ended") {
		t.Errorf("%v", err)
	}
	if err := c.Relay(t.Context(), "job-1", struct{}{}, new(any)); err == nil || !strings.Contains(err.Error(), "only the nodes of a local run") {
		t.Errorf("a relayed call: %v", err)
	}
}

func TestArchivedRunResumesWithItsParticipantAndInputs(t *testing.T) {
	t.Parallel()
	variant(t)
	where := t.TempDir()
	n := testNode(t, "a", func(c *Config) { c.Archive = where })
	c := client(t, n)
	job := submit(t, c, file(t, cartpoles), withPilot())
	p := newPilot(t, c, job)
	p.flyTo(5)
	_, err := p.Allow(p.ctx, p.Now()) // these inputs are in the checkpoint, but have yet to run
	must(t, err)
	saved, err := session.Attach(c, job).Save(p.ctx)
	must(t, err)
	archived(t, c, job, saved.Number)
	moveJob(t, c, job, control.Stopping)
	s := api.Submission{From: n.exec.runName(job), Spec: control.Spec{Participants: []participant.Terms{{Name: "other"}}}}
	if _, err = c.Submit(p.ctx, s); err == nil || !strings.Contains(err.Error(), "none can be added") {
		t.Errorf("another participant: %v", err)
	}
	s.Spec.Participants = nil
	job, err = c.Submit(p.ctx, s)
	must(t, err)
	p.Run = session.Attach(c, job)
	p.land(n, job)
	if table := fetch(t, c, job).files["inputs.csv"]; bytes.Count(table, []byte("push")) != carts*cartSteps {
		t.Errorf("inputs.csv:\n%s", table)
	}
}

// fuse is a model that panics at its input.
func fuse() sim.Model {
	return sim.Define(sim.Model{Name: "fuse", Summary: "blows", Doc: "A model for tests.", Source: "none", Check: "none", Version: 1},
		func(b *sim.Builder, _ *struct{}) error {
			b.SetEnd(sim.Time(sim.Second))
			kind := sim.DefineKind[probeState](b, "fuse", "blows")
			sim.Handle(kind, sim.DefineInput[sim.None](b, "light", "lights it"), func(*sim.Context, *probeState, sim.None) { panic("blown") })
			sim.Add(kind, sim.Vec{}, probeState{})
			return nil
		})
}

func TestJobThatFailsOnAnInputKeepsItsInputs(t *testing.T) {
	t.Parallel()
	o := session.Options{Models: []sim.Model{fuse()}, File: file(t, "model: fuse\n"), Participants: withPilot().Participants}
	c := client(t, testNode(t, "a", func(c *Config) { c.Models = o.Models }))
	job, err := session.Submit(t.Context(), c, "", o)
	must(t, err)
	p, err := session.Join(t.Context(), job, "pilot")
	must(t, err)
	p.Send(participant.Input{Entity: "1", Name: "light"})
	if _, err = p.AdvanceTo(t.Context(), 5, nil); err == nil || !strings.Contains(err.Error(), "blown") {
		t.Errorf("%v", err)
	}
	if files := fetch(t, c, job.ID).files; !bytes.Contains(files["inputs.csv"], []byte("light")) {
		t.Errorf("%s", files)
	}
}
