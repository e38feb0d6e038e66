package team_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/protocol/team"
)

// admission is a state of a cluster in which one rule of admit.go decides the plan.
type admission struct {
	nodes string
	// claims are in the order of the queue. One that holds nodes runs, unless it is leaving.
	claims []team.Claim
	// want lists the jobs that are to have nodes, as in "small:b>large" if small passes large.
	want string
}

// limited is an owner who may have one node.
const limited = "ann"

func letters(nodes string) []string { return strings.Split(nodes, "") }

func (a admission) plan() team.Plan { return team.Schedule(a.cluster()) }

func (a admission) cluster() (c team.Cluster) {
	c.Policy.Owners = map[string]team.Limits{limited: {Nodes: 1}}
	all := letters(a.nodes) // Like jobs share this memory, as they do in package control.
	for _, claim := range a.claims {
		claim.Least = max(claim.Least, 1)
		claim.Most = max(claim.Least, len(claim.Holds))
		if claim.Usable == nil {
			claim.Usable = all
		}
		if claim.Holds != nil && claim.Standing == team.Queued {
			claim.Standing = team.Running
		}
		c.Claims = append(c.Claims, &claim)
	}
	return c
}

func checkAdmissions(t *testing.T, cases map[string]admission) {
	t.Helper()
	for name, a := range cases {
		plan := a.plan()
		var shares []string
		for _, claim := range a.claims {
			if share := plan.Of(claim.ID); len(share.Nodes) > 0 {
				has := claim.ID + ":" + strings.Join(sorted(share.Nodes), "")
				shares = append(shares, strings.Join(append([]string{has}, share.Passes...), ">"))
			}
		}
		if got := strings.Join(shares, " "); got != a.want {
			t.Errorf("%s: got %q, want %q", name, got, a.want)
		}
	}
}

func TestTheMostExpendableJobIsSuspended(t *testing.T) {
	checkAdmissions(t, map[string]admission{
		"one left paused before a lower priority": {nodes: "ab", want: "new:a low:b", claims: []team.Claim{
			{ID: "paused", Holds: letters("a"), LeftPaused: true},
			{ID: "new"},
			{ID: "low", Priority: -1, Holds: letters("b")},
		}},
		"a lower priority before a smaller job": {nodes: "abc", want: "urgent:b small:a", claims: []team.Claim{
			{ID: "urgent", Priority: 1},
			{ID: "small", Holds: letters("a")},
			{ID: "low", Priority: -1, Least: 2, Holds: letters("bc")},
		}},
		"the last of like jobs": {nodes: "ab", want: "urgent:b first:a", claims: []team.Claim{
			{ID: "urgent", Priority: 1},
			{ID: "first", Holds: letters("a")},
			{ID: "last", Holds: letters("b")},
		}},
		"none for a passed job that has had its turn": {nodes: "a", want: "passer:a", claims: []team.Claim{
			{ID: "lost", Standing: team.Running},
			{ID: "passer", Holds: letters("a"), Passed: []string{"lost"}},
		}},
	})
}

func TestSuspendedJobGivesUpTheNodesThatItWasToGet(t *testing.T) {
	checkAdmissions(t, map[string]admission{
		"a spare one": {nodes: "ab", want: "wide:a urgent:b", claims: []team.Claim{
			{ID: "wide", Priority: 1, Holds: letters("ab")},
			{ID: "urgent", Priority: 1},
			{ID: "lost", Standing: team.Running},
		}},
		"an idle one": {nodes: "ab", want: "lost:b", claims: []team.Claim{
			{ID: "lost", Priority: 1, Standing: team.Running, Usable: letters("b")},
			{ID: "picky", Holds: letters("a"), Wanted: letters("b")},
		}},
	})
}

func TestJobStartsOnTheNodeThatItWants(t *testing.T) {
	a := admission{nodes: "ab", claims: []team.Claim{{ID: "picky", Wanted: letters("b")}}}
	if got := a.plan().Of("picky").Nodes; !slices.Equal(got, letters("b")) {
		t.Errorf("it starts on %v, and needs a handover to get b", got)
	}
}

func TestPassedJobGetsItsTurn(t *testing.T) {
	checkAdmissions(t, map[string]admission{
		"before the job that has made way": {nodes: "a", want: "passed:a", claims: []team.Claim{
			{ID: "passer", Number: 1, Passed: []string{"passed"}},
			{ID: "passed", Number: 2},
		}},
		"before a new job, while the passer leaves": {nodes: "a", want: "passed:a", claims: []team.Claim{
			{ID: "new", Number: 3},
			{ID: "passed", Number: 1},
			{ID: "passer", Number: 2, Standing: team.Leaving, Holds: letters("a"), Passed: []string{"passed"}},
		}},
		"but not before an older job": {nodes: "ab", want: "old:a passer:b", claims: []team.Claim{
			{ID: "old", Number: 1},
			{ID: "large", Number: 2, Least: 2},
			{ID: "passer", Number: 3, Holds: letters("b"), Passed: []string{"large"}},
		}},
		"although a small one was passed earlier": {nodes: "abc", want: "large:ab own:c", claims: []team.Claim{
			{ID: "new", Number: 5},
			{ID: "passer", Number: 4, Holds: letters("b"), Passed: []string{"small", "large"}},
			{ID: "large", Number: 3, Least: 2},
			{ID: "own", Number: 1, Owner: limited, Holds: letters("c")},
			{ID: "small", Number: 2, Owner: limited},
		}},
	})
}

