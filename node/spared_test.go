package node_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The parent of local nodes computes the same regions as the members.
func TestTheFirstMemberOfALargeJobStartsWithFewerEntities(t *testing.T) {
	const entities = 12_800
	for _, hasSpace := range []bool{true, false} {
		p := steppedProgram(t, 1, func(b *sim.Builder) {
			k, r := sim.DefineKind[sim.None](b, "cell", ""), b.Stream("places")
			if hasSpace {
				b.SetSpace(unitSquare())
			}
			for range entities {
				var place sim.Vec
				if hasSpace {
					place = at(r.Float64(), r.Float64())
				}
				sim.Add(k, place, sim.None{})
			}
		})
		for members, first := range map[int]float64{7: 1, 8: 0.875, 16: 0.75, 100: 0.0625} {
			o := node.PartOptions{}
			for member := range members {
				o.Owner = append(o.Owner, member)
			}
			keep, err := o.Share(t.Context(), p)
			if err != nil {
				t.Fatal(err)
			}
			regions, err := node.RegionsOfEntities(t.Context(), p, members, duty.Rule{}.Spared(members), sim.Team{})
			if err != nil {
				t.Fatal(err)
			}
			counts := make([]float64, members)
			for i, region := range regions {
				counts[region]++
				if keep(sim.EntityID(i+1), 0) != (region == 0) {
					t.Fatalf("%d members: entity %d is in region %d, but member 0 disagrees", members, i+1, region)
				}
			}
			each := entities / (float64(members) - 1 + first)
			counts[0] += each * (1 - first)
			for region, count := range counts {
				if math.Abs(count-each) > 2 {
					t.Errorf("%d members, space %t: region %d is %.0f entities off its share", members, hasSpace, region, count-each)
				}
			}
		}
	}
}
