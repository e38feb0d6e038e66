package node

import "github.com/simnode/simnode/sim"

// HeldTiles returns how many tiles the member's regions hold, with their own.
func (p *Part) HeldTiles() (n int) {
	for _, r := range p.own {
		for _, state := range r.tiles.states {
			if state != nil {
				n++
			}
		}
	}
	return n
}

// PackWrites returns the writes as an event frame has them.
func PackWrites(patches []sim.Patch, changes []sim.Change) []byte {
	return (&writes{patches, changes}).appendPacked(nil)
}

// UnpackWrites is the inverse of PackWrites.
func UnpackWrites(p *sim.Program, data []byte) ([]sim.Patch, []sim.Change, error) {
	var w writes
	d := newReader(data)
	d.packedWrites(p, anyTile, nil, &w)
	return w.patches, w.changes, d.done()
}
