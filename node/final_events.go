package node

import (
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// This file collects the events of sim.Builder.ReportPending at the end of a run.

// appendReported appends the events of the reported types that are still in the region's queue.
func (r *region) appendReported(list []declared.Pending, reported []declared.EventNumber) []declared.Pending {
	if len(reported) == 0 {
		return list
	}
	inspector{region: r}.eachPending(nil, func(m *sim.Message, _ [][]byte) bool {
		event := declared.EventNumber(m.Event())
		if m.Priority() <= sim.Statistics && slices.Contains(reported, event) {
			receiver := r.ents.at(place(m.Dst).slot())
			list = append(list, declared.Pending{Entity: uint64(receiver.id), Event: event})
		}
		return true
	})
	return list
}

const finalEventSize = 8 + 2

func appendFinalEvents(dst []byte, list []declared.Pending) []byte {
	dst = le.AppendUint32(dst, uint32(len(list)))
	for _, p := range list {
		dst = le.AppendUint64(dst, p.Entity)
		dst = le.AppendUint16(dst, uint16(p.Event))
	}
	return dst
}

func (d *reader) finalEvents() []declared.Pending {
	list := make([]declared.Pending, d.count(finalEventSize))
	for i := range list {
		list[i].Entity = d.Uint64()
		list[i].Event = declared.EventNumber(d.Uint16())
	}
	return list
}
