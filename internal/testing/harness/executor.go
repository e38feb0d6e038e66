package harness

import (
	"slices"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file completes a node.Part to a control.Executor. Checkpoints only take their time, and
// store nothing.

// withoutRestore stands for the methods of an executor that a job without failures never calls.
type withoutRestore struct{ control.Executor }

// Prepare implements control.Executor.
func (h *host) Prepare(job *control.Job, me int) {
	c := h.c
	part, err := c.Scenario.NewPart(job, node.PartOptions{
		Owner: job.Owner, Me: me, Workers: c.Workers, Wake: func() { h.add(nil, 0) },
		Freedom: choice.FreedomFor(job.Spec.Balance), Timer: h.timer,
	}, h.pay)
	if err != nil {
		h.Drop(err.Error())
		return
	}
	h.Part, h.job = part, job
	if me == job.Recorder {
		h.recording = newRecording(c.t.TempDir(), c.Scenario.Program(), len(job.Members))
	}
	part.Start()
	h.add(control.Prepared{Epoch: job.Epoch}, 0)
}

func (h *host) entities() (n int) {
	for _, region := range h.Stats() {
		n += region.Entities
	}
	return n
}

// Collect implements control.Executor. Its time counts as recording, since it encodes the observations.
func (h *host) Collect() (c control.Collected) {
	h.perform(&h.loop, &h.spent.Recording, func() { c = h.Part.Collect() })
	return c
}

// Release implements control.Executor.
func (h *host) Release(floor sim.Time, summing control.Summing, grid sums.Grid) {
	h.perform(&h.loop, &h.spent.Recording, func() { h.Part.Release(floor, summing, grid) })
}

// SetOnPace implements control.Executor. Workers on a virtual clock are never late.
func (h *host) SetOnPace(bool) {}

// SetTiming implements control.Executor. The harness measures a job's times itself.
func (h *host) SetTiming(lbts.Timing) {}

// Cut implements control.Executor.
func (h *host) Cut(t sim.Time) (parcels [][]byte, err error) {
	costs := &h.c.Costs
	h.cutBegan = h.c.now()
	h.charge(&h.spent.Cuts, costs.Cut+costs.Survey*time.Duration(h.entities()/h.c.Workers))
	h.perform(&h.loop, &h.spent.Cuts, func() { parcels, err = h.Part.Cut(t) })
	return parcels, err
}

// TakeParcel implements control.Executor.
func (h *host) TakeParcel(from int, data []byte) (err error) {
	h.perform(&h.loop, &h.spent.Cuts, func() { err = h.Part.TakeParcel(from, data) })
	return err
}

// EndCut implements control.Executor.
func (h *host) EndCut() (next []sim.Time, err error) {
	h.perform(&h.loop, &h.spent.Cuts, func() { next, err = h.Part.EndCut() })
	h.spent.InCuts += h.c.now() - h.cutBegan
	return next, err
}

// Samples implements control.Executor. It also waits for as long as the coordinator's plan takes.
func (h *host) Samples(t sim.Time) (samples [][]loadbalance.Sample) {
	h.perform(&h.loop, &h.spent.Cuts, func() { samples = h.Part.Samples(t) })
	time.Sleep(h.c.Costs.Sample * time.Duration(h.c.Nodes*len(slices.Concat(samples...))))
	return samples
}

// Checkpoint implements control.Executor.
func (h *host) Checkpoint(n uint64, _ sim.Time, _ int) {
	saved := control.Saved{Epoch: h.job.Epoch, Number: n, Part: control.CheckpointPart{Base: n}}
	for _, region := range h.Stats() {
		saved.Part.Regions = append(saved.Part.Regions, region.Region)
	}
	// The time is charged with the next batch of inputs, so it does not delay the end of the cut.
	h.add(nil, h.c.Costs.Save*time.Duration(h.entities()))
	time.AfterFunc(h.c.Costs.Sync, func() { h.add(saved, 0) })
}

// Finish implements control.Executor.
func (h *host) Finish(at sim.Time, _ control.Ending, reason string) {
	c := h.c
	if reason != "" {
		h.Drop(reason)
		return
	}
	c.mu.Lock()
	c.elapsed = max(c.elapsed, c.now(), h.recorder.freeAt) // a real run waits for a slow recorder
	c.mu.Unlock()
	if h.recording != nil {
		h.recording.end = at
	}
	var err error
	var encoder goroutine
	h.perform(&encoder, &h.spent.Results, func() {
		err = h.Result(at, func(piece []byte, last bool) error {
			h.add(control.FinalPart{Epoch: h.job.Epoch, Data: piece, Last: last}, 0)
			return nil
		})
	})
	h.await(&encoder)
	if err != nil {
		h.Drop(err.Error())
	}
}

func (h *host) Drop(reason string)                     { h.c.fail(h.name + ": " + reason) }
func (h *host) Committed(uint64, []control.Checkpoint) {}
func (h *host) Abandon(uint64)                         {}
func (h *host) TakeRestored(int, []byte, bool) error   { return nil }
