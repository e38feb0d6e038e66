package node

import (
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

// This file hands the final agents of swarms to the writer of an agents.Export. During the run, each
// region exports its agents on its own worker; see swarms.exportIfDue.

// observationOf returns the observation that takes a receipt to the recorder.
func observationOf(receipt agents.Receipt, at sim.Time, region int) sim.Observation {
	return sim.Observation{Time: at, Key: sim.PhaseKey(0), Seq: uint64(region),
		Series: sim.TraceSeries, Op: agents.OpExported, Row: receipt}
}

// exportFinal exports the agents of the local regions, which have stopped at the end of the run.
func (w *world) exportFinal(end sim.Time) agents.Receipt {
	regions := w.local()
	receipts := make([]agents.Receipt, len(regions))
	w.team.Each(len(regions), func(i int) { receipts[i] = regions[i].swarms.export(end) })
	return joinReceipts(receipts)
}

// joinReceipts returns the first failure, or else all rows.
func joinReceipts(receipts []agents.Receipt) agents.Receipt {
	for _, receipt := range receipts {
		if receipt.Failure() != "" {
			return receipt
		}
	}
	return slices.Concat(receipts...)
}

// exportAtEnd exports the final agents of a run in one process. The regions of an interrupted run
// may have stopped in different steps, where an agent can be in two of them.
func (w *world) exportAtEnd(out *Outcome) error {
	if w.export == nil || out.Interrupted {
		return nil
	}
	return w.sink.Observe([]sim.Observation{observationOf(w.exportFinal(out.End), out.End, 0)})
}

// exportFinal implements agents.Export.Final.
func (p *Part) exportFinal(end int64) agents.Receipt {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waitForCapture()
	return p.w.exportFinal(sim.Time(end))
}
