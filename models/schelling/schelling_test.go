package schelling

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stats"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/sim"
)

// loops is the model as plain loops, one person after another.
type loops struct {
	side   int
	rand   *rand.Rand
	group  []int8
	people []int32
	empty  []int32
}

const radius, wanted = 2, 8

func newLoops(seed, side, people int) *loops {
	l := &loops{side: side, rand: rand.New(rand.NewPCG(uint64(seed), 1)), group: make([]int8, side*side)}
	for i, cell := range l.rand.Perm(side * side) {
		if i < people {
			l.group[cell], l.people = int8(1+i%2), append(l.people, int32(cell))
		} else {
			l.empty = append(l.empty, int32(cell))
		}
	}
	return l
}

// step returns the number of happy people.
func (l *loops) step() (happy int) {
	l.rand.Shuffle(len(l.people), func(i, j int) { l.people[i], l.people[j] = l.people[j], l.people[i] })
	for i, cell := range l.people {
		x, y, own, alike := int(cell)%l.side, int(cell)/l.side, l.group[cell], -1
		for row := max(y-radius, 0); row <= min(y+radius, l.side-1); row++ {
			for _, g := range l.group[row*l.side+max(x-radius, 0) : row*l.side+min(x+radius+1, l.side)] {
				if g == own {
					alike++
				}
			}
		}
		if alike >= wanted {
			happy++
			continue
		}
		k := l.rand.IntN(len(l.empty))
		l.people[i], l.empty[k] = l.empty[k], cell
		l.group[cell], l.group[l.people[i]] = 0, own
	}
	return happy
}

func happyByStep(f *sim.Final) []float64 { return f.Measured.Stats(0).Bins }

func TestHappyPeopleAgreeWithPlainLoops(t *testing.T) {
	const runs, steps = 30, 4
	v := modeltest.Open(t, Model(), "schelling", "params.side=70", "params.people=3900", modeltest.Steps(steps))
	var got, want [steps]stats.Moments
	for seed := range runs {
		_, f := modeltest.Run(t, v, seed, 1)
		l := newLoops(seed, 70, 3900)
		for i, happy := range happyByStep(f) {
			got[i].Add(happy)
			want[i].Add(float64(l.step()))
		}
	}
	for i := range steps {
		modeltest.SameMean(t, fmt.Sprint("happy people in step ", i), &got[i], &want[i])
	}
}

// In the first step all at once, everybody sees the town as it was drawn: the number of neighbours
// of the same group is hypergeometric.
func TestFirstStepAllAtOnceIsHypergeometric(t *testing.T) {
	const side, people = 100, 8000
	logChoose := func(n, k int) float64 {
		all, _ := math.Lgamma(float64(n + 1))
		taken, _ := math.Lgamma(float64(k + 1))
		left, _ := math.Lgamma(float64(n - k + 1))
		return all - taken - left
	}
	width := func(x int) int { return min(x+radius, side-1) - max(x-radius, 0) + 1 }
	want := 0.0
	for cell := range side * side {
		around := width(cell%side)*width(cell/side) - 1
		for k := wanted; k <= around; k++ {
			want += math.Exp(logChoose(people/2-1, k)+logChoose(side*side-people/2, around-k)-logChoose(side*side-1, around)) * people / (side * side)
		}
	}
	v := modeltest.Open(t, Model(), "schelling", modeltest.AllAtOnce, modeltest.Steps(1))
	var got, exact stats.Moments
	for seed := range 30 {
		_, f := modeltest.Run(t, v, seed, 1+seed%3)
		got.Add(happyByStep(f)[0])
		exact.Add(want)
	}
	modeltest.SameMean(t, "happy people", &got, &exact)
}

func TestNobodyMovesInAFullTown(t *testing.T) {
	for _, activation := range []sim.Activation{sim.OneAfterAnother, sim.AllAtOnce} {
		_, f := modeltest.Run(t, modeltest.Open(t, Model(), "schelling", "params.side=20", "params.people=400", "params.activation="+string(activation)), 1, 1)
		if happy := happyByStep(f); happy[0] != happy[19] || happy[0] == 400 {
			t.Errorf("%s: happy people by step: %v", activation, happy)
		}
	}
}

func TestTooManyPeopleAreRefused(t *testing.T) {
	_, err := modeltest.Open(t, Model(), "schelling", "params.side=20", "params.people=401").Program(1, false)
	if want := "401 entities of kind person do not fit into the 400 empty cells of grid town"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// BenchmarkStandard follows the method of the benchmark in package boids. On two Xeon cores, the
// engine takes 3.1 times as long as plain loops, and 4.2 times at 100 times the size. There, all at
// once, two workers gain 1.7 and two nodes 1.15 to 1.5: a person may move anywhere, so both regions
// apply every move.
//
// On one core, a garbage collection that began in setup lasts through the short run of the large
// model. With MASON's memory (GOGC=off GOMEMLIMIT=2GiB), the run takes 0.30 of MASON's time.
func BenchmarkStandard(b *testing.B) {
	for _, size := range []struct {
		name                string
		side, people, steps int
	}{{"large", 100, 8000, 20}, {"100-times", 1000, 800_000, 2}} {
		if testing.Short() && size.side > 100 {
			break
		}
		set := []string{fmt.Sprint("params.side=", size.side), fmt.Sprint("params.people=", size.people), modeltest.Steps(size.steps)}
		b.Run(size.name, func(b *testing.B) {
			modeltest.AgainstLoops(b, modeltest.Open(b, Model(), "schelling", set...), func(seed int) func() {
				l := newLoops(seed, size.side, size.people)
				return func() {
					for range size.steps {
						l.step()
					}
				}
			})
		})
		b.Run(size.name+"-all-at-once", func(b *testing.B) {
			modeltest.TwoWorkers(b, modeltest.Open(b, Model(), "schelling", append(set, modeltest.AllAtOnce)...))
		})
	}
}
