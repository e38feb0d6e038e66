package node

import (
	"iter"
	"slices"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

// This file hands agents and fields to the writer of an agents.Export. During the run, each region
// exports its own on its own worker; see swarms.exportIfDue.

// setExport takes the export of a run, which may be nil.
func (w *world) setExport(export *agents.Export) {
	w.export = export
	if export != nil {
		w.exportedCells = w.declared.Cells()
	}
}

// cellsPerBatch is the number of rows from which inCells yields a batch.
const cellsPerBatch = 512

// inCells yields the sampled entities of a kind that occupies the grid, or the cells of a field. A
// region exports only the tiles that it owns, since its copies of other tiles are no entities.
func (s *swarms) inCells(kind int, at sim.Time) iter.Seq[*agents.Batch] {
	cells, store := s.world.exportedCells[kind], s.kinds[kind].store
	places := s.world.rs[s.region].view.places
	return func(yield func(*agents.Batch) bool) {
		var rows []agents.CellRow
		var b agents.Batch
		flush := func() bool {
			b.SelectCells(cells.Table, rows, s.world.export.Sample)
			rows = rows[:0]
			return b.Len() == 0 || yield(&b)
		}
		for slot := range s.ents.used {
			e := s.ents.at(slot)
			if e.flags&flagLive == 0 || int(e.kind) != kind {
				continue
			}
			place := places[slot]
			entity := agents.Entity{ID: uint64(e.id), State: store.At(e.state), Position: [3]float64{place.X, place.Y, place.Z}}
			rows = cells.Append(rows, entity, int64(at))
			if len(rows) >= cellsPerBatch && !flush() {
				return
			}
		}
		flush()
	}
}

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
	for _, r := range p.own { // the fields lack the writes of the last phase
		p.takeInbox(r)
		r.applyWrites(sim.Time(end))
	}
	return p.w.exportFinal(sim.Time(end))
}
