package swarm

import (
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
