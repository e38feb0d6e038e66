package node

import "github.com/simnode/simnode/node/internal/undo"

// sizeSamples is roughly the maximum number of states that are sampled to estimate the mean size.
const sizeSamples = 1024

// stateKilobytes estimates the mean size of the local states, in whole kilobytes. Tiles, and states
// that a model encodes itself, count as empty. No region may be running.
func (w *world) stateKilobytes() int {
	local := w.local()
	layouts := make([]*undo.Layout, len(w.prog.Kinds))
	var bytes, sampled uintptr
	for _, r := range local {
		// An odd stride does not fall in step with two kinds that alternate.
		stride := r.ents.used/uint32(max(sizeSamples/len(local), 1)) | 1
		for slot := uint32(0); slot < r.ents.used; slot += stride {
			e := r.ents.at(slot)
			if e.flags&flagLive == 0 {
				continue
			}
			sampled++
			if kind := w.prog.Kinds[e.kind]; kind.Tiles || kind.HasStateCodec() {
				continue
			}
			if layouts[e.kind] == nil {
				layouts[e.kind] = undo.LayoutOf(w.prog.Kinds[e.kind].StateType())
			}
			bytes += layouts[e.kind].Size(r.kinds[e.kind].store.At(e.state))
		}
	}
	return int(bytes / max(sampled, 1) / 1000)
}
