package harness

import (
	"slices"
	"time"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file completes a node.Part to a control.Executor. Recording and checkpoints only take their
// time, and store nothing.

// withoutRestore stands for the methods of an executor that a job without failures never calls.
type withoutRestore struct{ control.Executor }

// Prepare implements control.Executor.
func (h *host) Prepare(job *control.Job, me int) {
	c := h.c
	part, err := node.NewPart(c.t.Context(), c.Program(me, h.pay), node.PartOptions{
		Owner: job.Owner, Me: me, Workers: c.Workers, Observe: c.Costs.RecordedByte > 0, Wake: func() { h.add(nil, 0) },
		Freedom: choice.FreedomFor(job.Spec.Balance),
	})
	if err != nil {
		h.Drop(err.Error())
		return
	}
	h.Part, h.job = part, job
	part.Start()
	h.add(control.Prepared{Epoch: job.Epoch}, 0)
}

func (h *host) entities() (n int) {
	for _, region := range h.Stats() {
		n += region.Entities
	}
	return n
}

// Cut implements control.Executor.
func (h *host) Cut(t sim.Time) ([][]byte, error) {
	costs := &h.c.Costs
	h.charge(costs.Cut + costs.Survey*time.Duration(h.entities()/h.c.Workers))
	return h.Part.Cut(t)
}

// Samples implements control.Executor. It also takes the time of the coordinator's plan.
func (h *host) Samples(t sim.Time) [][]loadbalance.Sample {
	samples := h.Part.Samples(t)
	time.Sleep(h.c.Costs.Sample * time.Duration(h.c.Nodes*len(slices.Concat(samples...))))
	return samples
}

// Checkpoint implements control.Executor.
func (h *host) Checkpoint(n uint64, _ sim.Time, _ int) {
	saved := control.Saved{Epoch: h.job.Epoch, Number: n, Part: control.CheckpointPart{Base: n}}
	for _, region := range h.Stats() {
		saved.Part.Regions = append(saved.Part.Regions, region.Region)
	}
	// The time is owed by the next turn, so it does not delay the end of the cut.
	h.add(nil, h.c.Costs.Save*time.Duration(h.entities()))
	time.AfterFunc(h.c.Costs.Sync, func() { h.add(saved, 0) })
}

// Record implements control.Executor.
func (h *host) Record(_ int, _ uint64, frame []byte) error {
	h.charge(forBytes(len(frame), h.c.Costs.RecordedByte))
	return nil
}

// Finish implements control.Executor. The run is over once all members have been told.
func (h *host) Finish(at sim.Time, _ control.Ending, reason string) {
	c := h.c
	if reason != "" {
		h.Drop(reason)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.endedAt = at
	c.finished++
	if c.finished == c.Nodes {
		c.finish()
	}
}

func (h *host) Drop(reason string)                     { h.c.fail(h.name + ": " + reason) }
func (h *host) Floor(sim.Time, []uint64) error         { return nil }
func (h *host) Committed(uint64, []control.Checkpoint) {}
func (h *host) Abandon(uint64)                         {}
func (h *host) TakeRestored(int, []byte, bool) error   { return nil }
