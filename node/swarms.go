package node

import (
	"iter"
	"math"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// swarms reads the agents that the entities of one region hold, for the export, for snapshots and
// for the answers to questions. It changes no entity and runs no event. The region must not be
// running on another goroutine meanwhile.
type swarms struct {
	world  *world
	region int
	ents   *table
	// kinds gives the store that holds each kind's states.
	kinds []regionKind
	// obs takes the snapshots and the receipts of the export to the recorder.
	obs *obsBatch
	// sliceEnd is the region's, and is lowered when obs is full.
	sliceEnd *atomic.Uint64
}

// eachBatch yields the chosen agents of each entity of a kind that has some, in no particular order
// of the entities. The kind must have a table of agents. A batch is valid only during the call.
func (s *swarms) eachBatch(kind uint16, chosen agents.Selection, yield func(holder sim.EntityID, b *agents.Batch)) {
	table := s.world.declared.Agents[kind]
	var b agents.Batch
	s.ents.each(func(_ uint32, e *entity) {
		if e.kind != kind {
			return
		}
		if b.Select(table, s.kinds[kind].store.At(e.state), chosen); b.Len() > 0 {
			yield(e.id, &b)
		}
	})
}

// appendColumn appends the values of a result of columnOf.
func (s *swarms) appendColumn(list []float64, b *agents.Batch, column int) []float64 {
	if column >= 0 {
		return agents.Append(list, b, column)
	}
	value := math.NaN()
	if column == regionColumn {
		value = float64(s.region)
	}
	for range b.Len() {
		list = append(list, value)
	}
	return list
}

// collect adds the agents that a kind of entities holds to a snapshot.
func (s *swarms) collect(kind uint16, c *crowd.Collector) {
	s.ents.each(func(_ uint32, e *entity) {
		if e.kind == kind {
			c.Read(s.kinds[kind].store.At(e.state))
		}
	})
}

// observeStart observes the tracked swarms, once they have created their agents at time 0.
func (s *swarms) observeStart() {
	for _, tracked := range s.world.trackedSwarms {
		s.observe(tracked.kind, 0)
	}
}

// observeStep observes the tracked swarms whose step ends with a phase that has just run.
func (s *swarms) observeStep(phase int, at sim.Time) {
	for _, tracked := range s.world.trackedSwarms {
		if tracked.lastPhase == phase {
			s.observe(tracked.kind, at)
		}
	}
}

// observe observes the region's share of a snapshot. The recorder merges the shares of one time.
func (s *swarms) observe(kind uint16, at sim.Time) {
	c := crowd.ForTracks(s.world.prog, &s.world.declared, kind)
	s.collect(kind, c)
	o := sim.Observation{Series: sim.TraceSeries, Op: sim.OpMove, Time: at, Kind: kind,
		Key: sim.PhaseKey(0), Seq: uint64(s.region)<<16 | uint64(kind)}
	var encoded []byte
	for part := range c.Parts {
		encoded = tracks.AppendAgents(encoded[:0], part)
		o.Row = s.obs.newRow(len(encoded))
		copy(o.Row, encoded)
		*s.obs.next() = o
		o.Index++
	}
	if len(s.obs.obs) >= s.world.fullBatch {
		s.sliceEnd.Store(0)
	}
}

// exportIfDue exports the agents if the phase that opens is the first after an interval. Phases are
// never speculated, and no cut splits one, so each agent is then in exactly one region, and stays
// there until all regions have passed.
func (s *swarms) exportIfDue(phase int, at sim.Time) {
	w := s.world
	start := at - at%sim.Time(w.prog.Steps.Every)
	_, catchesUp := w.sink.(discard)
	if every := sim.Time(w.export.Every); catchesUp || phase > 0 || every == 0 || start%every != 0 {
		return
	}
	if receipt := s.export(start); len(receipt) > 0 {
		*s.obs.next() = observationOf(receipt, at, s.region)
	}
}

// export exports the agents of all swarms and of the grid, and all fields, as those of a time.
func (s *swarms) export(at sim.Time) agents.Receipt {
	var receipts []agents.Receipt
	for kind, table := range s.world.declared.Agents {
		if table != nil {
			receipts = append(receipts, s.world.export.Write(int64(at), kind, s.sampled(kind)))
		} else if s.world.exportedCells[kind] != nil {
			receipts = append(receipts, s.world.export.Write(int64(at), kind, s.inCells(kind, at)))
		}
	}
	return joinReceipts(receipts)
}

// sampled yields the agents of the export's sample, entity by entity.
func (s *swarms) sampled(kind int) iter.Seq[*agents.Batch] {
	return func(yield func(*agents.Batch) bool) {
		chosen := agents.Selection{Sample: s.world.export.Sample}
		more := true
		s.eachBatch(uint16(kind), chosen, func(_ sim.EntityID, b *agents.Batch) {
			more = more && yield(b)
		})
	}
}
