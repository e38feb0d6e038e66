package poll_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/tree"
	"github.com/simnode/simnode/node/internal/poll"
	"github.com/simnode/simnode/sim"
)

func addWords(into, from []uint64) {
	for i := range into {
		into[i] += from[i]
	}
}

// sumKey identifies the sum of a total at a time.
type sumKey struct {
	tile    uint32
	visible sim.Time
}

// truth is what an observer of all members knows of one poll.
type truth struct {
	votes        int
	floor, phase sim.Time
	sums         map[sumKey]uint64
	// underWay counts, by receiver, the frames of this poll that have not arrived.
	underWay []int
}

// message is a letter or, without a ballot, an event frame of a poll.
type message struct {
	ballot *poll.Ballot
	poll   int
	mark   uint8
}

// link holds the messages from one member to another, in order.
type link struct {
	from, to int
	queue    []message
	// slowness is the mean number of tries that a delivery takes.
	slowness int
}

// job runs the polls of some members in a random order.
type job struct {
	t      *testing.T
	r      *rand.Rand
	voters []*poll.Voter
	// voted and completed count the polls of each member.
	voted, completed []int
	polls            []truth
	links            map[[2]int]*link
	// busy lists the links that hold messages.
	busy []*link
	// given holds the words of all votes, each followed by a copy.
	given   [][]uint64
	letters int
	// furthest is the most polls by which a frame was ahead of its receiver.
	furthest int
}

func newJob(t *testing.T, r *rand.Rand, members, polls int) *job {
	j := &job{t: t, r: r, voted: make([]int, members), completed: make([]int, members), links: map[[2]int]*link{}}
	for me := range members {
		j.voters = append(j.voters, poll.NewVoter(members, me, addWords))
	}
	for range polls {
		j.polls = append(j.polls, truth{floor: sim.Never, phase: sim.Never, sums: map[sumKey]uint64{}, underWay: make([]int, members)})
	}
	return j
}

func (j *job) send(from, to int, m message) {
	l := j.links[[2]int{from, to}]
	if l == nil {
		l = &link{from: from, to: to, slowness: []int{1, 1, 3, 30}[j.r.IntN(4)]}
		j.links[[2]int{from, to}] = l
	}
	if l.queue = append(l.queue, m); len(l.queue) == 1 {
		j.busy = append(j.busy, l)
	}
}

func (j *job) sendFrame(from int) {
	if to, k := j.r.IntN(len(j.voters)), j.voted[from]; to != from && k < len(j.polls) {
		j.polls[k].underWay[to]++
		j.send(from, to, message{poll: k, mark: j.voters[from].CountSent(to)})
	}
}

func (j *job) sendLetters(from int) {
	has, letters := j.voters[from].HasLetters(), j.voters[from].Letters()
	if has != (len(letters) > 0) {
		j.t.Fatalf("HasLetters of member %d is %v, with %d letters", from, has, len(letters))
	}
	for _, letter := range letters {
		j.letters++
		j.send(from, letter.To, message{ballot: &letter.Ballot})
	}
}

func (j *job) drawTime() sim.Time {
	if j.r.IntN(3) == 0 {
		return sim.Never
	}
	return sim.Time(j.r.IntN(1000))
}

func (j *job) vote(me int) {
	may := j.voters[me].MayVote()
	if may != (j.voted[me] == j.completed[me]) {
		j.t.Fatalf("MayVote of member %d is %v after %d votes and %d polls", me, may, j.voted[me], j.completed[me])
	}
	if !may || j.voted[me] == len(j.polls) {
		return
	}
	b, all := poll.Ballot{Floor: j.drawTime(), Phase: j.drawTime()}, &j.polls[j.voted[me]]
	for range j.r.IntN(4) {
		key, n := sumKey{j.r.Uint32N(2), sim.Time(j.r.IntN(2))}, j.r.Uint64()
		words := []uint64{n, -n}
		b.Sums = append(b.Sums, sim.Patch{Tile: key.tile, Visible: key.visible, Words: words})
		j.given = append(j.given, words, slices.Clone(words))
		all.sums[key] += n
	}
	all.votes++
	all.floor, all.phase = min(all.floor, b.Floor), min(all.phase, b.Phase)
	j.voted[me]++
	j.voters[me].Vote(b)
}

// deliver delivers the first message of a busy link.
func (j *job) deliver(i int) {
	l := j.busy[i]
	m := l.queue[0]
	if l.queue = l.queue[1:]; len(l.queue) == 0 {
		j.busy = slices.Delete(j.busy, i, i+1)
	}
	if m.ballot == nil {
		j.polls[m.poll].underWay[l.to]--
		j.furthest = max(j.furthest, m.poll-j.completed[l.to])
		j.voters[l.to].CountArrived(m.mark)
	} else if err := j.voters[l.to].Take(l.from, *m.ballot); err != nil {
		j.t.Fatal(err)
	}
}

