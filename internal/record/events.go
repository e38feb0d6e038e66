package record

import (
	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/sim"
)

func (r *Recorder) eventColumns() []column {
	columns := []column{{name: "time_ns", typ: integer}, {name: "priority", typ: text}, {name: "source", typ: unsigned},
		{name: "sequence", typ: unsigned}, {name: "entity", typ: unsigned}, {name: "kind", typ: text}, {name: "event", typ: text}}
	if r.prog.TraceDetails {
		columns = append(columns, column{"payload", text, true}, column{"log", text, true})
	}
	if r.prog.Profile {
		columns = append(columns, column{name: "wall_ns", typ: integer})
	}
	return columns
}

func textOrNull(text []byte) cell {
	if len(text) == 0 {
		return cell{null: true}
	}
	return textCell(text)
}

// trace records one handled event, at level raw, or one move of a track.
func (r *Recorder) trace(o *sim.Observation) error {
	if o.Op == agents.OpExported {
		return r.takeReceipt(o.Row)
	}
	if o.Op == sim.OpMove {
		if r.tracks == nil {
			return nil
		}
		return r.spoolMove(o)
	}
	if r.lateEvents != nil {
		plain := r.withoutLine(o)
		if err := r.spool.add(&plain); err != nil {
			return err
		}
	}
	if r.events != nil {
		r.queue.add(o)
	}
	return nil
}

func (r *Recorder) eventRow(o *sim.Observation, b *rowBuffer) {
	m := sim.Message{Key: o.Key, Seq: o.Seq}
	b.add(intCell(int64(o.Time)))
	b.addText(m.Class())
	b.add(uintCell(uint64(m.Source())))
	b.add(uintCell(o.Seq >> 16))
	b.add(uintCell(uint64(o.Entity)))
	b.addText(r.kindName(o.Kind))
	b.addText(r.eventName(m.Event()))
	if r.prog.TraceDetails {
		plain := r.withoutLine(o)
		payload, log := plain.Details()
		b.add(textOrNull(payload))
		b.add(textOrNull(log))
	}
	if r.prog.Profile {
		b.add(intCell(int64(o.Value)))
	}
}
