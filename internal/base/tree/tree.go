// Package tree arranges the members of a job in a tree. What all members must learn from all others
// goes up to the root and down again, which takes two messages for each member.
package tree

const (
	// largestStar is the most members that are all children of the root, or the root itself.
	largestStar = 5
	// mostChildren limits the messages that one member handles in turn.
	mostChildren = 8
)

// Tree has the members from 0 on. The root is the last, since the first also records.
type Tree struct{ members, children int }

// Of returns the tree of a job with so many members.
func Of(members int) Tree {
	if members <= largestStar {
		return Tree{members, largestStar - 1}
	}
	children := 2
	for children < mostChildren && 1+children+children*children < members {
		children++
	}
	return Tree{members, children}
}

// mirror converts between the number of a member and its rank, which counts from the root, level by
// level.
func (t Tree) mirror(i int) int { return t.members - 1 - i }

// Parent returns the parent of a member, or -1 for the root.
func (t Tree) Parent(member int) int {
	rank := t.mirror(member)
	if rank == 0 {
		return -1
	}
	return t.mirror((rank - 1) / t.children)
}

// Children lists the children of a member. Those with children of their own come first.
func (t Tree) Children(member int) (list []int) {
	first := t.mirror(member)*t.children + 1
	for rank := first; rank < min(first+t.children, t.members); rank++ {
		list = append(list, t.mirror(rank))
	}
	return list
}

// Path returns the most links between a member and the root, and the most children of a member.
func (t Tree) Path() (links, children int) {
	for member := 0; t.Parent(member) >= 0; member = t.Parent(member) {
		links++
	}
	return links, min(t.children, t.members-1)
}

// Count is a number of messages for one member.
type Count struct {
	Member   int
	Messages uint32
}

// Below returns the counts of a member and its descendants.
func (t Tree) Below(member int, counts []Count) (list []Count) {
	for _, c := range counts {
		above := c.Member
		for above >= 0 && above < member {
			above = t.Parent(above)
		}
		if above == member {
			list = append(list, c)
		}
	}
	return list
}

// Add returns the sums of two lists of counts. All three are in the order of members.
func Add(a, b []Count) []Count {
	sums := make([]Count, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0].Member < b[0].Member:
			sums = append(sums, a[0])
			a = a[1:]
		case a[0].Member > b[0].Member:
			sums = append(sums, b[0])
			b = b[1:]
		default:
			sums = append(sums, Count{a[0].Member, a[0].Messages + b[0].Messages})
			a, b = a[1:], b[1:]
		}
	}
	return append(append(sums, a...), b...)
}

// For returns the count of one member.
func For(member int, counts []Count) uint32 {
	for _, c := range counts {
		if c.Member == member {
			return c.Messages
		}
	}
	return 0
}
