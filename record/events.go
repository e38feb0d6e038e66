package record

import "github.com/simnode/simnode/sim"

func (r *Recorder) eventColumns() []column {
	columns := []column{{name: "time_ns", typ: integer}, {name: "priority", typ: text}, {name: "source", typ: unsigned},
		{name: "sequence", typ: unsigned}, {name: "entity", typ: unsigned}, {name: "kind", typ: text}, {name: "event", typ: text}}
	if r.prog.TraceDetails {
		columns = append(columns, column{"payload", text, true}, column{"log", text, true})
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
	if o.Op == sim.OpMove {
		if r.tracks == nil {
			return nil
		}
		return r.spool.add(o)
	}
	if r.lateEvents != nil {
		if err := r.spool.add(o); err != nil {
			return err
		}
	}
	if r.events == nil {
		return nil
	}
	return r.events.write(r.eventRow(o))
}

func (r *Recorder) eventRow(o *sim.Observation) []cell {
	m := sim.Message{Key: o.Key, Seq: o.Seq}
	r.names.text = r.names.text[:0]
	r.row = append(r.row[:0], intCell(int64(o.Time)), r.names.cell(m.Class()), uintCell(uint64(m.Source())),
		uintCell(o.Seq>>16), uintCell(uint64(o.Entity)), r.names.cell(r.kindName(o.Kind)), r.names.cell(r.prog.EventName(m.Event())))
	if r.prog.TraceDetails {
		payload, log := o.Details()
		r.row = append(r.row, textOrNull(payload), textOrNull(log))
	}
	return r.row
}

// arena is a reusable buffer for the names in an event's row, which avoids allocations.
type arena struct{ text []byte }

func (a *arena) cell(s string) cell {
	at := len(a.text)
	a.text = append(a.text, s...)
	return textCell(a.text[at:len(a.text):len(a.text)])
}
