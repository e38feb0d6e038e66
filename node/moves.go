package node

import (
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// This file observes what the files of tracks are made from.

// tracked reports whether the current entity's moves are observed.
func (r *region) tracked() bool {
	t := r.world.tracks
	return t != nil && t.Kinds[r.self.kind]
}

// observePublication observes the publication that the current entity has just announced.
func (r *region) observePublication(m sim.Motion, publicType uint16, public sim.Body, first bool) {
	e := r.self
	move := tracks.Move{Action: tracks.Publish, Seq: e.seq, Motion: m, Public: tracks.AppendPublic(make([]byte, 0, 48), publicType, public)}
	if first {
		move.Label = r.world.prog.Kinds[e.kind].TrackLabel(e.id, r.kinds[e.kind].store.At(e.state))
	}
	r.observeMove(&move)
}

// observeLeave observes a hiding or a removal. seq must be above that of all earlier moves.
func (r *region) observeLeave(action tracks.Action, seq uint64) {
	r.observeMove(&tracks.Move{Action: action, Seq: seq})
}

func (r *region) observeMove(m *tracks.Move) {
	var buf [192]byte
	m.Time = r.msg.Time
	encoded := m.AppendRow(buf[:0])
	row := r.obs.newRow(len(encoded))
	copy(row, encoded)
	r.observe(sim.TraceSeries, sim.OpMove, 0, row)
}

// keepMove observes a move for the view. The observation uses up no index, since that would change
// the recording.
func (r *region) keepMove(action tracks.Action, seq uint64, m sim.Motion) {
	r.observeMove(&tracks.Move{Action: action, Seq: seq, Motion: m})
	r.obs.obs[len(r.obs.obs)-1].Op, r.observed = tracks.OpKept, r.observed-1
}
