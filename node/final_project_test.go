package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/geo/crowd"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

type bulky struct {
	Turns   int64
	Ballast [100]int64
	Trail   []uint64
}

func TestOnlyProjectionsTravelAndAreSeenInAnyLayout(t *testing.T) {
	checkProjection(t, func(*bulky) sim.None { return sim.None{} })
	checkProjection(t, func(s *bulky) int64 { return s.Turns })
	checkProjection(t, func(s *bulky) []uint64 { return s.Trail })
	checkProjection(t, func(s *bulky) string { return fmt.Sprint(s.Turns) })
}

func checkProjection[V any](t *testing.T, project func(*bulky) V) {
	const entities = 200
	var kind sim.Kind[bulky]
	var projection sim.Projection[V]
	var want []string
	program := func() *sim.Program {
		return steppedProgram(t, 1, func(b *sim.Builder) {
			b.SetSpace(unitSquare())
			kind = sim.DefineKind[bulky](b, "bulk", "")
			sim.Draw(kind, sim.Style[bulky]{Colour: "Turns"})
			act := func(id sim.EntityID, s *bulky) {
				s.Turns += int64(id)
				s.Trail = make([]uint64, id%3)
			}
			sim.OnPhase(kind, sim.DefinePhase(b, "act"), func(c *sim.Context, s *bulky) { act(c.Self(), s) })
			want = nil
			for i := range entities {
				place, final := at(float64(i*37%entities)/entities, 0), bulky{}
				id := sim.Add(kind, place, bulky{})
				act(id, &final)
				want = append(want, fmt.Sprint(id, project(&final), place))
			}
			projection = sim.Project(kind, project)
			withResults(b)
		})
	}
	onNodes, sent := runCounting(newTestCluster(t, 1, 3, 2, program, &tape{}), "result")
	if sent > 100*entities {
		t.Errorf("%d values of type %T take %d bytes", entities, *new(V), sent)
	}
	for _, out := range []*node.Outcome{onNodes, mustRun(t, program(), node.Options{Regions: 2})} {
		f := out.Final(nil)
		var got []string
		projection.Each(f, func(id sim.EntityID, value V) { got = append(got, fmt.Sprint(id, value, f.Position(id))) })
		if !slices.Equal(got, want) {
			t.Errorf("values of type %T:\n%v\nwant\n%v", *new(V), got, want)
		}
		if drawn := crowd.OfEntities(f); len(drawn.Agents) != entities || len(drawn.Attributes) > 0 {
			t.Errorf("the map has %d entities, with the colours of %v", len(drawn.Agents), drawn.Attributes)
		}
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, "Project replaces them") {
					t.Errorf("reading the whole states: %s", got)
				}
			}()
			sim.Each(f, kind, func(sim.EntityID, *bulky) {})
		}()
	}
}

func TestABadProjectionIsRefused(t *testing.T) {
	for want, project := range map[string]func(sim.Kind[bulky]){
		"not plain data": func(k sim.Kind[bulky]) { sim.Project(k, func(s *bulky) *int64 { return &s.Turns }) },
		"projected twice": func(k sim.Kind[bulky]) {
			sim.Project(k, func(s *bulky) int64 { return s.Turns })
			sim.Project(k, func(s *bulky) []uint64 { return s.Trail })
		},
	} {
		model := sim.Define(sim.Model{Name: "bad"}, func(b *sim.Builder, _ *struct{}) error {
			project(sim.DefineKind[bulky](b, "bulk", ""))
			return nil
		})
		_, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, 1, 1)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
