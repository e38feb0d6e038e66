package chaos

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/sim"
)

// disk models the checkpoint storage of a node. It outlives the node's processes. Data that was not
// synced is lost or torn when the process is killed.
type disk struct {
	parts map[partKey]*storedPart // iterate over keys instead, for a fixed order
	keys  []partKey
	// full counts the active faults that make writes fail.
	full int
	// damagedByFault is set once a fault has destroyed or altered durable data. The checks then
	// excuse bad parts on this disk.
	damagedByFault bool
}

// partKey identifies one part of a job's checkpoint.
type partKey struct {
	job    string
	number uint64
	part   int
}

// storedPart holds the increments that one checkpoint wrote for one part.
type storedPart struct {
	chunks []storedChunk
	base   uint64
	// tape is the number of observations recorded before the checkpoint, or -1 if the member is not
	// the recorder.
	tape   int
	root   string
	synced bool
}

type storedChunk struct {
	region int
	kind   byte
	data   []byte
}

func newDisk() *disk { return &disk{parts: map[partKey]*storedPart{}} }

// begin creates an empty part, replacing any part with the same key.
func (d *disk) begin(k partKey) *storedPart {
	if d.parts[k] == nil {
		d.keys = append(d.keys, k)
	}
	p := &storedPart{tape: -1}
	d.parts[k] = p
	return p
}

func (d *disk) remove(k partKey) {
	delete(d.parts, k)
	d.keys = slices.DeleteFunc(d.keys, func(x partKey) bool { return x == k })
}

// take makes durable copies of those of the numbered increments of a part that another disk has. It
// keeps an increment that it has already. Damage is copied too.
func (d *disk) take(from *disk, job string, part int, numbers []uint64) {
	for _, n := range numbers {
		k := partKey{job, n, part}
		p, own := from.parts[k], d.parts[k]
		if p == nil || (own != nil && own.synced && own.root == p.root) {
			continue
		}
		stored := d.begin(k)
		*stored = *p
		stored.chunks = slices.Clone(p.chunks) // flip alters a clone, so the data can be shared
		stored.synced = true
	}
}

// prune removes a job's checkpoints with numbers up to upTo, except for the needed ones.
func (d *disk) prune(job string, upTo uint64, needed []uint64) {
	for _, k := range slices.Clone(d.keys) {
		if k.job == job && k.number <= upTo && !slices.Contains(needed, k.number) {
			d.remove(k)
		}
	}
}

// crash randomly removes or truncates each part that is not synced.
func (d *disk) crash(r *stream) {
	for _, k := range slices.Clone(d.keys) {
		p := d.parts[k]
		switch {
		case p.synced:
		case r.Bernoulli(0.5):
			d.remove(k)
		default:
			p.chunks = p.chunks[:r.n(len(p.chunks)+1)]
			p.synced = true // the torn remainder is durable
		}
	}
}

// copy returns a snapshot of the synced parts, which a fault later installs as a node's disk.
func (d *disk) copy() *disk {
	c := newDisk()
	c.damagedByFault = true
	for _, k := range d.keys {
		if p := *d.parts[k]; p.synced {
			p.chunks = slices.Clone(p.chunks)
			c.parts[k], c.keys = &p, append(c.keys, k)
		}
	}
	return c
}

// wipe erases the disk.
func (d *disk) wipe() {
	*d = *newDisk()
	d.damagedByFault = true
}

// flip flips a random bit of a synced part's chunks. It returns false if no synced part has any.
func (d *disk) flip(r *stream) bool {
	var full []*storedPart
	for _, k := range d.keys {
		if p := d.parts[k]; p.synced && len(p.chunks) > 0 {
			full = append(full, p)
		}
	}
	if len(full) == 0 {
		return false
	}
	p := full[r.n(len(full))]
	c := &p.chunks[r.n(len(p.chunks))]
	c.data = slices.Clone(c.data) // other disks may share the bytes
	c.data[r.n(len(c.data))] ^= 1 << r.n(8)
	d.damagedByFault = true
	return true
}

// sum returns a hash of the part's base, tape position and chunks. In an intact part, it equals
// root.
func (p *storedPart) sum() string {
	h := sim.Digest(p.base, uint64(p.tape+1), uint64(len(p.chunks)))
	for i := range p.chunks {
		c := &p.chunks[i]
		h = sim.DigestBytes(sim.Digest(h, uint64(c.region), uint64(c.kind)), c.data)
	}
	return fmt.Sprintf("%016x", h)
}

// good returns an error unless part k exists with the given root, and the increments of the
// checkpoints in chain, from the part's base onwards, are present and intact.
func (d *disk) good(k partKey, root string, chain []uint64) error {
	p := d.parts[k]
	switch {
	case p == nil:
		return fmt.Errorf("it is not there")
	case p.root != root:
		return fmt.Errorf("its root is %s instead of %s", p.root, root)
	}
	for _, n := range chain {
		if n < p.base {
			continue
		}
		x := d.parts[partKey{k.job, n, k.part}]
		if x == nil {
			return fmt.Errorf("the increment of checkpoint %d is not there", n)
		}
		if x.sum() != x.root {
			return fmt.Errorf("the increment of checkpoint %d is damaged", n)
		}
	}
	return nil
}
