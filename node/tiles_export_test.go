package node

import (
	"fmt"

	"github.com/simnode/simnode/sim"
)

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

// TellsSharers reports whether the member tells only the sharers of its spawned entities.
func (p *Part) TellsSharers() bool { return p.w.tellsSharers() }

// CheckSharers returns an error unless the sharers of a region, and no other members, have the
// right address of each of its spawned entities. No frame may be on its way.
func CheckSharers(parts []*Part) (err error) {
	if !parts[0].TellsSharers() {
		return nil
	}
	for _, owner := range parts {
		for _, r := range owner.own {
			r.ents.each(func(_ uint32, e *entity) {
				for member, p := range parts {
					at, isSharer := p.w.dir.find(e.id), owner.w.members.sharers[r.id].has(member)
					isRight := (isSharer && at != nowhere && at.region() == r.id) || (!isSharer && at == nowhere)
					if isSpawned(e.id) && !isRight {
						err = fmt.Errorf("entity %d is in region %d, but member %d (a sharer: %t) has it in region %d",
							e.id, r.id, member, isSharer, at.region())
					}
				}
			})
		}
	}
	return err
}

// Knows reports whether the member's directory has an entity.
func (p *Part) Knows(id sim.EntityID) bool { return p.w.dir.find(id) != nowhere }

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

// RoomForChanges returns how many changes fit into the blocks that the run has allocated, apart from
// those of pending piles and runs.
func (in Inside) RoomForChanges() int {
	blocks := len(in.w.blockStock.blocks)
	for _, r := range in.w.local() {
		blocks += len(r.tiles.blocks.spare) + len(r.tiles.tails.list)
	}
	return blocks * blockChanges
}
