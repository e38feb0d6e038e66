package platforms_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

// The digests are those of release a9e026a, which has no indexes and walks through every list, once
// its movers end their legs exactly.
func TestIndexesKeepTheDigestsOfFullWalksThroughMigrationAndUndo(t *testing.T) {
	for name, want := range map[string]uint64{
		"fleet": 0x74856ebe32dd608e, "sensors": 0xf35d48bdda7bf059, "sky": 0xfeedb049269c20a0,
	} {
		t.Run(name, func(t *testing.T) {
			c := platformtest.Open(t, platforms.Model(), "testdata/crowds/"+name+".yaml")
			by := erraticWeights{rand: rand.New(rand.NewPCG(1, 2))}
			erratic := loadbalance.Policy{Mode: loadbalance.Periodic, Every: 10 * sim.Second, By: by}
			for _, o := range []node.Options{
				{Regions: 1},
				{Regions: 3, Workers: 2, Balance: erratic},
				{Regions: 3, Workers: 2, Sync: lbts.Speculative},
			} {
				r, err := c.Try(o)
				if err != nil {
					t.Fatal(err)
				}
				if r.Digest != want {
					t.Errorf("in %d regions, %v: digest %x, want %x", o.Regions, o.Sync, r.Digest, want)
				}
			}
			if name == "sky" && tier.IsFull() || tier.IsSlow() {
				simtest.Same(t, c.Model, c.Path)
			}
		})
	}
}

func TestALargeFleetGetsTheTasksOfAFullSearch(t *testing.T) {
	tier.Full(t)
	_, earth, _ := strings.Cut(string(readFile(t, "testdata/crowds/fleet.yaml")), "model: platforms\n")
	plane := strings.NewReplacer("space: {kind: earth}\n", "",
		"{lat: 60 deg, lon: 180 deg}", "[0 m, 0 m]", "{lat: 60 deg, lon: 179.99 deg}", "[9 m, 0 m]").Replace(earth)
	placeless := strings.NewReplacer("at: position, ", "", "choice(depot, anywhere(town)), ", "", "it.at", "depot").Replace(plane)
	const able = "it.distance if it.rating >= it.task.needs else inf"
	for i, c := range []struct{ text, cost string }{
		{earth, able},
		{placeless, able},
		{plane, "it.distance"},
		{plane, "-it.idle"},
		{plane, "inf if it.distance < 1 km else it.distance if it.idle > 9 s else inf"},
		// These only look like the distance.
		{plane, "-it.distance if it.rating > 2 else inf"},
		{plane, "it.rating if it.rating > 2 else inf"},
		{plane, "it.distance if it.rating > 2 else it.position.x if it.rating > 1 else inf"},
		{plane, "inf if it.rating < 2 else it.distance if chance(0.5) else inf"},
	} {
		run := func(cost string) uint64 {
			text := strings.Replace(c.text, "it.distance", cost, 1)
			if !tier.IsSlow() {
				text = strings.Replace(text, "end: 4 min", "end: 45 s", 1)
			}
			return platformtest.New(t, platforms.Model(), text).Run().Digest
		}
		if run(c.cost) != run("1 * ("+c.cost+")") {
			t.Errorf("case %d: the cost %s gives another digest than its plain form", i, c.cost)
		}
	}
}
