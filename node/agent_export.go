package node

import (
	"iter"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

// This file hands the agents of swarms to the writer of an agents.Export. Each region does that on
// its own worker when it opens the first phase of a step. Phases are never speculated, and no cut
// splits one, so each agent is then in exactly one region, and stays there until all have passed.

// exportIfDue exports the region's agents if the phase that opens is the first after an interval.
func (r *region) exportIfDue() {
	w, at := r.world, r.steps.at
	start := at - at%sim.Time(w.prog.Steps.Every)
	_, catchesUp := w.sink.(discard)
	if every := sim.Time(w.export.Every); catchesUp || r.steps.phase > 0 || every == 0 || start%every != 0 {
		return
	}
	if receipt := r.export(start); len(receipt) > 0 {
		*r.obs.next() = observationOf(receipt, at, r.id)
	}
}

// observationOf returns the observation that takes a receipt to the recorder.
func observationOf(receipt agents.Receipt, at sim.Time, region int) sim.Observation {
	return sim.Observation{Time: at, Key: sim.PhaseKey(0), Seq: uint64(region),
		Series: sim.TraceSeries, Op: agents.OpExported, Row: receipt}
}

// export exports the agents of all swarms in the region, as those of a time.
func (r *region) export(at sim.Time) agents.Receipt {
	var receipts []agents.Receipt
	for kind, table := range r.world.declared.Agents {
		if table != nil {
			receipts = append(receipts, r.world.export.Write(int64(at), kind, r.batches(kind)))
		}
	}
	return joinReceipts(receipts)
}

// batches yields the agents of the export's sample, entity by entity.
func (r *region) batches(kind int) iter.Seq[*agents.Batch] {
	return func(yield func(*agents.Batch) bool) {
		more, chosen := true, agents.Selection{Sample: r.world.export.Sample}
		r.eachBatch(uint16(kind), chosen, func(_ sim.EntityID, b *agents.Batch) { more = more && yield(b) })
	}
}

// exportFinal exports the agents of the local regions, which have stopped at the end of the run.
func (w *world) exportFinal(end sim.Time) agents.Receipt {
	regions := w.local()
	receipts := make([]agents.Receipt, len(regions))
	w.team.Each(len(regions), func(i int) { receipts[i] = regions[i].export(end) })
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
