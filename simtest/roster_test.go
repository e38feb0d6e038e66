package simtest_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/simtest"
)

type employee struct {
	Name string `col:"name"`
	Boss string `col:"boss"`
	Team int    `col:"team"`
}

// firm returns a model whose results name each person's boss and team mates, as found through IDs.
// Its setup adds entities in the order of the letters: p for people, t for teams, x for another one.
func firm(order string) sim.Model {
	type params struct{ People sim.Rows[employee] }
	type person struct {
		Name       string
		Boss, Team sim.EntityID
	}
	return sim.Define(sim.Model{Name: "firm"}, func(b *sim.Builder, p *params) error {
		people := sim.DefineKind[person](b, "person", "")
		teams := sim.DefineKind[[]sim.EntityID](b, "team", "")
		sim.Add(teams, sim.Vec{}, nil)
		staff := sim.NewRoster(b, "params.people", p.People)
		byName := sim.KeysOf(staff, func(e employee) string { return e.Name }, "")
		byTeam := sim.GroupRows(staff, func(e employee) int { return e.Team }, -1)
		for _, step := range order {
			switch step {
			case 'p':
				sim.AddRows(people, staff, func(e employee) (sim.Vec, person) {
					return sim.Vec{}, person{e.Name, byName.ID(e.Boss), byTeam.ID(e.Team)}
				})
			case 't':
				sim.AddRowGroups(teams, byTeam, func(first employee, members []sim.EntityID) (sim.Vec, []sim.EntityID) {
					return sim.Vec{}, slices.Concat([]sim.EntityID{byName.ID(first.Name)}, members[1:])
				})
			default:
				sim.Add(teams, sim.Vec{}, nil)
			}
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			names := map[sim.EntityID]string{}
			sim.Each(f, people, func(id sim.EntityID, s *person) { names[id] = s.Name })
			sim.Each(f, teams, func(id sim.EntityID, members *[]sim.EntityID) {
				for _, member := range *members {
					names[id] += " " + names[member]
				}
			})
			results := map[string]any{}
			sim.Each(f, people, func(_ sim.EntityID, s *person) { results[s.Name] = names[s.Boss] + ":" + names[s.Team] })
			return results, nil
		})
		return nil
	})
}

func staffed(rows ...employee) simtest.Scenario {
	return simtest.Scenario{End: "1 s", Params: simtest.Params{"people": rows}}
}

func TestKeysLeadToTheEntitiesThatASearchOfTheTableFinds(t *testing.T) {
	for seed := range uint64(30) {
		draw := rand.New(rand.NewPCG(seed, 0))
		rows := make([]employee, 1+draw.IntN(40))
		for i := range rows {
			boss := []string{"", fmt.Sprint("e", draw.IntN(len(rows)))}[draw.IntN(2)]
			rows[i] = employee{fmt.Sprint("e", i), boss, draw.IntN(1+int(seed)) - 1}
		}
		got := simtest.Run(t, firm("ptx"), staffed(rows...)).Results
		for _, e := range rows {
			want := e.Boss + ":"
			for _, other := range rows {
				if e.Team >= 0 && other.Team == e.Team {
					want += " " + other.Name
				}
			}
			if got[e.Name] != want {
				t.Errorf("seed %d: %s has %q, want %q", seed, e.Name, got[e.Name], want)
			}
		}
	}
}

func TestBadKeysAndEntitiesOutOfTurnAreRefused(t *testing.T) {
	ann := employee{"ann", "", 1}
	wantSaid(t, firm("pt"), staffed(ann, employee{"bo", "anne", 2}), `.csv:3:1: params.people: no row of params.people has the key "anne"`)
	wantSaid(t, firm("pt"), staffed(ann, ann), `the key "ann" is also that of row 1`)
	wantSaid(t, firm("px"), staffed(ann), "never added")
	wantSaid(t, firm("px"), staffed(ann), "at roster_test.go:")
	for _, order := range []string{"tp", "xpt", "pxt", "ppt", "ptt"} {
		wantSaid(t, firm(order), staffed(ann), "out of turn")
	}
}

func TestRowsWithoutAKeyAreNotGroupedSilently(t *testing.T) {
	wantRefused(t, defined(func(b *sim.Builder) {
		kind := sim.DefineKind[int](b, "unit", "")
		staff := sim.NewRoster(b, "the staff", sim.RowsOf(employee{Boss: "bo"}, employee{}, employee{}))
		byBoss := sim.GroupRows(staff, func(e employee) string { return e.Boss })
		sim.AddRows(kind, staff, func(employee) (sim.Vec, int) { return sim.Vec{}, 0 })
		sim.AddRowGroups(kind, byBoss, func(employee, []sim.EntityID) (sim.Vec, int) { return sim.Vec{}, 0 })
	}), simtest.Scenario{End: "1 s"}, "an empty key, such as row 2")
}
