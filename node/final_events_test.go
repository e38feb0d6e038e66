package node_test

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

func TestReportedEventsThatAreStillToComeAreListedInAnyLayout(t *testing.T) {
	const entities = 40
	var reported declared.EventNumber
	program := func() *sim.Program {
		return steppedProgram(t, 1, func(b *sim.Builder) {
			b.SetSpace(unitSquare())
			kind := sim.DefineKind[bulky](b, "bulk", "")
			due := sim.DefineEvent[sim.None](b, "due", sim.Planned)
			other := sim.DefineEvent[sim.None](b, "other", sim.Planned)
			sim.Handle(kind, due, func(*sim.Context, *bulky, sim.None) {})
			sim.Handle(kind, other, func(*sim.Context, *bulky, sim.None) {})
			sim.OnPhase(kind, sim.DefinePhase(b, "act"), func(c *sim.Context, _ *bulky) {
				other.Schedule(c, sim.Hour, sim.None{})
				timer := due.Schedule(c, sim.Hour, sim.None{})
				switch c.Self() % 10 {
				case 0:
				case 1:
					c.Remove()
				default:
					c.Cancel(timer)
				}
			})
			for i := range entities {
				sim.Add(kind, at(float64(i)/entities, 0), bulky{})
			}
			reported = b.ReportPending(due)
		})
	}
	onNodes, _ := runCounting(newTestCluster(t, 1, 3, 2, program, &tape{}), "result")
	for _, out := range []*node.Outcome{onNodes, mustRun(t, program(), node.Options{Regions: 2})} {
		var got []uint64
		for _, pending := range out.Final(nil).Pending {
			if pending.Event != reported {
				t.Errorf("the event %d is listed", pending.Event)
			}
			got = append(got, pending.Entity)
		}
		slices.Sort(got)
		if !slices.Equal(got, []uint64{10, 20, 30, 40}) {
			t.Errorf("the event is pending in %v", got)
		}
	}
}