func (j *job) complete(me int) {
	result, ok := j.voters[me].Complete()
	if !ok {
		return
	}
	k := j.completed[me]
	if k == j.voted[me] {
		j.t.Fatalf("member %d completes poll %d before its vote", me, k)
	}
	all := &j.polls[k]
	if all.votes != len(j.voters) || all.underWay[me] != 0 {
		j.t.Fatalf("member %d completes poll %d after %d votes, with %d frames on their way", me, k, all.votes, all.underWay[me])
	}
	sums := map[sumKey]uint64{}
	for _, p := range result.Sums {
		if sums[sumKey{p.Tile, p.Visible}] = p.Words[0]; p.Words[1] != -p.Words[0] {
			j.t.Fatalf("member %d, poll %d: the words %v are not of the same votes", me, k, p.Words)
		}
	}
	if result.Floor != all.floor || result.Phase != all.phase || len(sums) != len(result.Sums) || !maps.Equal(sums, all.sums) {
		j.t.Fatalf("member %d, poll %d: got %+v, want %+v", me, k, result, *all)
	}
	j.completed[me]++
}

// step lets one member act, or one link deliver.
func (j *job) step() {
	switch me := j.r.IntN(len(j.voters)); j.r.IntN(12) {
	case 0:
		if len(j.busy) < 2*len(j.voters) && j.r.IntN(4) == 0 {
			j.sendFrame(me)
		}
	case 1:
		j.vote(me)
	case 2:
		j.sendLetters(me)
	case 3:
		j.complete(me)
	default:
		if i := j.r.IntN(len(j.busy) + 1); i < len(j.busy) && j.r.IntN(j.busy[i].slowness) == 0 {
			j.deliver(i)
		}
	}
}

// play runs all polls, and calls disturb before each step.
func (j *job) play(disturb func()) {
	for steps := 0; slices.Min(j.completed) < len(j.polls); steps++ {
		if steps > 5000*len(j.voters)*len(j.polls) {
			j.t.Fatalf("the members stay at the polls %v, with %d busy links", j.completed, len(j.busy))
		}
		disturb()
		j.step()
	}
	if want := 2 * (len(j.voters) - 1) * len(j.polls); j.letters != want {
		j.t.Errorf("%d letters, want %d", j.letters, want)
	}
	for pair := range slices.Chunk(j.given, 2) {
		if !slices.Equal(pair[0], pair[1]) {
			j.t.Fatalf("the words of a vote have changed from %v to %v", pair[1], pair[0])
		}
	}
}

func TestEveryPollCompletesWithAllVotesAndAfterItsFrames(t *testing.T) {
	furthest := 0
	for _, members := range []int{1, 2, 3, 5, 6, 7, 14, 74} {
		for seed, end := tier.Seeds(uint64(600 / members)); seed < end; seed++ {
			t.Run(fmt.Sprint(members, " members, seed ", seed), func(t *testing.T) {
				j := newJob(t, rand.New(rand.NewPCG(seed, 1)), members, 2*poll.Marks+1)
				j.play(func() {})
				furthest = max(furthest, j.furthest)
			})
		}
	}
	if furthest != 2 {
		t.Errorf("frames were up to %d polls ahead of their receivers, want 2 as poll.Marks says", furthest)
	}
}

// A refused ballot must leave no trace, so the polls go on with their right results.
func TestBallotsOfStrangersAreRefusedAtAnyTime(t *testing.T) {
	for _, members := range []int{1, 2, 5, 9} {
		j, shape := newJob(t, rand.New(rand.NewPCG(1, 2)), members, 5), tree.Of(members)
		j.play(func() {
			to, from := j.r.IntN(members), j.r.IntN(members+4)-2
			isMember := from >= 0 && from < members
			if isMember && (shape.Parent(to) == from || shape.Parent(from) == to) {
				return
			}
			if err := j.voters[to].Take(from, poll.Ballot{}); err == nil {
				t.Fatalf("member %d of %d has taken a ballot of %d", to, members, from)
			}
		})
	}
}

func TestBallotsOutOfTurnAreRefused(t *testing.T) {
	const members, me, parent, left, right, own = 7, 5, 6, 3, 2, -1
	if shape := tree.Of(members); shape.Parent(me) != parent || !slices.Equal(shape.Children(me), []int{left, right}) {
		t.Fatalf("member %d has the parent %d and the children %v", me, shape.Parent(me), shape.Children(me))
	}
	// Only the last ballot of each list is out of turn.
	for name, senders := range map[string][]int{
		"a result before any vote":             {parent},
		"a result before the member's vote":    {left, right, parent},
		"a result before a child's vote":       {own, left, parent},
		"a second result":                      {own, left, right, parent, parent},
		"a second vote":                        {left, left},
		"a second vote that would be the last": {own, left, left},
		"a vote while the result is awaited":   {own, left, right, left},
		"a second vote in the next poll":       {own, left, right, parent, right, right},
	} {
		v := poll.NewVoter(members, me, addWords)
		for i, from := range senders {
			if from == own {
				v.Vote(poll.Ballot{})
			} else if err := v.Take(from, poll.Ballot{}); (err != nil) != (i == len(senders)-1) {
				t.Errorf("%s: ballot %d of %v gives %v", name, i, senders, err)
			}
		}
	}
}

func TestBallotsWithImpossibleCountsAreRefused(t *testing.T) {
	for _, receivers := range [][]int{{-1}, {3}, {0, 1 << 16}, {1, 0}, {1, 1}} {
		var b poll.Ballot
		for _, member := range receivers {
			b.Frames = append(b.Frames, tree.Count{Member: member, Messages: 1})
		}
		root, leaf := poll.NewVoter(3, 2, addWords), poll.NewVoter(3, 0, addWords)
		leaf.Vote(poll.Ballot{})
		if root.Take(0, b) == nil || leaf.Take(2, b) == nil {
			t.Errorf("one of 3 members has taken counts for the members %v", receivers)
		}
	}
}
