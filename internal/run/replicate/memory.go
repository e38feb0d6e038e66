package replicate

import (
	"context"
	"errors"
	"runtime/debug"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
)

// A fork sets its model up several times, and may repeat the original run. A large model takes
// these steps one after the other, and frees the memory of each before the next. A small model does
// not spend time on that.

// largeModel is the size in bytes, of a model's entities or of its packed checkpoint, above which
// the model is large.
const largeModel = 32 << 20

// noteSize is given each program of a fork before it runs.
func (s *Snapshot) noteSize(p *sim.Program) {
	if !s.isLarge.Load() && footprint.Of(p) > largeModel {
		s.isLarge.Store(true)
	}
}

// collect returns the garbage of a large model to the system.
func (s *Snapshot) collect() {
	if s.isLarge.Load() {
		debug.FreeOSMemory()
	}
}

// dropStates drops the initial states and events of a program that will start from a checkpoint.
func dropStates(p *sim.Program) {
	for _, k := range p.Kinds {
		*k.InitialStore() = *k.NewStore()
	}
	p.Initial = nil
}

// errReplayFirst ends a fork of a large model whose results ask for rows from before the
// checkpoint. A replay beside the fork's final states would double the memory.
var errReplayFirst = errors.New("the original run must be repeated before the fork")

// replayIfLikely spares a large fork errReplayFirst if it lacks rows of a sim.FullTable, since a
// model declares such a table in order to read it. s may be nil.
func (s *Snapshot) replayIfLikely(ctx context.Context, fork *host.Simulation) {
	if !s.countsPast(fork.Program) || !s.isLarge.Load() || !fork.Program.ReadsStates() {
		return
	}
	for i, series := range fork.Program.Series {
		if series.Full && fork.Recorder.LacksRows(i) {
			_, _ = s.replay(ctx, fork.Program) // The error matters only if the results read the rows.
			return
		}
	}
}
