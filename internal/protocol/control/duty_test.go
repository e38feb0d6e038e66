package control

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
)

func TestTheLeaderIsTheFirstMemberOnlyOfALargeJob(t *testing.T) {
	for _, x := range []struct {
		nodes  int
		leader string
		want   string
	}{
		{7, "n3", "[n0 n1 n2 n3 n4 n5 n6]"},
		{8, "n3", "[n3 n1 n2 n0 n4 n5 n6 n7]"},
		{8, "elsewhere", "[n0 n1 n2 n3 n4 n5 n6 n7]"},
	} {
		offer := pool{leader: leader{name: x.leader}}
		for i := range x.nodes {
			offer.there = append(offer.there, Node{Name: fmt.Sprint("n", i), Boot: "1", Role: Both, Workers: 1, Alive: true})
		}
		start := assign(&Job{ID: "job-1"}, offer)
		if got := fmt.Sprint(start.Members); got != x.want || start.Recorder != 0 {
			t.Errorf("under %s, the members are %s and the recorder is %d, want %s and 0", x.leader, got, start.Recorder, x.want)
		}
	}
}

func TestARecoveryPutsANewLeaderFirstAndKeepsTheRecorder(t *testing.T) {
	offer := pool{leader: leader{name: "n2"}}
	for i := range 8 {
		offer.there = append(offer.there, Node{Name: fmt.Sprint("n", i), Boot: "1", Role: Both, Workers: 1, Alive: true})
	}
	start := assign(&Job{}, offer)
	offer.leader.name = "n5"
	next, _ := planRecovery(&Job{Members: start.Members, Owner: start.Owner}, offer, nil, holderWait{})
	if next.Members[0] != "n5" || next.Members[next.Recorder] != "n2" {
		t.Errorf("the members are %v and the recorder is %d, want n5 first and n2 recording", next.Members, next.Recorder)
	}
}

func TestOnlyALargeJobCountsDutiesAsLoad(t *testing.T) {
	const recording, frames = duty.Time(time.Second), 100
	for _, members := range []int{7, 8} {
		shape := Shape{End: 1000, CutEvery: sim.Forever, Lookahead: []sim.Duration{1}}
		d, _ := newDriver(t, shape, make([]sim.Time, members)...)
		d.c.self = "m003"
		d.hear(0, &Report{Header: d.head(), Asides: Asides{Counters: []loadbalance.Counters{{Duty: recording}}}})
		d.hear(1, &Report{Header: d.head(), Asides: Asides{Observed: frames}})

		want := make([]duty.Time, members)
		if members == 8 {
			want[0] = recording + duty.OfMessages(frames)
			want[3] = duty.OfMessages(5*8 + 2) // from Assume to Grants, and the two reports
		}
		d.c.conductors[0].counters() // reading them adds nothing
		var got []duty.Time
		for _, c := range d.c.conductors[0].counters() {
			got = append(got, c.Duty)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%d members have the duties %v, want %v", members, got, want)
		}
	}
}
