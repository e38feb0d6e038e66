package team_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/protocol/team"
)

// floor is a cluster whose jobs carry out the plans of the schedule. Nodes are letters.
type floor struct {
	nodes string
	team.Cluster
	suspensions int
	submitted   uint64
	// use orders the owners, least first.
	use map[string]int
}

// add queues a job behind those of its priority whose owners have used no more.
func (f *floor) add(c team.Claim) *team.Claim {
	c.Least = max(c.Least, 1)
	c.Most = max(c.Most, c.Least)
	if c.Usable == nil {
		c.Usable = strings.Split(f.nodes, "")
	}
	f.submitted++
	c.Number = f.submitted
	f.Claims = append(f.Claims, &c)
	slices.SortStableFunc(f.Claims, func(a, b *team.Claim) int {
		return cmp.Or(b.Priority-a.Priority, f.use[a.Owner]-f.use[b.Owner])
	})
	return &c
}

func (f *floor) end(id string) {
	f.Claims = slices.DeleteFunc(f.Claims, func(c *team.Claim) bool { return c.ID == id })
}

// follow lets one job take the next step of a plan, and reports whether it had one.
func (f *floor) follow(c *team.Claim, plan team.Plan) bool {
	share := plan.Of(c.ID)
	switch {
	case c.Standing == team.Leaving:
		c.Standing, c.Holds = team.Queued, nil
	case share.YieldsTo != "":
		c.Standing = team.Leaving
		c.Passed = slices.DeleteFunc(slices.Clone(c.Passed), func(id string) bool { return id != share.YieldsTo })
		f.suspensions++
	case len(share.Ready) == 0 || slices.Equal(sorted(share.Ready), c.Holds):
		return false
	default:
		if c.Standing == team.Queued {
			c.Standing, c.Passed = team.Running, share.Passes
		}
		c.Holds = sorted(share.Ready)
	}
	return true
}

func sorted(nodes []string) []string { return slices.Sorted(slices.Values(nodes)) }

// settle plans anew after each step of a job, until no job has one. pick chooses who goes first.
func (f *floor) settle(t rapid.TB, pick func(n int) int) {
	t.Helper()
	for range 200 {
		before, plan := f.owned(), team.Schedule(f.Cluster)
		first := pick(len(f.Claims))
		turns := slices.Concat(f.Claims[first:], f.Claims[:first])
		if !slices.ContainsFunc(turns, func(c *team.Claim) bool { return f.follow(c, plan) }) {
			return
		}
		f.checkHoldings(t, before)
	}
	t.Fatalf("the jobs never come to rest: %s", f)
}

func (f *floor) owned() map[string]int {
	owned := map[string]int{}
	for _, c := range f.Claims {
		owned[c.Owner] += len(c.Holds)
	}
	return owned
}

func (f *floor) checkHoldings(t rapid.TB, before map[string]int) {
	var all []string
	for _, c := range f.Claims {
		all = append(all, c.Holds...)
		if len(c.Holds) > c.Most {
			t.Fatalf("%s has more than %d nodes: %s", c.ID, c.Most, f)
		}
		if c.Standing == team.Running && len(c.Holds) < c.Least {
			t.Fatalf("%s has fewer than %d nodes: %s", c.ID, c.Least, f)
		}
	}
	if len(slices.Compact(sorted(all))) != len(all) {
		t.Fatalf("a node has two jobs: %s", f)
	}
	for owner, nodes := range f.owned() {
		if limit := f.Policy.Of(owner).Nodes; limit > 0 && nodes > max(limit, before[owner]) {
			t.Fatalf("%s has grown to %d nodes, with a limit of %d: %s", owner, nodes, limit, f)
		}
	}
}

// checkNoneIdles fails if a job could start on the idle nodes, or grow into one.
func (f *floor) checkNoneIdles(t rapid.TB) {
	for _, c := range f.Claims {
		idle := slices.DeleteFunc(slices.Clone(c.Usable), func(node string) bool {
			return slices.ContainsFunc(f.Claims, func(x *team.Claim) bool { return slices.Contains(x.Holds, node) })
		})
		room := len(idle)
		if limit := f.Policy.Of(c.Owner).Nodes; limit > 0 {
			room = min(room, limit-f.owned()[c.Owner])
		}
		canStart := c.Standing == team.Queued && room >= c.Least
		canGrow := c.Standing == team.Running && room > 0 && len(c.Holds) < c.Most
		if canStart || canGrow {
			t.Fatalf("%s could use %v: %s", c.ID, idle, f)
		}
	}
}

