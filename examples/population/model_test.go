package main

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/simtest"
)

// town returns n people in households of three and, unless they are old, workplaces of about 15.
func town(n int) []resident {
	draw := rand.New(rand.NewPCG(1, 2))
	people := make([]resident, n)
	for i := range people {
		people[i] = resident{X: float64(i), Y: 1000, Age: draw.IntN(85), Household: i / 3, Work: -1}
		if people[i].ageGroup() != old {
			people[i].Work = draw.IntN(n / 20)
		}
	}
	return people
}

func TestOneAnswerInAnyLayout(t *testing.T) {
	s := simtest.Scenario{End: "30 d", Params: simtest.Params{"people": town(300), "seeded": 0.05}}
	simtest.Same(t, model(), s.File(t, model()), 1, 4)
}

func TestAttackRatesAgreeWithAChainBinomial(t *testing.T) {
	people := town(30_000)
	for policy, open := range map[string]openness{
		"none":       {work: 1, old: 1},
		"close_work": {work: 0.3, old: 1},
		"shield_old": {work: 1, old: 0.3},
	} {
		got := simtest.Run(t, model(), simtest.Scenario{
			End:    "1000 d",
			Params: simtest.Params{"people": people, "seeded": seeded, "policy": policy},
		})
		for group, want := range finalSizes(people, open) {
			name := "attack_" + ageGroups()[group]
			// Two runs of either method differ by about 0.01, and the policies by 0.1 or more.
			if math.Abs(got.Number(name)-want) > 0.03 {
				t.Errorf("%s: %s is %.3f, want %.3f", policy, name, got.Number(name), want)
			}
		}
	}
}

const seeded = 0.02

// openness holds the shares of contacts that take place at work, and with the old in town.
type openness struct{ work, old float64 }

// finalSizes computes the attack rate of each age group without events or times. In each generation,
// a person escapes with the probability exp(-pressure), where the pressure is the number of contacts
// that the last generation is expected to make with that person.
func finalSizes(people []resident, open openness) (attack [3]float64) {
	type spot struct{ setting, key int }
	spotsOf := func(r resident) [3]spot {
		return [3]spot{{atHome, r.Household}, {atWork, r.Work}, {inTown, r.ageGroup()}}
	}
	mixing := [3][3]float64{{0.1, 0.06, 0.02}, {0.03, 0.12, 0.03}, {0.02, 0.08, 0.08}}
	draw := rand.New(rand.NewPCG(3, 4))
	size := map[spot]float64{}
	for _, r := range people {
		for _, s := range spotsOf(r) {
			size[s]++
		}
	}
	risk := func(resident) float64 { return seeded }
	for {
		var spared []resident
		made := map[spot]float64{}
		for _, r := range people {
			if draw.Float64() >= risk(r) {
				spared = append(spared, r)
				continue
			}
			attack[r.ageGroup()] += 1 / size[spot{inTown, r.ageGroup()}]
			days := 0.0
			for range 4 {
				days += draw.ExpFloat64() * 5 / 4
			}
			made[spot{atHome, r.Household}] += 0.3 * days
			if r.Work >= 0 {
				made[spot{atWork, r.Work}] += 0.2 * open.work * days
			}
			for group, share := range []float64{1, 1, open.old} {
				made[spot{inTown, group}] += mixing[r.ageGroup()][group] * share * days
			}
		}
		if len(spared) == len(people) {
			return attack
		}
		people = spared
		risk = func(r resident) float64 {
			pressure := 0.0
			for _, s := range spotsOf(r) {
				pressure += made[s] / size[s]
			}
			return 1 - math.Exp(-pressure)
		}
	}
}
