package node

import "github.com/simnode/simnode/sim"

// trace observes the event that is about to be handled.
func (r *region) trace() {
	var details []byte
	if r.Logging() {
		details = r.world.prog.PayloadLine(r.msg.Event(), r.payloadAt(r.msg, r.blobs.data))
	}
	r.observe(sim.TraceSeries, sim.OpAdd, 0, details)
}

// Logging implements sim.Engine.
func (r *region) Logging() bool { return r.world.trace && r.world.prog.TraceDetails }

// Log implements sim.Engine. It appends to the event's trace, which is the first of the event's
// observations. These stay in the batch until the handler returns.
func (r *region) Log(line string) {
	first := len(r.obs.obs) - int(r.observed)
	for r.obs.obs[first].Index > 0 { // places are not counted in r.observed
		first--
	}
	o := &r.obs.obs[first]
	o.Row = sim.AppendLog(o.Row, line)
}