// String lists the jobs by name, each with its nodes.
func (f *floor) String() string {
	byID := map[string]string{}
	for _, c := range f.Claims {
		byID[c.ID] = c.ID + ":" + strings.Join(c.Holds, "")
	}
	return strings.Join(slices.Sorted(maps.Values(byID)), " ")
}

func (f *floor) expect(t *testing.T, want string) {
	t.Helper()
	f.settle(t, func(int) int { return 0 })
	if f.String() != want {
		t.Fatalf("the jobs have %s, want %s", f, want)
	}
}

func TestJobsGrowIntoIdleNodesAndGiveThemBack(t *testing.T) {
	f := &floor{nodes: "abcde"}
	f.add(team.Claim{ID: "long", Most: 9})
	f.expect(t, "long:abcde")
	f.add(team.Claim{ID: "twin"})
	f.expect(t, "long:abcd twin:e")
	f.add(team.Claim{ID: "sweep", Most: 9})
	f.expect(t, "long:ab sweep:cd twin:e")
	f.end("long")
	f.expect(t, "sweep:abcd twin:e")
	if f.suspensions > 0 {
		t.Errorf("%d jobs were suspended", f.suspensions)
	}
}

func TestSpareNodesAreSharedByOwnerAndNotByJob(t *testing.T) {
	f := &floor{nodes: "abcdef"}
	for _, id := range []string{"a1", "a2", "a3", "b1"} {
		f.add(team.Claim{ID: id, Owner: id[:1], Most: 9})
	}
	f.expect(t, "a1:a a2:b a3:c b1:def")
}

func TestPreemptionTakesOnlyWhatItNeeds(t *testing.T) {
	f := &floor{nodes: "abcdefg"}
	f.add(team.Claim{ID: "low", Priority: -1})
	f.add(team.Claim{ID: "pair", Least: 2})
	f.add(team.Claim{ID: "wide", Least: 3, Most: 4})
	f.expect(t, "low:f pair:ab wide:cdeg")
	f.add(team.Claim{ID: "x", Priority: 1})
	f.expect(t, "low:f pair:ab wide:cde x:g")
	f.add(team.Claim{ID: "y", Priority: 1, Least: 2})
	f.expect(t, "low:f pair: wide:cde x:g y:ab") // the node of low would not have helped
	f.add(team.Claim{ID: "z", Priority: 1})
	f.expect(t, "low: pair: wide:cde x:g y:ab z:f")
	if f.suspensions != 2 {
		t.Errorf("%d jobs were suspended", f.suspensions)
	}
}

func TestJobThatPassesMakesWayWhenTheOtherCanStart(t *testing.T) {
	f := &floor{nodes: "abc"}
	f.add(team.Claim{ID: "first"})
	f.expect(t, "first:a")
	f.add(team.Claim{ID: "large", Least: 3})
	f.add(team.Claim{ID: "small"})
	f.expect(t, "first:a large: small:b")
	if why := team.Schedule(f.Cluster).Of("large").Waits; !strings.Contains(why, "behind first, small: it needs 3 nodes") {
		t.Errorf("it waits with the reason %q", why)
	}
	f.end("first")
	f.expect(t, "large:abc small:")
}

func TestLargeJobIsNotStarvedByOwnersWhoHaveUsedLess(t *testing.T) {
	f := &floor{nodes: "abc", use: map[string]int{"ann": 1}}
	f.add(team.Claim{ID: "first", Owner: "ann"})
	f.expect(t, "first:a")
	f.add(team.Claim{ID: "large", Owner: "ann", Least: 3})
	f.add(team.Claim{ID: "next", Owner: "ann", Least: 3})
	f.add(team.Claim{ID: "twin", Owner: "bob"})
	f.expect(t, "first:a large: next: twin:b")
	f.end("first")
	f.expect(t, "large:abc next: twin:")
	f.end("large")
	f.expect(t, "next: twin:a") // it is the turn of bob, who has passed nobody that lacked nodes
}

func TestLargeJobIsNotStarvedByABacklog(t *testing.T) {
	f := &floor{nodes: "ab", use: map[string]int{"ann": 1}}
	f.add(team.Claim{ID: "s1", Owner: "bob"})
	f.expect(t, "s1:a")
	f.add(team.Claim{ID: "large", Owner: "ann", Least: 2})
	f.add(team.Claim{ID: "s2", Owner: "bob"})
	f.add(team.Claim{ID: "s3", Owner: "bob"})
	f.expect(t, "large: s1:a s2:b s3:")
	f.end("s1")
	f.expect(t, "large:ab s2: s3:")
}

