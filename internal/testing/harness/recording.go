package harness

import (
	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// recording is the recorder's additional work. A real recorder takes all frames that have queued up
// at once, so this one keeps them until the next floor.
type recording struct {
	frames []node.ObservationFrame
	// received counts the frames of each member.
	received []uint64
	assembly *node.Assembly
	// end is the time at which the run has ended.
	end sim.Time
	// awaited counts the members whose part of the result is incomplete.
	awaited int
}

func newRecording(dir string, p *sim.Program, members int) *recording {
	return &recording{received: make([]uint64, members), assembly: node.NewAssemblyIn(dir, p, members), awaited: members}
}

// Counters implements control.Executor.
func (h *host) Counters() []loadbalance.Counters {
	list := h.Part.Counters()
	h.c.mu.Lock()
	defer h.c.mu.Unlock()
	list[0].Duty = duty.Time(h.recorder.serial)
	if h.c.Workers == 1 { // the recorder has no goroutine of its own
		list[0].Duty = duty.Time(h.spent.Recording)
	}
	return list
}

// Record implements control.Executor.
func (h *host) Record(from int, n uint64, frame []byte) error {
	r := h.recording
	r.frames = append(r.frames, node.ObservationFrame{From: from, Number: n, Data: frame})
	r.received[from] = n
	h.spend(&h.recorder, &h.spent.Recording, parallel.Took{Serial: forBytes(len(frame), h.c.Costs.RecordedByte)})
	return nil
}

// Floor implements control.Executor.
func (h *host) Floor(at sim.Time, counts []uint64) (err error) {
	r := h.recording
	h.perform(&h.recorder, &h.spent.Recording, func() { err = h.c.Scenario.Record(r.frames, at, counts) })
	r.frames = nil
	return err
}

// RecordFinal implements control.Executor. The run is over once the last piece is in the results.
func (h *host) RecordFinal(from int, data []byte, last bool) (err error) {
	r := h.recording
	h.perform(&h.recorder, &h.spent.Results, func() { _, err = r.assembly.Take(from, data, last) })
	if last {
		r.awaited--
	}
	if err != nil || r.awaited > 0 {
		return err
	}
	if err := h.Floor(r.end, r.received); err != nil {
		return err
	}
	h.perform(&h.recorder, &h.spent.Results, func() {
		if h.c.outcome, err = r.assembly.Outcome(r.end, control.EndReached); err == nil {
			err = h.c.Scenario.Conclude(h.c.outcome)
		}
	})
	if err == nil {
		h.await(&h.recorder)
		h.c.finish()
	}
	return err
}
