package control

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/tree"
	"github.com/simnode/simnode/sim"
)

// drawLargeCluster draws a job with cuts and checkpoints, whose tree has members between the root and
// the leaves. Those of drawCluster are too small for that.
func drawLargeCluster(r *rand.Rand) (*toyCluster, *toyModel) {
	m := drawToy(r)
	m.end, m.cutEvery = min(m.end, 60), sim.Duration(4+r.IntN(12))
	var names []string
	for i := range 6 + r.IntN(4) {
		names = append(names, string(rune('a'+i)))
	}
	c := newToyCluster(m, names, slices.Repeat([]Role{Both}, len(names)), patient())
	c.submit(Spec{Regions: len(names), Nodes: len(names)}, nil)
	c.saves = r.IntN(3)
	return c, m
}

func TestRollCallsCrossEachEdgeOfTheTreeOnceEachWay(t *testing.T) {
	t.Parallel()
	parcels := 0
	for seed, end := tier.Seeds(60); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 7))
		c, m := drawLargeCluster(r)
		shape, seen := tree.Of(len(c.nodes)), map[string]bool{}
		c.trace = func(format string, args ...any) {
			words := strings.Fields(fmt.Sprintf(format, args...)) // a -> b rollCall e1 #1
			if len(words) < 6 || words[3] != "rollCall" {
				return
			}
			members, call := c.job().Members, strings.Join(words[:6], " ")
			from, to := slices.Index(members, words[0]), slices.Index(members, words[2])
			if seen[call] || (shape.Parent(from) != to && shape.Parent(to) != from) {
				c.fail("%s: a second time, or outside the tree", call)
			}
			seen[call] = true
		}
		if wrong := c.disturb(m, r, r.IntN); wrong != "" {
			t.Fatalf("schedule %d: %s", seed, wrong)
		}
		if edges := len(c.nodes) - 1; len(seen)%(2*edges) != 0 {
			t.Errorf("schedule %d: %d roll calls on %d edges", seed, len(seen), edges)
		}
		parcels += c.tally["Parcel"]
	}
	if parcels == 0 {
		t.Error("no schedule had a parcel to count")
	}
}

func TestMessagesOfACutThatBreakTheProtocolFailTheJob(t *testing.T) {
	h := Header{Epoch: 1}
	parcel := func(data string) Message { return &Parcel{h, 1, 5, Agenda{}, []byte(data)} }
	for _, x := range []struct {
		want     string
		from     string
		messages []Message
	}{
		{"node b has called the roll of cut 1 out of turn", "b", []Message{&rollCall{Header: h, number: 1, at: 5}}},
		{"roll call from node c for cut 2", "c", []Message{&rollCall{Header: h, number: 2, at: 5}}},
		{"roll call from node c for cut 1", "c", []Message{parcel("x"), &rollCall{Header: h, number: 1, at: 6}}},
		{"a second or an empty parcel", "b", []Message{parcel("")}},
		{"a second or an empty parcel", "b", []Message{parcel("x"), parcel("x")}},
	} {
		m := &toyModel{seed: 1, entities: 3, ahead: 2, end: 30, cutEvery: sim.Forever, stopper: -1, first: []toyEvent{{1, 0, 1, 1, 5}}}
		c := newToyCluster(m, []string{"a", "b", "c"}, []Role{Both, Both, Both}, patient())
		c.submit(Spec{Regions: 3, Nodes: 3}, nil)
		c.lead(0)
		for c.nodes[0].agent.Status().Stage != Going {
			c.actions(1)[0].do()
		}
		var sent strings.Builder
		c.trace = func(format string, args ...any) { fmt.Fprintf(&sent, format+"\n", args...) }
		for _, message := range x.messages {
			c.give(0, Heard{x.from, "1", message})
		}
		if got := sent.String(); c.nodes[0].agent.Status().Stage != Wrecked || !strings.Contains(got, x.want) {
			t.Errorf("want a failure with %q, got:\n%s", x.want, got)
		}
	}
}
