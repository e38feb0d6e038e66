package wolfsheep

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
)

// loops is the model as plain loops, one animal after another, with a countdown for the grass.
type loops struct {
	side          int
	rand          *rand.Rand
	countdown     []int8
	sheep, wolves []beast
	// flocks holds, by cell, 1 + the index of a sheep there; beast.next continues the list.
	flocks []int32
}

type beast struct {
	x, y, next int32
	dead       bool
	energy     float64
}

const regrowth = 10

func newLoops(seed, side, sheep, wolves int) *loops {
	r := rand.New(rand.NewPCG(uint64(seed), 1))
	l := &loops{side: side, rand: r, countdown: make([]int8, side*side), flocks: make([]int32, side*side)}
	for i := range l.countdown {
		l.countdown[i] = int8(r.IntN(2) * (1 + r.IntN(regrowth)))
	}
	herd := func(n, gain int) (list []beast) {
		for range n {
			list = append(list, beast{x: r.Int32N(int32(side)), y: r.Int32N(int32(side)), energy: float64(1 + r.IntN(2*gain))})
		}
		return list
	}
	l.sheep, l.wolves = herd(sheep, 5), herd(wolves, 13)
	return l
}

// turns activates a species, and returns it with its young and without its dead.
func (l *loops) turns(list []beast, birth, least float64, eat func(cell int) float64) []beast {
	l.rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	for i := range len(list) {
		a := &list[i]
		for {
			k := l.rand.Int32N(9)
			if x, y := a.x+k%3-1, a.y+k/3-1; k != 4 && min(x, y) >= 0 && int(max(x, y)) < l.side {
				a.x, a.y = x, y
				break
			}
		}
		a.energy += eat(int(a.y)*l.side+int(a.x)) - 1
		if a.dead = a.energy < least; !a.dead && l.rand.Float64() < birth {
			a.energy /= 2
			list = append(list, *a)
		}
	}
	return slices.DeleteFunc(list, func(a beast) bool { return a.dead })
}

// step returns the numbers of sheep and of wolves that take their turn.
func (l *loops) step() (counts [2]int) {
	counts = [2]int{len(l.sheep), len(l.wolves)}
	l.sheep = l.turns(l.sheep, 0.4, 1, func(cell int) float64 {
		if l.countdown[cell] > 0 {
			return 0
		}
		l.countdown[cell] = regrowth
		return 5
	})
	clear(l.flocks)
	for i := range l.sheep {
		s := &l.sheep[i]
		first := &l.flocks[int(s.y)*l.side+int(s.x)]
		s.next, *first = *first, int32(i+1)
	}
	l.wolves = l.turns(l.wolves, 0.2, 0, l.hunt)
	l.sheep = slices.DeleteFunc(l.sheep, func(a beast) bool { return a.dead })
	for i, n := range l.countdown {
		l.countdown[i] = max(n-1, 0)
	}
	return counts
}

func (l *loops) hunt(cell int) float64 {
	var prey *beast
	for at, n := l.flocks[cell], 0; at != 0; at = l.sheep[at-1].next {
		if s := &l.sheep[at-1]; !s.dead {
			if n++; n == 1 || l.rand.IntN(n) == 0 {
				prey = s
			}
		}
	}
	if prey == nil {
		return 0
	}
	prey.dead = true
	return 13
}

func TestPopulationsAgreeWithPlainLoops(t *testing.T) {
	const runs, steps = 40, 30
	v := modeltest.Open(t, Model(), "wolf-sheep", "params.side=70", "params.sheep=500", "params.wolves=250", modeltest.Steps(steps))
	var got, want [steps][2]stats.Moments
	for seed := range runs {
		_, f := modeltest.Run(t, v, seed, 1)
		l := newLoops(seed, 70, 500, 250)
		for step := range steps {
			for species, n := range l.step() {
				got[step][species].Add(f.Measured.Stats(species).Bins[step])
				want[step][species].Add(float64(n))
			}
		}
	}
	for _, step := range []int{1, 2, 9, 10, 11, 20, steps - 1} {
		for species, name := range []string{"sheep", "wolves"} {
			modeltest.SameMean(t, fmt.Sprint(name, " in step ", step), &got[step][species], &want[step][species])
		}
	}
}

// Animals of one species affect one another only by competing for food, and a lot decides that as a
// random order does. So sheep alone have the same populations with either activation.
func TestSheepAloneAgreeAllAtOnce(t *testing.T) {
	tier.Full(t)
	const runs, steps = 30, 15
	v := modeltest.Open(t, Model(), "wolf-sheep", "params.side=70", "params.sheep=2000", "params.wolves=0", modeltest.Steps(steps), modeltest.AllAtOnce)
	var got, want stats.Moments
	for seed := range runs {
		_, f := modeltest.Run(t, v, seed, 1+seed%2)
		l := newLoops(seed, 70, 2000, 0)
		for range steps - 1 {
			l.step()
		}
		got.Add(f.Measured.Stats(0).Last)
		want.Add(float64(l.step()[0]))
	}
	modeltest.SameMean(t, "sheep", &got, &want)
}

// BenchmarkStandard follows the method of the benchmark in package boids. On two Xeon cores, the
// engine takes 3.0 times as long as plain loops, and 3.4 times at 100 times the size. There, all at
// once, two workers gain 1.6 and two nodes 1.15 to 1.3: both regions apply the writes to the tiles
// that both hold, and nodes tell each other of every birth and death.
func BenchmarkStandard(b *testing.B) {
	for _, size := range []struct {
		name                       string
		side, sheep, wolves, steps int
	}{{"large", 100, 1000, 500, 100}, {"100-times", 1000, 100_000, 50_000, 4}} {
		if testing.Short() && size.side > 100 {
			break
		}
		set := []string{
			fmt.Sprint("params.side=", size.side), fmt.Sprint("params.sheep=", size.sheep), fmt.Sprint("params.wolves=", size.wolves),
			modeltest.Steps(size.steps),
		}
		b.Run(size.name, func(b *testing.B) {
			modeltest.AgainstLoops(b, modeltest.Open(b, Model(), "wolf-sheep", set...), func(seed int) func() {
				l := newLoops(seed, size.side, size.sheep, size.wolves)
				return func() {
					for range size.steps {
						l.step()
					}
				}
			})
		})
		b.Run(size.name+"-all-at-once", func(b *testing.B) {
			modeltest.TwoWorkers(b, modeltest.Open(b, Model(), "wolf-sheep", append(set, modeltest.AllAtOnce)...))
		})
	}
}