func TestJobGetsTheNodeThatItWantsFromOneThatCanSpareIt(t *testing.T) {
	f := &floor{nodes: "abc"}
	f.add(team.Claim{ID: "wide", Most: 3})
	f.expect(t, "wide:abc")
	f.add(team.Claim{ID: "picky", Wanted: []string{"a"}})
	f.expect(t, "picky:a wide:bc")
}

func TestOwnerAtTheLimitMakesRoomForAnUrgentJob(t *testing.T) {
	f := &floor{nodes: "abcd"}
	f.Policy.Owners = map[string]team.Limits{"ann": {Nodes: 2}}
	f.add(team.Claim{ID: "own", Owner: "ann", Least: 2, Most: 4})
	f.add(team.Claim{ID: "next", Owner: "ann"})
	f.add(team.Claim{ID: "other", Owner: "bob", Priority: -1})
	f.expect(t, "next: other:c own:ab")
	if why := team.Schedule(f.Cluster).Of("next").Waits; why != "queued behind own: the limit of nodes for ann is 2" {
		t.Errorf("it waits with the reason %q", why)
	}
	f.add(team.Claim{ID: "urgent", Owner: "ann", Priority: 1, Least: 2})
	f.expect(t, "next: other:c own: urgent:ab")
}

func TestJobWhoseCheckpointsFailIsNotCountedOn(t *testing.T) {
	f := &floor{nodes: "abc"}
	stuck := f.add(team.Claim{ID: "stuck", Most: 2})
	f.expect(t, "stuck:ab")
	stuck.Standing = team.Fixed
	f.add(team.Claim{ID: "pair", Priority: 1, Least: 2})
	f.add(team.Claim{ID: "small"})
	f.expect(t, "pair: small:c stuck:ab")
}

func drawClaim(t *rapid.T, f *floor, id string) team.Claim {
	c := team.Claim{
		ID:       id,
		Owner:    rapid.SampledFrom([]string{"ann", "bob", "cyd"}).Draw(t, "owner"),
		Priority: rapid.SampledFrom([]int{0, 0, 0, 1, 2}).Draw(t, "priority"),
		Most:     rapid.IntRange(1, 9).Draw(t, "most"),
		Usable:   rapid.Permutation(strings.Split(f.nodes, "")).Draw(t, "usable"),
	}
	if rapid.IntRange(0, 4).Draw(t, "unfit") == 0 {
		c.Usable = c.Usable[:max(len(c.Usable)-2, 1)]
	}
	if rapid.IntRange(0, 3).Draw(t, "label") == 0 {
		c.Wanted = c.Usable[len(c.Usable)-1:]
	}
	c.Least = rapid.IntRange(1, len(c.Usable)).Draw(t, "least")
	return c
}

func TestAnyJobsComeToRestWithoutAnIdleNode(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := &floor{nodes: "abcdefgh"[:rapid.IntRange(1, 8).Draw(t, "nodes")]}
		f.use = map[string]int{"ann": rapid.IntRange(-1, 1).Draw(t, "use")}
		for step := range 20 {
			switch rapid.IntRange(0, 5).Draw(t, "action") {
			case 0:
				limits := team.Limits{Nodes: rapid.IntRange(0, 4).Draw(t, "limit")}
				f.Policy.Owners = map[string]team.Limits{"ann": limits}
			case 1, 2:
				f.end(fmt.Sprint(rapid.IntRange(0, step).Draw(t, "ended")))
			default:
				f.add(drawClaim(t, f, fmt.Sprint(step)))
			}
			f.settle(t, func(n int) int { return rapid.IntRange(0, n).Draw(t, "first") })
			f.checkNoneIdles(t)
		}
	})
}

// However many small jobs follow, a large one waits only for those that were there before it.
func TestLargeJobIsNotStarved(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		f := &floor{nodes: "abcde"}
		small := func(id string) {
			c := drawClaim(t, f, id)
			c.Priority, c.Least = 0, min(c.Least, 2)
			f.add(c)
			f.settle(t, func(n int) int { return rapid.IntRange(0, n).Draw(t, "first") })
		}
		earlier := rapid.Permutation([]string{"p", "q", "r", "s"}).Draw(t, "earlier")
		for _, id := range sorted(earlier) {
			small(id)
		}
		large := f.add(team.Claim{ID: "large", Least: rapid.IntRange(3, 5).Draw(t, "least")})
		for _, id := range earlier {
			small(id + "1")
			f.end(id)
			small(id + "2")
		}
		if large.Standing != team.Running {
			t.Fatalf("the large job still waits: %s", f)
		}
	})
}
