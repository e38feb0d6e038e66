package server

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
)

// longTests names the environment variable that enables long tests.
const longTests = "SIMNODE_LONG_TESTS"

// shipped returns small versions of shipped scenarios.
func shipped() []shippedScenario {
	return cases(
		shippedScenario{"phold", "../../scenarios/phold.yaml", control.Spec{Values: setting.Values{End: "3 s", Record: "raw"}, Set: []string{"params.entities=400"}}},
		shippedScenario{"airspace", "../../scenarios/airspace-us.yaml", control.Spec{Values: setting.Values{End: "3 min", Record: "raw"}, Set: []string{"params.traffic=0.05"}}},
		shippedScenario{"life", "../../scenarios/life-r-pentomino.yaml", control.Spec{Values: setting.Values{Record: "raw"}, Set: []string{"params.generations=20", "params.report=[0,20]",
			"params.width=60", "params.height=60", "params.column=28", "params.row=28"}}},
	)
}

type shippedScenario struct {
	name, path string
	spec       control.Spec
}

// Each model's digest, results and files equal those of one process, on any number of nodes. That
// holds on fast links, and on links with a delay of 5 ms and 1% packet loss.
func TestShippedModelsAgree(t *testing.T) {
	t.Parallel()
	type row struct {
		nodes     int
		delay     time.Duration
		lossEvery int64
	}
	table := []row{{2, 5 * time.Millisecond, 100}, {4, 5 * time.Millisecond, 100}}
	switch {
	case os.Getenv(longTests) != "":
		table = nil
		for _, n := range []int{1, 2, 3, 4, 8} {
			table = append(table, row{n, 0, 0}, row{n, 5 * time.Millisecond, 100})
		}
	case !tier.IsSlow():
		table = table[:1]
	}
	want := map[string]outcome{}
	for _, s := range shipped() {
		o, err := local(t, s.path, s.spec)
		if err != nil {
			t.Fatal(err)
		}
		want[s.name] = o
	}
	for _, r := range table {
		t.Run(fmt.Sprintf("%d nodes, %v", r.nodes, r.delay), func(t *testing.T) {
			t.Parallel()
			l := newLAN(t, r.delay, r.lossEvery)
			nodes := lanCluster(t, l, r.nodes, nil)
			c := client(t, nodes[0])
			for _, s := range shipped() {
				began := time.Now()
				job := submit(t, c, s.path, s.spec)
				if p := waitForEnd(t, c, job); p.Phase != control.Done {
					t.Fatalf("%s: %+v", s.name, p)
				}
				if j := nodes[0].machine.state.Load().Job(job); len(j.Members) != r.nodes || j.Recoveries > 0 {
					t.Errorf("%s: %d members and %d recoveries, want %d and none", s.name, len(j.Members), j.Recoveries, r.nodes)
				}
				same(t, fetch(t, c, job), want[s.name])
				t.Logf("%s: %v", s.name, time.Since(began).Round(time.Millisecond))
			}
			t.Logf("%d packets carried, %d lost", l.carried.Load(), l.lost.Load())
			if r.nodes > 1 && (l.lost.Load() == 0) == (r.lossEvery > 0) {
				t.Error("the links were not what they were to be")
			}
			if n := l.unknownDiallers.Load(); n > 0 {
				t.Errorf("of %d streams it is not known who dialled", n)
			}
		})
	}
}
