// Package poll lets the members of a job agree on a floor, and sum their totals, along a tree.
//
// In a poll, each member votes once. Votes are combined on their way to the root, and the result
// returns to all. Event frames do not follow the tree, so a vote counts those that its member has
// sent since the last one. The poll is complete for a member once it has the result, and all frames
// that the result counts for it. Only then may it vote again. lbts/DESIGN.md has the proof.
package poll

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/tree"
	"github.com/simnode/simnode/sim"
)

// Ballot is the vote of some members. That of all members is the result.
type Ballot struct {
	// Floor is a time before which these members, and the events that they have sent, affect nobody.
	Floor sim.Time
	// Phase is the time of the first phase that one of them has yet to complete.
	Phase sim.Time
	// Frames counts the frames that they have sent to each member since their last votes.
	Frames []tree.Count
	// Sums holds what their phases have added to totals since then, by total and time.
	Sums []sim.Patch
}

// Letter is a vote for a parent, or the result for a child.
type Letter struct {
	To int
	Ballot
}

// Marks is the number of different marks of frames. A frame is marked with the poll that counts it,
// and at most three polls have frames on their way to a member.
const Marks = 4

// Voter is one member's state of the polls. It is not safe for concurrent use.
type Voter struct {
	tree       tree.Tree
	me, parent int
	children   []int
	addSums    func(into, from []uint64)

	// votes counts the member's votes, and hasVoted is set until the last one's poll is complete.
	votes    uint64
	hasVoted bool
	// gathered combines the votes of the member and its children.
	gathered Ballot
	// heard lists those of them that have voted, until the result is known.
	heard []int
	// result is nil until the result has arrived.
	result *Ballot

	// sent counts the frames since the last vote by receiver, and arrived those of others by mark.
	sent    []uint32
	arrived [Marks]uint32
	letters []Letter
}

// NewVoter returns the Voter of member me. addSums adds the words of one patch to those of another.
func NewVoter(members, me int, addSums func(into, from []uint64)) *Voter {
	t := tree.Of(members)
	return &Voter{
		tree: t, me: me, parent: t.Parent(me), children: t.Children(me), addSums: addSums,
		gathered: blank(), sent: make([]uint32, members),
	}
}

func blank() Ballot { return Ballot{Floor: sim.Never, Phase: sim.Never} }

// CountSent counts a frame for another member, and returns its mark.
func (v *Voter) CountSent(to int) uint8 {
	v.sent[to]++
	return uint8(v.votes % Marks)
}

// CountArrived counts a frame that the member has applied.
func (v *Voter) CountArrived(mark uint8) { v.arrived[mark%Marks]++ }

// MayVote reports whether the last poll is complete.
func (v *Voter) MayVote() bool { return !v.hasVoted }

// Vote casts the member's vote. It fills in Frames.
func (v *Voter) Vote(b Ballot) {
	for member, frames := range v.sent {
		if frames > 0 {
			b.Frames = append(b.Frames, tree.Count{Member: member, Messages: frames})
		}
	}
	clear(v.sent)
	v.votes++
	v.hasVoted = true
	v.gather(v.me, b)
}

// Take takes the letter of another member. After an error, the Voter is as it was.
func (v *Voter) Take(from int, b Ballot) error {
	least := 0
	for _, c := range b.Frames {
		if c.Member < least || c.Member >= len(v.sent) {
			return fmt.Errorf("a ballot of member %d counts frames for member %d of %d, which is out of range or order",
				from, c.Member, len(v.sent))
		}
		least = c.Member + 1
	}
	switch {
	case from == v.parent && len(v.heard) > len(v.children):
		v.announce(b)
	case slices.Contains(v.children, from) && !slices.Contains(v.heard, from):
		v.gather(from, b)
	default:
		return fmt.Errorf("member %d expects no ballot of member %d", v.me, from)
	}
	return nil
}

// gather adds a vote, and passes the sum on once it is the last.
func (v *Voter) gather(from int, b Ballot) {
	all := &v.gathered
	all.Floor = min(all.Floor, b.Floor)
	all.Phase = min(all.Phase, b.Phase)
	all.Frames = tree.Add(all.Frames, b.Frames)
	for _, p := range b.Sums {
		isSame := func(o sim.Patch) bool { return o.Tile == p.Tile && o.Visible == p.Visible }
		if i := slices.IndexFunc(all.Sums, isSame); i >= 0 {
			v.addSums(all.Sums[i].Words, p.Words)
		} else {
			p.Words = slices.Clone(p.Words)
			all.Sums = append(all.Sums, p)
		}
	}
	v.heard = append(v.heard, from)
	if len(v.heard) <= len(v.children) {
		return
	}
	if v.parent >= 0 {
		v.letters = append(v.letters, Letter{v.parent, *all})
	} else {
		v.announce(*all)
	}
	v.gathered = blank()
}

func (v *Voter) announce(result Ballot) {
	v.result = &result
	v.heard = v.heard[:0]
	for _, child := range v.children {
		letter := Letter{child, result}
		letter.Frames = v.tree.Below(child, result.Frames)
		v.letters = append(v.letters, letter)
	}
}

// Complete returns the result of the poll if that has just become complete.
func (v *Voter) Complete() (result Ballot, ok bool) {
	arrived := &v.arrived[(v.votes-1)%Marks]
	if v.result == nil || *arrived != tree.For(v.me, v.result.Frames) {
		return result, false
	}
	result = *v.result
	*arrived = 0
	v.result = nil
	v.hasVoted = false
	return result, true
}

// HasLetters reports whether Letters would return any.
func (v *Voter) HasLetters() bool { return len(v.letters) > 0 }

// Letters removes and returns the letters to send. They may be sent at any later time, in order.
func (v *Voter) Letters() []Letter {
	letters := v.letters
	v.letters = nil
	return letters
}