func TestStartingJobPassesThoseThatItCouldStarve(t *testing.T) {
	checkAdmissions(t, map[string]admission{
		"the oldest that needs several nodes and may have them": {nodes: "ab", want: "new:b>large first:a", claims: []team.Claim{
			{ID: "new", Number: 5},
			{ID: "first", Number: 1, Holds: letters("a")},
			{ID: "small", Number: 2, Usable: letters("a")},
			{ID: "forbidden", Number: 3, Least: 2, Owner: limited},
			{ID: "large", Number: 4, Least: 2},
		}},
		"none of a lower priority": {nodes: "ab", want: "urgent:b first:a", claims: []team.Claim{
			{ID: "urgent", Number: 3, Priority: 1},
			{ID: "first", Number: 1, Holds: letters("a")},
			{ID: "large", Number: 2, Least: 2},
		}},
		"a larger one, even in its own turn": {nodes: "abc", want: "passer:c pair:ab>large", claims: []team.Claim{
			{ID: "passer", Number: 2, Holds: letters("c"), Passed: []string{"pair"}},
			{ID: "large", Number: 3, Least: 3},
			{ID: "pair", Number: 1, Least: 2},
		}},
	})
}

func TestEndsAreForeseenOfJobsThatHavePassedEachOther(t *testing.T) {
	anHour := func(int) time.Duration { return time.Hour }
	c := admission{nodes: "ab", claims: []team.Claim{
		{ID: "z", Number: 3, Least: 2, Left: anHour, Passed: []string{"y"}},
		{ID: "x", Number: 1, Least: 2, Left: anHour, Passed: []string{"z"}},
		{ID: "y", Number: 2, Least: 2, Left: anHour, Passed: []string{"x"}, Holds: letters("ab")},
	}}.cluster()
	outlooks := team.Foresee(c, team.Usage{}, func(string) time.Duration { return 0 })
	if last := max(outlooks["x"].End, outlooks["y"].End, outlooks["z"].End); last != 3*time.Hour {
		t.Errorf("got %+v, want one job after the other", outlooks)
	}
}

// The log holds the list for each job, so it must not grow with the queue.
func TestJobPassesOnlyTheFrontOfALongQueue(t *testing.T) {
	a := admission{nodes: "a"}
	for i := range 10 {
		a.claims = append(a.claims, team.Claim{ID: fmt.Sprint(i), Least: 2})
	}
	a.claims = append(a.claims, team.Claim{ID: "small"})
	if got := a.plan().Of("small").Passes; !slices.Equal(got, letters("01234567")) {
		t.Errorf("it passes %v, want the first eight", got)
	}
}

func TestJobIsNotJudgedByAnUnlikeOneBeforeIt(t *testing.T) {
	checkAdmissions(t, map[string]admission{
		"another owner": {nodes: "ab", want: "y:ab>x", claims: []team.Claim{
			{ID: "x", Least: 2, Owner: limited},
			{ID: "y", Least: 2},
		}},
		"other nodes": {nodes: "ab", want: "first:a y:b>x", claims: []team.Claim{
			{ID: "first", Holds: letters("a")},
			{ID: "x", Usable: letters("a")},
			{ID: "y", Usable: letters("b")},
		}},
		"not passed": {nodes: "a", want: "y:a>x", claims: []team.Claim{
			{ID: "x"},
			{ID: "y"},
			{ID: "passer", Holds: letters("a"), Passed: []string{"y"}},
		}},
		"another priority": {nodes: "abc", want: "x:ac new:b>y", claims: []team.Claim{
			{ID: "x", Number: 3, Least: 2, Priority: 1},
			{ID: "new", Number: 4},
			{ID: "first", Number: 1, Least: 2, Holds: letters("ab")},
			{ID: "y", Number: 2, Least: 2},
		}},
	})
}

func TestBlockedJobSaysWhy(t *testing.T) {
	plan := admission{nodes: "abcde", claims: []team.Claim{
		{ID: "p"},
		{ID: "early", Least: 5},
		{ID: "q"}, {ID: "r"}, {ID: "s"}, {ID: "t"},
		{ID: "late", Least: 5},
		{ID: "forbidden", Least: 2, Owner: limited},
	}}.plan()
	for id, want := range map[string]string{
		"early":     "behind p: it needs 5 nodes, and could have 4",
		"late":      "behind p, q, r, s and others",
		"forbidden": "needs 2 nodes, but the limit for ann is 1",
	} {
		if got := plan.Of(id).Waits; !strings.Contains(got, want) {
			t.Errorf("%s waits with the reason %q, want %q", id, got, want)
		}
	}
}
