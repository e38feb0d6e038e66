package swarm

import (
	"math"
	"slices"

	"github.com/simnode/simnode/sim"
)

// tree cuts a box into parts. Its first node stands for the whole box.
type tree []node

// node is a cut across an axis, or else a part.
type node struct {
	At float64
	// Block runs the agents of a part.
	Block sim.EntityID
	// Below is the node below the cut, which the node above it follows. It is 0 for a part.
	Below int32
	Axis  int8
}

// part is a block with the positions that it owns.
type part struct {
	Block sim.EntityID
	Box   box
}

// walk calls f for the parts of node i, which stands for a box, from the lowest on.
func (t tree) walk(i int32, whole box, f func(n *node, owned box)) {
	n := &t[i]
	if n.Below == 0 {
		f(n, whole)
		return
	}
	below, above := whole.halves(int(n.Axis), n.At)
	t.walk(n.Below, below, f)
	t.walk(n.Below+1, above, f)
}

func (t tree) parts(whole box) (list []part) {
	t.walk(0, whole, func(n *node, owned box) { list = append(list, part{n.Block, owned}) })
	return list
}

func (t tree) firstPart() (i int32) {
	for t[i].Below != 0 {
		i = t[i].Below
	}
	return i
}

// divided returns the block that the tree has cut, which keeps the first part.
func (t tree) divided() sim.EntityID { return t[t.firstPart()].Block }

// grafted returns the tree with further cuts of one of its parts, if it has that part.
func (t tree) grafted(cuts tree) tree {
	divided := cuts.divided()
	i := slices.IndexFunc(t, func(n node) bool { return n.Block == divided })
	if i < 0 {
		return t
	}
	shift := int32(len(t) - 1)
	for k, n := range cuts {
		if n.Below != 0 {
			n.Below += shift
		}
		if k == 0 {
			t[i] = n
		} else {
			t = append(t, n)
		}
	}
	return t
}

// depthAt returns the number of cuts above the part that owns a position.
func (t tree) depthAt(at sim.Vec) (cuts int) {
	for n := &t[0]; n.Below != 0; cuts++ {
		n = &t[int(n.Below)+oneIf(coordinates(at)[n.Axis] >= n.At)]
	}
	return cuts
}

// trail holds the nodes from the top of a tree down to where the last search has begun to branch.
// The next search starts from there. A herd that migrates leaves a long chain of cuts behind it,
// which each of its agents would otherwise walk.
type trail []branch

// branch is a node with the box that it stands for.
type branch struct {
	node int32
	box  box
}

// lowestOver returns the lowest node of a tree that stands for all of an area. The trail must be
// empty, or be of the same tree.
func (path *trail) lowestOver(t tree, area *box) int32 {
	p := *path
	if len(p) == 0 {
		p = append(p, branch{0, around(sim.Vec{}, math.Inf(1))})
	}
	for len(p) > 1 && !p[len(p)-1].box.encloses(area) {
		p = p[:len(p)-1]
	}
	for n := &t[p[len(p)-1].node]; n.Below != 0; n = &t[p[len(p)-1].node] {
		below, above := p[len(p)-1].box.halves(int(n.Axis), n.At)
		if below.encloses(area) {
			p = append(p, branch{n.Below, below})
		} else if above.encloses(area) {
			p = append(p, branch{n.Below + 1, above})
		} else {
			break
		}
	}
	*path = p
	return p[len(p)-1].node
}

// lastPart returns the box of the node at which the last search has ended, if that is a part.
func (path trail) lastPart(t tree) (owned box, ok bool) {
	if len(path) == 0 {
		return owned, false
	}
	last := &path[len(path)-1]
	return last.box, t[last.node].Below == 0
}

// appendParts appends the blocks under node i that overlap an area.
func (t tree) appendParts(list []sim.EntityID, i int32, area *box) []sim.EntityID {
	low, high := coordinates(area.low), coordinates(area.high)
	for t[i].Below != 0 {
		switch n := &t[i]; {
		case high[n.Axis] < n.At:
			i = n.Below
		case low[n.Axis] >= n.At:
			i = n.Below + 1
		default:
			list = t.appendParts(list, n.Below, area)
			i = n.Below + 1
		}
	}
	return append(list, t[i].Block)
}
